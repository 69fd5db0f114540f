/* SPDX-License-Identifier: Apache-2.0
 * Which connection a full server closes. tests/http/behaviour.test.mjs tries this with sockets.
 */
#include "proto/base/types.h"
#include "proto/http/connection.h"
#include "proto/http/places.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
// cmocka needs these before it
#include <cmocka.h>

enum { FEW = 3, CONNECTIONS_MAX = 32, SMALL_ORG = 1, LARGE_ORG = 2 };

static struct http_places places;
static struct http_connection connections[CONNECTIONS_MAX];
static size_t used;

static int start_empty(void **state)
{
    (void)state;
    memset(&places, 0, sizeof places);
    memset(connections, 0, sizeof connections);
    used = 0;
    http_places_init(&places, FEW);
    return 0;
}

/* Adds n connections, and returns the first. Those of org 0 are strangers. */
static const struct http_connection *add(size_t n, uint8_t org, enum http_state state,
                                         uint64_t since_ms)
{
    const struct http_connection *first = &connections[used];
    assert_in_range(used + n, 1, CONNECTIONS_MAX);
    for (size_t i = 0; i < n; i++) {
        struct http_connection *c = &connections[used++];
        c->state = state;
        if (org != 0)
            http_places_vouch(&places, c, &(struct proto_uuid){.b[15] = org});
        http_places_enter(&places, c, since_ms);
    }
    return first;
}

static void F117_unfinished_requests_of_a_large_org_make_room_for_a_burst(void **state)
{
    (void)state;
    (void)add(FEW, SMALL_ORG, CONN_BODY_IN, 0);
    const struct http_connection *large = add(FEW + 1, LARGE_ORG, CONN_BODY_IN, 1);
    (void)add(FEW, 0, CONN_IDLE, HTTP_GRACE_MS);
    assert_null(http_places_first(&places, FEW, HTTP_GRACE_MS));
    assert_ptr_equal(http_places_first(&places, FEW, HTTP_GRACE_MS + 1), large);
    (void)add(1, 0, CONN_IDLE, HTTP_GRACE_MS);
    assert_null(http_places_first(&places, FEW, HTTP_GRACE_MS + 1));
}

static void F117_a_small_org_loses_no_request_while_there_are_strangers(void **state)
{
    (void)state;
    const struct http_connection *small = add(FEW, SMALL_ORG, CONN_BODY_IN, 0);
    assert_ptr_equal(http_places_first(&places, FEW, HTTP_GRACE_MS), small);
    (void)add(1, 0, CONN_IDLE, HTTP_GRACE_MS);
    assert_null(http_places_first(&places, FEW, HTTP_GRACE_MS));
}

static void F117_an_idle_connection_goes_before_a_request(void **state)
{
    (void)state;
    (void)add(FEW + 1, LARGE_ORG, CONN_BODY_IN, 0);
    const struct http_connection *idle = add(1, SMALL_ORG, CONN_IDLE, 0);
    assert_ptr_equal(http_places_first(&places, FEW, HTTP_GRACE_MS), idle);
}

/* A server that is short of memory keeps no place for strangers. */
static void F117_a_small_org_keeps_its_grace_if_no_stranger_is_spared(void **state)
{
    (void)state;
    const struct http_connection *oldest = add(1, SMALL_ORG, CONN_IDLE, 0);
    (void)add(FEW, LARGE_ORG, CONN_IDLE, HTTP_GRACE_MS);
    assert_ptr_equal(http_places_first(&places, 0, HTTP_GRACE_MS), oldest);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup(name, start_empty)
    const struct CMUnitTest tests[] = {
        TEST(F117_unfinished_requests_of_a_large_org_make_room_for_a_burst),
        TEST(F117_a_small_org_loses_no_request_while_there_are_strangers),
        TEST(F117_an_idle_connection_goes_before_a_request),
        TEST(F117_a_small_org_keeps_its_grace_if_no_stranger_is_spared),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
