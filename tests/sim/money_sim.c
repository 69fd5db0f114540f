/* SPDX-License-Identifier: Apache-2.0
 * Draws a provider, a ceiling and clients from the seed, and lets them talk until the money or
 * their work ends. A client appends to its conversation, edits it, leaves calls, and repeats failed
 * ones.
 */
#include "tests/sim/money_sim.h"

#include "proto/rules/money.h"
#include "tests/sim/command.h"

#include <malloc.h>
#include <stdio.h>
#include <sys/param.h>

enum { TEXT_BYTES = 1 << 16, CALLS_MAX = 14, START_MS = 1000, OVER_MS = 20 * 3600000 };
enum { REACH_SEEDS = 5000 }; /* --reach fails if so many seeds with mishaps leave out a move. */
enum {
    LEAST_INPUT_PRICE = 5000,
    STORED_TOKENS_MAX = 5000,
    LIST_BYTES = 3, /* An empty list and its comma. */
    THINKING_BUDGET = 20000,
    KNOWN_ANSWERS = 70, /* After so many long answers, the edge knows the route's pace. */
};

struct world world;
static char text[TEXT_BYTES + MESSAGE_BYTES_MAX];
static char lists[MESSAGE_BYTES_MAX];

static unsigned below(unsigned n)
{
    return sim_below(&world.random, n);
}

static bool chance(unsigned permille)
{
    return sim_permille(&world.random, permille);
}

static void write_text(void)
{
    static const char *const words[] = {"the ", "call ", "holds ", "money ", "and ", "then ",
                                        "it ",  "is ",   "sent ",  "to ",    "its ", "model "};
    struct sim_random r = {1};
    for (size_t n = 0; n < sizeof text;)
        for (const char *w = words[sim_below(&r, 12)]; *w != '\0' && n < sizeof text; w++)
            text[n++] = *w;
    for (size_t n = 0; n < sizeof lists; n++)
        lists[n] = "[],"[n % LIST_BYTES];
}

/* ---- the clients ---- */

/* Anthropic's API has a tool's input as JSON. The others have it in a string. */
static void write_content(struct proto_text *t, const struct message *m, bool by_model)
{
    const bool is_json = m->is_punctuation && by_model && world.vendor == VENDOR_MESSAGES;
    if (is_json)
        proto_text_put(t, "[{\"type\":\"tool_use\",\"id\":\"t\",\"name\":\"f\",\"input\":{\"a\":[");
    else
        proto_text_put(t, "\"");
    memcpy(t->base + t->n, m->is_punctuation ? lists : text + m->at, m->bytes);
    t->n += m->bytes;
    proto_text_put(t, is_json ? "0]}}]" : "\"");
}

static void write_tools(struct proto_text *t, int64_t searches)
{
    if (world.vendor == VENDOR_RESPONSES) {
        proto_text_put(t, "\"tools\":[{\"type\":\"web_search\"}],\"max_tool_calls\":");
        proto_text_int(t, searches);
        proto_text_put(t, ",");
    } else {
        proto_text_put(t, "\"tools\":[{\"type\":\"web_search_20250305\",\"max_uses\":");
        proto_text_int(t, searches);
        proto_text_put(t, ",\"name\":\"web_search\"}],");
    }
}

static void write_cache_key(struct proto_text *t, unsigned key)
{
    const bool messages = world.vendor == VENDOR_MESSAGES;
    proto_text_put(t, messages ? "\"metadata\":{\"user_id\":\"" : "\"prompt_cache_key\":\"");
    proto_text_int(t, key);
    proto_text_put(t, messages ? "\"}," : "\",");
}

int64_t client_thinking_budget(const struct client *client)
{
    const bool has_field = world.vendor == VENDOR_MESSAGES || world.vendor == VENDOR_ROUTER;
    if (!world.has_thinking_budgets || !has_field || limit_full(client) <= THINKING_BUDGET)
        return 0;
    return THINKING_BUDGET;
}

static void write_thinking(struct proto_text *t, int64_t budget)
{
    if (world.vendor == VENDOR_MESSAGES)
        proto_text_put(t, "\"thinking\":{\"type\":\"enabled\",\"budget_tokens\":");
    else
        proto_text_put(t, "\"reasoning\":{\"max_tokens\":");
    proto_text_int(t, budget);
    proto_text_put(t, "},");
}

