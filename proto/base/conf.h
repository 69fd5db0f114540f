/* SPDX-License-Identifier: Apache-2.0
 * Configuration files in INI format, read by inih. Each struct is for one thread.
 *
 * Getting a key marks it as known. base_conf_done then reports any key that is not known, so that a
 * misspelt key is an error. Error texts read "FILE:LINE: cause".
 *
 * A section begins with `[kind]` or `[kind name]`. Lines that begin with `;` or `#` are comments.
 * So is the rest of a line behind ` ;`. Lines may be indented, and have at most BASE_CONF_LINE_MAX
 * bytes, except comments. typed.h says how the file may be saved.
 *
 * Quotes around a value or a section's name are dropped, and so is a ` # comment` behind a value.
 * Free text (base_conf_verbatim) and the path of a file that exists keep both. Each case is a warning.
 */
#ifndef HOLDFAST_PROTO_BASE_CONF_H
#define HOLDFAST_PROTO_BASE_CONF_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { BASE_CONF_ERROR = 512, BASE_CONF_LINE_MAX = 4096, BASE_CONF_FILE_MAX = 1024 * 1024 };

struct base_conf;

/* 0, or a negative code: that of opening the file, -EINVAL (not an INI file, or a key twice in a
 * section), -EFBIG, -ENOMEM. */
__attribute__((warn_unused_result)) int base_conf_load(struct base_conf **out, const char *path,
                                                       char error[BASE_CONF_ERROR]);
/* The same for a text in memory. `path` stands for its file, in messages and for relative paths. */
__attribute__((warn_unused_result)) int base_conf_parse(struct base_conf **out, const char *path,
                                                        const char *text,
                                                        char error[BASE_CONF_ERROR]);
/* Says that the text is stored encrypted, so that its values may be secrets. */
void base_conf_allow_secrets(struct base_conf *c);
bool base_conf_allows_secrets(const struct base_conf *c);
void base_conf_free(struct base_conf *c);
const char *base_conf_path(const struct base_conf *c);

/* The text between the brackets of the i-th section, such as "provider openai". NULL: there is
 * none. */
const char *base_conf_section(const struct base_conf *c, unsigned i);
/* The name in such a text: "openai" of "provider openai". NULL: the section is not of that kind. */
const char *base_conf_name(const char *section, const char *kind);

/* The i-th key of the file, with its value as it is written. The first line of a section has the key
 * "". It does not become known by this. False: there is none. */
struct base_conf_entry {
    const char *section, *key, *value;
};
bool base_conf_entry(const struct base_conf *c, unsigned i, struct base_conf_entry *out);

/* The keys that match this pattern of fnmatch() hold free text, in any section. Call it before they
 * are got. */
void base_conf_verbatim(struct base_conf *c, const char *keys);

/* The value; NULL: the section has no such key. */
const char *base_conf_get(struct base_conf *c, const char *section, const char *key);
/* The same for a number, a switch or a choice. For these, the word `auto` means that the key is
 * absent, so it gives NULL. */
const char *base_conf_given(struct base_conf *c, const char *section, const char *key);

/* Typed getters. If the key is absent, *out keeps its value and they return 0; base_conf_need
 * returns an error. -EINVAL: `error` names file, line, key and what was expected. */
__attribute__((warn_unused_result)) int base_conf_need(struct base_conf *c, const char *section,
                                                       const char *key, const char **out,
                                                       char error[BASE_CONF_ERROR]);
__attribute__((warn_unused_result)) int base_conf_int(struct base_conf *c, const char *section,
                                                      const char *key, int64_t min, int64_t max,
                                                      int64_t *out, char error[BASE_CONF_ERROR]);
/* Copies a text of less than cap bytes. */
__attribute__((warn_unused_result)) int base_conf_text(struct base_conf *c, const char *section,
                                                       const char *key, char *out, size_t cap,
                                                       char error[BASE_CONF_ERROR]);
/* Only checks that the value has at most `max` bytes. */
__attribute__((warn_unused_result)) int base_conf_fits(struct base_conf *c, const char *section,
                                                       const char *key, size_t max,
                                                       char error[BASE_CONF_ERROR]);
/* Several of one section, each with its default. */
struct base_conf_number {
    const char *key;
    int64_t *out, preset, min, max;
};
__attribute__((warn_unused_result)) int base_conf_ints(struct base_conf *c, const char *section,
                                                       const struct base_conf_number *numbers,
                                                       size_t n, char error[BASE_CONF_ERROR]);
__attribute__((warn_unused_result)) int base_conf_bool(struct base_conf *c, const char *section,
                                                       const char *key, bool *out,
                                                       char error[BASE_CONF_ERROR]);
/* A path. If it is relative, then to the folder of the configuration file. The caller frees *out,
 * which is NULL if the key is absent. need: absence is an error. */
__attribute__((warn_unused_result)) int base_conf_path_of(struct base_conf *c, const char *section,
                                                          const char *key, bool need, char **out,
                                                          char error[BASE_CONF_ERROR]);
/* "HOST:PORT" or "[IPV6]:PORT", required. `host` has cap bytes and gets no brackets. */
__attribute__((warn_unused_result)) int base_conf_address(struct base_conf *c, const char *section,
                                                          const char *key, char *host, size_t cap,
                                                          uint16_t *port,
                                                          char error[BASE_CONF_ERROR]);
/* For a value that the caller refuses: writes "FILE:LINE: [section] key: cause", and returns
 * -EINVAL. */
__attribute__((format(printf, 5, 6))) int base_conf_fail(struct base_conf *c, const char *section,
                                                         const char *key,
                                                         char error[BASE_CONF_ERROR],
                                                         const char *format, ...);
/* For a value that is accepted but may not do what its author meant. The text is made like that of
 * base_conf_fail, and told at once. Never quote a value that may be a secret. */
__attribute__((format(printf, 4, 5))) void base_conf_warn(struct base_conf *c, const char *section,
                                                          const char *key, const char *format, ...);
/* Tells a warning about the configuration: as "PROGRAM: warning: TEXT" on standard error, or, after
 * base_conf_warn_in_log, as the event config_warning of the log. */
void base_conf_tell(const char *text);
void base_conf_warn_in_log(void);
/* Passes the further warnings about `c` to this function instead. */
typedef void base_conf_listener(void *arg, const char *text);
void base_conf_on_warning(struct base_conf *c, base_conf_listener *listener, void *arg);
/* -EINVAL if there is a key that no getter has asked for. Call it last. */
__attribute__((warn_unused_result)) int base_conf_done(const struct base_conf *c,
                                                       char error[BASE_CONF_ERROR]);

/* Splits "HOST:PORT" or "[IPV6]:PORT". false: the text is neither. */
bool base_address_split(const char *text, char *host, size_t cap, uint16_t *port);

#endif
