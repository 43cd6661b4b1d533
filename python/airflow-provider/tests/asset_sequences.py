"""Seeded triggers, and sequences of steps that both Airflow and Signalbox can follow."""

import os
import random
from typing import NamedTuple

SEED = int(os.environ.get("SIGNALBOX_TEST_SEED") or 0)
# The first sequences ignore SEED, because they are known to reach every case.
FIXED_SEEDS = 3
DATASETS = "abcd"
Condition = str | dict[str, list["Condition"]]


class Consumer(NamedTuple):
    condition: Condition
    runs_max: int = 1
    scheduled: bool = False


class Step(NamedTuple):
    """`update` a dataset, `succeed` or `fail` a consumer's oldest live run, or `tick`."""

    action: str
    target: str = ""


def consumers(seed: int) -> dict[str, Consumer]:
    rng = random.Random(seed if seed < FIXED_SEEDS else SEED + seed)
    a, b, c, d = (f"{name}{seed}" for name in rng.sample(DATASETS, len(DATASETS)))
    by_name = {
        "one": Consumer({"all": [a]}),
        "and": Consumer({"all": [a, b, c]}),
        "or": Consumer({"any": [b, c]}),
        "or-parallel": Consumer({"any": [a, d]}, runs_max=2),
        "and-of-or": Consumer({"all": [a, {"any": [b, c]}]}, rng.randint(1, 2)),
        "or-of-and": Consumer({"any": [d, {"all": [a, b]}]}, rng.randint(1, 2)),
        "deep": Consumer({"any": [{"all": [a, b]}, {"all": [c, {"any": [a, d]}]}]}),
        "time-or-and": Consumer({"all": [b, c, d]}, scheduled=True),
        "time-or-or": Consumer({"any": [a, c]}, scheduled=True),
    }
    return {f"{name}{seed}": consumer for name, consumer in by_name.items()}


def steps(seed: int) -> list[Step]:
    rng = random.Random(seed if seed < FIXED_SEEDS else SEED + seed)
    jobs = consumers(seed)
    result = []
    for _ in range(3):
        for _ in range(10):
            result.append(Step("update", f"{rng.choice(DATASETS)}{seed}"))
            ending = rng.sample(list(jobs), rng.randint(0, 4))
            result += [Step(rng.choice(["succeed", "fail"]), name) for name in ending]
        # Airflow would delay the scheduled run behind a live run, and behind its successor.
        result += [Step("succeed", name) for name in jobs if jobs[name].scheduled] * 2
        result.append(Step("tick"))
    return result
