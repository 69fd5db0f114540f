/* SPDX-License-Identifier: Apache-2.0
 * The APIs that an edge serves: chat completions, completions, embeddings, messages, responses,
 * images, speech and moderations. A dialect is the table of one API. It says where its
 * requests come from and go to, how they are read, bounded and edited, what their answers cost, and
 * how an error looks. The exchange knows an API by its dialect alone.
 *
 * A new API is a file that defines edge_dialect_NAME, and NAME in EDGE_DIALECTS. Other code asks
 * the columns of a dialect, and never compares its address.
 *
 * All functions are pure: they keep nothing between two calls, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_DIALECT_H
#define HOLDFAST_EDGE_DIALECT_DIALECT_H

#include "edge/base/config.h"
#include "edge/dialect/edit.h"
#include "edge/dialect/error.h"
#include "edge/dialect/usage.h"

enum { EDGE_FOUND_ANY = INT32_MAX };

/* No request can limit the queries of Gemini's grounding. So many are held for each tool and answer. */
enum { EDGE_QUERIES_MAX = 50 };

/* Another model that the provider may run within the call: others.h. */
struct edge_other {
    char model[PROTO_NAME_MAX + 1]; /* "": the provider chooses it */
    bool fast, standard;            /* a fallback's own speed; neither: that of the call */
    uint8_t masks;                  /* images that an image tool brings */
    /* A fallback's own max_tokens, or 0. For an image tool, the result of edge_images_size. */
    int64_t size;
};

/* What OpenRouter's field `provider` asks for: hosts.h. Prices are as in proto/rules/price.h. */
struct edge_host_choice {
    bool given, needs_caps;
    int64_t max_input, max_output; /* The client's caps on the prices; -1: none. */
    int64_t max_request_nanos, max_image_nanos; /* Its caps on the fees; -1: none. */
};
/* The prices that such a call is charged. */
struct edge_host_prices {
    bool known, adds_caps;
    int64_t input, output, request_nanos;
};

/* Names the tool or part behind a description such as "an item that is not text". */
enum { EDGE_CULPRIT_NAME_MAX = 48 };
struct edge_culprit {
    const char *of;    /* That description, as static text. NULL: nothing is named. */
    const char *field; /* The list that has it, as static text. NULL: `name` is a field. */
    char name[EDGE_CULPRIT_NAME_MAX + 1]; /* "": it has no type that can be shown. */
};

/* What of a request decides its input's bound and price, beside the length of its text. */
struct edge_parts {
    /* What is added to one token for each byte of the body. Below 0 if the body contains data, such
     * as an image: its bytes are not text. */
    int64_t tokens;
    int64_t longer;        /* tokens beyond one a byte: edge/dialect/compat.h */
    int64_t sealed_bytes;  /* of encrypted reasoning, which the model may leave out */
    int64_t images;        /* all of them */
    int64_t sized_tokens;  /* ... of those whose size is known */
    int64_t unsized;       /* the number of the others */
    int64_t windows;       /* contexts that a part may fill whose length is not known */
    const char *windowed;  /* static text: such a part; NULL: none */
    const char *unbounded; /* static text: a part whose cost nothing bounds; NULL: none */
    struct edge_culprit culprit;
    struct edge_culprit image_out; /* The field that asks for images as output, if any. */
    bool audio_in, audio_out;
    bool outside; /* A part is of an unknown type, or refers to content elsewhere. */
    struct edge_host_choice hosts;
    /* How often tools that the provider runs can be called. After each call the model reads all its
     * input again, and what the tool has found. */
    int64_t hosted;
    int64_t found;    /* tokens that one such call finds at most; EDGE_FOUND_ANY: only the context
                       * bounds them */
    int64_t searches; /* of them, those that are billed as searches of the web */
    /* ... and those that summarize the conversation. The call's bound does not count what they write. */
    int64_t summaries;
    bool limited_by_edge; /* A hosted tool has no limit of its own, and gets hosted_calls. */
    bool searches_tools;  /* It has Claude's tool search. */
    /* Each round of that may load so many tokens. It becomes 0 when `hosted` counts the rounds. */
    int64_t loadable;
    int64_t image_calls; /* ... and those that may make an image. 0: `others` are fallbacks */
    unsigned n_others;
    struct edge_other others[EDGE_OTHERS_MAX];
    bool has_advisor;
    char advisor[PROTO_NAME_MAX + 1]; /* its model; "": it names none, or advisors name several */
    bool by_search, by_maps; /* Gemini may ground its answer in these */
    bool bills_found;        /* it has other tools, too, whose results are billed as input */
    int64_t queries;         /* that are held for each kind of grounding: edge_call_fit */
};