static void write_body(struct client *client)
{
    const bool responses = world.vendor == VENDOR_RESPONSES;
    struct proto_text t = proto_text_over(client->body, sizeof client->body);
    proto_text_put(&t, client->streams ? "{\"model\":\"m\",\"stream\":true," : "{\"model\":\"m\",");
    if (client->own_bound > 0) {
        proto_text_put(&t, responses ? "\"max_output_tokens\":" : "\"max_tokens\":");
        proto_text_int(&t, client->own_bound);
        proto_text_put(&t, ",");
    }
    if (client_thinking_budget(client) > 0)
        write_thinking(&t, client_thinking_budget(client));
    if (client->searches > 0)
        write_tools(&t, client->searches);
    if (world.cache == CACHE_WRITES)
        proto_text_put(&t, "\"cache_control\":{\"type\":\"ephemeral\"},");
    if (client->stored_tokens > 0)
        proto_text_put(&t, "\"previous_response_id\":\"resp_1\",");
    write_cache_key(&t, client->cache_key);
    client->punctuation_bytes = 0;
    proto_text_put(&t, responses ? "\"store\":false,\"input\":[" : "\"messages\":[");
    for (unsigned i = 0; i < client->n_messages; i++) {
        const struct message *m = &client->messages[i];
        proto_text_put(&t, i == 0 ? "{\"role\":\"" : ",{\"role\":\"");
        proto_text_put(&t, i % 2 == 0 ? "user\",\"content\":" : "assistant\",\"content\":");
        write_content(&t, m, i % 2 != 0);
        proto_text_put(&t, "}");
        if (m->is_punctuation)
            client->punctuation_bytes += m->bytes;
    }
    proto_text_put(&t, "]}");
    client->body_bytes = t.n;
}

static struct message draw_message(unsigned most_bytes)
{
    if (chance(60))
        return (struct message){.bytes =
                                    LIST_BYTES * (14 + below(MESSAGE_BYTES_MAX / LIST_BYTES - 14)),
                                .is_punctuation = true};
    const uint32_t at = below(TEXT_BYTES);
    return (struct message){.at = at, .bytes = 40 + below(most_bytes - 40)};
}

static void next_request(struct client *client)
{
    const bool is_full = client->n_messages + 2 > MESSAGES_MAX;
    if (client->n_messages == 0 || is_full ||
        chance(80)) { /* It begins anew, or edits its start. */
        client->n_messages = is_full ? 1 : MAX(client->n_messages, 1);
        client->messages[0] = draw_message(MESSAGE_BYTES_MAX);
        client->reported.tokens = 0;
        cache_forget(client);
    } else {
        client->messages[client->n_messages++] = draw_message(200);
        client->messages[client->n_messages++] =
            draw_message(chance(200) ? MESSAGE_BYTES_MAX : 300);
    }
    if (chance(50)) {
        client->cache_key++;
        cache_forget(client);
    }
    client->was_dropped = client->was_unreported = false;
    client->was_sent = client->was_reported = false;
    write_body(client);
}

static void begin_call(struct call *c, struct client *client)
{
    memset(c, 0, sizeof *c);
    c->client = client;
    c->leaves_ms = c->closes_ms = NEVER;
    if (!client->is_neighbour && chance(world.leave_permille))
        c->leaves_ms = below(20000);
    if (!client->is_neighbour && world.is_strict && chance(50))
        c->closes_ms = below(40000);
    provider_draw(&c->work, client);
    for (struct call *other = world.calls; other < world.calls + world.n_clients; other++)
        if (other->state != CALL_IDLE)
            other->has_company = c->has_company = true;
    client->calls_left--;
}

static void take_ending(struct client *client, const struct call *c)
{
    client->next_ms = world.now_ms + 1 + below(chance(30) ? 2 * CACHE_MS : 3000);
    if (c->ending == ENDED_REFUSED) {
        if (world.key_is_revoked || !mishap_may_stop(c))
            client->calls_left = 0;
        return;
    }
    cache_note(client, c);
    if (c->ending != ENDED_FAILED)
        next_request(client);
    else if (provider_breaks_off(&c->work))
        client->was_dropped = true;
}

