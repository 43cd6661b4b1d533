"""Prepares a task's process: the package `signalbox`, logging, signals and the last error."""

from __future__ import annotations

import _io
import _signal  # type: ignore[import-not-found,unused-ignore]
import atexit
import faulthandler
import gc
import os
import sys
from collections.abc import Callable

from . import cut, one_line

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn

_versions: dict[int, str] = {}


class Terminated(BaseException):
    """The task has timed out or was cancelled. `except Exception` does not catch it."""


class _Finder:
    """An import hook for one module."""

    def __init__(self, name: str, find: Callable[[], Any]) -> None:
        self.name = name
        self.find = find

    def find_spec(self, name: str, path: object, target: object = None) -> Any:
        return self.find() if name == self.name else None


def _on_path(name: str) -> Any:
    from importlib.machinery import PathFinder

    return PathFinder.find_spec(name)


def supply(sdk: dict[str, str]) -> None:
    """Lets the task import the bundled `signalbox` package if that is not installed."""

    def find() -> Any:
        directory = _unpacked(sdk)
        sys.path.append(directory)
        paths = filter(None, (os.environ.get("PYTHONPATH"), directory))
        os.environ["PYTHONPATH"] = os.pathsep.join(paths)
        return _on_path("signalbox")

    if sdk:
        sys.meta_path.append(_Finder("signalbox", find))


def version_of(sdk: dict[str, str]) -> str:
    from . import environment

    if id(sdk) not in _versions:
        _versions[id(sdk)] = environment.fingerprint(sorted(sdk.items()))
    return _versions[id(sdk)]


def _unpacked(sdk: dict[str, str]) -> str:
    """Writes the SDK into a directory, so that the task's child processes can import it too."""
    from . import environment

    try:
        parent = environment.cache()
    except (OSError, ValueError):
        import tempfile

        parent = tempfile.mkdtemp()
    directory = f"{parent}/.sdk-{version_of(sdk)}"
    if not os.path.isdir(directory):
        import shutil

        partial = f"{directory}.{os.urandom(8).hex()}"
        for name, source in sdk.items():
            os.makedirs(os.path.dirname(f"{partial}/signalbox/{name}"), exist_ok=True)
            with open(f"{partial}/signalbox/{name}", "w", encoding="utf-8") as file:
                file.write(source)
                file.flush()
                os.fsync(file.fileno())
        try:
            os.rename(partial, directory)
        except OSError:  # Another task has already unpacked this version.
            shutil.rmtree(partial)
    return directory


def replace(argv: list[str], is_script: bool) -> NoReturn:
    """Replaces this process with a command or a script, which inherits the task's environment."""
    import importlib.util

    importlib.util.find_spec("signalbox")
    if is_script:
        lines = argv[0].splitlines() or [""]
        shebang = lines[0][2:].strip().split(None, 1) if lines[0].startswith("#!") else ["/bin/sh"]
        import tempfile

        # The script's interpreter reads this unnamed file through /dev/fd, so nothing is left.
        file = tempfile.TemporaryFile()  # noqa: SIM115
        file.write(argv[0].encode())
        file.seek(0)
        os.set_inheritable(file.fileno(), True)
        argv = [*shebang, f"/dev/fd/{file.fileno()}"]
    # Python ignores these signals, and the program would inherit that.
    for number in (_signal.SIGPIPE, _signal.SIGXFSZ):
        _signal.signal(number, _signal.SIG_DFL)
    try:
        os.execvp(argv[0], argv)
    except OSError as error:
        print(f"cannot run {argv[0]}: {error.strerror}", file=sys.stderr)
        sys.exit(127 if isinstance(error, FileNotFoundError) else 126)


def _show_logs(logging: Any) -> None:
    """Prints INFO logs. It adds no handler, so the task's own logging setup still takes effect."""
    logging.root.setLevel(logging.INFO)
    logging.lastResort.setLevel(logging.NOTSET)
    logging.lastResort.setFormatter(logging.Formatter("%(levelname)s %(name)s: %(message)s"))


def _show_logs_on_import() -> None:
    """Sets up `logging` when the task imports it, so that other tasks do not pay for the import."""

    def find() -> Any:
        spec = _on_path("logging")
        execute = spec.loader.exec_module

        def execute_and_configure(module: Any) -> None:
            execute(module)
            if hasattr(module, "lastResort"):
                _show_logs(module)

        spec.loader.exec_module = execute_and_configure
        return spec

    if "logging" in sys.modules:
        _show_logs(sys.modules["logging"])
    else:
        sys.meta_path.insert(0, _Finder("logging", find))


