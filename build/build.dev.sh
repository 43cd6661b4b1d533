# build, fmt, clean: sourced by dev.

. build/staleness.sh

maven() { ./mvnw --batch-mode "$@"; }

do_fmt() { maven -q spotless:apply "$@"; }

do_clean() {
  [[ ! -d target/up ]] || do_down
  aot_cancel
  rm -rf target ./*/target {extensions,lib,testing}/*/target
}

do_build() { # [--first-use | --lint]
  find_jdk || return 2
  build_lock
  case ${1-} in
    --first-use) build_on_demand ;;
    --lint) build_linted ;;
    *) build_all -Pplain ;;
  esac
}

# Compiles everything with Error Prone, and gives the classes to ./dev lint as files that have passed.
build_linted() {
  local target status=0
  rm -rf target/{linted,built-*} {.,extensions,lib,testing}/*/target/{classes,test-classes,lint}
  # A module that fails has no classes, so the next lint continues with it.
  # This compile is long enough to repay the optimizing compiler.
  MAVEN_OPTS="${MAVEN_OPTS-} -XX:TieredStopAtLevel=4" with_error_prone build_all || status=1
  for target in {.,extensions,lib,testing}/*/target; do
    mkdir -p "$target/lint" &&
      find "$target" -maxdepth 1 \( -name '*classes' -o -name generated-sources -o -name protobuf-maven-plugin \) -exec cp -a {} "$target/lint" \; || return 1
  done
  touch target/linted
  return $status
}

# javac loads its plugins anew for each compilation, and the JVM then spends half of the time compiling them again.
# On Maven's own class path, Error Prone is loaded once.
with_error_prone() { # COMMAND...
  local jars=$root/target/error-prone-class-path
  [[ $jars -nt pom.xml ]] || maven -q -N -Perror-prone-jars dependency:build-classpath \
    -DincludeScope=runtime -Dmdep.regenerateFile=true "-Dmdep.outputFile=$jars" || return 1
  MVNW_CLASS_PATH=$(cat "$jars") "$@"
}

# For bin/signalbox: only the programs, because a user is waiting. Standard output belongs to the user's command.
build_on_demand() {
  local log=$root/target/build.log previous=''
  if [[ ! -f $dist/stamp ]]; then
    say "building Signalbox for its first use; missing libraries are downloaded into ~/.m2…"
  elif sources_are_built; then
    return 0 # by another process, while this one waited for the lock
  else
    previous=' To run the previous build instead, set SIGNALBOX_REBUILD=warn.'
    say "the sources have changed; rebuilding Signalbox…"
  fi
  if ! (set -o pipefail && build_programs 2>&1 | build_progress "$log"); then
    grep -E '^\[ERROR\]|^SB-|error:' "$log" | head -n 20 >&2 || true
    say "SB-BUILD-003: the build failed; the full output is in $log. If a network error caused it, run the same command again.$previous"
    return 1
  fi
  if aot_is_made || ! aot_start_in_background; then
    say "built in $SECONDS s"
  else
    say "built in $SECONDS s; start-up caches are being created in the background, and later commands will start faster"
  fi
}

# Two threads per core, because a first build often waits for downloads.
build_programs() {
  build_begin && maven -T2C -Pplain package -Dmaven.test.skip=true -pl cli,server,extensions -am || return 1
  echo '[INFO] Building Signalbox class paths: target/dist'
  dist_assemble && sources_commit "$root/target/sources.next"
}

# Copies Maven's output to the log, and prints a line for each module and for each long pause.
build_progress() { # LOG
  local line status step=0 steps='' timeout=15
  # Bash 3 reports a timeout as the end of the input.
  [[ ${BASH_VERSINFO[0]} -ge 4 ]] || timeout=86400
  while :; do
    status=0
    IFS= read -r -t "$timeout" line || status=$?
    if [[ $status -gt 128 ]]; then
      printf '%s' "$line"
      say "  still working ($SECONDS s)"
      continue
    fi
    printf '%s\n' "$line"
    [[ $status -eq 0 ]] || break
    if [[ $line == mvnw:* ]]; then
      say "  $line"
    elif [[ -z $steps && $line =~ ^\[INFO\]\ Building\ .*\[1/([0-9]+)\]$ ]]; then
      # The parent project is not a step, but dist_assemble is.
      steps=${BASH_REMATCH[1]}
    elif [[ $line =~ ^\[INFO\]\ Building\ Signalbox\ ([^:]*): ]]; then
      say "  step $((++step)) of $steps: ${BASH_REMATCH[1]} ($SECONDS s)"
    fi
  done >"$1"
}

build_all() { # [MAVEN ARGS...]
  # Chained by hand: bash ignores `set -e` in whatever is called as a condition, as this is.
  rm -f target/built && touch target/building || return 1
  build_begin && build_with_tests package "$@" && dist_assemble && sources_commit "$root/target/sources.next" || return 1
  dist_prepare_texts || return 1
  aot_is_made || do_aot || true
  mv target/building target/built
  warn_of_old_servers
}