void client_grow_request(struct call *c)
{
    struct client *client = c->client;
    struct message *last = &client->messages[client->n_messages - 1];
    last->bytes += LIST_BYTES * mishap_below(1 + (MESSAGE_BYTES_MAX - last->bytes) / LIST_BYTES);
    write_body(client);
    provider_draw(&c->work, client);
}

void client_move(struct call *c)
{
    struct client *client = c->client;
    client->target++;
    client->reported.tokens = c->work.cached = 0;
    client->was_unreported = false;
    cache_forget(client);
}

void client_retry(struct call *c)
{
    if (c->ending == ENDED_FAILED)
        take_ending(c->client, c);
    provider_draw(&c->work, c->client);
}

/* At a higher price, hardly any ceiling would let a search pass. */
static bool may_search(void)
{
    const bool has_tool = world.vendor == VENDOR_RESPONSES || world.vendor == VENDOR_MESSAGES;
    return has_tool && world.input_price == LEAST_INPUT_PRICE;
}

static void draw_client(struct client *client, bool like_first)
{
    static const int64_t bounds[] = {2000, 8192, 32000, 64000};
    const struct client *first = &world.clients[0];
    memset(client, 0, offsetof(struct client, body));
    client->cached_ms = client->missed_ms = 0;
    client->streams = like_first ? first->streams : chance(800);
    if (like_first) {
        client->own_bound = first->own_bound;
    } else if (world.vendor == VENDOR_MESSAGES || chance(300)) {
        const int64_t bound = bounds[below(4)];
        client->own_bound = MIN(bound, world.model_output);
    }
    if (may_search() && chance(500))
        client->searches = 1 + below(3);
    if (world.vendor == VENDOR_RESPONSES && chance(250))
        client->stored_tokens = 1 + below(STORED_TOKENS_MAX);
    client->calls_left = 1 + below(MAX(CALLS_MAX / world.n_clients, 2));
    client->next_ms = world.now_ms + below(2000);
    next_request(client);
}

/* Another org has used the route before. A cache in front of the provider may have served it. */
static void play_neighbour(void)
{
    static const unsigned counts[] = {
        0, 0, 0, 0, 3, 3, 15, KNOWN_ANSWERS, KNOWN_ANSWERS, KNOWN_ANSWERS};
    static struct client client;
    struct call *c = &world.calls[0];
    const unsigned n = counts[below(10)], instant = chance(500) ? below(3) : 0;
    draw_client(&client, false);
    client.is_neighbour = true;
    client.streams = false;
    client.own_bound = world.model_output;
    client.searches = client.stored_tokens = 0;
    client.messages[0] = (struct message){.bytes = 40};
    write_body(&client);
    for (unsigned i = 0; i < n; i++) {
        begin_call(c, &client);
        c->work.wanted = 400 + below(400);
        c->work.silent = 0;
        if (i < instant) {
            c->work.fault = FAULT_INSTANT;
            c->work.wanted = 6000;
        }
        money_call_begin(c);
        world.now_ms += (uint64_t)c->work.end_ms;
        money_call_tick(c);
    }
}

/* ---- the world ---- */

/* The bodies are short, so high prices of input stand for long ones. */
static void draw_prices(void)
{
    static const int64_t inputs[] = {LEAST_INPUT_PRICE, 50000, 250000},
                         longest[] = {8192, 64000, 128000};
    const int64_t per_token = EDGE_PRICE_UNITS;
    world.input_price = inputs[below(3)];
    world.cached_price = world.input_price / 10;
    world.output_price = 10000 + 10000 * (int64_t)below(5);
    world.model_output = longest[below(3)];
    world.row = (struct proto_price){
        .model = proto_str_of("m"),
        .max_input = 1000000,
        .max_output = (uint32_t)world.model_output,
        .points = {4,
                   {{.unit = PROTO_UNIT_input, .price = world.input_price * per_token},
                    {.unit = PROTO_UNIT_output, .price = world.output_price * per_token},
                    {.unit = PROTO_UNIT_cache_read, .price = world.cached_price * per_token},
                    {.unit = PROTO_UNIT_web_search, .price = SEARCH_NANOS * per_token}}}};
    if (world.cache != CACHE_WRITES)
        return;
    struct proto_point *points = world.row.points.e;
    points[4] = points[3];
    points[3] = (struct proto_point){.unit = PROTO_UNIT_cache_write, .price = points[0].price};
    points[0].price = points[0].price * 4 / 5;
    world.row.points.n++;
}

