/* SPDX-License-Identifier: Apache-2.0
 * holdfast-edge: command line, workers, signals. The main thread reads the configuration, starts
 * one worker for each core, and waits for their end. A thread of its own waits for signals: the
 * first SIGTERM or SIGINT drains the workers, a second one ends them at once; SIGHUP reads the
 * revoked keys again, and asks for a reload (reload.h). A supervisor's reload may instead replace
 * the process (proto/base/hand_over.h).
 */
#include "edge/admin/port.h"
#include "edge/base/metrics.h"
#include "edge/base/sign_in_log.h"
#include "edge/cmd_scan.h"
#include "edge/cost/billed.h"
#include "edge/courier/courier.h"
#include "edge/fetch/outbound.h"
#include "edge/handover/identity.h"
#include "edge/handover/incumbent.h"
#include "edge/handover/profile_file.h"
#include "edge/handover/signers.h"
#include "edge/handover/successor.h"
#include "edge/handover/unit_stop.h"
#include "edge/journal/journal.h"
#include "edge/mirror/refusals.h"
#include "edge/probe/authorities.h"
#include "edge/probe/names.h"
#include "edge/probe/probe.h"
#include "edge/probe/shared.h"
#include "edge/probe/test_mail.h"
#include "edge/recovery.h"
#include "edge/reload.h"
#include "edge/report/name.h"
#include "edge/report/reporter.h"
#include "edge/service/service.h"
#include "edge/tls/expiry.h"
#include "edge/trace/exporter.h"
#include "edge/worker.h"
#include "proto/args/args.h"
#include "proto/base/clock.h"
#include "proto/base/descriptors.h"
#include "proto/base/invariant.h"
#include "proto/base/log.h"
#include "proto/base/started.h"
#include "proto/client/recall.h"
#include "proto/http/listeners.h"
#include "proto/http/server.h"
#include "proto/http/server_tls.h"
#include "proto/metrics/port.h"
#include "proto/net/keyring.h"
#include "proto/net/revoked.h"

#include <curl/curl.h>
#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>
#include <uv.h>

enum { CONNECTIONS_FEW = 1000 }; /* fewer for the whole edge are worth a warning */

struct edge {
    char **argv;
    struct edge_config *config;
    struct edge_reload reload; /* has the certificates and the newest generation */
    struct edge_worker *workers[EDGE_WORKERS_MAX];
    struct edge_metrics *metrics[EDGE_WORKERS_MAX]; /* one for each worker */
    struct metrics_port *port;                      /* NULL: no metrics are served */
    unsigned n_workers;
    struct edge_refusals *refusals; /* of all workers */
    struct edge_billed *billed;     /* of all workers */
    struct edge_journal *journal;   /* NULL: nothing is noted */
    struct edge_profile_file *profiles; /* NULL: they end with the process. */
    struct edge_recovery *recovery; /* NULL: no edge has died here */
    struct courier *courier;        /* NULL: this edge delivers no alerts */
    char identity[HANDOVER_TEXT_MAX];
    struct handover_successor *successor; /* NULL: no reload has started this process */
    struct handover_incumbent incumbent;
    pthread_mutex_t ending; /* It orders a signal to stop and a retirement. */
    bool retired;
};

static unsigned worker_count(const struct edge_config *config)
{
    if (config->workers > 0)
        return (unsigned)config->workers;
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
    return cores < 1 ? 1 : cores > EDGE_WORKERS_MAX ? EDGE_WORKERS_MAX : (unsigned)cores;
}

static int fail(const char *error)
{
    base_log(BASE_LOG_ERROR, "cannot_start", BASE_S("cause", error), NULL);
    return EXIT_FAILURE;
}

/* Beside its own connection, each client may need one to a provider. libcurl takes two more
 * descriptors for each lane of 64 calls (fetch/lane.h). */
