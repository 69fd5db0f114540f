/* SPDX-License-Identifier: Apache-2.0
 * What a run of holdfast-bench is asked to do, and the tables of its command line. Read once by
 * main; read-only after that.
 */
#ifndef HOLDFAST_TOOLS_BENCH_OPTIONS_H
#define HOLDFAST_TOOLS_BENCH_OPTIONS_H

#include "proto/args/args.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum bench_mode { BENCH_LEDGER, BENCH_HTTP, BENCH_STREAMS, BENCH_PREPARE };

enum {
    BENCH_THREADS_MAX = 64,
    BENCH_CLIENTS_MAX = 60000, /* cycles or connections that are open at once, of all threads */
    BENCH_KEYS_MAX = 20000000, /* of all orgs */
    BENCH_FIELDS_MAX = 8,      /* --header */
    BENCH_EXPECTED_MAX = 4,    /* --expect */
    BENCH_WATCHED_MAX = 8,     /* --watch */
};

struct bench_options {
    enum bench_mode mode;
    /* all modes */
    const char *model;
    unsigned threads, clients;
    double rate; /* a second, of all threads; 0: closed loop */
    double seconds, warmup;
    unsigned timeout_ms;
    bool json;
    /* ledger, prepare */
    const char *config, *token_file, *record, *population;
    unsigned orgs, keys_per_org, in_flight;
    bool reuse;  /* the population exists */
    bool zipf;   /* keys are drawn by Zipf's law */
    bool limits; /* on calls and tokens of all orgs, teams and keys that are made */
    /* http, streams */
    const char *url, *key_file, *body_file, *ca_file;
    const char *fields[BENCH_FIELDS_MAX]; /* "Name: value", sent with every call */
    unsigned n_fields;
    pid_t watched[BENCH_WATCHED_MAX];
    unsigned n_watched;
    const char *expected[BENCH_EXPECTED_MAX]; /* http: texts that each answer must have */
    unsigned n_expected;
    unsigned turns; /* http: see conversation.h; 0: all bodies are the same */
    bool stream;
    bool stamps;          /* http: the delay of the mock's stamps is measured */
    unsigned interval_ms; /* streams: between two chunks; the mock is asked to keep it */
};

extern const struct args_option bench_common_options[], bench_ledger_options[],
    bench_http_options[], bench_streams_options[];

/* ARGS_RUN; or ARGS_WRONG, and the cause has been printed. */
int bench_options_read(struct bench_options *o, enum bench_mode mode, const struct args *args)
    __attribute__((warn_unused_result));

#endif