/* It keeps only to the conditions of the strict promise, so it adds no input. */
static void draw_worst_provider(void)
{
    if (chance(500))
        world.pace = 10 + below(5000);
    world.stops = world.stops && chance(300);
    world.hides_input = false;
    world.fault_permille = below(700);
    world.miss_permille = below(1001);
    if (chance(250)) /* Only ample money raises a bound. */
        world.limit_nanos *= 100;
}

static void draw_world(void)
{
    static const unsigned cents[] = {30, 100, 300, 1000};
    world.vendor = below(VENDORS);
    world.cache = chance(150) ? CACHE_NONE : CACHE_READS;
    if (world.cache != CACHE_NONE && world.vendor == VENDOR_MESSAGES)
        world.cache = CACHE_WRITES;
    draw_prices();
    world.fee_ppm = chance(300) ? 55000 : 0;
    world.limit_nanos = (5 + (int64_t)below(cents[below(4)])) * PROTO_CENT;
    world.limit = below(LIMITS);
    world.hold_wait_ms = chance(500) ? 30000 : 0;
    world.pace = chance(750) ? 40 + below(111) : 151 + below(450);
    world.stops = world.is_trusted = world.vendor != VENDOR_BILLS_ALL && chance(800);
    world.hides_input = chance(250);
    world.thinking = below(THINKINGS);
    world.has_relay = chance(200);
    world.fault_permille = chance(500) ? 200 : 0;
    world.miss_permille = chance(500) ? 200 : 0;
    world.silent_permille = chance(600) ? 600 : 0;
    world.leave_permille = chance(850) ? 60 : 500;
    world.n_clients = chance(650) ? 1 : 2 + below(CLIENTS_MAX - 1);
    if (world.is_strict)
        draw_worst_provider();
}

/* A framework starts non-streaming calls side by side. It sends the model's limit, or none. */
static void draw_fan_out(void)
{
    const bool names_bound = world.vendor == VENDOR_MESSAGES || chance(700);
    world.n_clients = CLIENTS_MAX;
    for (struct client *client = world.clients; client < world.clients + CLIENTS_MAX; client++) {
        draw_client(client, false);
        client->streams = false;
        client->own_bound = names_bound ? world.model_output : 0;
        client->searches = 0;
        write_body(client);
    }
}

static void trace_world(void)
{
    if (world.trace)
        (void)printf(
            "vendor %d, pace %lld, stops %d, limit $%.2f of kind %d, fee %u, %u clients; a "
            "token costs %lld in and %lld out; thinking %d, cache %d, relay %d\n",
            world.vendor, (long long)world.pace, world.stops, (double)world.limit_nanos / 1e9,
            world.limit, world.fee_ppm, world.n_clients, (long long)world.input_price,
            (long long)world.output_price, world.thinking, world.cache, world.has_relay);
}

/* Returns whether any client has work left. */
static bool tick(void)
{
    bool busy = false;
    for (unsigned i = 0; i < world.n_clients; i++) {
        struct client *client = &world.clients[i];
        struct call *c = &world.calls[i];
        const bool is_open = c->state != CALL_IDLE;
        const bool begins = !is_open && client->calls_left > 0 && world.now_ms >= client->next_ms;
        if (begins) {
            begin_call(c, client);
            money_call_begin(c);
        } else if (is_open) {
            money_call_tick(c);
        }
        if ((begins || is_open) && c->state == CALL_IDLE)
            take_ending(client, c);
        busy = busy || c->state != CALL_IDLE || client->calls_left > 0;
    }
    return busy;
}

