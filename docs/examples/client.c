/* SPDX-License-Identifier: Apache-2.0
 * A direct client of the ledger: it holds $0.25 and settles $0.10. docs/guides/direct-clients.md explains
 * the messages, and the four rules that a real client must also follow.
 */
#include <msgpack.h>
#include <nng/nng.h>
#include <nng/protocol/reqrep0/req.h>
#include <nng/supplemental/tls/tls.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

static unsigned char cluster[16], none[1];
static nng_socket ledger;

static void check(int rv, const char *what)
{
    if (rv != 0) {
        (void)fprintf(stderr, "%s: %s\n", what, nng_strerror(rv));
        exit(1);
    }
}
static void bin(msgpack_packer *p, const void *bytes, size_t n)
{
    msgpack_pack_bin(p, n);
    msgpack_pack_bin_body(p, bytes, n);
}
static void text(msgpack_packer *p, const char *s)
{
    msgpack_pack_str(p, strlen(s));
    msgpack_pack_str_body(p, s, strlen(s));
}
static void new_id(unsigned char id[16])
{ /* UUIDv7: the time in ms, then random */
    struct timespec t;
    (void)clock_gettime(CLOCK_REALTIME, &t);
    unsigned long long ms = t.tv_sec * 1000ULL + t.tv_nsec / 1000000;
    if (getrandom(id, 16, 0) != 16)
        exit(1);
    for (int i = 0; i < 6; i++)
        id[i] = ms >> (40 - 8 * i);
    id[6] = 0x70 | (id[6] & 15);
    id[8] = 0x80 | (id[8] & 63);
}
/* [kind, id, org, credential, ip, deadline]; the body follows. */
static void head(msgpack_packer *p, int kind, const unsigned char id[16], const unsigned char *org,
                 const unsigned char *credential)
{
    msgpack_pack_array(p, 2);
    msgpack_pack_array(p, 6);
    msgpack_pack_int(p, kind);
    bin(p, id, 16);
    bin(p, org, org != none ? 16 : 0);
    bin(p, credential, credential != none ? 32 : 0);
    bin(p, none, 0);
    msgpack_pack_int64(p, kind == 60 ? (time(NULL) + 15) * 1000000LL : 0); /* time-outs: 5 s each */
}
/* Sends one command. Returns the result, whose code is 0 for yes. */
static msgpack_unpacked ask(const msgpack_sbuffer *command)
{
    msgpack_sbuffer b;
    msgpack_packer p;
    msgpack_unpacked reply, result;
    nng_msg *m;
    msgpack_sbuffer_init(&b);
    msgpack_packer_init(&p, &b, msgpack_sbuffer_write);
    msgpack_pack_array(&p, 2);
    msgpack_pack_array(&p, 5);
    msgpack_pack_int(&p, 1);
    bin(&p, cluster, 16);
    msgpack_pack_int(&p, 0);
    msgpack_pack_int(&p, 1);
    msgpack_pack_false(&p);
    msgpack_pack_array(&p, 1);
    bin(&p, command->data, command->size);
    check(nng_send(ledger, b.data, b.size, 0), "send"); /* a real client tries again */
    check(nng_recvmsg(ledger, &m, 0), "receive");
    msgpack_unpacked_init(&reply);
    msgpack_unpacked_init(&result);
    if (msgpack_unpack_next(&reply, nng_msg_body(m), nng_msg_len(m), NULL) !=
        MSGPACK_UNPACK_SUCCESS)
        exit(1);
    msgpack_object *part = reply.data.via.array.ptr;
    if (part[0].via.array.ptr[1].via.u64 != 0) {
        msgpack_object_str why = part[0].via.array.ptr[7].via.str;
        (void)fprintf(stderr, "status %d: %.*s\n", (int)part[0].via.array.ptr[1].via.u64,
                      (int)why.size, why.ptr);
        exit(3);
    }
    msgpack_object_bin bytes = part[1].via.array.ptr[0].via.array.ptr[3].via.bin;
    msgpack_unpack_next(&result, bytes.ptr, bytes.size, NULL);
    return result;
}

