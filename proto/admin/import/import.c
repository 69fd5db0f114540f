/* SPDX-License-Identifier: Apache-2.0
 * The verdicts before sending only foresee what the ledger will decide. It checks each command again.
 */
#include "proto/admin/import/import.h"

#include "proto/admin/advice/undelivered.h"
#include "proto/admin/nouns.h"
#include "proto/admin/person.h"
#include "proto/admin/refusal.h"
#include "proto/admin/task/task.h"
#include "proto/base/clock.h"
#include "proto/base/format.h"
#include "proto/secret/address.h"
#include "proto/text/plain.h"

#include <stdio.h>
#include <stdlib.h>
#include <utf8proc.h>

struct admin_import {
    struct admin_reader *reader;
    yyjson_mut_val *rows, *columns;
    yyjson_mut_val *teams; /* [[name, folded name, number], ...] */
    unsigned asked;        /* how many of the queries before the first row were asked */
    yyjson_mut_arr_iter iterator;
    yyjson_mut_val *row; /* the row that is being checked or sent */
    uint32_t team[ADMIN_SHEET_ROWS_MAX];
    bool set_aside[ADMIN_SHEET_ROWS_MAX]; /* the file itself says to skip the row */
    bool job_titles;                      /* most cells of the role column are no roles */
    bool has_flags;                       /* the file has a column such as `lead` */
    uint8_t gives;                        /* the highest role that the sender may give */
    bool operator, stale;                 /* the sender is the operator; has an old session */
    uint32_t left;                        /* invitations that the org may still send today */
    struct proto_courier_row courier;
    bool silent; /* the ledger did not answer a command */
};

/* ---- the request ---- */

static const struct admin_field fields[] = {
    ADMIN_ASIDE("email_column", TEXT, "the column of the addresses: its name or number"),
    ADMIN_ASIDE("role_column", TEXT, "the name or number of the role column, or none"),
    ADMIN_ASIDE("team_column", TEXT, "the name or number of the team column, or none"),
    ADMIN_ASIDE("status_column", TEXT,
                "use only this column to detect people who have left, or none"),
    ADMIN_ASIDE("csv", LINES, "the text of the file", .must = true),
    ADMIN_ASIDE("send", FLAG, "sends the invitations"),
    {0}};

static bool read_sheet(struct admin_reader *r, void *body)
{
    struct admin_sheet sheet = {.now_us = base_wall_us(), .why = "expected a text"};
    (void)body;
    for (unsigned c = 0; c < ADMIN_SHEET_COLUMNS; c++) {
        yyjson_mut_val *chosen = admin_member(r, fields[c].name);
        if (chosen && (!yyjson_mut_is_str(chosen) || yyjson_mut_get_len(chosen) == 0))
            return admin_refuse(r, fields[c].name, ": expected a text that is not empty");
        sheet.chosen[c] = yyjson_mut_get_str(chosen);
    }
    yyjson_mut_val *csv = admin_member(r, "csv");
    yyjson_mut_val *rows =
        yyjson_mut_is_str(csv) ? admin_sheet_read(r->doc, admin_text(csv), &sheet) : NULL;
    if (!rows && sheet.needs_email_column && r->options)
        return admin_refuse(r, "csv", ": %s with --email-column", sheet.why);
    if (!rows)
        return admin_refuse(r, "csv", ": %s", sheet.why);
    return yyjson_mut_obj_put(r->object, yyjson_mut_str(r->doc, "csv"), rows) &&
           yyjson_mut_obj_add_val(r->doc, r->object, "columns", sheet.columns) &&
           yyjson_mut_obj_add_bool(r->doc, r->object, "has_flags", sheet.has_flags) &&
           admin_needs_vault(r, "csv");
}

static const char *cell(yyjson_mut_val *row, const char *name)
{
    return admin_text_of(row, name).p;
}

static bool has_job_titles(yyjson_mut_val *rows)
{
    size_t roles = 0, others = 0;
    JSON_EACH (row, rows) {
        const struct proto_str typed = proto_str_of(cell(row, "role"));
        const bool known = proto_plain_word(ADMIN_USER_ROLES, typed).n > 0;
        roles += known;
        others += !known && typed.n > 0;
    }
    return others > roles;
}

/* ---- a row ---- */

static bool is(yyjson_mut_val *row, const char *verdict)
{
    return strcmp(cell(row, "verdict"), verdict) == 0;
}

static void set(struct admin_import *im, const char *name, struct proto_str text)
{
    admin_put_text(im->reader->doc, im->row, name, text);
}

