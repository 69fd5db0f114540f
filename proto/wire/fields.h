/* SPDX-License-Identifier: Apache-2.0
 * One list of fields gives a message its struct, encoder, decoder, printer and sealer.
 *
 * The list of a message `m` is PROTO_FIELDS_m(F): F(TYPE, name, bound) for each field. On the wire
 * the message is an array of these fields, in this order. Types:
 *   U8 U16 U32 U64 I64 BOOL  bound is not used
 *   UUID HASH   16 and 32 bytes. All zero means "none", and is an empty bin on the wire
 *   SECRET      32 bytes like HASH. Before a message is logged, proto_m_seal replaces each SECRET
 *               by its SHA-256, in the elements of lists, too. Every credential and every hold's
 *               token is a SECRET
 *   STR BIN     a view of at most `bound` bytes
 *   LIST        bound is the name of the element message e; at most PROTO_MAX_e elements
 *
 * A released list only grows at its end. F(LEVEL, name, n) says that the fields behind it came with
 * feature level n. Their defaults (0, none, empty) must mean what the message meant without them. The
 * array ends with the last level that has another value, so a message that uses nothing new has its
 * old bytes. The decoder takes no other length, and gives missing fields their defaults.
 *
 * Write PROTO_DECLARE(m) in a header and PROTO_DEFINE(m) in one source file.
 */
#ifndef HOLDFAST_PROTO_WIRE_FIELDS_H
#define HOLDFAST_PROTO_WIRE_FIELDS_H

#include "proto/text/text.h"
#include "proto/wire/hash.h"
#include "proto/wire/level.h"
#include "proto/wire/wire.h"

/* Gives the macro `what##_LEVEL` for the type LEVEL, and `what##_FIELD` for all others. */
#define PROTO_SORT(what, type) PROTO_SORT_(PROTO_MARK_##type what##_LEVEL, what##_FIELD, ~)
#define PROTO_SORT_(...) PROTO_SECOND(__VA_ARGS__)
#define PROTO_SECOND(first, second, ...) second
#define PROTO_MARK_LEVEL ~,

/* ---- struct members ---- */
#define PROTO_DECL(type, name, bound) PROTO_DECL_##type(name, bound)
#define PROTO_DECL_LEVEL(name, level)
#define PROTO_DECL_U8(name, bound) uint8_t name;
#define PROTO_DECL_U16(name, bound) uint16_t name;
#define PROTO_DECL_U32(name, bound) uint32_t name;
#define PROTO_DECL_U64(name, bound) uint64_t name;
#define PROTO_DECL_I64(name, bound) int64_t name;
#define PROTO_DECL_BOOL(name, bound) bool name;
#define PROTO_DECL_UUID(name, bound) struct proto_uuid name;
#define PROTO_DECL_HASH(name, bound) struct proto_hash name;
#define PROTO_DECL_SECRET(name, bound) struct proto_hash name;
#define PROTO_DECL_STR(name, bound) struct proto_str name;
#define PROTO_DECL_BIN(name, bound) struct proto_str name;
#define PROTO_DECL_LIST(name, elem)                                                                \
    struct {                                                                                       \
        uint32_t n;                                                                                \
        struct proto_##elem e[PROTO_MAX_##elem];                                                   \
    } name;

#define PROTO_COUNT(type, name, bound) PROTO_SORT(PROTO_COUNT, type)()
#define PROTO_COUNT_FIELD() +1
#define PROTO_COUNT_LEVEL()
#define PROTO_NTH(type, name, bound) PROTO_SORT(PROTO_NTH, type)(name)
#define PROTO_NTH_FIELD(name) uint8_t name;
#define PROTO_NTH_LEVEL(name)
#define PROTO_FIELD_COUNT(m) (0u PROTO_FIELDS_##m(PROTO_COUNT))

