/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/people.h"

#include "edge/people/service.h"
#include "edge/people/sso.h"

#include <errno.h>
#include <stdlib.h>

static void serve_methods(struct admin_call *c)
{
    const struct edge_config *config = c->port->config;
    const bool on = config->people.enabled;
    yyjson_mut_obj_add_bool(c->doc, c->out, "password", on);
    yyjson_mut_obj_add_bool(c->doc, c->out, "link", on && config->courier.smtp != NULL);
    yyjson_mut_obj_add_bool(c->doc, c->out, "sign_up", config->people.sign_up);
    sso_list(c);
    yyjson_mut_obj_add_bool(c->doc, c->out, "mail_links_shown", config->web.show_links);
    admin_call_reply(c, 200);
}

static const struct admin_route routes[] = {
    {"/admin/v1/sign-in/methods", "GET", serve_methods},
    {"/admin/v1/sso/start", "POST", sso_start},
    {"/admin/v1/sso/finish", "POST", sso_finish},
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
    port->more_pages = sso_callback_reply;
    return sso_open(p);
}

void people_close(struct edge_admin *port)
{
    if (port->people != NULL)
        sso_close(port->people);
}

void people_free(struct edge_admin *port)
{
    if (port->people != NULL)
        explicit_bzero(port->people, sizeof *port->people);
    free(port->people);
}
