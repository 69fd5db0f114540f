/* SPDX-License-Identifier: Apache-2.0
 * Adds what a dialect finds in a request to its struct edge_parts. bound.c makes a bound of that.
 */
#include "edge/dialect/body.h"
#include "edge/dialect/data.h"
#include "edge/dialect/image.h"

#include <strings.h>

void edge_parts_window(struct edge_parts *parts, const char *what)
{
    parts->windowed = what;
    parts->windows = parts->windows > 0 ? parts->windows : 1;
    parts->audio_in = true; /* nobody knows what is in it */
    parts->outside = true;
}

void edge_parts_file(struct edge_parts *parts, const char *what, struct proto_str data)
{
    const bool is_url = data.n == 0 || memchr(data.p, ':', data.n) != NULL;
    const bool outside = parts->outside || (is_url && edge_data_url(data).n == 0);
    edge_parts_window(parts, what);
    parts->outside = outside;
}

int64_t edge_parts_hosted(struct edge_parts *parts, int64_t calls, const char *what)
{
    const int64_t room = EDGE_HOSTED_MAX - parts->hosted;
    if (calls > room) {
        parts->unbounded = what;
        calls = room;
    }
    parts->hosted += calls;
    return calls;
}

void edge_parts_summaries(struct edge_parts *parts, int64_t calls)
{
    parts->summaries += edge_parts_hosted(parts, calls, "context_management");
}

/* Some providers read a PDF or a video there, too. */
static bool is_other_data(struct proto_str url)
{
    static const char image[] = "data:image/";
    return url.n > 5 && strncasecmp(url.p, image, 5) == 0 &&
           (url.n < sizeof image - 1 || strncasecmp(url.p, image, sizeof image - 1) != 0);
}

void edge_parts_image(struct edge_parts *parts, struct proto_str url)
{
    struct proto_str data = edge_data_url(url);
    if (is_other_data(url)) {
        parts->tokens -= data.n;
        edge_parts_file(parts, "an image_url that is not an image", data);
    } else {
        edge_parts_image_data(parts, data);
    }
}

void edge_parts_image_data(struct edge_parts *parts, struct proto_str base64)
{
    uint32_t w, h;
    parts->tokens -= base64.n; /* these bytes are not text */
    parts->images++;
    parts->outside |= base64.n == 0;
    if (edge_image_size(base64, &w, &h))
        parts->sized_tokens += edge_image_tokens(w, h);
    else
        parts->unsized++;
}
