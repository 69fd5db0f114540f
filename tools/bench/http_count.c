/* SPDX-License-Identifier: Apache-2.0
 * What the loop counts, and when.
 */
#include "tools/bench/http.h"

#include <string.h>

void http_answered(struct http_figures *f, const struct http_load *l, const struct load_schedule *s,
                   unsigned status, uint64_t due_ns, uint64_t now_ns)
{
    bool ok = status >= 200 && status < 300;
    if (due_ns >= s->measure_ns)
        f->status[status < 600 ? status : 0]++;
    if (ok && due_ns >= s->measure_ns) {
        histogram_add(&f->common.latency[HTTP_WHOLE], now_ns - due_ns);
        if (f->last_ok_ns >= s->measure_ns && now_ns - f->last_ok_ns > f->common.longest_gap_ns)
            f->common.longest_gap_ns = now_ns - f->last_ok_ns;
    }
    if (ok) {
        f->last_ok_ns = now_ns;
        /* With --watch, the measured time lasts until its last call has ended. */
        if (now_ns >= s->measure_ns && (now_ns < s->end_ns || l->o->n_watched > 0))
            f->common.done++;
    }
}

void http_chunk_came(struct http_figures *f, const struct http_load *l,
                     const struct load_schedule *s, struct http_chunk *c, uint64_t due_ns,
                     const char *p, size_t n, uint64_t now_ns)
{
    /* Streams are opened during the warm-up, so the first chunk of each one counts. */
    bool measured = (l->streams ? now_ns : due_ns) >= s->measure_ns;
    if (c->at_ns == 0 && (measured || l->streams))
        histogram_add(&f->common.latency[HTTP_FIRST], now_ns - due_ns);
    else if (measured && now_ns > c->at_ns)
        histogram_add(&f->common.latency[HTTP_GAP], now_ns - c->at_ns);
    if (l->streams) {
        measured = measured && now_ns < s->end_ns;
        unsigned stamps = stamp_scan_take(&c->stamps, p, n, now_ns,
                                          measured ? &f->common.latency[HTTP_DELAY] : NULL);
        f->common.done += measured ? stamps : 0;
    } else if (l->o->stamps && measured) {
        (void)stamp_scan_take(&c->stamps, p, n, now_ns, &f->common.latency[HTTP_DELAY]);
    }
    c->at_ns = now_ns;
}

unsigned http_share(const struct bench_options *o, unsigned thread)
{
    return o->clients / o->threads + (thread < o->clients % o->threads);
}

bool http_is_expected(const struct bench_options *o, const struct base_buf *answer)
{
    const size_t n = base_buf_len(answer);
    for (unsigned i = 0; i < o->n_expected; i++)
        if (n == 0 || !memmem(answer->base, n, o->expected[i], strlen(o->expected[i])))
            return false;
    return true;
}
