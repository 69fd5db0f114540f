/* SPDX-License-Identifier: Apache-2.0
 * What a provider reports about the cost of one call, and its translation to the ledger's units, of
 * which each token belongs to one. A provider's numbers may be anything: fractions are rounded up,
 * negative and absurd numbers are clamped or left out. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_USAGE_H
#define HOLDFAST_EDGE_DIALECT_USAGE_H

#include "edge/dialect/uncounted.h"
#include "proto/message/command.h"
#include "proto/rules/price.h"

#include <yyjson.h>

enum { EDGE_TOKENS_MAX = 1000000000 }; /* of one kind in one call; a higher number is cut to it */

/* $100,000. A provider that reports a higher cost of one call is wrong, so the report is ignored.
 * If it were charged it would take the org's whole balance, and its write-off would leave no room
 * for others. */
#define EDGE_COST_MAX_NANOS (100000 * INT64_C(1000000000))

struct edge_usage_beside {
    int64_t prompt, completion, cached, cache_write, cache_write_1h;
};

/* Other models that one request may name: fallbacks, or those of image tools. */
enum { EDGE_OTHERS_MAX = 3 };

/* A model that has declined, so that the provider went on to a fallback. */
struct edge_attempt {
    char model[PROTO_NAME_MAX + 1];
    struct edge_usage_beside used;
    bool waivable; /* its refusal is not billed if it came before any output */
    bool wrote;    /* the answer has shown text of it */
};

/* Anthropic's server-side fallback. The other counters are those of the last attempt. */
struct edge_fallback {
    bool ran;    /* a fallback model has got the request */
    bool listed; /* a report has listed the attempts; else only content blocks tell of them */
    unsigned n_declined, blocks;
    int64_t text_bytes; /* of the meter, at the last of those blocks */
    struct edge_attempt declined[EDGE_OTHERS_MAX];
    char last[PROTO_NAME_MAX + 1]; /* the model of the last attempt; "": none is named */
};

/* The service tier that a request or an answer names. */
struct edge_tier {
    bool named;
    bool is_auto;     /* The name leaves the choice to the provider. */
    uint8_t class;    /* enum proto_class */
    char unknown[32]; /* a name that has no class, fit for a log; "": it has one */
};

/* The reports of one call, merged. Their counters are cumulative, so none of them falls, unless a
 * report lists `iterations`. The numbers are as reported; edge_usage_units makes them disjoint. */
struct edge_usage {
    bool seen;        /* tokens were reported, not only a cost */
    unsigned reports; /* how often */
    bool may_fall;    /* set it before the first report: that one is only a guess */
    bool completion_is_all; /* As in struct edge_provider_kind. Set it before the first report. */
    bool cache_apart; /* cached and written tokens are not part of the prompt */
    int64_t prompt, completion, total;      /* total: of the last report; 0: it had none */
    int64_t cached, cache_write;            /* part of the prompt, unless cache_apart */
    int64_t cache_write_5m, cache_write_1h; /* parts of cache_write, by how long they are kept */
    int64_t audio_input, image_input;       /* part of the prompt */
    int64_t video_input;                    /* part of the prompt */
    int64_t cached_audio;                   /* part of cached and of audio_input, if that is told */
    int64_t audio_output, image_output;     /* part of the completion */
    int64_t reasoning;                      /* part of the completion, but beside it for xAI */
    int64_t searches, fetches;              /* made by the provider */
    int64_t begun_tools, begun_searches;    /* that a stream has shown before its last report */
    int64_t maps;                           /* queries of Google Maps that are billed */
    int64_t images;                         /* that the image tool has made, or has begun */
    struct proto_units image_tool;          /* what its model has used */
    bool waived; /* the last attempt is a refusal that the provider does not bill */
    struct edge_fallback fallback;
    /* Calls of a model beside the answer: they summarized the conversation, or gave advice. They are
     * not part of the numbers above. */
    struct edge_usage_beside beside;
    struct edge_usage_beside advice;  /* part of beside */
    char advisor[PROTO_NAME_MAX + 1]; /* the model that gave it; "": none is named */
    bool has_cost;
    bool cost_in_ticks;    /* The cost is xAI's cost_in_usd_ticks. */
    bool cost_is_outdated; /* The last report of tokens had no cost. */
    int64_t cost_nanos;    /* as the provider reports it, rounded up */
    struct edge_tier tier; /* that was billed */
    char region[16];       /* inference_geo, if it may cost more; "": none is named */
    char speed[16];        /* at which it ran; "": none is named */
    struct edge_uncounted uncounted;
};

enum { EDGE_SUMMARY_CHOICES = 8, EDGE_SUMMARY_REASON_MAX = 40 };

/* What a response says about itself. A string is empty if the provider sent no usable value. */
struct edge_summary {
    char id[PROTO_NAME_MAX + 1], model[PROTO_NAME_MAX + 1];
    char reasons[EDGE_SUMMARY_CHOICES][EDGE_SUMMARY_REASON_MAX + 1]; /* by the choice's index */
};

