/* SPDX-License-Identifier: Apache-2.0
 * The codecs. Every byte string is refused with a cause, or decodes to a message whose encoding is
 * the same byte string. F6 needs this: one command has one digest.
 */
#include "proto/message/batch.h"
#include "proto/message/command.h"
#include "proto/message/envelope.h"
#include "proto/message/query.h"
#include "proto/message/reshape.h"
#include "proto/message/result.h"
#include "proto/secret/key.h"
#include "proto/wire/chain.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
// cmocka needs the four above before it
#include <cmocka.h>
#include <msgpack.h>

static uint64_t rng = 0x9e3779b97f4a7c15u;
static uint64_t next(void)
{
    rng ^= rng << 13, rng ^= rng >> 7, rng ^= rng << 17;
    return rng;
}

static void F6_numbers_keep_their_order_of_bytes(void **state)
{
    static const uint8_t le[8] = {8, 7, 6, 5, 4, 3, 2, 1}, be[8] = {1, 2, 3, 4, 5, 6, 7, 8};
    const uint64_t v = UINT64_C(0x0102030405060708);
    (void)state;
    for (size_t n = 1; n <= 8; n++) {
        uint8_t b[9] = {[8] = 0xee};
        const uint64_t low = n == 8 ? v : v & ((UINT64_C(1) << (8 * n)) - 1);
        base_put_le(b, v, n);
        assert_memory_equal(b, le, n);
        assert_true(base_get_le(b, n) == low);
        base_put_be(b + 8 - n, v, n);
        assert_memory_equal(b + 8 - n, be + 8 - n, n);
        assert_true(base_get_be(b + 8 - n, n) == low && b[8] == 0xee);
    }
}

static struct proto_command sample_reserve(void)
{
    struct proto_command c = {.head = {.kind = PROTO_CMD_reserve}};
    memset(c.head.id.b, 0x11, 16);
    memset(c.head.cred.b, 0x22, 32);
    c.head.ip = (struct proto_str){"\x7f\0\0\1", 4};
    c.body.reserve.ttl_us = 60000000;
    memset(c.body.reserve.token.b, 0x33, 32);
    c.body.reserve.customer = proto_str_of("acme \xc3\xa9");
    c.body.reserve.candidates.n = 2;
    c.body.reserve.candidates.e[0] =
        (struct proto_candidate){.model = proto_str_of("gpt-4o"), .amount = 123456789};
    c.body.reserve.candidates.e[1] =
        (struct proto_candidate){.model = proto_str_of("gpt-4o-mini"), .amount = 456};
    return c;
}

static size_t encode(const struct proto_command *c, uint8_t *out, size_t cap)
{
    struct proto_writer w = proto_writer_over(out, cap);
    assert_true(proto_command_put(&w, c));
    return w.n;
}

static void F6_commands_round_trip(void **state)
{
    uint8_t a[1024], b[1024];
    struct proto_command c = sample_reserve(), d;
    const char *error;
    (void)state;
    size_t n = encode(&c, a, sizeof a);
    assert_true(proto_command_get(a, n, &d, &error));
    assert_int_equal(encode(&d, b, sizeof b), n);
    assert_memory_equal(a, b, n);
    assert_true(proto_str_eq(d.body.reserve.candidates.e[1].model, proto_str_of("gpt-4o-mini")));
    assert_int_equal(d.body.reserve.candidates.e[0].amount, 123456789);
    for (size_t k = 0; k < n; k++) /* no prefix is a command */
        assert_false(proto_command_get(a, k, &d, &error));
    a[n] = 0;
    assert_false(proto_command_get(a, n + 1, &d, &error));
    assert_string_equal(error, "bytes after the end");
    for (size_t cap = 0; cap < n; cap++) { /* a buffer that is too small is never overrun */
        struct proto_writer w = proto_writer_over(b, cap);
        assert_false(proto_command_put(&w, &c));
    }
}