static void share_descriptors(struct edge_config *config, unsigned workers)
{
    enum { OWN = 64, OF_WORKER = 96 /* its loop, the ledger, clients that are told it is full */ };
    enum { LANE = 64, OF_LANE = 2 * LANE + 2 };
    const size_t web = config->web.host[0] != '\0' ? EDGE_ADMIN_CONNECTIONS + OF_WORKER : 0;
    const size_t own = OWN + web + (size_t)workers * OF_WORKER;
    const size_t lanes = EDGE_CONNECTIONS_MAX / LANE + 1;
    const size_t files = base_descriptors_raise(own + workers * lanes * OF_LANE);
    const size_t free = files > own ? (files - own) / workers * LANE / OF_LANE : 0;
    if (free >= EDGE_CONNECTIONS_MAX)
        return;
    config->connections = free > 0 ? (unsigned)free : 1;
    if (free * workers < CONNECTIONS_FEW)
        base_log(BASE_LOG_WARN, "few_descriptors", BASE_I("limit", (int64_t)files),
                 BASE_I("clients", (int64_t)config->connections * workers),
                 BASE_S("hint", "raise the limit of open files (ulimit -n, LimitNOFILE)"), NULL);
}

/* The workers' sockets share one port (SO_REUSEPORT). They would also share it with another edge
 * that still runs, so that is refused, unless share_port allows it (to change versions). */
static int check_port(const struct edge_config *config, char error[BASE_CONF_ERROR])
{
    int rc = config->share_port ? 0 : http_port_free(config->host, config->port);
    if (rc < 0)
        snprintf(error, BASE_CONF_ERROR, "cannot listen on %s port %u: %s", config->host,
                 config->port, strerror(-rc));
    return rc;
}

static void stop_reloads(void *reload)
{
    edge_reload_stop(reload);
}

static int open_workers(struct edge *edge, char error[BASE_CONF_ERROR])
{
    const struct edge_config *config = edge->config;
    struct edge_reload *reload = &edge->reload;
    uint16_t port = config->port;
    const unsigned n = worker_count(config);
    if (check_port(config, error) < 0)
        return -EADDRINUSE;
    if (edge_certificates_load(&reload->certificates, edge->config, EDGE_CERTIFICATES_START, NULL,
                               error) < 0)
        return -EINVAL;
    edge->config->link.keyring = reload->certificates.ledger;
    if (edge_reload_first(reload, n) < 0)
        return -ENOMEM;
    share_descriptors(edge->config, n);
    edge->refusals = edge_refusals_new();
    edge->billed = edge_billed_new(n);
    if (edge->billed != NULL && config->has_secret)
        edge_billed_share(edge->billed, &config->providers_key);
    for (unsigned i = 0; i < n; i++) {
        edge->metrics[i] = edge_metrics_new(i);
        if (edge->metrics[i] == NULL || edge->refusals == NULL || edge->billed == NULL)
            return -ENOMEM;
        int rc =
            edge_worker_new(&edge->workers[i], config, reload->generation, reload->certificates.api,
                            edge->metrics[i], edge->refusals, edge->billed, port, error);
        if (rc < 0)
            return rc;
        edge_worker_know_all(edge->workers[i], edge->metrics, n);
        edge_worker_on_close(edge->workers[i], stop_reloads, reload);
        if (config->has_providers_key)
            edge_worker_share(edge->workers[i], &reload->loader.inbox, i == 0);
        port = edge_worker_port(edge->workers[i]); /* the same for all */
        edge->n_workers++;
    }
    edge_worker_check_spelling(edge->workers[0]);
    char name[PROTO_NAME_MAX + 1];
    edge_name(config, port, name);
    struct edge_reporter *reporter =
        edge_reporter_new(&reload->certificates, HOLDFAST_VERSION, name);
    if (reporter == NULL)
        return -ENOMEM;
    edge_worker_report(edge->workers[n - 1], reporter);
    if (edge_worker_open_services(edge->workers[n - 1], false) < 0)
        return -ENOMEM;
    return config->web.host[0] != '\0' ? edge_worker_serve_web(edge->workers[0], error) : 0;
}

/* The old process may have had more workers, and so more sockets. */
static int share_spare_listeners(struct edge *edge)
{
    int rc = 1;
    for (unsigned i = 0; rc == 1; i++)
        rc = edge_worker_take_spare(edge->workers[i % edge->n_workers]);
    return rc;
}

