/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/guard_config.h"

#include "proto/message/edge_settings.h"
#include "proto/text/printed.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#define WORD "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-"
#define BETWEEN ", \t"

static void read_text(struct base_conf *conf, const char *section, const char *key, char *out)
{
    const char *text = base_conf_get(conf, section, key);
    snprintf(out, EDGE_MODERATOR_TEXT, "%s", text != NULL ? text : ""); /* lines are shorter */
}

/* Presidio's entities have capital letters, and it passes over a name that it does not know. */
static void put_entities(struct proto_text *t, const char *list)
{
    const char *before = ",\"entities\":[\"";
    while (*(list += strspn(list, BETWEEN)) != '\0') {
        proto_text_put(t, before);
        for (; *list != '\0' && strchr(BETWEEN, *list) == NULL; list++)
            proto_text_raw(t, &(char){(char)toupper((unsigned char)*list)}, 1);
        before = "\",\"";
    }
    proto_text_put(t, "\"]");
}

static int read_presidio(struct edge_moderator *m, struct base_conf *conf, const char *section,
                         char *error)
{
    const char *language = base_conf_get(conf, section, "language"),
               *entities = base_conf_get(conf, section, "entities"),
               *threshold = base_conf_given(conf, section, "score_threshold");
    struct proto_text t = proto_text_over(m->options, sizeof m->options);
    if (language != NULL && (*language == '\0' || language[strspn(language, WORD)] != '\0'))
        return base_conf_fail(conf, section, "language", error, "expected one language, as en");
    proto_text_put(&t, ",\"language\":");
    proto_text_json(&t, proto_str_of(language != NULL ? language : "en"));
    if (threshold != NULL) {
        char *end;
        const double score = strtod(threshold, &end);
        if (end == threshold || *end != '\0' || !(score >= 0 && score <= 1))
            return base_conf_fail(conf, section, "score_threshold", error,
                                  "expected a number from 0 to 1, as 0.5");
        proto_text_printf(&t, ",\"score_threshold\":%g", score);
    }
    if (entities != NULL && (entities[strspn(entities, BETWEEN)] == '\0' ||
                             entities[strspn(entities, WORD BETWEEN)] != '\0'))
        return base_conf_fail(conf, section, "entities", error,
                              "expected names without quotes, as PERSON, LOCATION");
    if (entities != NULL)
        put_entities(&t, entities);
    return t.full ? base_conf_fail(conf, section, "entities", error,
                                   "too long: the limit is %d bytes as JSON", EDGE_MODERATOR_TEXT)
                  : 0;
}

static int read_kind(struct edge_moderator *m, struct base_conf *conf, const char *section,
                     char *error)
{
    const char *kind = base_conf_get(conf, section, "kind");
    if (kind != NULL && strcasecmp(kind, "presidio") == 0) {
        m->kind = EDGE_MODERATOR_PRESIDIO;
        return read_presidio(m, conf, section, error);
    }
    if (kind != NULL && strcasecmp(kind, "chat") == 0) {
        m->kind = EDGE_MODERATOR_CHAT;
        read_text(conf, section, "instructions", m->instructions);
    } else if (kind != NULL && strcasecmp(kind, "moderations") != 0) {
        return base_conf_fail(conf, section, "kind", error,
                              "expected moderations, chat or presidio");
    }
    read_text(conf, section, "model", m->model);
    return 0;
}

static void set_mark(struct edge_moderator *m)
{
    const char *const texts[] = {m->provider.name, m->provider.server.base_url, m->model,
                                 m->instructions, m->options};
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, &m->kind, sizeof m->kind);
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        proto_sha256_add(&h, texts[i], strlen(texts[i]) + 1);
    proto_sha256_out(&h, &m->mark);
}

/* The marks of several sections are added up, so that their order does not matter. */
static uint64_t mark_of(const char *const *texts, size_t n)
{
    struct proto_sha256 h;
    proto_sha256_init(&h);
    for (size_t i = 0; i < n; i++)
        proto_sha256_add(&h, texts[i], strlen(texts[i]) + 1);
    return proto_edge_setting_mark(&h);
}

