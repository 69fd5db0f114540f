# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# For the scripts that start daemons inside the sealed host.

if [ "$(hostname)" != sealed ]; then
    echo "$0: this runs only inside the sealed host" >&2
    exit 2
fi

start() { "$@" </dev/null >"/var/log/$1.log" 2>&1 & }

# await COMMAND...: waits until the command succeeds.
await() {
    local end=$((SECONDS + 300))
    until "$@" &>/dev/null; do
        if ((SECONDS > end)); then
            echo "$0: waited in vain for '$*'; the logs are in the host's /var/log" >&2
            exit 1
        fi
        sleep 1
    done
}
