/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/proof_command.h"

#include "proto/base/typed.h"
#include "proto/text/printed.h"
#include "tools/replay/prove.h"
#include "tools/replay/report.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

static struct proof proof; /* too large for the stack */

/* ---- what is proven ---- */

static const struct {
    const char *name, *words;
} ways[] = {
    [PROOF_SETTLED] = {"settled", "settled by its reported usage"},
    [PROOF_ESTIMATED] = {"estimated", "settled by an estimate"},
    [PROOF_RELEASED] = {"released", "released without a charge"},
    [PROOF_OPERATOR] = {"operator", "ended by the operator"},
    [PROOF_LEDGER] = {"assumed", "ended by the ledger, because nobody reported its usage"},
};

static void tell_people(FILE *to, const struct proof_charge *c)
{
    const struct proto_head_row *h = &proof.head[proof.heads - 1];
    char hash[PROTO_HASH_TEXT];
    (void)fprintf(to,
                  "Proven: the ledger has booked this charge.\n"
                  "  organisation  %s\n"
                  "  call (hold)   %s\n"
                  "  charged       $%s (cost $%s, fee $%s)\n"
                  "  time          %s, entry %" PRIu64 " of the log\n"
                  "  how           %s\n"
                  "  head          number %" PRIu32 ", made at %s\n"
                  "  its hash      %s\n"
                  "  cluster       %s\n",
                  proto_uuid_string(&c->what.org).text, proto_uuid_string(&c->what.hold).text,
                  proto_dollars(c->charged).text, proto_dollars(c->what.cost).text,
                  proto_dollars(c->what.fee).text, proto_timestamp(c->what.time_us).text,
                  c->what.index, ways[c->way].words, h->number, proto_timestamp(h->time_us).text,
                  proto_hash_print(&h->hash, hash), proto_uuid_string(&h->cluster).text);
}

static void tell_programs(const struct proof_charge *c)
{
    const struct proto_head_row *h = &proof.head[proof.heads - 1];
    char hash[PROTO_HASH_TEXT];
    (void)printf("{\"result\":\"proven\",\"exit\":0,\"org\":\"%s\",\"hold\":\"%s\","
                 "\"charged\":\"%s\",\"charged_nanos\":%" PRId64 ",\"cost_nanos\":%" PRId64
                 ",\"fee_nanos\":%" PRId64 ",\"time\":\"%s\",\"index\":%" PRIu64 ",\"how\":\"%s\","
                 "\"head\":{\"number\":%" PRIu32
                 ",\"time\":\"%s\",\"hash\":\"%s\",\"cluster\":\"%s\"}}\n",
                 proto_uuid_string(&c->what.org).text, proto_uuid_string(&c->what.hold).text,
                 proto_dollars(c->charged).text, c->charged, c->what.cost, c->what.fee,
                 proto_timestamp(c->what.time_us).text, c->what.index, ways[c->way].name, h->number,
                 proto_timestamp(h->time_us).text, proto_hash_print(&h->hash, hash),
                 proto_uuid_string(&h->cluster).text);
}

static int finish(const struct replay_options *o, struct replay_verdict *v,
                  const struct proof_charge *c, FILE *people)
{
    if (!v->set && o->json)
        tell_programs(c);
    else if (!v->set)
        tell_people(people, c);
    if (fflush(stdout) != 0)
        (void)replay_fail(v, REPLAY_UNUSABLE, 0, "cannot write the report: %s", strerror(errno));
    if (v->set)
        report_verdict(o, v);
    return (int)v->exit;
}

/* ---- --prove ---- */

static void write_proof(const char *path, struct replay_verdict *v)
{
    static char text[PROOF_TEXT_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    proof_print(&t, &proof);
    FILE *f = path ? fopen(path, "we") : stdout;
    const bool written = f && fputs(text, f) >= 0;
    if (!f || (path ? fclose(f) : fflush(f)) != 0 || !written)
        (void)replay_fail(v, REPLAY_UNUSABLE, 0, "cannot write %s: %s", path ? path : "the proof",
                          strerror(errno));
}

int proof_command_make(const struct replay_options *o, struct replay_trace *trace)
{
    struct replay_verdict v = {0};
    struct proof_charge charge = {0};
    char why[PROOF_WHY];
    if (replay_prove(&proof, o, trace, &v) && !proof_check(&proof, &charge, why))
        (void)replay_fail(&v, REPLAY_MISMATCH, 0, "the log does not give a sound proof: %s", why);
    if (!v.set)
        write_proof(o->out, &v);
    return finish(o, &v, &charge, o->out ? stdout : stderr);
}

/* ---- --check-proof ---- */

/* Only the last head counts. Lines after the saved one could be changed unnoticed. */
static void compare_head(const struct replay_options *o, struct replay_verdict *v)
{
    const struct proto_head_row *h = &proof.head[proof.heads - 1];
    if (memcmp(&proof.end, &o->saved_head, sizeof proof.end) != 0)
        (void)replay_fail(v, REPLAY_MISMATCH, 0,
                          "not proven: the proof leads to another head. It names head %" PRIu32
                          " of %s. Give the hash that you saved for that head. If you have only "
                          "a later one, ask the operator for a proof that ends there",
                          h->number, proto_timestamp(h->time_us).text);
}

int proof_command_check(const struct replay_options *o)
{
    struct replay_verdict v = {0};
    struct proof_charge charge = {0};
    char why[PROOF_WHY];
    size_t n;
    char *text = base_typed_read(o->check_proof, PROOF_TEXT_MAX, &n, why);
    if (!text)
        (void)replay_fail(&v, errno == EILSEQ ? REPLAY_MISMATCH : REPLAY_UNUSABLE, 0, "%s: %s",
                          o->check_proof, why);
    else if (!proof_read(&proof, (struct proto_str){text, (uint32_t)n}, why) ||
             !proof_check(&proof, &charge, why))
        (void)replay_fail(&v, REPLAY_MISMATCH, 0, "not proven: %s", why);
    else
        compare_head(o, &v);
    base_typed_free(text);
    return finish(o, &v, &charge, stdout);
}
