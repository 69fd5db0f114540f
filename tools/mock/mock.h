/* SPDX-License-Identifier: Apache-2.0
 * holdfast-mock: a provider for demos, tests and benchmarks. It speaks the APIs of OpenAI and
 * Anthropic. Its answers depend on the request alone, so a test can compute tokens and cost by
 * itself:
 *
 *   prompt_tokens      a token for every 4 bytes of all message content (of the prompt or the input
 *                      for /v1/completions and /v1/embeddings), decoded from JSON, and of the JSON of
 *                      the tools; rounded up
 *   completion_tokens  n * min(--tokens, max_completion_tokens or max_tokens); a token is a word
 *   cost               metadata.mock_cost, else --cost-nanos, else the tokens at --price-in-nanos
 *                      and --price-out-nanos; sent only with --cost-header
 *
 * A request can override this by fields of its `metadata`, strings or numbers:
 *
 *   mock_latency_ms, mock_interval_ms   time before the first byte; time between tokens
 *   mock_tokens, mock_prompt_tokens
 *   mock_cached_tokens, mock_written_tokens, mock_written_1h_tokens   parts of the prompt: read from
 *                        a cache, written to it, written for an hour
 *   mock_searches=2      so many searches of the web
 *   mock_maps=1          Gemini's answer is grounded with Maps
 *   mock_video_tokens=N  so many tokens of Gemini's prompt are video
 *   mock_images=2        the image tool of a response makes so many images
 *   mock_fallback=1      a message comes from the model "backup", after a refusal that is waived;
 *                        2: after one that is billed
 *   mock_refusal=1       a message is a refusal that is waived; 2: one that is billed
 *   mock_speed=1         a message has run at standard speed; 2: fast
 *   mock_compaction=1    the prompt of a message is summarized first
 *   mock_pace=60         as with --generate, but mock_tokens at so many a second, none hidden
 *   mock_hidden_tokens=N ... of which the first N are reasoning that nobody sees
 *   mock_cut_tokens=N    ... and the connection ends after N of them; a whole answer is made and
 *                        billed, and breaks off at that share of its bytes
 *   mock_text=code       with --tokenize, the answer is code, letters or chinese instead of prose
 *   mock_ignore_max=1    mock_tokens may pass max_tokens
 *   mock_status=500      an error with that status, in OpenAI's shape
 *   mock_echo=1          ... that quotes the request's Authorization
 *   mock_cut_after=N     the connection ends after N events, without [DONE]; 0: before the head
 *   mock_cut_in_order=1  ... but the HTTP response ends in order, as behind a relay
 *   mock_hang=1          no answer until the caller leaves; mock_hang_after=N: after N events
 *   mock_no_usage=1      no usage
 *   mock_cost=0.0012     the cost in dollars
 *   mock_script=NAME     the recorded stream --script-dir/NAME, byte for byte; of a .jsonl file
 *                        every line becomes an event, and [DONE] the last one
 *   mock_piece=7         the stream in pieces of 1 to 7 bytes, each a chunk of its own
 *   mock_stamp=1         each word of a chat stream is @N@, where N is the time of CLOCK_MONOTONIC
 *                        at which it was sent; so a load generator on this machine sees its delay
 *
 * /v1/moderations flags each text that contains "mock_flag". With "mock_fail" it answers 500, and
 * with "mock_hang" never.
 *
 * With --tool NAME=INPUT the answer to a request that offers the tool NAME calls it, unless the
 * request has --tool-calls results of tools. So an agent takes so many turns with a tool, and then
 * ends. The first {n} in INPUT becomes the number of the turn: agents stop at equal calls.
 *
 * With --cache a call to /v1/messages reads from a prompt cache all that stands before the last
 * message of the assistant, and writes the rest to it.
 *
 * With --generate the mock takes its time as a provider does, so that tests can end a call in its
 * midst. For each call it draws the length of the answer and a pace of 5 to 300 tokens a second. A
 * token has 1 to 12 bytes, an event 1 to 8 tokens. In one call of five, three quarters of the
 * tokens are reasoning that nobody sees. When the caller leaves, the mock notices it after 0 to
 * 2 s, and bills until then.
 *
 * With --tokenize the tokens of a prompt depend on its text (tokens.c). A generated answer is cut
 * from a real text by the same rule (samples.c).
 *
 * With --as-if JSON the mock reads that in place of each body, which costs a benchmark less time.
 * The prompt then has a token for every 4 bytes of the real body.
 *
 * batch.h describes batches and their files, and account.h the reports of --admin-key.
 *
 * With --strict it has the habits of one real provider (strict.h).
 *
 * A worker is a thread with a loop and a server of its own. Workers share only the options, which
 * do not change, and struct mock_stats.
 */
