/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/reader_id.h"

#include "proto/base/random.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { FIRST = 1 << 30 }; /* true ids are below 2^22 */

static uint32_t offset;
static _Thread_local bool lent;

static void draw(void)
{
    base_random(&offset, sizeof offset);
}

void reader_id_lend(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    (void)pthread_once(&once, draw);
    lent = true;
}

void reader_id_lent_back(void)
{
    lent = false;
}

/* The true id is part of the number, so that a child of fork() has another one. */
__attribute__((visibility("default"))) pid_t getpid(void)
{
    const pid_t id = (pid_t)syscall(SYS_getpid);
    return lent ? (pid_t)(FIRST + (offset + (uint32_t)id) % FIRST) : id;
}
