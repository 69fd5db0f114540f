/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/provider/schema.h"

#include "proto/base/check.h"
#include "proto/base/str.h"
#include "proto/rules/price.h"
#include "proto/text/printed.h"

#include <fnmatch.h>
#include <strings.h>

enum { FACTOR_DIGITS = 6 };

const struct schema *schema_of(const char *section)
{
    for (size_t i = 0; schemas[i] != NULL; i++)
        if (base_conf_name(section, schemas[i]->name) != NULL)
            return schemas[i];
    if (base_conf_name(section, schema_ignore.name) != NULL)
        return &schema_ignore;
    return NULL;
}

static bool is_number_suffix(const char *text)
{
    return text[0] == '_' && text[1] >= '2' && text[1] <= '0' + SCHEMA_NUMBERED_MAX &&
           text[2] == '\0';
}

const struct schema_key *schema_find(const struct schema *schema, const char *key)
{
    for (size_t i = 0; i < schema->n_keys; i++) {
        const struct schema_key *row = &schema->keys[i];
        const char *rest = base_after(key, row->name);
        if (rest == NULL)
            continue;
        if (*rest == '\0' || ((row->flags & SCHEMA_NUMBERED) && is_number_suffix(rest)))
            return row;
    }
    return NULL;
}

void schema_numbered(const char *key, unsigned i, char out[SCHEMA_KEY_BYTES])
{
    struct proto_text t = proto_text_over(out, SCHEMA_KEY_BYTES);
    proto_text_put(&t, key);
    if (i > 0)
        proto_text_printf(&t, "_%u", i + 1);
}

void schema_mark_verbatim(struct base_conf *conf)
{
    struct base_conf_entry e;
    for (unsigned i = 0; base_conf_entry(conf, i, &e); i++) {
        const struct schema *schema = schema_of(e.section);
        if (schema == NULL)
            continue;
        const struct schema_key *row = schema_find(schema, e.key);
        if (row != NULL && (row->flags & SCHEMA_VERBATIM))
            base_conf_verbatim(conf, e.key);
    }
}

/* A switch may have further choices than false and true. It ignores letter case. */
static bool is_choice(const struct schema_key *row, const char *text, const char *choice)
{
    if (row->type == SCHEMA_BOOL)
        return strcasecmp(text, choice) == 0;
    return strcmp(text, choice) == 0;
}

static int read_choice(const struct schema_key *row, struct base_conf *conf, const char *section,
                       struct schema_value *out, char *error)
{
    char words[BASE_CONF_ERROR];
    struct proto_text t = proto_text_over(words, sizeof words);
    for (int i = 0; row->choices[i] != NULL; i++) {
        if (is_choice(row, out->text, row->choices[i])) {
            out->number = i;
            return 0;
        }
        if (i > 0)
            proto_text_put(&t, row->choices[i + 1] != NULL ? ", " : " or ");
        proto_text_put(&t, row->choices[i]);
    }
    return base_conf_fail(conf, section, row->name, error, "expected %s", words);
}

/* In free text, and where it is one of the choices, `auto` is a value like any other. */
static const char *text_of(const struct schema_key *row, struct base_conf *conf,
                           const char *section)
{
    bool is_value = row->type == SCHEMA_TEXT;
    for (int i = 0; row->choices != NULL && row->choices[i] != NULL; i++)
        is_value |= strcmp(row->choices[i], "auto") == 0;
    if (is_value)
        return base_conf_get(conf, section, row->name);
    return base_conf_given(conf, section, row->name);
}