static void write_metrics(void *arg, struct metrics_text *t)
{
    struct edge *edge = arg;
    const struct edge_certificates *c = &edge->reload.certificates;
    struct http_tls *web = edge->config->web.tls;
    const struct edge_expiries ends = {.ledger_s = net_keyring_dates(c->ledger).ends_s,
                                       .api_s = c->api != NULL ? http_tls_dates(c->api).ends_s : 0,
                                       .web_s = web != NULL ? http_tls_dates(web).ends_s : 0};
    struct edge_generation *g = edge_reload_newest(&edge->reload);
    edge_metrics_print(t, g->targets, &ends, edge->metrics, edge->n_workers, HOLDFAST_VERSION);
    edge_generation_release(g);
    if (edge->config->otel.enabled)
        edge_counter_put(t, &trace_spans);
    for (struct edge_service *const *s = edge_services; *s != NULL; s++)
        if ((*s)->token != NULL || (*s)->always_in_metrics)
            edge_service_put(t, *s);
    edge_sign_in_log_put(t);
    metrics_reloads_put(t, "edge", &edge->reload.counts);
}

static int open_metrics(struct edge *edge, char error[BASE_CONF_ERROR])
{
    const struct edge_config *config = edge->config;
    if (config->metrics_host[0] == '\0')
        return 0;
    const bool waits = config->share_port || http_listeners_have_port(config->metrics_port);
    return metrics_port_new(&edge->port, config->metrics_host, config->metrics_port, waits,
                            write_metrics, edge, error);
}

/* An edge that cannot use its state_dir serves all the same. */
static void open_journal(struct edge *edge)
{
    const char *dir = edge->config->state_dir;
    char error[BASE_CONF_ERROR] = "state_dir is not set";
    if (dir == NULL ||
        edge_journal_new(&edge->journal, dir, edge->n_workers, EDGE_JOURNAL_NOTES, error) < 0) {
        base_log(BASE_LOG_WARN, "no_journal", BASE_S("cause", error), NULL);
        return;
    }
    for (unsigned i = 0; i < edge->n_workers; i++)
        edge_worker_use_journal(edge->workers[i], edge_journal_part(edge->journal, i));
}

/* Call it after open_journal, which makes state_dir. */
static void open_profiles(struct edge *edge)
{
    const char *dir = edge->config->state_dir;
    struct edge_profile_table *table = edge->reload.generation->profiles;
    if (dir != NULL)
        edge->profiles = edge_profile_file_new(table, recall_lasting_dir(dir));
}

static void stop_recovery(struct edge *edge)
{
    if (edge->recovery == NULL)
        return;
    edge_recovery_stop(edge->recovery);
    edge_recovery_join(edge->recovery);
    edge->recovery = NULL;
}

/* Works off the journals in state_dir, and in `other_dir` unless that is "". A recovery that is
 * still under way begins again. */
static void recover_journals(void *arg, const char *other_dir)
{
    struct edge *edge = arg;
    struct edge_leftover *leftovers = NULL, **end = &leftovers;
    char error[BASE_CONF_ERROR];
    stop_recovery(edge);
    if (edge->journal != NULL)
        leftovers = edge_leftover_find(edge->config->state_dir);
    while (*end != NULL)
        end = &(*end)->next;
    if (other_dir[0] != '\0' &&
        (edge->journal == NULL || strcmp(other_dir, edge->config->state_dir) != 0))
        *end = edge_leftover_find(other_dir);
    if (leftovers != NULL &&
        edge_recovery_start(&edge->recovery, edge->config, leftovers, error) < 0)
        base_log(BASE_LOG_WARN, "no_recovery", BASE_S("cause", error), NULL);
}

static void close_journal(struct edge *edge)
{
    stop_recovery(edge);
    edge_journal_free(edge->journal);
}

