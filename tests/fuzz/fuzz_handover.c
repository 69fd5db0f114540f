/* SPDX-License-Identifier: Apache-2.0
 * The messages of a hand-over. Each line is one message, which has a descriptor if the line begins
 * with '+'. A successor gets these messages, and then an incumbent does.
 *
 * - A successor takes over only after an offer.
 * - An incumbent makes an offer only for its own configuration, and retires only after that.
 * - Neither side leaks a descriptor.
 */
#include "edge/exchange/generation.h"
#include "edge/handover/identity.h"
#include "edge/handover/incumbent.h"
#include "edge/handover/successor.h"
#include "proto/base/log.h"
#include "proto/http/listeners.h"
#include "proto/metrics/reloads.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/wrap.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

/* No file has this path, so the incumbent takes its configuration to have changed. */
#define CONFIG_PATH "/dev/null/edge.conf"
#define IDENTITY "0000000000000000000000000000000000000000000000000000000000000000" CONFIG_PATH

enum { MESSAGES_MAX = 16 };
enum { FDS_MAX = 64 }; /* An input cannot open more. */

static int passed = -1; /* Messages carry copies of this descriptor. */

WRAP(int, usleep, useconds_t us)
{
    return 0;
}

WRAP(void, base_log, enum base_log_level level, const char *event, ...)
{
}

WRAP(void, http_listeners_inherit, int fd)
{
    if (fd >= 0)
        FUZZ_HOLDS(close(fd) == 0);
}

WRAP(int, http_listeners_copy, int fds[HTTP_LISTENERS_MAX])
{
    fds[0] = dup(passed);
    return 1;
}

struct sent {
    bool offer, retire;
    bool own_ask; /* It names the incumbent's configuration. */
};

static struct sent send_lines(int channel, struct fuzz_source s)
{
    struct sent sent = {0};
    for (unsigned i = 0; i < MESSAGES_MAX && s.n > 0; i++) {
        int fd = -1;
        if (s.p[0] == '+') {
            fd = passed;
            (void)fuzz_byte(&s);
        }
        /* NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): any kind can arrive. */
        const enum handover_kind kind = fuzz_byte(&s);
        const uint8_t *end = memchr(s.p, '\n', s.n);
        const size_t n = end != NULL ? (size_t)(end - s.p) : s.n;
        char *text = fuzz_string(s.p, n);
        sent.offer |= kind == HANDOVER_OFFER;
        sent.retire |= kind == HANDOVER_RETIRE && sent.own_ask;
        sent.own_ask |= kind == HANDOVER_ASK && strlen(text) > HANDOVER_DIGEST_CHARS &&
                        strcmp(text + HANDOVER_DIGEST_CHARS, CONFIG_PATH) == 0;
        (void)handover_send(channel, kind, text, fd); /* The other side may have left. */
        free(text);
        s = (struct fuzz_source){s.p + n, s.n - n};
        (void)fuzz_byte(&s);
    }
    (void)shutdown(channel, SHUT_WR);
    return sent;
}

static void tell_successor(struct fuzz_source lines)
{
    int ends[2];
    char error[BASE_CONF_ERROR];
    FUZZ_HOLDS(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, ends) == 0);
    const struct sent sent = send_lines(ends[0], lines);
    struct handover_successor s = {.channel = ends[1], .signers = -1, .supervisor = -1};
    memset(error, '?', sizeof error);
    const int result = handover_ask(&s, IDENTITY, error);
    FUZZ_HOLDS(result != 1 || (sent.offer && s.n_old > 0));
    FUZZ_HOLDS(result != -1 || memchr(error, '\0', sizeof error) != NULL);
    FUZZ_HOLDS(s.n_old <= HAND_OVER_OLD_MAX);
    for (unsigned i = 0; i < s.n_old; i++)
        FUZZ_HOLDS(s.old[i].fd < 0 || close(s.old[i].fd) == 0);
    FUZZ_HOLDS(s.signers < 0 || close(s.signers) == 0);
    FUZZ_HOLDS(close(ends[0]) == 0 && close(ends[1]) == 0);
}

/* This function keeps one reference, so that the generation is never freed. */
static struct edge_generation *newest(void *arg)
{
    static struct edge_config config;
    static struct edge_generation generation = {
        .references = 1, .config = &config, .targets = &config.targets};
    return edge_generation_take(&generation);
}

static void on_retire(void *retirements)
{
    ++*(unsigned *)retirements;
}

static void on_reloaded(void *arg)
{
    const unsigned *retirements = arg;
    FUZZ_HOLDS(*retirements == 1);
}

static void on_ended(void *arg, const char *state_dir)
{
}

/* Reads until the incumbent has retired or hung up. Returns whether it has made an offer. */
static bool read_answers(int channel)
{
    struct handover_message m;
    bool has_offered = false;
    while (handover_receive(channel, &m) && m.kind != HANDOVER_RETIRED) {
        has_offered |= m.kind == HANDOVER_OFFER;
        FUZZ_HOLDS(m.fd < 0 || close(m.fd) == 0);
    }
    return has_offered;
}

static void tell_incumbent(struct fuzz_source lines)
{
    static const struct edge_config config;
    static struct metrics_reloads reloads;
    unsigned retirements = 0;
    struct handover_incumbent in = {.config = &config,
                                    .identity = IDENTITY,
                                    .reloads = &reloads,
                                    .newest = newest,
                                    .on_retire = on_retire,
                                    .on_reloaded = on_reloaded,
                                    .on_ended = on_ended,
                                    .arg = &retirements};
    FUZZ_HOLDS(handover_incumbent_start(&in) == 0);
    handover_incumbent_begin(&in);
    const int channel = handover_connect(getpid());
    FUZZ_HOLDS(channel >= 0);
    const struct sent sent = send_lines(channel, lines);
    const bool has_offered = read_answers(channel);
    handover_incumbent_stop(&in);
    FUZZ_HOLDS(!has_offered || sent.own_ask);
    FUZZ_HOLDS(retirements == 0 || (retirements == 1 && has_offered && sent.retire));
    FUZZ_HOLDS(close(channel) == 0 && (in.successor < 0 || close(in.successor) == 0));
}

static unsigned count_descriptors(void)
{
    unsigned n = 0;
    for (int fd = passed; fd < passed + FDS_MAX; fd++)
        if (fcntl(fd, F_GETFD) >= 0)
            n++;
    return n;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    const struct fuzz_source lines = {data, n};
    passed = open("/dev/null", O_RDONLY);
    FUZZ_HOLDS(passed >= 0);
    const unsigned before = count_descriptors();
    tell_successor(lines);
    tell_incumbent(lines);
    FUZZ_HOLDS(count_descriptors() == before && close(passed) == 0);
    return 0;
}