/* What a client can make the ledger store with one call: all names at their longest. */
static void F51_a_call_is_a_small_command(void **state)
{
    (void)state;
    char longest[PROTO_NAME_MAX];
    uint8_t bytes[4096];
    struct proto_command c = sample_reserve();
    struct proto_reserve *r = &c.body.reserve;
    memset(longest, 'x', sizeof longest);
    const struct proto_str name = {longest, sizeof longest};
    memset(c.head.id.b, 0xff, sizeof c.head.id.b);
    r->customer = r->user = r->agent = r->env = r->session = name;
    memset(r->idempotency.b, 0x44, sizeof r->idempotency.b);
    r->candidates.n = 1; /* the others have names that the org has chosen, not the client */
    r->candidates.e[0] =
        (struct proto_candidate){.model = name, .amount = INT64_MAX, .alias = name};
    assert_true(encode(&c, bytes, sizeof bytes) <= 1130);
}

static void F6_only_canonical_bytes_decode(void **state)
{
    uint8_t a[1024], m[1024], b[1024];
    struct proto_command c = sample_reserve(), d;
    const char *error;
    unsigned accepted = 0;
    (void)state;
    size_t n = encode(&c, a, sizeof a);
    for (int i = 0; i < 400000; i++) {
        size_t k = n;
        memcpy(m, a, n);
        for (uint64_t j = 1 + next() % 3; j > 0; j--) {
            uint64_t at = next() % k;
            switch (next() % 4) {
            case 0:
                m[at] = (uint8_t)next();
                break;
            case 1:
                m[at] ^= (uint8_t)(1u << next() % 8);
                break;
            case 2: /* drop a byte */
                memmove(m + at, m + at + 1, k - at - 1);
                k--;
                break;
            default: /* add one */
                memmove(m + at + 1, m + at, k - at);
                m[at] = (uint8_t)next();
                k++;
            }
        }
        if (!proto_command_get(m, k, &d, &error)) {
            assert_non_null(error);
            continue;
        }
        accepted++;
        assert_int_equal(encode(&d, b, sizeof b), k);
        assert_memory_equal(m, b, k);
    }
    assert_true(accepted > 100); /* the mutations reach past the decoder's first check */
}

/* msgpack-c reads what our reader accepts, and our reader accepts what msgpack-c writes. */
static void F6_reader_agrees_with_msgpack_c(void **state)
{
    (void)state;
    for (int i = 0; i < 100000; i++) {
        uint8_t b[16];
        struct proto_writer w = proto_writer_over(b, sizeof b);
        uint64_t u = next() >> (next() % 64), got_u;
        int64_t s = (int64_t)next() >> (next() % 64), got_s;
        proto_put_uint(&w, u);
        struct proto_reader r = proto_reader_over(b, w.n);
        assert_true(proto_get_uint(&r, &got_u, UINT64_MAX) && got_u == u && r.p == r.end);
        w.n = 0;
        proto_put_int(&w, s);
        r = proto_reader_over(b, w.n);
        assert_true(proto_get_int(&r, &got_s) && got_s == s && r.p == r.end);
        msgpack_unpacked un;
        msgpack_unpacked_init(&un);
        assert_int_equal(msgpack_unpack_next(&un, (char *)b, w.n, NULL), MSGPACK_UNPACK_SUCCESS);
        assert_true(un.data.via.i64 == s);
        msgpack_unpacked_destroy(&un);
    }
    for (int i = 0; i < 300000; i++) { /* only the shortest encoding is accepted */
        uint8_t b[9], again[9];
        for (int k = 0; k < 9; k++)
            b[k] = (uint8_t)(next() % 3 ? next() : 0);
        if (next() % 2)
            b[0] = (uint8_t)(0xcc + next() % 8);
        struct proto_reader r = proto_reader_over(b, sizeof b);
        int64_t v;
        if (!proto_get_int(&r, &v))
            continue;
        struct proto_writer w = proto_writer_over(again, sizeof again);
        proto_put_int(&w, v);
        assert_int_equal(w.n, r.p - b);
        assert_memory_equal(b, again, w.n);
    }
}

