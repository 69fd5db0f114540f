/* SPDX-License-Identifier: Apache-2.0
 * The routes that make, change and delete keys.
 */
#include "edge/litellm/job.h"

#include "edge/admin/repeat.h"
#include "proto/base/clock.h"
#include "proto/base/random.h"

#include <sodium.h>

enum { OWN_TEXT_MIN = 16 }; /* bytes of a key's text that the request brings along */

/* ---- finding ---- */

static void check_found(struct litellm_job *j)
{
    litellm_require(j, j->exists, 404, j->item != NULL ? LITELLM_keys : LITELLM_key,
                    ": no such key");
}

/* The ledger knows its own keys only by the hash of LiteLLM's hash. */
static void try_hash_again(struct litellm_job *j)
{
    struct proto_hash token, sealed;
    if (j->exists || !proto_hex_parse(proto_str_of(j->id), token.b, sizeof token.b)) {
        j->found_key(j);
        return;
    }
    proto_sha256_of(token.b, sizeof token.b, &sealed);
    litellm_find(j, PROTO_NOTE_key, proto_str_of(proto_hash_print(&sealed, j->id)), j->found_key);
}

void litellm_find_key(struct litellm_job *j, struct proto_str text, litellm_step *then)
{
    struct proto_hash token;
    if (!proto_hex_parse(text, token.b, sizeof token.b))
        proto_key_hash(text, &token);
    j->found_key = then;
    litellm_find(j, PROTO_NOTE_key, proto_str_of(proto_hash_print(&token, j->id)), try_hash_again);
    sodium_memzero(&token, sizeof token);
}

void litellm_need_key(struct litellm_job *j)
{
    const struct proto_str text = litellm_value(j, LITELLM_key)->text;
    if (text.n > 0)
        litellm_find_key(j, text, check_found);
    else if (j->own_key != 0)
        litellm_find_number(j, PROTO_NOTE_key, j->own_key, check_found);
    else
        litellm_fail(j, 400, LITELLM_key, " is missing");
}

static void take_former(struct litellm_job *j)
{
    j->former = j->it.terms;
    j->has_former = true;
    litellm_need_key(j);
}

/* Before the key in j->it gets another template. */
static void find_former(struct litellm_job *j)
{
    const struct proto_str id = admin_text_of(j->it.note, "budget_id");
    if (id.n > 0 && litellm_value(j, LITELLM_budget_id)->text.n > 0)
        litellm_find(j, PROTO_NOTE_budget, id, take_former);
    else
        litellm_next(j);
}

static void count_alias(struct litellm_job *j, const struct proto_note_row *row)
{
    j->rows += proto_str_eq(row->name, litellm_value(j, LITELLM_key_alias)->text);
}

static void check_alias_count(struct litellm_job *j)
{
    if (j->rows == 0)
        litellm_next(j);
    else
        litellm_fail(j, 400, LITELLM_key_alias, ": a key with alias '%s' already exists",
                     litellm_value(j, LITELLM_key_alias)->text.p);
}

static void check_alias(struct litellm_job *j)
{
    const struct proto_str alias = litellm_value(j, LITELLM_key_alias)->text;
    if (alias.n == 0 || proto_str_eq(alias, j->it.row.name))
        litellm_next(j);
    else
        litellm_scan(j, PROTO_NOTE_key, count_alias, check_alias_count);
}

/* ---- a new text ---- */

static void make_text(struct litellm_job *j)
{
    uint8_t random[ADMIN_SEED_BYTES];
    const uint8_t *seed = admin_repeat_seed(j->call);
    if (seed != NULL)
        memcpy(random, seed, sizeof random);
    else
        base_random(random, sizeof random);
    proto_key_make(random, random + 8, j->secret);
    sodium_memzero(random, sizeof random);
    memcpy(j->public_part, j->secret + strlen("sk-hf-"), PROTO_KEY_PUBLIC_LEN);
    proto_key_hash(proto_str_of(j->secret), &j->cred);
    j->id[0] = '\0';
}

