"""Turns the result of a task's function into outputs and files.

Conditions, SQL and other programs read the plain JSON outputs, in which a date is a string. If
plain JSON loses information, the output `result_typed` has the exact value for Python tasks.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Iterable, Iterator, Mapping

from . import _typed, _variables
from ._exchange import (
    RESULTS,
    ExchangeError,
    frame_library,
    is_output_name,
    plain,
    undecorated,
    warn,
)

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

TYPED = "result_typed"
ITEMS = "result_items"
"""The output with the result's items and their types, in a form that `for-each` accepts."""
ITEM = "result_item"
"""The output with the whole result as one `for-each` item, for mapping over a mapped task."""
ARTIFACTS = "signalbox_artifacts"
"""The output with glob patterns for the result's files that no other output names."""
DIFFERENCE = "signalbox_difference"
"""The output that says how release 0.5 passed a value differently. It becomes a run warning."""

TUPLE_ITEMS_MAX = 20
"""Each item of a tuple up to this length becomes a separate output, so that a job can unpack it."""

# Values above this size are written to files, which have no size limit.
_OUTPUT_BYTES_MAX = 15_000
_LOOP_OUTPUT_BYTES_MAX = 400
_LIST_BYTES_MAX = 2_000_000
_FIELDS_MAX = 400
_ARRAY_ITEMS_MAX = 1_000
_PATTERNS_MAX = 50
_NAMED_BYTES_MAX = 100 << 20
_NOT_FINITE = {"nan": "NaN", "inf": "Infinity", "-inf": "-Infinity"}
_ADVICE = '; convert it, or give the task serializer="pickle"'


def _json(value: object) -> str:
    return json.dumps(value, allow_nan=False, ensure_ascii=False, separators=(",", ":"))


def is_iterator(value: object) -> bool:
    """Whether the value is an iterator. Open files are excluded, so they are not read as lines."""
    return isinstance(value, Iterator) and not hasattr(value, "read")


class Files:
    """The files of one result. Their paths are relative to `home`."""

    def __init__(self, home: str, prefix: str, refusal: str = "") -> None:
        """If files cannot be sent to later tasks, `refusal` is the error message that says why."""
        self.home = os.path.abspath(home)
        self.prefix = "".join(c if c.isascii() and c.isalnum() else "_" for c in prefix)[-100:]
        self.refusal = refusal
        self.limits_paths = False
        # Makes file names unique, because runs can share a working directory.
        self._token = os.urandom(4).hex()
        self._written: list[str] = []
        self._named: set[str] = set()
        self._marker = ""

    def new(self, ending: str, name: str = "") -> str:
        if self.refusal:
            raise ExchangeError(self.refusal)
        directory = os.path.join(self.home, RESULTS)
        if not os.path.isdir(directory):
            os.makedirs(directory, exist_ok=True)
            with open(os.path.join(directory, ".gitignore"), "w") as rules:
                rules.write("*\n")
        name = name or self.prefix + (f"_{len(self._written)}" if self._written else "")
        self._written.append(f"{RESULTS}/{name}-{self._token}.{ending}")
        return self._written[-1]

    def write(self, ending: str, data: bytes, name: str = "") -> str:
        return self._fill(self.new(ending, name), data)

    def write_json(self, value: object) -> str:
        return self.write("json", json.dumps(value).encode())

    def write_beside(self, path: str, ending: str, data: bytes) -> None:
        self._written.append(self._fill(f"{path.partition('.')[0]}.{ending}", data))

    def _fill(self, path: str, data: bytes) -> str:
        with open(os.path.join(self.home, path), "wb") as file:
            file.write(data)
        return path

    def pass_on(self, path: str) -> tuple[str, str]:
        """Sends a path in `home` to later tasks. Returns its relative path and a marker file."""
        full = os.path.normpath(os.path.join(self.home, path))
        if not full.startswith(self.home + os.sep) or "\0" in full:
            return "", ""
        inside = os.path.relpath(full, self.home)
        if not os.path.exists(full) and (self.refusal or self.limits_paths):
            return "", ""
        if self.refusal or (self.limits_paths and _size(full) > _NAMED_BYTES_MAX):
            # This is no hazard if the job lists the file, or its tasks share a directory.
            note = f'later tasks get the path {inside}, but its content only through "artifacts"'
            print("signalbox: " + note, file=sys.stderr)
            return "", ""
        self._named.add(inside)
        self._marker = self._marker or self.write("bin", b"", "files")
        return inside, self._marker

    def patterns(self, outputs: str) -> list[str]:
        named = self._named
        if len(named) > _PATTERNS_MAX:
            named = {each.partition("/")[0] for each in named}
        if len(named) > _PATTERNS_MAX:
            named = {"*" + os.path.splitext(each)[1] for each in named}
        has_more = len(self._written) > _PATTERNS_MAX or any(
            each not in outputs for each in self._written
        )
        marker = [self._marker] * bool(self._marker)
        return sorted(named) + marker + [f"{RESULTS}/*-{self._token}.*"] * has_more


