"""Answers the requests that Airflow 3's task runner sends to its supervisor."""

import os
import socket
import threading
from typing import Any

import msgspec
from airflow.sdk import Connection
from airflow.sdk.exceptions import ErrorType
from airflow.sdk.execution_time import comms
from pydantic import TypeAdapter

from signalbox_airflow import _lookup
from signalbox_airflow._imported import Lookups, Refused, Unsupported
from signalbox_airflow.shim import assets, dag_run, history, states
from signalbox_airflow.shim.checkpoint import CheckpointError
from signalbox_airflow.shim.task_store import TaskStore
from signalbox_airflow.shim.xcom import XComStore

# These messages need no answer: they repeat the runner's result, or are only for Airflow's UI.
_IGNORED = {
    *("SucceedTask", "TaskState", "RetryTask", "DeferTask", "RescheduleTask", "AwaitInputTask"),
    *("SkipDownstreamTasks", "SetRenderedFields", "SetRenderedMapIndex", "MaskSecret"),
    "CreateHITLDetailPayload",
}


def connection_result(conn_id: str, text: str | None) -> Any:
    """The response for a connection that is given as JSON or as a URI."""
    if text is None:
        return comms.ErrorResponse(error=ErrorType.CONNECTION_NOT_FOUND)
    parse: Any = Connection.from_json if text.lstrip().startswith("{") else Connection.from_uri
    connection = parse(text, conn_id=conn_id)
    names = ("conn_id", "host", "schema", "login", "password", "port", "extra")
    fields = {name: getattr(connection, name) for name in names}
    return comms.ConnectionResult(conn_type=connection.conn_type or "generic", **fields)


def variable_result(key: str, value: str | None) -> Any:
    if value is None:
        return comms.ErrorResponse(error=ErrorType.VARIABLE_NOT_FOUND)
    return comms.VariableResult(key=key, value=value)