#ifndef HOLDFAST_TOOLS_MOCK_MOCK_H
#define HOLDFAST_TOOLS_MOCK_MOCK_H

#include "proto/base/buf.h"
#include "proto/base/log.h"
#include "proto/http/response.h"
#include "proto/http/server.h"
#include "proto/rules/money.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>
#include <uv.h>

enum {
    MODEL_BYTES_MAX = 512,  /* of a model's name as a JSON string */
    CALLER_BYTES_MAX = 512, /* likewise */
    TOOL_INPUT_MAX = 1000,
    SCRIPT_NAME_MAX = 256,
    SCRIPT_BYTES_MAX = 16 << 20,
    CHOICES_MAX = 128,
    INPUTS_MAX = 2048, /* of one call for embeddings or moderations */
    TOKENS_MAX = 1000000,
    WORKERS_MAX = 64,
    MODELS_MAX = 64,
    EMBEDDING_DIMENSIONS = 8,
    MOCK_NOTICE_MAX_MS = 2000,
    MOCK_IMAGE_PROMPT = 20,   /* tokens that the image tool reads for an image, */
    MOCK_IMAGE_TOKENS = 4160, /* ... and that it writes */
    MOCK_FOUND_TOKENS = 5000, /* that Gemini's grounding finds; they are not billed */
    MOCK_SUMMARY_TOKENS = 10,
    MOCK_INPUT_IMAGE_TOKENS = 200, /* An edit bills so many for each image that it reads. */
};

enum mock_endpoint {
    MOCK_CHAT,
    MOCK_COMPLETIONS,
    MOCK_EMBEDDINGS,
    MOCK_MESSAGES,
    MOCK_COUNT_TOKENS, /* of messages */
    MOCK_RESPONSES,
    MOCK_INPUT_TOKENS, /* of responses */
    MOCK_COMPACT,
    MOCK_IMAGES,
    MOCK_SPEECH,
    MOCK_MODERATIONS,
    MOCK_GEMINI,
    MOCK_GEMINI_COUNT,
    MOCK_GEMINI_EMBED,
    MOCK_TRANSCRIPTIONS,
    MOCK_TRANSLATIONS,
    MOCK_RERANK,
    MOCK_IMAGE_EDITS,
    MOCK_ENDPOINTS
};

struct mock_kind;

struct mock_options {
    const char *host;
    uint16_t port;
    const char *port_file;
    const char *tls_cert;
    const char *tls_key;
    uint64_t latency_ms;
    uint64_t interval_ms;
    uint32_t tokens;
    const char *models[MODELS_MAX];
    size_t models_count;
    const char *cost_header;
    int64_t cost_nanos; /* of every call; -1: by token */
    int64_t price_in_nanos;
    int64_t price_out_nanos;
    const char *api_key;
    const char *admin_key;
    const char *script_dir;
    const char *as_if; /* the JSON that is read in place of each body; NULL: none */
    unsigned workers;
    bool keep_last;
    bool generate;
    bool tokenize;
    bool cache;
    uint64_t seed;
    const char *bill;
    char *tool; /* its name; NULL: none is called */
    const char *tool_input;
    size_t tool_calls;
    int64_t cut_after;            /* of each stream; -1: never */
    const struct mock_kind *kind; /* of --strict, which the others here need; NULL: none */
    uint32_t window, longest, reasoning_tokens;
    bool no_credit;
};

