/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/conf.h"

#include "proto/base/credentials.h"
#include "proto/base/log.h"
#include "proto/base/str.h"
#include "proto/base/typed.h"

#include <errno.h>
#include <fnmatch.h>
#include <ini.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct entry {
    char *section, *key;
    char *written, *plain; /* the value; plain: without quotes and # comment */
    int line;
    bool quoted, commented; /* what plain has lost */
    bool verbatim;          /* `written` counts */
    bool known;
};

struct base_conf {
    base_conf_listener *listener; /* of warnings; NULL: base_conf_tell */
    void *listener_arg;
    char *path;
    struct entry *entries;
    unsigned n, cap;
    bool allows_secrets;
    /* while loading */
    int failed;       /* a negative code */
    const char *rest; /* of the text */
    int line;
    bool too_long;                    /* that line, at which reading has stopped */
    char section[BASE_CONF_LINE_MAX]; /* the one that is being read */
    char key[BASE_CONF_LINE_MAX];     /* of that line, if hide_colons has changed it */
};

static bool warns_in_log;

static int no_memory(char error[BASE_CONF_ERROR])
{
    snprintf(error, BASE_CONF_ERROR, "out of memory");
    return -ENOMEM;
}

static struct entry *find(const struct base_conf *c, const char *section, const char *key)
{
    for (unsigned i = 0; i < c->n; i++)
        if (strcmp(c->entries[i].section, section) == 0 && strcmp(c->entries[i].key, key) == 0)
            return &c->entries[i];
    return NULL;
}

/* ---- loading ---- */

static char *trimmed_copy(const char *p, size_t n)
{
    base_typed_trim(&p, &n);
    return strndup(p, n);
}

/* As base_typed_unquote, but "a", "b" is not one quoted text. */
static bool unquote(const char **p, size_t *n)
{
    const char *inner = *p;
    size_t size = *n;
    base_typed_trim(&inner, &size);
    const char *open = inner;
    if (!base_typed_unquote(&inner, &size) || memmem(inner, size, open, (size_t)(inner - open)))
        return false;
    *p = inner;
    *n = size;
    return true;
}

/* Where the first # comment at or behind `at` begins; else the end. */
static size_t comment_from(const char *v, size_t at)
{
    while (v[at] && !(v[at] == '#' && (at == 0 || v[at - 1] == ' ' || v[at - 1] == '\t')))
        at++;
    return at;
}

/* A # between quotes begins no comment. */
static void make_plain(struct entry *e)
{
    const char *p = e->written;
    size_t end = comment_from(p, 0), n = end;
    for (size_t at = end;; at = comment_from(p, at + 1)) {
        size_t size = at;
        e->quoted = unquote(&p, &size);
        if (e->quoted) {
            end = at;
            n = size;
        }
        if (e->quoted || !p[at])
            break;
    }
    e->commented = e->written[end] != '\0';
    e->plain = trimmed_copy(p, n);
}

/* 0: it failed. */
static int add_entry(struct base_conf *c, const char *name, const char *value)
{
    if (c->n == c->cap) {
        unsigned cap = c->cap ? c->cap * 2 : 32;
        struct entry *p = realloc(c->entries, cap * sizeof *p);
        if (!p) {
            c->failed = -ENOMEM;
            return 0;
        }
        c->entries = p;
        c->cap = cap;
    }
    struct entry *e = &c->entries[c->n];
    *e = (struct entry){.section = strdup(c->section),
                        .key = trimmed_copy(name, strlen(name)),
                        .written = trimmed_copy(value, strlen(value)),
                        .line = c->line};
    c->n++;
    if (e->written)
        make_plain(e);
    const int rv = !e->section || !e->key || !e->plain ? -ENOMEM
                   : find(c, e->section, e->key) != e  ? -EINVAL
                                                       : 0;
    if (rv)
        c->failed = rv;
    return rv == 0;
}

static int on_key(void *user, const char *section, const char *name, const char *value)
{
    struct base_conf *c = user;
    (void)section; /* see note_section */
    return add_entry(c, c->key[0] ? c->key : name, value ? value : "");
}

/* inih cuts a section's name at 49 bytes, and does not report a section without keys. So the name is
 * read here. An entry with an empty key stands for the section's first line. */
static void note_section(struct base_conf *c, const char *line)
{
    if (*line != '[')
        return;
    snprintf(c->section, sizeof c->section, "%.*s", (int)strcspn(line + 1, "]"), line + 1);
    if (!find(c, c->section, "") && add_entry(c, "", ""))
        c->entries[c->n - 1].known = true;
}

