/* SPDX-License-Identifier: Apache-2.0
 * Reads and updates edge.conf for an import from LiteLLM, and writes the files that go with it. The
 * imported sections lie between two marker lines, and the next import replaces only those sections.
 * Functions that return int return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_EDGE_FILE_H
#define HOLDFAST_TOOLS_CTL_LITELLM_EDGE_FILE_H

#include "tools/ctl/litellm/config.h"

struct edge_file {
    struct plan *plan;
    const char *path, *dir, *name; /* `path` is NULL if the plan is made without an edge.conf. */
    /* These are the parts of the file before, between and after the two marker lines. */
    const char *before, *block, *after;
    /* This array names the sections outside the markers, such as "route gpt-4o". */
    yyjson_mut_val *sections;
    /* This is the path that [edge] foreign_keys names, or NULL if that is not set. */
    const char *foreign_keys;
    bool needs_restart;
};

int edge_file_read(struct edge_file *f, struct plan *p, const char *path);
/* Adds the imported sections and the files for their secrets to the plan. With --apply, it also
 * writes them. */
int edge_file_put_config(struct edge_file *f, struct config *k, const char *sections);
/* Reads the secret that protects imported API keys. If there is none, it generates one, which is
 * saved only with --apply. */
int edge_file_secret(struct edge_file *f, struct vault *out);

#endif
