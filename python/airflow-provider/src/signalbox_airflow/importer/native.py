"""Translates operators to native tasks, which are Signalbox tasks that run without Airflow."""

import ast
import os
import re
import shlex
from dataclasses import dataclass
from typing import Any

from signalbox_airflow import _imported
from signalbox_airflow._airflow import V2, BaseOperator
from signalbox_airflow.importer import arguments, placeholders, services, values
from signalbox_airflow.importer.code import Code
from signalbox_airflow.importer.loaded import LoadedFile
from signalbox_airflow.importer.model import Job, Keys, NeedsAirflow, Options
from signalbox_airflow.importer.templates import REFERENCE, Templates

_HOOKS = (
    *(f"on_{event}_callback" for event in ("execute", "success", "failure", "retry", "skipped")),
    *("_pre_execute_hook", "_post_execute_hook", "retry_policy"),
)
_CALLED_AFTERWARDS = ("on_success_callback", "on_failure_callback", "email_on_failure")
# Without the subshell, a killed command's last log line would be Bash's message about `tail`.
_BASH = """\
# Runs the command $0 as BashOperator does, and keeps its last line as the XCom value.
set -o pipefail
line=$PWD/${{XCOM:-{xcom}/line}} PATH={bin}:$PATH
mkdir -p "${{line%/*}}" && cd "${{1:-$(mktemp -d -p .)}}" || exit 1
{{ (bash -c "$0"; exit) 2>&1 | tee /dev/fd/3 | tail -n 1 >"$line"; }} 3> >(cat) || {{ s=$?; rm "$line"; exit $s; }}
[ -s "$line" ] || echo >"$line"
for s in $SIGNALBOX_AIRFLOW_SECRETS $SIGNALBOX_AIRFLOW_TASK_SECRETS; do [[ $(<"$line") != *"${{!s}}"* ]] || exit 0; done
LC_ALL=C sed -nE 's/ +$//; s/^[ -~]{{0,200}}$/return_value=&/p' "$line" >>"$SIGNALBOX_VALUES"
"""


class BashWrapper(str):
    """Marks the Bash wrapper script, so that writing.py emits it once, as a YAML anchor."""


def kind(task: Any) -> str:
    """The operator's class name, or "" for a user's own class, whose behavior is unknown."""
    cls = _imported.operator_class(task)
    is_own = cls.__module__.startswith(
        ("airflow.providers.", "airflow.operators.", "airflow.sensors.")
    )
    return cls.__name__.replace("DummyOperator", "EmptyOperator") if is_own else ""


def hooks(task: Any) -> list[str]:
    """The names of the task's callbacks, hooks and e-mail settings that can take effect."""
    found = [name.strip("_") for name in _HOOKS if getattr(task, name, None)]
    for event in ("failure", "retry"):
        if arguments.value(task, "email") and arguments.value(task, f"email_on_{event}", True):
            found.append(f"email_on_{event}")
    return [each for each in found if task.retries or "retry" not in each]


