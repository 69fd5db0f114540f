/* SPDX-License-Identifier: Apache-2.0
 * Opens a catalogue: reads the file, detects the format, runs the importer.
 */
#include "proto/base/typed.h"
#include "proto/prices/import.h"
#include "proto/text/each.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

static int fail(char error[PRICES_ERROR_MAX], int code, const char *text)
{
    snprintf(error, PRICES_ERROR_MAX, "%s", text);
    return code;
}

#define DATE "[0-9][0-9][0-9][0-9]-[01][0-9]-[0-3][0-9]"

/* "2026-11-22" or "2026-11-22T10:00:00Z" */
static bool at_valid(const char *at)
{
    const size_t n = strlen(at);
    if (!prices_among(proto_str_of(at), DATE " " DATE "T[0-2][0-9]:[0-5][0-9]:[0-5][0-9]Z"))
        return false;
    int month = (at[5] - '0') * 10 + at[6] - '0', day = (at[8] - '0') * 10 + at[9] - '0';
    if (month < 1 || month > 12 || day < 1 || day > 31)
        return false;
    return n == 10 || strncmp(at + 11, "24", 2) < 0;
}

static enum prices_format format_of(yyjson_val *root)
{
    if (yyjson_is_arr(root)) {
        yyjson_val *first = yyjson_arr_get_first(root);
        return yyjson_is_arr(yyjson_obj_get(first, "models")) ? PRICES_GENAI : PRICES_UNKNOWN;
    }
    JSON_EACH_FIELD (key, entry, root)
        if (prices_is_litellm(entry))
            return PRICES_LITELLM;
    return prices_is_openrouter(root) ? PRICES_OPENROUTER : PRICES_UNKNOWN;
}

/* Columns count characters, as editors do. */
static void not_json(const char *text, size_t n, const yyjson_read_err *bad,
                     char error[PRICES_ERROR_MAX])
{
    size_t line = 1, column = 1;
    for (size_t i = 0; i < bad->pos && i < n; i++) {
        line += text[i] == '\n';
        column = text[i] == '\n' ? 1 : column + (((unsigned char)text[i] & 0xc0) != 0x80);
    }
    (void)snprintf(error, PRICES_ERROR_MAX, "not JSON: %s at byte %zu (line %zu, column %zu)",
                   bad->msg, bad->pos, line, column);
}

const char *prices_format_name(enum prices_format format)
{
    static const char *const names[] = {"?", "litellm", "genai-prices", "holdfast", "openrouter"};
    return names[format];
}

static int import_json(struct prices *p, const void *text, size_t n, char error[PRICES_ERROR_MAX])
{
    yyjson_read_err bad;
    /* yyjson does not write to its input without YYJSON_READ_INSITU */
    p->doc = yyjson_read_opts((char *)(uintptr_t)text, n, YYJSON_READ_NUMBER_AS_RAW, NULL, &bad);
    if (!p->doc) {
        not_json(text, n, &bad, error);
        return bad.code == YYJSON_READ_ERROR_MEMORY_ALLOCATION ? -ENOMEM : -EINVAL;
    }
    yyjson_val *root = yyjson_doc_get_root(p->doc);
    p->format = format_of(root);
    int rv = -EINVAL;
    if (p->format == PRICES_LITELLM)
        rv = prices_import_litellm(p, root, error);
    else if (p->format == PRICES_GENAI)
        rv = prices_import_genai(p, root);
    else if (p->format == PRICES_OPENROUTER)
        rv = prices_import_openrouter(p, root);
    else
        fail(error, rv,
             "neither the LiteLLM price map nor the genai-prices catalogue: expected {\"MODEL\": "
             "{\"input_cost_per_token\": ...}} or [{\"id\": \"PROVIDER\", \"models\": [...]}]");
    return rv;
}

int prices_open(struct prices *p, const void *text, size_t n, const char *at,
                char error[PRICES_ERROR_MAX])
{
    *p = (struct prices){0};
    if (n > PRICES_FILE_MAX)
        return fail(error, -EFBIG, "the catalogue is larger than 64 MiB");
    if (!at_valid(at))
        return fail(error, -EINVAL, "the date must be YYYY-MM-DD or YYYY-MM-DDTHH:MM:SSZ");
    memcpy(p->at, at, strlen(at) + 1);
    const struct proto_str whole = {text, (uint32_t)n};
    p->format = prices_is_table(whole) ? PRICES_TABLE : PRICES_UNKNOWN;
    int rv = p->format == PRICES_TABLE ? prices_import_table(p, whole, error)
                                       : import_json(p, text, n, error);
    if (rv == 0)
        rv = prices_settle_names(p);
    if (rv == -ENOMEM)
        fail(error, rv, "out of memory");
    else if (rv == -E2BIG)
        fail(error, rv, "the catalogue has more names than an import can take");
    if (rv)
        prices_close(p);
    return rv == -EDOM ? -EINVAL : rv;
}

int prices_load(struct prices *p, const char *path, const char *at, char error[PRICES_ERROR_MAX])
{
    char why[PRICES_ERROR_MAX];
    size_t n;
    char *text = base_typed_read(path, PRICES_FILE_MAX, &n, why);
    if (!text) {
        int code = errno;
        (void)snprintf(error, PRICES_ERROR_MAX, "%.300s: %.160s", path, why);
        return -code;
    }
    int rv = prices_open(p, text, n, at, why);
    if (rv)
        (void)snprintf(error, PRICES_ERROR_MAX, "%.100s: %.400s", path, why);
    free(text);
    return rv;
}

int prices_built_in(struct prices *p, char error[PRICES_ERROR_MAX])
{
    /* The table's own date replaces this one. */
    return prices_open(p, prices_built_in_text, strlen(prices_built_in_text), "2000-01-01", error);
}

void prices_close(struct prices *p)
{
    for (uint32_t i = 0; i < p->n_rows; i++)
        free((char *)(uintptr_t)p->rows[i].price.model.p);
    for (uint32_t i = 0; i < p->n_skips; i++)
        free(p->skips[i].name);
    for (uint32_t i = 0; i < p->n_notes; i++)
        free(p->notes[i].key);
    free(p->rows);
    free(p->skips);
    yyjson_doc_free(p->doc);
    *p = (struct prices){0};
}