static void F38_sealing_leaves_nothing_presentable(void **state)
{
    uint8_t a[1024];
    struct proto_command c = sample_reserve(), d;
    struct proto_hash want;
    const char *error;
    (void)state;
    size_t n = encode(&c, a, sizeof a);
    assert_true(proto_command_seal(a, n, &error));
    assert_true(proto_command_get(a, n, &d, &error));
    proto_sha256_of(c.head.cred.b, 32, &want);
    assert_memory_equal(d.head.cred.b, want.b, 32);
    proto_sha256_of(c.body.reserve.token.b, 32, &want);
    assert_memory_equal(d.body.reserve.token.b, want.b, 32);
    assert_memory_equal(d.head.id.b, c.head.id.b, 16);
    a[3] ^= 0xff;
    assert_false(proto_command_seal(a, n, &error));
}

/* A message of this test: no command of today has a secret in a list. */
enum { PROTO_MAX_ticket = 3 };
#define PROTO_FIELDS_ticket(F)                                                                     \
    F(U8, seat, 0)                                                                                 \
    F(SECRET, code, 0)
PROTO_DECLARE(ticket)
PROTO_DEFINE(ticket)
#define PROTO_FIELDS_booking(F) F(LIST, tickets, ticket)
PROTO_DECLARE(booking)
PROTO_DEFINE(booking)

static void F38_sealing_reaches_secrets_in_lists(void **state)
{
    struct proto_booking b = {.tickets = {.n = 3, .e = {{1, {{7}}}, {2, {{0}}}, {3, {{9}}}}}};
    const struct proto_booking clear = b;
    struct proto_hash want;
    (void)state;
    proto_booking_seal(&b);
    for (unsigned i = 0; i < 3; i += 2) {
        proto_sha256_of(clear.tickets.e[i].code.b, 32, &want);
        assert_memory_equal(b.tickets.e[i].code.b, want.b, 32);
        assert_int_equal(b.tickets.e[i].seat, i + 1);
    }
    assert_true(proto_hash_none(&b.tickets.e[1].code)); /* none stays none */
}

static void F6_text_must_be_clean_utf8(void **state)
{
    static const char *const bad[] = {
        "\x01", "\x7f",  "\xc0\xaf",     "\xed\xa0\x80", "\xf4\x90\x80\x80",
        "\xc3", "a\x80", "\xe0\x80\x80", "line\n",       "\xf8\x88\x80\x80\x80"};
    (void)state;
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
        assert_false(proto_utf8_clean(proto_str_of(bad[i])));
    assert_true(proto_utf8_clean(proto_str_of("na\xc3\xafve \xe2\x82\xac \xf0\x9f\x98\x80")));
}

static void F44_batches_hold_their_commands(void **state)
{
    uint8_t b[512];
    struct proto_writer w = proto_writer_over(b, sizeof b);
    struct proto_batch_header h = {PROTO_LOG_FORMAT, PROTO_MACHINE_VERSION, 77, 0, {{0}}};
    struct proto_batch batch;
    struct proto_str s;
    (void)state;
    proto_batch_begin(&w, &h, 2);
    proto_batch_add(&w, "one", 3);
    proto_batch_add(&w, "garbage", 7);
    assert_false(w.full);
    assert_true(proto_batch_open(&batch, b, w.n));
    assert_int_equal(batch.n, 2);
    assert_int_equal(batch.header.stamp_us, 77);
    assert_true(proto_batch_next(&batch, &s) && s.n == 3);
    assert_true(proto_batch_next(&batch, &s) && s.n == 7);
    assert_false(proto_batch_next(&batch, &s));
    b[w.n] = 0;
    assert_true(proto_batch_open(&batch, b, w.n + 1));
    assert_true(proto_batch_next(&batch, &s));
    assert_false(proto_batch_next(&batch, &s)); /* something follows the last */
}

