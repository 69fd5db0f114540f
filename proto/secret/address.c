/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/secret/address.h"

#include "proto/text/plain.h"
#include "proto/text/text.h"

#include <strings.h>

_Static_assert(PROTO_SEALED_ADDRESS_MAX == PROTO_ADDRESS_MAX + VAULT_OVERHEAD, "a sealed address");
_Static_assert(PROTO_SEALED_NAME_MAX == PROTO_NAME_MAX + VAULT_OVERHEAD, "a sealed name");

#define LETTERS "abcdefghijklmnopqrstuvwxyz0123456789"

/* Without what mail programs put around an address when it is copied. */
static struct proto_str bare(struct proto_str s)
{
    static const char scheme[] = "mailto:";
    const uint32_t scheme_n = sizeof scheme - 1;
    s = proto_plain_trim(s);
    const char *open = s.n > 0 && s.p[s.n - 1] == '>' ? memchr(s.p, '<', s.n) : NULL;
    if (open)
        s = proto_plain_trim((struct proto_str){open + 1, (uint32_t)(s.p + s.n - open - 2)});
    if (s.n > scheme_n && strncasecmp(s.p, scheme, scheme_n) == 0)
        s = (struct proto_str){s.p + scheme_n, s.n - scheme_n};
    return s;
}

/* Words of these characters with one dot between them, up to `end` (RFC 5321, section 4.1.2). */
static bool is_dotted(const char *p, const char *end, const char *characters)
{
    for (;; p++) {
        const size_t n = strspn(p, characters);
        p += n;
        if (n == 0 || *p != '.')
            return n > 0 && p == end;
    }
}

const char *address_read(struct proto_str typed, char out[PROTO_ADDRESS_MAX + 1])
{
    const struct proto_str s = bare(typed);
    if (s.n > PROTO_ADDRESS_MAX)
        return "an email address has at most 254 bytes";
    for (uint32_t i = 0; i < s.n; i++) {
        const unsigned char c = (unsigned char)s.p[i];
        if (c > 127)
            return "an email address must be ASCII; write an international domain as xn--...";
        out[i] = (char)(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
    }
    out[s.n] = '\0';
    const char *at = strchr(out, '@');
    if (!at || !is_dotted(out, at, LETTERS "!#$%&'*+-/=?^_`{|}~") ||
        !is_dotted(at + 1, out + s.n, LETTERS "-"))
        return "expected one email address, such as ann@example.com";
    return NULL;
}

void address_log_id(const struct vault *v, const char *address, char out[ADDRESS_LOG_ID_TEXT])
{
    struct proto_text t = proto_text_over(out, ADDRESS_LOG_ID_TEXT);
    struct proto_hash id;
    vault_address_id(v, proto_str_of(address), &id);
    proto_text_hex(&t, id.b, ADDRESS_LOG_ID_TEXT / 2);
}

void address_seal(const struct vault *v, const struct proto_uuid *command, const char *address,
                  struct address_sealed *out)
{
    vault_proof(v, &out->vault);
    vault_address_id(v, proto_str_of(address), &out->person);
    out->n = (uint32_t)vault_seal(v, command, proto_str_of(address), out->bytes);
}