/* inih ends a key at a colon, too. But in `team.NAME = VALUE`, the name may contain colons. */
static void hide_colons(struct base_conf *c, char *line)
{
    const size_t colon = strcspn(line, ":"), end = strcspn(line, "=;");
    c->key[0] = '\0';
    if (*line == '[' || colon >= end || line[end] != '=' || !memchr(line, '.', colon))
        return;
    if (line[end - 1] != ' ' && line[end - 1] != '\t') /* as in `team.lab: groups:CN=Lab` */
        return;
    snprintf(c->key, sizeof c->key, "%.*s", (int)end, line);
    memset(line, '_', end);
}

/* Gives inih whole lines without indentation. It would take the rest of a long line for another
 * line, and an indented line for a part of the value before it. */
static char *next_line(char *out, int room, void *stream)
{
    struct base_conf *c = stream;
    if (c->too_long || *c->rest == '\0')
        return NULL;
    const char *line = c->rest;
    size_t n = strcspn(line, "\n");
    c->rest += n + (line[n] == '\n');
    c->line++;
    base_typed_trim(&line, &n);
    if (*line == ';' || *line == '#')
        n = 0;
    c->too_long = n > BASE_CONF_LINE_MAX || n + 2 > (size_t)room;
    if (c->too_long)
        return NULL;
    memcpy(out, line, n);
    memcpy(out + n, "\n", 2);
    note_section(c, out);
    hide_colons(c, out);
    return out;
}

/* Writes `kind name` with one blank and no quotes. Returns whether it had quotes. */
static bool tidy_section(const char *section, char out[BASE_CONF_LINE_MAX])
{
    size_t n = strlen(section), kind = 0;
    base_typed_trim(&section, &n);
    while (kind < n && !base_typed_blank(section + kind, n - kind))
        kind++;
    const char *name = section + kind;
    n -= kind;
    const bool quoted = unquote(&name, &n);
    base_typed_trim(&name, &n);
    (void)snprintf(out, BASE_CONF_LINE_MAX, "%.*s%s%.*s", (int)kind, section, n ? " " : "", (int)n,
                   name);
    return quoted;
}

/* A section that would get the name of another one stays as it is. */
static void tidy_sections(struct base_conf *c)
{
    char *tidy = c->section;
    for (struct entry *head = c->entries; c->n > 0 && head < c->entries + c->n; head++) {
        if (head->key[0] != '\0')
            continue;
        const size_t n = strlen(head->section);
        if (base_typed_utf8(head->section, n) < n)
            base_conf_warn(c, head->section, "", "this line is not UTF-8: save the file as UTF-8");
        const bool quoted = tidy_section(head->section, tidy);
        if (strcmp(tidy, head->section) == 0)
            continue;
        if (find(c, tidy, "")) {
            base_conf_warn(c, head->section, "", "only blanks or quotes tell it from [%s]", tidy);
            continue;
        }
        if (quoted)
            base_conf_warn(c, head->section, "", "the quotes around the name are ignored");
        for (struct entry *e = c->entries + c->n - 1; e > head; e--)
            if (strcmp(e->section, head->section) == 0)
                memcpy(e->section, tidy, strlen(tidy) + 1); /* it is not longer */
        memcpy(head->section, tidy, strlen(tidy) + 1);
    }
}

static int check_file(const char *path, char error[BASE_CONF_ERROR])
{
    struct stat st;
    int rv = 0;
    if (stat(path, &st) != 0)
        rv = -errno;
    else if (!S_ISREG(st.st_mode))
        rv = -EINVAL;
    if (rv)
        snprintf(error, BASE_CONF_ERROR, "%s: %s", path,
                 rv == -EINVAL ? "not a regular file" : strerror(-rv));
    return rv;
}

static void allow_long_lines(void)
{
    ini_max_line = BASE_CONF_LINE_MAX + 3; /* Debian's build of inih has this variable */
}

int base_conf_load(struct base_conf **out, const char *path, char error[BASE_CONF_ERROR])
{
    int rv = check_file(path, error);
    if (rv)
        return rv;
    char why[BASE_TYPED_WHY];
    char *text = base_typed_read_loose(path, BASE_CONF_FILE_MAX, NULL, why);
    if (!text) {
        rv = errno == EILSEQ ? -EINVAL : -errno;
        snprintf(error, BASE_CONF_ERROR, "%s: %s", path, why);
        return rv;
    }
    rv = base_conf_parse(out, path, text, error);
    base_typed_free(text);
    return rv;
}