#define PROTO_DECLARE(m)                                                                           \
    struct proto_##m {                                                                             \
        PROTO_FIELDS_##m(PROTO_DECL)                                                               \
    };                                                                                             \
    void proto_##m##_put(struct proto_writer *w, const struct proto_##m *v);                       \
    bool proto_##m##_get(struct proto_reader *r, struct proto_##m *v);                             \
    void proto_##m##_print(struct proto_text *t, const struct proto_##m *v); /* a JSON object */   \
    void proto_##m##_seal(struct proto_##m *v);                                                    \
    struct proto_##m##_nth { /* offsetof() of a member is its place in the list */                 \
        PROTO_FIELDS_##m(PROTO_NTH)                                                                \
    };

/* For a message that changes a record and has F(U32, given, 0) as the last field of its first level.
 * Bit n of `given`: the nth field is to be changed; 0: all fields of the first level, because an old
 * sender knows no others. Copies those fields from v to `now`. */
bool proto_is_given(uint32_t given, uint32_t nth); /* command.c */
#define PROTO_MERGE(type, name, bound) PROTO_SORT(PROTO_MERGE, type)(name)
#define PROTO_MERGE_FIELD(name)                                                                    \
    if (proto_is_given(v->given, nth++))                                                           \
        now->name = v->name;
#define PROTO_MERGE_LEVEL(name)                                                                    \
    if (v->given == 0)                                                                             \
        return;
#define PROTO_DEFINE_MERGE(m)                                                                      \
    static void proto_##m##_merge(struct proto_##m *now, const struct proto_##m *v)                \
    {                                                                                              \
        _Static_assert(PROTO_FIELD_COUNT(m) <= 32, "`given` has a bit for each field");            \
        uint32_t nth = 0;                                                                          \
        PROTO_FIELDS_##m(PROTO_MERGE)                                                              \
    }

/* ---- the length of the array. Without LEVEL the compiler makes constants of all this ---- */
#define PROTO_SET_U8(name) (v->name != 0)
#define PROTO_SET_U16 PROTO_SET_U8
#define PROTO_SET_U32 PROTO_SET_U8
#define PROTO_SET_U64 PROTO_SET_U8
#define PROTO_SET_I64 PROTO_SET_U8
#define PROTO_SET_BOOL PROTO_SET_U8
#define PROTO_SET_UUID(name) (!proto_uuid_none(&v->name))
#define PROTO_SET_HASH(name) (!proto_hash_none(&v->name))
#define PROTO_SET_SECRET PROTO_SET_HASH
#define PROTO_SET_STR(name) (v->name.n != 0)
#define PROTO_SET_BIN PROTO_SET_STR
#define PROTO_SET_LIST PROTO_SET_STR

/* at: fields so far. needed: the level that they end in must be written. */
#define PROTO_LENGTH(type, name, bound) PROTO_SORT(PROTO_LENGTH, type)(type, name, bound)
#define PROTO_LENGTH_FIELD(type, name, bound)                                                      \
    at++;                                                                                          \
    needed = needed || PROTO_SET_##type(name);
#define PROTO_LENGTH_LEVEL(type, name, from)                                                       \
    n = needed ? at : n;                                                                           \
    if (level != 0 && level < (from))                                                              \
        return n;                                                                                  \
    needed = false;

#define PROTO_LEVEL_AT(type, name, bound) PROTO_SORT(PROTO_LEVEL_AT, type)(bound)
#define PROTO_LEVEL_AT_FIELD(bound) at++;
#define PROTO_LEVEL_AT_LEVEL(from)                                                                 \
    if (n == at)                                                                                   \
        return level;                                                                              \
    level = (from);

