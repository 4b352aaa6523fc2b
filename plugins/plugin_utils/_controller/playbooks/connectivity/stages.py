# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the steps of a connectivity test.

If a host cannot be tested, its command connectivity.start is recorded as not run, with the reason. That makes the run incomplete.
"""

from __future__ import annotations

import math
import os
import subprocess
import sys
import time
from collections.abc import Generator, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from .....module_utils._host.collector.command import COMMAND_NOT_FOUND, Output
from .....module_utils._host.connectivity.results import PROBE, START, STOP, is_answered
from ...analysis import layers
from ...analysis.analysis import Analysis
from ...analysis.gc_tuning import without_garbage_collection
from ...analysis.host_facts import subsystem_of
from ...fleet.report import coverage
from ...inventory.client import ApiError
from ...record.record import Record
from ...run.errors import UserError, one_line
from ...run.jobs import Job, RunTestCommand, Step
from ...run.stages.handover import NO_CONNECTIVITY
from ...run.state import ConnectivityTest, RunState
from ...texts import plain, sentence
from ...topology import progress
from .plan import EMPTY_PARAMETER, CannotTest, Member, Plan, choose_peers, plan_test

_CREATE = "connectivity.create"
_REMOVE = "connectivity.remove"
# Exit codes of objects.py which mean that its host cannot reach the API, cannot log in, or has no Python.
_NO_ACCESS_EXIT_CODES = (os.EX_UNAVAILABLE, os.EX_NOPERM, COMMAND_NOT_FOUND)
# Endpoints expire before their ports, or the end of a late test would look like lost packets.
_EXPIRY_MARGIN_S = 15
# A command on an agent's host takes at most this many times _wait_timeout_s().
_WAITS_PER_COMMAND = 7
_MIN_WAIT_TIMEOUT_S = 10
_SECONDS_PER_PEER = 1
_API_SECONDS_PER_HOST = 2
# The most peers that a host can send to in a second. Its remaining peers watch the path from their end.
_MAX_WATCHED = 100


class _StartedTest(ConnectivityTest):
    """A test whose virtual objects may have to be removed."""

    plan: Plan
    expires_s: float  # the Unix time at which the test's objects expire
    is_created_by_controller: bool = False


def begin_test(run: RunState) -> Iterator[Step]:
    """Create the test network, start the endpoints on the agents' hosts, and send the probes. In check mode, only show the plan."""
    if not run.invocation.tests_connectivity:
        return
    _refuse_slice(run)
    try:
        plan, blockers = plan_connectivity(run.analysis, run.options.external_address)
    except CannotTest as problem:
        _give_up(run, run.record.hosts_in("compute", "gateway"), str(problem))
        return
    _announce(run, plan)
    if run.invocation.is_check_mode:
        return
    for host, blocker in blockers.items():
        _mark_untested(run, host, blocker)
    # The test's objects must last until every batch of Ansible's forks has run its commands and its watch.
    batch_s = 2 * _WAITS_PER_COMMAND * _wait_timeout_s(run) + run.record.run.watch_s
    lifetime_s = _api_timeout_s(run, plan) + run.record.run.turns * batch_s
    lifetime_s += _SECONDS_PER_PEER * len(plan.agents)  # a gateway has every host as a peer
    _print_note(run, f"all this is removed at the end; if the run is cut short, it expires in {lifetime_s:,} s")
    test = run.test = _StartedTest(plan, time.time() + lifetime_s)

    output = yield from _create_network(run, test, lifetime_s)
    lines = [line.split() for line in output.stdout.splitlines()]
    _report_leftovers(run, lines)
    if output.state == "ok":
        yield from _send_probes(run, test, list(_parse_members(run.record, plan, lines)))
    else:
        _give_up(run, list(plan.agents), _failure_reason(output))


