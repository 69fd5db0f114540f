#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# The dashboard never turns text into HTML or code, and names no other host.
set -euo pipefail
. "$(dirname "$0")/files.sh"

cd "$lint_root"
status=0
forbid() { # WHAT PATTERN
    if grep -rsnoP "$2" edge/web/app | sed "s|\$| ($1)|"; then
        status=1
    fi
}

forbid 'text becomes HTML' '\b[a-z]\w*HTML\w*|DOMParser|createContextualFragment|document\.write|srcdoc'
forbid 'text becomes code' '\b(eval|Function)\(|javascript:'
forbid 'a foreign host' 'https?://(?!www\.w3\.org/2000/svg)[\w.-]+'
exit $status
