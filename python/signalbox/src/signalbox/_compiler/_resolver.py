"""Evaluates the references and conditions of a compiled job for `JOB.test`, as a server does.

It follows `Resolver`, `Comparison` and `Filter` in core. Both sides must pass shared-cases.txt.
"""

from __future__ import annotations

import calendar
import contextlib
import datetime as dt
import json
import operator
import re
from collections.abc import Callable, Mapping
from decimal import Decimal
from typing import Any, NamedTuple

from signalbox._flow import JobError

_REFERENCE = re.compile(r"\$\{((?:params|tasks|vars|run|self|state)\.[^{}]*|each\b[^{}]*)\}")
_FIELD = re.compile(r"""\["([^"]+)"\]|\['([^']+)'\]|([^.\[]+)""")
_TOKEN = re.compile(r"""\$\{[^}]*\}|"[^"]*"|'[^']*'|&&|\|\||[=!<>]=?|[()]|[^\s()=!<>&|]+""")
_ORDER = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}
_TRUTH = {
    **dict.fromkeys(("true", "t", "yes", "1"), True),
    **dict.fromkeys(("false", "f", "no", "0"), False),
}
_NUMBER = re.compile(r"(?ai)\s*[+-]?((\d+\.?\d*|\.\d+)(e[+-]?\d{1,4})?|inf(inity)?)\s*")
_TIME = re.compile(r"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d)?)(\.\d+)? ?(Z|[+-][\d:]{2,8})?)?")
_CLOCK = re.compile(r"(?P<h>\d\d):(?P<m>\d\d)(?::(?P<s>\d\d(?:\.\d+)?))?")
_DURATION = re.compile("(?=.)" + "".join(rf"(?:(?P<{x}>\d+){x})?" for x in (*"dhms", "ms")))
_INTERVAL = re.compile(
    "P(?=.)(?:(?P<y>#)Y)?(?:(?P<M>#)M)?(?:(?P<d>#)D)?"
    "(?:T(?=.)(?:(?P<h>#)H)?(?:(?P<m>#)M)?(?:(?P<s>#)S)?)?".replace("#", r"-?\d+(?:\.\d+)?")
)
_MS = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
_MS |= {unit: days * _MS["d"] for unit, days in (("w", 7), ("M", 30), ("y", 360))}
_SPANS = ("duration", "time")
_KINDS = {"integer": "number", "list": "json", "object": "json"}
_TEXTS = ("string", "text", "date", "datetime", "time", "duration")


class Untyped(str):
    """An output or a variable without a type. It compares as a number if it looks like one."""


class _Operand(NamedTuple):
    text: str
    kind: str
    """A declared parameter's type, "string", "number" or "json". Empty for an untyped value."""

    def data(self) -> Any:
        """The value in JSON's types. A text parameter can hold a list or an object."""
        if not self.text and self.kind in ("number", "boolean"):
            return None
        if self.kind == "text" or self.kind not in _TEXTS:
            with contextlib.suppress(ValueError):
                found = json.loads(self.text)
                is_scalar = self.kind != "text" and not isinstance(found, str)
                if is_scalar or isinstance(found, (list, dict)):
                    return found
        return self.text


def text_of(value: object) -> str:
    if isinstance(value, str):
        return str(value)
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _operand(value: object) -> _Operand:
    if isinstance(value, str):
        return _Operand(str(value), "" if isinstance(value, Untyped) else "string")
    return _Operand(text_of(value), "number" if type(value) in (int, float) else "json")


