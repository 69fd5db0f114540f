#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: late_divergence.sh HOLDFAST_SIM
# A node must stop even if its wrong state shows only with the last entry of a run. About a third of
# the seeds that end in 74 reach that case (diverge_late in sim_run.c). This checks the first of them.
set -euo pipefail

last_seed=3974
for seed in $(seq 74 100 $last_seed); do
    if ! report=$("$1" --seed "$seed"); then
        echo "$report"
        exit 1
    fi
    if [[ $report == *'"states_parted_late":1,'* ]]; then
        echo "$report"
        [[ $report == *'"nodes_diverged":1,'* ]]
        exit
    fi
done
echo "no seed up to $last_seed has a late divergence"
exit 1
