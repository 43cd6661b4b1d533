"""Finds a task's dependencies, and the cached virtual environment that has them.

An environment is the directory KEY, which is complete once it has the file `ready`. Tasks hold a
shared lock on KEY.use, which prevents eviction. A build holds KEY.build.
"""

from __future__ import annotations

import codecs
import fcntl
import os
import pwd
import sys

from . import Options, one_line

try:
    from _blake2 import blake2b  # hashlib's blake2b, without the time to load OpenSSL.
except ImportError:
    from hashlib import blake2b

CACHE = "~/.cache/signalbox/python"
LOCK_FILES = ("uv.lock", "pylock.toml", "poetry.lock", "pdm.lock")


def activate(options: Options) -> str | None:
    """Returns the interpreter of the task's environment, or None if it has no dependencies."""
    if os.environ.get("SIGNALBOX_INTERPRETER"):
        return os.environ["SIGNALBOX_INTERPRETER"]
    try:
        source = _source(options)
        if not source:
            return None
        home = os.path.join(cache(), _key(source))
        os.set_inheritable(lock(home + ".use", fcntl.LOCK_SH), True)
        if not is_ready(home) or os.path.exists(home + "/no-project"):
            from . import install

            install.build_once(home, source)
        os.utime(home + "/ready")
    except (OSError, ValueError) as error:
        sys.exit(f"SB-EXEC-040: cannot install the dependencies: {one_line(error)}")
    os.environ["VIRTUAL_ENV"] = home
    os.environ["SIGNALBOX_PROJECT"] = os.getcwd()
    os.environ["PATH"] = f"{home}/bin:{os.environ.get('PATH', os.defpath)}"
    return home + "/bin/python"


def is_ready(home: str) -> bool:
    return os.path.exists(home + "/ready") and os.path.exists(home + "/bin/python")


def lock(path: str, mode: int) -> int:
    descriptor = os.open(path, os.O_CREAT | os.O_RDWR, 0o600)
    fcntl.flock(descriptor, mode)
    return descriptor


def read(path: str) -> str:
    """Reads a UTF-8 file, or a UTF-16 file such as `pip freeze >` writes in PowerShell."""
    with open(path, "rb") as file:
        data = file.read()
    wide = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    text = data.decode("utf-16" if wide else "utf-8", "replace")
    return text.removeprefix("\ufeff").replace("\r\n", "\n")


def inline_metadata(script: str) -> str:
    """The TOML of a script's metadata block (PEP 723); empty if it has none."""
    block = ("\n" + read(script)).partition("\n# /// script\n")[2].partition("\n# ///")[0]
    return "\n".join(line[2:] for line in block.splitlines())


def _source(options: Options) -> str | None:
    """The file that lists the dependencies."""
    named = options.get("requirements")
    if named == "none":
        return None
    if named:
        if not os.path.isfile(named):
            raise ValueError(f'{named} is not in the working directory; add it to "assets"')
        return named
    module = options.get("target", "").partition(":")[0]
    script = module if module.endswith(".py") else module.replace(".", "/") + ".py"
    if os.path.isfile(script) and inline_metadata(script):
        return script
    for directory in (options.get("project", ""), ""):
        path = os.path.join(directory, "requirements.txt")
        if os.path.isfile(path):
            return path
        path = os.path.join(directory, "pyproject.toml")
        if os.path.isfile(path) and ("[project]" in read(path) or lock_file(path)):
            return path
    return None


def lock_file(pyproject: str) -> str | None:
    paths = (os.path.join(os.path.dirname(pyproject), name) for name in LOCK_FILES)
    return next(filter(os.path.isfile, paths), None)


def is_package(source: str) -> bool:
    """Whether `uv run` would install the project of this file."""
    text = read(source).replace(" ", "") if source.endswith(".toml") else ""
    return ("[build-system]" in text and "\npackage=false" not in text) or "\npackage=true" in text


def cache() -> str:
    directory = os.environ.get("SIGNALBOX_PYTHON_CACHE")
    if not directory:
        try:
            # Raises for a UID without an account, whose HOME is new in each attempt.
            pwd.getpwuid(os.getuid())
            directory = os.path.expanduser(CACHE)
            os.makedirs(directory, 0o700, exist_ok=True)
        except (KeyError, OSError):
            parent = "/var/tmp" if os.access("/var/tmp", os.W_OK) else "/tmp"
            directory = f"{parent}/signalbox-python-{os.getuid()}"
            os.environ.setdefault("UV_NO_CACHE", "1")
    os.makedirs(directory, 0o700, exist_ok=True)
    if os.lstat(directory).st_uid != os.getuid():
        raise ValueError(f"{directory} belongs to another user; set SIGNALBOX_PYTHON_CACHE")
    return os.path.abspath(directory)