#define PROTO_DEFINE_LENGTH(m)                                                                     \
    /* How many fields of v are written; level: as in struct proto_writer. */                      \
    static inline uint32_t proto_##m##_length(const struct proto_##m *v, uint32_t level)           \
    {                                                                                              \
        uint32_t at = 0, n = 0;                                                                    \
        bool needed = true;                                                                        \
        (void)v;                                                                                   \
        (void)level;                                                                               \
        PROTO_FIELDS_##m(PROTO_LENGTH) return needed ? at : n;                                     \
    }                                                                                              \
    /* The level whose array has n fields; 0: there is none. */                                    \
    static inline uint32_t proto_##m##_level_at(uint32_t n)                                        \
    {                                                                                              \
        uint32_t at = 0, level = PROTO_LEVEL_FIRST;                                                \
        PROTO_FIELDS_##m(PROTO_LEVEL_AT) return n == at ? level : 0;                               \
    }

/* ---- encode ---- */
#define PROTO_PUT(type, name, bound) PROTO_PUT_##type(name, bound)
#define PROTO_PUT_LEVEL(name, from)                                                                \
    if (level < (from))                                                                            \
        return;
#define PROTO_PUT_U8(name, bound) proto_put_uint(w, v->name);
#define PROTO_PUT_U16(name, bound) proto_put_uint(w, v->name);
#define PROTO_PUT_U32(name, bound) proto_put_uint(w, v->name);
#define PROTO_PUT_U64(name, bound) proto_put_uint(w, v->name);
#define PROTO_PUT_I64(name, bound) proto_put_int(w, v->name);
#define PROTO_PUT_BOOL(name, bound) proto_put_bool(w, v->name);
#define PROTO_PUT_UUID(name, bound)                                                                \
    proto_put_bin(w, v->name.b, proto_uuid_none(&v->name) ? 0 : sizeof v->name.b);
#define PROTO_PUT_HASH(name, bound)                                                                \
    proto_put_bin(w, v->name.b, proto_hash_none(&v->name) ? 0 : sizeof v->name.b);
#define PROTO_PUT_SECRET(name, bound) PROTO_PUT_HASH(name, bound)
#define PROTO_PUT_STR(name, bound) proto_put_str(w, v->name);
#define PROTO_PUT_BIN(name, bound) proto_put_bin(w, v->name.p, v->name.n);
#define PROTO_PUT_LIST(name, elem)                                                                 \
    proto_put_array(w, v->name.n);                                                                 \
    for (uint32_t i = 0; i < v->name.n; i++)                                                       \
        proto_##elem##_put(w, &v->name.e[i]);

/* ---- decode ---- */
/* absent: the array has ended. */
#define PROTO_GET(type, name, bound) PROTO_SORT(PROTO_GET, type)(type, name, bound)
#define PROTO_GET_LEVEL(type, name, from) absent = level < (from);
#define PROTO_GET_FIELD(type, name, bound)                                                         \
    if (absent) {                                                                                  \
        PROTO_CLEAR_##type(name);                                                                  \
    } else {                                                                                       \
        PROTO_GET_##type(name, bound)                                                              \
    }
#define PROTO_CLEAR_U8(name) v->name = 0
#define PROTO_CLEAR_U16 PROTO_CLEAR_U8
#define PROTO_CLEAR_U32 PROTO_CLEAR_U8
#define PROTO_CLEAR_U64 PROTO_CLEAR_U8
#define PROTO_CLEAR_I64 PROTO_CLEAR_U8
#define PROTO_CLEAR_BOOL PROTO_CLEAR_U8
#define PROTO_CLEAR_UUID(name) memset(&v->name, 0, sizeof v->name)
#define PROTO_CLEAR_HASH PROTO_CLEAR_UUID
#define PROTO_CLEAR_SECRET PROTO_CLEAR_UUID
#define PROTO_CLEAR_STR(name)                                                                      \
    v->name = (struct proto_str)                                                                   \
    {                                                                                              \
        "", 0                                                                                      \
    }
#define PROTO_CLEAR_BIN PROTO_CLEAR_STR
#define PROTO_CLEAR_LIST(name) v->name.n = 0
#define PROTO_GET_UINT(name, max)                                                                  \
    {                                                                                              \
        uint64_t u;                                                                                \
        if (!proto_get_uint(r, &u, max))                                                           \
            return false;                                                                          \
        v->name = (__typeof__(v->name))u;                                                          \
    }