static void say_ready(const struct edge *edge)
{
    bool six = strchr(edge->config->host, ':') != NULL;
    printf("ready address=%s://%s%s%s:%u\n", edge->config->tls_cert != NULL ? "https" : "http",
           six ? "[" : "", edge->config->host, six ? "]" : "", edge_worker_port(edge->workers[0]));
    fflush(stdout);
    if (edge->successor == NULL)
        base_started_notify();
}

static void end_service(struct edge *edge, void (*end_worker)(struct edge_worker *w))
{
    edge_reload_drain(&edge->reload);
    for (unsigned i = 0; i < edge->n_workers; i++)
        end_worker(edge->workers[i]);
    if (edge->courier != NULL)
        courier_stop(edge->courier);
}

/* systemd may send an old process a second SIGTERM as soon as the main process has ended. */
static void drain_all(struct edge *edge, int number)
{
    pthread_mutex_lock(&edge->ending);
    const bool is_repeated = edge->retired && edge->incumbent.is_stopping && number == SIGTERM;
    edge->incumbent.is_stopping = true;
    if (!is_repeated)
        end_service(edge, edge_worker_drain);
    pthread_mutex_unlock(&edge->ending);
}

/* ---- hand-over ---- */

static void on_retire(void *arg)
{
    struct edge *edge = arg;
    base_log(BASE_LOG_INFO, "retiring", NULL);
    pthread_mutex_lock(&edge->ending);
    edge->retired = true;
    end_service(edge, edge_worker_retire);
    pthread_mutex_unlock(&edge->ending);
    metrics_port_free(edge->port);
    edge->port = NULL;
    edge_profile_file_sync(edge->profiles); /* The successor reads the file next. */
    edge_reload_catch_up(&edge->reload);
}

static void on_reloaded(void *arg)
{
    struct edge *edge = arg;
    edge_reload_catch_up(&edge->reload);
}

static void on_reload_applied(void *arg)
{
    struct edge *edge = arg;
    handover_incumbent_note_reload(&edge->incumbent);
}

static struct edge_generation *newest_generation(void *arg)
{
    struct edge *edge = arg;
    return edge_reload_newest(&edge->reload);
}

static int offer_hand_over(struct edge *edge)
{
    struct handover_incumbent *in = &edge->incumbent;
    in->config = edge->config;
    in->identity = edge->identity;
    in->workers = edge->metrics;
    in->n_workers = edge->n_workers;
    in->reloads = &edge->reload.counts;
    in->newest = newest_generation;
    in->on_retire = on_retire;
    in->on_reloaded = on_reloaded;
    in->on_ended = recover_journals;
    in->arg = edge;
    if (edge->successor != NULL) {
        memcpy(in->old, edge->successor->old, sizeof in->old);
        in->n_old = edge->successor->n_old;
    }
    return handover_incumbent_start(in);
}

/* The leader should know this process before the old one reports that it drains. Otherwise,
 * `status` would find no serving edge for a moment. */
static void activate_workers(struct edge *edge)
{
    enum { WAIT_MS = 2000, LOOK_US = 5000 };
    const uint64_t until_ms = base_mono_ms() + WAIT_MS;
    http_listeners_end_standby();
    for (unsigned i = 0; i < edge->n_workers; i++)
        edge_worker_activate(edge->workers[i]);
    for (unsigned i = 0; i < edge->n_workers; i++)
        while (!edge_worker_is_active(edge->workers[i]) && base_mono_ms() < until_ms)
            (void)usleep(LOOK_US);
}

/* `ps` reads the arguments from this memory, and would show a serving edge as a stuck check. */
static void erase_check_option(char **argv)
{
    for (char **word = argv; *word != NULL; word++)
        if (strcmp(*word, "--check") == 0)
            memset(*word, 0, strlen(*word));
}

static bool inherit_signers(struct edge *edge)
{
    if (edge->successor == NULL || edge->successor->signers < 0)
        return true;
    return handover_signers_read(edge->successor->signers, &edge->config->targets);
}

static bool take_over(struct edge *edge, char error[BASE_CONF_ERROR])
{
    if (!handover_await_workers(edge->successor, edge->metrics, edge->n_workers, error) ||
        !handover_commit(edge->successor, error))
        return false;
    erase_check_option(edge->argv);
    activate_workers(edge);
    return true;
}

