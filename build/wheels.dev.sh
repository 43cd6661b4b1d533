# shellcheck shell=bash disable=SC2154  # dev sets root; dist.dev.sh sets packages.
# wheels: sourced by dev. The Python packages of ./dev dist. They need neither a JDK nor the tree, and have their own lock.

wheels_have_python() { python3 -c 'import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; }

dist_wheels() (
  local tools=$packages/wheel-tools sources=$packages/wheel-sources wheels=$packages/wheels project wheel
  umask 022
  mkdir -p "$packages"
  exec 7>"$packages/wheels.lock"
  flock 7
  say "building the wheels…"
  "$tools/bin/python" -c 'import pip' 2>/dev/null || python3 -m venv --clear "$tools"
  rm -rf "$wheels" "$sources"
  # From copies, because setuptools writes into a project, and would package the leftovers of an earlier build.
  for project in signalbox airflow-provider; do
    mkdir -p "$sources/$project"
    cp -R "$root/python/$project"/{pyproject.toml,README.md,src} "$root/LICENSE" "$sources/$project"
    rm -rf "$sources/$project"/src/*.egg-info
  done
  "$tools/bin/python" -m pip wheel -q --disable-pip-version-check --no-deps --wheel-dir "$wheels" "$sources"/*
  cd "$wheels" || exit
  sha256sum -- *.whl >SHA256SUMS
  for wheel in *.whl; do say "${wheels#"$root"/}/$wheel"; done
)