int base_conf_parse(struct base_conf **out, const char *path, const char *text,
                    char error[BASE_CONF_ERROR])
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    int rv = 0;
    struct base_conf *c = calloc(1, sizeof *c);
    if (!c || !(c->path = strdup(path))) {
        free(c);
        return no_memory(error);
    }
    c->rest = text;
    pthread_once(&once, allow_long_lines);
    int bad_line = ini_parse_stream(next_line, c, on_key, c);
    if (c->failed == -ENOMEM) {
        rv = no_memory(error);
    } else if (c->too_long) {
        rv = -EINVAL;
        snprintf(error, BASE_CONF_ERROR, "%s:%d: the line is too long: the limit is %d bytes", path,
                 c->line, BASE_CONF_LINE_MAX);
    } else if (bad_line != 0) {
        rv = -EINVAL;
        snprintf(error, BASE_CONF_ERROR, "%s:%d: %s", path, bad_line,
                 c->failed ? "the key occurs twice in its section"
                           : "neither a [section], a key = value, nor a comment");
    }
    if (rv)
        goto fail;
    tidy_sections(c);
    *out = c;
    return 0;
fail:
    base_conf_free(c);
    return rv;
}

void base_conf_allow_secrets(struct base_conf *c)
{
    c->allows_secrets = true;
}

bool base_conf_allows_secrets(const struct base_conf *c)
{
    return c->allows_secrets;
}

void base_conf_free(struct base_conf *c)
{
    if (!c)
        return;
    for (unsigned i = 0; i < c->n; i++) {
        free(c->entries[i].section);
        free(c->entries[i].key);
        base_typed_free(c->entries[i].written);
        base_typed_free(c->entries[i].plain);
    }
    free(c->entries);
    free(c->path);
    free(c);
}

/* ---- getting ---- */

const char *base_conf_path(const struct base_conf *c)
{
    return c->path;
}

const char *base_conf_section(const struct base_conf *c, unsigned i)
{
    for (unsigned k = 0; k < c->n; k++) {
        const bool first = k == 0 || c->entries[k].key[0] == '\0'; /* see note_section */
        if (first && i-- == 0)
            return c->entries[k].section;
    }
    return NULL;
}

bool base_conf_entry(const struct base_conf *c, unsigned i, struct base_conf_entry *out)
{
    if (i >= c->n)
        return false;
    const struct entry *e = &c->entries[i];
    *out = (struct base_conf_entry){e->section, e->key, e->written};
    return true;
}

const char *base_conf_name(const char *section, const char *kind)
{
    size_t n = strlen(kind);
    if (strncmp(section, kind, n) != 0 || section[n] != ' ')
        return NULL;
    const char *name = section + n;
    name += strspn(name, " \t");
    return *name ? name : NULL;
}

void base_conf_verbatim(struct base_conf *c, const char *keys)
{
    for (unsigned i = 0; i < c->n; i++)
        c->entries[i].verbatim |= fnmatch(keys, c->entries[i].key, 0) == 0;
}

static void warn_of_value(struct base_conf *c, const struct entry *e, const char *value)
{
    const size_t n = strlen(value);
    if (base_typed_utf8(value, n) < n)
        base_conf_warn(c, e->section, e->key, "this line is not UTF-8: save the file as UTF-8");
    if (e->quoted && !e->verbatim)
        base_conf_warn(c, e->section, e->key, "the quotes around the value are ignored");
    else if (e->quoted || (!e->verbatim && (strchr(value, '"') || base_typed_quote(value, n))))
        base_conf_warn(
            c, e->section, e->key,
            "the quotes count as part of the value: remove them if you do not mean that");
    if (e->commented)
        base_conf_warn(c, e->section, e->key, "%s: a comment behind a value begins with ' ;'",
                       e->verbatim ? "' #' and the text behind it count as part of the value"
                                   : "' #' and the text behind it are ignored");
}

const char *base_conf_get(struct base_conf *c, const char *section, const char *key)
{
    struct entry *e = find(c, section, key);
    if (!e)
        return NULL;
    const char *value = e->verbatim ? e->written : e->plain;
    if (!e->known)
        warn_of_value(c, e, value);
    e->known = true;
    return value;
}