@dataclass(frozen=True)
class Native:
    task: Any
    job: Job
    options: Options
    xcom_is_read: bool
    loaded: LoadedFile
    code: Code
    templates: Templates
    has_placeholders: bool
    """Whether templates replace the variables read at load time; see placeholders.py."""

    def keys(self) -> Keys | None:
        """The native task's keys, or None for other operator types. May raise NeedsAirflow."""
        task = self.task
        translate = {
            "EmptyOperator": self._empty,
            "ExternalTaskMarker": self._empty,
            "BashOperator": self._bash,
            "DockerOperator": self._docker,
            "KubernetesPodOperator": self._pod,
        }.get(kind(task)) or services.translator(kind(task), self)
        if translate is None:
            return None
        if any(
            e.get_closest_mapped_task_group() for e in (task, *task.upstream_list)
        ) or _imported.is_mapped(task):
            raise NeedsAirflow("it is mapped, or follows a mapped group")
        if V2 and (task.inlets or task.outlets):
            raise NeedsAirflow("Airflow 2 passes inlets and outlets to later tasks in XCom")
        try:
            task.dag.params.validate()
        except Exception:  # noqa: BLE001
            raise NeedsAirflow("its DAG has a required param, which Airflow checks") from None
        keys = translate()
        keys["strict-references"] = bool(REFERENCE.search(str(keys))) or None
        return keys if "wait-for" in keys else {"artifacts-from": []} | keys

    def _empty(self) -> Keys:
        if any("failure" not in each and "retry" not in each for each in hooks(self.task)):
            raise NeedsAirflow("it has callbacks")
        return {"command": ["true"]}

    def _bash(self) -> Keys:
        task = self.task
        self.require("bash_command env append_env cwd skip_on_exit_code")
        command = self.text(task.bash_command)
        if "AIRFLOW" in command:
            raise NeedsAirflow("it reads Airflow's environment variables")
        directory = shlex.quote(os.path.dirname(self.options.python) or "/usr/bin")
        wrapper = BashWrapper(_BASH.format(xcom=_imported.XCOM_DIRECTORY, bin=directory))
        cwd = [self.text(task.cwd)] if task.cwd else []
        keys: Keys = {"command": ["bash", "-c", wrapper, command, *cwd], "env": self._env(task.env)}
        # Give the wrapper the secrets' variable names, so it can keep their values out of outputs.
        if own := [key for key, text in keys["env"].items() if text.startswith("${secrets.")]:
            keys["env"]["SIGNALBOX_AIRFLOW_TASK_SECRETS"] = " ".join(own)
        if task.env is None or task.append_env:
            keys["env"] = {"<<": self.job.environment} | keys["env"]
            keys["secrets"] = self.job.secrets
        if task.do_xcom_push and task.downstream_task_ids:
            path = _imported.xcom_path(task.dag_id, task.task_id) + "/line"
            keys["artifacts"] = keys["env"]["XCOM"] = path
        return keys | self._exit_codes()

    def _docker(self) -> Keys:
        task = self.task
        self.require(
            "image command entrypoint environment working_dir user network_mode mounts mem_limit"
            " force_pull skip_on_exit_code auto_remove api_version mount_tmp_dir docker_url"
            " container_name tty xcom_all private_environment"
        )
        # private_environment must stay out of the job file, so each value must be a reference.
        private = task._private_environment
        if private and not (
            self.has_placeholders
            and all(placeholders.TEMPLATE.fullmatch(str(each)) for each in private.values())
        ):
            raise NeedsAirflow("its private_environment has a value that is not a variable")
        if any(not url.startswith("unix://") for url in _listed(task.docker_url)):
            raise NeedsAirflow("it has a remote docker_url")
        if any(mount["Type"] not in ("bind", "volume") for mount in task.mounts):
            raise NeedsAirflow("it has a mount that is neither a directory nor a volume")
        container = {
            "entrypoint": [self.constant(each) for each in _words(task.entrypoint)],
            "pull": "always" if task.force_pull else None,
            "user": None if task.user is None else str(task.user),
            "network": task.network_mode,
            "mounts": [
                self.constant(f"{m['Source']}:{m['Target']}" + ":ro" * bool(m.get("ReadOnly")))
                for m in task.mounts
            ],
            "memory": re.sub(r"([KMG])B?$", r"\1iB", str(task.mem_limit or "").upper()),
        }
        keys = self._container(container, _words(task.command), task.environment)
        if task.mount_tmp_dir:
            # Airflow mounts an empty temporary directory. The container's own /tmp replaces it.
            if task.tmp_dir in str([keys, task.working_dir]):
                raise NeedsAirflow(f"it uses the directory {task.tmp_dir}")
            keys["env"]["AIRFLOW_TMP_DIR"] = "/tmp"
        keys["env"] |= self._env(private)
        if task.container_name or task.tty:
            self.job.note(task.task_id, "its container gets a generated name, and no terminal")
        return keys | {"workdir": task.working_dir, "runs-on": "docker"}

    def _pod(self) -> Keys:
        task = self.task
        self.require(
            "image cmds arguments env_vars image_pull_policy container_resources skip_on_exit_code"
            " name random_name_suffix namespace in_cluster get_logs on_finish_action deferrable"
            " is_delete_operator_pod startup_timeout_seconds log_events_on_failure"
        )
        env = task.env_vars
        if not isinstance(env, dict):
            if isinstance(env, str) or any(getattr(each, "value", None) is None for each in env):
                raise NeedsAirflow("its env_vars are not plain values")
            env = {each.name: each.value for each in env}
        resources = task.container_resources
        limits = (resources.limits or {}) if resources else {}
        if set(limits) - {"cpu", "memory"} or (
            resources and resources.requests not in (None, limits)
        ):
            raise NeedsAirflow("it has resources other than CPU and memory limits")
        cpu = self.constant(str(limits.get("cpu", 0)))
        if not isinstance(task.cmds, list) or not isinstance(task.arguments, list):
            raise NeedsAirflow("its command is computed")
        # A task needs a command, so only the first word of `cmds` becomes the entry point.
        words = [*task.cmds, *task.arguments]
        if task.cmds and len(words) == 1:
            raise NeedsAirflow("it has a command without arguments")
        container = {
            "entrypoint": [self.constant(each) for each in task.cmds[:1]],
            "pull": {"Always": "always", "Never": "never"}.get(task.image_pull_policy),
            "memory": re.sub(r"([KMGT]i?)$", r"\1B", self.constant(str(limits.get("memory", "")))),
            "cpus": int(cpu[:-1]) / 1000 if cpu.endswith("m") else float(cpu),
        }
        return self._container(container, words[bool(task.cmds) :], env) | {"runs-on": "kubernetes"}

    def _container(self, container: Keys, command: list[str], env: Any) -> Keys:
        self.require_unread_xcom()
        if not command:
            raise NeedsAirflow("it runs its image's default command")
        image = self.constant(self.task.image)
        return {
            "container": {"image": image} | {key: v for key, v in container.items() if v},
            "command": [self.text(each) for each in command],
            "env": self._env(env),
        } | self._exit_codes()

    def _exit_codes(self) -> Keys:
        codes = sorted(self.task.skip_on_exit_code or ())
        if 0 in codes:
            raise NeedsAirflow("it is skipped on exit code 0")
        return {"exit-codes": {"skip": codes}} if codes else {}

    def require_unread_xcom(self) -> None:
        if self.task.do_xcom_push and self.xcom_is_read:
            raise NeedsAirflow("a later task may read its XCom")

    def require(self, translated: str) -> None:
        """Raises NeedsAirflow unless `translated` and BaseOperator cover all given arguments."""
        common = vars(BaseOperator.__init__)["_BaseOperatorMeta__param_names"]
        given = {key for key, v in self.task._BaseOperator__init_kwargs.items() if v is not None}
        inside = [each for each in hooks(self.task) if each not in _CALLED_AFTERWARDS]
        if others := sorted(given - set(common) - set(translated.split())) + inside:
            raise NeedsAirflow("it has " + ", ".join(others))
        if hooks(self.task) and self.code.mentions("xcom_pull"):
            raise NeedsAirflow("its callback may read its XCom")
        # Sort connections last: for the other kinds, reloading with placeholders may help.
        for kind, name in sorted(values.defined(self.loaded.lookups), reverse=True):
            is_replaced = kind == "variable" or (kind != "connection" and not self.options.synced)
            if is_replaced and self.has_placeholders:
                continue
            # A git sync reimports when a non-secret variable changes, so its value may be inlined.
            is_followed = (
                self.options.synced and kind != "connection" and not self.options.may_change(name)
            )
            if not is_followed or values.is_secret(kind, name, None, self.options):
                self.job.needs_placeholders |= is_replaced
                raise NeedsAirflow(f"its file reads the {kind} {name} while it loads")
            self.job.references_variables = True

    def _env(self, env: Any) -> Keys:
        if not isinstance(env or {}, dict):
            raise NeedsAirflow("its environment is computed")
        return {key: self._variable(key, value) for key, value in (env or {}).items()}

    def _variable(self, key: str, value: Any) -> str:
        if isinstance(value, str) and (secret := self.templates.secret(value)):
            return secret
        text = self.text(str(value) if isinstance(value, int) else value)
        if values.is_sensitive(key) and not REFERENCE.fullmatch(text):
            raise NeedsAirflow("its environment may have a secret")
        return text

    def constant(self, value: Any) -> str:
        if (text := self.text(value)) != value:
            raise NeedsAirflow("it has a template in an argument that must be constant")
        return text

    def text(self, value: Any) -> str:
        """Renders a Jinja template to text with Signalbox `${...}` references."""
        if not isinstance(value, str):
            raise NeedsAirflow("an argument is computed at run time")
        if self.loaded.may_vary(self.task, value):
            raise NeedsAirflow("an argument may differ each time that its file loads")
        if str(self.options.dags) in value or self.code.paths - {self.options.project}:
            raise NeedsAirflow("it names a path in the project")
        if any(
            len(v) > 5 and v in value and values.is_sensitive(k, v) for k, v in os.environ.items()
        ):
            raise NeedsAirflow("it has a secret from the environment")
        known = set(self.templates.params)
        text = self.templates.render(value)
        constants = (
            self.task.params[each]
            for each in self.templates.params - known
            if each not in self.task.dag.params
            or self.loaded.literals.may_override(self.task, each)
        )
        if any(self.loaded.may_vary(self.task, str(each)) for each in constants):
            raise NeedsAirflow("its params may differ each time that its file loads")
        return text


def _listed(value: Any) -> list[str]:
    return [value] if isinstance(value, str) else list(value or ())


def _words(command: Any) -> list[str]:
    if not isinstance(command, str | list | None):
        raise NeedsAirflow("its command is computed")
    if not isinstance(command, str):
        return command or []
    if command.strip().startswith("["):
        return list(ast.literal_eval(command.strip()))
    return shlex.split(re.sub(r"\{\{.*?\}\}", lambda found: found[0].replace(" ", ""), command))
