#!/bin/sh
# Runs the Maven that this project is built with, and fetches it on first use: only a JDK is needed.
#   MVNW_REPOURL   a mirror to fetch it from, in place of the URL's part before /org/apache/maven
#   MVNW_MAVEN     the folder of an installed Maven to use instead
# It also fetches the web UI's libraries.
set -eu

root=$(cd "$(dirname "$0")" && pwd)
. "$root/build/jdk.sh"
find_jdk || exit 2
export JAVA_HOME="$JDK"

say() { printf '%s\n' "$*" >&2; }

url='' sum=''
while IFS='=' read -r key value; do
  case $key in
    distributionUrl) url=$value ;;
    distributionSha512Sum) sum=$value ;;
  esac
done <"$root/.mvn/wrapper/maven-wrapper.properties"
[ -n "$url" ] && [ -n "$sum" ] || { say "mvnw: .mvn/wrapper/maven-wrapper.properties lacks distributionUrl or distributionSha512Sum"; exit 2; }
[ -z "${MVNW_REPOURL:-}" ] || url="${MVNW_REPOURL%/}/org/apache/maven/${url#*/org/apache/maven/}"

file=${url##*/}
name=${file%-bin.zip}
# The sum is part of the folder's name: another distribution of the same version is another folder.
home="${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/$name-$(printf '%.12s' "$sum")"

fetch() { # URL FILE
  if command -v curl >/dev/null; then
    curl -fsSL --retry 4 --retry-delay 2 --connect-timeout 20 -o "$2" "$1"
  elif command -v wget >/dev/null; then
    wget -q --tries=5 -O "$2" "$1"
  else
    fetch_by_java "$1" "$2"
  fi
}

# A bare machine has a JDK and perhaps nothing else.
fetch_by_java() {
  cat >"$work/Fetch.java" <<'JAVA'
void main(String[] args) throws Exception {
  try (var in = java.net.URI.create(args[0]).toURL().openStream()) {
    java.nio.file.Files.copy(in, java.nio.file.Path.of(args[1]));
  }
}
JAVA
  "$JDK/bin/java" "$work/Fetch.java" "$1" "$2"
}

sha512() { # FILE
  if command -v sha512sum >/dev/null; then sha512sum "$1"; else shasum -a 512 "$1"; fi | cut -d' ' -f1
}

unpack() { # FILE, into the current folder
  if command -v unzip >/dev/null; then unzip -q "$1"; else "$JDK/bin/jar" xf "$1"; fi
}

install_maven() {
  mkdir -p "$(dirname "$home")"
  work=$(mktemp -d "$home.XXXXXX")
  trap 'rm -rf "$work"' EXIT INT TERM
  say "mvnw: fetching Maven ${name#apache-maven-} (9 MB, once)"
  fetch "$url" "$work/$file" || { rm -rf "$work" && return 1; }
  seen=$(sha512 "$work/$file")
  if [ "$seen" != "$sum" ]; then
    say "mvnw: $url has SHA-512 $seen, but .mvn/wrapper/maven-wrapper.properties says $sum: not used."
    exit 2
  fi
  (cd "$work" && unpack "$file") || { rm -rf "$work" && return 1; }
  chmod +x "$work/$name/bin/mvn" || return 1
  # The rename is atomic; when two of us race, the second finds the first's result and keeps that.
  if mv -T "$work/$name" "$home" 2>/dev/null || [ -x "$home/bin/mvn" ]; then :; else mv "$work/$name" "$home"; fi
  rm -rf "$work"
  trap - EXIT INT TERM
}

. "$root/build/web-libraries.sh"
web_libraries

if [ -n "${MVNW_MAVEN:-}" ]; then
  home=$MVNW_MAVEN
elif [ ! -x "$home/bin/mvn" ] && ! install_maven; then
  # No network: an installed Maven 3.10 does as well.
  installed=$(command -v mvn || true)
  case $("${installed:-false}" -version 2>/dev/null | head -n 1) in
    'Apache Maven 3.10.'*) say "mvnw: could not fetch $url; using $installed" && exec "$installed" "$@" ;;
    *) say "mvnw: could not fetch $url, and no Maven 3.10 is installed. Check the network, or set MVNW_REPOURL to a mirror." && exit 2 ;;
  esac
fi
if [ -n "${MVNW_CLASS_PATH:-}" ]; then
  # More jars for the JVM's own class path, which bin/mvn cannot extend.
  project=$(cd "$(dirname "$0")" && pwd)
  # shellcheck disable=SC2086 # MAVEN_OPTS has several words.
  exec "$JAVA_HOME/bin/java" "@$project/.mvn/jvm.config" ${MAVEN_OPTS:-} -cp "$home/boot/*:$MVNW_CLASS_PATH" \
    "-Dclassworlds.conf=$home/bin/m2.conf" "-Dmaven.home=$home" "-Dmaven.multiModuleProjectDirectory=$project" \
    org.codehaus.plexus.classworlds.launcher.Launcher "$@"
fi
exec "$home/bin/mvn" "$@"