/* ---- the process ---- */

static sigset_t awaited_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    return set;
}

/* A SIGHUP during the start waits until the edge is ready. */
static void defer_sighup(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGHUP);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
}

/* `grow` and `add-edge` move a single node away from loopback, and then reload the edge. The old
 * process cannot wait until a check of the ledger fails, because its calls would fail first. */
static void look_for_moved_node(struct edge *edge)
{
    pthread_mutex_lock(&edge->ending);
    const bool may_have_moved = edge->retired || edge->metrics[0]->gauges.ledger_answers == 0;
    pthread_mutex_unlock(&edge->ending);
    if (may_have_moved && edge->config->ledger.cluster.n_nodes == 1)
        recall_local_node(edge->config->ledger.gossip, edge->reload.path);
}

/* Runs until it is cancelled, in sigtimedwait(). Between signals it looks after the file of revoked
 * keys, the roster, the profiles, and the dates of certificates. */
static void *wait_for_signals(void *arg)
{
    struct edge *edge = arg;
    const sigset_t set = awaited_signals();
    const struct timespec pause = {.tv_sec = NET_REVOKED_REFRESH_MS / 1000};
    struct edge_expiry expiry = {0};
    for (;;) {
        const int number = sigtimedwait(&set, NULL, &pause);
        (void)pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, NULL);
        if (number == SIGTERM || number == SIGINT) {
            base_log(BASE_LOG_INFO, "draining", BASE_I("signal", number),
                     BASE_I("drain_delay_ms", edge->config->drain_delay_ms),
                     BASE_I("drain_timeout_ms", edge->config->drain_timeout_ms), NULL);
            drain_all(edge, number);
        } else {
            net_revoked_refresh(edge->config->ledger.revoked, number == SIGHUP);
            look_for_moved_node(edge);
            recall_save(edge->config->ledger.recall);
            edge_profile_file_refresh(edge->profiles);
        }
        if (number == SIGHUP)
            edge_reload_ask(&edge->reload);
        if (number < 0 && edge_expiry_look(&expiry, &edge->reload.certificates, edge->config) &&
            edge->courier != NULL)
            courier_set_expiry(edge->courier, &expiry.found);
        (void)pthread_setcancelstate(PTHREAD_CANCEL_ENABLE, NULL);
    }
    return NULL;
}

/* Waits until all workers have ended, and frees them. Returns how many holds were not settled. */
static unsigned join(struct edge *edge, pthread_t waiter)
{
    unsigned abandoned = 0;
    for (unsigned i = 0; i < edge->n_workers; i++)
        abandoned += edge_worker_join(edge->workers[i]);
    pthread_cancel(waiter); /* a late signal must not find a freed worker */
    pthread_join(waiter, NULL);
    handover_incumbent_stop(&edge->incumbent);
    recall_save(edge->config->ledger.recall);
    metrics_port_free(edge->port);
    for (unsigned i = 0; i < edge->n_workers; i++) {
        edge_worker_free(edge->workers[i]);
        edge_metrics_free(edge->metrics[i]);
    }
    edge_refusals_free(edge->refusals);
    edge_profile_file_free(edge->profiles);
    edge_billed_free(edge->billed);
    close_journal(edge);
    if (edge->courier != NULL)
        courier_join(edge->courier);
    return abandoned;
}

/* Threads may be running, so a successor ends without freeing anything. */
static int fail_to_start(struct edge *edge, const char *error)
{
    if (edge->successor == NULL)
        return fail(error);
    handover_give_up(edge->successor, error);
    handover_report(edge->successor, fail(error));
    _exit(EXIT_FAILURE);
}

