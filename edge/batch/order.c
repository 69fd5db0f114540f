/* SPDX-License-Identifier: Apache-2.0
 * Reads the body of POST /v1/batches, and makes of it what the provider gets. The id of its file has
 * the terms of the batch, so the file is not read again.
 */
#include "edge/batch/job.h"

#include "proto/http/request.h"
#include "proto/text/each.h"

enum {
    METADATA_MAX = 14,      /* OpenAI takes 16 pairs, and two are ours */
    METADATA_NAME_MAX = 64, /* characters; these two are OpenAI's own limits */
    METADATA_VALUE_MAX = 512,
};

static bool check_metadata(yyjson_val *metadata, struct edge_error *error)
{
    static const char *const ours[] = {BATCH_OUR_KEYS, NULL};
    bool ok = !edge_json_given(metadata) ||
              (yyjson_is_obj(metadata) && yyjson_obj_size(metadata) <= METADATA_MAX);
    JSON_EACH_FIELD (name, value, metadata) {
        ok = ok && yyjson_is_str(value) && !edge_json_begins(name, ours) &&
             batch_characters(edge_json_str(name)) <= METADATA_NAME_MAX &&
             batch_characters(edge_json_str(value)) <= METADATA_VALUE_MAX;
    }
    return ok || edge_error_of_request(error, "metadata", "invalid_value",
                                       "'metadata' must be an object of at most %d strings of %d "
                                       "characters. A name in it has at most %d, and may not begin "
                                       "with '" BATCH_OUR_KEYS "'.",
                                       METADATA_MAX, METADATA_VALUE_MAX, METADATA_NAME_MAX);
}

static bool check_members(yyjson_val *root, struct edge_error *error)
{
    static const char *const known[] = {"input_file_id", "endpoint", "completion_window",
                                        "metadata", NULL};
    if (!yyjson_is_obj(root) || edge_member_duplicate(root).p != NULL)
        return edge_error_of_request(error, NULL, "invalid_json",
                                     "The body must be a JSON object with each member once.");
    JSON_EACH_FIELD (name, value, root) {
        if (edge_json_given(value) && !edge_json_among(name, known))
            return edge_error_of_request(error, NULL, "not_served", "'%.64s' is not served%s.",
                                         yyjson_get_str(name),
                                         yyjson_equals_str(name, "output_expires_after")
                                             ? ": the charge is made from the results"
                                             : "");
    }
    if (!yyjson_is_str(yyjson_obj_get(root, "input_file_id")))
        return edge_error_of_request(error, "input_file_id", "missing_required_parameter",
                                     "'input_file_id' must be the id of a file.");
    if (!yyjson_equals_str(yyjson_obj_get(root, "completion_window"), "24h"))
        return edge_error_of_request(error, "completion_window", "invalid_value",
                                     "'completion_window' must be '24h'.");
    return check_metadata(yyjson_obj_get(root, "metadata"), error);
}

static bool check_endpoint(yyjson_val *root, const struct batch_terms *terms,
                           struct edge_error *error)
{
    const char *path = batch_endpoints[terms->endpoint]->path;
    return batch_names_endpoint(yyjson_obj_get(root, "endpoint"), terms->endpoint) ||
           edge_error_of_request(error, "endpoint", "invalid_value",
                                 "'endpoint' must be '%s', as 'url' is in the file's lines.", path);
}

/* The tail goes into the metadata, so that each edge can show the file's id again. NULL: no memory. */
static yyjson_mut_doc *write_order(struct batch_job *j, yyjson_val *root)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_val *given = yyjson_obj_get(root, "metadata");
    yyjson_mut_val *order = yyjson_mut_obj(doc);
    yyjson_mut_val *metadata =
        yyjson_is_obj(given) ? yyjson_val_mut_copy(doc, given) : yyjson_mut_obj(doc);
    yyjson_mut_doc_set_root(doc, order);
    if (yyjson_mut_obj_add_strcpy(doc, order, "input_file_id", j->id.own) &&
        yyjson_mut_obj_add_str(doc, order, "endpoint",
                               batch_endpoints[j->id.terms.endpoint]->path) &&
        yyjson_mut_obj_add_str(doc, order, "completion_window", "24h") &&
        yyjson_mut_obj_add_strcpy(doc, metadata, BATCH_FILE_KEY, j->named.p + strlen(j->id.own)) &&
        yyjson_mut_obj_add_val(doc, order, "metadata", metadata))
        return doc;
    yyjson_mut_doc_free(doc);
    edge_error_no_memory(&j->error);
    return NULL;
}

static void read_order(struct batch_job *j)
{
    size_t n;
    struct proto_hash hash;
    const char *body = http_request_body(j->request.http, &n);
    yyjson_doc *doc = edge_json_parse(body, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    j->named = edge_json_text(root, "input_file_id");
    const bool ok = check_members(root, &j->error) && batch_job_find_id(j, BATCH_INPUT) &&
                    check_endpoint(root, &j->id.terms, &j->error);
    yyjson_mut_doc *order = ok ? write_order(j, root) : NULL;
    yyjson_doc_free(doc);
    j->named = (struct proto_str){0};
    proto_sha256_of(body, n, &hash);
    if (order != NULL)
        batch_create(j, &j->id.terms, order, &hash);
    else
        batch_job_fail(j);
}

void batch_order(struct batch_job *j)
{
    batch_job_read_rules(j, read_order);
}
