/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/images/generations and /v1/images/edits. A model is priced by the image, or by the tokens
 * of its images. An edit also reads images, which come in a form (form.h), or as URLs in JSON.
 * A stream of partial images is passed on, but is never cut short: its provider bills whole images.
 */
#include "edge/dialect/data.h"
#include "edge/dialect/form.h"
#include "edge/dialect/image.h"
#include "edge/dialect/openai.h"
#include "proto/text/each.h"

#include <stdlib.h>

enum {
    IMAGES_MAX = 10,
    USUAL_PIXELS = 2048 * 2048, /* that a route's image_tokens cover */
    SIDE_MAX = 16384,
};

#define USUAL_SIZE "1024x1024"

/* Every member of the official SDK's request types is here; a test compares the two. */
enum { EDIT_MEMBERS = 14 }; /* So many rows at the beginning apply only to edits. */
static const struct edge_cost_member members[] = {
    {"image", EDGE_COST_READ},
    {"images", EDGE_COST_READ},
    {"mask", EDGE_COST_READ},
    {"markup", EDGE_COST_READ},
    {"input_fidelity", EDGE_COST_FREE}, /* EDGE_IMAGE_INPUT_TOKENS has room for it */
    {"encrypted_edit_state", EDGE_COST_FREE}, /* The client keeps this state: a token a byte. */
    {"store", EDGE_COST_FREE},                /* No call can name what it stores. */
    {"previous_request_id", EDGE_COST_REFUSED},
    /* other providers' ways to name an input image */
    {"url", EDGE_COST_UNBOUNDED},
    {"image_url", EDGE_COST_UNBOUNDED},
    {"image_urls", EDGE_COST_UNBOUNDED},
    {"mask_url", EDGE_COST_UNBOUNDED},
    {"file_id", EDGE_COST_REFUSED},
    {"file_ids", EDGE_COST_REFUSED},

    [EDIT_MEMBERS] = {"model", EDGE_COST_READ},
    {"prompt", EDGE_COST_READ},
    {"n", EDGE_COST_READ},
    {"quality", EDGE_COST_READ},
    {"size", EDGE_COST_READ},
    {"output_format", EDGE_COST_READ},
    {"stream", EDGE_COST_READ},
    {"user", EDGE_COST_READ},
    {"background", EDGE_COST_FREE},
    {"frame_duration_ms", EDGE_COST_FREE},
    {"moderation", EDGE_COST_FREE},
    {"output_compression", EDGE_COST_FREE},
    {"partial_images", EDGE_COST_FREE}, /* 100 tokens each; image_tokens has room for them */
    {"response_format", EDGE_COST_FREE},
    {"safety_identifier", EDGE_COST_FREE},
    {"style", EDGE_COST_FREE},
    {"complexity", EDGE_COST_UNBOUNDED},
    {"frame_count", EDGE_COST_UNBOUNDED},
    {"svg", EDGE_COST_UNBOUNDED},
    /* other providers' names for the number and the size */
    {"num_images", EDGE_COST_UNBOUNDED},
    {"batch_size", EDGE_COST_UNBOUNDED},
    {"sequential_image_generation", EDGE_COST_UNBOUNDED},
    {"image_size", EDGE_COST_UNBOUNDED},
    {"width", EDGE_COST_UNBOUNDED},
    {"height", EDGE_COST_UNBOUNDED},
    EDGE_GATEWAY_MEMBERS,
    {NULL, EDGE_COST_READ},
};

/* Of "1024x1536"; 0: it is not a size. */
static int64_t pixels_of(const char *size)
{
    char *end;
    const long width = strtol(size, &end, 10);
    const long height = *end == 'x' ? strtol(end + 1, &end, 10) : 0;
    if (*end != '\0' || width < 1 || width > SIDE_MAX || height < 1 || height > SIDE_MAX)
        return 0;
    return width * height;
}

static const char *setting(yyjson_val *object, const char *name, const char *usual)
{
    yyjson_val *value = yyjson_obj_get(object, name);
    if (!edge_json_given(value) || yyjson_equals_str(value, "auto"))
        return usual;
    return yyjson_is_str(value) ? yyjson_get_str(value) : "";
}

int64_t edge_images_size(struct edge_parts *parts, yyjson_val *object)
{
    static const char *const qualities[] = {"auto",     "low", "medium", "high",
                                            "standard", "hd",  NULL};
    static const char *const formats[] = {"png", "jpeg", "webp", NULL};
    yyjson_val *quality = yyjson_obj_get(object, "quality");
    yyjson_val *format = yyjson_obj_get(object, "output_format");
    const int64_t pixels = pixels_of(setting(object, "size", USUAL_SIZE));
    if (pixels == 0)
        parts->unbounded = "size";
    if (edge_json_given(quality) && !edge_json_among(quality, qualities))
        parts->unbounded = "quality";
    if (edge_json_given(format) && !edge_json_among(format, formats))
        parts->unbounded = "output_format";
    return 1 + (pixels - 1) / USUAL_PIXELS;
}

/* Quality and size may have a price of their own: the row MODEL@hd+1024x1792. */
static void read_look(struct edge_call *call)
{
    (void)edge_images_size(&call->parts, call->root);
    struct proto_text t = proto_text_over(call->option, sizeof call->option);
    proto_text_put(&t, setting(call->root, "quality", "standard"));
    proto_text_put(&t, "+");
    proto_text_put(&t, setting(call->root, "size", USUAL_SIZE));
}

