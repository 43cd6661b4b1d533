"""Packs the tree of `./dev dist` as wheels. See docs/adr/0047-the-program-as-wheels.md.

The wheels have no Python code. They unpack into one directory of the environment, HOME, and
`signalbox` is the packages' bash launcher. Each stays below PyPI's limit for a file.
"""

import argparse
import base64
import csv
import hashlib
import io
import sys
import zipfile
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

# Not lib/signalbox: with `pip install --user`, that may be the link of `./dev install`.
HOME = "data/libexec/signalbox"
WHEEL_BYTES_MAX = 100_000_000
MACOS = "macosx_11_0_universal2"

# Sources by their path in the wheel's .data directory.
Files = dict[str, Path]


@dataclass(frozen=True)
class Wheel:
    name: str
    summary: str
    files: Files
    metadata: tuple[str, ...] = ()


def below(directory: Path, target: str) -> Files:
    """Links become copies, because a wheel cannot hold them."""
    return {
        f"{target}/{file.relative_to(directory)}": file
        for file in directory.rglob("*")
        if file.is_file()
    }


def named(home: Path, names: Iterable[str]) -> Files:
    return {f"{HOME}/{name}": home / name for name in names}


def class_path(home: Path, program: str) -> list[str]:
    return (home / "cp" / program).read_text().strip().replace("@LIB@", "lib").split(":")


def model_jars(home: Path) -> set[str]:
    """The ml module and the libraries that only it needs, which follow it on the class path."""
    sql = class_path(home, "sql-program")
    first = next(i for i, jar in enumerate(sql) if jar.startswith("lib/signalbox-ml-"))
    others = (class_path(home, program) for program in ("cli", "server", "keeper"))
    return set(sql[first:]).difference(sql[:first], *others)


def client(tree: Path, more: Files, metadata: tuple[str, ...] = ()) -> Wheel:
    home = tree / "lib/signalbox"
    files = named(home, ["bin/signalbox", "launch.sh", "stamp", "cp/cli", *class_path(home, "cli")])
    files["scripts/signalbox"] = home / "bin/signalbox"
    files |= below(home / "prepared", f"{HOME}/prepared")
    for name in ("signalbox/examples", "doc", "man", "bash-completion", "zsh", "fish"):
        files |= below(tree / "share" / name, f"data/share/{name}")
    return Wheel("signalbox-cli", "the signalbox command", files | more, metadata)


def for_linux(tree: Path, version: str) -> list[Wheel]:
    home = tree / "lib/signalbox"
    cli = client(
        tree,
        {},
        (
            f"Requires-Dist: signalbox-runtime=={version}",
            f"Requires-Dist: signalbox-server=={version}",
            "Provides-Extra: models",
            f'Requires-Dist: signalbox-models=={version}; extra == "models"',
        ),
    )
    runtime = below(home / "runtime", f"{HOME}/runtime")
    models = named(home, model_jars(home))
    taken = cli.files | runtime | models | named(home, ["bin/install", "bin/setup"])
    server = {name: file for name, file in below(home, HOME).items() if name not in taken}
    return [
        cli,
        Wheel("signalbox-runtime", "its Java runtime", runtime),
        Wheel("signalbox-server", "the server, the worker and the SQL engines", server),
        Wheel("signalbox-models", "the libraries for models in SQL", models),
    ]


def write(wheel: Wheel, version: str, platform: str, licences: Path, directory: Path) -> None:
    stem = f"{wheel.name.replace('-', '_')}-{version}"
    info = f"{stem}.dist-info"
    metadata = (
        "Metadata-Version: 2.1",
        f"Name: {wheel.name}",
        f"Version: {version}",
        f"Summary: Signalbox, a highly available job run service: {wheel.summary}",
        *wheel.metadata,
    )
    tags = ("Wheel-Version: 1.0", "Root-Is-Purelib: false", f"Tag: py3-none-{platform}")
    files = {f"{stem}.data/{name}": file for name, file in sorted(wheel.files.items())}
    for name in ("LICENSE", "THIRD-PARTY-NOTICES"):
        files[f"{info}/licenses/{name}"] = licences / name
    path = directory / f"{stem}-py3-none-{platform}.whl"
    directory.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(path, "w") as archive:
        rows = [
            add(archive, name, file.read_bytes(), file.stat().st_mode)
            for name, file in files.items()
        ]
        for name, lines in (("METADATA", metadata), ("WHEEL", tags)):
            rows.append(add(archive, f"{info}/{name}", "\n".join([*lines, ""]).encode()))
        record = io.StringIO()
        csv.writer(record, lineterminator="\n").writerows([*rows, (f"{info}/RECORD", "", "")])
        add(archive, f"{info}/RECORD", record.getvalue().encode())
    if path.stat().st_size > WHEEL_BYTES_MAX:
        sys.exit(f"dist: {path.name} has more than {WHEEL_BYTES_MAX} bytes, which PyPI rejects")


def add(archive: zipfile.ZipFile, name: str, data: bytes, mode: int = 0o100644) -> tuple[str, ...]:
    """Returns the file's row in RECORD."""
    entry = zipfile.ZipInfo(name)
    entry.external_attr = mode << 16
    archive.writestr(entry, data, zipfile.ZIP_DEFLATED)
    digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
    return name, f"sha256={digest}", str(len(data))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--version", required=True)
    parser.add_argument("--platform", required=True, help="the tag of the Linux wheels")
    parser.add_argument("--tree", type=Path, required=True)
    parser.add_argument("--macos", type=Path, required=True, help="the files that differ there")
    parser.add_argument("--out", type=Path, required=True)
    options = parser.parse_args()
    licences = options.tree / "share/doc/signalbox"
    for wheel in for_linux(options.tree, options.version):
        write(wheel, options.version, options.platform, licences, options.out)
    # The extra is empty, so that one command installs on both systems.
    mac = client(options.tree, below(options.macos, HOME), ("Provides-Extra: models",))
    write(mac, options.version, MACOS, licences, options.out / "macos")


if __name__ == "__main__":
    main()
