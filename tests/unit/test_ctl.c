/* SPDX-License-Identifier: Apache-2.0
 * F47: the examples of holdfastctl's help, the JSON that machines read, and the files of init.
 */
#include "proto/secret/key.h"
#include "tools/ctl/init.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

/* Reads a command line as main does. */
static int parse(const char *line, struct args *args)
{
    static char text[512];
    static char *argv[32];
    int argc = 0;
    (void)snprintf(text, sizeof text, "%s", line);
    for (char *rest = text; rest && *(rest += strspn(rest, " ")) && argc < 31;) {
        const bool quoted = *rest == '\'';
        rest += quoted;
        argv[argc++] = strsep(&rest, quoted ? "'" : " ");
    }
    argv[argc] = NULL;
    return args_read(args, ctl_program(), argc, argv);
}

static void check_examples(const struct args_command *command)
{
    struct args args;
    char lines[1024];
    (void)snprintf(lines, sizeof lines, "%s", command->example);
    for (char *rest = lines; rest;) {
        const char *line = strsep(&rest, "\n");
        if (parse(line, &args) != ARGS_RUN)
            fail_msg("the example of '%s' is refused: %s", command->name, line);
        if (command->run)
            assert_ptr_equal(args.command, command);
    }
    for (const struct args_command *const *c = command->commands; c && *c; c++)
        check_examples(*c);
}

static void F47_the_examples_of_the_help_are_valid(void **state)
{
    (void)state;
    check_examples(&ctl_program()->command);
}

static struct ctl fresh(void)
{
    struct ctl c = {.doc = yyjson_mut_doc_new(NULL)};
    c.out = yyjson_mut_obj(c.doc);
    yyjson_mut_doc_set_root(c.doc, c.out);
    return c;
}

static void F47_json_has_exact_money_and_escapes_names(void **state)
{
    (void)state;
    struct ctl c = fresh();
    out_money(&c, c.out, "limit", INT64_MAX);
    out_money(&c, c.out, "spent", -1);
    out_str(&c, c.out, "name", proto_str_of("a \"b\"\n\\ü"));
    out_str(&c, c.out, "none", (struct proto_str){NULL, 0});
    out_time(&c, c.out, "expires", 0);
    char *text = yyjson_mut_write(c.doc, 0, NULL);
    assert_string_equal(text,
                        "{\"limit\":\"9223372036.854775807\",\"limit_nanos\":9223372036854775807,"
                        "\"spent\":\"-0.000000001\",\"spent_nanos\":-1,"
                        "\"name\":\"a \\\"b\\\"\\n\\\\ü\",\"none\":\"\",\"expires\":null}");
    free(text);
    yyjson_mut_doc_free(c.doc);
}

/* ---- init ---- */
static void write_with(const char *path, void (*fn)(FILE *, const struct init_plan *),
                       const struct init_plan *p)
{
    FILE *f = fopen(path, "w");
    assert_non_null(f);
    fn(f, p);
    assert_int_equal(fclose(f), 0);
}

static void F49_the_files_of_init_are_what_the_programs_read(void **state)
{
    (void)state;
    char dir[] = "/tmp/holdfast-ctl-XXXXXX", cluster[64], ctl[64], why[BASE_CONF_ERROR];
    struct init_plan p = {.out = dir,
                          .nodes = 2,
                          .edges = 1,
                          .node_host = {"127.0.0.1", "::1"},
                          .edge_host = "127.0.0.1",
                          .peer_port = {7400, 7402},
                          .client_port = {7401, 7403},
                          .edge_port = {7404},
                          .data = "data",
                          .provider = "openai",
                          .provider_url = "http://127.0.0.1:1/v1"};
    assert_non_null(mkdtemp(dir));
    ledger_new_id(&p.cluster);
    memset(p.seed.b, 1, sizeof p.seed.b);
    memset(p.operator_hash.b, 2, sizeof p.operator_hash.b);
    snprintf(cluster, sizeof cluster, "%s/cluster.conf", dir);
    snprintf(ctl, sizeof ctl, "%s/ctl.conf", dir);
    write_with(cluster, init_text_cluster, &p);
    write_with(ctl, init_text_ctl, &p);

    struct base_conf *conf;
    struct ledger_conf l;
    char *token, *vault;
    assert_int_equal(base_conf_load(&conf, ctl, why), 0);
    assert_int_equal(ledger_conf_read(&l, conf, why), 0);
    assert_int_equal(base_conf_path_of(conf, "operator", "token_file", true, &token, why), 0);
    assert_int_equal(base_conf_path_of(conf, "operator", "vault", true, &vault, why), 0);
    assert_int_equal(base_conf_done(conf, why), 0);
    assert_true(proto_uuid_eq(&l.cluster.uuid, &p.cluster));
    assert_memory_equal(&l.cluster.operator_hash, &p.operator_hash, sizeof p.operator_hash);
    assert_int_equal(l.cluster.n_nodes, 2);
    assert_string_equal(l.cluster.nodes[0].peer, "127.0.0.1:7400");
    assert_string_equal(l.cluster.nodes[1].client, "[::1]:7403");
    assert_string_equal(l.cluster.nodes[1].client_name, "node-2.ledger.holdfast");
    free(token);
    free(vault);
    ledger_conf_close(&l);
    base_conf_free(conf);
    unlink(cluster);
    unlink(ctl);
    rmdir(dir);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F47_the_examples_of_the_help_are_valid),
        cmocka_unit_test(F47_json_has_exact_money_and_escapes_names),
        cmocka_unit_test(F49_the_files_of_init_are_what_the_programs_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