def _terminate(*_: object) -> NoReturn:
    # A second signal must not interrupt the task's cleanup.
    _signal.signal(_signal.SIGTERM, _signal.SIG_IGN)
    raise Terminated("the task has timed out or was cancelled")


def _restore_in_child() -> None:
    """Restores the default for SIGTERM in a fork, because pools stop their workers with it."""
    if _signal.getsignal(_signal.SIGTERM) is _terminate:
        faulthandler.unregister(_signal.SIGTERM)
        _signal.signal(_signal.SIGTERM, _signal.SIG_DFL)


def _skip_breakpoint(*_: object, **__: object) -> None:
    run, task = (os.environ.get("SIGNALBOX_" + name, name) for name in ("RUN", "TASK"))
    print(f"breakpoint() is skipped; to stop here, run: signalbox debug {run} {task}", flush=True)


def _close_gzip_files(owner: int) -> None:
    """Completes the gzip files that the task has left open.

    Python 3.12 to 3.14 lose the data of one that a reference cycle holds, as a module's globals do.
    """
    kind = getattr(sys.modules.get("gzip"), "GzipFile", None)
    if not kind or os.getpid() != owner:
        return
    files = [x for x in gc.get_referrers(kind) if type(x) is kind and not x.closed and x.writable()]
    others = {type(x) for x in gc.get_objects() if not isinstance(x, _io._IOBase)} if files else ()
    # A destructor of the task may still write to them.
    if not files or any(type(getattr(each, "__del__", None)) is type(guarded) for each in others):
        return
    wrappers = [each for each in gc.get_referrers(*files) if type(each) is _io.TextIOWrapper]
    try:
        for each in (*wrappers, *files):
            each.close()
    except (OSError, ValueError) as error:
        print(f"cannot complete {each.name}: {error}", file=sys.stderr, flush=True)
        os._exit(1)


def guarded(work: Callable[[], None]) -> None:
    """Runs the task's own code. The last line of standard error becomes the task's message."""
    last_words: list[str] = []
    owner, home = os.getpid(), os.getcwd()

    def say_last_words() -> None:
        if last_words and os.getpid() == owner:
            sys.stderr.write(last_words[0])
            sys.stderr.flush()
            os.dup2(1, 2)

    # Register this before the task's exit handlers, so that it runs after them.
    atexit.register(say_last_words)
    atexit.register(_close_gzip_files, owner)
    debugging = "SIGNALBOX_DEBUGGING" in os.environ
    _show_logs_on_import()
    faulthandler.enable()
    if not debugging:
        sys.breakpointhook = _skip_breakpoint
        _signal.signal(_signal.SIGTERM, _terminate)
        # On SIGTERM, print all stacks. That also works for a thread that is stuck in native code.
        faulthandler.register(_signal.SIGTERM, chain=True)
        os.register_at_fork(after_in_child=_restore_in_child)
    try:
        work()
    except Terminated:
        sys.stdout.flush()
        _signal.signal(_signal.SIGTERM, _signal.SIG_DFL)
        os.kill(os.getpid(), _signal.SIGTERM)
    except Exception as error:
        if debugging and os.environ["SIGNALBOX_DEBUGGING"] != "pdb":
            raise
        trace, message = _describe(error)
        sys.stderr.write(trace + message if debugging else trace)
        if debugging:
            _post_mortem(error, home)
        elif "threading" in sys.modules and sys.modules["threading"].active_count() > 1:
            sys.stderr.write(message)  # Print now: another thread may block the exit.
        last_words += [] if debugging else [message]
        sys.exit(1)


def _post_mortem(error: Exception, home: str) -> None:
    """Starts pdb in the project's innermost frame. Its command `down` enters library frames."""
    import pdb  # noqa: T100

    def is_own(path: str) -> bool:
        return path.startswith(home + os.sep) and "/site-packages/" not in path[len(home) :]

    class Debugger(pdb.Pdb):
        def get_stack(self, f: Any, t: Any) -> Any:
            stack, last = super().get_stack(f, t)
            own = (at for at, (frame, _) in enumerate(stack) if is_own(frame.f_code.co_filename))
            return stack, max(own, default=last)

    debugger = Debugger()
    debugger.reset()
    debugger.interaction(None, error.__traceback__)


def _describe(error: Exception) -> tuple[str, str]:
    """The traceback, and one last line that names the exception."""
    import traceback

    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename.startswith("<"):
        frames = frames.tb_next
    text = "".join(traceback.format_exception(type(error), error, frames))
    before, _, last = text.rstrip("\n").rpartition("\n")
    if type(error).__name__ not in last or len(last) > 300:
        return text, f"{type(error).__name__}: {cut(one_line(error), 300)}\n"
    return before + "\n" * bool(before), last + "\n"