def end_test(run: RunState) -> Iterator[Step]:
    """Record which probes have arrived, stop the endpoints, and remove the test network.

    The network is removed from where it was created: the controller or the API host. Nothing happens if no test has begun.
    """
    test = run.test
    if not isinstance(test, _StartedTest):
        return
    plan = test.plan
    yield Step("Stop the endpoints of the test", _agent_jobs(run, test, STOP, test.params))
    if test.is_created_by_controller:
        output = _run_on_controller(run, plan, "remove")
    elif plan.api_host:
        output = yield from _run_on_api_host(run, plan, "Remove the test network", _REMOVE, {})
    else:
        return
    if output.state != "ok" or output.stderr:
        text = (
            f"midonet-diagnostics-{plan.run}-… is still in MidoNet: {_failure_reason(output)}; "
            "once it has expired, its timer or the next test removes it"
        )
        _print_note(run, text)
    for host in plan.agents:
        if not run.record.has_output(host, START):
            _mark_untested(run, host, "Ansible did not start it on this host")


@without_garbage_collection()
def plan_connectivity(analysis: Analysis, external_address: str) -> tuple[Plan, dict[str, str]]:
    """Plan a connectivity test from the output of round 1, without the hosts that are out of service.

    Returns:
        The plan, and the reason for each host that cannot take part.

    Raises:
        CannotTest: The test cannot run at all.
    """
    left_out = set(filter(analysis.config.is_out_of_service, analysis.record.hosts()))
    return plan_test(analysis.facts.build_fleet_index(), external_address, left_out)


def _absent_agents(analysis: Analysis) -> list[str]:
    """Return the names of the agents that NSDB shows as alive, but that match none of the record's hosts."""
    registered, _source = coverage.build_registered_hosts(analysis.facts.build_fleet_index())
    return [agent.name for agent in registered or () if agent.alive and not agent.in_inventory]


def _has_working_endpoints(record: Record, host: str) -> bool:
    """Return whether the host's agent has answered the host's own test endpoints."""
    test = subsystem_of(record, host, "connectivity")
    return test is not None and is_answered(test)


def _refuse_slice(run: RunState) -> None:
    """Raise UserError if the connectivity test runs in a sliced AWX job, because the test needs all hosts in one job.

    AWX does not mark a job as sliced; it only cuts the inventory. So a slice is assumed if the run lacks more of NSDB's live agents than
    --limit explains.
    """
    record = run.record
    if not record.run.connectivity or record.run.playbook.is_role or not run.invocation.is_under_runner:
        return
    absent = _absent_agents(run.analysis)
    # Uncollected hosts cannot be matched with NSDB's, whose names may differ, so they are only counted.
    excluded = run.invocation.left_out(record.hosts(), ("compute", "gateway"))
    if len(absent) > len(excluded):
        why = "which is more than its limit excludes" if excluded else "as a slice does"
        raise UserError(f"this job lacks {plain.hosts(absent)}, {why}; {NO_CONNECTIVITY}")


def _create_network(run: RunState, test: _StartedTest, lifetime_s: int) -> Generator[Step, None, Output]:
    """Create the test's virtual topology by running objects.py on the API host, and return the script's output.

    The controller runs it instead if there is no API host, or that host has no access to the API. Once the script has printed "creating",
    objects may exist, so it is not run a second time.
    """
    plan = test.plan
    external = plan.external_parameter()
    hosts = plan.hosts_parameter()
    api_host_failure = "no API host responded"
    if plan.api_host:
        params = {"test_lifetime": lifetime_s, "test_external_port": external, "test_hosts": hosts}
        output = yield from _run_on_api_host(run, plan, "Create the test network", _CREATE, params)
        if output.exit_code not in _NO_ACCESS_EXIT_CODES or "creating" in output.stdout:
            return output
        api_host_failure = f"{plan.api_host}: {_failure_reason(output)}"
    output = _run_on_controller(run, plan, "create", str(lifetime_s), external, *hosts)
    test.is_created_by_controller = "creating" in output.stdout
    # The caller shows this reason only if the controller has failed too.
    return replace(output, reason=f"{api_host_failure}; on the controller: {_failure_reason(output)}")


