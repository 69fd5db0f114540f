/* SPDX-License-Identifier: Apache-2.0
 * What the edge reads of batches: an upload, a line of results, or an id. The first byte chooses.
 * - An upload has the same outcome however it is cut into pieces. What the provider would get is
 *   itself a good upload, with as many lines, and each of them has a bound.
 * - A line of results stays one line, and has no blocked word afterwards.
 * - Results add up to the same however they are cut into pieces, and the ledger can read the sums. What
 *   is kept of a line of JSON is JSON, and has the units of the whole line.
 * - An id is valid only as it was shown, and only for its organisation.
 */
#include "edge/batch/answers.h"
#include "edge/batch/intake.h"
#include "edge/batch/poller/remote.h"
#include "edge/batch/poller/results.h"
#include "edge/dialect/json.h"
#include "tests/fuzz/fuzz.h"
#include "tests/unit/guard_rig.h"

static const struct edge_config config = {.default_max_output = 777, .max_body = 2048};
static char secret[] = "Authorization: Bearer sk-of-the-operator";
static struct edge_targets targets = {
    .n_providers = 1, .providers = {{.name = "p", .server.credential = secret, .signer = secret}}};
static char base_url[] = "http://127.0.0.1/v1/projects/project/locations/global";
static const struct edge_route route = {.provider = targets.providers, .upstream_model = "real"};

/* ---- uploads ---- */

struct upload {
    struct batch_intake in;
    struct base_buf written;
    enum batch_verdict verdict;
};

static bool keep(void *arg, const char *bytes, size_t n, struct edge_error *error)
{
    (void)error;
    return base_buf_add(arg, bytes, n) == 0;
}

static void give_target(struct batch_lines *l)
{
    l->target = (struct batch_target){.route = &route,
                                      .n_points = 2,
                                      .points = {{.unit = PROTO_UNIT_input, .price = 1000000000},
                                                 {.unit = PROTO_UNIT_output, .price = 2000000000}}};
    memcpy(l->terms.model, l->asked, sizeof l->asked);
}

static void upload(struct upload *u, const struct edge_guard *g, bool anthropic, const char *type,
                   struct proto_str body, uint32_t step)
{
    *u = (struct upload){.in = {.write = keep, .arg = &u->written, .form.content_type = type}};
    u->in.lines = (struct batch_lines){.config = &config,
                                       .policy = g->policy,
                                       .api = anthropic ? &batch_anthropic : &batch_openai};
    batch_intake_init(&u->in);
    memset(u->in.boundary, 'b', sizeof u->in.boundary - 1);
    for (uint32_t at = 0, n; at < body.n; at += n) {
        n = step < body.n - at ? step : body.n - at;
        const bool last = at + n == body.n;
        u->verdict =
            batch_intake_read(&u->in, g->scanner, (struct proto_str){body.p + at, n}, last);
        if (u->verdict != BATCH_NEEDS_TARGET)
            continue;
        give_target(&u->in.lines);
        u->verdict = batch_intake_read(&u->in, g->scanner, proto_str_of(""), last);
    }
    batch_intake_close(&u->in);
}

static void read_again(struct upload *first, const struct edge_guard *g)
{
    static struct upload again;
    char type[128];
    const struct edge_guard none = {.scanner = g->scanner};
    const struct proto_str written = edge_buf_str(&first->written);
    const bool anthropic = first->in.lines.api == &batch_anthropic;
    if (memmem(written.p + 40, written.n > 200 ? written.n - 200 : 0, "bbbbbbbbbbbbbbbb", 16))
        return; /* only this test's boundary can be guessed */
    (void)snprintf(type, sizeof type, "multipart/form-data; boundary=%s", first->in.boundary);
    upload(&again, &none, anthropic, type, written, written.n);
    if (again.in.error.status != 413) { /* a line has grown past max_body */
        FUZZ_HOLDS(again.verdict == BATCH_TAKEN && strcmp(again.in.lines.asked, "real") == 0);
        FUZZ_HOLDS(again.in.lines.terms.lines == first->in.lines.terms.lines);
        /* No bound had to be added. */
        FUZZ_HOLDS(proto_str_eq(edge_buf_str(&again.written), written));
    }
    base_buf_close(&again.written);
}

static void as_upload(const struct edge_guard *g, bool anthropic, struct proto_str body,
                      uint32_t step)
{
    static const char type[] = "multipart/form-data; boundary=X";
    static struct upload whole, cut;
    const struct batch_terms *terms = &whole.in.lines.terms;
    upload(&whole, g, anthropic, type, body, body.n);
    upload(&cut, g, anthropic, type, body, step);
    FUZZ_HOLDS(whole.verdict == cut.verdict);
    FUZZ_HOLDS(strcmp(whole.in.error.message, cut.in.error.message) == 0);
    if (whole.verdict == BATCH_TAKEN) {
        FUZZ_HOLDS(proto_str_eq(edge_buf_str(&whole.written), edge_buf_str(&cut.written)));
        FUZZ_HOLDS(terms->lines > 0 && terms->amount_nanos >= terms->lines);
        FUZZ_HOLDS(terms->amount_nanos == cut.in.lines.terms.amount_nanos);
        read_again(&whole, g);
    } else {
        FUZZ_HOLDS(whole.in.error.status >= 400 && whole.in.error.status < 500);
    }
    base_buf_close(&whole.written);
    base_buf_close(&cut.written);
}