class Resolver:
    def __init__(self, values: Mapping[str, Any], params: Mapping[str, Any]) -> None:
        """`values` has JSON values by their full names. `params` is that key of the job."""
        self.values = values
        self.params = params

    def _evaluate(self, expression: str) -> _Operand:
        name, *filters = (each.strip() for each in expression.split("|"))
        path, has_default, default = name.partition(":-")
        found = self._find(["".join(x) for x in _FIELD.findall(path)], filters == ["json"])
        if has_default and (found is None or not found.text or found == ("null", "json")):
            found = _Operand(default, found.kind if found and found.kind in _SPANS else "")
        if found is None and path.startswith("tasks."):
            raise JobError(f"there is no output {path}")
        if found is None:
            raise JobError(f'give the value of {path}, as in JOB.test({{"{path}": ...}})')
        if filters[:1] == ["list"] and path.startswith("tasks."):
            # A stub may stand for a query's column, which has no brackets with one row or none.
            data = found.data()
            found = _operand(data if isinstance(data, list) else [] if data is None else [data])
        for each in filters:
            try:
                found = _filtered(found, *each.partition(" ")[::2])
            except (ValueError, OverflowError):
                raise JobError(f"cannot apply the filter `{each}` to {found.text!r}") from None
        return found

    def _find(self, parts: list[str], keeps_null: bool) -> _Operand | None:
        names = (".".join(parts[:length]) for length in range(len(parts), 0, -1))
        name = next((each for each in names if each in self.values), None)
        if name is None:
            return None
        found = _operand(self.values[name])
        if parts[0] == "params":
            declared = self.params.get(parts[1])
            kind = declared.get("type", "text") if isinstance(declared, dict) else ""
            found = _Operand(found.text, _KINDS.get(kind, kind))
        start = ""
        for part in parts[name.count(".") + 1 :]:
            field, start = start + part, ""
            data = found.data()
            fields = {str(at): x for at, x in enumerate(data)} if isinstance(data, list) else data
            if not isinstance(fields, dict) or field not in fields:
                start = field + "."
                continue
            if fields[field] is None and not keeps_null:
                return None
            found = _operand(fields[field])
        return None if start else found

    def resolve(self, written: Any) -> Any:
        """A reference that stands alone keeps its type."""
        if isinstance(written, dict):
            return {key: self.resolve(each) for key, each in written.items()}
        if not isinstance(written, str):
            return list(map(self.resolve, written)) if isinstance(written, list) else written
        if alone := _REFERENCE.fullmatch(written):
            found = self._evaluate(alone[1])
            return found.text if found.kind in ("", *_TEXTS) else found.data()
        return _REFERENCE.sub(lambda each: self._evaluate(each[1]).text, written)

    def holds(self, condition: str) -> bool:
        tokens = _TOKEN.findall(condition)[::-1]
        try:
            parsed = self._joined(tokens, "||")
        except IndexError:
            raise JobError(f"the condition {condition!r} is incomplete") from None
        if tokens:
            raise JobError(f"the condition {condition!r} has an unexpected {tokens[-1]}")
        return _truth(parsed())

    def _joined(self, tokens: list[str], join: str) -> Callable[[], _Operand]:
        """Parses from the end of `tokens`. Operands are evaluated only if they are needed."""
        parts = [self._joined(tokens, "&&") if join == "||" else self._comparison(tokens)]
        while tokens and tokens[-1] == join:
            tokens.pop()
            parts.append(self._joined(tokens, "&&") if join == "||" else self._comparison(tokens))
        combine = any if join == "||" else all
        return (lambda: _boolean(combine(_truth(x()) for x in parts))) if parts[1:] else parts[0]

    def _comparison(self, tokens: list[str]) -> Callable[[], _Operand]:
        left = self._term(tokens)
        if not tokens or tokens[-1] not in ("==", "!=", *_ORDER):
            return left
        sign, right = tokens.pop(), self._term(tokens)
        return lambda: _boolean(_compare(left(), sign, right()))

    def _term(self, tokens: list[str]) -> Callable[[], _Operand]:
        token = tokens.pop()
        if token == "!":
            negated = self._term(tokens)
            return lambda: _boolean(not _truth(negated()))
        if token == "(":
            inner = self._joined(tokens, "||")
            tokens.pop()
            return inner
        if token[0] in "'\"":
            if not token[1:].endswith(token[0]):
                raise JobError(f"the text {token} in a condition has no closing quote")
            return lambda: _Operand(token[1:-1], "string")
        if token[0] in "-0123456789" or token in ("true", "false"):
            return lambda: _Operand(token, "boolean" if token.isalpha() else "number")
        return lambda: self._evaluate(token.removeprefix("${").removesuffix("}"))


def _boolean(value: bool) -> _Operand:
    return _Operand(text_of(value), "boolean")


def _truth(value: _Operand) -> bool:
    if value.text.strip().lower() not in _TRUTH:
        raise JobError(f"the condition has the value {value.text!r}, and not true or false")
    return _TRUTH[value.text.strip().lower()]


def _compare(left: _Operand, sign: str, right: _Operand) -> bool:
    sides, texts, kinds = (left, right), [left.text, right.text], {left.kind, right.kind}
    is_textual = bool(kinds & {*_TEXTS}) and "number" not in kinds
    truths = [_TRUTH.get(each.strip().lower()) for each in texts]
    lengths = [_ms(_DURATION.fullmatch(each) or _INTERVAL.fullmatch(each)) for each in texts]
    has_blank = bool(left.text.strip()) != bool(right.text.strip())
    keys, is_ordered = _sort_keys(texts, is_textual, "number" in kinds), True
    if ("null", "json") in sides:
        return sign not in _ORDER and (set(texts) <= {"", "null"}) == (sign == "==")
    if any(each.kind == "json" and each.text[:1] in ("[", "{") for each in sides):
        keys = [json.dumps(_Operand(each, "text").data(), sort_keys=True) for each in texts]
        is_ordered, has_blank = False, has_blank and "duration" in kinds
    elif "boolean" in kinds and sign not in _ORDER and truths[0] is not None:
        keys = truths
    elif "duration" in kinds and any(texts):
        is_ordered = None not in lengths
        keys = lengths if is_ordered else keys
    elif not is_textual:
        is_ordered = bool(_NUMBER.fullmatch(left.text)) == bool(_NUMBER.fullmatch(right.text))
    if sign not in _ORDER:
        return bool(keys[0] == keys[1]) == (sign == "==")
    if not is_ordered and not has_blank:
        raise JobError(f"cannot compare {left.text!r} with {right.text!r}")
    return is_ordered and bool(_ORDER[sign](*keys))


