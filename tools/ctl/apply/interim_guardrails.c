/* SPDX-License-Identifier: Apache-2.0
 * The interim values (interim.c) of guardrails and their bindings.
 *
 * A changed guardrail first gets the rules of both its old and its new values. A subject has only one
 * guardrail, which overrides wider ones. So a changed binding first names a guardrail that has
 * both what applied to the subject and what will apply. If neither of the two has all that, a
 * *bridge* is made: a guardrail that exists only while the plan is carried out.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/message/bounds.h"

/* ---- the rules of two guardrails in one ---- */

static void take(struct apply *a, yyjson_mut_val *to, yyjson_mut_val *from, const char *field)
{
    tree_put(a->doc, to, field, yyjson_mut_obj_get(from, field));
}

/* Returns where a value stands in a list of words, or NULL. One word may begin with another. */
static const char *find_word(struct apply *a, const char *words, yyjson_mut_val *value)
{
    const char *word = org_show(a->doc, value);
    while (*words != '\0') {
        const size_t n = strcspn(words, " ");
        if (n == strlen(word) && memcmp(words, word, n) == 0)
            return words;
        words += n + (words[n] == ' ');
    }
    return NULL;
}

/* `rising` lists the field's values, the strictest last. */
static void take_stricter(struct apply *a, yyjson_mut_val *to, yyjson_mut_val *from,
                          const char *field, const char *rising)
{
    const char *own = find_word(a, rising, yyjson_mut_obj_get(to, field));
    if (own && find_word(a, own, yyjson_mut_obj_get(from, field)))
        take(a, to, from, field);
}

static void take_items(struct apply *a, yyjson_mut_val *to, yyjson_mut_val *from, const char *field)
{
    JSON_EACH (item, yyjson_mut_obj_get(from, field))
        tree_add(a->doc, yyjson_mut_obj_get(to, field), yyjson_mut_get_str(item));
}

static bool is_idle(yyjson_mut_val *guardrail, const char *detector)
{
    return org_is(guardrail, detector, "off") || org_is(guardrail, detector, ORG_INHERIT);
}

/* Returns whether the org or a team has, now or in the end, a stricter action than `own`. */
static bool wider_may_be_stricter(struct apply *a, yyjson_mut_val *own, const char *detector)
{
    const struct org_records *const sides[] = {&a->live, &a->wanted};
    const char *from_own = find_word(a, "flag redact block", yyjson_mut_obj_get(own, detector));
    for (size_t i = 0; from_own && i < sizeof sides / sizeof *sides; i++)
        ORG_EACH (binding, sides[i], ORG_BINDING) {
            const struct org_record *r =
                *apply_named(a, ORG_GUARDRAIL, org_text(binding->values, "guardrail"));
            if (!r || org_is(binding->values, "scope", "key") || org_same(r->values, own, "name"))
                continue;
            yyjson_mut_val *const versions[] = {r->values, r->peer ? r->peer->values : r->values};
            for (size_t k = 0; k < sizeof versions / sizeof *versions; k++)
                if (!org_same(versions[k], own, detector) &&
                    find_word(a, from_own, yyjson_mut_obj_get(versions[k], detector)))
                    return true;
        }
    return false;
}

/* An own action takes the place of an inherited one. Returns false if that may be stricter. */
static bool add_action(struct apply *a, yyjson_mut_val *to, yyjson_mut_val *from,
                       const char *detector)
{
    const bool to_inherits = org_is(to, detector, ORG_INHERIT);
    if (to_inherits != org_is(from, detector, ORG_INHERIT)) {
        if (strcmp(detector, "words") == 0)
            tree_put(a->doc, to, "inherit_words", yyjson_mut_true(a->doc));
        else if (wider_may_be_stricter(a, to_inherits ? from : to, detector))
            return false;
    }
    take_stricter(a, to, from, detector, "off inherit flag redact block");
    return true;
}

/* The settings of a detector that is off or inherited do not count. */
static void add_settings(struct apply *a, yyjson_mut_val *to, yyjson_mut_val *from)
{
    static const struct {
        const char *detector, *field, *rising;
    } settings[] = {
        {"pii", "pii_kinds", NULL},
        {"pii", "bare_phones", "false true"},
        {"pii", "spare_examples", "true false"},
        {"words", "word_list", NULL},
        {"moderation", "moderator", NULL},
        {"moderation", "moderate_answers", "false true"},
    };
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        const char *field = settings[i].field;
        if (is_idle(from, settings[i].detector) || org_same(to, from, field))
            continue;
        if (is_idle(to, settings[i].detector))
            take(a, to, from, field);
        else if (settings[i].rising)
            take_stricter(a, to, from, field, settings[i].rising);
        else if (strcmp(field, "word_list") == 0)
            org_set_text(a->doc, to, field,
                         org_words_of_both(a->doc, org_text(to, field), org_text(from, field)));
        else
            take_items(a, to, from, field);
    }
}

/* Returns the values of `r` with the rules of `other` added; `other` may be NULL. Returns NULL if one
 * guardrail cannot have both: two moderators, too many words, or an own and an inherited action. */
