/* SPDX-License-Identifier: Apache-2.0
 * Sends a mail to an SMTP server. libcurl blocks while it waits for the server's verdict on a mail,
 * even in its multi interface. So each mail has a thread of its own, and delays nothing else.
 *
 * All functions are for the thread of the loop. on_end comes once, from the loop, unless the mail is
 * freed before. The owner limits how many mails run at once.
 */
#ifndef HOLDFAST_EDGE_FETCH_MAIL_H
#define HOLDFAST_EDGE_FETCH_MAIL_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

enum {
    FETCH_MAIL_FIELDS = 8,
    FETCH_MAIL_WORDS = 1024, /* bytes of a reply that are kept */
    /* A server that has the whole mail gets so much more time. It may deliver the mail even if we
     * hang up, and then each attempt would be one more copy (RFC 5321, section 4.5.3.2.6). */
    FETCH_MAIL_VERDICT_MS = 30000,
};

/* A mail with the same content as plain text and as HTML, in UTF-8 with CRLF. All is copied. */
struct fetch_mail_request {
    const char
        *server; /* "smtp://HOST:PORT", with STARTTLS unless plain is set, or "smtps://..." */
    const char *ca_file;                   /* the only authorities that count; NULL: the system's */
    bool plain;                            /* no TLS */
    const char *user, *password;           /* NULL: no login */
    const char *from, *to;                 /* addresses alone, without names */
    const char *fields[FETCH_MAIL_FIELDS]; /* of the header: "Name: value"; NULL ends the list */
    const char *text, *html;
    int64_t timeout_ms; /* until the server has the whole mail */
};

/* What the server has answered last. */
enum fetch_mail_stage {
    FETCH_MAIL_GREETING, /* the connection, EHLO or STARTTLS */
    FETCH_MAIL_LOGIN,
    FETCH_MAIL_MESSAGE, /* this mail's sender, recipient or content */
};

struct fetch_mail_end {
    bool taken;
    enum fetch_mail_stage stage;
    int code; /* of the server's refusal, 400 to 599; 0: it has not refused anything */
    /* With a code: the refusal's lines without that code, joined by blanks. They may have any bytes
     * but NUL. Without a code: why the mail was not taken. */
    char words[FETCH_MAIL_WORDS];
};

struct fetch_mail;
typedef void fetch_mail_ended(void *arg, const struct fetch_mail_end *end);

/* 0 or a negative errno. on_end is not called before this returns. */
__attribute__((warn_unused_result)) int fetch_mail_start(uv_loop_t *loop,
                                                         const struct fetch_mail_request *request,
                                                         fetch_mail_ended *on_end, void *arg,
                                                         struct fetch_mail **out);
/* Also in on_end. It does not wait: a mail that runs ends within a second or so, and the loop runs
 * until then. */
void fetch_mail_free(struct fetch_mail *mail);

#endif
