#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# usage: libraries.sh PROGRAM...
# The programs link only the libraries listed here, and have three cryptographic ones: BearSSL,
# OpenSSL and libsodium. Read "Three cryptographic libraries" in docs/develop/architecture.md before
# you add a name. What Debian's libcurl loads in turn is not our choice, so only a node is checked
# for that.
set -euo pipefail
: "${1:?usage: libraries.sh PROGRAM...}"

cryptographic='bearssl|crypto|ssl|sodium'
others='csv|curl|hs|inih|llhttp|lmdb|msgpack-?c|pcre2-8|sqlite3|utf8proc|uv|yaml-0|yyjson|z|zstd'
of_compiler='c|m|atomic|gcc_s|stdc\+\+|asan|ubsan|tsan'
# A library that is linked statically shows only by its symbols.
further_cryptography='(mbedtls|psa|nettle|gnutls|gcry|wolfSSL|wc|botan|PK11)_'
not_in_a_node='ssl|curl|nng|gnutls|nettle|gcrypt|mbedcrypto'

status=0
# report PROGRAM WHY LINES: each of the lines is an offence.
report() {
    local line
    while read -r line; do
        [ -n "$line" ] || continue
        echo "${1##*/}: $line $2"
        status=1
    done <<<"$3"
}

for program in "$@"; do
    needed=$(readelf --dynamic "$program" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p')
    symbols=$(nm --format=just-symbols "$program")
    report "$program" "is not on the list in ${0##*/}" \
        "$(grep -vE "^(lib($cryptographic|$others|$of_compiler)\.so|ld-linux)" <<<"$needed")"
    report "$program" 'belongs to a fourth cryptographic library' \
        "$(grep -m 1 -E "^$further_cryptography" <<<"$symbols")"
    if [ "${program##*/}" = holdfast-ledger ]; then
        report "$program" 'must not be loaded by a node, not even through another library' \
            "$(ldd "$program" | grep -oE "^\s*lib($not_in_a_node)\.so\S*")"
    fi
done
exit $status