static void F51_results_and_frames_round_trip(void **state)
{
    uint8_t b[2048];
    struct proto_writer w = proto_writer_over(b, sizeof b);
    struct proto_result r = {.code = PROTO_BUDGET_EXCEEDED, .shape = PROTO_SHAPE_refused}, r2;
    const char *error;
    (void)state;
    r.body.refused.label = proto_str_of("daily");
    r.body.refused.limit = 5;
    assert_true(proto_result_put(&w, &r));
    assert_true(proto_result_get(b, w.n, &r2, &error));
    assert_int_equal(r2.code, PROTO_BUDGET_EXCEEDED);
    assert_int_equal(r2.body.refused.limit, 5);
    w.n = 0;
    struct proto_reply_head h = {.version = 1, .status = PROTO_REPLY_not_leader, .leader = 2}, h2;
    h.leader_address = proto_str_of("127.0.0.1:7");
    proto_reply_begin(&w, &h, 0);
    struct proto_reader rd = proto_reader_over(b, w.n);
    uint32_t n;
    assert_true(proto_reply_open(&rd, &h2, &n) && n == 0 && h2.leader == 2);
}

/* By the recursive definition of RFC 6962, section 2.1. */
static void recursive_root(const struct proto_hash *d, uint32_t n, struct proto_hash *out)
{
    if (n == 1) {
        *out = d[0];
        return;
    }
    uint32_t k = 1;
    while (k * 2 < n)
        k *= 2;
    struct proto_hash both[2];
    uint8_t node[65] = {1};
    recursive_root(d, k, &both[0]);
    recursive_root(d + k, n - k, &both[1]);
    memcpy(node + 1, both, 64);
    proto_sha256_of(node, sizeof node, out);
}

static void F59_merkle_root_is_rfc6962(void **state)
{
    struct proto_hash leaves[140], copy[140], a, b;
    (void)state;
    for (uint32_t n = 1; n <= 140; n++) {
        for (uint32_t i = 0; i < n; i++)
            proto_chain_leaf(&i, sizeof i, &n, sizeof n, &leaves[i]);
        memcpy(copy, leaves, sizeof copy);
        recursive_root(leaves, n, &a);
        proto_chain_root(copy, n, &b);
        assert_memory_equal(a.b, b.b, 32);
    }
}

/* Every way that this processor can go, against OpenSSL. Lengths cross each border of the padding. */
static void F59_many_hashes_at_once_are_those_of_openssl(void **state)
{
    enum { LONGEST = 600 };
    char text[2 * LONGEST];
    (void)state;
    for (size_t i = 0; i < sizeof text; i++)
        text[i] = (char)next();
    for (unsigned round = 0; round < 4 * LONGEST; round++) {
        struct proto_hash_job jobs[PROTO_HASH_LANES];
        struct proto_hash want[PROTO_HASH_LANES], got[PROTO_HASH_LANES];
        const unsigned n = 1 + (unsigned)(next() % PROTO_HASH_LANES);
        for (unsigned k = 0; k < n; k++) {
            const char *p = text + next() % LONGEST;
            const uint32_t all = (uint32_t)(k == 0 ? round : next()) % LONGEST;
            const uint32_t b = (uint32_t)(next() % (all + 1)), a = (uint32_t)(next() % (b + 1));
            jobs[k] = (struct proto_hash_job){{{p, a}, {p + a, b - a}, {p + b, all - b}}, &got[k]};
            proto_sha256_of(p, all, &want[k]);
        }
        for (unsigned way = PROTO_HASH_SINGLY; way <= proto_hash_widest(); way++) {
            memset(got, 0, sizeof got);
            proto_hash_many_by(way, jobs, n);
            assert_memory_equal(got, want, n * sizeof *got);
        }
    }
}

