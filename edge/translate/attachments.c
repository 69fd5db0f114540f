/* SPDX-License-Identifier: Apache-2.0
 * In Responses and Chat Completions, a text file is wrapped in <file name="NAME"> tags. A named CSV
 * or TSV file stays a file in Responses, because OpenAI reads only its first rows.
 */
#include "edge/translate/attachments.h"

#include "edge/dialect/data.h"
#include "edge/dialect/image.h"
#include "edge/dialect/unescape.h"
#include "edge/guard/encoded.h"

#include <strings.h>

/* The string in an attachment's field, taken apart. */
struct content {
    struct proto_str whole;
    struct proto_str base64; /* Its pointer is NULL if the string has no base64. */
    struct proto_str label;  /* The media type that the client has given. It may be empty. */
};

static bool begins(struct proto_str text, const char *start)
{
    return text.n >= strlen(start) && strncasecmp(text.p, start, strlen(start)) == 0;
}

bool attachment_is_on_web(struct proto_str url)
{
    return begins(url, "https://") || begins(url, "http://");
}

static bool is_for_messages(const struct prompt *p)
{
    return p->d.upstream->schema == EDGE_SCHEMA_MESSAGES;
}

static bool is_in_file_data(const struct attachment *a)
{
    return strcmp(a->field, "file_data") == 0;
}

static struct content content_of(const struct attachment *a)
{
    struct content c = {.whole = edge_json_text(a->object, a->field)};
    if (a->is_base64) {
        c.base64 = c.whole;
        c.label = proto_str_of(a->type != NULL ? a->type : "");
        return c;
    }
    c.base64 = edge_data_url(c.whole);
    if (c.base64.p != NULL) {
        c.label.p = c.whole.p + strlen("data:");
        c.label.n = (uint32_t)strcspn(c.label.p, ";");
    } else if (is_in_file_data(a) && c.whole.n > 0 && memchr(c.whole.p, ':', c.whole.n) == NULL) {
        c.base64 = c.whole;
    }
    return c;
}

static struct block *add(struct prompt *p, const struct attachment *a, enum block_kind kind,
                         struct proto_str text)
{
    if (kind == BLOCK_FILE && p->call->dialect->free && p->d.strict) /* Its count is a guess. */
        draft_refuse(&p->d, "", "content");
    p->d.losses->recast |= kind != a->kind;
    struct block *b = prompt_add(p, kind);
    b->text = text;
    if (kind == BLOCK_TEXT)
        b->said.is_part = true;
    else if (kind == BLOCK_FILE)
        b->media = (struct block_media){.form = MEDIA_URL, .name = a->name};
    else
        b->media = (struct block_media){.form = MEDIA_URL, .detail = a->detail};
    return b;
}

static void add_base64(struct prompt *p, const struct attachment *a, enum block_kind kind,
                       struct proto_str type, struct proto_str base64)
{
    struct block *b = add(p, a, kind, base64);
    b->media.form = MEDIA_BASE64;
    b->media.type = type;
}

/* ---- images and PDFs ---- */

static const char *image_type(struct edge_data data)
{
    char head[EDGE_IMAGE_TYPE_BYTES];
    for (size_t i = 0; i < sizeof head; i++)
        head[i] = (char)edge_data_byte(&data, i);
    return edge_image_type((struct proto_str){head, sizeof head});
}

/* Returns whether the first bytes are those of an image or a PDF, and then adds the block. */
static bool add_by_first_bytes(struct prompt *p, const struct attachment *a,
                               struct proto_str base64)
{
    struct edge_data data = {.text = base64};
    const char *image = image_type(data);
    if (image != NULL)
        add_base64(p, a, BLOCK_IMAGE, proto_str_of(image), base64);
    else if (edge_data_is(&data, 0, "%PDF-"))
        add_base64(p, a, BLOCK_FILE, proto_str_of(ATTACHMENT_PDF), base64);
    else
        return false;
    return true;
}

/* ---- text ---- */

/* OpenAI's responses read only the first rows of a table, so its text could be far too long. */
static bool stays_table(const struct prompt *p, const struct attachment *a, struct proto_str label)
{
    static const char *const tables[] = {"text/csv", "application/csv", "text/tsv",
                                         "text/tab-separated-values", "application/vnd.ms-excel"};
    if (p->d.upstream->schema != EDGE_SCHEMA_RESPONSES || yyjson_get_len(a->name) == 0)
        return false;
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++)
        if (begins(label, tables[i]))
            return true;
    return false;
}

/* Returns the base64 of a file that may be text, or a NULL pointer. The guardrails' own reader
 * decides, so no text that they have skipped reaches a model. */
static struct proto_str encoded_text(const struct prompt *p, const struct attachment *a,
                                     const struct content *c)
{
    struct proto_str checked = c->whole;
    if (edge_encoded_kind(&checked, a->object) == EDGE_ENCODED_TEXT)
        return checked;
    /* That reader takes neither an empty file, nor malformed base64 of a text with zero bytes. */
    char first;
    const bool is_empty = edge_data_decode(c->base64, &first, sizeof first) == 0;
    if (begins(c->label, "text/") && (is_empty || !p->d.guarded))
        return c->base64;
    return (struct proto_str){0};
}