def _send_probes(run: RunState, test: _StartedTest, members: list[Member]) -> Iterator[Step]:
    """Start the test endpoints on the hosts in `members`, pair the hosts up, and let them probe each other.

    Only hosts with a working agent are paired, so that a dead agent does not make its peers' tests fail.
    """
    plan = test.plan
    for member in members:
        host = member.host
        test.params[host] = {
            "test_run": plan.run,
            "test_endpoints": plan.endpoints_parameter(host),
            "test_uplinks": plan.uplinks_parameter(host),
            "test_patience": _wait_timeout_s(run),
            "test_target": run.options.external_target or EMPTY_PARAMETER,
        }
    hosts_without_tunnel_zone = plan.agents.keys() - test.params.keys()
    for host in hosts_without_tunnel_zone:
        _mark_untested(run, host, "the host is in no tunnel zone")
    yield Step("Start the endpoints of the test", _agent_jobs(run, test, START, test.params))

    working = [member for member in members if _has_working_endpoints(run.record, member.host)]
    peers = choose_peers(working, run.record.hosts_in("gateway"))
    for host, host_peers in peers.items():
        test.params[host]["test_peers"] = [plan.agents[name].addresses for name in (host, *host_peers)]
        test.params[host]["test_watched"] = [plan.agents[name].address("a") for name in host_peers[:_MAX_WATCHED]]
    pair_count = sum(map(len, peers.values())) // 2
    _print_note(run, sentence(t"sending packets between {pair_count:host pair}"))
    yield Step("Send the probes", _agent_jobs(run, test, PROBE, peers))


def _agent_jobs(run: RunState, test: _StartedTest, command_id: str, hosts: Iterable[str]) -> dict[str, Job]:
    """Return a job for each host that runs one command of the connectivity test with the host's parameters."""

    def job(params: dict[str, Any]) -> Job:
        """Return the job for one host's parameters, with a timeout that grows with its number of peers."""
        timeout_s = _WAITS_PER_COMMAND * _wait_timeout_s(run) + _SECONDS_PER_PEER * len(params.get("test_peers", ()))
        return RunTestCommand(command_id, params, timeout_s, test.expires_s - _EXPIRY_MARGIN_S)

    return {host: job(test.params[host]) for host in sorted(hosts)}


def _run_on_api_host(run: RunState, plan: Plan, title: str, command_id: str, params: Mapping[str, Any]) -> Generator[Step, None, Output]:
    """Yield a step that runs a test command on the API host, and return its output, or a "not_run" output with Ansible's error."""
    step = Step(title, {plan.api_host: RunTestCommand(command_id, {"test_run": plan.run, **params}, _api_timeout_s(run, plan))})
    yield step
    not_run = Output(command_id, state="not_run", reason=step.results[plan.api_host].error)
    return run.record.outputs_in_file_of(plan.api_host, command_id).get((command_id, 1), not_run)


def _wait_timeout_s(run: RunState) -> int:
    """Return how many seconds a test command on an agent's host waits for any single event."""
    return max(_MIN_WAIT_TIMEOUT_S, math.ceil(run.options.host_deadline / 3))


def _api_timeout_s(run: RunState, plan: Plan) -> int:
    """Return the timeout in seconds for creating or removing the test network, which has ports for every agent."""
    return int(run.options.host_deadline) + _API_SECONDS_PER_HOST * len(plan.agents)


