/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/counted_files.h"

#include "proto/text/each.h"

static bool copy_text(yyjson_val *file, const char *name, struct base_buf *out)
{
    const struct proto_str text = edge_json_text(file, name);
    if (text.n == 0)
        return true;
    return edge_buf_put(out, ",\"") && edge_buf_put(out, name) && edge_buf_put(out, "\":\"") &&
           edge_json_escape(out, text) == 0 && edge_buf_put(out, "\"");
}

static bool is_image(yyjson_val *url)
{
    static const char *const images[] = {"data:image/", NULL};
    if (yyjson_is_obj(url))
        url = yyjson_obj_get(url, "url");
    return edge_json_begins(url, images);
}

/* A chat does not say in which detail its files are read, so the highest one is counted. */
static bool put_part(yyjson_val *part, unsigned *files, struct base_buf *out)
{
    if (edge_json_is(part, "image_url"))
        return is_image(yyjson_obj_get(part, "image_url"));
    if (!edge_json_is(part, "file"))
        return true;
    if (*files > 0 && !edge_buf_put(out, ","))
        return false;
    (*files)++;
    yyjson_val *file = yyjson_obj_get(part, "file");
    return edge_buf_put(out, "{\"type\":\"input_file\",\"detail\":\"high\"") &&
           copy_text(file, "filename", out) && copy_text(file, "file_data", out) &&
           edge_buf_put(out, "}");
}

static bool put_files(yyjson_val *messages, struct base_buf *out)
{
    unsigned files = 0;
    JSON_EACH_ITEM (message, messages) {
        yyjson_val *content = yyjson_obj_get(message, "content");
        if (yyjson_is_obj(content) && !put_part(content, &files, out))
            return false;
        JSON_EACH_ITEM (part, content)
            if (!put_part(part, &files, out))
                return false;
    }
    return files > 0;
}

bool edge_counted_files_write(struct proto_str chat, struct base_buf *out)
{
    yyjson_doc *doc = edge_json_parse(chat.p, chat.n);
    const bool ok = edge_buf_put(out, "\"input\":[{\"role\":\"user\",\"content\":[") &&
                    put_files(yyjson_obj_get(yyjson_doc_get_root(doc), "messages"), out) &&
                    edge_buf_put(out, "]}]");
    yyjson_doc_free(doc);
    return ok;
}
