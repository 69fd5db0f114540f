# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash disable=SC2154 # tools/package sets root, work and debian
# Turns the files of `cmake --install` into a .deb and a tar file. Part of tools/package.

# Every system has these. Debian's copies of GCC's two libraries would need a newer glibc.
of_the_system='^(ld-linux.*|lib(c|m|dl|rt|pthread|resolv|util|stdc[+][+]|gcc_s)\.so\.[0-9]+)$'
# The newest symbol versions of glibc 2.34 and GCC 11, which RHEL 9 and Amazon Linux 2023 have.
declare -A newest_allowed=([GLIBC]=2.34 [GLIBCXX]=3.4.29 [CXXABI]=1.3.13 [GCC]=11.0)
not_in_debian_12='^lib(raft|llhttp|yyjson)\.so'

strip=strip ldd=(ldd)

# CMake, cmake/InstallTexts.cmake and dpkg-shlibdeps read the exported variables.
use_cross_tools() {
    export CMAKE_TOOLCHAIN_FILE=$root/cmake/Arm64.cmake HOLDFAST_EMULATOR=qemu-aarch64 DEB_HOST_ARCH=arm64
    strip=aarch64-linux-gnu-strip ldd=(qemu-aarch64 -E LD_TRACE_LOADED_OBJECTS=1)
}

# pack_begin BUILD: what both packages have in common.
pack_begin() {
    local said
    said=$(${HOLDFAST_EMULATOR:+"$HOLDFAST_EMULATOR"} "$1/bin/holdfastctl" --version)
    read -r _ version commit <<<"$said"
    arch=${HOLDFAST_CROSS:-$(dpkg --print-architecture)}
    mapfile -t linked_in <"$1/linked-in.txt"
    nng_source=$(cat "$1/nng-source.txt")
    nng_version=$(cat "$nng_source/debian-version")
    : "${SOURCE_DATE_EPOCH:=$(git --git-dir "$root/.git" log -1 --format=%ct 2>/dev/null || date +%s)}"
    export SOURCE_DATE_EPOCH
}

# --- libraries -----------------------------------------------------------------------------------

programs_of() { printf '%s\n' "$1"/bin/* "$1"/lib/holdfast/*/bin/*; }

# libraries_of PREFIX: prints "NAME PATH" for each library that the programs load.
libraries_of() {
    local found
    found=$(programs_of "$1" | xargs -d '\n' -n 1 "${ldd[@]}" | awk '$2 == "=>" { print $1, $3 }' | sort -u)
    [[ $found != *' not'* ]] || die "libraries are missing: $(awk '$2 == "not" { print $1 }' <<<"$found")"
    [[ $found != *san.so* ]] || die 'a build with a sanitizer cannot be packed'
    echo "$found"
}

# carry PREFIX: reads "NAME PATH", copies these libraries into lib/holdfast, and lets the programs
# look there first. An RPATH, unlike a RUNPATH, also holds for the libraries of libraries. So the
# copies stay as Debian built them.
carry() {
    local name path program
    mkdir -p "$1/lib/holdfast"
    while read -r name path; do
        install -m 0644 "$path" "$1/lib/holdfast/$name"
    done
    while IFS= read -r program; do
        "$strip" --remove-section=.comment --remove-section=.note "$program"
        readelf -d "$program" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' |
            grep -qxFf <(ls "$1/lib/holdfast") || continue
        patchelf --force-rpath --set-rpath \
            "\$ORIGIN/$(realpath --relative-to="${program%/*}" "$1/lib/holdfast")" "$program"
    done < <(programs_of "$1")
}

# --- symbol versions -----------------------------------------------------------------------------

# versions_of FILE...: prints the versions that they need of the system's libraries, such as GLIBC_2.34.
versions_of() {
    LC_ALL=C readelf --wide --version-info "$@" |
        awk '$2 == "Name:" && $3 ~ /^(GLIBC|GLIBCXX|CXXABI|GCC)_/ { print $3 }' | sort -uV
}

# A version without a number, such as GLIBC_ABI_DT_RELR, counts as too new.
is_allowed() {
    local number=${1#*_}
    [[ $number == [0-9]* ]] && dpkg --compare-versions "$number" le "${newest_allowed[${1%%_*}]}"
}

# check_versions FILE...: fails if one of them would not start on the oldest system.
check_versions() {
    local file needed symbols faults=''
    for file in "$@"; do
        for needed in $(versions_of "$file"); do
            ! is_allowed "$needed" || continue
            symbols=$(LC_ALL=C readelf --wide --dyn-syms "$file" |
                awk -v needed="$needed" 'split($8, part, "@") == 2 && part[2] == needed { print part[1] }' |
                paste -sd ' ')
            faults+=$'\n'"  ${file##*/} needs $needed${symbols:+ for $symbols}"
        done
    done
    [ -z "$faults" ] ||
        die "the tar file must run with glibc ${newest_allowed[GLIBC]} and the libraries of GCC 11, but:$faults"
}

