"""Generated programs and the recipes, while their processes, workers and leaders are killed."""

import http.server
import json
import random
import subprocess
import sys
import textwrap
import threading

import pytest
from step_projects import STEPS, Project

from signalbox_testing import ROOT, wait_until

STATEMENTS = [
    "n = add(n, {k}) % 97",
    "for each in range({k}): n += add(1, 1)",
    "while n % 4: n = add(n, 1)",
    "try: n += len(check(n)['set'])\nexcept ValueError as error: n += len(str(error))",
    "n = outer(n % 5) + n",
    "with ThreadPoolExecutor(3) as pool: n += sum(pool.map(add, [1, 1, 2, n], [{k}] * 4))",
    "n += sum(add.map(range({k}), n).result())",
    "n += sum(asyncio.run(gather(n))) % 11",
]


def generate(project, seed, interruptions, retries):
    """Writes a program, and returns what plain Python prints and which steps it calls."""
    rng = random.Random(seed)
    lines = [each.format(k=rng.randint(1, 4)) for each in STATEMENTS + rng.choices(STATEMENTS, k=6)]
    rng.shuffle(lines)
    places = sorted(rng.sample(range(1, len(lines)), len(interruptions)))
    for place, line in reversed(list(zip(places, interruptions, strict=True))):
        lines.insert(place, line)
    body = textwrap.indent("\n".join([f"n = {seed}", *lines, "print('result', n)"]), "    ")
    project.write(f"{STEPS}\n@flow(retries={{'count': {retries}, 'delay': '0s'}})\ndef main():\n{body}\n")
    plain = subprocess.run(
        [sys.executable, "-c", "import flows; flows.main()"],
        cwd=project.directory, capture_output=True, text=True, check=True,
    )
    calls = project.witness()
    for each in [project.directory / "witness", *project.directory.glob("at-*")]:
        each.unlink()
    return plain.stdout, calls


@pytest.mark.parametrize("seed", [1, *(pytest.param(n, marks=pytest.mark.exhaustive) for n in range(2, 10))])
def test_a_killed_program_gives_the_result_of_plain_python_and_repeats_no_step(tmp_path, server, seed):
    project = Project(tmp_path, {"SIGNALBOX_SERVER": server.address})
    result, calls = generate(project, seed, [f"crash('crash{n}')" for n in range(3)], retries=1)

    project.cli("run", "flows.py", code=1)
    output = project.cli("retry", "main", "--failed")

    assert result in output
    assert "warning" not in output
    assert project.witness() == calls


def attempts(project, run):
    return json.loads(project.cli("status", run, "--json"))["tasks"][0]["attempts"]


def host_of(project, cluster, run):
    worker = attempts(project, run)[-1]["worker"]
    [host] = (each for each in cluster.servers if cluster.get(each, "/v1/server")["node"] in worker)
    return host


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", (10, 11))
def test_a_program_survives_the_loss_of_its_process_its_worker_and_the_leader(tmp_path, cluster, seed):
    project = Project(tmp_path, cluster.env)
    faults = random.Random(seed).sample(["process", "machine", "server", "leader"], 4)
    lines = [f"{'crash' if each == 'process' else 'pause'}('{each}')" for each in faults]
    result, calls = generate(project, seed, lines, retries=3)

    run = project.submit("flows.py")
    for fault in (each for each in faults if each != "process"):
        wait_until(f"the program is at {fault}", (tmp_path / f"at-{fault}").exists)
        victim = cluster.leader() if fault == "leader" else host_of(project, cluster, run)
        (victim.close if fault == "machine" else victim.kill)()
        # The next steps store their results during the election, or while their server is down.
        (tmp_path / f"after-{fault}").touch()
        if fault == "machine":
            wait_until("the attempt is lost", lambda: "LOST" in [x["state"] for x in attempts(project, run)])
        victim.start()
    output = project.cli("fetch", run, "--follow")

    assert result in output
    assert "warning" not in output
    assert project.witness() == calls


class Service(http.server.ThreadingHTTPServer):
    """An API that takes rows and runs jobs. It holds the 50th batch, and the job, until `go`."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.batches, self.jobs, self.polls, self.go = [], 0, 0, threading.Event()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_):
        """A killed task closes its connection."""


class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, text):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        if self.path == "/rows.csv":
            return self.reply("id\n" + "".join(f"{n}\n" for n in range(100_000)))
        self.server.polls += 1
        return self.reply("succeeded" if self.server.go.is_set() else "running")

    def do_POST(self):
        if self.path == "/jobs":
            self.server.jobs += 1
            return self.reply("job-1")
        rows = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.batches.append((self.headers["Idempotency-Key"], rows))
        if len(self.server.batches) == 50:
            self.server.go.wait()
        return self.reply("")

    def log_message(self, *_):
        pass


@pytest.mark.exhaustive
def test_the_recipes_survive_the_loss_of_their_machine_and_of_the_leader(tmp_path, cluster):
    project, service = Project(tmp_path, cluster.env), Service()
    recipes, api = ROOT / "examples/recipes", service.url
    try:
        for recipe, params, is_reached in [
            ("remote-job.yaml", [f"api={api}"], lambda: service.polls),
            ("send-rows/send_rows.py", [f"url={api}/rows", f"source={api}/rows.csv"], lambda: len(service.batches) == 50),
        ]:
            service.go.clear()
            run = project.submit(recipes / recipe, *(f"--param={each}" for each in params))
            wait_until("the task is half done", is_reached)
            cluster.leader().kill()
            for server in cluster.servers:
                if not server.running:
                    server.start()
            lost = host_of(project, cluster, run)
            lost.close()
            service.go.set()
            project.cli("fetch", run, "--follow")
            assert [each["state"] for each in attempts(project, run)] == ["LOST", "SUCCEEDED"]
            lost.start()
    finally:
        service.go.set()
        service.shutdown()

    assert service.jobs == 1
    # Only the batch that was in flight is sent again, with the same key.
    assert len(service.batches) == 101
    rows = [row["id"] for batch in dict(service.batches).values() for row in batch]
    assert rows == [str(n) for n in range(100_000)]