#define EDGE_DIALECTS(X)                                                                           \
    X(chat)                                                                                        \
    X(completions)                                                                                 \
    X(embeddings)                                                                                  \
    X(messages)                                                                                    \
    X(count_tokens)                                                                                \
    X(responses)                                                                                   \
    X(input_tokens)                                                                                \
    X(compact)                                                                                     \
    X(images) X(speech) X(moderations) X(transcriptions) X(translations) X(rerank_v2) X(rerank_v1) \
        X(rerank) X(search) X(image_edits)

enum {
    EDGE_PRICE_UNITS = 1000000000, /* that a price is for */
    EDGE_OPTION_BYTES = 32,
    EDGE_ALLOWANCE_TOKENS = 32768, /* reasoning_allowance, where a model needs one */
    EDGE_CUT_BYTES = 3 * EDGE_ERROR_BODY + 6 * PROTO_NAME_MAX + 512,
};

/* A provider has refused these betas, and these fields of betas (edge/translate/betas.h). Each
 * entry is the hash of a name. If the list is full, a new entry replaces the oldest one. */
enum { EDGE_REFUSED_MAX = 32 };
struct edge_refused {
    uint32_t names[EDGE_REFUSED_MAX];
    unsigned added;
};

/* What is changed of the client's own request for one target (edge/exchange/failover/repair.h). */
enum { EDGE_SEALS_MAX = 1024 };
struct edge_repairs {
    uint8_t seals[EDGE_SEALS_MAX / 8]; /* A bit for each seal that is removed. */
    bool any_seal;
    bool guessed;            /* The target has refused a seal in this call. */
    uint8_t attachments;     /* The sorts of edge/translate/unreadable.h that become notes. */
    unsigned history, hints; /* The bits of edge/translate/history.h and hints.h. */
};

static inline bool edge_repairs_any(const struct edge_repairs *r)
{
    return r->any_seal || r->attachments != 0 || r->history != 0 || r->hints != 0;
}

/* How a request is changed, because its provider has refused it (amend.h). All zeros: not at all. */
struct edge_amends {
    /* Habits of the model, which count for later calls, too. */
    enum edge_bound_member bound_member;
    bool refuses_metadata; /* as in struct edge_provider_kind */
    bool no_report;        /* the edge adds no stream_options */
    /* These count for later calls of the same key. */
    struct edge_refused refused;
    struct edge_repairs repairs;
    unsigned no_hints; /* that a translation leaves out: a bit for each enum edge_hint */
    bool as_response;  /* The model has refused a chat, and has asked for the Responses API. */
    bool as_chat;      /* The provider lacks the client's API: edge/exchange/failover/missing_api.h. */
    bool unenforced;   /* The translation loses what edge/translate/enforcement.h describes. */
    /* Of this call alone. */
    bool switched;       /* bound_member was changed */
    bool no_customer;    /* metadata.customer_id is removed, although the answer is stored */
    bool no_verbose;     /* A transcript is asked for in the client's format. */
    bool no_bound;       /* the edge adds no output bound */
    bool endless;        /* ... and no refusal has shown that the window is a tighter one */
    unsigned lowered;    /* how often it has lowered its bound */
    int64_t lower_bound; /* it adds this one; 0: its usual one */
    int64_t named_bound; /* The provider has named this as its highest bound. 0: it has not. */
    bool blank_reasoning; /* A translation gives each assistant's message a reasoning_content. */
    bool in_vain;        /* a refusal came again after its change, so nothing is remembered */
};