/* Returns NULL, or the cause of a failure. */
static const char *start(struct edge *edge, const char *path, char error[BASE_CONF_ERROR])
{
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return "libcurl cannot be initialised";
    if (!inherit_signers(edge))
        return "no memory";
    edge_reload_init(&edge->reload);
    edge->reload.config = edge->config;
    if (open_workers(edge, error) < 0 || share_spare_listeners(edge) < 0 ||
        open_metrics(edge, error) < 0)
        return error;
    open_journal(edge);
    open_profiles(edge);
    for (unsigned i = 0; i < edge->n_workers; i++)
        if (edge_worker_start(edge->workers[i]) < 0)
            return "a thread cannot be started";
    if (edge->config->courier.enabled &&
        courier_start(&edge->courier, &edge->config->courier, &edge->config->tokens[EDGE_COURIER],
                      &edge->config->link, error) < 0)
        return error;
    edge->reload.path = path;
    edge->reload.courier = edge->courier;
    edge->reload.on_applied = on_reload_applied;
    edge->reload.arg = edge;
    edge->reload.workers = edge->workers;
    edge->reload.n_workers = edge->n_workers;
    if (edge_reload_start(&edge->reload) < 0)
        return "a thread cannot be started";
    if (edge->successor != NULL && !take_over(edge, error))
        return error;
    recover_journals(edge, "");
    return NULL;
}

static int serve(struct edge *edge, const char *path)
{
    char error[BASE_CONF_ERROR] = "no memory";
    const sigset_t set = awaited_signals();
    pthread_t waiter;
    signal(SIGPIPE, SIG_IGN);
    pthread_sigmask(SIG_BLOCK, &set, NULL); /* before any thread: only the waiter takes them */
    const char *cause = start(edge, path, error);
    if (cause != NULL)
        return fail_to_start(edge, cause);
    if (offer_hand_over(edge) < 0 || pthread_create(&waiter, NULL, wait_for_signals, edge) != 0)
        return fail_to_start(edge, "a thread cannot be started");
    if (edge->successor != NULL) {
        handover_finish(edge->successor);
        edge_profile_file_refresh(edge->profiles);
    }
    handover_incumbent_begin(&edge->incumbent);
    say_ready(edge);
    unsigned abandoned = join(edge, waiter);
    base_log(BASE_LOG_INFO, "ended", BASE_I("abandoned_holds", abandoned), NULL);
    const int status = abandoned > 0 ? EDGE_EXIT_ABANDONED : EXIT_SUCCESS;
    if (!edge_reload_close(&edge->reload))
        _exit(status);
    curl_global_cleanup();
    return status;
}

/* ---- the command line ---- */

static int reject_config(struct edge *edge, const struct args *args, const char *cause)
{
    if (edge->successor != NULL)
        handover_give_up(edge->successor, cause);
    args_error(args, "config", cause);
    return ARGS_WRONG;
}

/* --check: whether the files that a valid configuration names can be used. If the shared providers
 * are needed and the ledger gives them, *merged is set. */
static int check_files(struct edge *edge, const struct args *args, struct edge_merged **merged)
{
    struct edge_config *config = edge->config;
    struct edge_certificates certificates = {0};
    char why[BASE_CONF_ERROR], message[2 * BASE_CONF_ERROR];
    int rc = edge_certificates_load(&certificates, config, EDGE_CERTIFICATES_CHECK, NULL, why);
    edge_certificates_close(&certificates);
    if (rc < 0) {
        snprintf(message, sizeof message, "%s: %s", args_text(args, "config"), why);
        return reject_config(edge, args, message);
    }
    probe_authorities_warn(config);
    base_log_open("holdfast-edge", BASE_LOG_ERROR); /* the warnings and findings say the rest */
    (void)signal(SIGPIPE, SIG_IGN);
    if (config->has_providers_key && (config->targets.needs_shared || args_given(args, "probe")))
        rc = probe_shared_read(config, merged, why);
    if (rc < 0)
        return reject_config(edge, args, why);
    if (*merged != NULL)
        probe_names_warn(config, &(*merged)->all);
    else if (!config->targets.needs_shared)
        probe_names_warn(config, &config->targets);
    if (edge->successor == NULL)
        printf("%s: valid\n", args_text(args, "config"));
    return EXIT_SUCCESS;
}

