# shellcheck shell=sh disable=SC2154  # mvnw sets root.
# Puts the JavaScript libraries of the web UI into web/target/lib, for the server's jar. Sourced by mvnw.
# They come from the npm registry, because Maven Central's copies lack security fixes. web/package-lock.json has their versions and checksums.

web_libraries() {
  lock=$root/web/package-lock.json to=$root/web/target
  [ -f "$lock" ] || return 0
  inputs=$(cat "$lock" "$root/build/web-libraries.sh" | cksum)
  [ "$inputs" != "$(cat "$to/inputs" 2>/dev/null)" ] || return 0
  mkdir -p "$to/lib"
  work=$(mktemp -d "$to/work.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  web_library preact dist/preact.mjs hooks/dist/hooks.mjs
  web_library htm dist/htm.module.js
  web_library markdown-it dist/browser/markdown-it.umd.min.js
  web_library uplot dist/uPlot.iife.min.js dist/uPlot.min.css
  web_library ace-builds css/ace.css src-min-noconflict/ace.js src-min-noconflict/ext-language_tools.js \
    src-min-noconflict/mode-python.js src-min-noconflict/mode-sql.js src-min-noconflict/mode-yaml.js
  echo "$inputs" >"$to/inputs"
  rm -rf "$work"
}

web_library() { # PACKAGE FILE...
  package=$1
  shift
  tarball=$package-$(web_locked version).tgz
  cached=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/npm/$tarball
  expected=$(web_locked integrity | sed 's/^sha512-//' | base64 -d | od -An -v -tx1 | tr -d ' \n')
  if [ ! -f "$cached" ] || [ "$(sha512 "$cached")" != "$expected" ]; then
    from=${NPM_CONFIG_REGISTRY:-https://registry.npmjs.org}
    fetch "${from%/}/$package/-/$tarball" "$work/$tarball" ||
      { say "[ERROR] mvnw: could not fetch $tarball. Check the network, or set NPM_CONFIG_REGISTRY to a mirror of the npm registry." && exit 2; }
    [ "$(sha512 "$work/$tarball")" = "$expected" ] ||
      { say "[ERROR] mvnw: the downloaded $tarball does not have the checksum in web/package-lock.json." && exit 2; }
    mkdir -p "${cached%/*}"
    mv "$work/$tarball" "$cached"
  fi
  printf 'package/%s\n' "$@" | tar -xzmf "$cached" --no-same-owner -C "$work" -T -
  for path; do mv -f "$work/package/$path" "$to/lib"; done
}

web_locked() { sed -n "/^    \"node_modules\/$package\": {/,/^    }/s/^      \"$1\": \"\(.*\)\",*\$/\1/p" "$lock"; } # FIELD
