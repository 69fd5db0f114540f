# SPDX-License-Identifier: Apache-2.0
# The commands backup, replay and daily.
target_sources(holdfast_ctl PRIVATE backup_job.c cmd_backup.c cmd_daily.c cmd_replay.c folder.c)
target_link_libraries(holdfast_ctl PRIVATE holdfast_replay_options)
