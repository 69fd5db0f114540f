/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/policy.h"

#include "edge/dialect/json.h"
#include "proto/wire/hash.h"

#include <stdlib.h>

static const enum edge_scan_kind pii_kinds[PROTO_PII_LAST + 1] = {
    [PROTO_PII_email] = EDGE_SCAN_EMAIL, [PROTO_PII_phone] = EDGE_SCAN_PHONE,
    [PROTO_PII_card] = EDGE_SCAN_CARD,   [PROTO_PII_ssn] = EDGE_SCAN_SSN,
    [PROTO_PII_iban] = EDGE_SCAN_IBAN,   [PROTO_PII_ip] = EDGE_SCAN_IP,
    [PROTO_PII_url] = EDGE_SCAN_URL};

static enum proto_detector detector_of(enum edge_scan_kind kind)
{
    switch (kind) {
    case EDGE_SCAN_SECRET:
        return PROTO_DETECTOR_secrets;
    case EDGE_SCAN_INJECTION:
        return PROTO_DETECTOR_injection;
    case EDGE_SCAN_WORD:
        return PROTO_DETECTOR_words;
    case EDGE_SCAN_PATTERN:
        return PROTO_DETECTOR_patterns;
    default:
        return PROTO_DETECTOR_pii;
    }
}

static bool checks_whole_request(const struct edge_guardrail *rail, enum proto_detector detector)
{
    if (detector == PROTO_DETECTOR_secrets)
        return rail->whole_request >= PROTO_WHOLE_secrets;
    return detector == PROTO_DETECTOR_pii && rail->whole_request >= PROTO_WHOLE_secrets_and_pii;
}

enum proto_action edge_guardrail_action(const struct edge_guardrail *rail,
                                        enum proto_detector detector, enum proto_place place)
{
    const uint32_t request = ~(1u << PROTO_PLACE_output);
    uint32_t where = rail->where;
    if (checks_whole_request(rail, detector))
        where |= request;
    /* A restored value comes back in the next turn, and the client may put it anywhere. */
    if (rail->action[detector] == PROTO_ACTION_redact && (where & request) != 0)
        where |= request;
    if (detector == PROTO_DETECTOR_moderation) /* its own switch decides about the output */
        where = (where & request) | (rail->moderate_answers ? ~request : 0);
    if (detector == PROTO_DETECTOR_injection) /* a system prompt is meant to give orders */
        where &= request & ~(1u << PROTO_PLACE_system);
    return where >> place & 1 ? rail->action[detector] : PROTO_ACTION_off;
}

static bool looks_for(const struct edge_guardrail *rail, const struct edge_scan_query *query,
                      const struct edge_scan_finding *f)
{
    if (f->kind == EDGE_SCAN_WORD)
        return query->lists[f->list] == rail->words;
    return (rail->kinds & EDGE_SCAN_BIT(f->kind)) != 0 && (!f->strict || rail->bare_phones) &&
           !(f->example && rail->spare_examples);
}

struct edge_verdict edge_policy_judge(const struct edge_policy *p, enum proto_place place,
                                      const struct edge_scan_finding *f)
{
    struct edge_verdict v = {.action = PROTO_ACTION_off,
                             .detector =
                                 f != NULL ? detector_of(f->kind) : PROTO_DETECTOR_attachments};
    for (const struct edge_guardrail *rail = p->rails; rail < p->rails + p->n; rail++) {
        const enum proto_action action = edge_guardrail_action(rail, v.detector, place);
        if (action > v.action && (f == NULL || looks_for(rail, &p->at[place].query, f)))
            v = (struct edge_verdict){action, v.detector, rail};
    }
    return v;
}

/* ---- making one ---- */

/* NULL: no memory. */
static struct edge_scan_list *compile_words(struct proto_str list)
{
    char why[EDGE_SCAN_ERROR_MAX], *copy = malloc(list.n + 1), *at = copy;
    const char **words = calloc(list.n / 2 + 1, sizeof *words);
    struct edge_scan_list *compiled = NULL;
    if (copy != NULL && words != NULL) {
        size_t n = 0;
        for (struct proto_str word; (word = proto_words_next(&list)).n > 0; at += word.n + 1) {
            words[n++] = memcpy(at, word.p, word.n);
            at[word.n] = '\0';
        }
        compiled = edge_scan_words_new(words, n, why);
    }
    free(words);
    free(copy);
    return compiled;
}