/* client URL SERVER-NAME CA CERTIFICATE CLUSTER-UUID, with the API key in $HOLDFAST_API_KEY */
int main(int argc, char **argv)
{
    unsigned char key[32], token[32], hold[16], id[16], org[16];
    nng_tls_config *tls;
    nng_dialer dialer;
    const char *secret = getenv("HOLDFAST_API_KEY"), *u = argc == 6 ? argv[5] : "";
    for (int i = 0; i < 16 && strlen(u) >= 2 + (*u == '-'); u += 2) {
        u += *u == '-';
        cluster[i++] = strtoul((char[]){u[0], u[1], 0}, NULL, 16);
    }
    if (argc != 6 || !secret)
        return 2;
    check(nng_req0_open(&ledger), "socket");
    check(nng_socket_set_ms(ledger, NNG_OPT_SENDTIMEO, 5000), "socket");
    check(nng_socket_set_ms(ledger, NNG_OPT_RECVTIMEO, 5000), "socket");
    check(nng_tls_config_alloc(&tls, NNG_TLS_MODE_CLIENT), "TLS");
    check(nng_tls_config_server_name(tls, argv[2]), argv[2]);
    check(nng_tls_config_ca_file(tls, argv[3]), argv[3]);
    check(nng_tls_config_cert_key_file(tls, argv[4], NULL), argv[4]);
    check(nng_tls_config_auth_mode(tls, NNG_TLS_AUTH_MODE_REQUIRED), "TLS");
    check(nng_dialer_create(&dialer, ledger, argv[1]), argv[1]);
    check(nng_dialer_set_ptr(dialer, NNG_OPT_TLS_CONFIG, tls), "TLS");
    check(nng_dialer_start(dialer, 0), argv[1]);

    SHA256((const unsigned char *)secret, strlen(secret), key);
    if (getrandom(token, sizeof token, 0) != sizeof token)
        return 1;

    msgpack_sbuffer b;
    msgpack_packer p;
    msgpack_sbuffer_init(&b);
    msgpack_packer_init(&p, &b, msgpack_sbuffer_write);
    new_id(hold);
    head(&p, 60, hold, none, key); /* reserve */
    msgpack_pack_array(&p, 15);
    bin(&p, token, 32);
    msgpack_pack_int(&p, 0);
    msgpack_pack_int(&p, 0);
    msgpack_pack_int64(&p, 600000000); /* ten minutes */
    msgpack_pack_int(&p, 0);
    msgpack_pack_int(&p, 0);
    msgpack_pack_int(&p, 0);
    for (int i = 0; i < 5; i++)
        text(&p, i == 2 ? "batch" : ""); /* the agent */
    bin(&p, none, 0);
    bin(&p, none, 0);
    msgpack_pack_array(&p, 1);
    msgpack_pack_array(&p, 3);
    text(&p, "");
    msgpack_pack_int64(&p, 250000000); /* $0.25 */
    text(&p, "");
    msgpack_unpacked r = ask(&b);
    printf("reserve: code %d\n", (int)r.data.via.array.ptr[0].via.u64);
    if (r.data.via.array.ptr[0].via.u64 != 0)
        return 4;
    memcpy(org, r.data.via.array.ptr[3].via.array.ptr[0].via.bin.ptr, 16);

    /* ... the work ... */

    msgpack_sbuffer_clear(&b);
    new_id(id);
    head(&p, 61, id, org, none); /* settle */
    msgpack_pack_array(&p, 10);
    bin(&p, hold, 16);
    bin(&p, token, 32);
    msgpack_pack_int(&p, 1);
    msgpack_pack_int64(&p, 100000000); /* $0.10 */
    msgpack_pack_int(&p, 0);
    msgpack_pack_array(&p, 0);
    for (int i = 0; i < 3; i++)
        msgpack_pack_int(&p, 0);
    text(&p, "");
    r = ask(&b);
    printf("settle: code %d\n", (int)r.data.via.array.ptr[0].via.u64);
    return 0;
}
