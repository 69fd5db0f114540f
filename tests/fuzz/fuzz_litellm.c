/* SPDX-License-Identifier: Apache-2.0
 * Any body of a request to LiteLLM's routes (F58), and the same bytes as a note. What is accepted is
 * within its bounds, a refusal can be sent as JSON, and dollars are never rounded up.
 */
#include "edge/litellm/subject.h"
#include "proto/rules/budget.h"
#include "tests/fuzz/fuzz.h"

static void check_dollars(yyjson_mut_doc *doc, const struct litellm_value *v)
{
    yyjson_mut_val *again = yyjson_mut_obj(doc);
    const double nanos = strtod(v->text.p, NULL) * 1e9, kept = (double)v->number;
    FUZZ_HOLDS(v->number >= 0 && v->number <= PROTO_CREDIT_LINE_MAX);
    FUZZ_HOLDS(kept <= nanos * (1 + 1e-12) && kept + 1 >= nanos * (1 - 1e-12));
    yyjson_mut_obj_add_val(doc, again, "spend",
                           litellm_number_write(doc, LITELLM_spend, v->number));
    FUZZ_HOLDS(litellm_number_in(again, LITELLM_spend) == v->number);
}

static void check_accepted(yyjson_mut_doc *doc, const struct litellm_request *r)
{
    const struct litellm_value *of = r->of;
    for (unsigned i = 0; i < LITELLM_FIELD_COUNT; i++) {
        FUZZ_HOLDS(of[i].json != NULL ? of[i].given : of[i].number == LITELLM_NONE);
        FUZZ_HOLDS(of[i].number >= LITELLM_NONE && proto_utf8_clean(of[i].text));
    }
    if (of[LITELLM_max_budget].json != NULL)
        check_dollars(doc, &of[LITELLM_max_budget]);
    if (of[LITELLM_budget_duration].json != NULL)
        FUZZ_HOLDS(litellm_window_name(of[LITELLM_budget_duration].number) != NULL);
    FUZZ_HOLDS(of[LITELLM_rpm_limit].number != 0 && of[LITELLM_rpm_limit].number <= UINT32_MAX);
    FUZZ_HOLDS(of[LITELLM_size].number != 0 && of[LITELLM_size].number <= LITELLM_PAGE_MAX);
    FUZZ_HOLDS(of[LITELLM_duration].number <= INT64_C(102) * 366 * 86400 * 1000000);
    FUZZ_HOLDS(of[LITELLM_team_id].text.n <= PROTO_NAME_MAX);
    FUZZ_HOLDS(r->n_models <= (r->of_team ? PROTO_LIST_ENTRIES : PROTO_MAX_allowed));
    for (uint32_t i = 0; i < r->n_models; i++)
        FUZZ_HOLDS(r->models[i].model.n > 0 && r->models[i].model.n <= PROTO_NAME_MAX);
}

static void as_request(yyjson_mut_doc *doc, char *text, size_t size)
{
    struct litellm_request r = {.now_us = INT64_C(1801353600000000)}; /* 31 January 2027 */
    yyjson_mut_val *body = litellm_request_parse(&r, doc, text, size);
    FUZZ_HOLDS(proto_zero((const uint8_t *)text, (uint32_t)size));
    if (body != NULL && litellm_request_read(&r, body, UINT64_MAX, 0))
        check_accepted(doc, &r);
    else
        FUZZ_HOLDS(r.why[0] != '\0' && proto_utf8_clean(proto_str_of(r.why)));
    litellm_request_wipe(body);
}

/* Whoever may manage an org can write any bytes into a note. */
static void as_note(yyjson_mut_doc *doc, struct proto_str text)
{
    for (unsigned kind = 1; kind <= PROTO_NOTE_LAST; kind++) {
        const struct proto_note_row row = {
            .kind = (uint8_t)kind, .subject = 1, .text = text, .public = {"a", 1}};
        struct litellm_subject s;
        size_t n;
        litellm_subject_read(&s, doc, &row);
        char *json = yyjson_mut_val_write(litellm_subject_write(&s, doc), 0, &n);
        yyjson_doc *again = yyjson_read(json, json != NULL ? n : 0, YYJSON_READ_NUMBER_AS_RAW);
        FUZZ_HOLDS(again != NULL);
        yyjson_doc_free(again);
        free(json);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    char *text = calloc(1, size + 1);
    if (doc != NULL && text != NULL && size > 0) {
        memcpy(text, data, size);
        if (size <= PROTO_NOTE_MAX)
            as_note(doc, (struct proto_str){text, (uint32_t)size});
        as_request(doc, text, size);
    }
    free(text);
    yyjson_mut_doc_free(doc);
    return 0;
}