/* Each edge may reach a moderator at its own address. The first moderator is the default. */
static void add_moderator_mark(struct edge_guard_config *c, const struct edge_moderator *m)
{
    const char kind[] = {(char)('0' + m->kind), '\0'};
    const char *const texts[] = {
        m->provider.name, kind, m->model, m->instructions, m->options, c->moderators[0].provider.name};
    c->moderators_mark += mark_of(texts, sizeof texts / sizeof *texts);
}

static int read_moderator(struct edge_guard_config *c, struct base_conf *conf, const char *section,
                          const char *name, char *error)
{
    if (c->n_moderators == EDGE_MODERATORS_MAX)
        return base_conf_fail(conf, section, "", error, "more than %d moderators",
                              EDGE_MODERATORS_MAX);
    struct edge_moderator *m = &c->moderators[c->n_moderators++];
    int rc = read_kind(m, conf, section, error);
    if (rc == 0)
        rc = edge_provider_read(&m->provider, conf, section, name, error);
    if (rc == 0) {
        set_mark(m);
        add_moderator_mark(c, m);
    }
    int64_t *timeout_ms = &m->provider.server.request_timeout_ms;
    *timeout_ms = 2000;
    /* Six questions in a row must fit the margin by which a hold outlives its call. */
    return rc < 0 ? rc : base_conf_int(conf, section, "timeout_ms", 1, 8000, timeout_ms, error);
}

static int read_patterns(struct edge_guard_config *c, struct base_conf *conf, char *error)
{
    struct edge_scan_pattern patterns[EDGE_PATTERNS_MAX];
    char why[EDGE_SCAN_ERROR_MAX];
    const char *section, *sections[EDGE_PATTERNS_MAX];
    size_t n = 0;
    for (unsigned i = 0; (section = base_conf_section(conf, i)) != NULL; i++) {
        const char *name = base_conf_name(section, "pattern");
        if (name == NULL)
            continue;
        if (n == EDGE_PATTERNS_MAX)
            return base_conf_fail(conf, section, "", error, "more than %d patterns",
                                  EDGE_PATTERNS_MAX);
        sections[n] = section;
        patterns[n].name = name;
        if (base_conf_need(conf, section, "expression", &patterns[n].expression, error) < 0)
            return -EINVAL;
        c->patterns_mark += mark_of((const char *const[]){name, patterns[n++].expression}, 2);
    }
    if (n == 0 || (c->patterns = edge_scan_patterns_new(patterns, n, why)) != NULL)
        return 0;
    for (size_t i = 0; i < n; i++) { /* `why` begins with "pattern NAME: " */
        const size_t size = strlen(sections[i]);
        if (strncmp(why, sections[i], size) == 0 && why[size] == ':')
            return base_conf_fail(conf, sections[i], "expression", error, "%s", why);
    }
    snprintf(error, BASE_CONF_ERROR, "%s: %s", base_conf_path(conf), why);
    return -EINVAL;
}

int edge_guard_config_read(struct edge_guard_config *c, struct base_conf *conf,
                           char error[BASE_CONF_ERROR])
{
    const char *section, *name;
    int rc = read_patterns(c, conf, error);
    for (unsigned i = 0; rc == 0 && (section = base_conf_section(conf, i)) != NULL; i++)
        if ((name = base_conf_name(section, "moderator")) != NULL)
            rc = read_moderator(c, conf, section, name, error);
    return rc;
}

void edge_guard_config_close(struct edge_guard_config *c)
{
    for (unsigned i = 0; i < c->n_moderators; i++)
        edge_provider_close(&c->moderators[i].provider);
    edge_scan_list_free(c->patterns);
}

const struct edge_moderator *edge_moderator_find(const struct edge_guard_config *c,
                                                 struct proto_str name)
{
    for (unsigned i = 0; i < c->n_moderators; i++)
        if (name.n == 0 || proto_str_eq(name, proto_str_of(c->moderators[i].provider.name)))
            return &c->moderators[i];
    return NULL;
}