def _size(path: str) -> int:
    files = (os.path.join(top, name) for top, _, names in os.walk(path) for name in names)
    return os.path.getsize(path) + sum(os.lstat(each).st_size for each in files)


class Watch:
    """Detects changed arguments. Changed files go to later tasks; other changes are warnings."""

    def __init__(self, arguments: Mapping[str, Any], files: Files, call: Mapping[str, Any]) -> None:
        # For the arguments that a later task gets too: that task, and the value's state.
        self.shared = {
            name: (other, _variables.state(arguments.get(name)))
            for name, other in call.get("shared", {}).items()
        }
        for name in (x for x in call.get("whole", ()) if isinstance(arguments.get(x), list)):
            warn(
                "python.unmapped-list",
                f"each call of the map gets the whole list {name}. Annotate its producer's result"
                " as a list to map over it, or else this parameter",
            )
        self.files = files
        self.arguments = arguments
        found = list(arguments.values())
        for each in found:
            fields = each if isinstance(each, dict) else getattr(each, "__dict__", {})
            is_record = isinstance(each, dict) or hasattr(each, "__dataclass_fields__")
            held = fields.values() if is_record else each if type(each) in (list, tuple) else ()
            found += held if len(found) < 10_000 else ()
        paths = (os.fspath(each) for each in found if isinstance(each, os.PathLike))
        self.listings = {each: self._listing(each) for each in paths}

    def _listing(self, path: str) -> object:
        full = os.path.normpath(os.path.join(self.files.home, path))
        if not full.startswith(self.files.home + os.sep) or not os.path.exists(full):
            return None
        inner = [os.path.join(top, x) for top, *names in os.walk(full) for x in names[0] + names[1]]
        return {each: os.lstat(each).st_mtime_ns for each in (full, *inner)}

    def ended(self) -> None:
        for path, before in self.listings.items():
            if self._listing(path) != before:
                self.files.pass_on(path)
        for name, (other, state) in self.shared.items():
            if _variables.state(self.arguments.get(name)) != state:
                warn(
                    "python.changed-argument",
                    f"the task has changed its argument {name}, but {other} gets the unchanged"
                    " value; return it and pass that on, or use @flow and @step",
                )


def of(
    function: Any, result: object, files: Files, lists: Iterable[str], call: Mapping[str, Any]
) -> dict[str, str]:
    """Returns each output's JSON. `call` has the compiler's settings and `_release05`'s origin."""
    decorated = hasattr(function, "is_signalbox_task")
    hint = getattr(undecorated(function), "__annotations__", {}).get("return", "")
    in_loop = "SIGNALBOX_EACH" in os.environ
    is_compiled = bool(call.keys() - {"origin"})
    is_void = not decorated or (hint in (None, "None") and not (is_compiled and in_loop))
    if result is None and is_void and not call.get("items") and not call.get("item"):
        patterns = files.patterns("")
        return {ARTIFACTS: _json(patterns)} if patterns else {}
    unpacks = str(hint).lower().removeprefix("typing.").startswith("tuple[")
    writer = _Writer(files, lists, call, decorated)
    writer.is_expression = getattr(function, "__name__", "") == "_evaluate"
    return writer.outputs(result, unpacks)