/* Sets the job's secret, public part, credential and id. false: it has failed the request. */
static bool choose_text(struct litellm_job *j, enum litellm_field field)
{
    const struct edge_config *config = j->call->port->config;
    const struct proto_str text = litellm_value(j, field)->text;
    struct proto_hash token;
    struct foreign_key ours;
    if (text.n == 0) {
        make_text(j);
        return true;
    }
    proto_key_hash(text, &token);
    if (!config->foreign_keys) {
        litellm_fail(j, 400, field, ": a text of your own needs [edge] foreign_keys; leave it out");
        return false;
    }
    if (!foreign_is_key(text) || text.n < OWN_TEXT_MIN || strchr(text.p, ' ') != NULL ||
        !foreign_key_of(&config->foreign_secret, &token, &ours)) {
        litellm_fail(
            j, 400, field,
            ": expected at least %d characters without blanks that begin with sk-, but not "
            "with sk-hf-, and are no example from LiteLLM's manual",
            OWN_TEXT_MIN);
        return false;
    }
    memcpy(j->secret, text.p, text.n);
    memcpy(j->public_part, ours.public_part, sizeof ours.public_part);
    j->cred = ours.cred;
    (void)proto_hash_print(&token, j->id);
    return true;
}

static void answer_with_text(struct litellm_job *j)
{
    yyjson_mut_doc *doc = j->call->doc;
    yyjson_mut_val *key = litellm_write_it(j);
    yyjson_mut_obj_add_str(doc, key, "key", j->secret);
    yyjson_mut_obj_add_str(doc, key, "token_id",
                           yyjson_mut_get_str(yyjson_mut_obj_get(key, "token")));
    litellm_answer(j, key);
}

/* ---- generate ---- */

static int64_t expiry(const struct litellm_job *j)
{
    const int64_t span_us = litellm_value(j, LITELLM_duration)->number;
    return span_us != LITELLM_NONE ? j->request.now_us + span_us : 0;
}

static void begin(struct litellm_job *j)
{
    if (!choose_text(j, LITELLM_key))
        return;
    litellm_begin(j, PROTO_NOTE_key, proto_str_of(j->id));
    litellm_next(j);
}

/* The key must not work before it has its budget and limit. */
static void create(struct litellm_job *j)
{
    struct proto_key_create *k = LITELLM_COMMAND(j, key_create);
    k->team = j->team;
    k->public = proto_str_of(j->public_part);
    k->secret = j->cred;
    k->label = litellm_value(j, LITELLM_key_alias)->text;
    k->expires_us = expiry(j);
    k->models.n = j->request.n_models;
    memcpy(k->models.e, j->request.models, sizeof k->models.e);
    k->blocked = litellm_value(j, LITELLM_blocked)->number == 1 ||
                 memcmp(&j->terms, &j->it.terms, sizeof j->terms) != 0 || litellm_has_by_model(j);
    j->it.row.blocked = k->blocked;
    litellm_submit(j, litellm_next);
}

static void open_key(struct litellm_job *j)
{
    *LITELLM_COMMAND(j, key_set) = (struct proto_key_set){
        .key = j->it.row.subject, .given = LITELLM_GIVEN(key_set, blocked), .blocked = false};
    litellm_submit_if(j, j->it.row.blocked && litellm_value(j, LITELLM_blocked)->number != 1);
}

/* ---- update, block, regenerate ---- */

