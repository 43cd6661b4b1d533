"""Decides which libraries to preload for a task, from the text of the modules that it imports."""

from __future__ import annotations

import os

LIBRARIES = {"numpy", "pandas", "pyarrow"}

LOAD_VARIABLES = (
    *("PYTHON", "_PYTHON", "COVERAGE_", "SETUPTOOLS_", "LANG", "LC_", "LOCPATH", "TZ"),
    *("LD_", "GLIBC_", "MALLOC_", "JE_", "MIMALLOC_", "OPENSSL_"),
    *("OMP_", "GOMP_", "KMP_", "OPENBLAS_", "GOTO_", "MKL_", "BLIS_", "NUMEXPR_"),
    *("NPY_", "NUMPY_", "PANDAS_", "ARROW_", "PYARROW_"),
)
"""Prefixes of the environment variables that Python, libc or LIBRARIES read while loading."""

# Code with one of these strings may configure a library before importing it, so skip preloading.
_SETUP = (
    *(quote + name for name in LOAD_VARIABLES for quote in "'\""),
    *("dotenv", "environ.update", "environ |=", "sched_setaffinity"),
    *("sys.path.", "sys.path[", "sys.path =", "gevent", "eventlet"),
)
_FILES_MAX = 300


def roots(module: str) -> list[str]:
    """The directories that `call.prepare_path` puts before the installed packages."""
    own = [os.path.dirname(module)] if module.endswith(".py") and "/" in module else []
    return [each for each in (*own, ".", "src") if os.path.isdir(each)]


def libraries(module: str) -> list[str]:
    """The libraries to preload for a module name or file. Empty if that may be unsafe."""
    places = roots(module)
    entries = {name.partition(".")[0] for place in places for name in os.listdir(place)}
    pending = [module] if module.endswith(".py") else _files(module, places)
    seen = set(pending)
    found: set[str] = set()
    while pending:
        path = pending.pop()
        with open(path, encoding="utf-8", errors="replace") as file:
            text = file.read()
        if len(seen) > _FILES_MAX or _has_setup(text):
            return []
        for name in _imported(text):
            top = name.partition(".")[0]
            files = []
            if not top:
                relative = name.lstrip(".")
                package = os.path.join(path, *[".."] * (len(name) - len(relative)))
                files = _files(relative, [os.path.normpath(package)])
            elif top in entries:
                files = _files(name, places)
            if top in LIBRARIES:
                found.add(top)
            pending += set(files) - seen
            seen.update(files)
    # Preloading pandas also loads numpy and pyarrow.
    return ["pandas"] if "pandas" in found else sorted(found)


def _has_setup(text: str) -> bool:
    return any(word in text for word in _SETUP if "environ" in text or word[0] not in "'\"")


def _files(name: str, places: list[str]) -> list[str]:
    """The files of a module and of its packages."""
    parts = name.split(".")
    paths = (
        os.path.normpath(os.path.join(place, *parts[: at + 1])) + ending
        for place in places
        for at in range(len(parts))
        for ending in (".py", "/__init__.py")
    )
    return list(filter(os.path.isfile, paths))


def _imported(text: str) -> set[str]:
    """The module names that source code may import. Scans lines, because `ast` is too slow."""
    names = set()
    lines = iter(text.replace("\\\n", " ").replace(";", "\n").splitlines())
    for line in lines:
        if "import" not in line or not line.lstrip().startswith(("import ", "from ")):
            continue
        statement = line.partition("#")[0]
        while "import (" in statement and ")" not in statement:
            statement += " " + next(lines, ")").partition("#")[0]
        words = statement.replace(",", " ").replace("(", " ").replace(")", " ").split()
        if words[0] == "import":
            names.update(words[1:])
        elif words[2:3] == ["import"]:
            package = words[1] if words[1].endswith(".") else words[1] + "."
            names.update(package + each for each in words[3:])
    return names
