# build, fmt, clean: sourced by dev.

maven() { ./mvnw --batch-mode "$@"; }

do_fmt() { maven -q spotless:apply "$@"; }

do_clean() {
  [[ ! -d target/up ]] || do_down
  rm -rf target ./*/target
}

do_build() { # [--first-use]
  if [[ ${1-} != --first-use ]]; then
    build_lock
    build_all
    return
  fi
  # Asked for by bin/signalbox, whose stdout belongs to the user's command.
  build_lock
  [[ ! -f $dist/stamp ]] || return 0 # another process built it while we waited
  say "building Signalbox (first use, a minute or two)…"
  mkdir -p target
  local log=$root/target/build.log
  if ! (set -o pipefail && build_programs 2>&1 | build_progress "$log"); then
    grep -E '^\[ERROR\]|^SB-|^mvnw:|error:' "$log" | head -n 20 >&2 || true
    say "SB-BUILD-003: the build failed; the full output is in $log. If a network error caused it, run the same command again."
    return 1
  fi
}

# Only what runs, without the tests: for somebody who waits.
build_programs() {
  find_jdk && maven -T1C -Pplain package -Dmaven.test.skip=true -pl cli,server,ml -am && dist_assemble || return 1
  echo '[INFO] Building Signalbox start-up caches: so that the next command starts in a third of a second'
  aot_is_made || do_aot || true
}

# Keeps what Maven says, and tells which part it is at.
build_progress() { # LOG
  local line
  while IFS= read -r line; do
    printf '%s\n' "$line"
    [[ ! $line =~ ^\[INFO\]\ Building\ Signalbox\ ([^:]*): ]] || say "  ${BASH_REMATCH[1]}"
  done >"$1"
}

build_all() {
  # Chained by hand: bash ignores `set -e` in whatever is called as a condition, as this is.
  rm -f target/built && touch target/building || return 1
  find_jdk && build_with_tests package && dist_assemble || return 1
  aot_is_made || do_aot || true
  mv target/building target/built
}

# Also writes each module's class path for the test runner.
build_with_tests() { # PHASE [MAVEN ARGS...]
  maven_warnings -T1C -Pplain -DskipTests "$@" dependency:build-classpath -Dmdep.outputFile=target/test-class-path
}

# target/built has the time at which the last complete build started. Deleting a source file changes the time of its directory.
build_is_current() {
  [[ -f target/built && -f $dist/stamp && -z $(find pom.xml ./*/pom.xml ./*/src .mvn build -newer target/built -print -quit) ]]
}

project_version() { sed -n 's:^  <version>\(.*\)</version>:\1:p' pom.xml; }

# One build at a time in a clone; the second waits and then finds the work done.
build_lock() {
  local lock=$root/target/build.lock holder told='' nameless=0
  mkdir -p target
  until mkdir "$lock" 2>/dev/null; do
    holder=$(cat "$lock/pid" 2>/dev/null || echo '')
    # Between its making and its pid there is an instant; five seconds is no instant.
    [[ -n $holder ]] || nameless=$((nameless + 1))
    if { [[ -n $holder ]] && ! kill -0 "$holder" 2>/dev/null; } || [[ $nameless -gt 25 ]]; then
      # Its owner died. Of several that see this one wins the rename, and all try again.
      mv "$lock" "$lock.dead.$$" 2>/dev/null && rm -rf "$lock.dead.$$"
      nameless=0
      continue
    fi
    [[ -n $told ]] || say "waiting for another build (process ${holder:-?})…"
    told=yes
    sleep 0.2
  done
  echo $$ >"$lock/pid"
  trap 'rm -rf "$root/target/build.lock"' EXIT
}

# What Maven leaves in */target/lib becomes startable: a class path for each program, and the stamp, which is written last.
dist_assemble() {
  local version pair module program
  version=$(project_version)
  mkdir -p "$dist/cp" "$dist/lib" || return 1
  for pair in cli:cli server:server worker:keeper sql:sql-program; do
    module=${pair%%:*} program=${pair#*:}
    cp -pu "$module"/target/lib/* "$dist/lib" || return 1
    printf '@LIB@/signalbox-%s-%s.jar:%s\n' "$module" "$version" "$(cat "$module/target/class-path")" >"$dist/cp/$program" || return 1
  done
  # Extended SQL. The SQL process loads these classes only for a program that uses them.
  cp -pu ml/target/lib/* "$dist/lib" || return 1
  printf '%s:@LIB@/signalbox-ml-%s.jar:%s\n' "$(cat "$dist/cp/sql-program")" "$version" "$(cat ml/target/class-path)" >"$dist/cp/sql-program" || return 1
  # Left by a build of another version.
  find "$dist/lib" -name 'signalbox-*.jar' ! -name "*-$version.jar" -delete || return 1
  dist_upgrade_classes picocli || return 1
  # The order of the jars is part of what is hashed, and so is the file with the flags.
  {
    cat "$dist"/cp/* build/launch.sh
    cd "$dist/lib" && tr ':' '\n' < <(cat "$dist"/cp/*) | sed 's:^@LIB@/::' | sort -u | xargs cat
  } | dist_hash >"$dist/stamp.new" || return 1
  [[ -s $dist/stamp.new ]] && mv "$dist/stamp.new" "$dist/stamp"
}

# A library of Java 5 classes, in a form that an AOT cache can hold; see UpgradeClassVersion.java. In place, because the class path names it;
# dist_assemble does not overwrite a newer file.
dist_upgrade_classes() { # LIBRARY
  local jar
  for jar in "$dist/lib/$1"-[0-9]*.jar; do
    [[ $jar.modern -nt $jar ]] && continue
    "$JDK/bin/java" build/UpgradeClassVersion.java "$jar" "$jar" && touch "$jar.modern" || return 1
  done
}

dist_hash() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c 1-16
}