/* Appends the decoded bytes, and returns whether they are UTF-8. */
static bool put_decoded(struct edge_writer *w, struct proto_str base64)
{
    if (base_buf_reserve(w->out, (size_t)base64.n + 1) < 0) {
        w->failed = true;
        return false;
    }
    char *text = w->out->base + w->out->end;
    const size_t n = edge_data_decode(base64, text, base64.n);
    w->out->end += n;
    return edge_is_utf8(text, n);
}

/* Returns whether the file is text, and then adds the block. Only messages have documents of text.
 * In the other APIs, tags separate the file from the user's own words. */
static bool add_text(struct prompt *p, const struct attachment *a, const struct content *c)
{
    if (p->keeps_files || stays_table(p, a, c->label))
        return false;
    const struct proto_str base64 = encoded_text(p, a, c), name = edge_json_str(a->name);
    if (base64.p == NULL)
        return false;
    const bool has_tags = !is_for_messages(p);
    struct edge_writer words = {.out = &p->d.words};
    base_buf_clear(words.out);
    if (has_tags)
        edge_write(&words, name.n > 0 ? "<file name=%s>\n" : "<file>\n", name);
    const bool is_utf8 = put_decoded(&words, base64);
    if (has_tags)
        edge_write(&words, "\n</file>");
    p->d.w.failed |= words.failed;
    if (!is_utf8)
        return false;
    const struct proto_str text = prompt_keep(p, edge_buf_str(words.out));
    if (has_tags)
        add(p, a, BLOCK_TEXT, text);
    else
        add(p, a, BLOCK_FILE, text)->media.form = MEDIA_TEXT;
    return true;
}

/* ---- what the bytes do not tell ---- */

/* A provider may read further formats, such as DOCX or HEIC. Anthropic's documents have none. */
static void add_by_label(struct prompt *p, const struct attachment *a, const struct content *c)
{
    const bool needs_type = a->is_base64 || is_for_messages(p);
    if (begins(c->label, ATTACHMENT_PDF))
        add_base64(p, a, BLOCK_FILE, proto_str_of(ATTACHMENT_PDF), c->base64);
    else if (!needs_type)
        add(p, a, a->kind, c->whole);
    else if (a->kind == BLOCK_IMAGE && c->label.n > 0)
        add_base64(p, a, BLOCK_IMAGE, c->label, c->base64);
    else
        draft_refuse_because(&p->d, a->place, a->field,
                             "it is no image, no PDF, and not UTF-8 text in base64");
}

/* Another scheme than the web's could name a file of the gateway's account at the provider. But
 * `file_data` means the same in both of OpenAI's APIs, so it goes on as it would without translation. */
static void add_url(struct prompt *p, const struct attachment *a, struct proto_str url)
{
    const bool is_on_web = attachment_is_on_web(url);
    const bool keeps_field = is_in_file_data(a) && !is_for_messages(p);
    if (a->kind == BLOCK_IMAGE || keeps_field || (is_on_web && p->takes_file_urls))
        add(p, a, a->kind, url);
    else if (is_on_web)
        draft_refuse_because(&p->d, a->place, a->field, "the provider takes no file by its URL");
    else
        draft_refuse_because(&p->d, a->place, a->field, "it is neither base64 nor an HTTP URL");
}

void prompt_attach(struct prompt *p, const struct attachment *a)
{
    /* Both APIs of OpenAI have the same parts in a system message as in a user's. */
    const bool within_openai = p->call->dialect->schema == EDGE_SCHEMA_CHAT &&
                               p->d.upstream->schema == EDGE_SCHEMA_RESPONSES;
    const struct content c = content_of(a);
    if (p->role == PROMPT_ASSISTANT || (p->role == PROMPT_SYSTEM && !within_openai))
        draft_refuse(&p->d, "", "content");
    else if (c.whole.n == 0)
        draft_refuse(&p->d, a->place, a->field);
    else if (c.base64.p == NULL)
        add_url(p, a, c.whole);
    else if (!add_by_first_bytes(p, a, c.base64) && !add_text(p, a, &c))
        add_by_label(p, a, &c);
}

void prompt_attach_file(struct prompt *p, yyjson_val *file, const char *place)
{
    const bool has_url = yyjson_get_len(yyjson_obj_get(file, "file_url")) > 0;
    if (has_url && edge_json_text(file, "file_data").n > 0)
        draft_refuse_because(&p->d, place, "file_url", "the file also has file_data");
    prompt_attach(p, &(struct attachment){.kind = BLOCK_FILE,
                                          .object = file,
                                          .place = place,
                                          .field = has_url ? "file_url" : "file_data",
                                          .name = yyjson_obj_get(file, "filename")});
}