# Runs a part of the build, unless it is up to date. Its output goes to the log.
build_part() ( # NAME COMMAND...
  local log=$root/target/build.log marker=target/built-$1
  shift
  ! build_is_current && ! is_built_since target/built-default && ! is_built_since "$marker" || return 0
  say "building…"
  find_jdk || return 2
  build_lock
  rm -f "$marker" && touch target/building || return 1
  if ! (set -o pipefail && "$@" 2>&1 | build_progress "$log"); then
    grep -E '^\[ERROR\]|^SB-|error:' "$log" | head -n 40 >&2 || true
    say "The build failed; the full output is in $log."
    return 1
  fi
  mv target/building "$marker"
)

# Only the classes of a module, of those that it depends on, and of the test runner.
build_module() { # DIRECTORY
  build_with_tests process-test-classes -Pplain -pl "$1,testing/testrunner" -am -Dorg.slf4j.simpleLogger.defaultLogLevel=info
}

# For the default suite: no start-up caches, and none of the modules in TestModule.OUTSIDE_DEFAULT.
build_default_modules() {
  local options=(-Pplain -pl '!testing/e2e,!testing/bench' -Dorg.slf4j.simpleLogger.defaultLogLevel=info)
  if dist_is_current; then
    build_with_tests process-test-classes "${options[@]}"
  else
    build_begin && build_with_tests package "${options[@]}" && dist_assemble && sources_commit "$root/target/sources.next"
  fi && echo '[INFO] Building Signalbox class paths: target/dist'
}

# The sources are recorded before they are compiled, so an edit during the build makes the result stale.
build_begin() {
  aot_cancel
  sources_record "$root/target/sources.next"
}

# For commands of dev that run the programs.
build_if_stale() {
  if [[ -f $dist/stamp ]] && { [[ ${SIGNALBOX_REBUILD-} == off ]] || sources_are_built; }; then return 0; fi
  (do_build)
}

# Also writes each module's class path for the test runner.
build_with_tests() { # PHASE [MAVEN ARGS...]
  # These have only tests. The compiler plugin warns of a missing directory of main classes.
  mkdir -p testing/{checks,e2e,fuzz,smoke}/target/{,lint/}classes
  maven_warnings -T1C -DskipTests "$@" dependency:build-classpath -Dmdep.outputFile=target/test-class-path
}

# target/built has the time at which the last complete build started. Deleting a source file changes the time of its directory.
build_is_current() { [[ -f $dist/stamp ]] && is_built_since target/built; }

dist_is_current() { [[ -f $dist/stamp ]] && sources_are_built; }