# needs_of FILE...: prints what a system must have for them.
needs_of() {
    local versions glibc glibcxx
    versions=$(versions_of "$@")
    glibc=$(grep '^GLIBC_[0-9]' <<<"$versions" | tail -n 1)
    glibcxx=$(grep '^GLIBCXX_[0-9]' <<<"$versions" | tail -n 1)
    echo "glibc ${glibc#*_} or newer, and a libstdc++ with $glibcxx"
}

# --- licences ------------------------------------------------------------------------------------

# packages_of FILE...: the Debian packages that they come from. dpkg knows some below /lib, and some
# below /usr/lib.
packages_of() {
    local file owner
    for file in "$@"; do
        file=$(realpath "$file")
        owner=$(dpkg-query -S "$file" 2>/dev/null || dpkg-query -S "${file#/usr}" 2>/dev/null) ||
            die "$file is from no Debian package, so its licence is not known"
        echo "${owner%%: *}"
    done | sort -u
}

# shellcheck disable=SC2016 # the ${...} are dpkg's
put_licences() { # put_licences PREFIX PACKAGE...
    local dir=$1/share/doc/holdfast/licenses package
    shift
    mkdir -p "$dir"
    for package in "$@"; do
        [ -f "/usr/share/doc/${package%:*}/copyright" ] ||
            die "/usr/share/doc/${package%:*}/copyright is missing: install $package again"
        install -m 0644 "/usr/share/doc/${package%:*}/copyright" "$dir/${package%:*}.txt"
    done
    install -m 0644 "$nng_source/LICENSE.txt" "$dir/libnng.txt"
    {
        cat "$root/tools/packaging/debian/sources.txt"
        dpkg-query -W -f='${Package;-24} apt-get source ${source:Package}=${source:Version}\n' "$@"
        printf '%-24s apt-get source nng=%s\n' libnng "$nng_version"
    } >"$dir/SOURCES.txt"
}

# --- the .deb ------------------------------------------------------------------------------------