static yyjson_mut_val *with_rules(struct apply *a, const struct org_record *r,
                                  const struct org_record *other, bool always)
{
    yyjson_mut_val *both = yyjson_mut_val_mut_copy(a->doc, r->values);
    const char *field;
    tree_put(a->doc, both, "always", yyjson_mut_bool(a->doc, always));
    if (!other)
        return both;
    yyjson_mut_val *from = other->values;
    if (!is_idle(both, "moderation") && !is_idle(from, "moderation") &&
        !org_same(both, from, "moderator"))
        return NULL;
    add_settings(a, both, from);
#define X(detector)                                                                                \
    if (!add_action(a, both, from, #detector))                                                     \
        return NULL;
    PROTO_DETECTORS(X)
#undef X
    take_stricter(a, both, from, "inherit_words", "false true");
    take_stricter(a, both, from, "restore", "all text none");
    take_items(a, both, from, "where");
    take_stricter(a, both, from, "whole_request", "none secrets secrets_and_pii");
    return apply_try(a, r, both, &field) ? NULL : both;
}

static bool is_always(const struct org_record *guardrail)
{
    return guardrail && admin_is_true(guardrail->values, "always");
}

static bool covers(struct apply *a, const struct org_record *r, const struct org_record *other)
{
    return r &&
           yyjson_mut_equals(with_rules(a, r, other, is_always(r) || is_always(other)), r->values);
}

/* ---- bindings ---- */

/* Returns the guardrail that is bound to a key, a team, or with NULL to the organisation. */
static struct org_record *bound_to(struct apply *a, const struct org_record *subject,
                                   bool at_the_end)
{
    const struct org_record like = {
        .kind = ORG_BINDING, .values = yyjson_mut_obj(a->doc), .unique_name = ""};
    org_set_text(a->doc, like.values, "scope", "org");
    if (subject) {
        org_set_text(a->doc, like.values, "scope", org_sections[subject->kind].singular);
        org_set_text(a->doc, like.values, "subject", subject->unique_name);
    }
    const struct org_record *binding = apply_record_like(a, &like, at_the_end);
    if (!binding)
        return NULL;
    struct org_record *r = *apply_named(a, ORG_GUARDRAIL, org_text(binding->values, "guardrail"));
    return r && at_the_end && r->peer ? r->peer : r;
}

/* Returns the subject's guardrail, or else the inherited one that a binding would replace. */
static struct org_record *at_stake(struct apply *a, const struct org_record *subject,
                                   bool at_the_end)
{
    struct org_record *r = bound_to(a, subject, at_the_end);
    if (r)
        return r;
    while (!r && subject) {
        subject = subject->team;
        r = bound_to(a, subject, at_the_end);
    }
    return is_always(r) ? NULL : r;
}

static bool has_room_for_bridge(const struct apply *a)
{
    unsigned n = 0;
    ORG_EACH (r, &a->live, ORG_GUARDRAIL)
        n++;
    ORG_EACH (r, &a->bridges, ORG_GUARDRAIL)
        n++;
    ORG_EACH (r, &a->wanted, ORG_GUARDRAIL)
        if (!r->peer)
            n++;
    return n < CORE_GUARDRAILS_MAX;
}

static struct org_record *add_bridge(struct apply *a, yyjson_mut_val *values)
{
    if (!values || !has_room_for_bridge(a))
        return NULL;
    struct org_record *r = org_add(a->doc, &a->bridges, ORG_GUARDRAIL);
    unsigned n = 0;
    do
        r->unique_name = tree_print(a->doc, APPLY_BRIDGE "%u", ++n);
    while (*apply_named(a, ORG_GUARDRAIL, r->unique_name));
    *apply_named(a, ORG_GUARDRAIL, r->unique_name) = r;
    r->values = values;
    org_set_text(a->doc, values, "name", r->unique_name);
    return r;
}

static struct org_record *guardrail_with_both(struct apply *a, struct org_record *before,
                                              struct org_record *after)
{
    if (!before || covers(a, after, before))
        return after;
    if (covers(a, before, after))
        return before;
    return add_bridge(a, with_rules(a, before, after, is_always(before) || is_always(after)));
}

yyjson_mut_val *apply_interim_binding(struct apply *a, const struct apply_change *change)
{
    const struct org_record *r = change->record;
    struct org_record *before = at_stake(a, r->subject, false);
    struct org_record *after = at_stake(a, r->subject, true);
    struct org_record **both = apply_slot(a, "both %p %p", (void *)before, (void *)after);
    if (!*both)
        *both = guardrail_with_both(a, before, after);
    if (!*both)
        return NULL;
    yyjson_mut_val *interim = yyjson_mut_val_mut_copy(a->doc, r->values);
    org_set_text(a->doc, interim, "guardrail", (*both)->unique_name);
    return interim;
}

yyjson_mut_val *apply_interim_guardrail(struct apply *a, const struct apply_change *change)
{
    const struct org_record *after = change->record, *before = change->live;
    if (covers(a, after, before))
        return after->values;
    return with_rules(a, before, after, is_always(before) || is_always(after));
}
