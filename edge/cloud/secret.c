/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cloud/secret.h"

#include "proto/text/plain.h"

#include <malloc.h>
#include <sodium.h>
#include <time.h>

bool cloud_word(char *out, size_t cap, struct proto_str text)
{
    if (text.n == 0 || text.n >= cap)
        return false;
    for (uint32_t i = 0; i < text.n; i++)
        if (text.p[i] <= ' ' || text.p[i] > '~')
            return false;
    memcpy(out, text.p, text.n);
    memset(out + text.n, 0, cap - text.n);
    return true;
}

bool cloud_time(struct proto_str text, int64_t *ms)
{
    char word[48];
    struct tm tm = {0};
    const char *rest = cloud_word(word, sizeof word, text) ? strptime(word, "%FT%T", &tm) : NULL;
    if (rest != NULL && *rest == '.')
        rest += 1 + strspn(rest + 1, "0123456789");
    if (rest != NULL)
        rest = strptime(rest, "%z", &tm);
    if (rest == NULL || *rest != '\0')
        return false;
    const int64_t offset_s = tm.tm_gmtoff; /* timegm clears it */
    *ms = (timegm(&tm) - offset_s) * 1000;
    return true;
}

static void *secret_malloc(void *ctx, size_t size)
{
    (void)ctx;
    return malloc(size);
}

/* Only the list of values grows. The strings are in a block of their own. */
static void *secret_realloc(void *ctx, void *p, size_t old_size, size_t size)
{
    (void)ctx;
    (void)old_size;
    return realloc(p, size);
}

static void secret_free(void *ctx, void *p)
{
    (void)ctx;
    if (p != NULL)
        sodium_memzero(p, malloc_usable_size(p));
    free(p);
}

yyjson_doc *cloud_json_read(struct proto_str text)
{
    static const yyjson_alc wiping = {secret_malloc, secret_realloc, secret_free, NULL};
    /* yyjson takes a char *, but writes there only if it is told to parse in place. */
    return yyjson_read_opts((char *)text.p, text.n, 0, &wiping, NULL);
}

void cloud_json_free(yyjson_doc *doc)
{
    yyjson_doc_free(doc);
}

struct proto_str cloud_json_str(yyjson_val *object, const char *name)
{
    yyjson_val *value = yyjson_obj_get(object, name);
    return yyjson_is_str(value)
               ? (struct proto_str){yyjson_get_str(value), (uint32_t)yyjson_get_len(value)}
               : proto_str_of("");
}

struct proto_str cloud_xml_str(struct proto_str xml, const char *tag)
{
    const char *at = xml.n > 0 ? memmem(xml.p, xml.n, tag, strlen(tag)) : NULL;
    const char *end = at != NULL ? memchr(at + 1, '<', (size_t)(xml.p + xml.n - at - 1)) : NULL;
    if (end == NULL)
        return proto_str_of("");
    at += strlen(tag);
    return proto_plain_trim((struct proto_str){at, (uint32_t)(end - at)});
}
