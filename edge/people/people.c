/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/people.h"

#include "edge/people/service.h"

#include <errno.h>
#include <stdlib.h>

static void serve_methods(struct admin_call *c)
{
    const struct edge_config *config = c->port->config;
    const bool on = config->people.enabled;
    yyjson_mut_obj_add_bool(c->doc, c->out, "password", on);
    yyjson_mut_obj_add_bool(c->doc, c->out, "link", on && config->courier.smtp != NULL);
    yyjson_mut_obj_add_bool(c->doc, c->out, "sign_up", config->people.sign_up);
    yyjson_mut_obj_add_arr(c->doc, c->out, "sso");
    yyjson_mut_obj_add_bool(c->doc, c->out, "mail_links_shown", config->web.show_links);
    admin_call_reply(c, 200);
}

static const struct admin_route routes[] = {
    {"/admin/v1/sign-in/methods", "GET", serve_methods},
    {0},
};

int people_open(struct edge_admin *port, uv_loop_t *loop, char error[BASE_CONF_ERROR])
{
    struct people *p = calloc(1, sizeof *p);
    (void)error;
    if (p == NULL)
        return -ENOMEM;
    p->port = port;
    p->loop = loop;
    p->cred = port->config->people.cred;
    port->people = p;
    port->more_routes = routes;
    return 0;
}

void people_close(struct edge_admin *port)
{
    (void)port;
}

void people_free(struct edge_admin *port)
{
    if (port->people != NULL)
        explicit_bzero(port->people, sizeof *port->people);
    free(port->people);
}
