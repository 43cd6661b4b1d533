# shellcheck shell=bash
# fixtures, release-build: sourced by dev. See compat/README.md.

do_release_build() { # COMMIT
  local commit=${1:?usage: ./dev release-build COMMIT}
  local to=target/releases/$commit
  [[ ! -f $to/target/dist/stamp ]] || return 0
  if ! git cat-file -e "$commit^{commit}"; then
    say "This clone lacks commit $commit. If it is shallow, run: git fetch --unshallow"
    return 1
  fi
  rm -rf "$to"
  mkdir -p "$to"
  git archive "$commit" | tar -x -C "$to"
  (
    cd "$to" || exit
    # Static analysis and start-up caches take most of a build, and change no behaviour.
    sed -i '/<arg>-Xplugin:ErrorProne/d' pom.xml
    echo 'do_aot() { :; }' >>build/aot.dev.sh
    ./dev build --first-use
  )
}

do_fixtures() { # COMMIT
  local commit level
  commit=$(git rev-parse --short=10 "${1:-HEAD}^{commit}")
  if [[ -e compat/$commit ]]; then
    say "compat/$commit exists. The fixtures of a release never change."
    return 1
  fi
  local release=$PWD/target/releases/$commit out=$PWD/target/fixtures
  do_release_build "$commit"
  rm -rf "$out"
  mkdir -p "$out"
  (cd "$release" && ./mvnw -q --batch-mode test -pl core -DforkCount=1 "-Dsignalbox.record=$out/replay.txt.gz")
  level=$(gzip -dc "$out/replay.txt.gz" | sed -n '1s/^level //p')
  compat/record-data "$release/bin/signalbox" "$level" "$out"
  compat/record-names "$release" "$out"
  mv "$out" "compat/$commit"
  say "Recorded compat/$commit. Feature level $level is frozen now."
}