def asset_events(events: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [{key: each[key] for key in each.keys() - {"interval"}} for each in events]


def _inlet_events(dag: Any, request: Any) -> Any:
    def matches(event: dict[str, Any]) -> bool:
        if isinstance(request, comms.GetAssetEventByAssetAlias):
            return {"name": request.alias_name} in event["source_aliases"]
        return bool(request.name == event["asset"]["name"] or request.uri == event["asset"]["uri"])

    events = [
        event | {"id": number, "created_dagruns": [], "asset": event["asset"] | {"group": "asset"}}
        for number, event in enumerate(filter(matches, asset_events(assets.triggering_events(dag))))
    ]
    if not events or request.after or request.before:
        raise Unsupported("inlet_events has only the events that have started the run.")
    print("inlet_events has only the events that have started this run, and no earlier ones.")
    ordered = events if request.ascending else events[::-1]
    return comms.AssetEventsResult.model_validate({"asset_events": ordered[: request.limit]})


def _previous_success(current: dag_run.Run) -> Any:
    history.check_query(current)
    limit = current.logical_date or current.run_after
    successes = [each for each in history.other_runs(current) if each.state == "success"]
    for each in reversed(successes):
        if (each.run.logical_date or each.run.run_after) < limit:
            return comms.PrevSuccessfulDagRunResult(
                data_interval_start=each.run.interval[0],
                data_interval_end=each.run.interval[1],
                start_date=each.start_date,
                end_date=each.end_date,
            )
    return comms.PrevSuccessfulDagRunResult()


class Supervisor:
    """Stands in for Airflow's supervisor. Its attributes are set once the DAG is loaded."""

    xcoms: XComStore
    instance: Any
    run: dag_run.Run
    first_start: Any

    def __init__(self, lookups: Lookups) -> None:
        self._lookups = lookups
        self.store = TaskStore()

    async def asend(self, msg: Any) -> Any:
        return self.send(msg)

    def send(self, msg: Any) -> Any:
        if msg.type in _IGNORED:
            return None
        if "XCom" in msg.type:
            return self._xcom(msg)
        if "TaskStateStore" in msg.type:
            return self.store.answer(msg)
        match msg:
            case comms.GetConnection(conn_id=key):
                return connection_result(key, self._lookups.connection(key))
            case comms.GetVariable(key=key):
                return variable_result(key, self._lookups.variable(key))
            case comms.PutVariable() | comms.DeleteVariable():
                self._lookups.set_variable(msg.key, getattr(msg, "value", None))
                return comms.OKResponse(ok=True)
            case comms.GetPrevSuccessfulDagRun() if history.has_runs():
                return _previous_success(self.run)
            case comms.ValidateInletsAndOutlets():
                return comms.InactiveAssetsResult(inactive_assets=[])
            case comms.GetAssetsByAlias():
                # Only the asset state store sends this, and any use of that store fails later.
                return comms.AssetsByAliasResult(assets=[])
            case comms.GetAssetByName() | comms.GetAssetByUri():
                field = "name" if isinstance(msg, comms.GetAssetByName) else "uri"
                asset = assets.find(self.xcoms.task.dag, field, getattr(msg, field))
                return comms.AssetResult(**asset)
            case comms.GetAssetEventByAsset() | comms.GetAssetEventByAssetAlias():
                return _inlet_events(self.xcoms.task.dag, msg)
            case comms.GetTaskRescheduleStartDate():
                return comms.TaskRescheduleStartDate(start_date=self.first_start)
            case comms.GetTICount(task_ids=[task_id], run_ids=[run_id], states=None):
                self._require_this_run(msg.dag_id, run_id)
                return comms.TICount(count=self.xcoms.count(self.xcoms.task.dag.get_task(task_id)))
            case comms.GetTaskStates(run_ids=[run_id], task_group_id=None) if (
                _lookup.is_available()
            ):
                self._require_this_run(msg.dag_id, run_id)
                return comms.TaskStatesResult(task_states={run_id: self._states(msg)})
        raise Unsupported(f"The request {msg.type} needs Airflow's database.")

    def _states(self, msg: Any) -> dict[str, str | None]:
        return {
            task_id if index < 0 else f"{task_id}_{index}": each.state
            for task_id, instances in states.current(self.xcoms.task.dag).items()
            for index, each in instances.items()
            if task_id in (msg.task_ids or [task_id]) and msg.map_index in (None, index)
        }

    def _require_this_run(self, dag_id: str, run_id: str | None) -> None:
        if (dag_id, run_id) != (self.instance.dag_id, self.instance.run_id):
            raise Unsupported("The XCom values and tasks of other runs are not available.")

    def _xcom(self, msg: Any) -> Any:
        prior = getattr(msg, "include_prior_dates", False)
        is_own = prior and history.has_xcom() and msg.task_id == self.instance.task_id
        self._require_this_run(msg.dag_id, None if prior and not is_own else msg.run_id)
        if isinstance(msg, comms.SetXCom | comms.DeleteXCom):
            if msg.task_id != self.instance.task_id:
                raise Unsupported("A task can change only its own XCom values.")
            self.xcoms.own.pop(msg.key, None)
            if isinstance(msg, comms.SetXCom):
                self.xcoms.own[msg.key] = msg.value
            return None
        index = -1 if getattr(msg, "map_index", None) is None else msg.map_index
        self.xcoms.check_indexes(msg.task_id, index if isinstance(msg, comms.GetXCom) else None)
        by_index = self.xcoms.values(msg.task_id, msg.key)
        values = list(by_index.values())
        if is_own:
            history.check_xcom_query(self.run, msg.key)
            earlier = [
                each[msg.key] for _, each in history.earlier_xcom(self.run) if msg.key in each
            ]
            values = earlier + values
            by_index = {self.instance.map_index: values[-1]} if values else {}
        match msg:
            case comms.GetXCom():
                return comms.XComResult(key=msg.key, value=by_index.get(index))
            case comms.GetXComCount():
                return comms.XComCountResponse(len=len(values))
            case comms.GetXComSequenceSlice():
                return comms.XComSequenceSliceResult(root=values[msg.start : msg.stop : msg.step])
            case comms.GetXComSequenceItem() if -len(values) <= msg.offset < len(values):
                return comms.XComSequenceIndexResult(root=values[msg.offset])
            case comms.GetXComSequenceItem():
                return comms.ErrorResponse(error=ErrorType.XCOM_NOT_FOUND)
        raise Unsupported(f"The request {msg.type} is not supported.")

    def serve_subprocesses(self) -> None:
        """Offers the socket that Airflow expects in a virtualenv or an external Python."""
        ours, theirs = socket.socketpair()
        theirs.set_inheritable(True)
        os.environ["__AIRFLOW_SUPERVISOR_FD"] = str(theirs.detach())
        threading.Thread(target=self._serve, args=[ours], daemon=True).start()

    def _serve(self, peer: socket.socket) -> None:
        with peer, peer.makefile("rb") as requests:
            while size := int.from_bytes(requests.read(4), "big"):
                number, body, *_ = msgspec.msgpack.decode(requests.read(size))
                if body["type"] == "ResendLoggingFD":
                    frame = comms._ResponseFrame(number, comms.SentFDs(fds=[1]).model_dump())
                    socket.send_fds(peer, [frame.as_bytes()], [1])
                    continue
                try:
                    result = self.send(TypeAdapter(comms.ToSupervisor).validate_python(body))
                    frame = comms._ResponseFrame(
                        number, result and result.model_dump(by_alias=True)
                    )
                except Refused as error:
                    print(error)
                    denial = comms.ErrorResponse(error=ErrorType.PERMISSION_DENIED)
                    frame = comms._ResponseFrame(number, denial.model_dump())
                except (Unsupported, CheckpointError) as error:
                    failure = comms.ErrorResponse(detail={"message": str(error)})
                    frame = comms._ResponseFrame(number, error=failure.model_dump())
                peer.sendall(frame.as_bytes())
