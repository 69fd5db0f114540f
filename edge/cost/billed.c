/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/billed.h"

#include "edge/cost/margin.h"
#include "edge/cost/redirect.h"
#include "edge/cost/surcharge.h"
#include "edge/cost/turn_note.h"
#include "edge/dialect/body.h"
#include "edge/dialect/prefix.h"
#include "proto/base/random.h"
#include "proto/wire/hash.h"

#include <pthread.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    WAYS = 4,             /* entries in which a tag can be: a cache line */
    TOKEN_BYTES_MAX = 12, /* of a whole prompt, on average */
    CALLERS = 1 << 14,    /* places for margins; a new one replaces another in its place */
    CACHED_LEAST_BYTES = 4096, /* Providers cache no prompt below 1,024 tokens. */
    STEPS = 32,           /* So many prefixes are looked up together. */
};

struct entry {
    _Atomic uint64_t tag;
    _Atomic uint32_t tokens; /* of the prefix with all its thinking; 0: the entry is free */
    uint32_t used;           /* when, by edge_billed.clock */
};

/* Of a caller on a route. */
struct caller {
    _Atomic uint64_t until_ms; /* From then on there is no margin, so a reader needs no lock. */
    uint64_t caller;
    size_t route;
    struct edge_margin margin;
};

struct density {
    uint64_t tag;
    struct edge_density is;
};

struct edge_billed {
    struct proto_hash secret;
    bool is_shared; /* `secret` is one of `keys`. */
    struct edge_turn_keys keys;
    size_t n_sets;        /* a power of two */
    pthread_mutex_t lock; /* for all writes, and for reading anything but `entries` */
    uint32_t clock;
    _Atomic uint64_t version; /* odd while entries change. So a reader seldom needs the lock */
    struct caller callers[CALLERS];
    struct density densities[EDGE_BILLED_DENSITIES];
    struct edge_cached cached;
    struct edge_surcharges surcharges;
    struct edge_redirects redirects;
    struct entry entries[];
};

struct edge_billed *edge_billed_new(unsigned workers)
{
    size_t entries = EDGE_BILLED_ENTRIES;
    for (unsigned n = workers; n > 1; n /= 2)
        entries *= 2;
    struct edge_billed *t = calloc(1, sizeof *t + entries * sizeof *t->entries);
    if (t == NULL)
        return NULL;
    base_random(&t->secret, sizeof t->secret);
    t->n_sets = entries / WAYS;
    pthread_mutex_init(&t->lock, NULL);
    pthread_mutex_init(&t->cached.lock, NULL);
    pthread_mutex_init(&t->surcharges.lock, NULL);
    pthread_mutex_init(&t->redirects.lock, NULL);
    return t;
}

void edge_billed_free(struct edge_billed *t)
{
    if (t == NULL)
        return;
    pthread_mutex_destroy(&t->lock);
    pthread_mutex_destroy(&t->cached.lock);
    pthread_mutex_destroy(&t->surcharges.lock);
    pthread_mutex_destroy(&t->redirects.lock);
    explicit_bzero(&t->secret, sizeof t->secret);
    explicit_bzero(&t->keys, sizeof t->keys);
    free(t);
}

struct edge_surcharges *edge_billed_surcharges(struct edge_billed *t)
{
    return &t->surcharges;
}

struct edge_redirects *edge_billed_redirects(struct edge_billed *t)
{
    return &t->redirects;
}

struct edge_cached *edge_billed_cached(struct edge_billed *t)
{
    return &t->cached;
}

static struct entry *set_of(struct edge_billed *t, uint64_t tag)
{
    return &t->entries[(tag & (t->n_sets - 1)) * WAYS];
}

/* ---- the density of a caller's texts ---- */

static void take_mix(const struct edge_call *call, const struct proto_hash *key,
                     struct edge_billed_call *out)
{
    const struct edge_parts *p = &call->parts;
    if (call->body_len < EDGE_MIX_BYTES_MIN || p->images > 0 || p->audio_in || p->hosted > 0 ||
        p->windows > 0 || p->unbounded != NULL || call->previous[0] != '\0' ||
        call->kept_item[0] != '\0')
        return;
    memcpy(&out->density_tag, key->b + sizeof *key - sizeof out->density_tag,
           sizeof out->density_tag);
    out->text_bytes = (int64_t)call->body_len;
    edge_mix_of(&out->mix, call->body, call->body_len, out->density_tag);
}

