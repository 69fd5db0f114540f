/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/shared.h"

#include "edge/shared/loader.h"

#include <errno.h>
#include <stdio.h>

int probe_shared_read(const struct edge_config *config, struct edge_merged **merged,
                      char error[BASE_CONF_ERROR])
{
    struct edge_loader loader;
    struct edge_merged *read = edge_loader_start(&loader, config);
    const struct edge_shared_status status = edge_shared_status(&loader.inbox);
    edge_loader_close(&loader);
    if (status.loaded) {
        *merged = read;
        return 0;
    }
    edge_merged_free(read);
    if (status.error[0] != '\0') {
        (void)snprintf(error, BASE_CONF_ERROR, "%s", status.error);
        return -EINVAL;
    }
    (void)fprintf(stderr, "holdfast-edge: note: the shared providers were not checked: the ledger "
                          "does not answer\n");
    return 0;
}
