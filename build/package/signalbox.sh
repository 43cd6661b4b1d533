#!/usr/bin/env bash
# Runs an installed Signalbox on its own Java runtime. `signalbox help` lists the commands.
#   SIGNALBOX_SERVER_OPTS  more JVM options for the server, for example -Xmx4g
#   SIGNALBOX_CLI_OPTS, SIGNALBOX_KEEPER_OPTS, SIGNALBOX_SQL_OPTS   likewise for the other programs
#   SIGNALBOX_WARM_UP      "off" skips the warm-up of a server
#   SSL_CERT_FILE          the trusted CA certificates (PEM), instead of the system's
# shellcheck disable=SC2034  # launch.sh reads these variables.
[ -n "${BASH_VERSION-}" ] || exec bash "$0" "$@"
set -eu
shopt -u patsub_replacement 2>/dev/null || true # An & in the installation's path is text.

# In the image, a SQL task's command arrives as the argument of this entry point.
[[ $* != signalbox-sql ]] || exec signalbox-sql

# Process 1 of a container inherits the task supervisor and the orphans of tasks, and a JVM does not reap them.
if [[ $$ -eq 1 ]]; then
  for init in tini catatonit; do
    ! command -v "$init" >/dev/null || exec "$init" -- "$0" "$@"
  done
fi

# Without symbolic links, so that a running server continues to use its own version when a link is switched to another.
self=$(readlink -f -- "$0")
root=${self%/bin/*}
dist=$root
JDK=$root/runtime
JDK_VERSION=@JDK_VERSION@
# shellcheck source=/dev/null
. "$root/launch.sh"
packaged=yes

add_package_flags() { # THE USER'S JVM OPTIONS
  local bundle
  flags+=("-Dorg.sqlite.lib.path=$dist/lib")
  [[ "$1 ${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-}" != *-Djavax.net.ssl.trustStore=* ]] || return 0
  # The runtime has no CA certificates of its own. These are the bundles of Debian, Red Hat, SUSE and others.
  for bundle in "${SSL_CERT_FILE-}" /etc/ssl/certs/ca-certificates.crt /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem \
    /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem; do
    if [[ -f $bundle ]]; then
      flags+=("-Djavax.net.ssl.trustStore=$bundle" -Djavax.net.ssl.trustStoreType=PEM)
      return
    fi
  done
}

if [[ $root == *:* ]]; then
  echo "SB-BUILD-011: Java cannot run from $root, because the path contains a colon; move the installation" >&2
  exit 2
fi
# After `sudo -u signalbox`, the directory may exist although this user cannot enter it.
cd -- "$PWD" 2>/dev/null || [[ $(readlink /proc/self/cwd || echo ' (deleted)') != *' (deleted)' ]] || current_directory_is_gone "$PWD"
launch_command "$@"