/* A compiled word list. All policies of its org that have the same words share it. */
struct edge_words {
    LIST_ENTRY(edge_words) entry;
    struct proto_uuid org;
    struct proto_hash hash;
    unsigned references;
    struct edge_scan_list *list;
    struct http_claim claim;
};

static void count(struct edge_policies *all, struct http_claim *claim, const struct proto_uuid *org,
                  size_t bytes)
{
    claim->memory = all->memory;
    http_claim_assign(claim, org, 0);
    http_claim_set(claim, bytes, 0);
    all->bytes += bytes;
}

static void uncount(struct edge_policies *all, struct http_claim *claim)
{
    all->bytes -= http_claim_bytes(claim);
    http_claim_close(claim);
}

/* Returns a list without a new reference. NULL: no memory. */
static struct edge_words *find_words(struct edge_policies *all, const struct proto_uuid *org,
                                     struct proto_str words)
{
    struct proto_hash hash;
    struct edge_words *w;
    proto_sha256_of(words.n > 0 ? words.p : "", words.n, &hash);
    for (w = LIST_FIRST(&all->lists); w != NULL; w = LIST_NEXT(w, entry))
        if (memcmp(&w->hash, &hash, sizeof hash) == 0 && proto_uuid_eq(&w->org, org))
            return w;
    w = malloc(sizeof *w);
    if (w == NULL)
        return NULL;
    *w = (struct edge_words){.org = *org, .hash = hash, .list = compile_words(words)};
    if (w->list == NULL) {
        free(w);
        return NULL;
    }
    count(all, &w->claim, org, edge_scan_words_memory(w->list));
    LIST_INSERT_HEAD(&all->lists, w, entry);
    return w;
}

static bool add_words(struct edge_policy *p, struct edge_guardrail *rail,
                      const struct proto_uuid *org, struct proto_str words)
{
    rail->shared = find_words(p->all, org, words);
    if (rail->shared == NULL)
        return false;
    rail->shared->references++;
    rail->words = rail->shared->list;
    p->bytes += http_claim_bytes(&rail->shared->claim);
    return true;
}

static void release_words(struct edge_policies *all, struct edge_words *w)
{
    if (w == NULL || --w->references > 0)
        return;
    LIST_REMOVE(w, entry);
    edge_scan_list_free(w->list);
    uncount(all, &w->claim);
    free(w);
}

static void add_list(struct edge_policy_place *at, const struct edge_scan_list *list)
{
    for (size_t i = 0; i < at->query.list_count; i++)
        if (at->lists[i] == list)
            return;
    at->query.lists = at->lists;
    if (list != NULL)
        at->lists[at->query.list_count++] = list;
}

static void add_to_place(struct edge_policy *p, enum proto_place place,
                         const struct edge_guardrail *rail, const struct edge_scan_list *patterns)
{
    struct edge_policy_place *at = &p->at[place];
    for (enum edge_scan_kind kind = 0; kind < EDGE_SCAN_KIND_COUNT; kind++) {
        const enum proto_action action = edge_guardrail_action(rail, detector_of(kind), place);
        if (action == PROTO_ACTION_off || (rail->kinds & EDGE_SCAN_BIT(kind)) == 0)
            continue;
        at->query.spare_examples =
            rail->spare_examples && (at->query.kinds == 0 || at->query.spare_examples);
        at->actions |= 1u << action;
        at->query.kinds |= EDGE_SCAN_BIT(kind);
        at->query.strict |= rail->bare_phones;
        if (kind == EDGE_SCAN_WORD || kind == EDGE_SCAN_PATTERN)
            add_list(at, kind == EDGE_SCAN_WORD ? rail->words : patterns);
    }
}

static void add_moderator(struct edge_policy *p, struct edge_guardrail *rail)
{
    uint8_t *action = &rail->action[PROTO_DETECTOR_moderation];
    if (*action == PROTO_ACTION_off)
        return;
    if (rail->moderator == NULL)
        p->missing = "its moderator is not in the gateway's configuration";
    else if (*action == PROTO_ACTION_redact && rail->moderator->kind != EDGE_MODERATOR_PRESIDIO)
        *action = PROTO_ACTION_block; /* it names no ranges */
    if (!rail->moderate_answers)
        return;
    p->at[PROTO_PLACE_output].actions |= 1u << *action;
    if (*action > p->moderates_answers)
        p->moderates_answers = *action;
}