/* What was read of a request's body. */
struct edge_call {
    const struct edge_dialect *dialect;
    int64_t hosted_calls; /* [edge] hosted_calls. Set it before edge_call_read. 0: the default */
    const char *body;     /* the client's bytes; they must outlive the call */
    size_t body_len;
    const struct edge_form *form; /* of which `body` was made. Set it before edge_call_read */
    yyjson_doc *doc;  /* NULL after edge_call_close */
    yyjson_val *root; /* of doc: an object without duplicate members */
    char model[PROTO_NAME_MAX + 1];
    bool named_by_path; /* set it and `model` before edge_call_read: the body's model is ignored */
    char customer[PROTO_NAME_MAX + 1]; /* whom the call is made for; "": not said */
    bool stream;
    bool wants_usage;   /* the client asks for the event that reports usage */
    bool bounds_output; /* the API has an output that can be bounded */
    int64_t choices;    /* answers asked for */
    int64_t max_output; /* tokens of each answer; 0: the client set no bound */
    const char *bound_alias; /* The field of that bound, if it is not the dialect's bound_field. */
    int64_t
        lifted_output;    /* the same by a member that overrides it at some providers; -1: no end */
    const char *lifted_by; /* That field's name, as static text. */
    int64_t extra_output; /* tokens billed as output beyond that */
    /* max_output is that of one call of the model, and there is one more after each call of a tool
     * that the provider runs. edge_call_fit counts them as extra_output. */
    bool bounds_round;
    /* The stored response that the call refers to, as its id was told to the client; "": none */
    char previous[PROTO_NAME_MAX + 1];
    char kept_item[PROTO_NAME_MAX + 1]; /* the same for the last item that the provider looks up */
    char compared[PROTO_NAME_MAX + 1];  /* the same for comparison_response_id */
    /* The edge has no exact size for one of those ids, so the provider's counter gets them. */
    bool counts_ids;
    bool stores; /* the provider keeps the answer, so that later calls can go on from it */
    bool diagnoses;        /* It asks for cache diagnostics: diagnostics.h. */
    bool owns_diagnosed;   /* The message that it names there is the caller's own. */
    bool guarded;          /* guardrails check it */
    bool has_parameters;   /* It was read with its route's parameters, which `body` lacks. */
    bool all_turns;        /* it asks that the model reads the reasoning of earlier turns, too */
    bool current_turn;     /* It asks that the model leaves that reasoning out. */
    bool has_unsigned;     /* the conversation has translated reasoning: unsigned.h */
    struct edge_tier tier; /* that is asked for */
    char resolution[EDGE_OPTION_BYTES]; /* An interaction's media_resolution, or "". */
    struct edge_parts parts;
    /* What is asked for that has a price of its own, as "fast" or "fast+us"; "": nothing. */
    char option[EDGE_OPTION_BYTES];
    uint8_t speed_bytes;       /* so many of its first bytes are the speed */
    int64_t pieces;            /* images, characters, seconds or search units */
    bool by_piece;             /* they are charged, not their tokens: edge_media_fit */
    int64_t counted_pieces; /* of `pieces` that are a bound: charged if the answer reports none */
    int64_t least_pieces;   /* that the provider bills: edge_media_fit */
    bool plain;             /* the client wants a transcript as plain text */
    bool verbose;           /* The provider is asked for `verbose_json` in place of `format`. */
    enum {
        EDGE_TRANSCRIPT_JSON,
        EDGE_TRANSCRIPT_TEXT,
        EDGE_TRANSCRIPT_SRT,
        EDGE_TRANSCRIPT_VTT,
        EDGE_TRANSCRIPT_VERBOSE,
        EDGE_TRANSCRIPT_OWN, /* Another format, or options that `verbose_json` could break. */
    } format;
    /* While edge_call_hold_as has replaced these fields, the client's own values are kept here. */
    struct {
        bool kept;
        struct edge_parts parts;
        int64_t choices, lifted_output, extra_output;
    } own;
    struct edge_amends amends; /* set them before edge_call_max_output */
    struct edge_host_prices host_prices; /* set them before edge_call_fit */
    bool spares_hosts; /* Its price may find no host, so `cap_hosts = auto` adds no cap. */
    bool bounds_tool_search; /* edge_call_fit counts its rounds. Otherwise it has no bound. */
    bool uncaps_tools; /* The edge does not add hosted_calls as a limit (edge/money/rounds.h). */
    bool prices_images;      /* The result of edge_prices_images. Set it before edge_call_fit. */
    /* set by edge_call_fit */
    bool priority;         /* the provider may bill the priority tier */
    bool hour_cache;       /* text may be cached for an hour or longer */
    bool hour_cache_of_gpt;
    int64_t image_tokens;  /* the most for all images; part of input_tokens */
    int64_t input_tokens;  /* the bound is this and one token for each byte that is forwarded */
    int64_t
        fallback_output; /* tokens that fallback models may write; they are held at their prices */
    const char *unbounded; /* the part whose cost has no bound; NULL: none */
};