#define PROTO_GET_U8(name, bound) PROTO_GET_UINT(name, UINT8_MAX)
#define PROTO_GET_U16(name, bound) PROTO_GET_UINT(name, UINT16_MAX)
#define PROTO_GET_U32(name, bound) PROTO_GET_UINT(name, UINT32_MAX)
#define PROTO_GET_U64(name, bound) PROTO_GET_UINT(name, UINT64_MAX)
#define PROTO_GET_I64(name, bound)                                                                 \
    if (!proto_get_int(r, &v->name))                                                               \
        return false;
#define PROTO_GET_BOOL(name, bound)                                                                \
    if (!proto_get_bool(r, &v->name))                                                              \
        return false;
#define PROTO_GET_UUID(name, bound)                                                                \
    if (!proto_get_fixed(r, v->name.b, sizeof v->name.b, true))                                    \
        return false;
#define PROTO_GET_HASH(name, bound) PROTO_GET_UUID(name, bound)
#define PROTO_GET_SECRET(name, bound) PROTO_GET_UUID(name, bound)
#define PROTO_GET_STR(name, bound)                                                                 \
    if (!proto_get_str(r, &v->name, bound))                                                        \
        return false;
#define PROTO_GET_BIN(name, bound)                                                                 \
    if (!proto_get_bin(r, &v->name, bound))                                                        \
        return false;
