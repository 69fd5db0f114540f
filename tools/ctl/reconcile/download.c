/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/download.h"

#include "proto/base/format.h"
#include "proto/base/typed.h"
#include "proto/base/web_page.h"
#include "tools/ctl/host/own_outbound.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    HTTP_OK = 200,
    MESSAGE_SHOWN = 300, /* bytes of a provider's error */
    ROWS_BYTES_MAX = 512 << 20,
};

static const struct report {
    enum daily_account account;
    bool is_ours; /* It is filtered by our keys. */
    const char *path, *query;
} reports[] = {
    {DAILY_OPENAI, false, "organization/costs",
     "limit=7&group_by[]=api_key_id&group_by[]=line_item"},
    {DAILY_OPENAI, true, "organization/usage/completions",
     "limit=31&group_by[]=model&group_by[]=service_tier&group_by[]=batch"},
    {DAILY_OPENAI, true, "organization/usage/embeddings", "limit=31&group_by[]=model"},
    {DAILY_ANTHROPIC, false, "organizations/analytics/cost",
     "beta=true&limit=1000&group_by[]=api_key_id&group_by[]=model&group_by[]=cost_type"
     "&group_by[]=token_type"},
    {DAILY_ANTHROPIC, true, "organizations/analytics/usage",
     "beta=true&limit=1000&group_by[]=model&group_by[]=service_tier&group_by[]=context_window"
     "&group_by[]=inference_geo&group_by[]=speed"},
};

struct download {
    struct ctl *c;
    const struct account *account;
    struct request request;
};

/* The pages of one path go to `bill`, or with `entries` there. */
struct pages {
    const char *path, *query, *cursor_name;
    struct bill bill;
    struct base_buf *entries;
};

static struct proto_str reply_of(struct download *d)
{
    struct base_buf *body = &d->request.response;
    return (struct proto_str){base_buf_at(body), (uint32_t)base_buf_len(body)};
}

/* ---- errors ---- */

__attribute__((format(printf, 3, 4))) static int fail(struct download *d, const char *code,
                                                      const char *format, ...)
{
    char text[BILL_WHY_MAX];
    BASE_FORMAT(text, sizeof text, format);
    return ctl_fail(d->c, CTL_UNAVAILABLE, code, "%s: %s", d->account->name, text);
}

static int fail_with_message(struct download *d, const char *path, long status)
{
    char message[MESSAGE_SHOWN];
    bill_read_error(reply_of(d), d->account->key, message, sizeof message);
    return fail(d, "download", "%s answers with the HTTP status %ld%s%s", path, status,
                message[0] ? ": " : "", message);
}

static int check_status(struct download *d, const char *path, long status)
{
    const struct proto_str reply = reply_of(d);
    if (base_is_block_page(status, reply.p, reply.n))
        return fail(d, "download", "%s has the HTTP status %ld: " BASE_WEB_PAGE_CAUSE, path,
                    status);
    if (status == 401 || status == 403)
        return fail(d, DOWNLOAD_REFUSED,
                    "%s refuses the reporting key with the HTTP status %ld. It needs an admin key, "
                    "not a key for calls",
                    path, status);
    if (status == 429)
        return fail(d, "download", "%s answers 429, too many requests: try again later", path);
    if (status >= 300 && status < 400)
        return fail(d, "download", "%s redirects, and the reporting key is not sent on", path);
    if (status != HTTP_OK)
        return fail_with_message(d, path, status);
    const struct base_buf *body = &d->request.response;
    if (body->base && memmem(body->base, body->end, d->account->key, strlen(d->account->key)))
        return fail(d, "download", "the reply of %s quotes the reporting key", path);
    return CTL_OK;
}

/* ---- requests ---- */

static int download_open(struct download *d, struct ctl *c, const struct account *account)
{
    *d = (struct download){.c = c,
                           .account = account,
                           .request = {.connect_ms = (long)c->timeout_ms,
                                       .total_ms = DOWNLOAD_MS,
                                       .is_download = true,
                                       .response.limit = BILL_FILE_MAX}};
    if (!request_open(&d->request))
        return ctl_fail(c, CTL_USAGE, "config", "no memory");
    return own_outbound_apply(c, &d->request);
}