const char *base_conf_given(struct base_conf *c, const char *section, const char *key)
{
    const char *value = base_conf_get(c, section, key);
    if (value && strcasecmp(value, "auto") == 0)
        return NULL;
    return value;
}

__attribute__((format(printf, 5, 0))) static void describe(const struct base_conf *c,
                                                           const char *section, const char *key,
                                                           char out[BASE_CONF_ERROR],
                                                           const char *format, va_list ap)
{
    const struct entry *e = find(c, section, key);
    const char *gap = *key ? " " : "";
    int n;
    if (e)
        n = snprintf(out, BASE_CONF_ERROR, "%s:%d: [%.280s]%s%s: ", c->path, e->line, section, gap,
                     key);
    else
        n = snprintf(out, BASE_CONF_ERROR, "%s: [%.280s]%s%s: ", c->path, section, gap, key);
    if (n >= 0 && n < BASE_CONF_ERROR)
        vsnprintf(out + n, (size_t)(BASE_CONF_ERROR - n), format, ap);
}

int base_conf_fail(struct base_conf *c, const char *section, const char *key,
                   char error[BASE_CONF_ERROR], const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    describe(c, section, key, error, format, ap);
    va_end(ap);
    return -EINVAL;
}

void base_conf_warn(struct base_conf *c, const char *section, const char *key, const char *format,
                    ...)
{
    char text[BASE_CONF_ERROR];
    va_list ap;
    va_start(ap, format);
    describe(c, section, key, text, format, ap);
    va_end(ap);
    if (c->listener)
        c->listener(c->listener_arg, text);
    else
        base_conf_tell(text);
}

void base_conf_on_warning(struct base_conf *c, base_conf_listener *listener, void *arg)
{
    c->listener = listener;
    c->listener_arg = arg;
}

void base_conf_tell(const char *text)
{
    if (warns_in_log)
        base_log(BASE_LOG_WARN, "config_warning", BASE_S("cause", text), NULL);
    else
        (void)fprintf(stderr, "%s: warning: %s\n", program_invocation_short_name, text);
}

void base_conf_warn_in_log(void)
{
    warns_in_log = true;
}

/* Also names an unknown key of the section that may be a misspelling of this one. */
static int required(struct base_conf *c, const char *section, const char *key,
                    char error[BASE_CONF_ERROR])
{
    for (unsigned i = 0; !find(c, section, key) && i < c->n; i++) {
        const struct entry *e = &c->entries[i];
        if (!e->known && strcmp(e->section, section) != 0 && strcasecmp(e->section, section) == 0)
            return base_conf_fail(c, section, key, error,
                                  "is required (line %d is in [%s]: letter case counts)", e->line,
                                  e->section);
        if (!e->known && strcmp(e->section, section) == 0 &&
            (base_distance(e->key, key) < 3 || strcasecmp(e->key, key) == 0))
            return base_conf_fail(c, section, key, error,
                                  "is required (line %d has an unknown key '%s')", e->line, e->key);
    }
    return base_conf_fail(c, section, key, error, "is required");
}

int base_conf_need(struct base_conf *c, const char *section, const char *key, const char **out,
                   char error[BASE_CONF_ERROR])
{
    const char *v = base_conf_get(c, section, key);
    if (!v || !*v)
        return required(c, section, key, error);
    *out = v;
    return 0;
}

int base_conf_int(struct base_conf *c, const char *section, const char *key, int64_t min,
                  int64_t max, int64_t *out, char error[BASE_CONF_ERROR])
{
    const char *v = base_conf_given(c, section, key);
    if (!v)
        return 0;
    char *end;
    errno = 0;
    long long n = strtoll(v, &end, 10);
    if (errno || end == v || *end || n < min || n > max)
        return base_conf_fail(c, section, key, error, "expected a whole number from %lld to %lld",
                              (long long)min, (long long)max);
    *out = n;
    return 0;
}

int base_conf_fits(struct base_conf *c, const char *section, const char *key, size_t max,
                   char error[BASE_CONF_ERROR])
{
    const char *v = base_conf_get(c, section, key);
    return v && strlen(v) > max
               ? base_conf_fail(c, section, key, error, "longer than %zu bytes", max)
               : 0;
}

int base_conf_text(struct base_conf *c, const char *section, const char *key, char *out, size_t cap,
                   char error[BASE_CONF_ERROR])
{
    const char *v = base_conf_get(c, section, key);
    int rv = base_conf_fits(c, section, key, cap - 1, error);
    if (v && rv == 0)
        memcpy(out, v, strlen(v) + 1);
    return rv;
}

