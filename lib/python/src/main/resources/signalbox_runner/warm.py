"""Starts Python tasks from a warm interpreter that has imported their libraries.

`delegate` runs in the attempt's own process, and `serve` in the interpreter. The interpreter loads
the runner too, so the runner's modules must not read variables on import.
"""

from __future__ import annotations

import _io
import _signal  # type: ignore[import-not-found,unused-ignore]
import atexit
import gc
import os
import resource
import sys

from . import INSIDE, Options, Params, environment, imports, interpreter, main

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn

_START = (
    "import sys; del sys.path[: not sys.path[0]]; fresh = set(sys.modules);"
    "exec(script := sys.stdin.buffer.read()); sdk = load(script);"
    "from signalbox_runner import warm; warm.serve(sdk, fresh)"
)
# The modules to preload for each library, including those that pandas imports lazily for I/O.
_MODULES = {
    "numpy": "numpy numpy.random",
    "pyarrow": "pyarrow pyarrow.parquet pyarrow.dataset",
    "pandas": "pandas pyarrow.parquet pyarrow.dataset pyarrow.pandas_compat"
    " pandas.core.arrays.arrow.extension_types",
}
# The standard modules that steps need.
_OF_STEPS = ("_pickle", "binascii", "contextvars")
# The directory of an editable installation while SIGNALBOX_PROJECT is not set; see project.py.
_NO_PROJECT = "/nonexistent"


def delegate(python: str, options: Options, params: Params) -> None:
    """Runs the task in a fork, and exits. Returns only if none of the task's code has run."""
    offer = os.environ.pop("SIGNALBOX_WARM", "")
    own = os.environ.pop("SIGNALBOX_WARM_VARIABLES", "").split()
    if not offer or any(name.startswith(imports.LOAD_VARIABLES) for name in own):
        return
    module = options["target"].partition(":")[0]
    try:
        if not os.path.isdir(os.path.expanduser(environment.CACHE)):
            environment.cache()  # Lets later launchers load their bytecode.
        launcher = _launcher(python, imports.libraries(module), *map(int, offer.split()))
    except (OSError, ValueError):
        return
    if ended := launcher.run((os.fsencode(sys.argv[0]), imports.roots(module), options, params)):
        _exit_with(ended[0])


def _launcher(python: str, libraries: list[str], mark: int, idle_ms: int) -> interpreter.Launcher:
    """A launcher for a warm interpreter that imports the libraries as this attempt would."""
    with open(sys.argv[0], "rb") as script:
        # The runner's code, without the last line, which has this attempt's arguments.
        runner = script.read().rpartition(b"\nstart([")[0]
    argv = [python, "-c", _START, str(idle_ms / 1000), str(os.getppid()), *libraries]
    env = {k: v for k, v in os.environ.items() if k.startswith(imports.LOAD_VARIABLES)}
    # Python needs HOME only to find packages in ~/.local. A UID without an account gets a new HOME
    # for each attempt, so always passing it on would start an interpreter for each.
    home = os.path.expanduser("~")
    env["HOME"] = home if os.path.isdir(home + "/.local/lib") else "/nonexistent"
    # PATH matters only for a relative `python`. An absolute path identifies the installation.
    path = None if os.path.isabs(python) else os.environ.get("PATH")
    code = ascii((argv, path)).encode() + runner
    # The kinds have separate limits, so that small interpreters do not displace those that save most.
    launcher = interpreter.Launcher("python" if libraries else "plain", mark, argv, env, code)
    launcher.stdin, launcher.wait_s = runner, min(launcher.wait_s, idle_ms / 1000)
    return launcher


def _exit_with(status: int) -> NoReturn:
    """Ends this process with the exit code or the signal of a wait status."""
    if os.WIFSIGNALED(status):
        number = os.WTERMSIG(status)
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        if number != _signal.SIGKILL:
            _signal.signal(number, _signal.SIG_DFL)
        os.kill(os.getpid(), number)
    os._exit(os.WEXITSTATUS(status) if os.WIFEXITED(status) else 1)


def serve(sdk: dict[str, str], fresh: set[str]) -> None:
    """The interpreter's main function. `fresh` has the modules that Python itself imported."""
    gc.disable()
    idle_s, supervisor, *libraries = sys.argv[1:]
    listener = interpreter.listen()
    hooks = _relocated()
    importer: Any = __spec__.loader
    for name in importer.sources:
        if name.startswith(("signalbox_runner._", "signalbox_runner.call")):
            __import__(name)
    can_fork = _load(libraries) and not _is_customized()
    _prepare_runner(sdk)
    loaded, installed = set(sys.modules), _installed()
    preloaded = {name.partition(".")[0] for name in loaded - fresh}

    def is_current() -> bool:
        return os.getppid() == int(supervisor) and _installed() == installed

    def prepare(env: dict[bytes, bytes], arguments: Any) -> None:
        script, roots, _, _ = arguments
        if _is_shadowed(preloaded, roots):
            raise ImportError("the project shadows a preloaded module")
        os.environ.clear()
        os.environb.update(env)
        sys.argv[:] = [os.fsdecode(script), INSIDE]
        sys.modules["__main__"].__file__ = sys.argv[0]
        _refresh(hooks)

    connection, (_, _, options, params) = interpreter.serve(
        listener, float(idle_s), is_current, prepare if can_fork else None
    )
    connection.close()
    main(sdk, "python", options, params, [])
    _exit_quickly(loaded)