static void F56_key_text_has_a_loggable_part(void **state)
{
    uint8_t rp[8] = {1, 2, 3, 4, 5, 6, 7, 255}, rs[32] = {9};
    char text[PROTO_KEY_TEXT_LEN + 1];
    struct proto_str pub;
    (void)state;
    proto_key_make(rp, rs, text);
    assert_int_equal(strlen(text), PROTO_KEY_TEXT_LEN);
    assert_true(proto_key_public(proto_str_of(text), &pub));
    assert_int_equal(pub.n, 12);
    assert_memory_equal(pub.p, "0000", 4);
    text[18] = 'x';
    assert_false(proto_key_public(proto_str_of(text), &pub));
    assert_false(proto_key_public(proto_str_of("sk-hf-short"), &pub));
}

static void F6_queries_and_answers_round_trip(void **state)
{
    uint8_t rows[256], b[512];
    struct proto_writer wr = proto_writer_over(rows, sizeof rows),
                        w = proto_writer_over(b, sizeof b);
    struct proto_answer a;
    struct proto_str row;
    struct proto_query q = {.head = {.kind = PROTO_QUERY_prices, .after = 5}}, q2;
    const char *error;
    (void)state;
    proto_put_bin(&wr, "abc", 3);
    assert_true(proto_answer_put(&w, PROTO_OK, 9, 1, rows, wr.n));
    assert_true(proto_answer_get(b, w.n, &a, &error));
    assert_int_equal(a.next, 9);
    assert_true(proto_answer_row(&a, &row) && row.n == 3);
    w.n = 0;
    memset(q.head.cred.b, 7, 32);
    assert_true(proto_query_put(&w, &q));
    assert_true(proto_query_seal(b, w.n, &error));
    assert_true(proto_query_get(b, w.n, &q2, &error));
    assert_int_equal(q2.head.after, 5);
    assert_memory_not_equal(q2.head.cred.b, q.head.cred.b, 32);
}

/* ---- fields of later levels ---- */
#define PROTO_FIELDS_grown(F)                                                                      \
    F(U32, first, 0)                                                                               \
    F(U32, given, 0)                                                                               \
    F(LEVEL, two, 2)                                                                               \
    F(U32, number, 0)                                                                              \
    F(STR, text, 8)                                                                                \
    F(LEVEL, four, 4)                                                                              \
    F(BOOL, flag, 0)
PROTO_DECLARE(grown)
PROTO_DEFINE(grown)
PROTO_DEFINE_MERGE(grown)

#define BYTES(text) ((struct proto_str){text, sizeof(text) - 1})

static void assert_written(const struct proto_writer *w, struct proto_str wanted)
{
    assert_false(w->full);
    assert_int_equal(w->n, wanted.n);
    assert_memory_equal(w->base, wanted.p, wanted.n);
}

static void F6_a_message_ends_with_the_last_level_that_it_uses(void **state)
{
    const struct {
        struct proto_grown v;
        uint32_t level; /* as proto_reader.level */
        struct proto_str bytes;
    } cases[] = {{{.first = 7}, 0, BYTES("\x92\x07\x00")},
                 {{.first = 7, .number = 5}, 2, BYTES("\x94\x07\x00\x05\xa0")},
                 {{.text = {"x", 1}}, 2, BYTES("\x94\x00\x00\x00\xa1x")},
                 {{.flag = true}, 4, BYTES("\x95\x00\x00\x00\xa0\xc3")}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        uint8_t bytes[32];
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
        struct proto_reader r = proto_reader_over(cases[i].bytes.p, cases[i].bytes.n);
        struct proto_grown got = {9, 9, 9, {"old", 3}, true};
        proto_grown_put(&w, &cases[i].v);
        assert_written(&w, cases[i].bytes);
        assert_true(proto_grown_get(&r, &got) && proto_get_end(&r));
        assert_int_equal(r.level, cases[i].level);
        assert_int_equal(got.number, cases[i].v.number);
        assert_int_equal(got.text.n, cases[i].v.text.n);
        assert_int_equal(got.flag, cases[i].v.flag);
    }
}

