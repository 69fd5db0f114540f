/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/test_mail.h"

#include "edge/fetch/outbound.h"
#include "proto/base/clock.h"
#include "proto/secret/address.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

_Static_assert((int)VERDICT_REPORT >= (int)BASE_CONF_ERROR, "one buffer takes both kinds of error");

struct dialogue {
    struct smtp_mail *mail; /* NULL once it has ended. */
    bool is_accepted;
};

static void on_dialogue_end(void *arg, const struct verdict *how)
{
    struct dialogue *d = arg;
    d->is_accepted = how->outcome == PROTO_OUTCOME_DONE;
    smtp_free(d->mail);
    d->mail = NULL;
}

bool probe_mail(struct smtp_order order, char report[VERDICT_REPORT])
{
    struct dialogue d = {0};
    order.done = on_dialogue_end;
    order.arg = &d;
    order.report = report;
    const int rc = smtp_send(&order, &d.mail);
    if (rc < 0) {
        (void)snprintf(report, VERDICT_REPORT, "%s", strerror(-rc));
        return false;
    }
    while (d.mail != NULL)
        uv_run(order.loop, UV_RUN_ONCE);
    return d.is_accepted;
}

static int fail(int rc, const char *cause, char error[BASE_CONF_ERROR])
{
    (void)snprintf(error, BASE_CONF_ERROR, "%s", cause);
    return rc;
}

static int send_test(const struct courier_config *config, const char *to,
                     char error[VERDICT_REPORT])
{
    static struct letter letter;
    char id[32];
    uv_loop_t loop;
    if (config->smtp == NULL)
        return fail(
            -EINVAL,
            "no mail server is set up: [courier] has no smtp. See 'holdfastctl mail --help'",
            error);
    if (uv_loop_init(&loop) < 0)
        return fail(-EIO, "cannot start an event loop", error);
    struct letter_note *note = letter_begin(&letter);
    (void)snprintf(letter.title, sizeof letter.title, "Test: Holdfast can send email");
    (void)snprintf(note->text, sizeof note->text,
                   "This is a test of the mail server that Holdfast uses for invitations, sign-in "
                   "links and alerts. No action is needed.");
    (void)snprintf(id, sizeof id, "test-%" PRId64, base_wall_us());
    const struct smtp_order order = {.loop = &loop,
                                     .config = config,
                                     .password = config->secrets.smtp_password,
                                     .to = to,
                                     .id = id,
                                     .letter = &letter};
    const bool is_accepted = probe_mail(order, error);
    uv_run(&loop, UV_RUN_DEFAULT); /* The mail's handle closes. */
    (void)uv_loop_close(&loop);
    return is_accepted ? 0 : -EIO;
}

int probe_test_mail(const char *path, const char *to, char error[VERDICT_REPORT])
{
    char address[PROTO_ADDRESS_MAX + 1];
    struct courier_config config = {0};
    struct base_outbound outbound = {0};
    struct base_conf *conf;
    const char *wrong = address_read(proto_str_of(to), address);
    if (wrong != NULL)
        return fail(-EINVAL, wrong, error);
    int rc = base_conf_load(&conf, path, error);
    if (rc < 0)
        return rc;
    rc = courier_config_read(&config, conf, error);
    if (rc == 0)
        rc = base_outbound_read(&outbound, conf, error);
    if (rc == 0 && fetch_outbound_set(&outbound) < 0)
        rc = fail(-ENOMEM, "no memory", error);
    if (rc == 0)
        rc = send_test(&config, address, error);
    explicit_bzero(&outbound, sizeof outbound); /* It has the password of the proxy. */
    courier_config_close(&config);
    base_conf_free(conf);
    return rc;
}