static enum proto_whole_request whole_request_of(const struct proto_guardrail_row *row)
{
    if (row->whole_request == 0)
        return proto_whole_request_implied(row->where, row->pii);
    return row->whole_request;
}

static bool add_rail(struct edge_policy *p, const struct proto_uuid *org,
                     const struct proto_guardrail_row *row, const struct edge_guard_config *config)
{
    struct edge_guardrail *rail = &p->rails[p->n++];
#define X(name) row->name,
    *rail = (struct edge_guardrail){.action = {PROTO_DETECTORS(X)},
                                    .where = row->where,
                                    .whole_request = whole_request_of(row),
                                    .kinds = UINT32_MAX,
                                    .bare_phones = row->bare_phones,
                                    .spare_examples = row->spare_examples,
                                    .moderate_answers = row->moderate_answers,
                                    .moderator = edge_moderator_find(config, row->moderator)};
#undef X
    memcpy(rail->name, row->name.p, row->name.n);
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++)
        if (rail->action[i] < PROTO_ACTION_off || rail->action[i] > PROTO_ACTION_block)
            rail->action[i] = PROTO_ACTION_block; /* of a newer ledger */
    for (unsigned pii = 1; pii <= PROTO_PII_LAST; pii++)
        if ((row->pii_kinds >> pii & 1) == 0)
            rail->kinds &= ~EDGE_SCAN_BIT(pii_kinds[pii]);
    if (row->words != PROTO_ACTION_off && !add_words(p, rail, org, row->word_list))
        return false;
    add_moderator(p, rail);
    if (row->patterns != PROTO_ACTION_off && config->patterns == NULL)
        p->missing = "there is no pattern in the gateway's configuration";
    if (row->restore > p->restore)
        p->restore = row->restore;
    for (enum proto_place place = 1; place <= PROTO_PLACE_LAST; place++)
        add_to_place(p, place, rail, config->patterns);
    return true;
}

static void find_id(struct edge_policy *p, const struct proto_rules_row *rules)
{
    struct proto_sha256 h;
    proto_sha256_init(&h);
    for (uint32_t i = 0; i < rules->guardrails.n; i++) {
        const struct proto_guardrail_row *row = &rules->guardrails.e[i];
#define X(name) row->name,
        const uint32_t settings[] = {PROTO_DETECTORS(X) row->where,
                                     whole_request_of(row),
                                     row->pii_kinds,
                                     row->bare_phones,
                                     row->spare_examples,
                                     row->word_list.n};
#undef X
        proto_sha256_add(&h, settings, sizeof settings);
        if (row->word_list.n > 0)
            proto_sha256_add(&h, row->word_list.p, row->word_list.n);
    }
    proto_sha256_out(&h, &p->id);
}

struct edge_policy *edge_policy_new(struct edge_policies *all, const struct proto_uuid *org,
                                    const struct proto_rules_row *rules,
                                    const struct edge_guard_config *config)
{
    struct edge_policy *p = calloc(1, sizeof *p);
    if (p == NULL)
        return NULL;
    p->references = 1;
    p->all = all;
    find_id(p, rules);
    p->moderates_answers = PROTO_ACTION_off;
    bool ok = rules->prompt.n == 0 || (edge_json_escape(&p->prompt, rules->prompt) == 0 &&
                                       base_buf_add(&p->prompt, "", 1) == 0);
    p->bytes = sizeof *p + p->prompt.cap;
    count(all, &p->claim, org, p->bytes);
    for (uint32_t i = 0; ok && i < rules->guardrails.n; i++)
        ok = add_rail(p, org, &rules->guardrails.e[i], config);
    if (ok)
        return p;
    edge_policy_release(p);
    return NULL;
}

void edge_policy_release(struct edge_policy *p)
{
    if (p == NULL || --p->references > 0)
        return;
    for (unsigned i = 0; i < p->n; i++)
        release_words(p->all, p->rails[i].shared);
    base_buf_close(&p->prompt);
    uncount(p->all, &p->claim);
    free(p);
}