static void F6_a_writer_leaves_out_higher_levels(void **state)
{
    const struct {
        struct proto_grown v;
        uint32_t level;
        struct proto_str bytes;
    } cases[] = {{{.first = 7, .number = 5, .flag = true}, 1, BYTES("\x92\x07\x00")},
                 {{.first = 7, .number = 5, .flag = true}, 3, BYTES("\x94\x07\x00\x05\xa0")},
                 {{.first = 7, .flag = true}, 3, BYTES("\x92\x07\x00")},
                 {{.first = 7, .flag = true}, 4, BYTES("\x95\x07\x00\x00\xa0\xc3")}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        uint8_t bytes[32];
        struct proto_writer w = {.base = bytes, .cap = sizeof bytes, .level = cases[i].level};
        proto_grown_put(&w, &cases[i].v);
        assert_written(&w, cases[i].bytes);
    }
}

static void F6_other_lengths_and_trailing_defaults_are_refused(void **state)
{
    const struct {
        struct proto_str bytes;
        const char *error;
    } cases[] = {{BYTES("\x91\x07"), "array has too few elements"},
                 {BYTES("\x93\x07\x00\x05"), "array has too few elements"},
                 {BYTES("\x96\x07\x00\x05\xa0\xc3\x01"), "array has too many elements"},
                 {BYTES("\x94\x07\x00\x00\xa0"), "array ends with defaults"},
                 {BYTES("\x95\x07\x00\x05\xa0\xc2"), "array ends with defaults"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct proto_reader r = proto_reader_over(cases[i].bytes.p, cases[i].bytes.n);
        struct proto_grown got;
        assert_false(proto_grown_get(&r, &got));
        assert_string_equal(r.error, cases[i].error);
    }
}

static void F6_a_field_in_a_list_raises_the_level_of_its_command(void **state)
{
    uint8_t bytes[1024];
    struct proto_command c = sample_reserve(), d;
    (void)state;
    assert_true(proto_command_get(bytes, encode(&c, bytes, sizeof bytes), &d, NULL));
    assert_int_equal(proto_command_level(&d), 1);
    c.body.reserve.candidates.e[0].price = proto_str_of("azure/gpt-4o");
    assert_true(proto_command_get(bytes, encode(&c, bytes, sizeof bytes), &d, NULL));
    assert_int_equal(proto_command_level(&d), 2);
    assert_int_equal(d.body.reserve.candidates.e[1].price.n, 0);
}

/* An old sender means "all that I know". It must not reset what a newer one has set. */
static void F6_given_0_leaves_later_fields_alone(void **state)
{
    struct proto_grown now = {.first = 1, .number = 2, .flag = true};
    (void)state;
    proto_grown_merge(&now, &(struct proto_grown){.first = 7});
    assert_true(now.first == 7 && now.number == 2 && now.flag);
    const uint32_t flag = 1U << offsetof(struct proto_grown_nth, flag);
    proto_grown_merge(&now, &(struct proto_grown){.given = flag});
    assert_true(now.first == 7 && now.number == 2 && !now.flag);
}

static struct proto_str written(const struct proto_writer *w)
{
    assert_false(w->full);
    return (struct proto_str){(const char *)w->base, (uint32_t)w->n};
}

static void F6_a_result_is_reshaped_for_an_older_client(void **state)
{
    uint8_t a[PROTO_RESULT_MAX], b[PROTO_RESULT_MAX], c[PROTO_RESULT_MAX];
    struct proto_writer plain = proto_writer_over(a, sizeof a),
                        later = proto_writer_over(b, sizeof b);
    struct proto_result r = {.shape = PROTO_SHAPE_settled, .body.settled = {.cost = 5, .held = 9}};
    (void)state;
    assert_true(proto_result_put(&plain, &r));
    r.body.settled.by_option = true;
    assert_true(proto_result_put(&later, &r) && later.n == plain.n + 1);
    for (uint32_t level = 1; level <= 2; level++) {
        struct proto_writer w = {.base = c, .cap = sizeof c, .level = level};
        assert_true(proto_reshape_result(&w, written(&later)));
        assert_written(&w, written(level == 1 ? &plain : &later));
    }
}

/* A page of rows of every size around 256 bytes, where the head of a bin gets shorter. */
static struct proto_str budget_page(uint8_t *out, bool revoked)
{
    enum { ROWS = PROTO_NAME_MAX };
    static uint8_t rows[PROTO_ANSWER_MAX];
    char name[PROTO_NAME_MAX];
    struct proto_writer all = proto_writer_over(rows, sizeof rows);
    struct proto_writer w = proto_writer_over(out, PROTO_ANSWER_MAX);
    memset(name, 'x', sizeof name);
    for (uint32_t i = 0; i < ROWS; i++) {
        uint8_t row[512];
        struct proto_writer one = proto_writer_over(row, sizeof row);
        const struct proto_budget_row v = {
            .budget = i, .label = {name, sizeof name}, .name = {name, i}, .key_revoked = revoked};
        proto_budget_row_put(&one, &v);
        proto_put_bin(&all, row, one.n);
    }
    assert_true(proto_answer_put(&w, PROTO_OK, 77, ROWS, rows, all.n));
    return written(&w);
}

static void F6_an_answer_is_reshaped_for_an_older_client(void **state)
{
    static uint8_t a[PROTO_ANSWER_MAX], b[PROTO_ANSWER_MAX], c[PROTO_ANSWER_MAX];
    const struct proto_str plain = budget_page(a, false), later = budget_page(b, true);
    (void)state;
    for (uint32_t level = 1; level <= 2; level++) { /* a node gives it no more room than that */
        struct proto_writer w = {.base = c, .cap = later.n, .level = level};
        assert_true(proto_reshape_answer(&w, PROTO_QUERY_budgets, later));
        assert_written(&w, level == 1 ? plain : later);
    }
    struct proto_writer w = {.base = c, .cap = sizeof c, .level = 1};
    assert_false(proto_reshape_answer(&w, PROTO_QUERY_teams, later));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F6_numbers_keep_their_order_of_bytes),
        cmocka_unit_test(F6_commands_round_trip),
        cmocka_unit_test(F51_a_call_is_a_small_command),
        cmocka_unit_test(F6_only_canonical_bytes_decode),
        cmocka_unit_test(F6_reader_agrees_with_msgpack_c),
        cmocka_unit_test(F38_sealing_leaves_nothing_presentable),
        cmocka_unit_test(F38_sealing_reaches_secrets_in_lists),
        cmocka_unit_test(F6_text_must_be_clean_utf8),
        cmocka_unit_test(F44_batches_hold_their_commands),
        cmocka_unit_test(F51_results_and_frames_round_trip),
        cmocka_unit_test(F59_merkle_root_is_rfc6962),
        cmocka_unit_test(F59_many_hashes_at_once_are_those_of_openssl),
        cmocka_unit_test(F56_key_text_has_a_loggable_part),
        cmocka_unit_test(F6_queries_and_answers_round_trip),
        cmocka_unit_test(F6_a_message_ends_with_the_last_level_that_it_uses),
        cmocka_unit_test(F6_a_writer_leaves_out_higher_levels),
        cmocka_unit_test(F6_other_lengths_and_trailing_defaults_are_refused),
        cmocka_unit_test(F6_a_field_in_a_list_raises_the_level_of_its_command),
        cmocka_unit_test(F6_given_0_leaves_later_fields_alone),
        cmocka_unit_test(F6_a_result_is_reshaped_for_an_older_client),
        cmocka_unit_test(F6_an_answer_is_reshaped_for_an_older_client),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