int64_t edge_billed_estimate(struct edge_billed *t, const struct edge_billed_call *c)
{
    const struct density *d = &t->densities[c->density_tag % EDGE_BILLED_DENSITIES];
    int64_t tokens = INT64_MAX;
    if (c->text_bytes == 0)
        return tokens;
    pthread_mutex_lock(&t->lock);
    if (d->tag == c->density_tag)
        tokens = edge_density_tokens(&d->is, &c->mix, c->text_bytes);
    pthread_mutex_unlock(&t->lock);
    return tokens;
}

static void learn_density(struct edge_billed *t, const struct edge_billed_call *c, int64_t tokens)
{
    struct density *d = &t->densities[c->density_tag % EDGE_BILLED_DENSITIES];
    if (c->text_bytes == 0 || tokens < c->text_bytes / TOKEN_BYTES_MAX)
        return;
    if (d->tag != c->density_tag)
        *d = (struct density){.tag = c->density_tag};
    edge_density_learn(&d->is, &c->mix, c->text_bytes, tokens);
}

/* ---- the bound ---- */

static struct proto_hash key_of(const struct edge_billed *t, const struct edge_call *call,
                                const struct proto_hash *cred, size_t route)
{
    struct proto_hash key;
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, &t->secret, sizeof t->secret);
    proto_sha256_add(&h, cred, sizeof *cred);
    proto_sha256_add(&h, &route, sizeof route);
    proto_sha256_add(&h, call->dialect->path, strlen(call->dialect->path) + 1);
    proto_sha256_add(&h, call->model, strlen(call->model));
    proto_sha256_out(&h, &key);
    return key;
}

static int64_t find_in(const struct entry *set, uint64_t tag)
{
    for (unsigned i = 0; i < WAYS; i++)
        if (set[i].tag == tag)
            return set[i].tokens;
    return 0;
}

/* 0: not known. A reader that meets a writer does not spin, because the writer may be preempted. */
static int64_t find(struct edge_billed *t, uint64_t tag)
{
    const uint64_t version = t->version;
    int64_t tokens = find_in(set_of(t, tag), tag);
    if (version % 2 != 0 || version != t->version) {
        pthread_mutex_lock(&t->lock);
        tokens = find_in(set_of(t, tag), tag);
        pthread_mutex_unlock(&t->lock);
    }
    return tokens;
}

/* Keeps the first prefixes, and of the others the last ones. A message can hide what stands before
 * it. The call's bill then says less, or nothing, about the shorter prefixes. */
static void keep(struct edge_billed_call *c, const struct edge_prefix *p, bool lossy)
{
    enum { ALL = EDGE_BILLED_FIRST + EDGE_BILLED_LAST };
    if (p->last.replaces)
        c->n = 0;
    if (p->unsteady > 0 && !p->last.only_results)
        for (unsigned i = 0; i < c->n; i++)
            c->prefixes[i].shown = 0;
    if (c->n == ALL)
        memmove(&c->prefixes[EDGE_BILLED_FIRST], &c->prefixes[EDGE_BILLED_FIRST + 1],
                (EDGE_BILLED_LAST - 1) * sizeof *c->prefixes);
    else
        c->n++;
    c->prefixes[c->n - 1] = (struct edge_billed_prefix){p->tag, p->unsteady, lossy ? 0 : p->shown};
}

/* A bill counts only for calls that the edge changes in the same way. */
static void add_edits(struct edge_prefix *p, const struct edge_amends *amends,
                      const struct edge_cloud_terms *terms)
{
    const unsigned changes[] = {amends->no_hints, amends->blank_reasoning, amends->as_response,
                                amends->as_chat, amends->unenforced};
    edge_prefix_add_setting(p, changes, sizeof changes);
    edge_prefix_add_setting(p, terms->betas, strlen(terms->betas));
    for (unsigned i = 0; i < terms->n_removed; i++)
        edge_prefix_add_setting(p, terms->removed[i], strlen(terms->removed[i]));
}

/* The client's text reaches metrics and the log only if it looks like a name in an API. */
static void name_obstacle(const struct edge_obstacle *o, struct edge_billed_call *out)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    if (o->place == NULL)
        return;
    const struct proto_str name = edge_json_str(o->name);
    const bool plain =
        name.n > 0 && name.n <= EDGE_BILLED_NAME_MAX && strspn(name.p, letters) == name.n;
    struct proto_text text = proto_text_over(out->obstacle, sizeof out->obstacle);
    out->has_unknown_field = o->place[0] == '\0';
    proto_text_put(&text, o->place);
    proto_text_put(&text, plain ? name.p : "other");
}

/* A prefix that was billed. */
struct known {
    int64_t tokens; /* 0: there is none. */
    int64_t offset; /* The tokens, less the prefix's size. */
    size_t messages;
    int64_t image_tokens; /* For the images that follow it. */
};

