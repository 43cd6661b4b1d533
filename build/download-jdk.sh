#!/usr/bin/env bash
# download-jdk.sh CACHE: installs the first JDK of jdk-downloads.txt that can be downloaded as CACHE/jdk-NAME. See jdk.sh.
set -euo pipefail
build=$(cd "${BASH_SOURCE[0]%/*}" && pwd)
cache=$1
# Part of every Debian and Ubuntu, whose minimal installations have neither curl nor zstd.
apt_helper=/usr/lib/apt/apt-helper

say() { printf '%s\n' "$*" >&2; }
fail() { say "SB-BUILD-004: cannot download a JDK: $*" && exit 1; }
has() { command -v "$1" >/dev/null; }

download() { # URL FILE
  local progress=--silent
  if has curl; then
    [[ ! -t 2 ]] || progress=--progress-bar
    curl --fail --location "$progress" --show-error --retry 2 --connect-timeout 15 --speed-limit 1000 --speed-time 60 --output "$2" "$1"
  elif has wget; then
    [[ ! -t 2 ]] || progress=--show-progress
    wget --no-verbose "${progress/--silent/--no-verbose}" --tries=3 --timeout=30 --output-document="$2" "$1"
  else
    "$apt_helper" -qq -o APT::Sandbox::User="$(id -un)" download-file "$1" "$2"
  fi
}

# Leaves the JDK in $work/jdk.
unpack() { # FORMAT
  local offset length
  mkdir "$work/jdk" || return 1
  if [[ $1 == tar.gz ]]; then
    tar -xzf "$work/archive" --no-same-owner --strip-components=1 -C "$work/jdk"
    return
  fi
  IFS=: read -r _ offset length <<<"$1"
  head -c $((offset + length)) "$work/archive" | tail -c "$length" >"$work/package.tar.zst" || return 1
  if has zstd; then zstd -dc "$work/package.tar.zst"; else "$apt_helper" cat-file "$work/package.tar.zst"; fi |
    tar -x --no-same-owner --strip-components=2 -C "$work/jdk" lib/jvm
}

# Prints why it fails.
install_jdk() { # NAME MB FORMAT SHA-256 URL
  local home=$cache/jdk-$1 url=$5 shown actual
  [[ -z ${SIGNALBOX_JDK_MIRROR-} ]] || url=${SIGNALBOX_JDK_MIRROR%/}/${url##*/}
  shown=$url
  [[ ! $url =~ ^([a-z]+://)[^/]*@(.*)$ ]] || shown=${BASH_REMATCH[1]}${BASH_REMATCH[2]}
  if [[ $3 == conda:* ]] && ! has zstd && ! has "$apt_helper"; then
    say "  skipping $1: zstd is not installed"
    return 1
  fi
  say "  downloading $1 (about $2 MB) from $shown"
  rm -rf "${work:?}"/*
  download "$url" "$work/archive" || { say "  the download failed" && return 1; }
  actual=$(sha256sum <"$work/archive")
  [[ ${actual%% *} == "$4" ]] || { say "  discarded the download: its SHA-256 is ${actual%% *}, not $4" && return 1; }
  unpack "$3" || { say "  could not unpack the download; the JDK needs 600 MB in $cache" && return 1; }
  "$work/jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$build/TrustSystemCertificates.java" ||
    { say "  this JDK does not run here; it needs glibc, and a file system without noexec" && return 1; }
  # The rename is atomic. It fails if another process was faster, or if an earlier installation is damaged.
  mv -T "$work/jdk" "$home" 2>/dev/null || is_installed "$home" || { mv -T "$home" "$work/damaged" && mv -T "$work/jdk" "$home"; } || return 1
  say "  verified its SHA-256 and installed it in $home"
}

is_installed() { [[ -x $1/bin/java && -x $1/bin/javac && -r $1/release ]]; }

machine=$(uname -m)
sources=()
# The bash of macOS has no mapfile.
[[ $(uname -s) != Linux ]] || mapfile -t sources < <(grep "^$machine " "$build/jdk-downloads.txt")
[[ ${#sources[@]} -gt 0 ]] || fail "there is no pinned JDK for $(uname -sm)"
[[ ! -f /etc/alpine-release ]] || fail "the pinned JDKs need glibc, which Alpine Linux lacks"
has curl || has wget || has "$apt_helper" || fail "neither curl nor wget is installed"
for program in tar gzip sha256sum; do
  has "$program" || fail "$program is not installed"
done
{ mkdir -p "$cache" 2>/dev/null && [[ -w $cache ]]; } || fail "$cache is not writable; set XDG_CACHE_HOME to another directory"

if has flock; then
  exec 9>"$cache/.lock"
  flock --nonblock 9 || { say "waiting for another process that is downloading a JDK…" && flock 9; }
  rm -rf "$cache"/.download.* # left by a killed process
fi
for source in "${sources[@]}"; do
  read -r _ name _ <<<"$source"
  ! is_installed "$cache/jdk-$name" || exit 0
done

work=$(mktemp -d "$cache/.download.XXXXXX")
trap 'rm -rf "$work"' EXIT
say "no JDK 25 was found, so Signalbox downloads one into $cache (SIGNALBOX_JDK_DOWNLOAD=off prevents this)"
for source in "${sources[@]}"; do
  read -ra fields <<<"$source"
  ! install_jdk "${fields[@]:1}" || exit 0
done
fail "no source worked. Check the network and the ca-certificates package, or set SIGNALBOX_JDK_MIRROR to a URL that has one of these files"
