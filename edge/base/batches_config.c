/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/batches_config.h"

#include "edge/service/section.h"

static const char section[] = "batches";

int edge_batches_config_read(struct edge_batches_config *c, struct base_conf *conf,
                             char error[BASE_CONF_ERROR])
{
    const struct base_conf_number numbers[] = {
        {"poll_ms", &c->poll_ms, 30000, 50, 3600000},
        {"patience_ms", &c->patience_ms, 600000, 0, 3600000},
    };
    c->enabled = edge_section_exists(conf, section);
    return base_conf_ints(conf, section, numbers, sizeof numbers / sizeof *numbers, error);
}