static void set(struct litellm_job *j)
{
    struct proto_key_set *k = LITELLM_COMMAND(j, key_set);
    k->key = j->it.row.subject;
    k->label = litellm_value(j, LITELLM_key_alias)->text;
    k->expires_us = expiry(j);
    k->models.n = j->request.n_models;
    memcpy(k->models.e, j->request.models, sizeof k->models.e);
    k->team = j->team;
    k->blocked = litellm_value(j, LITELLM_blocked)->number == 1;
    k->given =
        (litellm_value(j, LITELLM_key_alias)->given ? LITELLM_GIVEN(key_set, label) : 0) |
        (litellm_value(j, LITELLM_duration)->given ? LITELLM_GIVEN(key_set, expires_us) : 0) |
        (litellm_value(j, LITELLM_models)->json != NULL ? LITELLM_GIVEN(key_set, models) : 0) |
        (litellm_value(j, LITELLM_team_id)->given ? LITELLM_GIVEN(key_set, team) : 0) |
        (litellm_value(j, LITELLM_blocked)->number != LITELLM_NONE ? LITELLM_GIVEN(key_set, blocked)
                                                                   : 0);
    litellm_submit_if(j, k->given != 0);
}

static void answer_update(struct litellm_job *j)
{
    yyjson_mut_val *key = litellm_write_it(j);
    yyjson_mut_obj_add_str(j->call->doc, key, "key", litellm_value(j, LITELLM_key)->text.p);
    litellm_answer(j, key);
}

static void choose_new_text(struct litellm_job *j)
{
    yyjson_mut_obj_remove_key(j->it.note, "key_name"); /* it has the end of the old text */
    const struct proto_str id = j->it.row.id; /* a later import of its dump must know the key */
    if (id.n > 0 && yyjson_mut_obj_get(j->it.note, "first_id") == NULL)
        yyjson_mut_obj_add_strncpy(j->call->doc, j->it.note, "first_id", id.p, id.n);
    if (litellm_value(j, LITELLM_grace_period)->number > PROTO_OVERLAP_MAX_S * INT64_C(1000000))
        litellm_fail(j, 400, LITELLM_grace_period, ": at most %dd", PROTO_OVERLAP_MAX_S / 86400);
    else if (choose_text(j, LITELLM_new_key))
        litellm_next(j);
}

/* The new secret of an expired key would not work either. */
static void check_expiry(struct litellm_job *j)
{
    const bool has_expired = j->it.row.expires_us != 0 && j->it.row.expires_us <= base_wall_us();
    litellm_require(j, !has_expired || litellm_value(j, LITELLM_duration)->given, 400,
                    LITELLM_duration, " is missing: the key has expired");
}

/* The note gets its new id after this. If that fails, the old token still finds the key. */
static void rotate(struct litellm_job *j)
{
    const int64_t grace_us = litellm_value(j, LITELLM_grace_period)->number;
    *LITELLM_COMMAND(j, key_rotate) =
        (struct proto_key_rotate){.key = j->it.row.subject,
                                  .public = proto_str_of(j->public_part),
                                  .secret = j->cred,
                                  .overlap_s = grace_us > 0 ? (uint32_t)(grace_us / 1000000) : 0};
    j->note.id = proto_str_of(j->id);
    litellm_submit(j, litellm_next);
}

/* ---- delete ---- */

static yyjson_mut_val *to_delete(const struct litellm_job *j)
{
    yyjson_mut_val *keys = litellm_value(j, LITELLM_keys)->json;
    return yyjson_mut_arr_size(keys) > 0 ? keys : litellm_value(j, LITELLM_key_aliases)->json;
}

static void each_to_delete(struct litellm_job *j)
{
    const size_t keys = yyjson_mut_arr_size(litellm_value(j, LITELLM_keys)->json);
    const size_t aliases = yyjson_mut_arr_size(litellm_value(j, LITELLM_key_aliases)->json);
    if ((keys > 0) == (aliases > 0))
        litellm_fail(j, 400, LITELLM_keys, " or key_aliases is needed, but not both");
    else
        litellm_each(j, to_delete(j));
}

static void collect_alias(struct litellm_job *j, const struct proto_note_row *row)
{
    if (proto_str_eq(row->name, admin_text(j->item))) {
        litellm_collect(j, row);
        j->rows++;
    }
}

