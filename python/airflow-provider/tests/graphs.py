"""Task graphs in Airflow's terms, for test_trigger_rules.py."""

import itertools
import random
from dataclasses import dataclass

SUCCESS, FAILED, SKIPPED, UPSTREAM_FAILED = STATES = (
    "success",
    "failed",
    "skipped",
    "upstream_failed",
)
TEARDOWN = "all_done_setup_success"


@dataclass(frozen=True)
class Task:
    name: str
    needs: tuple[str, ...] = ()
    rule: str = "all_success"
    outcome: str = SUCCESS
    """How the task ends if it runs."""
    items: tuple[str, ...] | None = None
    """Makes the task a loop. Each item is OUTCOME-INDEX."""
    source: str | None = None
    """The dependency whose output has the items. Without it, they are a plain list."""
    output: tuple[str, ...] | None = None
    setups: tuple[str, ...] = ()
    """The dependencies that the task tears down."""
    indirect_setup: str | None = None
    """The set-up of the task's group, if it is not among the dependencies."""


# Every graph starts with these tasks, which are named after their final states.
CONSTANTS = (
    Task(SUCCESS),
    Task(FAILED, outcome=FAILED),
    Task(SKIPPED, outcome=SKIPPED),
    Task(UPSTREAM_FAILED, (FAILED,)),
)


def truth_table(rules):
    """Each rule after each combination of states, and teardowns of each combination of set-ups."""
    tasks = [*CONSTANTS, Task("setup-upstream_failed", (FAILED,))]
    tasks += [Task(f"setup-{state}", outcome=state) for state in (SUCCESS, FAILED, SKIPPED)]
    for size in range(1, len(STATES) + 1):
        for states in itertools.combinations(STATES, size):
            tasks += [Task(table_entry(rule, states), states, rule) for rule in rules]
            setups = tuple(f"setup-{state}" for state in states)
            name = table_entry(TEARDOWN, states)
            tasks.append(Task(name, (*setups, FAILED), TEARDOWN, setups=setups))
    return tasks


def table_entry(rule, states):
    return "-".join([rule, *sorted(states)])


def random_graph(seed, rules):
    """Each rule twice, on a task, a loop or the set-up of a group. Dependencies come first."""
    rng = random.Random(seed)
    tasks = list(CONSTANTS)
    candidates = list(STATES)

    def outcome():
        return rng.choices([SUCCESS, FAILED, SKIPPED], [4, 1, 1])[0]

    def items(least):
        return tuple(f"{outcome()}-{index}" for index in range(rng.randint(least, 3)))

    for number, rule in enumerate(rng.sample(rules * 2, len(rules) * 2)):
        name = f"t{number}"
        needs = tuple(rng.sample(candidates[-8:], rng.randint(1, 3)))
        kind = rng.choices(["task", "plain list", "run-time list", "group"], [5, 2, 2, 1])[0]
        if kind == "plain list":
            tasks.append(Task(name, needs, rule, items=items(1)))
        elif kind == "run-time list" and not starts_early(rule):
            source = Task(f"{name}-list", outcome=outcome(), output=items(0))
            needs = (*needs[1:], source.name)
            tasks += [source, Task(name, needs, rule, items=source.output, source=source.name)]
        elif kind == "group":
            setup, first, last = f"{name}-setup", f"{name}-first", f"{name}-last"
            tasks += [
                Task(setup, needs, rule, outcome()),
                # Airflow allows only all_success directly after a set-up.
                Task(first, (setup,), outcome=outcome()),
                Task(last, (first,), rng.choice(rules), outcome(), indirect_setup=setup),
                Task(name, (setup, first, last), TEARDOWN, outcome(), setups=(setup,)),
            ]
            candidates.append(last)
        else:
            tasks.append(Task(name, needs, rule, outcome()))
        candidates.append(name)
    return tasks


def starts_early(rule):
    """A loop with such a rule would race with the task that produces its list."""
    return rule == "always" or rule.startswith("one_")