#define PROTO_GET_LIST(name, elem)                                                                 \
    if (!proto_get_array(r, &v->name.n, PROTO_MAX_##elem))                                         \
        return false;                                                                              \
    for (uint32_t i = 0; i < v->name.n; i++)                                                       \
        if (!proto_##elem##_get(r, &v->name.e[i]))                                                 \
            return false;

/* ---- print ---- */
#define PROTO_PRINT(type, name, bound) PROTO_SORT(PROTO_PRINT, type)(type, name, bound)
#define PROTO_PRINT_LEVEL(type, name, from)
#define PROTO_PRINT_FIELD(type, name, bound)                                                       \
    proto_text_put(t, first ? "\"" #name "\":" : ",\"" #name "\":");                               \
    first = false;                                                                                 \
    PROTO_PRINT_##type(name, bound)
#define PROTO_PRINT_U8(name, bound) proto_text_uint(t, v->name);
#define PROTO_PRINT_U16(name, bound) proto_text_uint(t, v->name);
#define PROTO_PRINT_U32(name, bound) proto_text_uint(t, v->name);
#define PROTO_PRINT_U64(name, bound) proto_text_uint(t, v->name);
#define PROTO_PRINT_I64(name, bound) proto_text_int(t, v->name);
#define PROTO_PRINT_BOOL(name, bound) proto_text_put(t, v->name ? "true" : "false");
#define PROTO_PRINT_UUID(name, bound)                                                              \
    proto_text_put(t, "\"");                                                                       \
    if (!proto_uuid_none(&v->name))                                                                \
        proto_text_uuid(t, &v->name);                                                              \
    proto_text_put(t, "\"");
#define PROTO_PRINT_HASH(name, bound)                                                              \
    proto_text_put(t, "\"");                                                                       \
    if (!proto_hash_none(&v->name))                                                                \
        proto_text_hex(t, v->name.b, sizeof v->name.b);                                            \
    proto_text_put(t, "\"");
#define PROTO_PRINT_SECRET(name, bound)                                                            \
    proto_text_put(t, proto_hash_none(&v->name) ? "\"\"" : "\"(sealed)\"");
#define PROTO_PRINT_STR(name, bound) proto_text_json(t, v->name);
#define PROTO_PRINT_BIN(name, bound)                                                               \
    proto_text_put(t, "\"");                                                                       \
    proto_text_hex(t, (const uint8_t *)v->name.p, v->name.n > 64 ? 64 : v->name.n);                \
    proto_text_put(t, v->name.n > 64 ? "...\"" : "\"");
#define PROTO_PRINT_LIST(name, elem)                                                               \
    proto_text_put(t, "[");                                                                        \
    for (uint32_t i = 0; i < v->name.n; i++) {                                                     \
        proto_text_put(t, i ? "," : "");                                                           \
        proto_##elem##_print(t, &v->name.e[i]);                                                    \
    }                                                                                              \
    proto_text_put(t, "]");

/* ---- seal ---- */
#define PROTO_SEAL(type, name, bound) PROTO_SEAL_##type(name, bound)
#define PROTO_SEAL_LEVEL(name, from)
#define PROTO_SEAL_U8(name, bound)
#define PROTO_SEAL_U16(name, bound)
#define PROTO_SEAL_U32(name, bound)
#define PROTO_SEAL_U64(name, bound)
#define PROTO_SEAL_I64(name, bound)
#define PROTO_SEAL_BOOL(name, bound)
#define PROTO_SEAL_UUID(name, bound)
#define PROTO_SEAL_HASH(name, bound)
#define PROTO_SEAL_SECRET(name, bound)                                                             \
    if (!proto_hash_none(&v->name))                                                                \
        proto_sha256_of(v->name.b, sizeof v->name.b, &v->name);
#define PROTO_SEAL_STR(name, bound)
#define PROTO_SEAL_BIN(name, bound)
#define PROTO_SEAL_LIST(name, elem)                                                                \
    for (uint32_t i = 0; i < v->name.n; i++)                                                       \
        proto_##elem##_seal(&v->name.e[i]);

#define PROTO_DEFINE(m)                                                                            \
    PROTO_DEFINE_LENGTH(m)                                                                         \
    void proto_##m##_put(struct proto_writer *w, const struct proto_##m *v)                        \
    {                                                                                              \
        const uint32_t n = proto_##m##_length(v, w->level), level = proto_##m##_level_at(n);       \
        (void)level;                                                                               \
        proto_put_array(w, n);                                                                     \
        PROTO_FIELDS_##m(PROTO_PUT)                                                                \
    }                                                                                              \
    bool proto_##m##_get(struct proto_reader *r, struct proto_##m *v)                              \
    {                                                                                              \
        uint32_t n;                                                                                \
        bool absent = false;                                                                       \
        (void)absent;                                                                              \
        if (!proto_get_array(r, &n, PROTO_FIELD_COUNT(m)))                                         \
            return false;                                                                          \
        const uint32_t level = proto_##m##_level_at(n);                                            \
        if (level == 0)                                                                            \
            return proto_get_fails(r, "array has too few elements");                               \
        PROTO_FIELDS_##m(PROTO_GET) if (level == PROTO_LEVEL_FIRST) return true;                   \
        r->level = level > r->level ? level : r->level;                                            \
        return proto_##m##_length(v, 0) == n || proto_get_fails(r, "array ends with defaults");    \
    }                                                                                              \
    void proto_##m##_print(struct proto_text *t, const struct proto_##m *v)                        \
    {                                                                                              \
        bool first = true;                                                                         \
        (void)v;                                                                                   \
        (void)first;                                                                               \
        proto_text_put(t, "{");                                                                    \
        PROTO_FIELDS_##m(PROTO_PRINT) proto_text_put(t, "}");                                      \
    }                                                                                              \
    void proto_##m##_seal(struct proto_##m *v)                                                     \
    {                                                                                              \
        (void)v;                                                                                   \
        PROTO_FIELDS_##m(PROTO_SEAL)                                                               \
    }

/* Defines a function that gives the names of a list of X(number, name, ...), and "?" for other
 * numbers. */
#define PROTO_NAME_AT(number, name, ...) [number] = #name,
#define PROTO_DEFINE_NAME(function, list)                                                          \
    const char *function(unsigned number)                                                          \
    {                                                                                              \
        static const char *const names[] = {list(PROTO_NAME_AT)};                                  \
        return number < sizeof names / sizeof *names && names[number] ? names[number] : "?";       \
    }

#endif