def fingerprint(value: object) -> str:
    return blake2b(ascii(value).encode()).hexdigest()[:16]


def _key(source: str) -> str:
    """A hash of everything that decides what is installed, without the working directory's path."""
    local: list[str] = []
    if source.endswith(".py"):
        listed = inline_metadata(source)
    elif source.endswith(".toml"):
        listed = "".join(read(path) for path in (source, lock_file(source)) if path)
    else:
        listed = "\n".join(requirement_lines(source, local)).replace(os.getcwd() + "/", "")
    if is_package(source):
        local.append(os.path.dirname(source) or ".")
    for marker in ('path = "', 'directory = "', 'editable = "'):
        names = (rest.partition('"')[0] for rest in listed.split(marker)[1:])
        local.extend(os.path.join(os.path.dirname(source), name) for name in names)
    for rest in listed.split("find-links")[1:]:
        if rest.lstrip(" ").startswith("="):
            links = rest.partition("]")[0].replace("'", '"').split('"')[1::2]
            relative = (each for each in links if not os.path.isabs(each))
            local.extend(os.path.join(os.path.dirname(source), each) for each in relative)
    settings = sorted(
        (name, value)
        for name, value in os.environ.items()
        if (name.startswith(("PIP_", "UV_")) and "CERT" not in name) or "${" + name + "}" in listed
    )
    namespace = os.environ.get("SIGNALBOX_JOB", "").rpartition("/")[0]
    parts = (sys.version, os.path.realpath(sys.executable), namespace, settings, listed)
    digest = blake2b(ascii(parts).encode())
    for path in sorted({file for each in local for file in _files(each)}):
        with open(path, "rb") as file:
            digest.update(os.fsencode(path) + blake2b(file.read()).digest())
    return digest.hexdigest()[:24]


def _files(path: str) -> list[str]:
    """The source files of a local package."""
    if os.path.abspath(path) == os.getcwd():
        # The project's own code is imported from the working directory.
        files = list(filter(os.path.isfile, ("pyproject.toml", "setup.py", "setup.cfg")))
        static = files == ["pyproject.toml"] and "\ndynamic" not in read(files[0])
        return files if static else files + _metadata_sources()
    if not os.path.isdir(path):
        return [path] if os.path.isfile(path) else []
    return [
        file
        for name in os.listdir(path)
        if name[0] != "." and name not in ("build", "__pycache__") and ".egg-info" not in name
        for file in _files(os.path.join(path, name))
    ]


def _metadata_sources() -> list[str]:
    """The files that a computed version or list of dependencies is usually read from."""
    import glob

    names = ("__init__.py", "__about__.py", "*version*", "VERSION*", "requirements*")
    patterns = ("*/" * depth + name for depth in range(3) for name in names)
    return [path for each in patterns for path in glob.glob(each) if os.path.isfile(path)]


def requirement_lines(path: str, local: list[str], depth: int = 0) -> list[str]:
    """A requirements file's lines, with includes expanded. Appends local paths to `local`."""
    if depth > 20:
        raise ValueError(f"{path} includes itself")
    lines = []
    for text in read(path).replace("\\\n", " ").splitlines():
        line = (" " + text.expandtabs()).partition(" #")[0].strip()
        option, value = _option(line)
        beside = os.path.join(os.path.dirname(path), value)
        if option == "-r" and "://" not in value:
            lines += requirement_lines(beside, local, depth + 1)
        elif option in ("-c", "-f") and os.path.exists(beside):
            local += [beside] if option == "-c" or not os.path.isabs(beside) else []
            lines.append(f"{option} {os.path.join(os.getcwd(), beside)}")
        elif line:
            wanted = value if option == "-e" else line
            target = wanted.partition(";")[0].rpartition("@")[2].partition("[")[0].strip()
            # Write the project as "." because its path differs in each attempt.
            own = bool(target) and os.path.abspath(target.removeprefix("file:")) == os.getcwd()
            extras = (
                wanted[wanted.index("[") : wanted.index("]") + 1] if own and "]" in wanted else ""
            )
            lines.append(f"-e .{extras}" if own else wanted)
            if "/" in target or target.endswith((".", ".whl", ".tar.gz", ".zip")):
                local.append(target.removeprefix("file:"))
    return lines


def _option(line: str) -> tuple[str, str]:
    """Splits a requirements line into a short option (-r, -c, -f, -e) and its path, or ("", "")."""
    for long in ("--requirement", "--constraint", "--find-links", "--editable"):
        for name in (long, long[1:3]):
            if line.startswith(name):
                return long[1:3], line[len(name) :].lstrip(" =")
    return "", ""
