/* SPDX-License-Identifier: Apache-2.0
 * Calls whose provider speaks another API than their client (edge/translate). For all other calls
 * these functions translate nothing.
 */
#include "edge/exchange/exchange_state.h"

#include "proto/base/clock.h"

static bool translates(const struct edge_exchange *x)
{
    return x->upstream != x->request.call.dialect;
}

bool exchange_write_body(struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    x->upstream = edge_dialect_upstream(r->call.dialect, r->route);
    base_buf_clear(&x->forwarded);
    return (translates(x) ? edge_translate_request : edge_call_edit)(
        &r->call, r->route, x->max_output, &x->forwarded, &x->error);
}

bool exchange_translate_events(struct edge_exchange *x)
{
    if (!translates(x))
        return true;
    if (x->translator == NULL)
        x->translator = edge_translator_new(&x->request.call, &x->meter, base_wall_us() / 1000000);
    return x->translator != NULL &&
           edge_translator_feed(x->translator, &x->fetch->in, x->fetch->end == FETCH_COMPLETE);
}

bool exchange_translate_answer(struct edge_exchange *x)
{
    return !translates(x) ||
           edge_translate_answer(&x->answer, &x->meter.usage, base_wall_us() / 1000000);
}
