/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/shared/document.h"

#include "proto/message/providers.h"

#include <errno.h>
#include <stdio.h>

static void drop_warning(void *arg, const char *text)
{
    (void)arg;
    (void)text;
}

/* The caller frees *conf, also after a failure. */
static int parse(const struct edge_document *d, struct base_conf **conf, char *error)
{
    if (strlen(d->text) > PROTO_PROVIDERS_TEXT_MAX) {
        (void)snprintf(error, BASE_CONF_ERROR, "the document has %zu bytes: the limit is %d",
                       strlen(d->text), PROTO_PROVIDERS_TEXT_MAX);
        return -EFBIG;
    }
    const int rc = base_conf_parse(conf, EDGE_DOCUMENT_NAME, d->text, error);
    if (rc < 0)
        return rc;
    base_conf_on_warning(*conf, d->on_warning != NULL ? d->on_warning : drop_warning, d->arg);
    base_conf_allow_secrets(*conf);
    return schema_check_shared(*conf, error);
}

static int read_ignored(struct sections *out, const struct base_conf *conf, char *error)
{
    struct base_conf_entry entry;
    for (unsigned i = 0; base_conf_entry(conf, i, &entry); i++) {
        const char *name = base_conf_name(entry.section, schema_ignore.name);
        if (name != NULL && sections_add(out, &schema_ignore, name) == NULL) {
            memcpy(error, out->error, BASE_CONF_ERROR);
            return -EINVAL;
        }
    }
    return 0;
}

int edge_document_merge(const struct edge_document *d, const struct edge_targets *file,
                        struct edge_merged **out, char error[BASE_CONF_ERROR])
{
    static struct edge_targets no_file;
    struct base_conf *conf = NULL;
    struct edge_merged *m = edge_merged_new();
    if (m == NULL) {
        (void)snprintf(error, BASE_CONF_ERROR, "out of memory");
        return -ENOMEM;
    }
    m->version = d->version;
    int rc = parse(d, &conf, error);
    if (rc == 0)
        rc = edge_targets_read(&m->document, conf, error);
    if (rc == 0)
        rc = read_ignored(&m->ignored, conf, error);
    if (rc == 0)
        rc = base_conf_done(conf, error);
    if (rc == 0)
        rc = edge_merged_join(m, file != NULL ? file : &no_file, error);
    base_conf_free(conf);
    if (rc == 0)
        *out = m;
    else
        edge_merged_free(m);
    return rc;
}

int edge_document_sections(const struct edge_document *d, struct sections *out,
                           char error[BASE_CONF_ERROR])
{
    struct base_conf *conf = NULL;
    const int rc = parse(d, &conf, error);
    if (rc == 0)
        sections_read(out, conf);
    base_conf_free(conf);
    if (rc < 0 || out->error[0] == '\0')
        return rc;
    memcpy(error, out->error, BASE_CONF_ERROR);
    return -EINVAL;
}