/* Returns false. */
__attribute__((format(printf, 3, 4))) static bool judge(struct admin_import *im,
                                                        const char *verdict, const char *why, ...)
{
    char text[ADMIN_WHY_MAX];
    BASE_FORMAT(text, sizeof text, why);
    set(im, "verdict", proto_str_of(verdict));
    set(im, "why", proto_str_of(text));
    return false;
}

static uint32_t *team_of_row(struct admin_import *im)
{
    return &im->team[im->iterator.idx - 1];
}

/* ---- what the file alone shows. Each gives its cell the proper spelling; false: it has judged ---- */

/* For a cell whose column may mean something else. Returns false. */
static bool doubt_column(struct admin_import *im, const char *column, const char *why)
{
    const char *name = cell(im->columns, column);
    if (name[0] == '\0')
        return judge(im, "refuse", "%s", why);
    return judge(im, "refuse",
                 "%s. If '%s' means something else, choose another %s column, or none", why, name,
                 column);
}

static bool check_active(struct admin_import *im)
{
    yyjson_mut_val *why = yyjson_mut_obj_remove_key(im->row, "why");
    im->set_aside[im->iterator.idx - 1] = why != NULL;
    return !why || judge(im, "skip", "%s", admin_text(why).p);
}

static bool check_address(struct admin_import *im)
{
    char address[PROTO_ADDRESS_MAX + 1];
    const char *why = address_read(proto_str_of(cell(im->row, "email")), address);
    if (why)
        return judge(im, "refuse", "%s", why);
    set(im, "email", proto_str_of(address));
    return true;
}

static bool check_role(struct admin_import *im)
{
    const char *typed = cell(im->row, "role");
    const struct proto_str word =
        proto_plain_word(ADMIN_USER_ROLES, proto_str_of(typed[0] != '\0' ? typed : "member"));
    uint8_t role = 1;
    if (word.n == 0)
        return doubt_column(im, "role", "no such role: expected owner, admin, member or viewer");
    while (!proto_str_eq(word, proto_str_of(proto_role_name(role))))
        role++;
    set(im, "role", word);
    if (im->job_titles && proto_role_rank(role) >= proto_role_rank(PROTO_ROLE_admin))
        return judge(im, "refuse",
                     "most cells of '%s' are no roles, so this may be a job title. Choose the role "
                     "column, or none",
                     cell(im->columns, "role"));
    if (proto_role_rank(role) > proto_role_rank(im->gives))
        return judge(im, "refuse", "the highest role that you may give is %s",
                     proto_role_name(im->gives));
    if (im->stale && proto_role_rank(role) >= proto_role_rank(PROTO_ROLE_admin))
        return judge(im, "refuse", "sign in again to give this role: it needs a fresh session");
    return true;
}

/* The same for all letter cases, and for both ways to write an accent. */
static const char *folded(struct admin_import *im, struct proto_str name)
{
    char ended[2 * PROTO_NAME_MAX];
    (void)snprintf(ended, sizeof ended, "%.*s", (int)name.n, name.p);
    uint8_t *text = utf8proc_NFKC_Casefold((const uint8_t *)ended);
    const char *kept = admin_text(yyjson_mut_strcpy(im->reader->doc, (char *)text)).p;
    free(text);
    return kept;
}

/* Letter case counts only if several teams have the name. */
static bool check_team(struct admin_import *im)
{
    const char *typed = cell(im->row, "team");
    yyjson_mut_val *found[2] = {NULL, NULL};
    unsigned hits[2] = {0, 0}; /* in another case; exact */
    if (typed[0] == '\0')
        return true;
    const char *wanted = folded(im, proto_str_of(typed));
    JSON_EACH (team, im->teams) {
        if (!yyjson_mut_equals_str(yyjson_mut_arr_get(team, 1), wanted))
            continue;
        const bool exact = yyjson_mut_equals_str(yyjson_mut_arr_get_first(team), typed);
        found[exact] = team;
        hits[exact]++;
    }
    const bool exact = hits[1] > 0;
    if (hits[exact] == 0) {
        set(im, "cause", proto_str_of("team_unknown"));
        return doubt_column(im, "team", "no such team: make it first, or leave the cell empty");
    }
    if (hits[exact] > 1)
        return judge(im, "refuse", "several teams have this name");
    set(im, "team", admin_text(yyjson_mut_arr_get_first(found[exact])));
    *team_of_row(im) = (uint32_t)yyjson_mut_get_uint(yyjson_mut_arr_get_last(found[exact]));
    return true;
}

static bool same(yyjson_mut_val *a, yyjson_mut_val *b, const char *name)
{
    return strcmp(cell(a, name), cell(b, name)) == 0;
}

