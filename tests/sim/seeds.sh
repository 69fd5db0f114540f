#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: seeds.sh SIMULATOR SEEDS [OPTION...]
# Runs a simulator for ctest. With HOLDFAST_SIM_BRIEF=1 it runs a tenth of the seeds, and leaves out
# the options: they are for checks that need all seeds.
set -euo pipefail

simulator=$1 seeds=$2
if [ "${HOLDFAST_SIM_BRIEF:-}" = 1 ]; then
    exec "$simulator" --seeds $(((seeds + 9) / 10))
fi
exec "$simulator" --seeds "$seeds" "${@:3}"