/* --check --probe */
static int probe(const struct edge_config *config, const struct edge_merged *merged,
                 const struct args *args)
{
    const struct edge_probe_options options = {.model = args_text(args, "model"),
                                               .timeout_ms = args_number(args, "timeout"),
                                               .strict = args_given(args, "strict")};
    const struct edge_targets *targets = merged != NULL ? &merged->all : &config->targets;
    char error[BASE_CONF_ERROR];
    if (merged == NULL && config->has_providers_key &&
        (targets->needs_shared || targets->n_routes == 0)) {
        args_error(args, "probe", "the probe needs the shared providers: start the ledger");
        return EXIT_FAILURE;
    }
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return fail("libcurl cannot be initialised");
    const int failed = edge_probe_run(config, targets, &options, error);
    curl_global_cleanup();
    if (failed < 0) {
        args_error(args, "probe", error);
        return failed == -ENOENT ? ARGS_WRONG : EXIT_FAILURE;
    }
    return failed > 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}

/* --test-mail */
static int test_mail(const struct args *args)
{
    char error[VERDICT_REPORT] = "no memory";
    if (args_given(args, "check") || args_given(args, "recover"))
        return args_refuse(args, "--test-mail goes with neither --check nor --recover");
    base_log_open("holdfast-edge", BASE_LOG_ERROR);
    (void)signal(SIGPIPE, SIG_IGN);
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        return fail("libcurl cannot be initialised");
    const int rc = probe_test_mail(args_text(args, "config"), args_text(args, "test-mail"), error);
    curl_global_cleanup();
    if (rc < 0) {
        args_error(args, "mail", error);
        return rc == -EIO ? EXIT_FAILURE : ARGS_WRONG;
    }
    printf("The mail server has accepted the mail.\n");
    return EXIT_SUCCESS;
}

/* --recover */
static int recover(const struct edge_config *config, const struct args *args)
{
    const char *path = args_text(args, "recover");
    char error[BASE_CONF_ERROR];
    struct edge_leftover *file;
    struct edge_recovery *recovery;
    signal(SIGPIPE, SIG_IGN);
    if (edge_leftover_open(&file, path, error) < 0 ||
        edge_recovery_start(&recovery, config, file, error) < 0)
        return fail(error);
    if (edge_recovery_join(recovery) > 0)
        return fail("out of memory");
    printf("%s: worked off and deleted\n", path);
    return EXIT_SUCCESS;
}

/* Loads the configuration, and checks it or runs with it. */
static int use_config(struct edge *edge, const struct args *args, bool checks)
{
    char error[BASE_CONF_ERROR] = "";
    int status;
    if (!checks)
        base_conf_warn_in_log();
    if (edge_config_load(&edge->config, args_text(args, "config"), error) < 0)
        return reject_config(edge, args, error);
    if (fetch_outbound_set(&edge->config->outbound) < 0) {
        status = fail("no memory");
    } else if (checks) {
        struct edge_merged *merged = NULL;
        status = check_files(edge, args, &merged);
        if (status == EXIT_SUCCESS && args_given(args, "probe"))
            status = probe(edge->config, merged, args);
        edge_merged_free(merged);
    } else if (args_given(args, "recover")) {
        status = recover(edge->config, args);
    } else {
        base_log_open("holdfast-edge", edge->config->debug_log ? BASE_LOG_DEBUG : BASE_LOG_INFO);
        base_invariants_read_environment();
        status = serve(edge, args_text(args, "config"));
    }
    edge_config_free(edge->config);
    return status;
}

/* --check, when a supervisor reloads */
static int check_and_take_over(struct edge *edge, const struct args *args)
{
    char error[BASE_CONF_ERROR];
    if (!handover_begin(edge->successor, error))
        return fail(error);
    const int status = use_config(edge, args, true);
    if (status != EXIT_SUCCESS)
        return status;
    base_log_open("holdfast-edge", BASE_LOG_INFO);
    const int answer = handover_ask(edge->successor, edge->identity, error);
    if (answer < 0)
        return fail(error);
    if (answer == 0)
        return EXIT_SUCCESS;
    return use_config(edge, args, false);
}