static void take_if_better(struct known *best, struct known other)
{
    if (other.tokens > 0 && (best->tokens == 0 || other.offset < best->offset))
        *best = other;
}

/* Returns whether call->image_tokens covers the images of the messages. The call's dialect may have
 * taken one for another kind of file. */
static bool bounds_images(const struct edge_call *call, int64_t images)
{
    return call->parts.images == images && call->parts.windows == 0 && call->image_tokens > 0;
}

/* A prefix that is read, but not yet looked up. The fields after `size` describe its last message. */
struct step {
    uint64_t tag;
    int64_t size, images;
    bool opaque, rewrites, by_model;
};

struct steps {
    struct step e[STEPS];
    size_t n;
};

/* Returns whether the prefix's last message makes the provider's cache miss for the earlier ones.
 * A provider that translates chats may move a system message to the beginning. A new image or document
 * can change Claude's system prompt. */
static bool rewrites(const struct edge_prefix *p, const struct edge_billed_target *target)
{
    const bool may_move = p->schema == EDGE_SCHEMA_CHAT && !target->is_translated;
    const bool has_file = p->last.images > 0 || p->last.opaque;
    return p->rewrites || (p->last.instructs && may_move) || (has_file && target->needs_marks);
}

/* Reads the next prefixes, and returns whether more follow. Their entries are seldom in the
 * processor's cache, and fetching them together takes little longer than fetching one. */
static bool read_steps(struct edge_billed *t, struct edge_prefix *p,
                       const struct edge_billed_target *target, struct edge_billed_call *out,
                       struct steps *steps)
{
    bool more = true;
    for (steps->n = 0; more && steps->n < STEPS; steps->n++) {
        steps->e[steps->n] = (struct step){p->tag, p->size + p->unsteady, p->last.images,
                                           p->last.opaque, rewrites(p, target), p->last.by_model};
        keep(out, p, target->lossy);
        more = edge_prefix_next(p);
    }
    for (size_t i = 0; i < steps->n; i++)
        __builtin_prefetch(set_of(t, steps->e[i].tag));
    return more;
}

/* `p` is the whole request. A top-level cache_control marks its end, and so may a translation. */
static struct edge_cache_use cache_use_of(const struct edge_call *call, const struct edge_prefix *p,
                                          const struct edge_billed_target *target, uint64_t earlier)
{
    if (target->edits_thinking)
        return (struct edge_cache_use){0};
    struct edge_cache_use use = {
        .whole = p->tag,
        .earlier = earlier,
        .steering = edge_prefix_steering(p, call, target->headers, target->chooses_hosts),
        .marked = p->marked};
    bool caches = !edge_json_given(yyjson_obj_get(call->root, "prompt_cache_options"));
    if (target->needs_marks) {
        const bool marks_end = edge_json_given(yyjson_obj_get(call->root, "cache_control"));
        caches = marks_end || p->marked == p->blocks;
        if (caches || (target->is_translated && p->marked == 0))
            use.marked = p->blocks;
    }
    use.caches_all = caches && p->size >= CACHED_LEAST_BYTES;
    return use;
}

static struct edge_numbered_prefix recent_prefix(const struct edge_unknown_prefixes *u,
                                                 size_t number)
{
    return (struct edge_numbered_prefix){u->recent[number % EDGE_BILLED_RECENT], number};
}

static void track_unknown(struct edge_unknown_prefixes *u, const struct step *s, bool is_known)
{
    const size_t number = u->end++;
    u->recent[number % EDGE_BILLED_RECENT] = s->tag;
    if (is_known)
        u->first = u->end;
    if (s->opaque)
        u->last_opaque = number;
    if (s->images > 0)
        u->last_image = number;
    if (s->rewrites)
        u->last_rewrite = number;
    if (s->by_model && !u->in_answer) {
        u->last_answer = number;
        u->prompts[u->answers++ % EDGE_BILLED_ANSWERS] = recent_prefix(u, number - 1);
        u->stem = number > 1 ? recent_prefix(u, number - 2).tag : 0;
    }
    u->in_answer = s->by_model;
}

static void set_bound(struct edge_billed_call *c, const struct edge_call *call, struct known by)
{
    c->known = by.tokens;
    c->known_messages = by.messages;
    c->rest = edge_prefix_rest(call, by.messages);
    c->bound = by.tokens + by.image_tokens + c->rest + call->parts.longer + EDGE_OVERHEAD_TOKENS;
}