/* ---- results ---- */

static void as_result(const struct edge_guard *g, bool anthropic, struct proto_str line)
{
    struct batch_answers a = {.provider = targets.providers,
                              .policy = g->policy,
                              .api = anthropic ? &batch_anthropic : &batch_openai};
    struct base_buf out = {0};
    const char *why, *end = memchr(line.p, '\n', line.n);
    size_t at;
    line.n = end != NULL ? (uint32_t)(end - line.p) : line.n;
    if (line.n == 0)
        return;
    FUZZ_HOLDS(batch_answers_pass(&a, g->scanner, line, &out));
    const struct proto_str passed = edge_buf_str(&out);
    FUZZ_HOLDS(memchr(passed.p, '\n', passed.n) == passed.p + passed.n - 1);
    yyjson_doc *doc = edge_json_read(passed.p, passed.n, &why, &at);
    FUZZ_HOLDS(doc != NULL);
    if (a.done[PROTO_DETECTOR_words] == PROTO_ACTION_block)
        FUZZ_HOLDS(yyjson_obj_get(yyjson_doc_get_root(doc), anthropic ? "result" : "error") &&
                   memmem(passed.p, passed.n, "blocked the answer", 18) != NULL);
    yyjson_doc_free(doc);
    base_buf_close(&out);
}

/* ---- results, as the poller adds them up ---- */

static void add_up(struct poller_results *r, const struct edge_dialect *dialect,
                   struct proto_str text, size_t piece)
{
    static const struct proto_batch_row row = {.tiers = {2, {{10}, {1000}}}};
    poller_results_init(r, dialect, &row);
    for (size_t at = 0; at < text.n; at += piece)
        poller_results_add(r, text.p + at, piece < text.n - at ? piece : text.n - at);
    poller_results_end(r);
    poller_results_close(r);
}

/* Escapes are left out: the poller compares names as they are written. */
static void compare_with_whole(const struct poller_results *r, yyjson_val *line)
{
    const bool anthropic = r->dialect == &edge_dialect_messages;
    const struct edge_call call = {.dialect = r->dialect};
    yyjson_val *outer = yyjson_obj_get(line, anthropic ? "result" : "response");
    struct edge_meter meter = {0};
    struct proto_units units;
    size_t n;
    char *json = yyjson_val_write(yyjson_obj_get(outer, anthropic ? "message" : "body"), 0, &n);
    if (json != NULL)
        r->dialect->answer(&call, &meter, json, n);
    free(json);
    edge_usage_units(&meter.usage, &units);
    /* The poller does not keep the text, which shows if a refusal has output that it does not report. */
    if (anthropic &&
        yyjson_equals_str(yyjson_obj_get(yyjson_obj_get(outer, "message"), "stop_reason"),
                          "refusal"))
        return;
    if (r->metered + r->unread > 0)
        FUZZ_HOLDS(r->metered == (edge_units_input(&units) > 0));
    if (r->metered > 0)
        FUZZ_HOLDS(memcmp(&units, &r->group[0].units, sizeof units) == 0);
}

static void as_one_line(const struct poller_results *r, struct proto_str text)
{
    const char *why;
    size_t at;
    struct poller_skim skim = {.keeps_ids = true};
    struct poller_remote remote;
    yyjson_doc *doc = edge_json_read(text.p, text.n, &why, &at);
    if (doc == NULL)
        return;
    if (batch_api_of(r->dialect)->read(&remote, yyjson_doc_get_root(doc)))
        FUZZ_HOLDS(remote.id[0] != '\0' && !strpbrk(remote.id, "/?#% \r\n") &&
                   !strpbrk(remote.output, "/?#% \r\n"));
    poller_skim_add(&skim, text.p, text.n);
    const struct proto_str kept = edge_buf_str(&skim.kept);
    yyjson_doc *small = edge_json_read(kept.p, kept.n, &why, &at);
    FUZZ_HOLDS(skim.full || (small != NULL && kept.n <= text.n));
    if (memchr(text.p, '\\', text.n) == NULL)
        compare_with_whole(r, yyjson_doc_get_root(doc));
    yyjson_doc_free(small);
    yyjson_doc_free(doc);
    base_buf_close(&skim.kept);
}