/* The work on one call with --generate. pace 0: not generated. */
struct mock_generation {
    uint32_t pace;       /* tokens a second */
    uint32_t hidden;     /* so many of the first tokens are reasoning that is not shown */
    uint32_t notice_ms;  /* from the caller's leaving to the end of the work */
    uint64_t started_ms; /* of the work, by CLOCK_MONOTONIC; 0: not yet */
    uint64_t random;
    const char *sample; /* the answer's text with --tokenize, else NULL */
    size_t sample_at;
};

/* What is billed at other prices, or not at all. Each is the value of its field mock_NAME. */
struct mock_extras {
    uint32_t maps, video_tokens, images, fallback, refusal, speed, compaction;
    /* The request does not set this. The mock sets it when it writes the final usage report, so a
     * reported summary is billed even if the stream breaks afterwards. */
    uint32_t summary_tokens;
};

/* What a call asks for, with the defaults filled in. */
struct mock_ask {
    enum mock_endpoint endpoint;
    char model[MODEL_BYTES_MAX];   /* as a JSON string */
    char caller[CALLER_BYTES_MAX]; /* metadata.customer_id, user or metadata.user_id, likewise */
    struct mock_generation generation;
    bool stream;
    bool include_usage;
    bool no_usage;
    bool echo;
    bool stamp;
    bool hang;
    bool base64;
    bool limited; /* max_tokens cut it: finish_reason is "length" */
    uint32_t n;
    uint32_t tokens; /* of each choice */
    uint32_t beside; /* tokens of reasoning that `tokens` and the bound leave out */
    uint64_t bound;  /* as the request names it, with --strict; 0: none */
    uint32_t prompt_tokens;
    uint32_t cached_tokens; /* these three are parts of prompt_tokens */
    uint32_t written_tokens;
    uint32_t written_1h_tokens;
    uint32_t searches;
    struct mock_extras extras;
    uint32_t units;  /* seconds of a recording, or search units, if the model bills those; else 0 */
    uint32_t heard;  /* part of prompt_tokens: sound */
    uint32_t seen;   /* part of prompt_tokens: the images of an edit */
    char format[16]; /* of a transcript */
    const char *tool; /* that the answer calls; NULL: none */
    const char *batch; /* the id of the batch that it is a line of; NULL: none */
    uint32_t key;      /* its number in the account (account.h) */
    uint32_t inputs;
    uint32_t piece;
    uint32_t sequence; /* of the next event, where events have numbers */
    int status;
    int64_t cut_after; /* -1: never */
    bool cut_in_order;
    int64_t hang_after;
    int64_t cut_tokens;
    int64_t cost_nanos; /* -1: none */
    uint64_t latency_ms;
    uint64_t interval_ms;
    char script[SCRIPT_NAME_MAX];
    char tool_input[TOOL_INPUT_MAX]; /* only set with `tool` */
    uint8_t flagged[INPUTS_MAX / 8]; /* moderations only: a bit for each input */
};

static inline bool mock_is_free(enum mock_endpoint endpoint)
{
    return endpoint == MOCK_COUNT_TOKENS || endpoint == MOCK_INPUT_TOKENS ||
           endpoint == MOCK_MODERATIONS || endpoint == MOCK_GEMINI_COUNT;
}

/* Whether answers have output. */
static inline bool mock_writes(enum mock_endpoint endpoint)
{
    return endpoint != MOCK_EMBEDDINGS && endpoint != MOCK_SPEECH && endpoint != MOCK_RERANK &&
           endpoint != MOCK_GEMINI_EMBED && !mock_is_free(endpoint);
}

static inline uint64_t mock_output(const struct mock_ask *ask)
{
    return mock_writes(ask->endpoint) ? (uint64_t)ask->n * ask->tokens + ask->beside : 0;
}