def _prepare_runner(sdk: dict[str, str]) -> None:
    """Does the work that each task would repeat."""
    import faulthandler

    from . import process

    for name in _OF_STEPS:
        __import__(name)
    process.version_of(sdk)
    # The first call loads a shared library.
    faulthandler.enable()
    faulthandler.disable()


def _is_customized() -> bool:
    """Whether Python's start has run a hook that may depend on the task's variables."""
    for name in ("sitecustomize", "usercustomize"):
        if path := getattr(sys.modules.get(name), "__file__", None):
            with open(path, "rb") as file:
                if b"environ" in (text := file.read()) or b"getenv" in text:
                    return True
    return False


def _installed() -> list[object]:
    """A value that changes when a package is installed or removed, or the environment is rebuilt."""
    found = (os.stat(each) for each in sys.path if os.path.exists(each))
    return [(each.st_ino, each.st_ctime_ns) for each in found]


def _load(libraries: list[str]) -> bool:
    """Imports the libraries. False if one fails, or starts a thread, which a fork would lack."""
    for library in libraries:
        for name in _MODULES[library].split():
            try:
                __import__(name)
            except Exception:  # noqa: BLE001 - a cold start reports it
                if name == library:
                    return False
    return not _has_threads()


def _has_threads() -> bool:
    return "threading" in sys.modules and sys.modules["threading"].active_count() > 1


def _is_shadowed(preloaded: set[str], roots: list[str]) -> bool:
    """Whether the project has a module with the name of a preloaded one."""
    return any(
        "." in name or os.path.isfile(f"{root}/{name}/__init__.py")
        for root in roots
        for name in os.listdir(root)
        if name.partition(".")[0] in preloaded
        and ("." not in name or name.endswith((".py", ".so")))
    )


def _refresh(hooks: list[Any]) -> None:
    """Updates the temporary directory and project paths that were cached before the fork."""
    if "tempfile" in sys.modules:
        sys.modules["tempfile"].tempdir = None  # type: ignore[attr-defined]
    project = os.environ.get("SIGNALBOX_PROJECT")
    if project:
        sys.path[:] = [
            project + each.removeprefix(_NO_PROJECT) if each.startswith(_NO_PROJECT) else each
            for each in sys.path
        ]
    for hook in hooks:
        hook.__loader__.exec_module(hook)


def _relocated() -> list[Any]:
    """The import hooks of editable installations, which read SIGNALBOX_PROJECT as they load."""
    hooks = []
    for name, module in list(sys.modules.items()):
        path = getattr(module, "__file__", None) or ""
        if name[0] == "_" and path.endswith(f"/site-packages/{name}.py"):
            with open(path, "rb") as file:
                if b"SIGNALBOX_PROJECT" in file.read():
                    hooks.append(module)
    return hooks


def _exit_quickly(loaded: set[str]) -> None:
    """Ends a successful task without finalizing the libraries, which takes longer than most tasks.

    Returns if the task has threads, other native libraries or objects to finalize, which need
    Python's own exit.
    """
    new = [m for name, m in list(sys.modules.items()) if name not in loaded and type(m) is type(sys)]
    files = [vars(each).get("__file__") or "" for each in new]
    if _has_threads() or any(
        each.endswith(".so") and "/lib-dynload/" not in each for each in files
    ):
        return
    atexit._run_exitfuncs()
    gc.collect()
    streams = (sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__)
    if _needs_finalizing(set(map(id, streams[2:]))):
        return
    for each in streams:
        try:
            each.flush()  # type: ignore[union-attr]
        except (AttributeError, OSError, ValueError):
            continue
    if "ctypes" in sys.modules:
        sys.modules["ctypes"].CDLL(None).fflush(None)
    os._exit(0)


def _needs_finalizing(exempt: set[int]) -> bool:
    """Whether the task has left an object with a destructor, or one that may still be open."""
    # The preloaded objects are frozen, and so not listed. Native objects may only be referents.
    found = gc.get_objects()
    found += gc.get_referents(*found)
    kinds = {x for x in set(map(type, found)) if hasattr(x, "__del__") or hasattr(x, "close")}
    return any(
        type(each) in kinds
        and id(each) not in exempt
        and not (isinstance(each, _io._IOBase) and _is_closed(each))
        for each in (found if kinds else ())
    )


def _is_closed(stream: Any) -> bool:
    try:
        return bool(stream.closed)
    except (AttributeError, ValueError):
        return False