static int read_value(const struct schema_key *row, struct base_conf *conf, const char *section,
                      struct schema_value *out, char *error)
{
    const char *key = row->name;
    *out = (struct schema_value){text_of(row, conf, section), row->preset};
    int rc = 0;
    if (row->flags & SCHEMA_REQUIRED)
        rc = base_conf_need(conf, section, key, &out->text, error);
    if (rc < 0 || out->text == NULL)
        return rc;
    const struct proto_str text = proto_str_of(out->text);
    bool yes = false;
    switch (row->type) {
    case SCHEMA_TEXT:
        if (row->max > 0)
            rc = base_conf_fits(conf, section, key, (size_t)row->max, error);
        break;
    case SCHEMA_BOOL:
        if (row->choices != NULL)
            return read_choice(row, conf, section, out, error);
        rc = base_conf_bool(conf, section, key, &yes, error);
        out->number = yes;
        break;
    case SCHEMA_NUMBER:
        rc = base_conf_int(conf, section, key, row->min, row->max, &out->number, error);
        break;
    case SCHEMA_CHOICE:
        rc = read_choice(row, conf, section, out, error);
        break;
    case SCHEMA_FACTOR:
        if (proto_decimal_scale(text, FACTOR_DIGITS, &out->number) < 0 || out->number < row->min ||
            out->number > row->max)
            rc = base_conf_fail(conf, section, key, error,
                                "expected a number from %g to %g, such as 1.1 for 10 %% more",
                                (double)row->min / PROTO_FACTOR_ONE,
                                (double)row->max / PROTO_FACTOR_ONE);
        break;
    case SCHEMA_MONEY:
        if (proto_money_parse(text, &out->number) < 0 || out->number < 0)
            rc = base_conf_fail(conf, section, key, error, "expected dollars, as 1.00");
        break;
    }
    return rc;
}

int schema_read(const struct schema *schema, struct base_conf *conf, const char *section,
                void *values, char error[BASE_CONF_ERROR])
{
    const bool is_moderator = base_conf_name(section, "moderator") != NULL;
    int rc = 0;
    for (size_t i = 0; rc == 0 && i < schema->n_keys; i++) {
        const struct schema_key *row = &schema->keys[i];
        if (!row->stored)
            continue;
        struct schema_value value = {.number = row->preset};
        if (!is_moderator || !(row->flags & SCHEMA_NO_MODERATOR))
            rc = read_value(row, conf, section, &value, error);
        memcpy((char *)values + row->offset, &value, sizeof value);
    }
    return rc;
}

int schema_read_key(const struct schema *schema, struct base_conf *conf, const char *section,
                    const char *key, struct schema_value *out, char error[BASE_CONF_ERROR])
{
    const struct schema_key *row = schema_find(schema, key);
    CHECK(row != NULL);
    return read_value(row, conf, section, out, error);
}

/* Returns why the shared document must not have this line, or NULL. */
static const char *fault_of_shared(const struct base_conf_entry *e)
{
    const struct schema *schema = schema_of(e->section);
    if (schema == NULL)
        return "the shared document has only [provider], [route], [target] and [alias] sections, "
               "each with a name";
    if (schema == &schema_ignore &&
        fnmatch("ignore @(provider|target *|alias) *", e->section, FNM_EXTMATCH) != 0)
        return "expected [ignore provider NAME], [ignore target MODEL PROVIDER] or "
               "[ignore alias NAME]";
    if (e->key[0] == '\0')
        return NULL;
    const struct schema_key *row = schema_find(schema, e->key);
    if (row == NULL)
        return "unknown key";
    if (row->flags & SCHEMA_SHARED)
        return NULL;
    if (row->flags & (SCHEMA_FILE | SCHEMA_VARIABLE))
        return "the shared document names no file and no variable. Write a secret itself, as in "
               "api_key, or keep this provider in edge.conf";
    if (strcmp(e->key, "proxy") == 0)
        return "this key cannot be shared. Keep this provider in edge.conf, or give the whole edge "
               "a proxy with 'holdfastctl setup --proxy URL'";
    return "this key cannot be shared. Keep this provider in edge.conf";
}

int schema_check_shared(struct base_conf *conf, char error[BASE_CONF_ERROR])
{
    struct base_conf_entry e;
    for (unsigned i = 0; base_conf_entry(conf, i, &e); i++) {
        const char *fault = fault_of_shared(&e);
        if (fault != NULL)
            return base_conf_fail(conf, e.section, e.key, error, "%s", fault);
    }
    return 0;
}
