/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/message_json.h"

#include "proto/base/bytes.h"
#include "proto/secret/key.h"
#include "proto/text/each.h"

#include <sys/param.h>

enum { DEPTH_MAX = 8, NESTED_BIN_MAX = 1024 };
enum type { U8, U16, U32, U64, I64, BOOL, UUID, HASH, SECRET, STR, BIN, LIST };

struct reader {
    struct message_ids *ids;
    struct proto_writer bins; /* The values of BIN fields. */
};

/* The object of one message, while the message's fields are read in their order. */
struct source {
    struct reader *reader;
    yyjson_val *object;
    uint32_t nth, named;
    uint32_t *given; /* NULL: `given` is not to be set to `named`. */
};

struct proto_uuid message_new_id(struct message_ids *ids)
{
    struct proto_uuid id = {{0}};
    base_put_be(id.b + sizeof id.b - sizeof ids->made, ++ids->made, sizeof ids->made);
    proto_uuid_stamp(&id, ids->now_us / 1000);
    return id;
}

/* ---- values ---- */

static struct proto_str text_of(yyjson_val *value)
{
    if (!yyjson_is_str(value))
        return proto_str_of("");
    return (struct proto_str){yyjson_get_str(value), (uint32_t)yyjson_get_len(value)};
}

static struct proto_uuid uuid_of(struct message_ids *ids, uint64_t number)
{
    struct proto_uuid *id = &ids->numbered[number % MESSAGE_UUIDS];
    if (id != ids->numbered && proto_uuid_none(id))
        *id = message_new_id(ids);
    return *id;
}

static void put_items(struct proto_writer *w, yyjson_val *array, unsigned depth)
{
    JSON_EACH_ITEM (item, array) {
        if (yyjson_is_arr(item) && depth < DEPTH_MAX) {
            proto_put_array(w, (uint32_t)yyjson_arr_size(item));
            put_items(w, item, depth + 1);
        } else if (yyjson_is_obj(item) && depth < DEPTH_MAX) {
            uint8_t bytes[NESTED_BIN_MAX];
            struct proto_writer bin = proto_writer_over(bytes, sizeof bytes);
            put_items(&bin, yyjson_obj_get(item, "bin"), depth + 1);
            proto_put_bin(w, bytes, bin.n);
        } else if (yyjson_is_str(item)) {
            proto_put_str(w, text_of(item));
        } else if (yyjson_is_bool(item)) {
            proto_put_bool(w, yyjson_is_true(item));
        } else {
            proto_put_int(w, yyjson_get_sint(item));
        }
    }
}

void message_put_wire(struct proto_writer *w, yyjson_val *array)
{
    put_items(w, array, 0);
}

static struct proto_str bytes_of(struct proto_writer *w, yyjson_val *value)
{
    const size_t from = w->n;
    if (!yyjson_is_arr(value))
        return text_of(value);
    message_put_wire(w, value);
    return (struct proto_str){(const char *)w->base + from, (uint32_t)(w->n - from)};
}

static void store(struct reader *r, yyjson_val *value, enum type type, void *field)
{
    const uint64_t number = yyjson_get_uint(value);
    const struct proto_str text = text_of(value);
    switch (type) {
    case U8:
        *(uint8_t *)field = (uint8_t)number;
        break;
    case U16:
        *(uint16_t *)field = (uint16_t)number;
        break;
    case U32:
        *(uint32_t *)field = (uint32_t)number;
        break;
    case U64:
    case I64:
        *(uint64_t *)field = number;
        break;
    case BOOL:
        *(bool *)field = yyjson_is_true(value) || number != 0;
        break;
    case UUID:
        *(struct proto_uuid *)field = uuid_of(r->ids, number);
        break;
    case HASH:
        memcpy(field, text.p, MIN(text.n, sizeof(struct proto_hash)));
        break;
    case SECRET:
        if (text.n > 0)
            proto_key_hash(text, field);
        break;
    default:
        *(struct proto_str *)field = bytes_of(&r->bins, value);
    }
}

/* ---- messages ---- */

