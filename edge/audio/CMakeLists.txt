# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE
    aac.c aac_tables.c mp4_samples.c recording.c recording_containers.c recording_frames.c)
