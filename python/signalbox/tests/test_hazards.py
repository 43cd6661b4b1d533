"""Where a compiled job differs from Python, it says so, in `JOB.test` and in its runs."""

import json
import subprocess
import sys
import textwrap

import pytest
from projects import Project

HEADER = """\
import dataclasses, functools, glob, os, pathlib, sqlite3, subprocess
import settings
from signalbox import job, task

OUTSIDE = {outside!r}
SETTINGS, CACHE, _client = {{"dry_run": False}}, {{}}, None

class Config:
    target = "dev"

@task
def show(value=None, other=None): print(value)
@task
def make(month=None): return {{"rows": [1]}}
@task
def months(): return ["01", "02", "03"]
"""

WORK, CHANGE = "python.compile-time-work", "python.compile-time-change"
VARIABLE, FILE = "python.shared-variable", "python.shared-file"
ARGUMENT = "python.changed-argument"

# Each has the bodies of the tasks `first` and `second`, the job's body, and the expected code.
CASES = [
    ("", "", "for each in glob.glob(OUTSIDE + '/*'): show(each)", WORK),
    ("", "", "show(os.path.exists(OUTSIDE + '/flag'))", WORK),
    ("", "", "pathlib.Path('written').write_text('')", WORK),
    ("", "", "subprocess.run(['true'])", WORK),
    ("", "", "sqlite3.connect(':memory:').execute('select 1')", WORK),
    ("", "", "show(pathlib.Path(__file__).with_name('settings.py').read_text())", None),
    ("", "", "import zoneinfo; show(str(zoneinfo.ZoneInfo('Europe/Paris')))", None),
    ("", "", "if flag: Config.target = 'prod'\nshow(Config.target)", CHANGE),
    ("", "", "if flag: settings.TABLES.append('b')\nshow(settings.TABLES)", CHANGE),
    ("", "", "for each in months(): settings.MODE = 'full'", CHANGE),
    ("", "print(settings.MODE)", "settings.MODE = 'full'; second()", CHANGE),
    ("", "", "mode = settings.MODE\nif flag: mode = 'full'\nshow(mode)", None),
    ("SETTINGS['dry_run'] = True", "print(SETTINGS['dry_run'])", "", VARIABLE),
    ("Config.target = 'prod'", "print(Config.target)", "", VARIABLE),
    ("settings.set_mode('full')", "print(settings.mode())", "", VARIABLE),
    ("os.environ['STAGE'] = 'prod'", "print(os.getenv('STAGE'))", "", VARIABLE),
    ("settings.TABLES.append('b')", "", "", VARIABLE),
    ("settings.client()", "settings.client()", "", None),
    ("settings.look_up(1)", "settings.look_up(2)", "", None),
    ("SETTINGS['dry_run'] = True; print(SETTINGS)", "", "", None),
    ("os.mkdir('out'); open('out/a.csv', 'w').close()", "print(glob.glob('out/*.csv'))", "", FILE),
    ("open('a.csv', 'w').close()", "print(os.path.exists('a.csv'))", "", FILE),
    ("open('a.csv', 'w').close()", "print([x for x in os.listdir() if x.endswith('.csv')])", "", FILE),
    ("open('a.csv', 'w').close()", "print('b.csv')", "", None),
    ("open('a.csv', 'w').close()", "open('a.csv', 'w').close()", "", None),
    ("value['more'] = 1", "", "first(make())", None),
    ("value['rows'].append(1)", "", "made = make()\nfor each in months(): first(made)", ARGUMENT),
    ("open(value, 'w').close()", "print(os.path.exists(value))", "first('a.csv'); second('a.csv')", FILE),
    ("open('a.csv', 'w').close()", "os.path.exists('a.csv')", "first.with_options(artifacts='a.csv')(); second()", None),
    ("value['rows'][0] = 2; return 1", "", "made = make(); first(made); show(made)", ARGUMENT),
    ("value['rows'][0] = 2; return 1", "", "made = make(); first(made); show(made['rows'])", ARGUMENT),
    ("value['rows'][0] = 2; return value", "", "show(first(make()))", None),
    ("value['rows'] = 2", "", "made = make.map(months()); first.map(made); show(made)", ARGUMENT),
    ("value[0]['rows'] = 2", "", "made = make.map(months()); first(made); show.map(made)", ARGUMENT),
    ("value['rows'] = 2", "", "made = make.map(months())\nfor each in made: first(each)\nshow(made)", ARGUMENT),
    ("value['rows'] = 2", "", "show(first.map(make.map(months())))", None),
    ("", "", "names = months(); show.map(make.map(names), other=names)", "python.unmapped-list"),
    ("", "", "show.map(make.map(months()), other=make())", None),
    ("return len(value)", "", "made = make(); first(made); show(made)", None),
]

SETTINGS = """
MODE, TABLES, _client, _found = "daily", ["a"], None, {}

def set_mode(mode):
    global MODE
    MODE = mode

def mode():
    return MODE

def client():
    global _client
    _client = _client or object()
    return _client

def look_up(key):
    if key not in _found:
        _found[key] = key
    return _found[key]
"""