def _sort_keys(texts: list[str], is_textual: bool, is_numeric: bool) -> list[Any]:
    """Reads both texts as numbers, durations or times, if both have that form."""
    if all(map(_NUMBER.fullmatch, texts)):
        # 12e345 is more likely a commit hash than a number.
        is_hash = not is_numeric and any(re.fullmatch(r"\d+[eE]\d+", each) for each in texts)
        return [(Decimal(each), each.strip() * (is_textual or is_hash)) for each in texts]
    for pattern in (_INTERVAL, _CLOCK):
        if all(map(pattern.fullmatch, texts)):
            return [_ms(pattern.fullmatch(each)) for each in texts]
    first, second = map(_TIME.fullmatch, texts)
    with contextlib.suppress(ValueError):
        if first and second:
            # A date is midnight at the other side's offset.
            pairs = (first, second), (second, first)
            return [(_time(x, (x if x[2] else y)[4]), Decimal(x[3] or 0)) for x, y in pairs]
    # The server compares texts by their UTF-16 code units.
    return [each.encode("utf-16-be", "surrogatepass") for each in texts]


def _ms(match: re.Match[str] | None) -> Decimal | None:
    if match is None:
        return None
    return Decimal(sum(Decimal(n) * _MS[unit] for unit, n in match.groupdict("0").items()))


def _time(match: re.Match[str], offset: str | None) -> dt.datetime:
    """The time without its fraction of a second, which can be too precise for `datetime`."""
    offset = "Z" if offset in (None, "Z") else str(offset).ljust(5, "0")
    clock = f"{match[2] or '00:00'}:00"[:8]
    return dt.datetime.strptime(f"{match[1]} {clock}{offset}", "%Y-%m-%d %H:%M:%S%z")


def _filtered(value: _Operand, name: str, argument: str) -> _Operand:
    """Raises ValueError if the value does not fit the filter."""
    argument, data = re.sub(r"""^(['"])(.*)\1$""", r"\2", argument.strip()), value.data()
    if name in ("add", "format"):
        return _filtered_time(value, name == "add", argument)
    if name in ("identifier", "table"):
        return _Operand(".".join(_quoted_names(value.text, name == "table")), "")
    if name == "json":
        quoted = json.dumps(value.text, ensure_ascii=False)
        return _Operand(quoted if isinstance(data, str) else value.text or "null", "")
    if isinstance(data, list):
        items = ["" if each is None else text_of(each) for each in data]
        if name == "list":
            return _operand(data)
        if name in ("length", "join"):
            return _operand(len(items) if name == "length" else argument.join(items))
        if name in ("min", "max") and all(map(_NUMBER.fullmatch, items)):
            return _Operand((min if name == "min" else max)(items, key=Decimal), "number")
    raise ValueError


def _quoted_names(text: str, is_table: bool) -> list[str]:
    """A stub has no database, so names keep their case and get the standard's quotes."""
    parts = re.findall(r'"[^"]+"|[^."]+', text) if is_table else [text]
    if not text or ".".join(parts) != text:
        raise ValueError
    names = (each.strip('"') if is_table else each.replace('"', '""') for each in parts)
    return [f'"{each}"' for each in names]


def _filtered_time(value: _Operand, adds: bool, argument: str) -> _Operand:
    amount, unit = (int(argument[:-1]), argument[-1]) if adds else (0, "")
    length = _ms(_DURATION.fullmatch(value.text))
    if value.kind == "duration" and length is not None and unit in (*"smhdw",):
        ms = int(length) + amount * _MS[unit]
        unit = next((each for each in "hms" if ms and ms % _MS[each] == 0), "ms")
        if ms >= 0:
            return _Operand(f"{ms // _MS[unit]}{unit}", "duration")
    is_clock = value.kind == "time"
    needs_date = unit in "dwMy" if adds else "%" in re.sub("%[HMST%]", "", argument)
    match = _TIME.fullmatch("1970-01-01T" * is_clock + value.text)
    if not match or (is_clock and needs_date) or (adds and unit not in _MS):
        raise ValueError
    time = _time(match, match[4])
    offset = time.isoformat()[19:].replace("+00:00", "Z")
    if not adds:
        own = {"%z": offset, "%s": str(int(time.timestamp()))}
        return _operand(re.sub("%.", lambda x: own.get(x[0]) or time.strftime(x[0]), argument))
    if unit in "My":
        months = amount * (12 if unit == "y" else 1)
        year, month = divmod(time.year * 12 + time.month - 1 + months, 12)
        day = min(time.day, calendar.monthrange(year, month + 1)[1])
        time = time.replace(year=year, month=month + 1, day=day)
    else:
        time += dt.timedelta(milliseconds=amount * _MS[unit])
    text = time.isoformat()[:19] + (match[3] or "").rstrip("0").rstrip(".")
    if is_clock:
        return _Operand(text[11:].removesuffix(":00"), "time")
    return _operand(text[:10] if needs_date and not match[2] else text + offset * bool(match[4]))