static bool check_first(struct admin_import *im)
{
    yyjson_mut_arr_iter all = yyjson_mut_arr_iter_with(im->rows);
    for (yyjson_mut_val *other; (other = yyjson_mut_arr_iter_next(&all)) != im->row;) {
        if (!same(other, im->row, "email") || is(other, "refuse") || im->set_aside[all.idx - 1])
            continue;
        const bool alike = same(other, im->row, "role") && same(other, im->row, "team");
        return judge(im, alike ? "skip" : "refuse", "line %u has this address, too%s",
                     (unsigned)yyjson_mut_get_uint(yyjson_mut_obj_get(other, "line")),
                     alike ? "" : ", with another role or team");
    }
    return true;
}

/* ---- what the ledger knows ---- */

static void see_team(struct admin_import *im, const struct proto_team_row *t)
{
    yyjson_mut_doc *doc = im->reader->doc;
    const struct proto_str name = proto_plain_trim(t->name);
    if (t->deleted || name.n == 0)
        return;
    yyjson_mut_val *team = yyjson_mut_arr_add_arr(doc, im->teams);
    yyjson_mut_arr_add_strncpy(doc, team, name.p, name.n);
    yyjson_mut_arr_add_str(doc, team, folded(im, name));
    yyjson_mut_arr_add_uint(doc, team, t->team);
}

static bool see_row(struct admin_task *t, const union admin_row *row)
{
    struct admin_import *im = t->own;
    const unsigned kind = t->query.head.kind;
    if (kind == PROTO_QUERY_whoami) {
        im->gives = row->whoami.gives;
        im->operator= row->whoami.operator;
        im->stale = row->whoami.fresh_us != 0 && row->whoami.fresh_us <= base_wall_us();
    } else if (kind == PROTO_QUERY_people) {
        im->left = im->operator? UINT32_MAX : row->people.invites_left;
    } else if (kind == PROTO_QUERY_teams) {
        see_team(im, &row->teams);
    } else if (kind == PROTO_QUERY_courier) {
        im->courier = row->courier;
    } else if (kind == PROTO_QUERY_members && !row->members.removed) {
        judge(im, "skip", "is a member already, as %s", proto_role_name(row->members.role));
    } else if (kind == PROTO_QUERY_invites && im->row && !row->invites.ended) {
        judge(im, "skip", "has a pending invitation, as %s%s", proto_role_name(row->invites.role),
              row->invites.mail == PROTO_MAIL_failed ? "; its mail has failed" : "");
    }
    return true;
}

/* ---- sending ---- */

/* As `member invite --keep`. */
static bool make_command(struct admin_task *t, struct admin_import *im)
{
    static const struct admin_operation invite = {.fields = admin_invite_make,
                                                  .complete = admin_invite_complete};
    struct admin_reader *r = im->reader;
    yyjson_mut_val *request = yyjson_mut_obj(r->doc);
    yyjson_mut_obj_add_str(r->doc, request, "email", cell(im->row, "email"));
    yyjson_mut_obj_add_str(r->doc, request, "role", cell(im->row, "role"));
    yyjson_mut_obj_add_true(r->doc, request, "keep");
    if (*team_of_row(im) != 0)
        yyjson_mut_obj_add_uint(r->doc, request, "team", *team_of_row(im));
    t->new_id(&t->command->head.id);
    t->command->body.invite_make = (struct proto_invite_make){0};
    return admin_read(r, &invite, r->doc, request, &t->command->body) ||
           judge(im, "refuse", "%s%s", r->member, r->why);
}

static admin_stage send_row, check_row;

static void see_result(struct admin_task *t, const struct proto_result *result)
{
    static const struct admin_cause unknown;
    char why[ADMIN_WHY_MAX];
    struct admin_import *im = t->own;
    t->then = send_row;
    im->silent = !result;
    if (!result) {
        judge(im, "refuse", "the ledger did not answer, so it may be invited. Send the file again");
    } else if (result->code == PROTO_OK) {
        judge(im, "invited", "%s", "");
        if (im->reader->link.n > 0)
            set(im, "link", im->reader->link);
    } else {
        const bool needless =
            result->code == PROTO_ALREADY_MEMBER || result->code == PROTO_INVITE_PENDING;
        admin_refusal(t->command, result, &unknown, "", why);
        judge(im, needless ? "skip" : "refuse", "%s", why);
    }
}

/* ---- the stages, from the last to the first ---- */