is_built_since() { # MARKER
  [[ -f $1 && -z $(find pom.xml ./*/pom.xml ./*/src {extensions,lib,testing}/*/pom.xml {extensions,lib,testing}/*/src python/signalbox/src/signalbox/{,_compiler/,_runtime/}*.py* python/airflow-provider/src/signalbox_airflow/{,*/}*.py examples/recipes/*.yaml web/package-lock.json .mvn build -newer "$1" -print -quit) ]]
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
  build_forget_outdated
}

# Maven recompiles a module for a changed dependency only if the same run compiled that dependency. A partial or failed build
# would leave classes with old constants and signatures. Without its list of inputs, Maven compiles a module again.
build_forget_outdated() {
  local status=target/maven-status/maven-compiler-plugin modules module pom other
  local main=$status/compile/default-compile tests=$status/testCompile/default-testCompile
  modules=({.,extensions,lib,testing}/*/pom.xml)
  for module in "${modules[@]%/*}"; do
    [[ -d $module/$status ]] || continue
    pom=$(<"$module/pom.xml")
    for other in "${modules[@]%/*}"; do
      # A pom.xml also names its own module, on which its tests depend.
      [[ $pom == *">signalbox-${other##*/}<"* || ($other == extensions/* && $pom == *'>signalbox-extensions<'*) ]] || continue
      build_forget_if_older "$module/$main" "$other/$main"
      build_forget_if_older "$module/$tests" "$other/$main"
      [[ $pom != *'<type>test-jar<'* ]] || build_forget_if_older "$module/$tests" "$other/$tests"
    done
  done
}

build_forget_if_older() { [[ ! -f $1/inputFiles.lst || ! $2/createdFiles.lst -nt $1/createdFiles.lst ]] || rm "$1/inputFiles.lst"; }

# What Maven leaves in */target/lib becomes startable: a class path for each program, and the stamp, which is written last.
dist_assemble() {
  local version
  version=$(project_version)
  mkdir -p "$dist/cp" "$dist/lib" && dist_preserve || return 1
  dist_class_path cli cli -- cli spi.task &&
    dist_class_path server server -- server spi &&
    dist_class_path keeper worker -- &&
    dist_class_path task-program worker -- spi &&
    dist_class_path sql-program sql copy -- sql spi.connection || return 1
  # Left by a build of another version.
  find "$dist/lib" -name 'signalbox-*.jar' ! -name "*-$version.jar" -delete || return 1
  dist_upgrade_classes picocli || return 1
  # The class paths have the order of the jars and the versions of the libraries. launch.sh has the JVM flags.
  cat "$dist"/cp/* build/{launch.sh,UpgradeClassVersion.java} "$dist"/lib/signalbox-*.jar | dist_hash >"$dist/stamp.new" || return 1
  [[ -s $dist/stamp.new ]] && mv "$dist/stamp.new" "$dist/stamp" && dist_register
}

# A program's class path has its modules, then the extensions that implement an interface below one of the packages.
dist_class_path() { # PROGRAM MODULE... -- PACKAGE...
  local program=$1 modules=() module package file jars=''
  while shift && [[ $1 != -- ]]; do modules+=("$1"); done
  shift
  for package; do
    for file in extensions/*/src/main/resources/META-INF/services/dev.signalbox."$package".*; do
      [[ ! -f $file ]] || modules+=("${file%%/src/*}")
    done
  done
  for module in "${modules[@]}"; do
    dist_copy "$module"/target/lib/* || return 1
    jars+="@LIB@/signalbox-${module##*/}-$(project_version).jar:$(cat "$module/target/class-path"):"
  done
  tr : '\n' <<<"$jars" | awk 'NF && !seen[$0]++' | paste -sd: - >"$dist/cp/$program"
}

# The help and the other texts that the launcher prints without a JVM; see print_prepared.
# After a build for bin/signalbox, this runs in the background, so two processes may run it at once.
dist_prepare_texts() {
  local stamp texts=$dist/prepared part
  read -r stamp <"$dist/stamp"
  [[ ! -d $texts/$stamp ]] || return 0
  part=$texts/$stamp.$$
  mkdir -p "$part" && find "$texts" -mindepth 1 -maxdepth 1 ! -name "$stamp*" -exec rm -rf {} + &&
    SIGNALBOX_REBUILD=off SIGNALBOX_JAVA_HOME=$JDK SIGNALBOX_CLI_OPTS='' bin/signalbox manual --prepared "$part" >/dev/null || return 1
  if [[ -d $texts/$stamp ]]; then rm -rf "$part"; else mv "$part" "$texts/$stamp"; fi
}

# Replaces older files by renaming, because running JVMs have them open.
dist_copy() { # FILE...
  local file files=() incoming=$dist/incoming
  for file; do
    [[ ! $file -nt $dist/lib/${file##*/} ]] || files+=("$file")
  done
  [[ ${#files[@]} -gt 0 ]] || return 0
  rm -rf "$incoming" && mkdir "$incoming" && cp -p "${files[@]}" "$incoming" && mv -f "$incoming"/* "$dist/lib" && rmdir "$incoming"
}

# Before target/dist changes, saves it for the servers that are running from it; see use_build_of_server.
dist_preserve() {
  local stamp saved
  # Without this record, target/dist is incomplete.
  [[ -f $dist/sources && -f $dist/stamp ]] || return 0
  read -r stamp <"$dist/stamp"
  saved=$root/target/builds/$stamp/dist
  if [[ -d ${saved%/*} && ! -d $saved ]]; then
    rm -rf "$saved.part" && mkdir -p "$saved.part/lib" && ln "$dist"/lib/* "$saved.part/lib" &&
      cp -R "$dist/cp" "$dist/stamp" "$saved.part" && mv "$saved.part" "$saved" || return 1
  fi
  rm "$dist/sources"
}

# Creates the launcher for servers of the new build. Deletes the saved builds that no server uses.
dist_register() {
  local stamp build pid old=()
  read -r stamp <"$dist/stamp"
  build=$root/target/builds/$stamp
  mkdir -p "$build" && rm -rf "$build/dist" || return 1
  cp build/launch.sh "$build/launch.part" && mv "$build/launch.part" "$build/launch.sh" || return 1
  [[ -L $build/signalbox ]] || ln -s ../../../bin/signalbox "$build/signalbox" || return 1
  for pid in $(processes_with "-Dsignalbox.home=$root"); do
    ! is_old_server "$pid" "$stamp" || old+=("$pid")
  done
  rm -f "$root/target/old-servers"
  [[ ${#old[@]} -eq 0 ]] || echo "${old[*]}" >"$root/target/old-servers"
  for build in "$root"/target/builds/*; do
    [[ ${build##*/} == "$stamp" || -n $(processes_with "-Dsignalbox.launcher=$build/signalbox") ]] || rm -rf "$build"
  done
}

# Prints the pids of the processes that have this argument. It is not an argument of grep, which would find itself.
processes_with() { # ARGUMENT
  grep -lszxFf - /proc/[0-9]*/cmdline <<<"$1" | cut -d/ -f3 || true
}

# A library of Java 5 classes, in a form that an AOT cache can hold; see UpgradeClassVersion.java. In place, because the class path names it;
# dist_assemble does not overwrite a newer file.
dist_upgrade_classes() { # LIBRARY
  local jar
  for jar in "$dist/lib/$1"-[0-9]*.jar; do
    [[ $jar.modern -nt $jar ]] && continue
    "$JDK/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC build/UpgradeClassVersion.java "$jar" "$jar" && touch "$jar.modern" || return 1
  done
}

dist_hash() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c 1-16
}