def _announce(run: RunState, plan: Plan) -> None:
    """Print the objects and endpoints that the test will create, or would create in check mode."""
    verb = "would create" if run.invocation.is_check_mode else "will create"
    text = f"{verb} in MidoNet: a router, 2 bridges, a chain and {2 * len(plan.agents):,} bound ports (midonet-diagnostics-{plan.run}-…)"
    _print_note(run, text)
    _print_note(run, f"{verb} on {plain.hosts(plan.agents)}: 2 network namespaces with a veth each (mdt{plan.run}a, mdt{plan.run}b)")
    if external := plan.external:
        _print_note(
            run,
            (
                f"{verb} on the external network {external.bridge}: a port with a chain for {external.address}, "
                f"bound to a third namespace on {external.host}"
            ),
        )


def _report_leftovers(run: RunState, lines: list[list[str]]) -> None:
    """Print which expired earlier tests objects.py has cleaned up, and which it could not. `lines` is its output, split into words."""
    for words in lines:
        match words:
            case ["expired", test_id]:
                _print_note(run, f"removed the objects of an expired test (midonet-diagnostics-{test_id}-…)")
            case ["kept", test_id, *reason]:
                _print_note(run, f"could not remove the objects of an expired test (midonet-diagnostics-{test_id}-…): {' '.join(reason)}")


def _parse_members(record: Record, plan: Plan, lines: list[list[str]]) -> Iterator[Member]:
    """Yield the planned hosts that objects.py found in a tunnel zone, from its lines "member HOST_ID ZONE ADDRESS".

    A host's location is its rack label, or else the subnet of its tunnel address.
    """
    names = {agent.host_id: name for name, agent in plan.agents.items()}
    for words in lines:
        match words:
            case ["member", host_id, zone, address] if host_id in names:
                host = names[host_id]
                location = record.planned(host).labels.get("rack") or plan.agents[host].subnets.get(address, "")
                yield Member(host, zone, location)


def _run_on_controller(run: RunState, plan: Plan, action: str, *arguments: str) -> Output:
    """Run objects.py on the controller to "create" or "remove" the test network, with the inventory plugin's credentials.

    The output is "not_run" in a replay or if the login fails. If the run is killed, the objects stay until the next test.
    """
    command_id = f"connectivity.{action}"
    if run.invocation.is_replay:
        return Output(command_id, state="not_run", reason="a replayed run creates nothing")
    program = layers.role_file("connectivity", "files", "objects.py")
    try:
        client = run.invocation.log_in()
    except ApiError as error:
        return Output(command_id, state="not_run", reason=str(error))
    environment = {**os.environ, "MIDONET_TEST_URL": client.url, "MIDONET_TEST_TOKEN": client.token}
    if client.ca_file:
        environment["SSL_CERT_FILE"] = client.ca_file
    command_line = [sys.executable, "-I", str(program), action, plan.run, *arguments]
    timeout_s = _api_timeout_s(run, plan)
    progress.expect_wait(timeout_s)
    try:
        process = subprocess.run(command_line, env=environment, capture_output=True, text=True, check=False, timeout=timeout_s)
    except subprocess.TimeoutExpired as expired:
        # The output so far shows whether there are objects to remove.
        return Output(command_id, state="timeout", stdout=(expired.stdout or b"").decode(errors="replace"))
    return Output(command_id, state="failed" if process.returncode else "ok", stdout=process.stdout, stderr=process.stderr)


def _give_up(run: RunState, hosts: list[str], problem: str) -> None:
    """Print why the connectivity test cannot run, and record that reason for each of the hosts."""
    _print_note(run, f"not run: {problem}")
    for host in hosts:
        _mark_untested(run, host, problem)


def _mark_untested(run: RunState, host: str, reason: str) -> None:
    """Record why the connectivity test did not start on a host, which makes the run incomplete."""
    run.record.add_evidence(host, [Output(START, state="not_run", reason=reason)])


def _print_note(run: RunState, text: str) -> None:
    run.note(plain.plain(text), "test")


def _failure_reason(output: Output) -> str:
    """Return why a test command failed, in one line: its recorded reason, its last line on stderr, or a default text."""
    last_error = output.stderr.strip().rpartition("\n")[2]
    return one_line(output.reason or last_error or "the API did not finish in time")