def write(directory, first, second, body, keys=""):
    directory.mkdir(exist_ok=True)
    (directory / "pyproject.toml").write_text("[tool.signalbox]\njob-version = 2\n")
    (directory / "settings.py").write_text(SETTINGS)
    (directory / "flows.py").write_text(
        HEADER.format(outside=str(directory.parent / "outside"))
        + f"@task\ndef first(value=None):\n    {first or 'pass'}\n"
        + f"@task\ndef second(value=None):\n    {second or 'pass'}\n"
        + f"@job({keys})\ndef main(flag: bool = False):\n"
        + textwrap.indent(body or "first(); second()", "    ")
        + "\n    show()\n"
    )


def test_job_test_has_the_code_of_each_hazard_and_none_for_correct_jobs(tmp_path):
    (tmp_path / "outside").mkdir()
    for number, (first, second, body, _) in enumerate(CASES):
        write(tmp_path / str(number), first, second, body)
    program = f"""
    import json, os, sys
    found = []
    for number in range({len(CASES)}):
        os.chdir(f"{tmp_path}/{{number}}")
        sys.path.insert(0, os.getcwd())
        found.append(sorted(set(__import__("flows").main.test().warning_codes)))
        del sys.modules["flows"], sys.modules["settings"]
    print(json.dumps(found))
    """
    output = subprocess.check_output([sys.executable, "-c", textwrap.dedent(program)], text=True)
    found = json.loads(output.splitlines()[-1])

    assert [(case, codes) for case, codes in zip(CASES, found) if codes != [case[3]] * bool(case[3])] == []


def codes_of_run(project, *command):
    output = project.cli(*command)
    status = json.loads(project.cli("status", "main", "--json").stdout or output.stderr)
    return status["state"], set(status.get("warningCodes", ()))


def test_a_run_has_the_codes(tmp_path, server):
    first = "SETTINGS['dry_run'] = True; open('a.csv', 'w').close(); value['rows'][0] = 2; return 1"
    second = "print(SETTINGS, os.path.exists('a.csv'))"
    body = "glob.glob(OUTSIDE + '/*')\nif flag: Config.target = 'prod'\nmade = make(); first(made); second(made)"
    write(tmp_path / "project", first, second, body)
    project = Project(tmp_path / "project", server)

    assert codes_of_run(project, "run", "flows.py") == ("SUCCEEDED", {WORK, CHANGE, VARIABLE, FILE, ARGUMENT})


@pytest.mark.parametrize(("first", "second", "codes"), [
    # To the second task, a deleted directory looks like one on another machine.
    ("os.rmdir(made := tempfile.mkdtemp()); return {'in': made}", "glob.glob(value['in'] + '/*')", {FILE}),
    ("return tempfile.mkdtemp()", "os.rmdir(value)", set()),
    ("return tempfile.mktemp()", "open(value, 'w').close()", set()),
])
def test_a_temporary_path_that_a_task_lacks_has_a_warning(tmp_path, server, first, second, codes):
    write(tmp_path / "project", "import tempfile; " + first, second, "second(first())")

    assert codes_of_run(Project(tmp_path / "project", server), "run", "flows.py") == ("SUCCEEDED", codes)


@pytest.mark.exhaustive
@pytest.mark.parametrize("case", [each for each in CASES if not each[3]])
def test_a_correct_run_has_none(tmp_path, server, case):
    write(tmp_path / "project", *case[:3])

    assert codes_of_run(Project(tmp_path / "project", server), "run", "flows.py") == ("SUCCEEDED", set())


@pytest.mark.exhaustive
@pytest.mark.parametrize(("keys", "done", "codes"), [("", "0103", {"python.loop-continued"}), ("strict=True", "01", set())])
def test_a_loop_that_continues_after_a_failure_warns_and_a_strict_one_stops(tmp_path, server, keys, done, codes):
    first = "assert value != '02' or os.path.exists(OUTSIDE + '.fixed')"
    second = "open(OUTSIDE, 'a').write(value)"
    write(tmp_path / "project", first, second, "for each in months(): first(each); second(each)", keys)
    project = Project(tmp_path / "project", server)

    assert codes_of_run(project, "run", "flows.py") == ("FAILED", codes)
    assert (tmp_path / "outside").read_text() == done
    (tmp_path / "outside.fixed").touch()
    assert codes_of_run(project, "retry", "main", "--failed") == ("SUCCEEDED", codes)
    assert (tmp_path / "outside").read_text() == ("010203" if keys else "010302")


@pytest.mark.parametrize(
    "body",
    [
        "try: first()\nexcept Exception: second()",
        "while first(): second()",
        "import time; show(time.time())",
        "found = {}\nfor each in months(): found[each] = first(each)",
        "open(first())",
    ],
)
def test_a_refusal_shows_the_form_with_steps(tmp_path, body):
    write(tmp_path, "", "", body)
    command = [sys.executable, "-c", "import flows; flows.main.test()"]
    ended = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert "With @flow instead of @job" in ended.stderr.splitlines()[-1]
