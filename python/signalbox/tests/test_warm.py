"""Tasks that start from a warm interpreter. A small module stands in for pandas."""

import gzip
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import textwrap
import urllib.request
import zipfile
from pathlib import Path

import pytest

from signalbox_testing import LAUNCHER, Server, cli, wait_until

LIBRARY = """\
import os
LOADED_BY = os.getpid()
THREADS = os.environ.get("OMP_NUM_THREADS")
VERSION = 1
"""

# The interpreter is the process that has loaded the library; 0 stands for a cold start.
TASK = """\
import json, os, signal, subprocess, sys, time
import pandas
def note(**facts):
    interpreter = pandas.LOADED_BY * (pandas.LOADED_BY != os.getpid())
    with open(os.environ["NOTES"], "a") as file:
        print(json.dumps({"interpreter": interpreter, "pid": os.getpid(), **facts}), file=file)
def main():
"""

# Leaves a process in another session, without the attempt's variables.
TREE = """
child = subprocess.Popen(["/bin/sleep", "600"], env={}, start_new_session=True).pid
try:
    note(child=child)
    time.sleep(600)
finally:
    print("cleaning up")
    time.sleep(int(os.environ.get("LINGER", 0)))
"""


def alive(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


class Project:
    def __init__(self, directory, server):
        self.directory = directory
        self.server = server
        self.notes_file = directory / "notes"
        self.use_environment("venv")

    def use_environment(self, name, python=sys.executable):
        home = self.directory / name
        subprocess.run([python, "-m", "venv", "--without-pip", home], check=True)
        self.python = home / "bin/python"
        self.packages = next(home.glob("lib/*/site-packages"))
        (self.packages / "pandas.py").write_text(LIBRARY)
        (self.packages / "__pycache__").mkdir()

    def write(self, name, text):
        (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / name).write_text(textwrap.dedent(text))

    def call(self, method, path, body=None):
        request = urllib.request.Request(
            f"http://{self.server.http_address}/v1/{path}",
            data=None if body is None else json.dumps(body).encode(),
            headers={"Content-Type": "application/json"},
            method=method,
        )
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
            return response.read().decode()

    def start(self, body="note()", header="", namespace="default", env=None, **keys):
        self.notes_file.write_text("")
        self.write("tasks.py", header + TASK + textwrap.indent(textwrap.dedent(body), "    "))
        variables = {
            "SIGNALBOX_INTERPRETER": str(self.python),
            "SIGNALBOX_PYTHON_CACHE": str(self.directory / "cache"),
            "NOTES": str(self.notes_file),
            **(env or {}),
        }
        task = {"python": "tasks:main", "workdir": str(self.directory), **keys}
        task["env"] = {name: value for name, value in variables.items() if value}
        text = json.dumps({"tasks": {"a": task}})
        self.id = json.loads(
            self.call("POST", "runs", {"document": {"text": text, "name": f"{namespace}/warm"}})
        )["id"]

    def notes(self):
        """Waits for the task's note."""
        wait_until("the task runs", lambda: self.notes_file.read_text().endswith("\n"))
        return json.loads(self.notes_file.read_text())

    def finish(self):
        """Waits for the run's end, and returns its attempt with the notes."""

        def ended():
            run = json.loads(self.call("GET", f"runs/{self.id}"))
            return run["tasks"][0]["attempts"][-1] if "endTime" in run else None

        attempt = wait_until("the run ends", ended)
        assert self.notes_file.read_text(), (attempt, self.log())
        return {**attempt, **self.notes()}

    def run(self, *arguments, **keys):
        self.start(*arguments, **keys)
        return self.finish()

    def warm(self, *arguments, **keys):
        result = self.run(*arguments, **keys)
        assert result["interpreter"], result
        return result

    def log(self):
        return self.call("GET", f"runs/{self.id}/logs?task=a")


@pytest.fixture
def project(tmp_path, server):
    yield Project(tmp_path, server)
    # A worker has room for only a few interpreters.
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if (process / "cmdline").read_bytes().startswith(bytes(tmp_path)):
                os.kill(int(process.name), signal.SIGKILL)
        except OSError:
            continue


def test_runs_share_an_interpreter_but_no_state(project):
    body = """
    import random, tempfile
    note(random=random.random(), seen=hasattr(pandas, "changed"), temp=tempfile.gettempdir(),
         leads=os.getsid(0) == os.getpid(), input=sys.stdin.read(), names=sorted(os.environ),
         files=os.listdir("/proc/self/fd"), mask=list(signal.pthread_sigmask(0, [])),
         children=signal.getsignal(signal.SIGCHLD), path=sys.path, argv=sys.argv)
    pandas.changed = True
    """
    (project.packages / "pandas.py").write_text(
        LIBRARY + "import random, tempfile\ntempfile.gettempdir()"
    )
    env = {"TMPDIR": str(project.directory)}
    first = project.warm(body, env={"FIRST": "1"})
    second = project.warm(body, env=env)
    cold = project.run(body, env={**env, "SIGNALBOX_PYTHON_WARM": "false"})
    assert (first["interpreter"], cold["interpreter"]) == (second["interpreter"], 0)
    assert first["random"] != second["random"]
    cold["names"].remove("SIGNALBOX_PYTHON_WARM")
    for fact in (
        "state",
        "seen",
        "temp",
        "leads",
        "input",
        "names",
        "files",
        "mask",
        "children",
        "path",
        "argv",
    ):
        assert second[fact] == cold[fact], fact
    assert "killed" not in project.log()


def test_tasks_without_libraries_share_an_interpreter_unless_its_start_reads_variables(project):
    project.write("plain.py", """\
    import json, os
    def main():
        with open(os.environ["NOTES"], "a") as file:
            print(json.dumps({"seed": hash("a"), "seen": os.getenv("SEEN")}), file=file)
    """)
    first, second = (project.run(python="plain:main") for _ in range(2))
    assert first["seed"] == second["seed"]
    hook = "import os\nos.environ['SEEN'] = os.getenv('STAGE', '')"
    (project.packages / "sitecustomize.py").write_text(hook)
    assert project.run(python="plain:main", env={"STAGE": "prod"})["seen"] == "prod"


def test_real_libraries_work_in_forks_and_have_their_own_seeds(project):
    body = """
    import numpy as np
    pandas.DataFrame(np.ones((300, 300)) @ np.ones((300, 300)), columns=map(str, range(300))).to_parquet("f")
    assert pandas.read_parquet("f").iloc[0, 0] == 300
    pandas.LOADED_BY = os.getpid() if os.environ["SIGNALBOX_RUN"] in open("/proc/self/environ").read() else 1
    note(numpy=np.random.random())
    """
    project.python = sys.executable
    first, second = project.warm(body), project.warm(body)
    assert (first["state"], second["state"]) == ("SUCCEEDED", "SUCCEEDED")
    assert first["numpy"] != second["numpy"]


def test_secrets_are_masked_and_never_reach_the_interpreter(project):
    secret = "warm-" + os.urandom(8).hex()
    subprocess.run(
        [LAUNCHER, "secret", "set", "warm", f"--server={project.server.address}"],
        input=secret.encode(),
        check=True,
    )
    body = "note(); print('one', os.environ['KEY']); print('two', file=sys.stderr)"
    pid = project.warm(body, secrets={"KEY": "warm"})["interpreter"]
    assert project.log().splitlines() == ["one ***", "two"]
    assert b"SIGNALBOX" not in Path(f"/proc/{pid}/environ").read_bytes()
    # Yama lets only root and ancestors read a process's memory.
    if os.getuid() == 0:
        with open(f"/proc/{pid}/mem", "rb", 0) as memory:
            for line in Path(f"/proc/{pid}/maps").read_text().splitlines():
                if line.split()[1].startswith("rw"):
                    start, end = (int(each, 16) for each in line.split()[0].split("-"))
                    assert secret.encode() not in os.pread(memory.fileno(), end - start, start)


@pytest.mark.parametrize(
    "ending",
    [
        "sys.exit(7)",
        "os._exit(3)",
        "1 / 0",
        "os.abort()",
        "os.kill(os.getpid(), 9)",
        "sys.exit('no')",
    ],
)
def test_an_attempt_ends_as_a_cold_one_does(project, ending):
    warm = project.warm("note(); " + ending)
    cold = project.run("note(); " + ending, env={"SIGNALBOX_PYTHON_WARM": "false"})
    assert warm["state"] == "FAILED"
    for fact in ("exitCode", "signal", "message"):
        assert warm.get(fact) == cold.get(fact)


def test_a_quick_exit_completes_files_and_handlers(project):
    body = """
    import atexit, ctypes, zipfile
    global archive
    archive = zipfile.ZipFile("a.zip", "w")
    archive.writestr("a", "b")
    pandas.file = open("text", "w")
    pandas.file.write("unflushed")
    atexit.register(print, "handler", end="")
    ctypes.CDLL(None).printf(b" and C")
    note()
    """
    project.warm(body)
    assert project.log().strip() == "handler and C"
    assert (project.directory / "text").read_text() == "unflushed"
    assert zipfile.ZipFile(project.directory / "a.zip").read("a") == b"b"
    project.warm("import threading; threading.Timer(0.05, note).start()")


@pytest.mark.parametrize(
    "holder",
    [
        "global cached; cached = functools.cache(lambda: file); cached()",
        "global Sink; Sink = type('Sink', (), {'file': file})",
        "global write; write = functools.partial(print, file=file)",
    ],
)
def test_what_a_callable_holds_is_finalized(project, holder):
    project.warm(
        f"import functools, gzip; file = gzip.open('a.gz', 'wt'); file.write('a')\n{holder}\nnote()"
    )
    assert gzip.decompress((project.directory / "a.gz").read_bytes()) == b"a"
    row = "type('Row', (), {'__del__': lambda _, write=os.write: write(1, b'finalized')})()"
    project.warm(f"import functools; file = {row}\n{holder}\nnote()")
    assert project.log().strip() == "finalized"


@pytest.mark.parametrize("how", ["cancel", "grace", "timeout"])
def test_a_stop_kills_the_whole_tree_but_not_the_interpreter(project, how):
    project.warm()
    keys = {"timeout": "3s"} if how == "timeout" else {"grace": "1s"} if how == "grace" else {}
    project.start(TREE, env={"LINGER": "600" if how == "grace" else "0"}, **keys)
    project.notes()
    if how != "timeout":
        project.call("POST", f"runs/{project.id}:cancel", {})
    result = project.finish()
    assert result["state"] == ("TIMED_OUT" if how == "timeout" else "CANCELLED")
    assert result["signal"] == (9 if how == "grace" else 15)
    assert "cleaning up" in project.log()
    assert [alive(result[each]) for each in ("pid", "child", "interpreter")] == [False, False, True]


def test_limits_apply_and_usage_is_measured(project):
    used = project.warm("note(); b = b'x' * (200 << 20)\nwhile time.process_time() < 0.3: pass")
    assert int(used["peakMemoryBytes"]) > 200 << 20
    assert float(used["cpuTime"][:-1]) >= 0.3
    hungry = "note(); b = b'x' * (400 << 20); time.sleep(600)"
    assert "MemoryError" in project.warm(hungry, limits={"memory": "300MiB"})["message"]
    busy = project.warm("note()\nwhile True: pass", limits={"cpu": "1s"})
    assert busy["signal"] == signal.SIGXCPU
    cold = project.run(hungry, resources={"memory": "100MiB"})
    assert not cold["interpreter"]
    assert "SB-EXEC-032" in cold["message"]


def test_namespaces_and_environments_have_their_own_interpreters(project):
    first = project.warm()["interpreter"]
    assert project.warm(namespace="other")["interpreter"] != first
    project.use_environment("other")
    assert project.warm()["interpreter"] != first


@pytest.mark.skipif(os.getuid() != 0, reason="only root can run tasks as other users")
def test_each_os_user_has_its_own_interpreter(server):
    with tempfile.TemporaryDirectory() as directory:
        project = Project(Path(directory), server)
        # Other users may be unable to run the tests' own Python.
        project.use_environment("system", "/usr/bin/python3")
        project.notes_file.touch()
        subprocess.run(["chmod", "-R", "a+rwX", directory], check=True)
        env = {"PATH": "/usr/bin:/bin", "SIGNALBOX_PYTHON_CACHE": ""}
        for uid in (61001, 61002):
            cli(
                "namespace", "policy", "set", "users", f"--user={uid}", f"--server={server.address}"
            )
            runs = [project.warm("note(uid=os.getuid())", namespace="users", env=env) for _ in "ab"]
            assert runs[0]["interpreter"] == runs[1]["interpreter"]
            assert runs[1]["uid"] == os.stat(f"/proc/{runs[1]['interpreter']}").st_uid == uid


@pytest.mark.parametrize(
    "name", ["OMP_NUM_THREADS", "TZ", "LD_LIBRARY_PATH", "PYTHONPATH", "PYTHONHASHSEED"]
)
def test_a_variable_that_changes_loading_starts_cold(project, name):
    assert not project.run(env={name: "1"})["interpreter"]


def test_code_that_prepares_a_library_starts_cold(project):
    project.write("lib/__init__.py", "from . import (\n  setup,\n)")
    project.write("lib/setup.py", "import os\nos.environ['OMP_NUM_THREADS'] = '1'")
    assert project.run("note(threads=pandas.THREADS)", header="import lib\n")["threads"] == "1"


def test_changed_code_and_modules_that_shadow_a_library_are_used(project):
    body = "import own; note(own=own.VALUE, version=pandas.VERSION)"
    for value in (1, 22):
        project.write("own.py", f"VALUE = {value}")
        assert project.warm(body)["own"] == value
    project.write("src/pandas/__init__.py", LIBRARY + "VERSION = 'own'")
    assert project.run(body)["version"] == "own"


def test_a_project_with_a_module_named_like_a_preloaded_one_starts_cold(project):
    project.write("resource.py", "")
    result = project.run()
    assert (result["state"], result["interpreter"]) == ("SUCCEEDED", 0)


def test_an_editable_project_is_found_in_the_attempts_directory(project):
    home = '__import__("os").environ.get("SIGNALBOX_PROJECT", "/nonexistent")'
    (project.packages / "_finder.py").write_text(f"PATH = {home} + '/a'")
    (project.packages / "a.pth").write_text(f"import sys, _finder; sys.path.append({home} + '/b')")
    body = "import _finder; note(paths=[_finder.PATH, '/p/b' in sys.path])"
    assert project.warm(body, env={"SIGNALBOX_PROJECT": "/p"})["paths"] == ["/p/a", True]


def test_a_rebuilt_or_evicted_environment_ends_its_interpreter(project):
    first = project.warm()["interpreter"]
    (project.packages / "pandas.py").unlink()
    (project.packages / "pandas.py").write_text(LIBRARY + "VERSION = 2")
    assert project.run("note(version=pandas.VERSION)")["version"] == 2
    wait_until("it exits", lambda: not alive(first))
    second = project.warm()["interpreter"]
    shutil.rmtree(project.directory / "venv")
    wait_until("it exits", lambda: not alive(second))


def test_a_dead_interpreter_loses_no_attempt(project):
    project.start("note()\nwhile not os.path.exists('go'): time.sleep(0.01)")
    first = project.notes()["interpreter"]
    assert first
    os.kill(first, signal.SIGKILL)
    project.write("go", "")
    assert project.finish()["state"] == "SUCCEEDED"
    assert project.warm()["interpreter"] != first


@pytest.mark.parametrize(
    "fault",
    [
        "if 'SIGNALBOX_RUN' not in os.environ: os._exit(1)",
        "os.register_at_fork(after_in_child=lambda: os._exit(1))",
        "import threading; threading.Thread(target=threading.Event().wait, daemon=True).start()",
    ],
)
def test_an_interpreter_that_cannot_fork_means_one_cold_start(project, fault):
    (project.packages / "pandas.py").write_text(LIBRARY + fault)
    result = project.run()
    assert (result["state"], result["interpreter"]) == ("SUCCEEDED", 0)


@pytest.mark.exhaustive
def test_stuck_and_idle_interpreters_end(tmp_path):
    with Server(tmp_path / "data", "--worker.warm-python=3s") as server:
        project = Project(tmp_path, server)
        # While this attempt runs, the supervisor leaves the namespace's interpreters alone.
        project.start("note(); time.sleep(600)")
        first = project.notes()
        stuck = first["interpreter"]
        assert stuck
        os.kill(stuck, signal.SIGSTOP)
        assert project.run()["state"] == "SUCCEEDED"
        wait_until("the stuck one is killed", lambda: not alive(stuck))
        idle = project.warm()["interpreter"]
        wait_until("the idle one exits", lambda: not alive(idle))
        os.kill(first["pid"], signal.SIGKILL)


@pytest.mark.exhaustive
def test_an_attempt_outlives_its_server_but_not_its_supervisor(tmp_path):
    with Server(tmp_path / "data") as server:
        project = Project(tmp_path, server)
        project.start(TREE)
        notes = project.notes()
        interpreter = notes["interpreter"]
        assert interpreter
        supervisor = Path(f"/proc/{interpreter}/stat").read_text().rpartition(") ")[2].split()[1]
        os.kill(int(supervisor), signal.SIGKILL)
        assert project.finish()["state"] == "LOST"
        assert not alive(notes["pid"])
        assert not alive(notes["child"])
        wait_until("the interpreter exits", lambda: not alive(interpreter))

        project.start("note()\nwhile not os.path.exists('go'): time.sleep(0.01)\nprint('done')")
        assert project.notes()["interpreter"]
        server.kill()
        server.start()
        project.write("go", "")
        assert (project.finish()["state"], project.log()) == ("SUCCEEDED", "done\n")

        server.kill()
        server.arguments = ["--worker.warm-python=0s"]
        server.start()
        assert not project.run()["interpreter"]


def test_the_debugger_starts_in_the_tasks_frame(project):
    project.start("note(); days = 'x'; json.loads(days)")
    project.finish()
    result = subprocess.run(
        [LAUNCHER, "debug", project.id, "a", "--pdb", f"--server={project.server.address}"],
        cwd=project.directory,
        input="p days * 2\nq\n",
        capture_output=True,
        text=True,
        check=False,
    )
    assert "'xx'" in result.stdout, result.stdout + result.stderr