/* Labels in Holdfast need not be unique: many members call a key "laptop". */
static void check_one_alias(struct litellm_job *j)
{
    if (j->rows == 1)
        litellm_next(j);
    else if (j->rows == 0)
        litellm_fail(j, 404, LITELLM_key_aliases, ": no key has '%s'", yyjson_mut_get_str(j->item));
    else
        litellm_fail(j, 409, LITELLM_key_aliases, ": %zu keys have '%s'; name them by their tokens",
                     j->rows, yyjson_mut_get_str(j->item));
}

static void collect_key(struct litellm_job *j)
{
    litellm_collect(j, &j->it.row);
    check_found(j);
}

static void find_to_delete(struct litellm_job *j)
{
    j->rows = 0;
    if (to_delete(j) == litellm_value(j, LITELLM_keys)->json)
        litellm_find_key(j, admin_text(j->item), collect_key);
    else
        litellm_scan(j, PROTO_NOTE_key, collect_alias, check_one_alias);
}

static void answer_deleted(struct litellm_job *j)
{
    litellm_answer_as(j, "deleted_keys", yyjson_mut_val_mut_copy(j->call->doc, to_delete(j)));
}

#define SETTINGS                                                                                   \
    (LITELLM_TERMS | LITELLM_HAS(spend) | LITELLM_HAS(key_alias) | LITELLM_HAS(duration) |         \
     LITELLM_HAS(models) | LITELLM_HAS(team_id) | LITELLM_HAS(user_id) | LITELLM_HAS(budget_id) |  \
     LITELLM_HAS(metadata) | LITELLM_HAS(tags) | LITELLM_HAS(blocked) |                            \
     LITELLM_HAS(model_max_budget) | LITELLM_HAS(model_rpm_limit) | LITELLM_HAS(model_tpm_limit))

const struct litellm_route litellm_key_routes[] = {
    {"/key/generate", "POST", 0, SETTINGS | LITELLM_HAS(key),
     LITELLM_STEPS(litellm_find_team, litellm_find_template, begin, litellm_prepare, check_alias,
                   litellm_name_models, create, LITELLM_PUT_TERMS, litellm_put_by_model,
                   litellm_put_note, open_key, litellm_read_again, answer_with_text)},
    {"/key/update", "POST", LITELLM_HAS(key), SETTINGS,
     LITELLM_STEPS(litellm_find_team, litellm_find_template, litellm_need_key, find_former,
                   litellm_prepare, check_alias, litellm_name_models, LITELLM_PUT_TERMS,
                   litellm_put_by_model, set, litellm_put_note, litellm_read_again, answer_update)},
    {LITELLM_REGENERATE, "POST", LITELLM_HAS(key),
     SETTINGS | LITELLM_HAS(new_key) | LITELLM_HAS(grace_period),
     LITELLM_STEPS(litellm_find_team, litellm_find_template, litellm_need_key, check_expiry,
                   find_former, choose_new_text, litellm_prepare, check_alias, litellm_name_models,
                   LITELLM_PUT_TERMS, litellm_put_by_model, set, rotate, litellm_put_note,
                   litellm_read_again, answer_with_text)},
    {"/key/block", "POST", LITELLM_HAS(key), 0,
     LITELLM_STEPS(litellm_need_key, litellm_want_blocked, set, litellm_read_again,
                   litellm_answer_it)},
    {"/key/unblock", "POST", LITELLM_HAS(key), 0,
     LITELLM_STEPS(litellm_need_key, litellm_want_unblocked, set, litellm_read_again,
                   litellm_answer_it)},
    {"/key/delete", "POST", 0, LITELLM_HAS(keys) | LITELLM_HAS(key_aliases),
     LITELLM_STEPS(each_to_delete, find_to_delete, litellm_repeat, litellm_revoke_found,
                   answer_deleted)},
    {0}};