/* Goes from the first prefix to the last one, and sets out->bound by the best that is known. */
static void read_prefixes(struct edge_billed *t, const struct edge_call *call,
                          struct edge_prefix *p, const struct edge_billed_target *target,
                          struct edge_billed_call *out)
{
    struct known best = {0};          /* Only text follows it. */
    struct known before_images = {0}; /* Text and images follow it. */
    struct known before_files = {0};  /* Anything follows it. */
    int64_t images = 0;
    size_t messages = 0;
    const bool is_shared = t->is_shared && call->body_len >= CACHED_LEAST_BYTES;
    for (bool more = true; more;) {
        struct steps steps;
        more = read_steps(t, p, target, out, &steps);
        for (const struct step *s = steps.e; s < steps.e + steps.n; s++) {
            if (s->opaque) /* only what came with its data tells what that costs */
                before_images.tokens = 0;
            if (s->opaque || s->images > 0)
                best.tokens = 0;
            images += s->images;
            const int64_t tokens = find(t, s->tag);
            const struct known found = {tokens, tokens - s->size, messages++, 0};
            if (is_shared)
                track_unknown(&out->unknown, s, tokens > 0);
            if (tokens > 0)
                out->cache.earlier = s->tag;
            else if (s->rewrites)
                out->cache.earlier = 0;
            take_if_better(&best, found);
            take_if_better(&before_images, found);
            if (best.tokens > 0)
                before_files = best;
        }
    }
    before_images.image_tokens = call->image_tokens;
    before_images.offset += call->image_tokens;
    if (bounds_images(call, images))
        take_if_better(&best, before_images);
    out->least = p->size / TOKEN_BYTES_MAX;
    if (before_files.tokens > 0)
        out->text_bound = before_files.offset + p->size + p->unsteady;
    if (p->last.outside) {
        out->n = 0;
        out->cache.earlier = 0;
        return;
    }
    out->cache = cache_use_of(call, p, target, out->cache.earlier);
    out->is_shared = is_shared;
    out->unknown.bounds_images = bounds_images(call, images);
    if (best.tokens > 0)
        set_bound(out, call, best);
}

int64_t edge_billed_bound(struct edge_billed *t, const struct edge_call *call,
                          const struct proto_hash *cred, const struct edge_billed_target *target,
                          struct edge_billed_call *out)
{
    struct edge_prefix p;
    const struct proto_hash key = key_of(t, call, cred, target->route);
    *out = (struct edge_billed_call){0};
    take_mix(call, &key, out);
    if (edge_prefix_first(&p, call, &key)) {
        add_edits(&p, &call->amends, target->terms);
        read_prefixes(t, call, &p, target, out);
    }
    name_obstacle(&p.obstacle, out);
    return out->bound > 0 ? out->bound : INT64_MAX;
}

/* ---- the bill ---- */

/* A prefix keeps its lowest bill, unless a higher one has just proved that wrong. */
static void put(struct edge_billed *t, uint64_t tag, uint32_t tokens, bool corrects)
{
    struct entry *set = set_of(t, tag), *e = set;
    for (unsigned i = 0; i < WAYS && e->tag != tag; i++)
        if (set[i].tag == tag || t->clock - set[i].used > t->clock - e->used)
            e = &set[i];
    if (e->tag == tag && !corrects && e->tokens < tokens)
        tokens = e->tokens;
    e->tokens = tokens;
    e->tag = tag;
    e->used = t->clock;
}

static void learn(struct edge_billed *t, const struct edge_billed_call *c, int64_t tokens)
{
    learn_density(t, c, tokens);
    if (c->n == 0 || tokens <= 0)
        return;
    const bool corrects = c->bound > 0 && tokens > c->bound;
    t->clock++;
    tokens = tokens > c->least ? tokens : c->least;
    t->version++;
    for (const struct edge_billed_prefix *p = c->prefixes; p < c->prefixes + c->n; p++) {
        const int64_t unbilled = p->unsteady - p->shown;
        if (tokens <= INT32_MAX - unbilled)
            put(t, p->tag, (uint32_t)(tokens + unbilled), corrects);
    }
    t->version++;
}

void edge_billed_learn(struct edge_billed *t, const struct edge_billed_call *c, int64_t tokens)
{
    pthread_mutex_lock(&t->lock);
    learn(t, c, tokens);
    pthread_mutex_unlock(&t->lock);
}

/* ---- the bills of other edges ---- */

void edge_billed_share(struct edge_billed *t, const struct vault *secret)
{
    edge_turn_keys_derive(&t->keys, secret);
    memcpy(&t->secret, &t->keys.tags, sizeof t->secret);
    t->is_shared = true;
}