/* What a member of a request does to the cost of the call. */
struct edge_cost_member {
    const char *name;
    enum {
        EDGE_COST_FREE,      /* nothing beyond the bytes that it has */
        EDGE_COST_READ,      /* the dialect reads it */
        EDGE_COST_OPTION,    /* its value chooses a row of prices: MODEL@VALUE */
        EDGE_COST_WINDOW,    /* it adds text that only the model's context window bounds */
        EDGE_COST_UNBOUNDED, /* the provider may bill what nothing bounds */
        /* It is refused: it moves the bill to another account, or refers to something that the
         * provider keeps for its account, which all tenants share. */
        EDGE_COST_REFUSED,
    } kind;
};

/* The code of an answer that has reached a bound which the edge has set. */
#define EDGE_OUTPUT_LIMIT_CODE "output_limit_reached"

/* Why a stream ends early. */
struct edge_cut {
    const char *id; /* of the hold */
    int64_t created_s;
    const struct edge_error *error;
    const struct edge_usage *usage; /* the provider's last report; NULL: it is not final */
    bool broken;                    /* the provider's stream broke off */
    bool at_limit;                  /* the answer has exceeded a bound that the client expects */
    bool may_retry;                 /* the client may repeat the call */
    bool first;                     /* the client has had no event */
    bool after_block;               /* in Messages, a complete block of text precedes the error */
};

/* Returns whether the stream ends with an error even in an API that has a finish reason for a length
 * or a filter. */
static inline bool edge_cut_is_error(const struct edge_cut *cut)
{
    return cut->broken || !(cut->at_limit || cut->error->ceiling == EDGE_CEILING_guardrail);
}

/* What is not billed as text. A model has a price for its pieces, or for their tokens. */
struct edge_media {
    uint8_t piece, token; /* enum proto_unit */
    /* The tokens of output, at most. NULL: there are none. */
    int64_t (*tokens)(const struct edge_call *call, const struct edge_route *route);
    const char *usual; /* the option that the model's own row is for */
    bool reported;     /* call->pieces is only a bound; the answer tells how many are billed */
};

/* How the requests and answers of an API write a conversation. An API shares its schema with the
 * paths below it, such as the one that counts tokens. */
enum edge_schema {
    EDGE_SCHEMA_OTHER, /* It has no conversation, or that of Gemini's generateContent. */
    EDGE_SCHEMA_CHAT,
    EDGE_SCHEMA_MESSAGES,
    EDGE_SCHEMA_RESPONSES,
    EDGE_SCHEMA_INTERACTIONS,
    EDGE_SCHEMAS
};

/* The files that an API takes in a body of multipart/form-data: form.h. */
enum edge_upload {
    EDGE_UPLOAD_NONE,
    EDGE_UPLOAD_RECORDING,
    EDGE_UPLOAD_IMAGES, /* The body may be JSON instead. */
};