/* What a stream or an answer has shown so far. */
struct edge_meter {
    struct edge_usage usage;
    int64_t text_bytes;  /* of generated text */
    int64_t plain_bytes; /* part of it: ASCII letters and blanks, of which a token has several */
    int64_t odd_bytes;   /* part of plain_bytes: letters that seldom follow the one before */
    int64_t words;       /* blanks in it that do not follow a blank: each begins a token */
    int64_t thought_bytes; /* The part of text_bytes that is reasoning, or a summary of it. */
    int64_t pieces;      /* images in the answer; 0: it does not list them */
    uint64_t begun;      /* a bit for each choice of a stream */
    uint64_t ended;      /* ... and for each one that is complete */
    bool off_schema;     /* the provider says that the answer breaks its schema */
    bool opens;          /* the report is that of an answer's beginning; another one follows */
    bool done;           /* the event that ends the stream has come */
    bool failed;         /* the body says that the provider failed, whatever the status is */
    bool generated;      /* ... but that the model had written something, which may not be shown */
    bool billed_error;   /* ... or the provider bills such an error; `generated` is then set, too */
    bool own_fault;      /* A stream's error says that the provider is at fault, not the request. */
    bool overloaded;     /* The error reports an overload or a rate limit. */
    bool blames_request; /* The error has, or stands for, a 4xx status other than 408. */
    bool output_began;   /* A block, item or part of the output has begun, even without text. */
    bool by_program;     /* the model's program has called a tool, so the model may not have run */
    bool stored;         /* the last event, or the answer, is a JSON object of a stored response */
    /* The model that the answer names first, or beside its last report. "": it names none. */
    char model[PROTO_NAME_MAX + 1];
    struct edge_outline *outline; /* set while a long answer is read: outline.h */
    struct edge_summary *summary; /* This is NULL unless the call is traced. */
    struct edge_chunks *chunks;   /* It corrects the events of a chat, or is NULL: openai_format.h. */
};

/* Merges a usage object into *usage. False: it is not one, or reports neither tokens nor a cost. */
bool edge_usage_read(struct edge_usage *usage, yyjson_val *object);
/* Copies a model's name from an answer. It stays as it is if the value cannot be one. */
void edge_usage_name(char name[PROTO_NAME_MAX + 1], yyjson_val *value);
/* Takes the cost from a header of the answer. `text` is a number of dollars. */
void edge_usage_take_cost(struct edge_usage *usage, const char *text);
/* Reads the member service_tier of a request, an answer or a report, if it is there. */
void edge_tier_read(struct edge_tier *tier, yyjson_val *object);
void edge_tier_name(struct edge_tier *tier, yyjson_val *value); /* the same for its value */
/* A number of dollars. False, and nothing is written: it is not one, or exceeds
 * EDGE_COST_MAX_NANOS. */
bool edge_usage_cost(struct proto_str text, int64_t *cost_nanos);

/* After this stop reason of Anthropic, the answer must be dropped, and its tools must not run. */
#define EDGE_OFF_SCHEMA_REASON "schema_enforcement_failed"
#define EDGE_OFF_SCHEMA_MESSAGE                                                                    \
    "The model's answer does not match its schema (" EDGE_OFF_SCHEMA_REASON ")."

/* stream_end.c */
/* Sets meter->own_fault by the object that has the code or type of a stream's error. */
void edge_meter_blame(struct edge_meter *meter, yyjson_val *error);
/* Notes an event of the choice with this index. ends: the event says why the choice has ended. */
void edge_meter_choice(struct edge_meter *meter, uint64_t index, bool ends);
/* Returns whether the events so far tell the client how its answer has ended, well or badly. */
bool edge_meter_has_end(const struct edge_meter *meter);
/* Returns whether an event's data is OpenAI's [DONE]. */
bool edge_is_done_mark(const char *data, size_t n);

/* units.c */
void edge_usage_units(const struct edge_usage *usage, struct proto_units *units);
void edge_usage_add_beside(const struct edge_usage_beside *beside, struct proto_units *units);
void edge_usage_list(const struct proto_units *units, struct proto_settle *settle);
int64_t edge_units_input(const struct proto_units *units); /* tokens of all kinds */
int64_t edge_units_output(const struct proto_units *units);

/* summary.c: merges a response, or one event of a stream, into *s. */
void edge_summary_read(struct edge_summary *s, yyjson_val *root);

/* meter.c */
/* Parses a response or an event with `parse`. If that fails, counts its text and returns NULL. */
yyjson_doc *edge_meter_parse(struct edge_meter *meter, yyjson_doc *(*parse)(const char *, size_t),
                             const char *text, size_t n);
/* Counts generated text. */
void edge_meter_text(struct edge_meter *meter, const char *text, size_t n);
/* Counts the strings inside a value, without labels, signatures and repeated reasoning. */
void edge_meter_strings(struct edge_meter *meter, yyjson_val *value);
/* The same for a value that is reasoning, or a summary of it. */
void edge_meter_thought(struct edge_meter *meter, yyjson_val *value);
/* Reads who has made a block or an item of the output: sets by_program. */
void edge_meter_caller(struct edge_meter *meter, yyjson_val *item);
/* Counts the generated text in JSON that broke off or is not valid. Other bytes, such as a page of
 * HTML, count nothing. */
void edge_meter_broken(struct edge_meter *meter, const char *json, size_t n);

#endif