const struct edge_turn_keys *edge_billed_keys(const struct edge_billed *t)
{
    return t->is_shared ? &t->keys : NULL;
}

int64_t edge_billed_tokens(struct edge_billed *t, uint64_t tag)
{
    return find(t, tag);
}

struct prefix_list {
    unsigned n;
    struct edge_numbered_prefix e[EDGE_BILLED_UNKNOWN];
};

static void add_if_shorter(struct prefix_list *list, struct edge_numbered_prefix p)
{
    if (list->n == 0 || p.number < list->e[list->n - 1].number)
        list->e[list->n++] = p;
}

/* Lists each of the prefixes once, the longest first. */
static void list_unknown(const struct edge_unknown_prefixes *u, struct prefix_list *list)
{
    list->n = 0;
    for (size_t i = 1; i <= MIN(u->end - u->first, EDGE_BILLED_RECENT); i++)
        add_if_shorter(list, recent_prefix(u, u->end - i));
    for (size_t i = 1; i <= MIN(u->answers, EDGE_BILLED_ANSWERS); i++) {
        const struct edge_numbered_prefix p = u->prompts[(u->answers - i) % EDGE_BILLED_ANSWERS];
        if (p.number < u->first)
            return;
        add_if_shorter(list, p);
        if (i == 1 && p.number > u->first)
            add_if_shorter(list, (struct edge_numbered_prefix){u->stem, p.number - 1});
    }
}

/* Returns the number of the unknown prefix with this tag, or u->end if there is none. */
static size_t find_unknown(const struct edge_unknown_prefixes *u, uint64_t tag)
{
    struct prefix_list list;
    list_unknown(u, &list);
    for (unsigned i = 0; i < list.n; i++)
        if (list.e[i].tag == tag)
            return list.e[i].number;
    return u->end;
}

unsigned edge_billed_wanted(const struct edge_billed_call *c, uint64_t tags[EDGE_BILLED_UNKNOWN])
{
    const struct edge_unknown_prefixes *u = &c->unknown;
    if (u->first > 0 && u->last_answer == u->first)
        return 0;
    struct prefix_list list;
    list_unknown(u, &list);
    for (unsigned i = 0; i < list.n; i++)
        tags[i] = list.e[i].tag;
    return list.n;
}

bool edge_billed_lacks(const struct edge_billed_call *c, uint64_t tag)
{
    return find_unknown(&c->unknown, tag) < c->unknown.end;
}

bool edge_billed_adopt(struct edge_billed_call *c, const struct edge_call *call,
                       struct edge_shared_bill bill)
{
    struct edge_unknown_prefixes *u = &c->unknown;
    struct known by = {.tokens = bill.tokens, .messages = find_unknown(u, bill.tag)};
    u->first = by.messages + 1;
    if (c->cache.whole != 0 && u->last_rewrite <= by.messages)
        c->cache.earlier = bill.tag;
    const bool has_new_image = u->last_image > by.messages;
    if (u->last_opaque > by.messages || (has_new_image && !u->bounds_images))
        return false;
    /* The prefixes may be those of a repaired request. If that has fewer messages than the client's,
     * the bound is only higher. */
    if (yyjson_arr_size(yyjson_obj_get(call->root, call->dialect->turns)) + 1 < u->end)
        return false;
    if (has_new_image)
        by.image_tokens = call->image_tokens;
    set_bound(c, call, by);
    return true;
}

/* ---- margins ---- */

void edge_billed_note_excess(struct edge_billed *t, uint64_t caller, size_t route, int64_t nanos,
                             uint64_t now_ms)
{
    struct caller *c = &t->callers[(caller + route) % CALLERS];
    pthread_mutex_lock(&t->lock);
    if (c->caller != caller || c->route != route)
        c->margin = (struct edge_margin){0};
    c->caller = caller;
    c->route = route;
    edge_margin_note(&c->margin, nanos, now_ms);
    c->until_ms = now_ms + EDGE_MARGIN_MS;
    pthread_mutex_unlock(&t->lock);
}

int64_t edge_billed_margin(struct edge_billed *t, uint64_t caller, size_t route, uint64_t now_ms)
{
    const struct caller *c = &t->callers[(caller + route) % CALLERS];
    int64_t nanos = 0;
    if (now_ms >= c->until_ms)
        return 0;
    pthread_mutex_lock(&t->lock);
    if (c->caller == caller && c->route == route)
        nanos = edge_margin_nanos(&c->margin, now_ms);
    pthread_mutex_unlock(&t->lock);
    return nanos;
}