static void sum_up(struct admin_task *t)
{
    const struct admin_import *im = t->own;
    static const char *const verdicts[] = {"invite", "invited", "skip", "refuse"};
    yyjson_mut_doc *doc = im->reader->doc;
    yyjson_mut_obj_add_val(doc, t->out, "rows", im->rows);
    yyjson_mut_obj_add_val(doc, t->out, "columns", im->columns);
    yyjson_mut_val *counts = yyjson_mut_obj_add_obj(doc, t->out, "counts");
    static const struct admin_notice no_flags = {
        .kind = ADMIN_NOTE,
        .for_command =
            ". Use 'member invite --update --email ADDRESS' with --lead yes or --finance yes"};
    for (unsigned v = 0; v < sizeof verdicts / sizeof *verdicts; v++) {
        size_t count = 0;
        JSON_EACH (row, im->rows)
            count += is(row, verdicts[v]);
        yyjson_mut_obj_add_uint(doc, counts, verdicts[v], count);
    }
    admin_tell_unmailed(doc, t->out, &im->courier, im->reader->shows_links);
    if (im->has_flags)
        admin_notify(doc, t->out, &no_flags,
                     "columns for lead or finance are ignored, because an import grants no flags");
}

static void send_row(struct admin_task *t)
{
    struct admin_import *im = t->own;
    t->takes_failures = true;
    im->row = yyjson_mut_arr_iter_next(&im->iterator);
    t->then = im->row ? send_row : sum_up;
    if (is(im->row, "invite") && im->silent)
        judge(im, "refuse", "not sent, because the ledger did not answer. Send the file again");
    else if (is(im->row, "invite") && make_command(t, im))
        admin_task_send(t, see_result);
}

static void ask_about(struct admin_task *t, uint8_t kind, const char *address, admin_stage *then)
{
    struct proto_query q = {.head.kind = kind};
    (void)admin_address_id(&t->reader, "csv", proto_str_of(address), &q.head.name);
    admin_task_ask(t, &q, see_row, then);
}

static void check_quota(struct admin_task *t)
{
    struct admin_import *im = t->own;
    t->then = check_row;
    if (is(im->row, "invite") && im->left == 0)
        judge(im, "refuse", "the organisation has no invitations left today (UTC)");
    else if (is(im->row, "invite"))
        im->left--;
}

static void check_pending(struct admin_task *t)
{
    const struct admin_import *im = t->own;
    t->then = check_row;
    if (is(im->row, "invite"))
        ask_about(t, PROTO_QUERY_invites, cell(im->row, "email"), check_quota);
}

static void check_row(struct admin_task *t)
{
    struct admin_import *im = t->own;
    t->then = check_row;
    im->row = yyjson_mut_arr_iter_next(&im->iterator);
    if (!im->row) {
        im->iterator = yyjson_mut_arr_iter_with(im->rows);
        t->then = admin_is_true(t->reader.object, "send") ? send_row : sum_up;
    } else if (check_active(im) && check_address(im) && check_role(im) && check_team(im) &&
               check_first(im)) {
        judge(im, "invite", "%s", "");
        ask_about(t, PROTO_QUERY_members, cell(im->row, "email"), check_pending);
    }
}

static void ask_first(struct admin_task *t)
{
    static const uint8_t kinds[] = {PROTO_QUERY_whoami, PROTO_QUERY_people, PROTO_QUERY_teams,
                                    PROTO_QUERY_courier};
    struct admin_import *im = t->own;
    const struct proto_query q = {.head.kind = kinds[im->asked++]};
    admin_task_ask(t, &q, see_row, im->asked < sizeof kinds ? ask_first : check_row);
}

static void begin(struct admin_task *t)
{
    struct admin_reader *r = &t->reader;
    struct admin_import *im = t->own = calloc(1, sizeof *im);
    t->release = free;
    if (!im) {
        admin_task_fail(t, 503, "unavailable", "out of memory");
        return;
    }
    im->reader = r;
    im->rows = yyjson_mut_obj_remove_key(r->object, "csv");
    im->columns = yyjson_mut_obj_remove_key(r->object, "columns");
    im->has_flags = yyjson_mut_get_bool(yyjson_mut_obj_remove_key(r->object, "has_flags"));
    im->teams = yyjson_mut_arr(r->doc);
    im->iterator = yyjson_mut_arr_iter_with(im->rows);
    im->job_titles = yyjson_mut_obj_get(im->columns, "role") && !admin_member(r, "role_column") &&
                     has_job_titles(im->rows);
    /* The ledger refuses this query to everybody who may not invite. */
    ask_about(t, PROTO_QUERY_invites, "nobody@example.com", ask_first);
}

const struct admin_operation admin_member_import = {"import",
                                                    "Invites the people listed in a CSV file.",
                                                    .command = PROTO_CMD_invite_make,
                                                    .fields = fields,
                                                    .complete = read_sheet,
                                                    .run = begin};
