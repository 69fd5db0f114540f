/* SPDX-License-Identifier: Apache-2.0
 * Work that grows with a long input is done in slices: decoding a frame of Bedrock, reading a body,
 * and freeing a buffer.
 */
#include "edge/dialect/bedrock.h"
#include "proto/http/discard.h"
#include "proto/http/throttle.h"
#include "proto/http/transport.h"

#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/param.h>
#include <zlib.h>
// cmocka needs these before it
#include <cmocka.h>

enum { ROOM = 8192, PIECE = 100, UNDECODED_MAX = 500 };

static char event[ROOM / 4], base64[ROOM / 2];

static void make_event(int digits)
{
    (void)snprintf(event, sizeof event, "{\"type\":\"t\",\"text\":\"%0*d\"}", digits, digits);
    sodium_bin2base64(base64, sizeof base64, (const uint8_t *)event, strlen(event),
                      sodium_base64_VARIANT_ORIGINAL);
}

static void put_number(uint8_t *p, size_t n)
{
    const uint32_t big = htobe32((uint32_t)n);
    memcpy(p, &big, sizeof big);
}

/* Writes a chunk whose payload has the event's base64 between two texts. Returns its length. */
static size_t make_frame(uint8_t frame[ROOM], const char *before, const char *after)
{
    static const char headers[] = "\15:message-type\7\0\5event\13:event-type\7\0\5chunk";
    char *payload = mempcpy(frame + 12, headers, sizeof headers - 1);
    const char *end = stpcpy(stpcpy(stpcpy(payload, before), base64), after);
    const size_t n = (size_t)(end - (char *)frame);
    put_number(frame, n + 4);
    put_number(frame + 4, sizeof headers - 1);
    put_number(frame + 8, crc32_z(0, frame, 8));
    put_number(frame + n, crc32_z(0, frame, n));
    return n + 4;
}

/* Feeds a frame in pieces. It must yield the event, or else break the stream and yield nothing.
 * Returns how many bytes were decoded before the last piece. */
static size_t feed(const uint8_t *frame, size_t n, bool valid)
{
    struct edge_frames f = {0};
    struct base_buf bytes = {0};
    char expected[ROOM] = "";
    size_t decoded = 0;
    for (size_t at = 0; at < n; at += PIECE) {
        assert_int_equal(base_buf_len(&bytes), 0);
        assert_int_equal(base_buf_add(&bytes, frame + at, MIN(PIECE, n - at)), 0);
        decoded = f.progress.decoded;
        edge_frames_feed(&f, &bytes, at + PIECE >= n);
    }
    if (valid)
        (void)snprintf(expected, sizeof expected, "event: t\ndata: %s\n\n", event);
    assert_int_equal(f.broken, !valid);
    assert_true(proto_str_eq(edge_buf_str(&bytes), proto_str_of(expected)));
    base_buf_close(&bytes);
    base_buf_close(&f.held);
    return decoded;
}

static void a_frame_is_decoded_while_it_arrives(void **state)
{
    uint8_t frame[ROOM];
    (void)state;
    for (int digits = 1; digits < 1500; digits++) {
        make_event(digits);
        const size_t n = make_frame(frame, "{\"bytes\":\"", "\",\"p\":\"abc\"}");
        assert_true(feed(frame, n, true) + UNDECODED_MAX >= strlen(event));
        feed(frame, make_frame(frame, "{\"p\":\"abc\", \"bytes\": \"", "\"}"), true);
        feed(frame, make_frame(frame, "{\"bytes\":\"", "\""), false);
    }
}

static void damage_anywhere_in_a_frame_breaks_the_stream(void **state)
{
    uint8_t frame[ROOM];
    (void)state;
    make_event(600);
    const size_t n = make_frame(frame, "{\"bytes\":\"", "\"}");
    for (size_t at = 0; at < n; at++) {
        frame[at] ^= 1;
        feed(frame, n, false);
        frame[at] ^= 1;
    }
    for (size_t at = 0, length = strlen(base64); at < length; at += 4) {
        for (const char *c = " \n=-"; *c != '\0'; c++) {
            make_event(600);
            memset(base64 + at, *c, 4);
            feed(frame, make_frame(frame, "{\"bytes\":\"", "\"}"), false);
        }
    }
}

/* Returns how many turns of a loop it takes to free a buffer of that size. */
static size_t turns_to_free(size_t bytes, bool scarce)
{
    uv_loop_t loop;
    struct base_buf buf = {0};
    size_t turns = 0;
    assert_int_equal(uv_loop_init(&loop), 0);
    assert_int_equal(base_buf_grow(&buf, bytes), 0);
    http_discard(&loop, &(struct http_memory){.scarce = scarce}, &buf);
    assert_null(buf.base);
    for (; uv_loop_alive(&loop); turns++)
        uv_run(&loop, UV_RUN_NOWAIT);
    assert_int_equal(uv_loop_close(&loop), 0);
    return turns;
}

static void a_long_buffer_is_freed_in_slices_unless_memory_is_scarce(void **state)
{
    const size_t slices = 10;
    (void)state;
    assert_int_equal(turns_to_free(slices * HTTP_DISCARD_SLICE - 1, false), slices);
    assert_int_equal(turns_to_free(slices * HTTP_DISCARD_SLICE, true), 0);
    assert_int_equal(turns_to_free(HTTP_DISCARD_LONG - 1, false), 0);
}

static unsigned resumed;

static void on_gave_way(struct http_transport *transport)
{
    assert_false(transport->throttled);
    resumed++;
}

static void a_body_waits_when_it_has_used_its_share_of_a_millisecond(void **state)
{
    static const struct http_transport_calls calls = {.on_gave_way = on_gave_way};
    struct http_transport transports[2] = {{.calls = &calls}, {.calls = &calls}};
    struct http_throttled bodies[2] = {0};
    struct http_throttle throttle = {0};
    uv_loop_t loop;
    (void)state;
    assert_int_equal(uv_loop_init(&loop), 0);
    assert_int_equal(uv_timer_init(&loop, &throttle.timer), 0);
    for (unsigned i = 0; i < 2; i++) {
        http_throttle_count(&throttle, &bodies[i], &transports[i], HTTP_THROTTLE_BYTES_PER_MS - 1);
        assert_false(transports[i].throttled);
        http_throttle_count(&throttle, &bodies[i], &transports[i], 1);
        assert_true(transports[i].throttled);
    }

    http_throttle_forget(&bodies[1]); /* Its connection closes. */
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(resumed, 1);
    http_throttle_count(&throttle, &bodies[0], &transports[0], 1);
    assert_false(transports[0].throttled);

    uv_close((uv_handle_t *)&throttle.timer, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_frame_is_decoded_while_it_arrives),
        cmocka_unit_test(damage_anywhere_in_a_frame_breaks_the_stream),
        cmocka_unit_test(a_long_buffer_is_freed_in_slices_unless_memory_is_scarce),
        cmocka_unit_test(a_body_waits_when_it_has_used_its_share_of_a_millisecond),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