/* Counts since the start, of all workers. */
struct mock_stats {
    atomic_uint_fast64_t received[MOCK_ENDPOINTS]; /* complete requests */
    atomic_uint_fast64_t completed;                /* a whole answer with status 200 */
    atomic_uint_fast64_t failed;                   /* an error, or cut off on purpose */
    atomic_uint_fast64_t aborted;                  /* the caller left */
    atomic_uint_fast64_t in_flight;
    atomic_uint_fast64_t unauthorized;
    atomic_uint_fast64_t prompt_tokens; /* of completed calls */
    atomic_uint_fast64_t completion_tokens;
    atomic_uint_fast64_t cost_nanos; /* as the cost header reported */
};

struct mock_call;
TAILQ_HEAD(mock_calls, mock_call);

struct mock_worker {
    const struct mock_options *options;
    unsigned index;
    uv_loop_t loop;
    uv_thread_t thread;
    uv_async_t stop;
    uv_timer_t grace;
    bool stopping;
    struct http_server *server;
    struct mock_calls calls; /* those that take time */
    uint64_t sequence;
};

/* ---- text.c ---- */
/* Appends at most 4 KiB of text. Negative: no memory. */
int mock_printf(struct base_buf *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* ---- ask.c ---- */
/* Reads a request. 0, or the status of an error, with its message. */
int mock_ask_read(struct mock_ask *ask, const struct mock_options *options,
                  enum mock_endpoint endpoint, char *body, size_t len, const char **message);

const char *mock_word(uint64_t i);
/* All text of an answer. */
int mock_write_text(struct base_buf *out, struct mock_ask *ask);

struct mock_answer {
    struct mock_ask *ask;
    char id[48];
    int64_t created;
};

/* How an API looks. These append JSON or events; negative: no memory. */
struct mock_shape {
    const char *path, *id; /* id: its beginning */
    int (*answer)(struct base_buf *out, const struct mock_answer *answer);
    /* NULL: no streams. Event 0 comes before the text; then there is one for each token. */
    uint64_t (*events)(const struct mock_ask *ask);
    int (*event)(struct base_buf *out, const struct mock_answer *answer, uint64_t event);
    /* An event with the next `tokens` generated tokens. */
    int (*chunk)(struct base_buf *out, struct mock_answer *answer, uint32_t tokens);
    int (*error)(struct base_buf *out, int status, const char *message);
};
extern const struct mock_shape mock_shapes[MOCK_ENDPOINTS]; /* shapes.c */

/* ---- messages.c: Anthropic's messages ---- */
int mock_messages_answer(struct base_buf *out, const struct mock_answer *answer);
int mock_messages_count(struct base_buf *out, const struct mock_answer *answer);
uint64_t mock_messages_events(const struct mock_ask *ask);
int mock_messages_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event);
int mock_messages_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens);
int mock_messages_error(struct base_buf *out, int status, const char *message);

/* ---- responses.c: OpenAI's responses ---- */
int mock_responses_answer(struct base_buf *out, const struct mock_answer *answer);
int mock_responses_count(struct base_buf *out, const struct mock_answer *answer);
int mock_responses_compact(struct base_buf *out, const struct mock_answer *answer);
uint64_t mock_responses_events(const struct mock_ask *ask);
int mock_responses_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event);
int mock_responses_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens);

/* ---- media.c ---- */
int mock_images_answer(struct base_buf *out, const struct mock_answer *answer);
int mock_speech_answer(struct base_buf *out, const struct mock_answer *answer);
int mock_moderations_answer(struct base_buf *out, const struct mock_answer *answer);

/* ---- form.c ---- */
/* Reads a form, as mock_ask_read reads JSON. type: its Content-Type; NULL: none. */
int mock_form_read(struct mock_ask *ask, const struct mock_options *options,
                   enum mock_endpoint endpoint, const char *type, const char *body, size_t len,
                   const char **message);

/* ---- transcription.c ---- */
int mock_transcription_answer(struct base_buf *out, const struct mock_answer *answer);
uint64_t mock_transcription_events(const struct mock_ask *ask);
int mock_transcription_event(struct base_buf *out, const struct mock_answer *answer,
                             uint64_t event);
int mock_transcription_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens);

