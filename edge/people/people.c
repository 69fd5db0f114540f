/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/people.h"

#include "edge/people/link.h"
#include "edge/people/password.h"
#include "edge/people/sign_up.h"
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
    {"/admin/v1/sign-in/password", "POST", people_password_use},
    {"/admin/v1/sign-in/link", "POST", people_link_ask},
    {"/admin/v1/sign-up/ask", "POST", people_link_ask_sign_up},
    {"/admin/v1/sign-up/show", "POST", people_sign_up_show},
    {"/admin/v1/sign-up/finish", "POST", people_sign_up_finish},
    {"/admin/v1/account/password", "POST", people_password_set},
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
    people_service_open(p);
    people_prover_init(&p->prover, loop);
    people_throttle_init(&p->failures, PEOPLE_FAILURES_MAX);
    people_links_init(p);
    port->people = p;
    port->more_routes = routes;
    port->more_pages = sso_callback_reply;
    return sso_open(p);
}

bool people_is_idle(const struct edge_admin *port)
{
    return port->people == NULL || people_links_are_idle(port->people);
}

void people_close(struct edge_admin *port)
{
    struct people *p = port->people;
    if (p == NULL)
        return;
    people_service_close(p);
    people_prover_close(&p->prover);
    people_links_close(p);
    sso_close(p);
}

void people_free(struct edge_admin *port)
{
    if (port->people != NULL)
        explicit_bzero(port->people, sizeof *port->people);
    free(port->people);
}