/* Reads `n`. In a form, the number is a string. */
static bool read_count(struct edge_call *call, struct edge_error *error)
{
    const struct proto_str text = edge_json_str(yyjson_obj_get(call->root, "n"));
    call->pieces = 1;
    if (call->form != NULL && text.n > 0 && strspn(text.p, "0123456789") == text.n) {
        call->pieces = strtoll(text.p, NULL, 10);
        if (call->pieces >= 1 && call->pieces <= IMAGES_MAX)
            return true;
    }
    return edge_body_number(call, "n", 1, IMAGES_MAX, &call->pieces, error);
}

static bool read_images(struct edge_call *call, struct edge_error *error)
{
    static const char *const no[] = {"false", "False", "0", "", NULL};
    yyjson_val *stream = yyjson_obj_get(call->root, "stream");
    bool streams = yyjson_is_true(stream);
    if (call->form != NULL)
        streams = stream != NULL && !edge_json_among(stream, no);
    else if (edge_json_given(stream) && !yyjson_is_bool(stream))
        return edge_error_of_request(error, "stream", "invalid_type",
                                     "'stream' must be a boolean.");
    if (!edge_openai_read(call, error) || !read_count(call, error))
        return false;
    if (!yyjson_is_str(yyjson_obj_get(call->root, "prompt")))
        return edge_error_of_request(error, "prompt", "missing_required_parameter",
                                     "'prompt' must be a string.");
    if (call->pieces > 1 && streams)
        return edge_error_of_request(error, "n", "invalid_value", "'n' must be 1 in a stream.");
    read_look(call);
    return true;
}

static int64_t tokens_of_images(const struct edge_call *call, const struct edge_route *route)
{
    const int64_t pixels = pixels_of(setting(call->root, "size", USUAL_SIZE));
    return call->pieces * (1 + (pixels - 1) / USUAL_PIXELS) * route->image_tokens;
}

static const struct edge_media media = {PROTO_UNIT_image, PROTO_UNIT_image_output, tokens_of_images,
                                        "standard+" USUAL_SIZE, false};

const struct edge_dialect edge_dialect_images = {
    EDGE_OPENAI_MEDIA,
    .path = "/v1/images/generations",
    .upstream_path = "/images/generations",
    .cost_members = members + EDIT_MEMBERS,
    .media = &media,
    .read = read_images,
};

/* ---- edits ---- */

/* An input image is a URL, or an object that has one as `image_url` or, at xAI, as `url`. */
static bool read_input(struct edge_call *call, yyjson_val *image, struct edge_error *error)
{
    while (yyjson_is_obj(image)) {
        if (!edge_body_object(call, image, "images", EDGE_PART_MEMBERS_MAX, error) ||
            !edge_body_own(image, "file_id", error))
            return false;
        yyjson_val *url = yyjson_obj_get(image, "image_url");
        image = edge_json_given(url) ? url : yyjson_obj_get(image, "url");
    }
    if (!yyjson_is_str(image))
        return edge_error_of_request(error, "images", "invalid_type",
                                     "Each image and mask must have a URL in 'image_url'.");
    call->parts.images++;
    call->parts.tokens -= edge_data_url(edge_json_str(image)).n; /* These bytes are not text. */
    return true;
}

static bool read_inputs(struct edge_call *call, struct edge_error *error)
{
    static const char *const fields[] = {"images", "image", "mask", "markup"};
    if (call->form != NULL) {
        call->parts.images = call->form->n_files;
        return edge_form_check_names(call, "", error);
    }
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        if (!edge_body_each(call, yyjson_obj_get(call->root, fields[i]), read_input, error))
            return false;
    if (call->parts.images == 0 && call->parts.unbounded == NULL)
        return edge_error_of_request(error, "images", "missing_required_parameter",
                                     "'images' must be an array that is not empty.");
    return true;
}

/* A provider may bill the whole input once for each image that it makes. */
static bool read_edit(struct edge_call *call, struct edge_error *error)
{
    if (!read_images(call, error) || !read_inputs(call, error))
        return false;
    struct edge_parts *parts = &call->parts;
    parts->sized_tokens = call->pieces * parts->images * EDGE_IMAGE_INPUT_TOKENS;
    parts->tokens += (call->pieces - 1) * edge_json_str(yyjson_obj_get(call->root, "prompt")).n;
    return true;
}

static int write_form(const struct edge_call *call, const char *model, struct base_buf *out)
{
    static const char *const left_out[] = {"model", EDGE_FORM_IMAGES, NULL};
    int rc = edge_form_add_field(call->form, "model", proto_str_of(model), out);
    JSON_EACH_FIELD (name, value, call->root) {
        if (rc == 0 && !edge_json_among(name, left_out))
            rc = edge_form_add_member(call->form, yyjson_get_str(name), value, out);
    }
    return rc < 0 ? rc : edge_form_add_files(call->form, out);
}

const struct edge_dialect edge_dialect_image_edits = {
    EDGE_OPENAI_MEDIA,
    .path = "/v1/images/edits",
    .upstream_path = "/images/edits",
    .cost_members = members,
    .media = &media,
    .upload = EDGE_UPLOAD_IMAGES,
    .read = read_edit,
    .write = write_form,
};
