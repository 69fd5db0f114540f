# SPDX-License-Identifier: Apache-2.0
# The commands setup, run, expose, grow and add-edge.
target_sources(holdfast_ctl PRIVATE
    host_order.c machine_certs.c named_files.c restore.c run_ledger.c successor.c survivor.c
    cmd_expose.c expose_certificate.c expose_nginx.c expose_plan.c landlock.c sandbox.c
    answers.c ask.c child.c cmd_add_edge.c cmd_grow.c cmd_run.c cmd_setup.c contents.c disk.c
    edge_folder.c files.c handover.c ini.c join.c keeper.c owner.c place.c providers.c reach.c
    cmd_renew.c record.c recover.c renewal.c report.c stands.c unapplied.c units.c
    add_provider.c delayed_log.c document.c provider_files.c rights.c)
