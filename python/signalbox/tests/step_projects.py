"""A project whose steps note each of their calls in a witness file."""

import collections
import json
import os
import subprocess
import textwrap

from signalbox_testing import LAUNCHER

HEADER = """\
import asyncio, os, pathlib, time
from concurrent.futures import ThreadPoolExecutor
from signalbox import checkpoint, flow, step, task

HERE = pathlib.Path({directory!r})

def note(text):
    with open(HERE / "witness", "a") as file:
        file.write(text + "\\n")

def crash(place):
    # Kills the process the first time that a task gets here.
    if task.in_task() and not (HERE / place).exists():
        (HERE / place).touch()
        os.kill(os.getpid(), 9)

def pause(place):
    # Waits until the test has injected a fault.
    (HERE / f"at-{{place}}").touch()
    while task.in_task() and not (HERE / f"after-{{place}}").exists():
        time.sleep(0.01)
"""

STEPS = """
@step
def add(a, b):
    note(f"add {a} {b}")
    return a + b

@step
def check(n):
    if n % 3 == 0:
        raise ValueError(f"{n} is a multiple of three")
    note(f"check {n}")
    return {"n": n, "set": {str(n), "x"}}

@step
def outer(n):
    return add(n, 1) * add(n, 1)

@step
async def later(n):
    await asyncio.sleep(0)
    note(f"later {n}")
    return -n

async def gather(n):
    return await asyncio.gather(*(later(n + each % 2) for each in range(3)))
"""


class Project:
    def __init__(self, directory, env):
        self.directory = directory
        self.env = os.environ | env

    def write(self, text):
        header = HEADER.format(directory=str(self.directory))
        (self.directory / "flows.py").write_text(header + textwrap.dedent(text))

    def cli(self, *words, code=0, stderr=True):
        ended = subprocess.run(
            [LAUNCHER, *words], cwd=self.directory, env=self.env, capture_output=True, text=True, check=False
        )
        assert ended.returncode == code, ended.stdout + ended.stderr
        return ended.stdout + ended.stderr * stderr

    def submit(self, *words):
        return json.loads(self.cli("submit", "--json", *words, stderr=False))["id"]

    def witness(self):
        file = self.directory / "witness"
        return collections.Counter(file.read_text().splitlines() if file.exists() else [])