/* Returns the field's value. The caller reads the elements of a list. */
static yyjson_val *read_field(struct source *s, const char *name, enum type type, void *field)
{
    yyjson_val *value = yyjson_obj_get(s->object, name);
    const uint32_t bit = UINT32_C(1) << (s->nth++ % 32);
    if (value == NULL)
        return NULL;
    if (yyjson_is_true(value) && strcmp(name, "given") == 0)
        s->given = field;
    else
        s->named |= bit;
    if (type != LIST)
        store(s->reader, value, type, field);
    if (s->given != NULL)
        *s->given = s->named;
    return value;
}

#define READ(type, name, bound) READ_##type(type, name, bound)
#define READ_LEVEL(type, name, from)
#define READ_U8(type, name, bound) read_field(&s, #name, type, &v->name);
#define READ_U16 READ_U8
#define READ_U32 READ_U8
#define READ_U64 READ_U8
#define READ_I64 READ_U8
#define READ_BOOL READ_U8
#define READ_UUID READ_U8
#define READ_HASH READ_U8
#define READ_SECRET READ_U8
#define READ_STR READ_U8
#define READ_BIN READ_U8
#define READ_LIST(type, name, element)                                                             \
    {                                                                                              \
        yyjson_val *list = read_field(&s, #name, type, NULL);                                      \
        v->name.n = (uint32_t)MIN(yyjson_arr_size(list), (size_t)PROTO_MAX_##element);             \
        for (uint32_t i = 0; i < v->name.n; i++)                                                   \
            read_##element(r, yyjson_arr_get(list, i), &v->name.e[i]);                             \
    }
#define READ_DEFINE(m)                                                                             \
    static void read_##m(struct reader *r, yyjson_val *object, struct proto_##m *v)                \
    {                                                                                              \
        struct source s = {.reader = r, .object = object};                                         \
        PROTO_FIELDS_##m(READ)                                                                     \
    }
READ_DEFINE(candidate)
READ_DEFINE(usage)
READ_DEFINE(allowed)
READ_DEFINE(report)
READ_DEFINE(cause)
READ_DEFINE(outage)
READ_DEFINE(trouble)
READ_DEFINE(attempt)
READ_DEFINE(command_head)
READ_DEFINE(query_head)
READ_DEFINE(usage_query)
#define X(number, name, ...) READ_DEFINE(name)
PROTO_COMMANDS(X)
#undef X

static struct reader reader_of(struct message_ids *ids)
{
    static uint8_t bins[PROTO_COMMAND_MAX];
    return (struct reader){ids, proto_writer_over(bins, sizeof bins)};
}

/* A kind is given by its name or its number. Returns 0 for an unknown name. */
static uint8_t kind_of(yyjson_val *value, const char *const names[], size_t n)
{
    const char *name = yyjson_get_str(value);
    for (size_t i = 0; name != NULL && i < n; i++)
        if (names[i] != NULL && names[i][0] == name[0] && strcmp(names[i], name) == 0)
            return (uint8_t)i;
    return (uint8_t)yyjson_get_uint(value);
}

bool message_read_command(struct message_ids *ids, yyjson_val *object, struct proto_command *c)
{
    static const char *const names[] = {PROTO_COMMANDS(PROTO_NAME_AT)};
    const uint8_t kind = kind_of(yyjson_obj_get(object, "do"), names, sizeof names / sizeof *names);
    struct reader r = reader_of(ids);
    memset(c, 0, sizeof *c);
    switch (kind) {
#define X(number, name, ...)                                                                       \
    case number:                                                                                   \
        read_##name(&r, object, &c->body.name);                                                    \
        break;
        PROTO_COMMANDS(X)
#undef X
    default:
        return false;
    }
    read_command_head(&r, object, &c->head);
    c->head.kind = kind;
    if (proto_uuid_none(&c->head.id))
        c->head.id = message_new_id(ids);
    return true;
}

bool message_read_query(struct message_ids *ids, yyjson_val *object, struct proto_query *q)
{
    static const char *const names[] = {PROTO_QUERIES(PROTO_NAME_AT)};
    yyjson_val *kind = yyjson_obj_get(object, "ask");
    struct reader r = reader_of(ids);
    if (kind == NULL)
        return false;
    *q = (struct proto_query){.report = bytes_of(&r.bins, yyjson_obj_get(object, "report"))};
    read_query_head(&r, object, &q->head);
    q->head.kind = kind_of(kind, names, sizeof names / sizeof *names);
    if (proto_query_about_usage(q->head.kind))
        read_usage_query(&r, object, &q->usage);
    return true;
}