static int run(void *ctx, const struct args *args)
{
    static struct handover_successor successor;
    struct edge *edge = ctx;
    const bool checks = args_given(args, "check");
    if (args_given(args, "probe") && !args_given(args, "check"))
        return args_refuse(args, "--probe needs --check");
    if (!args_given(args, "probe") && (args_given(args, "model") || args_given(args, "timeout")))
        return args_refuse(args, "--model and --timeout need --check --probe");
    if (!args_given(args, "probe") && args_given(args, "strict"))
        return args_refuse(args, "--strict needs --check --probe");
    if (args_given(args, "test-mail"))
        return test_mail(args);
    base_log_open("holdfast-edge", BASE_LOG_INFO);
    const bool reloads = checks && handover_is_requested();
    if (reloads || (!checks && !args_given(args, "recover"))) {
        defer_sighup();
        handover_identity(args_text(args, "config"), edge->identity);
    }
    if (!reloads)
        return use_config(edge, args, checks);
    edge->successor = &successor;
    const int status = check_and_take_over(edge, args);
    handover_report(&successor, status);
    return status;
}

static const struct args_option options[] = {
    {"config", "FILE", .help = "the configuration file, such as edge-1.conf", .required = true},
    {"check", .help = "validate the configuration and certificates, report any problems, and exit"},
    {"probe", .help = "with --check: send test calls to each target and report what works; their "
                      "small cost is not recorded in the ledger"},
    {"strict",
     .help = "with --probe: exit with status 1 even if only the notification sender or SSO fails"},
    {"model", "NAME", .help = "probe only this model or alias", ARGS_TEXT(1, PROTO_NAME_MAX)},
    {"timeout", "SECONDS", .help = "timeout for each probe call", ARGS_TIME(100, 3600000),
     .preset = "30"},
    {"test-mail", "ADDRESS",
     .help = "send a test email through the server configured in [courier], and exit"},
    {"recover", "FILE",
     .help = "close the holds of a crashed edge, using its file in state_dir, and exit"},
    {0}};
static const struct args_exit exits[] = {
    {EXIT_SUCCESS,
     "stopped by a signal, with all holds settled or released; with --check: all checks passed"},
    {EXIT_FAILURE, "the edge cannot start, or a --probe check failed"},
    {ARGS_WRONG, "invalid command line or configuration"},
    {EDGE_EXIT_ABANDONED,
     "stopped with unsettled holds; if state_dir is set, they are settled at the next start"},
    {0}};
static const struct args_program program = {
    .version = HOLDFAST_VERSION,
    .exits = exits,
    .command = {.name = "holdfast-edge",
                .summary = "Serves the OpenAI, Anthropic and Gemini APIs, and holds money on the "
                           "ledger before forwarding each call.",
                .run = run,
                .options = options,
                .commands = (const struct args_command *const[]){&edge_cmd_scan, NULL},
                .notes = "The edge prints 'ready address=URL' once it is listening. On SIGTERM it "
                         "stops accepting calls after drain_delay_ms, finishes and settles the "
                         "open calls, and exits. A second SIGTERM stops it immediately. SIGHUP "
                         "reloads certificates, providers, routes, patterns and key files.",
                .example = "holdfast-edge --config edge-1.conf --check\n"
                           "holdfast-edge --config edge-1.conf --check --probe"}};

/* A long body gets pages of its own: it grows without a copy, and they go back to the system. Left to
 * itself, glibc would soon put bodies of up to 32 MiB into its heap, and keep twice as much. */
static void tune_allocator(void)
{
    (void)mallopt(M_MMAP_THRESHOLD, 4 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 8 << 20);
}

int main(int argc, char **argv)
{
    static struct edge edge = {.ending = PTHREAD_MUTEX_INITIALIZER};
    struct args args;
    (void)prctl(PR_SET_DUMPABLE, 0); /* provider keys are in memory: no core dump, no ptrace */
    if (handover_stop_is_requested())
        return handover_stop_unit();
    edge.argv = argv;
    tune_allocator();
    int status = args_read(&args, &program, argc, argv);
    return status == ARGS_RUN ? args.command->run(&edge, &args) : status;
}