struct edge_dialect {
    const char *path;          /* at the edge: "/v1/chat/completions" */
    const char *upstream_path; /* at the provider, behind its base_url */
    const char *query;         /* passes to the provider if the client sends it; NULL: none does */
    const char *request_id;    /* the header field of an answer that identifies the call */
    /* Gemini's API: what follows the model in the path, as ":generateContent". Else NULL. */
    const char *action;
    /* The query alt=sse chooses this dialect instead. NULL: it chooses no other one. */
    const struct edge_dialect *with_sse;
    bool answers_as_event; /* The client gets a whole answer as events, and asks for no stream. */
    bool no_comments; /* its clients take a comment line in a stream for an error */
    /* The member with the conversation, which clients send again in each turn; NULL: there is none. */
    const char *turns;
    /* Providers bill nothing. A call holds and costs $0, and counts as a call where calls are limited. */
    bool free;
    bool unless_priced; /* ... but some do: a model with a price for input is charged */
    enum edge_upload upload;
    const char *default_model;      /* NULL: a request must name one */
    const struct edge_media *media; /* NULL: the output is text */

    /* Batches, the probe and the list of models call the API by this name. NULL: none uses it. */
    const char *name;
    /* OpenTelemetry's conventions call the operation by this name. NULL: the end of `path`. */
    const char *operation;
    enum edge_schema schema;
    bool embeds;       /* It is OpenAI's API for embeddings. */
    bool translatable; /* A provider that does not speak the API can get its calls in another. */
    /* A request that the edge writes itself must have this header. NULL: it needs none. */
    const char *version_header;

    /* This field of a request bounds its output. NULL: the API has no such field. */
    const char *bound_field;
    bool has_newer_bound; /* Some providers want max_completion_tokens in its place. */
    bool needs_bound;     /* Providers refuse a request without that field. */
    bool writes_unbound;  /* The model writes text, although the API has no such field. */

    /* This field of a request continues a stored response. NULL: the API has no such field. */
    const char *previous_field;
    bool by_id; /* The path names a stored response. There is no body, and no model runs. */
    bool stores_by_default; /* The provider stores an answer unless the request forbids that. */
    bool always_streams;    /* The path asks for a stream; the body does not. */
    bool usage_on_request;  /* A stream reports its usage only if stream_options asks for it. */
    bool has_labels;        /* A repair may drop `user` and the like: edge/translate/hints.h. */
    bool reads_fallbacks;   /* `read` bounds the cost of the field `fallbacks`: others.h. */
    bool all_verbose;       /* Every model of the API can answer in `verbose_json`. */

    /* Which models can take the place of the one that a call names, if a budget asks for a cheaper
     * one (F16). */
    enum edge_swap {
        EDGE_SWAP_NONE, /* none: the client needs that very model, or few models speak the API */
        EDGE_SWAP_PROVIDER, /* those of the same provider: others may not speak the API */
        EDGE_SWAP_ANY,
    } swap;

    /* Lists; each ends with NULL. */
    const char *const *request_fields; /* header fields that pass from the client to the provider */
    const char *const *stream_fields;  /* those that pass back to a stream, beside request_id */
    const struct edge_cost_member *cost_members;

    /* Fills the call from call->root. False: the request is refused, and error is set. */
    bool (*read)(struct edge_call *call, struct edge_error *error);
    /* Adds the edits that bound the output by max_output, and ask for a report of usage. NULL:
     * there are none. `members` are the places of the body's members. */
    void (*edit)(const struct edge_call *call, const struct edge_route *route, int64_t max_output,
                 const struct edge_members *members, struct edge_edits *edits);
    /* Writes the provider's body for a call that has a form. Returns 0 or -ENOMEM. */
    int (*write)(const struct edge_call *call, const char *model, struct base_buf *out);
    /* Meters the data of one event; sets meter->done at the one that ends the stream. True: the
     * event is hidden from this client. */
    bool (*event)(const struct edge_call *call, struct edge_meter *meter, const char *data,
                  size_t n);
    /* Meters a whole answer. */
    void (*answer)(const struct edge_call *call, struct edge_meter *meter, const char *body,
                   size_t n);
    /* Writes the events that end a stream early (edge_cut), and returns their length; 0: they do
     * not fit. EDGE_CUT_BYTES are enough. NULL: the API has no streams. */
    size_t (*cut)(const struct edge_call *call, const struct edge_cut *cut, char *out, size_t cap);
    /* Writes an error's body, at most cap bytes, and returns its length; 0: it does not fit.
     * EDGE_ERROR_BODY bytes are enough for every error. */
    size_t (*error)(const struct edge_error *error, char *out, size_t cap);
};

