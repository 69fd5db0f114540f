/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/verdict.h"

#include "proto/wire/wire.h"

#include <ctype.h>
#include <stdio.h>
#include <strings.h>

enum { HTTP_GONE = 410, HTTP_TOO_MANY = 429, SMTP_PERMANENT = 500, UTF8_MAX = 4 };
/* Exchange and Microsoft 365 answer with these at their limits on messages and on connections. */
enum { SMTP_TOO_FAST = 421, SMTP_TOO_MANY_CONNECTIONS = 432 };

/* The length of the character at p; 0: it is none that the ledger takes. */
static size_t clean_length(const char *p)
{
    for (uint32_t n = 1; n <= UTF8_MAX && p[n - 1] != '\0'; n++)
        if (proto_utf8_clean((struct proto_str){p, n}))
            return n;
    return 0;
}

/* Copies `text` as one line of valid UTF-8. If it does not fit, the copy ends with "...". */
static void copy_clean(char *out, size_t size, const char *text)
{
    const size_t room = strlen(text) < size ? size - 1 : size - sizeof "...";
    size_t used = 0;
    while (*text != '\0') {
        const size_t clean = clean_length(text), n = clean > 0 ? clean : 1;
        if (used + n > room) {
            memcpy(out + used, "...", sizeof "...");
            return;
        }
        memcpy(out + used, clean > 0 ? text : *text == '\t' ? " " : "?", n);
        used += n;
        text += n;
    }
    out[used] = '\0';
}

static struct verdict verdict_of(enum proto_outcome outcome, const char *text)
{
    struct verdict v = {.outcome = outcome};
    copy_clean(v.note, sizeof v.note, text);
    return v;
}

struct verdict verdict_failed(const char *why)
{
    return verdict_of(PROTO_OUTCOME_FAILED, why);
}

struct verdict verdict_dead(const char *why)
{
    return verdict_of(PROTO_OUTCOME_DEAD, why);
}

struct verdict verdict_of_http(int status)
{
    char note[PROTO_NAME_MAX];
    (void)snprintf(note, sizeof note, "the receiver answered with status %d", status);
    struct verdict v = verdict_failed(note);
    if (status / 100 == 2)
        v.outcome = PROTO_OUTCOME_DONE;
    else if (status == HTTP_GONE)
        v.outcome = PROTO_OUTCOME_DEAD;
    v.is_throttled = status == HTTP_TOO_MANY;
    return v;
}

/* Servers repeat the address, or only its local part, in any case of letters. */
static void hide_address(char *out, size_t room, const char *words, const char *address)
{
    const size_t local = strcspn(address, "@");
    size_t used = 0;
    for (const char *p = words; *p != '\0' && used + sizeof "a***" < room;) {
        const bool begins_word = p == words || !isalnum((unsigned char)p[-1]);
        const bool is_address = begins_word && local > 0 && strncasecmp(p, address, local) == 0 &&
                                !isalnum((unsigned char)p[local]);
        out[used++] = *p;
        p += is_address ? local : 1;
        for (unsigned stars = is_address ? 3 : 0; stars > 0; stars--)
            out[used++] = '*';
    }
    out[used] = '\0';
}

/* A refusal of the connection or the login is not about this mail. The operator can mend it, and
 * then the mail must go out. The same holds for 530 to 538, which ask for a login or for TLS at any
 * stage (RFC 4954, section 6; RFC 3207, section 4). */
static bool is_final(const struct fetch_mail_end *end)
{
    return end->code >= SMTP_PERMANENT && end->stage == FETCH_MAIL_MESSAGE && end->code / 10 != 53;
}

static void describe(char out[VERDICT_REPORT], const struct fetch_mail_end *end, const char *words)
{
    if (end->code == 0)
        (void)snprintf(out, VERDICT_REPORT, "mail server: %s", words);
    else
        (void)snprintf(out, VERDICT_REPORT, "the mail server answered %d%s: %s", end->code,
                       end->stage == FETCH_MAIL_LOGIN ? " to the login" : "", words);
}

struct verdict verdict_of_mail(const struct fetch_mail_end *end, const char *address)
{
    char words[2 * PROTO_NAME_MAX], note[VERDICT_REPORT];
    if (end->taken)
        return verdict_of(PROTO_OUTCOME_DONE, "the mail server has it");
    hide_address(words, sizeof words, end->words, address);
    describe(note, end, words);
    struct verdict v = verdict_of(is_final(end) ? PROTO_OUTCOME_DEAD : PROTO_OUTCOME_FAILED, note);
    v.is_throttled = end->code == SMTP_TOO_FAST || end->code == SMTP_TOO_MANY_CONNECTIONS;
    return v;
}

void verdict_report(const struct fetch_mail_end *end, char out[VERDICT_REPORT])
{
    char text[VERDICT_REPORT];
    describe(text, end, end->words);
    copy_clean(out, VERDICT_REPORT, text);
}