int base_conf_ints(struct base_conf *c, const char *section, const struct base_conf_number *numbers,
                   size_t n, char error[BASE_CONF_ERROR])
{
    int rv = 0;
    for (size_t i = 0; rv == 0 && i < n; i++) {
        const struct base_conf_number *one = &numbers[i];
        *one->out = one->preset;
        rv = base_conf_int(c, section, one->key, one->min, one->max, one->out, error);
    }
    return rv;
}

int base_conf_bool(struct base_conf *c, const char *section, const char *key, bool *out,
                   char error[BASE_CONF_ERROR])
{
    const char *v = base_conf_given(c, section, key);
    if (!v)
        return 0;
    if (strcasecmp(v, "true") != 0 && strcasecmp(v, "false") != 0)
        return base_conf_fail(c, section, key, error, "expected true or false");
    *out = strcasecmp(v, "true") == 0;
    return 0;
}

/* NULL: no memory. */
static char *beside_file(const struct base_conf *c, const char *v)
{
    char *path;
    const char *slash = strrchr(c->path, '/');
    int dir = v[0] == '/' || !slash ? 0 : (int)(slash - c->path + 1);
    char *credential = base_credentials_path(v);
    if (credential)
        return credential;
    return asprintf(&path, "%.*s%s", dir, c->path, v) < 0 ? NULL : path;
}

/* People paste a key or token where its file is asked for. It must not get into a log. */
static bool looks_secret(const char *v)
{
    enum { SHORTEST = 32 };
    const bool is_word = !strpbrk(v, "./") || strncmp(v, "whsec_", 6) == 0; /* that is base64 */
    return is_word && strlen(v) >= SHORTEST && strpbrk(v, "0123456789");
}

int base_conf_path_of(struct base_conf *c, const char *section, const char *key, bool need,
                      char **out, char error[BASE_CONF_ERROR])
{
    struct entry *e = find(c, section, key);
    *out = NULL;
    if (e && (e->quoted || e->commented)) { /* a file may really have such a name */
        char *path = beside_file(c, e->written);
        if (!path)
            return no_memory(error);
        e->verbatim = access(path, F_OK) == 0;
        free(path);
    }
    const char *v = base_conf_get(c, section, key);
    if (!v || !*v)
        return need ? required(c, section, key, error) : 0;
    *out = beside_file(c, v);
    if (!*out)
        return no_memory(error);
    if (!strstr(key, "_file") || !looks_secret(v) || access(*out, F_OK) == 0)
        return 0;
    free(*out);
    *out = NULL;
    return base_conf_fail(c, section, key, error,
                          "there is no such file, and its name looks like a secret. Put the "
                          "secret into a file, and name that here");
}

bool base_address_split(const char *text, char *host, size_t cap, uint16_t *port)
{
    const char *colon = strrchr(text, ':');
    if (!colon || colon == text)
        return false;
    const char *from = text;
    size_t n = (size_t)(colon - text);
    if (text[0] == '[' && colon[-1] == ']') {
        from++;
        n -= 2;
    } else if (memchr(text, ':', n)) {
        return false; /* an IPv6 address without brackets: its last part may be the port or not */
    }
    char *end;
    errno = 0;
    unsigned long p = strtoul(colon + 1, &end, 10);
    if (n == 0 || n >= cap || errno || *end || p > 65535 || colon[1] < '0' || colon[1] > '9')
        return false;
    memcpy(host, from, n);
    host[n] = '\0';
    *port = (uint16_t)p;
    return true;
}

int base_conf_address(struct base_conf *c, const char *section, const char *key, char *host,
                      size_t cap, uint16_t *port, char error[BASE_CONF_ERROR])
{
    const char *v = NULL;
    int rv = base_conf_need(c, section, key, &v, error);
    if (rv)
        return rv;
    if (!base_address_split(v, host, cap, port))
        return base_conf_fail(c, section, key, error, "expected HOST:PORT");
    return 0;
}

int base_conf_done(const struct base_conf *c, char error[BASE_CONF_ERROR])
{
    for (unsigned i = 0; i < c->n; i++)
        if (!c->entries[i].known) {
            snprintf(error, BASE_CONF_ERROR, "%s:%d: unknown key '%s' in [%s]", c->path,
                     c->entries[i].line, c->entries[i].key, c->entries[i].section);
            return -EINVAL;
        }
    return 0;
}