#define EDGE_DIALECT_DECLARE(name) extern const struct edge_dialect edge_dialect_##name;
EDGE_DIALECTS(EDGE_DIALECT_DECLARE)
/* GET and DELETE of a stored response, whose id follows the path. It is not in the list. */
EDGE_DIALECT_DECLARE(stored)

extern const struct edge_dialect *const edge_dialects[]; /* all of them; ends with NULL */
/* The API that the path belongs to, in any form of path.h; NULL: none. */
const struct edge_dialect *edge_dialect_find(const char *path);
/* The API in which the route's provider gets such a call: the same one if it speaks that, and else
 * the first one of chat, messages and responses that it speaks. */
const struct edge_dialect *edge_dialect_upstream(const struct edge_dialect *dialect,
                                                 const struct edge_route *route);
/* The same for one call, whose amends are set. */
static inline const struct edge_dialect *edge_call_upstream(const struct edge_call *call,
                                                            const struct edge_route *route)
{
    if (call->amends.as_response)
        return &edge_dialect_responses;
    if (call->amends.as_chat)
        return &edge_dialect_chat;
    return edge_dialect_upstream(call->dialect, route);
}
/* Whether a call is translated between messages and responses, in either direction. */
static inline bool edge_dialect_is_composed(const struct edge_dialect *dialect,
                                            const struct edge_dialect *upstream)
{
    return upstream != dialect && dialect->schema != EDGE_SCHEMA_CHAT &&
           upstream->schema != EDGE_SCHEMA_CHAT;
}
/* Whether a call is translated to a chat if its provider gets it in the API `upstream`. */
static inline bool edge_dialect_becomes_chat(const struct edge_dialect *dialect,
                                             const struct edge_dialect *upstream)
{
    return upstream != dialect && upstream->schema == EDGE_SCHEMA_CHAT;
}
/* Whether a call of this API can go to the route's provider. A chat always becomes a message. Any
 * other translation is made only if the provider's section asks for it. */
bool edge_dialect_reaches(const struct edge_dialect *dialect, const struct edge_route *route);
/* Whether it can go there translated, if it reaches no target at all. */
bool edge_dialect_falls_back(const struct edge_dialect *dialect, const struct edge_route *route);
/* Whether it would become a response there, or a response a message. Other targets come first. */
bool edge_dialect_is_last_resort(const struct edge_dialect *dialect,
                                 const struct edge_route *route);

/* Parses and reads a body; `call` is zero but for its dialect. False: error is set. The call is to
 * be closed in either case. */
bool edge_call_read(struct edge_call *call, const char *body, size_t n, struct edge_error *error);
/* The same for a body that the edge has written. The customer is known by then, so the body's IDs
 * need not be valid names, and call->customer gets a placeholder. like: NULL, or the body of which
 * this is an edited copy (see edge_json_read_like). */
bool edge_call_read_sent(struct edge_call *call, struct proto_str body,
                         const struct edge_parsed *like, struct edge_error *error);
/* Reads the call anew, with its model and customer. The caller frees the old document. */
bool edge_call_read_again(struct edge_call *call, struct proto_str body, struct edge_error *error);
static inline bool edge_call_takes_parameters(const struct edge_call *c, const struct edge_route *r)
{
    return (r->parameters != NULL || r->drop_parameters[0] != '\0') && c->dialect->name != NULL;
}
/* Writes the body of such an open call with the route's parameters, except those that `but` lists. */
bool edge_call_add_parameters(const struct edge_call *call, const struct edge_route *route,
                              const char *but, struct base_buf *out, struct edge_error *error);
