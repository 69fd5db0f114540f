# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE
    answers.c call.c create.c desk.c download.c form.c intake.c job.c lines.c list.c manage.c order.c
    poller/api.c quota.c shown.c split.c spool.c tail.c target.c upload.c)
add_subdirectory(poller)
