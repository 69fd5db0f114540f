/* SPDX-License-Identifier: Apache-2.0
 * The ledger finds at most one user, by the first term. The edge checks all terms on that user.
 */
#include "edge/scim/filter.h"

#include "proto/text/plain.h"

#include <strings.h>

static bool take_word(struct proto_str *s, const char *word)
{
    *s = proto_plain_trim(*s);
    return scim_take(s, word);
}

/* A JSON string, or one word: Entra ID's docs have `externalId eq jyoung`. NULL: there is none. */
static const char *take_value(yyjson_mut_doc *doc, struct proto_str *s)
{
    *s = proto_plain_trim(*s);
    uint32_t n = (uint32_t)strcspn(s->p, " ]");
    yyjson_mut_val *v = n > 0 && n <= s->n ? yyjson_mut_strncpy(doc, s->p, n) : NULL;
    if (s->p[0] == '"') {
        yyjson_doc *json = yyjson_read(s->p, s->n, YYJSON_READ_STOP_WHEN_DONE);
        v = yyjson_val_mut_copy(doc, yyjson_doc_get_root(json));
        n = (uint32_t)yyjson_doc_get_read_size(json);
        yyjson_doc_free(json);
    }
    if (!v || strlen(yyjson_mut_get_str(v)) != yyjson_mut_get_len(v))
        return NULL;
    *s = (struct proto_str){s->p + n, s->n - n};
    return yyjson_mut_get_str(v);
}

static bool take_term(yyjson_mut_doc *doc, struct proto_str *s, struct scim_term *term)
{
    const bool inside =
        take_word(s, "emails[type eq \"work\" and value eq ") || take_word(s, "emails[value eq ");
    term->attribute = SCIM_EMAIL;
    if (!inside) {
        uint32_t n = (uint32_t)strcspn(s->p, " [");
        n += s->p[n] == '[' ? (uint32_t)strcspn(s->p + n, "]") : 0;
        n += (uint32_t)strcspn(s->p + n, " ");
        if (n > s->n)
            return false;
        const enum scim_attribute a = scim_attribute_of((struct proto_str){s->p, n});
        term->attribute = a == SCIM_EMAILS ? SCIM_EMAIL : a;
        *s = (struct proto_str){s->p + n, s->n - n};
    }
    term->value = inside || take_word(s, "eq ") ? take_value(doc, s) : NULL;
    return term->value && (!inside || take_word(s, "]"));
}

bool scim_filter_read(yyjson_mut_doc *doc, const char *text, struct scim_filter *f)
{
    struct proto_str s = proto_str_of(text);
    bool found = false;
    do {
        struct scim_term term;
        if (f->n == SCIM_TERMS_MAX || !take_term(doc, &s, &term))
            return false;
        const bool finds = !found && (term.attribute <= SCIM_EMAIL || term.attribute == SCIM_ID);
        f->term[f->n] = finds ? f->term[0] : term;
        f->term[finds ? 0 : f->n] = term;
        f->n++;
        found |= finds;
    } while (take_word(&s, "and "));
    return found && s.n == 0;
}

/* An attribute that Holdfast does not keep has no value, and so equals none. */
static bool matches(const struct scim_term *t, const struct vault *v, const struct scim_user *u)
{
    if (t->attribute == SCIM_ID)
        return scim_number_of(t->value) == u->member;
    if (t->attribute == SCIM_ACTIVE)
        return strcasecmp(t->value, u->active ? "true" : "false") == 0;
    if (t->attribute >= SCIM_TEXTS)
        return false;
    const enum scim_attribute as = t->attribute <= SCIM_EMAIL ? t->attribute : SCIM_USER_NAME;
    const struct proto_hash wants = scim_id_of(v, as, t->value);
    const struct proto_hash has = scim_id_of(v, as, u->text[t->attribute]);
    return !proto_hash_none(&has) && memcmp(&wants, &has, sizeof has) == 0;
}

bool scim_filter_matches(const struct scim_filter *f, const struct vault *v,
                         const struct scim_user *u)
{
    for (unsigned i = 0; i < f->n; i++)
        if (!matches(&f->term[i], v, u))
            return false;
    return true;
}
