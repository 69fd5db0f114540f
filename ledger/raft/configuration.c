/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/raft/configuration.h"

#include "ledger/raft/message.h"
#include "proto/base/bytes.h"

#include <errno.h>
#include <string.h>

enum { FORMAT = 1, HEAD_LEN = 9 };

int configuration_encode(const struct pump_member *members, unsigned n, uint8_t out[ENTRY_CONF_MAX])
{
    struct raft_configuration c;
    struct raft_buffer buf;
    if (n == 0 || n > PUMP_SERVERS_MAX)
        return -EINVAL;
    raft_configuration_init(&c);
    int rv = 0;
    for (unsigned i = 0; i < n && rv == 0; i++)
        if (members[i].id == 0 || strlen(members[i].address) >= PUMP_ADDRESS_MAX ||
            raft_configuration_add(&c, members[i].id, members[i].address,
                                   members[i].joining ? RAFT_STANDBY : RAFT_VOTER) != 0)
            rv = -EINVAL;
    if (rv == 0 && raft_configuration_encode(&c, &buf) != 0)
        rv = -ENOMEM;
    raft_configuration_close(&c);
    if (rv)
        return rv;
    rv = buf.len <= ENTRY_CONF_MAX ? (int)buf.len : -EINVAL;
    if (rv > 0)
        memcpy(out, buf.base, buf.len);
    raft_free(buf.base);
    return rv;
}

struct server {
    uint64_t id;
    const char *address;
};

/* Reads one server and moves *p behind it. */
static const char *check_server(const uint8_t **p, const uint8_t *end, struct server *out)
{
    if (end - *p < 8)
        return "configuration: cut";
    out->id = base_get_le(*p, 8);
    *p += 8;
    const uint8_t *nul = memchr(*p, 0, (size_t)(end - *p));
    if (!nul || end - nul < 2 || nul - *p >= PUMP_ADDRESS_MAX)
        return "configuration: address";
    out->address = (const char *)*p;
    if (out->id == 0 || out->id > MESSAGE_NUMBER_MAX || nul[1] > RAFT_SPARE)
        return "configuration: id or role";
    *p = nul + 2;
    return NULL;
}

const char *configuration_check(const uint8_t *p, size_t n)
{
    struct server seen[PUMP_SERVERS_MAX];
    if (n < HEAD_LEN || n > ENTRY_CONF_MAX || p[0] != FORMAT)
        return "configuration: no head";
    const uint8_t *end = p + n;
    uint64_t servers = base_get_le(p + 1, 8);
    if (servers == 0 || servers > PUMP_SERVERS_MAX)
        return "configuration: number of servers";
    p += HEAD_LEN;
    for (unsigned i = 0; i < servers; i++) {
        const char *bad = check_server(&p, end, &seen[i]);
        if (bad)
            return bad;
        for (unsigned k = 0; k < i; k++)
            if (seen[k].id == seen[i].id || strcmp(seen[k].address, seen[i].address) == 0)
                return "configuration: a server twice";
    }
    for (; p < end; p++)
        if (*p != 0)
            return "configuration: bytes after its end";
    return NULL;
}

bool configuration_is_only(const uint8_t *p, size_t n, uint64_t id)
{
    enum { COUNT_AT = 1, FIRST_ID_AT = 9 };
    return configuration_check(p, n) == NULL && base_get_le(p + COUNT_AT, 8) == 1 &&
           base_get_le(p + FIRST_ID_AT, 8) == id;
}