class _Writer:
    """Writes the result of one call."""

    is_expression = False
    """Whether other tasks evaluate the result too, instead of reading it."""

    def __init__(
        self, files: Files, lists: Iterable[str], call: Mapping[str, Any], whole: bool
    ) -> None:
        """The outputs in `lists` never become files. `whole` is true for a `@task` function."""
        self.files = files
        self.whole = whole
        self.call = call if whole else {}
        self.lists = {*filter(None, lists), *self.call.get("plain", ())}
        self.strict = self.call.get("version", 1) > 1
        in_loop = self.strict and "SIGNALBOX_EACH" in os.environ and not files.refusal
        self.bytes_max = _LOOP_OUTPUT_BYTES_MAX if in_loop else _OUTPUT_BYTES_MAX
        self.encoder = _typed.Encoder(files, files.home, self.call.get("serializer", ""))
        if call.get("origin") == "0.5" and "serializer" not in call:
            from . import _release05

            self.encoder = _release05.Encoder(files, files.home)
        self.typed: list[Any] = []
        files.limits_paths = not self.strict

    def outputs(self, result: Any, unpacks: bool) -> dict[str, str]:
        """The JSON of each output. With `unpacks`, each item of a list is an output too."""
        is_lazy = is_iterator(result)
        result = _variables.listed(result) if is_lazy else result
        try:
            texts = self._outputs(result, unpacks, is_lazy and self.strict)
        except _typed.UnsupportedError as error:
            advice = _ADVICE if self.whole else "; convert it, or write an artifact"
            raise ExchangeError(f"cannot pass on the result: {error}{advice}") from None
        except (TypeError, ValueError, OSError, ImportError, RuntimeError) as error:
            raise ExchangeError(f"cannot pass on the result: {error}") from None
        patterns = self.files.patterns("".join(texts.values()))
        return {**texts, ARTIFACTS: _json(patterns)} if patterns else texts

    def _outputs(self, result: Any, unpacks: bool, is_lazy: bool) -> dict[str, str]:
        loss, is_plain = "", self.encoder.is_plain
        try:
            self.typed = [self.encoder.encode(result)] if self.whole and not is_plain else []
        except _typed.UnsupportedError as error:
            if self.strict:
                raise
            loss = f"{error}, so later tasks get the result as JSON{_ADVICE}"
        try:
            value = plain(result, self._file, self._is_opaque)
        except ValueError:
            if not self.typed:
                raise
            value = self.files.write_json(self.typed[0])
        if loss:
            warn("python.lost-value", loss)
        texts = self._limited(self._fields(result, value, unpacks))
        typed = self.typed[0] if self.typed else value
        if is_plain and self.whole:
            typed = self.encoder.encode(json.loads(texts["result"]))
        if is_lazy:
            typed = _typed.tagged("iterator", typed)
        if (self.whole and value == "") or (self.typed and json.dumps(typed) != json.dumps(value)):
            inline = len(_json(typed)) <= self.bytes_max // 2 or self.files.refusal
            texts[TYPED] = _json([typed if inline else self.files.write_json(typed)])
        if self.call.get("item"):
            texts[ITEM] = _json(self._item(typed, _LOOP_OUTPUT_BYTES_MAX))
        if self.call.get("items"):
            texts[ITEMS] = _json(self._items(result if self.typed else value))
            is_set = isinstance(result, (set, frozenset)) and self.call.get("origin") == "unknown"
            if is_set and [plain(each, str) for each in result] != value:
                texts[DIFFERENCE] = _json("release 0.5 sorted the items of its set for a loop")
        return texts

    def _is_opaque(self, value: Any) -> bool:
        """Whether to omit the array's plain JSON, because it is long and only Python reads it."""
        if not self.typed and type(value).__name__ == "Series" and hasattr(value, "loc"):
            if not value.index.equals(sys.modules["pandas"].RangeIndex(len(value))):
                warn(
                    "python.lost-value",
                    "a Series is passed on without its index; use to_frame() or @task to keep it",
                )
            return False
        shape = getattr(value, "shape", ()) if self.strict and not self.lists else ()
        return isinstance(shape, tuple) and max(shape, default=0) > _ARRAY_ITEMS_MAX

    def _file(self, value: Any) -> str:
        """Writes a value that has no plain form to a file, and returns the path."""
        is_table = frame_library(type(value))
        if isinstance(value, (bytes, bytearray)) and type(value) is not bytes:
            return self.files.write("bin", bytes(value))
        if not (self.typed or is_table or isinstance(value, bytes)):
            raise _typed.UnsupportedError(f"the type {type(value).__name__} is not supported")
        try:
            typed = self.encoder.encode(value)
        except _typed.UnsupportedError:
            typed = None
        if isinstance(typed, str):
            return typed
        if typed is None or (is_table and typed[_typed.TAG][0] == "serialized"):
            from . import _typed_tables

            return _typed_tables.write_table(self.encoder, value)
        return str(typed[_typed.TAG][-1]) if is_table else self.files.write_json(typed)

    def _fields(self, result: Any, value: Any, unpacks: bool) -> dict[str, Any]:
        """Returns a dict's fields as outputs, or else one output `result`. `@task` gets both."""
        is_named = isinstance(result, tuple) and hasattr(result, "_fields")
        fields = dict(zip(result._fields, value)) if is_named and isinstance(value, list) else value
        values = {}
        if isinstance(fields, dict) and self.whole:
            own = {"state", TYPED, ITEM, ITEMS, ARTIFACTS}
            values = {name: each for name, each in fields.items() if name not in own}
            values = {name: each for name, each in values.items() if is_output_name(name)}
            if len(values) > _FIELDS_MAX and sum(map(len, values)) > _OUTPUT_BYTES_MAX // 4:
                values = {name: each for name, each in values.items() if name in self.lists}
        elif isinstance(fields, dict) and all(map(is_output_name, fields)):
            return fields
        if (
            self.whole
            and (unpacks or isinstance(result, tuple))
            and isinstance(value, list)
            and len(value) <= TUPLE_ITEMS_MAX
        ):
            values.update({f"result_{at}": each for at, each in enumerate(value)})
        return {**values, "result": value}

    def _limited(self, values: dict[str, Any]) -> dict[str, str]:
        """Moves values that are too large for an output, or contain a NaN, to files."""
        texts = {}
        for name, value in values.items():
            try:
                alone = (
                    _NOT_FINITE.get(str(float(value)), value) if isinstance(value, float) else value
                )
                texts[name] = _json(alone)
                texts[name].encode()
                if isinstance(value, str) and "\0" in value:
                    raise ValueError("NUL")
            except ValueError:
                texts[name] = json.dumps(self.files.write_json(value))
        sizes = {name: len(name) + len(text.encode()) for name, text in texts.items()}
        sizes.update({name: 0 for name in self.lists if sizes.get(name, 0) > self.bytes_max})
        movable = [
            name for name in sizes if not name.startswith("signalbox_") and name not in self.lists
        ]
        for name in sorted(movable, key=lambda name: (name != "result", -sizes[name])):
            if sum(sizes.values()) > self.bytes_max and sizes[name] > 200:
                texts[name] = json.dumps(self.files.write_json(values[name]))
                sizes[name] = len(name) + len(texts[name])
                if isinstance(values[name], str) and not self.strict:
                    note = f'"{name}" is too long for an output, so tasks that are not Python functions get the path of a JSON file'
                    if self.whole:
                        # The result of a @task usually goes to Python functions, which get the text.
                        print("signalbox: " + note, file=sys.stderr)
                    else:
                        warn("python.passed-as-path", note)
        return texts

    def _items(self, result: Any) -> list[Any]:
        if isinstance(result, (str, dict)) and not self.strict:
            result = [result] if result != "" else []
        if (
            isinstance(result, (str, bytes))
            or frame_library(type(result))
            or (not isinstance(result, Iterable))
        ):
            # Defers the error to the task that maps over this result, since it may be skipped.
            return [_typed.tagged("error", f"cannot map over a {type(result).__name__}")]
        is_set = type(result) in (set, frozenset) and self.strict and not self.is_expression
        if is_set and any(type(each) is not int for each in result):
            # Gives the loop the order that the set has in the tasks that read it.
            as_read = sorted(result, key=lambda each: json.dumps(self.encoder.encode(each)))
            result = set(as_read)
        items = [self.encoder.encode(each) for each in result]
        bytes_max = min(_OUTPUT_BYTES_MAX, _LIST_BYTES_MAX // max(1, len(items)))
        return [self._item(each, bytes_max) for each in items]

    def _item(self, typed: Any, bytes_max: int) -> Any:
        text = _json(typed)
        if len(text.encode()) > bytes_max and not self.files.refusal:
            return self.files.write_json(typed)
        if typed is None or typed == "":
            return _typed.tagged("json", _typed.to_base64(text.encode()))
        return _without_references(typed) if "${" in text else typed


def _without_references(typed: Any) -> Any:
    """Base64-encodes an item with `${`, which `for-each` rejects. Its file paths stay readable."""
    text = json.dumps(typed)
    paths = [RESULTS + each.partition('"')[0] for each in text.split('"' + RESULTS)[1:]]
    return _typed.tagged("json", _typed.to_base64(text.encode()), *paths)
