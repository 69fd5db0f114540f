/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cloud/keys.h"

#include "proto/text/plain.h"
#include "proto/text/str.h"

#include <stdio.h>
#include <sys/stat.h>

/* ---- AWS ---- */

struct aws_texts {
    struct proto_str key_id, secret, token, end;
};

/* The format of ~/.aws/credentials. inih would cut a session's token, which is a long line. */
static struct aws_texts texts_of_profile(struct proto_str lines, const char *profile)
{
    struct aws_texts t = {0};
    bool inside = false;
    while (lines.n > 0) {
        struct proto_str line = proto_plain_item(&lines, "\n");
        if (line.n > 0 && line.p[0] == '[') {
            line = (struct proto_str){line.p + 1, line.n - 1};
            inside = proto_str_eq(proto_plain_item(&line, "]"), proto_str_of(profile));
        } else if (inside && line.n > 0) {
            const struct proto_str name = proto_plain_item(&line, "=");
            if (proto_str_is_nocase(name, "aws_access_key_id"))
                t.key_id = proto_plain_trim(line);
            else if (proto_str_is_nocase(name, "aws_secret_access_key"))
                t.secret = proto_plain_trim(line);
            else if (proto_str_is_nocase(name, "aws_session_token"))
                t.token = proto_plain_trim(line);
        }
    }
    return t;
}

/* The output of a credential_process. The endpoints of containers call the token "Token". */
static struct aws_texts texts_of_json(yyjson_val *root)
{
    const struct proto_str token = cloud_json_str(root, "SessionToken");
    return (struct aws_texts){
        cloud_json_str(root, "AccessKeyId"), cloud_json_str(root, "SecretAccessKey"),
        token.n > 0 ? token : cloud_json_str(root, "Token"), cloud_json_str(root, "Expiration")};
}

static struct aws_texts texts_of_sts(struct proto_str xml)
{
    return (struct aws_texts){
        cloud_xml_str(xml, "<AccessKeyId>"), cloud_xml_str(xml, "<SecretAccessKey>"),
        cloud_xml_str(xml, "<SessionToken>"), cloud_xml_str(xml, "<Expiration>")};
}

const char *cloud_keys_of_aws(struct proto_str text, yyjson_doc *doc, const char *profile,
                              struct cloud_secret *out)
{
    const struct aws_texts t = doc != NULL       ? texts_of_json(yyjson_doc_get_root(doc))
                               : profile != NULL ? texts_of_profile(text, profile)
                                                 : texts_of_sts(text);
    if (!cloud_word(out->key_id, sizeof out->key_id, t.key_id) ||
        !cloud_word(out->secret_key, sizeof out->secret_key, t.secret))
        return "expected aws_access_key_id and aws_secret_access_key in the section of "
               "aws_profile, or JSON with AccessKeyId and SecretAccessKey";
    if (t.token.n > 0 && !cloud_word(out->token, sizeof out->token, t.token))
        return "expected a session token of at most 8192 visible ASCII characters";
    if (t.end.n > 0 && (!cloud_time(t.end, &out->ends_ms) || out->ends_ms <= 0))
        return "expected an Expiration such as 2027-01-31T12:00:00Z";
    return NULL;
}

/* ---- a token ---- */

static const char *read_token(const struct cloud_source *s, const char *text, yyjson_doc *doc,
                              struct cloud_secret *out)
{
    char why[BASE_TYPED_WHY];
    if (s->part != NULL)
        return cloud_word(out->token, sizeof out->token,
                          cloud_json_str(yyjson_doc_get_root(doc), s->part))
                   ? NULL
                   : "expected JSON with a token in the member that subject_token_field_name names";
    char *line = base_typed_key(text, why);
    const bool ok = line != NULL && cloud_word(out->token, sizeof out->token, proto_str_of(line));
    base_typed_free(line);
    return ok ? NULL : "expected a token of 1 to 8192 visible ASCII characters";
}

_Static_assert(CLOUD_TOKEN_MAX == 8192, "the errors name the limit");

const char *cloud_keys_of_text(const struct cloud_source *s, const char *text,
                               struct cloud_secret *out)
{
    yyjson_doc *doc = cloud_json_read(proto_str_of(text));
    memset(out, 0, sizeof *out);
    const char *fault = s->kind == CLOUD_AWS && s->identity == CLOUD_NO_IDENTITY
                            ? cloud_keys_of_aws(proto_str_of(text), doc, s->part, out)
                            : read_token(s, text, doc, out);
    cloud_json_free(doc);
    return fault;
}

bool cloud_keys_read(const struct cloud_source *s, struct cloud_secret *out,
                     char why[BASE_TYPED_WHY])
{
    struct stat file;
    const char *fault = "it is no regular file"; /* a pipe would block */
    if (stat(s->file, &file) < 0 || S_ISREG(file.st_mode)) {
        char *text = base_typed_read_loose(s->file, CLOUD_TEXT_MAX, NULL, why);
        if (text == NULL)
            return false;
        fault = cloud_keys_of_text(s, text, out);
        base_typed_free(text);
    }
    if (fault != NULL)
        (void)snprintf(why, BASE_TYPED_WHY, "%s", fault);
    return fault == NULL;
}