# dpkg-shlibdeps wants the layout of a source package. It skips the libraries that the package has.
depends_of() (
    mkdir -p "$work/shlibs/debian"
    cd "$work/shlibs" || exit
    printf 'Source: holdfast\n\nPackage: holdfast\nArchitecture: any\n' >debian/control
    mapfile -t files < <(programs_of "$1/usr")
    dpkg-shlibdeps -O -S"$1" -l"$1/usr/lib/holdfast" "${files[@]}" "$1"/usr/lib/holdfast/*.so* \
        2>>"$log" | sed 's/^shlibs:Depends=//' || die "dpkg-shlibdeps failed; see $log"
)

# Builds of one version are ordered by the time of their commit.
pack_deb() { # pack_deb DESTDIR OUT
    local dir=$1 from=$root/tools/packaging/debian doc=$1/usr/share/doc/holdfast
    local libraries='' carried=() packages depends using
    local full maintainer=${HOLDFAST_MAINTAINER:-Holdfast project <>}
    full=$version-$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)+deb$debian
    say "packing holdfast $full"
    libraries=$(libraries_of "$dir/usr")
    libraries=$(awk -v debian="$debian" -v re="${not_in_debian_12//\\/\\\\}" \
        'debian == 12 && $1 ~ re' <<<"$libraries")
    [ -z "$libraries" ] || mapfile -t carried < <(cut -d ' ' -f 2 <<<"$libraries")
    carry "$dir/usr" < <(grep . <<<"$libraries")
    packages=$(packages_of "${linked_in[@]}" "${carried[@]}")
    mapfile -t packages <<<"$packages"
    put_licences "$dir/usr" "${packages[@]}"
    # shellcheck disable=SC2016
    using=$(dpkg-query -W -f='${source:Package} (= ${source:Version})\n' "${packages[@]}" | sort -u)

    rm "$doc/LICENSE"
    ln -s ../../common-licenses/Apache-2.0 "$doc/LICENSE"
    install -m 0644 "$from/copyright" "$doc/"
    printf 'holdfast (%s) %s; urgency=medium\n\n  * %s\n\n -- %s  %s\n' "$full" "$(suite_of "$debian")" \
        "Holdfast $version $commit. See docs/reference/changelog.md." "$maintainer" \
        "$(date -u -R -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$doc/changelog.Debian.gz"
    gzip -9n "$dir"/usr/share/man/man1/*
    mv "$dir"/usr/share/zsh/{site-functions,vendor-completions}
    install -D -m 0644 "$from/lintian-overrides" "$dir/usr/share/lintian/overrides/holdfast"

    mkdir "$dir/DEBIAN" "$dir/etc"
    mv "$dir/usr/share/holdfast/needrestart" "$dir/etc/"
    chmod +x "$dir"/etc/needrestart/restart.d/*
    (cd "$dir" && find etc -type f -printf '/%p\n' | sort >DEBIAN/conffiles)
    depends=$(depends_of "$dir")
    # In older versions, TLS 1.3 clients can grow the session cache without limit (CVE-2024-2511).
    depends=${depends/libssl3 (>= 3.0.0)/libssl3 (>= 3.0.14)}
    install -m 0755 "$from"/{postinst,prerm,postrm} "$dir/DEBIAN/"
    cat - "$from/control" >"$dir/DEBIAN/control" <<CONTROL
Package: holdfast
Version: $full
Architecture: $arch
Maintainer: ${maintainer% <>}
Installed-Size: $(du -sk --apparent-size "$dir/usr" | cut -f 1)
Depends: $depends, ca-certificates, tzdata, passwd
Built-Using: ${using//$'\n'/, }, nng (= $nng_version)
CONTROL
    (cd "$dir" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    chmod -R u=rwX,go=rX "$dir"
    dpkg-deb --root-owner-group -Zxz -z3 --build "$dir" "$2" >>"$log"
}

# --- the tar file --------------------------------------------------------------------------------

# It has all libraries but those of glibc and GCC, and data for a system that lacks its own.
pack_tar() { # pack_tar PREFIX OUT
    local name=holdfast-$version-linux-$arch libraries carried packages files needs
    local dir=$work/$name
    say "packing $name"
    mv "$1" "$dir"
    libraries=$(libraries_of "$dir")
    libraries=$(awk -v re="${of_the_system//\\/\\\\}" '$1 !~ re' <<<"$libraries")
    mapfile -t carried < <(cut -d ' ' -f 2 <<<"$libraries")
    carry "$dir" <<<"$libraries"

    mapfile -t files < <(programs_of "$dir")
    files+=("$dir"/lib/holdfast/*.so*)
    [ "$debian" != 12 ] || check_versions "${files[@]}"
    needs=$(needs_of "${files[@]}")
    say "the tar file needs $needs"
    echo "These programs need Linux with $needs." >"$dir/share/doc/holdfast/NEEDS.txt"

    # Not this machine's own bundle: it may trust a private authority.
    dpkg-query -L ca-certificates | grep '^/usr/share/ca-certificates/.*\.crt$' |
        xargs -d '\n' awk 1 >"$dir/share/holdfast/ca-certificates.crt"
    mkdir "$dir/share/holdfast/zoneinfo"
    cp -RL /usr/share/zoneinfo/{[[:upper:]]*,tzdata.zi} "$dir/share/holdfast/zoneinfo/"

    packages=$(packages_of "${linked_in[@]}" "${carried[@]}")
    mapfile -t packages <<<"$packages"
    put_licences "$dir" "${packages[@]}" ca-certificates tzdata
    cp -RL /usr/share/common-licenses "$dir/share/doc/holdfast/licenses/"
    tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
        --mtime="@$SOURCE_DATE_EPOCH" -c "$name" | gzip -n >"$2/$name.tar.gz"
}