static void as_results(const struct edge_dialect *dialect, struct proto_str text, size_t piece)
{
    static struct poller_results whole, cut;
    static uint8_t room[PROTO_BATCH_GROUPS_BYTES];
    struct proto_batch_settle settle;
    struct proto_batch_group group;
    add_up(&whole, dialect, text, text.n);
    add_up(&cut, dialect, text, piece);
    FUZZ_HOLDS(whole.lines == cut.lines && whole.metered == cut.metered &&
               whole.unread == cut.unread && whole.broken == cut.broken &&
               whole.marks == cut.marks);
    FUZZ_HOLDS(whole.metered + whole.unread + whole.broken <= whole.lines);
    poller_results_settle(&cut, -1, room, &settle);
    FUZZ_HOLDS(settle.answered - settle.unread == whole.metered);
    struct proto_reader r = proto_reader_over(settle.groups.p, settle.groups.n);
    for (uint32_t i = 0; i < whole.n_groups; i++)
        FUZZ_HOLDS(proto_batch_group_get(&r, &group) && group.input == whole.group[i].input &&
                   memcmp(&whole.group[i].units, &cut.group[i].units, sizeof(struct proto_units)) ==
                       0);
    FUZZ_HOLDS(r.p == r.end);
    if (memchr(text.p, '\n', text.n) == NULL)
        as_one_line(&whole, text);
}

/* ---- ids ---- */

static void fill_name(char name[PROTO_NAME_MAX + 1], struct fuzz_source *s)
{
    size_t n;
    const uint8_t *p = fuzz_piece(s, PROTO_NAME_MAX, &n);
    (void)snprintf(name, PROTO_NAME_MAX + 1, "%.*s", (int)n, (const char *)p);
}

static void as_id(struct proto_str text)
{
    const struct proto_uuid org = {{1}}, other = {{2}};
    struct fuzz_source s = {(const uint8_t *)text.p, text.n};
    struct batch_id id = {.provider = targets.providers, .kind = BATCH_INPUT}, read;
    char shown[BATCH_SHOWN_BYTES], own[PROTO_NAME_MAX + 1];
    FUZZ_HOLDS(!batch_id_read(&read, text, &other, 7, &targets));
    fill_name(own, &s);
    fill_name(id.terms.model, &s);
    fill_name(id.terms.customer, &s);
    id.terms.amount_nanos = (int64_t)(fuzz_number(&s, 8) >> 1);
    id.upload = fuzz_number(&s, 8);
    id.terms.cache = (enum batch_cache)(id.terms.amount_nanos % (BATCH_CACHE_DOUBLED + 1));
    id.member = fuzz_byte(&s) % 2 ? 7 : 0;
    if (!batch_id_take(&id, proto_str_of(own)))
        return;
    batch_id_show(&id, &org, shown);
    FUZZ_HOLDS(!batch_id_read(&read, proto_str_of(shown), &other, 7, &targets));
    for (uint32_t member = 0; member < 2; member++)
        FUZZ_HOLDS(batch_id_read(&read, proto_str_of(shown), &org, member, &targets) == !id.member);
    FUZZ_HOLDS(batch_id_read(&read, proto_str_of(shown), &org, 7, &targets));
    FUZZ_HOLDS(read.terms.cache == id.terms.cache);
    FUZZ_HOLDS(read.upload == id.upload && read.member == id.member);
    FUZZ_HOLDS(strcmp(read.own, own) == 0 && read.terms.amount_nanos == id.terms.amount_nanos);
    FUZZ_HOLDS(strcmp(read.terms.model, id.terms.model) == 0 &&
               strcmp(read.terms.customer, id.terms.customer) == 0);
    char *changed = &shown[fuzz_number(&s, 2) % strlen(shown)];
    *changed = (char)(*changed ^ (1 + fuzz_byte(&s) % 127));
    FUZZ_HOLDS(!batch_id_read(&read, proto_str_of(shown), &org, 7, &targets));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct edge_guard g;
    if (n < 3)
        return 0;
    const struct proto_str rest = {(const char *)data + 2, (uint32_t)n - 2};
    const unsigned what = data[0] % 8;
    targets.providers[0].kind = edge_kind_named("openai");
    targets.providers[0].server.base_url = base_url;
    if (what < 2) {
        rig_open(&g, PROTO_ACTION_redact, RIG_REQUEST, false, "Be brief.");
        as_upload(&g, what == 1, rest, 1u + data[1] % 64);
    } else {
        rig_open(&g, PROTO_ACTION_block, RIG_OUTPUT, true, "");
        if (what < 4)
            as_result(&g, what == 3, rest);
        else if (what == 7)
            as_results(batch_endpoints[data[1] % BATCH_ENDPOINTS], rest,
                       1u + data[1] / BATCH_ENDPOINTS);
        else
            as_id(rest);
    }
    edge_guard_close(&g);
    return 0;
}