/* Returns whether the seed has failed. */
static bool play(uint64_t seed, uint64_t figures[CAMPAIGN_FIGURES])
{
    world.random = (struct sim_random){seed};
    world.now_ms = START_MS;
    world.figures = figures;
    world.failure[0] = '\0';
    draw_world();
    world.ledger_is_slow = seed % 3 == 0;
    const bool fans_out = seed % 13 == 11;
    if (fans_out)
        world.hold_wait_ms = 30000;
    world.hold_wait_max_ms = seed % 5 == 0 ? 0 : 240000;
    world.writes_long = seed % 17 == 4;
    if (world.writes_long)
        world.limit_nanos *= 10;
    world.has_thinking_budgets = seed % 7 == 3;
    world.key_is_revoked = world.bound_was_ignored = false;
    mishaps_begin(seed);
    check_begin();
    money_edge_open();
    money_ledger_open();
    play_neighbour();
    const bool alike = chance(500);
    for (unsigned i = 0; i < world.n_clients; i++)
        draw_client(&world.clients[i], alike && i > 0);
    if (fans_out)
        draw_fan_out();
    trace_world();
    while (world.failure[0] == '\0' && tick()) {
        world.now_ms += TICK_MS;
        if (world.now_ms > OVER_MS)
            check_fail("remedies: a call does not end");
    }
    check_end();
    for (struct call *c = world.calls; c < world.calls + CLIENTS_MAX; c++) {
        edge_call_close(&c->request);
        c->state = CALL_IDLE;
    }
    money_ledger_close();
    money_edge_close();
    return world.failure[0] != '\0';
}

static bool run(uint64_t seed, uint64_t figures[CAMPAIGN_FIGURES])
{
    const bool has_failed = play(seed, figures);
    if (has_failed)
        command_failed(seed, world.now_ms, world.failure);
    return has_failed;
}

/* Runs seeds with mishaps, under both ceilings, until each move is reached. Returns the exit code. */
static int run_until_reached(void)
{
    static uint64_t figures[CAMPAIGN_FIGURES];
    unsigned seeds = 0;
    struct reach reach;
    do {
        seeds++;
        const unsigned seed = seeds * MISHAP_SEED_STEP;
        world.is_strict = seeds % 2 == 0;
        if (play(seed, figures)) {
            (void)printf("money-sim%s --seed %u: %s\n", world.is_strict ? " --strict" : "", seed,
                         world.failure);
            return 1;
        }
        reach = reach_count(seeds == REACH_SEEDS);
    } while (reach.reached < reach.moves && seeds < REACH_SEEDS);
    (void)printf("money-sim: %u seeds have reached %u of %u moves\n", seeds, reach.reached,
                 reach.moves);
    return reach.reached < reach.moves;
}

/* Removes the flag from the command line, and returns whether it was there. */
static bool take_flag(int *argc, char **argv, const char *flag)
{
    for (int i = 1; i < *argc; i++) {
        if (strcmp(argv[i], flag) != 0)
            continue;
        for (; i < *argc; i++)
            argv[i] = argv[i + 1];
        (*argc)--;
        return true;
    }
    return false;
}

int main(int argc, char **argv)
{
#define X(name) #name,
    static const char *const figures[] = {MONEY_FIGURES(X) NULL};
#undef X
    static const struct campaign_hint hints[] = {{"no_margin", 2980},
                                                 {"no_patience", 4476},
                                                 {"free_proxy", 1095},
                                                 {"offered_tools", 2726},
                                                 {"no_reading", 3689},
                                                 {"free_event", 866},
                                                 {"left_renews", 14696},
                                                 {"left_once", 981},
                                                 {"strict_free_thinking", 3478},
                                                 {"unsteered", 755},
                                                 {"stale_end", 1464},
                                                 {"cut_optional", 5556},
                                                 {"strict_paid_rejection", 3209},
                                                 {NULL, 0}};
    world.is_strict = take_flag(&argc, argv, "--strict");
    const struct command_program program = {
        .name = world.is_strict ? "money-sim --strict" : "money-sim",
        .about = "Runs the edge's machine for money against a provider with a bill of its own.\n"
                 "  --reach           alone: run until each move of that machine is reached\n"
                 "  --strict          under the strict ceiling, against the worst provider",
        .run = run,
        .figures = figures,
        .ratio = {"charged_per_billed", FIGURE_charged_cents, FIGURE_billed_cents},
        .mutants = money_mutants,
        .n_mutants = MONEY_MUTANTS,
        .hints = hints,
        .choose = money_mutant_choose,
        .trace = &world.trace};
    (void)mallopt(M_MMAP_THRESHOLD, 1 << 20); /* Otherwise each seed would clear a large table. */
    write_text();
    if (argc == 2 && strcmp(argv[1], "--reach") == 0)
        return run_until_reached();
    return command_main(&program, argc, argv);
}