/* ---- rerank.c ---- */
struct yyjson_val;
/* Corrects what the other APIs' rules have counted. */
void mock_rerank_read(struct mock_ask *ask, struct yyjson_val *root);
int mock_rerank_answer(struct base_buf *out, const struct mock_answer *answer);

/* ---- openai.c: the older APIs of OpenAI ---- */
int mock_openai_answer(struct base_buf *out, const struct mock_answer *answer);
uint64_t mock_openai_events(const struct mock_ask *ask); /* of a stream, with [DONE] */
int mock_openai_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event);
/* An event with the next `tokens` generated tokens. */
int mock_openai_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens);
int mock_openai_error(struct base_buf *out, int status, const char *message);
int mock_openai_models(struct base_buf *out, const struct mock_options *options);

/* ---- generation.c ---- */
/* Draws how the call is worked on, and the tokens of its answer. usual: their usual number. */
void mock_generation_draw(struct mock_ask *ask, uint64_t seed, uint32_t usual, uint32_t most);
uint32_t mock_generation_chunk(struct mock_generation *g, uint32_t left); /* tokens of an event */
int mock_generation_text(struct mock_generation *g, struct base_buf *out, uint32_t tokens);
uint64_t mock_generation_ms(const struct mock_generation *g, uint64_t tokens);
/* Tokens that are made after so much work. */
uint32_t mock_generation_made(const struct mock_ask *ask, uint64_t worked_ms);

/* ---- tokens.c ---- */
size_t mock_token_bytes(const char *text, size_t len); /* of the first token; len > 0 */
uint64_t mock_tokens_of(const char *text, size_t len);

/* ---- samples.c ---- */
const char *mock_sample(const char *name); /* prose for NULL and for unknown names */
/* Appends the next tokens of g->sample, escaped for a JSON string. */
int mock_sample_write(struct mock_generation *g, struct base_buf *out, uint32_t tokens);

/* ---- bill.c ---- */
int mock_bill_open(const char *path); /* 0 or a negative errno */
/* output: tokens of all choices. end: whole, left, cut. Any worker. */
void mock_bill_write(const struct mock_worker *worker, const struct mock_answer *answer,
                     uint64_t output, const char *end);

/* ---- script.c ---- */
/* Appends a recorded stream. 0 or a negative errno. */
int mock_script_load(struct base_buf *out, const char *dir, const char *name);

/* ---- stats.c ---- */
extern struct mock_stats mock_stats;
void mock_count(atomic_uint_fast64_t *counter, int64_t n);
void mock_count_completed(const struct mock_ask *ask);
int mock_stats_show(struct base_buf *out);

/* ---- last.c ---- */
void mock_last_keep(struct http_request *req);
int mock_last_show(struct base_buf *out);

/* ---- reply.c ---- */
/* Sends `json` and closes it. rv: what writing it returned; not 0: status 500 instead. */
void mock_reply_json(struct http_request *req, int status, struct base_buf *json, int rv);
void mock_reply_error(struct http_request *req, int status, const char *message);
/* In the shape of that API. */
void mock_reply_failure(struct http_request *req, enum mock_endpoint endpoint, int status,
                        const char *message);
void mock_answer_init(struct mock_answer *answer, struct mock_worker *worker, struct mock_ask *ask);
/* x-request-id and, with --cost-header, the cost, whose text is in `money`. Returns how many. */
size_t mock_answer_headers(const struct mock_worker *worker, const struct mock_answer *answer,
                           struct http_header headers[4], char money[PROTO_MONEY_TEXT_MAX]);
void mock_answer_whole(struct mock_worker *worker, struct http_request *req, struct mock_ask *ask);

/* ---- call.c ---- */
void mock_call_new(struct mock_worker *worker, struct http_request *req,
                   const struct mock_ask *ask);
void mock_on_client_gone(void *context, struct http_request *req);
void mock_on_writable(void *context, struct http_request *req);
/* Cuts the calls off that would never end. */
void mock_stop_hanging(struct mock_worker *worker);

/* ---- serve.c ---- */
void mock_on_request(void *context, struct http_request *req);

#endif
