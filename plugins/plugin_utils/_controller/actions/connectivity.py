# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps of a connectivity test (roles/connectivity/tasks), each a state of the module.

Whatever keeps the test from a host is recorded as the reason why its command connectivity.start was not run, which makes the run
incomplete.
"""

from __future__ import annotations

import math
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import asdict, replace
from functools import partial
from typing import Any

import msgspec

from ....module_utils._host.collector.command import Output
from ....module_utils._host.collector.script import TooLong
from ....module_utils._host.connectivity.results import PROBE, START, STOP
from ..connectivity.plan import NONE, CannotTest, Member, Plan, choose_peers
from ..inventory.client import ApiError
from ..record.record import Record
from ..run import pipeline
from ..texts import plain, t
from . import collect, common, layers, watch
from .api_access import log_in
from .base import FleetAction
from .current_run import current_run
from .errors import UserError, one_line

_CREATE = "connectivity.create"
_REMOVE = "connectivity.remove"
_PLAN_FILE = "plan/connectivity.json"
_UNAVAILABLE = 69  # exit codes, as in sysexits.h
_NO_ACCESS = 77
_TRY_THE_CONTROLLER = (_UNAVAILABLE, _NO_ACCESS)
# Endpoints expire before their ports, or the end of a late test would look like lost packets.
_EXPIRY_MARGIN_S = 15
# A command on an agent's host takes at most this many times its patience, which is how long it waits for one thing.
_WAITS_PER_COMMAND = 7
_SHORTEST_PATIENCE_S = 10
_SECONDS_PER_PEER = 1
_API_SECONDS_PER_HOST = 2
# A host can send to no more peers in a second. The others watch it from their end.
_MOST_WATCHED = 100


class ActionModule(FleetAction):
    """plan and pair run on the controller, create and remove on an API host, and the others on each agent's host."""

    _host: collect.TaskHost
    _record: Record

    def record_path(self) -> str:
        return current_run().record

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        steps: dict[str, Callable[[], dict[str, Any]]] = {
            "plan": self._plan,
            "create": self._create,
            "start": partial(self._run_on_agent, START, "test_endpoints"),
            "pair": self._pair,
            "probe": partial(self._run_on_agent, PROBE, "test_peers"),
            "stop": partial(self._run_on_agent, STOP, "test_run"),
            "remove": self._remove,
        }
        if arguments.get("state") not in steps:
            raise UserError(f"connectivity: state must be one of {', '.join(steps)}")
        if not self.record_path():
            raise UserError("connectivity: no record is open: use the role or the playbook midonet.diagnostics.connectivity")
        variables = self.switch_to_delegate(arguments["host"], task_vars) if arguments.get("host") else task_vars
        self._host = collect.TaskHost.of(self, variables)
        self._record = Record.for_writing(self.record_path())
        return steps[arguments["state"]]()

    # --- once for all hosts

    def _plan(self) -> dict[str, Any]:
        record = common.open_record(self.record_path())
        try:
            plan, obstacles = pipeline.plan_connectivity(record, self._host.options.external_address)
        except CannotTest as problem:
            return self._give_up(record.hosts_in("compute", "gateway"), str(problem))
        self._announce(plan)
        if self._task.check_mode:
            return {}
        for host, obstacle in obstacles.items():
            self._leave_out(host, obstacle)
        turn_s = 2 * self._command_timeout_s + record.run.watch_s
        lifetime_s = self._api_timeout_s(plan) + watch.turns(len(record.hosts()), self._host.variables) * turn_s
        lifetime_s += _SECONDS_PER_PEER * len(plan.agents)  # a gateway has every host as a peer
        record.write_json(_PLAN_FILE, {"plan": asdict(plan), "lifetime_s": lifetime_s})
        self._tell(t("connectivity.expiry", seconds=lifetime_s))
        return {"api_host": plan.api_host}

    def _announce(self, plan: Plan) -> None:
        verb = t("connectivity.would" if self._task.check_mode else "connectivity.will")
        self._tell(t("connectivity.objects", verb=verb, run=plan.run, ports=2 * len(plan.agents)))
        self._tell(t("connectivity.endpoints", verb=verb, run=plan.run, hosts=plain.hosts(plan.agents)))
        if plan.external:
            self._tell(t("connectivity.external", verb=verb, **vars(plan.external)))

    def _create(self) -> dict[str, Any]:
        progress = self._record.read_json(_PLAN_FILE)
        if not progress:
            return {}
        plan = msgspec.convert(progress["plan"], Plan)
        common_params = {"test_run": plan.run, "test_lifetime": progress["lifetime_s"], "expires_s": time.time() + progress["lifetime_s"]}
        output, on_controller = self._create_objects(plan, common_params)
        lines = [line.split() for line in output.stdout.splitlines()]
        members = list(self._members(plan, lines)) if output.state == "ok" else []
        progress.update(members=members, on_controller=on_controller and "creating" in output.stdout)
        self._record.write_json(_PLAN_FILE, progress)
        self._tell_of_earlier_tests(lines)
        if output.state != "ok":
            return self._give_up(list(plan.agents), _why_failed(output))
        bound = {member.host for member in members}
        for host in plan.agents.keys() - bound:
            self._leave_out(host, t("connectivity.no_zone"))
        for host in bound:
            own_params = {"test_endpoints": plan.endpoints_parameter(host), "test_uplinks": plan.uplinks_parameter(host)}
            self._record.write_json(watch.test_params_file(host), common_params | own_params)
        return {"changed": True}

    def _create_objects(self, plan: Plan, common_params: Mapping[str, Any]) -> tuple[Output, bool]:
        """Create the test's virtual topology with objects.py. Returns its output, and whether it ran on the controller.

        The controller takes over if the API host is missing or has no access. Once objects.py prints "creating", it is not run again.
        """
        external, hosts = plan.external_parameter(), plan.hosts_parameter()
        obstacle = t("connectivity.no_api_host")
        if plan.api_host:
            output = self._run(_CREATE, {**common_params, "test_external_port": external, "test_hosts": hosts}, self._api_timeout_s(plan))
            if output.exit_code not in _TRY_THE_CONTROLLER or "creating" in output.stdout:
                return output, False
            obstacle = f"{plan.api_host}: {_why_failed(output)}"
        output = self._run_on_controller(plan, "create", str(common_params["test_lifetime"]), external, *hosts)
        return replace(output, reason=t("connectivity.neither", api_host=obstacle, controller=_why_failed(output))), True

    def _tell_of_earlier_tests(self, lines: list[list[str]]) -> None:
        for words in lines:
            match words:
                case ["expired", run]:
                    self._tell(t("connectivity.expired", run=run))
                case ["kept", run, *reason]:
                    self._tell(t("connectivity.kept", run=run, why=" ".join(reason)))

    def _members(self, plan: Plan, lines: list[list[str]]) -> Iterator[Member]:
        record = common.open_record(self.record_path())
        names = {agent.host_id: name for name, agent in plan.agents.items()}
        for words in lines:
            match words:
                case ["member", host_id, zone, address] if host_id in names:
                    host = names[host_id]
                    yield Member(host, zone, record.planned(host).labels.get("rack") or plan.agents[host].subnets.get(address, ""))

    def _pair(self) -> dict[str, Any]:
        """Choose and save each host's peers. Only hosts with a working agent are paired, so that a dead one spoils no other test."""
        progress = self._record.read_json(_PLAN_FILE) or {}
        members = [Member(*fields) for fields in progress.get("members", ())]
        if not members:
            return {}
        agents = msgspec.convert(progress["plan"], Plan).agents
        working = [member for member in members if pipeline.has_working_endpoints(self._record, member.host)]
        peers = choose_peers(working, common.open_record(self.record_path()).hosts_in("gateway"))
        for host, others in peers.items():
            params = self._record.read_json(watch.test_params_file(host))
            params["test_peers"] = [agents[name].addresses for name in (host, *others)]
            params["test_watched"] = [agents[name].address("a") for name in others[:_MOST_WATCHED]]
            self._record.write_json(watch.test_params_file(host), params)
        pairs = sum(map(len, peers.values())) // 2
        self._tell(t("connectivity.sending", n=pairs))
        return {"pairs": pairs}

    def _remove(self) -> dict[str, Any]:
        progress = self._record.read_json(_PLAN_FILE)
        if not progress:
            return {}
        plan = msgspec.convert(progress["plan"], Plan)
        if progress.get("on_controller"):
            output = self._run_on_controller(plan, "remove")
        elif plan.api_host:
            output = self._run(_REMOVE, {"test_run": plan.run}, self._api_timeout_s(plan))
        else:
            return {}
        if output.state != "ok" or output.stderr:
            self._tell(t("connectivity.not_removed", run=plan.run, why=_why_failed(output)))
        for host in plan.agents:
            if (START, 1) not in self._record.outputs(host):
                self._leave_out(host, t("connectivity.not_started"))
        return {"changed": bool(progress.get("members"))}

    # --- on each agent's host

    def _run_on_agent(self, command_id: str, planned_parameter: str) -> dict[str, Any]:
        """Run the command if an earlier step has planned this parameter for the host."""
        params = self._record.read_json(watch.test_params_file(self._host.name)) or {}
        if planned_parameter not in params:
            return {}
        params.update(test_patience=self._patience_s, test_target=self._host.options.external_target or NONE)
        params["test_lifetime"] = max(1, int(params["expires_s"] - time.time()) - _EXPIRY_MARGIN_S)
        output = self._run(command_id, params, self._command_timeout_s + _SECONDS_PER_PEER * len(params.get("test_peers", ())))
        return {"changed": output.state != "not_run"}

    # --- shared

    @property
    def _patience_s(self) -> int:
        return max(_SHORTEST_PATIENCE_S, math.ceil(self._host.options.host_deadline / 3))

    @property
    def _command_timeout_s(self) -> int:
        return _WAITS_PER_COMMAND * self._patience_s

    def _api_timeout_s(self, plan: Plan) -> int:
        return int(self._host.options.host_deadline) + _API_SECONDS_PER_HOST * len(plan.agents)

    def _run(self, command_id: str, params: Mapping[str, Any], timeout_s: int) -> Output:
        """Run one command on the task's host, and add its output to the record."""
        commands = [replace(command, timeout_s=timeout_s) for command in common.commands() if command.id == command_id]
        try:
            answer = self._host.with_options(host_deadline=timeout_s + 5).run(commands, params=params)
        except TooLong:
            return Output(command_id, state="not_run", exit_code=_UNAVAILABLE, reason=t("connectivity.too_long"))
        output = answer.outputs[0] if answer.outputs else Output(command_id, state="not_run", reason=answer.reason or "no answer")
        self._record.add_evidence(self._host.name, [output])
        return output

    def _run_on_controller(self, plan: Plan, action: str, *arguments: str) -> Output:
        """Run objects.py here, with the inventory plugin's credentials. If the run is killed, its objects stay until the next test."""
        command_id = f"connectivity.{action}"
        if self._host.options.replay:
            return Output(command_id, state="not_run", reason=t("connectivity.replay"))
        program = layers.role_file("connectivity", "files", "objects.py")
        try:
            client = log_in()
        except ApiError as error:
            return Output(command_id, state="not_run", reason=str(error))
        environment = {**os.environ, "MIDONET_TEST_URL": client.url, "MIDONET_TEST_TOKEN": client.token}
        command_line = [sys.executable, "-I", str(program), action, plan.run, *arguments]
        process = subprocess.run(command_line, env=environment, capture_output=True, text=True, check=False)
        return Output(command_id, state="failed" if process.returncode else "ok", stdout=process.stdout, stderr=process.stderr)

    def _give_up(self, hosts: list[str], problem: str) -> dict[str, Any]:
        self._tell(t("connectivity.not_run", why=problem))
        for host in hosts:
            self._leave_out(host, problem)
        return {}

    def _leave_out(self, host: str, reason: str) -> None:
        self._record.add_evidence(host, [Output(START, state="not_run", reason=reason)])

    def _tell(self, text: str) -> None:
        self.note(plain.plain(text), "test")


def _why_failed(output: Output) -> str:
    last_error = output.stderr.strip().rpartition("\n")[2]
    return one_line(output.reason or last_error or t("connectivity.unfinished"))