static enum request_outcome send_with_key(struct download *d)
{
    const bool is_openai = d->account->kind == DAILY_OPENAI;
    char secret[ACCOUNT_KEY_MAX + sizeof "authorization: Bearer "];
    struct request_message message = {.headers = {secret}};
    if (!is_openai) {
        message.headers[1] = "anthropic-version: 2023-06-01";
        message.headers[2] = "anthropic-beta: analytics-usage-cost-2026-08-24";
    }
    (void)snprintf(secret, sizeof secret, "%s%s",
                   is_openai ? "authorization: Bearer " : "x-api-key: ", d->account->key);
    const enum request_outcome outcome = request_send(&d->request, &message);
    explicit_bzero(secret, sizeof secret);
    return outcome;
}

static void print_escaped(FILE *f, const char *text)
{
    for (const unsigned char *p = (const unsigned char *)text; *p; p++)
        disk_print(f, isalnum(*p) || strchr("-_", *p) ? "%c" : "%%%02X", *p);
}

static int get(struct download *d, const struct pages *p, const char *cursor)
{
    struct disk_text address;
    FILE *f = disk_text_open(&address);
    disk_print(f, "%s/v1/%s?%s", d->account->base_url, p->path, p->query);
    if (cursor[0]) {
        disk_print(f, "&%s=", p->cursor_name);
        print_escaped(f, cursor);
    }
    const bool safe = request_set_url(&d->request, disk_text_close(&address));
    free(address.p);
    if (!safe)
        return fail(d, "config", "its address is neither https:// nor on loopback");
    const enum request_outcome outcome = send_with_key(d);
    if (outcome == REQUEST_TOO_LARGE)
        return fail(d, "download", "the reply of %s is larger than %d MiB", p->path,
                    BILL_FILE_MAX >> 20);
    if (outcome != REQUEST_ANSWERED)
        return fail(d, "download", "%s: %s", p->path, d->request.why);
    return check_status(d, p->path, d->request.status);
}

static int get_pages(struct download *d, struct pages *p)
{
    uint64_t seen[DOWNLOAD_PAGES_MAX];
    char cursor[BILL_CURSOR_MAX] = "";
    for (unsigned n = 0; n < DOWNLOAD_PAGES_MAX; n++) {
        const int rv = get(d, p, cursor);
        if (rv != CTL_OK)
            return rv;
        const struct proto_str reply = reply_of(d);
        const bool ok = p->entries ? bill_read_list(&p->bill, p->path, reply, p->entries, cursor)
                                   : bill_read_page(&p->bill, p->path, reply, cursor);
        if (!ok)
            return fail(d, "download", "%s", p->bill.why);
        if (cursor[0] == '\0')
            return CTL_OK;
        seen[n] = bill_hash(cursor);
        for (unsigned i = 0; i < n; i++)
            if (seen[i] == seen[n])
                return fail(d, "download", "%s repeats the cursor of an earlier page", p->path);
    }
    return fail(d, "download", "%s has more than %d pages", p->path, DOWNLOAD_PAGES_MAX);
}

/* ---- reports ---- */

/* The caller frees the result. */
static char *query_of(const struct account *account, const struct report *report,
                      const struct bill *b)
{
    struct disk_text query;
    FILE *f = disk_text_open(&query);
    disk_print(f, "%s", report->query);
    if (account->kind == DAILY_OPENAI)
        disk_print(f, "&bucket_width=1d&start_time=%" PRId64 "&end_time=%" PRId64,
                   b->since_us / 1000000, b->until_us / 1000000);
    else
        disk_print(f, "&time_bucket_width=1d&starting_at=%sT00:00:00Z&ending_at=%sT00:00:00Z",
                   bill_date(b->since_us).text, bill_date(b->until_us).text);
    for (unsigned i = 0; report->is_ours && i < account->ours.n; i++) {
        disk_print(f, "&api_key_ids[]=");
        print_escaped(f, account->ours.e[i].text);
    }
    return disk_text_close(&query);
}

/* OpenAI has a bucket for each day, even for one without use. */
static int check_buckets(struct download *d, const struct pages *p)
{
    const struct bill *b = &p->bill;
    for (int64_t day_us = b->since_us; day_us < b->until_us; day_us += BILL_DAY_US) {
        bool found = false;
        TALLY_EACH (bill_span, span, b->spans)
            found = found || span->start_us == day_us;
        if (!found)
            return fail(d, "download", "the reply of %s lacks the day %s", p->path,
                        bill_date(day_us).text);
    }
    return CTL_OK;
}