/* Lets the call be bounded by what was read of `sent`, its translation. NULL undoes that. */
void edge_call_hold_as(struct edge_call *call, const struct edge_call *sent);
/* Frees the parsed body, which is far larger than its bytes. What was read of it stays. */
void edge_call_close(struct edge_call *call);
/* Parses the body again after edge_call_close. False: error is set. */
bool edge_call_reopen(struct edge_call *call, struct edge_error *error);

/* The output bound that the forwarded request carries: the client's, else the route's, else the
 * configuration's. model_max and window are those of the price catalogue; 0: unknown. */
int64_t edge_call_max_output(const struct edge_call *call, const struct edge_route *route,
                             const struct edge_config *config, uint32_t model_max, uint32_t window);
/* Lowers `most`, a bound of the edge, to what the window and the provider's refusals leave. */
int64_t edge_call_own_bound(const struct edge_call *call, const struct edge_route *route,
                            int64_t most, uint32_t window);
/* Tokens that each answer may have beyond its bound, because that leaves out the model's reasoning.
 * name: the catalogue's. */
int64_t edge_call_allowance(const struct edge_call *call, const struct edge_route *route,
                            const char *name);
/* Writes the body to forward. `out` is empty before, and stays empty if the client's own bytes can
 * be forwarded. False: no memory; error is set. */
bool edge_call_edit(const struct edge_call *call, const struct edge_route *route,
                    int64_t max_output, struct base_buf *out, struct edge_error *error);
/* The edits that make that body, for a call without a form. False: error is set, and none is added. */
bool edge_call_find_edits(const struct edge_call *call, const struct edge_route *route,
                          int64_t max_output, struct edge_edits *edits, struct edge_error *error);
/* The input that is billed if the provider calls its own tools as often as the call allows. input:
 * of one call of the model; window: the most that one can read, 0: unknown. */
int64_t edge_call_hosted_input(const struct edge_call *call, int64_t input, int64_t max_output,
                               uint32_t window);
/* Bounds the input for a model. name: the catalogue's; NULL: the model has no price. window: the
 * tokens that it can read at most; 0: unknown. max_output: see edge_call_max_output. Must be called
 * before edge_call_bound, and may be called again for another model. */
void edge_call_fit(struct edge_call *call, const struct edge_route *route, const char *name,
                   uint32_t window, int64_t max_output);
/* Sets call->unbounded to `what`, which is static text, and blames the tool or field `name`. */
void edge_call_blame(struct edge_call *call, const char *what, const char *name);
/* Writes a sentence that names the tool or part behind call->unbounded, and a space after it. The
 * text is empty if call->unbounded is such a name itself. */
enum { EDGE_CULPRIT_BYTES = EDGE_CULPRIT_NAME_MAX + 64 };
void edge_call_name_culprit(const struct edge_call *call, char out[EDGE_CULPRIT_BYTES]);
/* Whether Google bills all queries of this model's grounding as one. */
bool edge_grounds_once(const char *model);
/* Bounds the output of a dialect with media, for a model with these prices. False: none of them is
 * for such output. */
bool edge_media_fit(struct edge_call *call, const struct edge_route *route,
                    const struct proto_point *points, uint32_t n_points);
/* The pieces that are charged. reported: by the answer; 0: none. */
int64_t edge_media_pieces(const struct edge_call *call, int64_t reported);
/* Whether one of the prices is for tokens of generated images. The output bound then covers them. */
bool edge_prices_images(const struct proto_point *points, uint32_t n_points);
/* Whether the prices are for images or sound, and none is for text. */
bool edge_media_only(const struct proto_point *points, uint32_t n_points);
/* An upper bound of what the call costs with so many tokens of input, by the prices that can apply
 * to it. 0 or -ERANGE. */
__attribute__((warn_unused_result)) int edge_call_bound(const struct edge_call *call, int64_t input,
                                                        int64_t max_output,
                                                        const struct proto_point *points,
                                                        uint32_t n_points, int64_t *nanos);
/* The units of the highest prices in that bound: enum proto_unit. */
struct edge_dearest {
    uint8_t input, output;
};
void edge_call_dearest(const struct edge_call *call, int64_t input,
                       const struct proto_point *points, uint32_t n_points,
                       struct edge_dearest *dearest);

#endif