static int get_report(struct download *d, const struct report *report, int first, int last,
                      struct download_bill *out)
{
    struct pages p = {.path = report->path,
                      .cursor_name = "page",
                      .bill = {.since_us = first * BILL_DAY_US,
                               .until_us = (last + 1) * BILL_DAY_US,
                               .may_be_idle = true,
                               .rows.limit = ROWS_BYTES_MAX,
                               .spans.limit = ROWS_BYTES_MAX}};
    struct bill *b = &p.bill;
    char *query = query_of(d->account, report, b);
    p.query = query;
    int rv = get_pages(d, &p);
    if (rv == CTL_OK && report->account == DAILY_OPENAI)
        rv = check_buckets(d, &p);
    if (rv == CTL_OK && !(bill_finish(b) &&
                          (b->rows.end == 0 || bill_add(b, &out->rows, b->rows.base, b->rows.end))))
        rv = fail(d, "download", "%s", b->why);
    if (b->refreshed_us != 0 && (out->refreshed_us == 0 || b->refreshed_us < out->refreshed_us))
        out->refreshed_us = b->refreshed_us;
    bill_close(b);
    free(query);
    return rv;
}

int download_bill(struct ctl *c, const struct account *account, int first, int last,
                  struct download_bill *out)
{
    struct download d;
    int rv = download_open(&d, c, account);
    for (size_t i = 0; rv == CTL_OK && i < sizeof reports / sizeof *reports; i++)
        if (reports[i].account == account->kind)
            rv = get_report(&d, &reports[i], first, last, out);
    request_close(&d.request);
    return rv;
}

/* ---- keys ---- */

static int get_list(struct download *d, const char *path, struct base_buf *entries)
{
    const char *cursor_name = d->account->kind == DAILY_OPENAI ? "after" : "after_id";
    return get_pages(d, &(struct pages){path, "limit=100", cursor_name, .entries = entries});
}

/* OpenAI lists keys only by project. */
static int get_keys_of_projects(struct download *d, struct base_buf *keys)
{
    struct base_buf projects = {0};
    int rv = get_list(d, "organization/projects", &projects);
    TALLY_EACH (bill_entry, project, projects) {
        struct disk_text path;
        if (rv != CTL_OK)
            break;
        FILE *f = disk_text_open(&path);
        disk_print(f, "organization/projects/");
        print_escaped(f, project->id);
        disk_print(f, "/api_keys");
        rv = get_list(d, disk_text_close(&path), keys);
        free(path.p);
    }
    base_buf_close(&projects);
    return rv;
}

int download_keys(struct ctl *c, const struct account *account, struct base_buf *keys)
{
    struct download d;
    int rv = download_open(&d, c, account);
    if (rv == CTL_OK && account->kind == DAILY_OPENAI)
        rv = get_keys_of_projects(&d, keys);
    else if (rv == CTL_OK)
        rv = get_list(&d, "organizations/api_keys", keys);
    request_close(&d.request);
    return rv;
}

/* ---- the address ---- */

static bool is_safe(struct request *request, const char *url)
{
    for (const char *p = url; *p; p++)
        if (!isgraph((unsigned char)*p) || strchr("@?#", *p))
            return false;
    return request_set_url(request, url);
}

/* The base URL of OpenAI's SDK ends with /v1, and that of Anthropic's does not. */
int download_set_url(struct ctl *c, struct account *account, const char *url)
{
    static const char *const usual[DAILY_ACCOUNTS] = {
        [DAILY_OPENAI] = "https://api.openai.com", [DAILY_ANTHROPIC] = "https://api.anthropic.com"};
    if (!url)
        url = usual[account->kind];
    size_t n = strlen(url);
    struct download d;
    const int rv = download_open(&d, c, account);
    const bool safe = rv == CTL_OK && is_safe(&d.request, url);
    request_close(&d.request);
    if (rv != CTL_OK)
        return rv;
    if (n > ACCOUNT_URL_MAX || !safe)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--base-url: expected https://HOST/PATH, or http:// on loopback, without "
                        "a user or a query");
    while (url[n - 1] == '/')
        n--;
    if (strncmp(url + n - strlen("/v1"), "/v1", strlen("/v1")) == 0)
        n -= strlen("/v1");
    (void)snprintf(account->base_url, sizeof account->base_url, "%.*s", (int)n, url);
    return CTL_OK;
}
