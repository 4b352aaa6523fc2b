# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how the transport handles connection failures, without a host. tests/integration has the cases that wait."""

from __future__ import annotations

import signal
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleAuthenticationFailure, AnsibleConnectionFailure, AnsibleError
from ansible.plugins.connection import ssh
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import DEADLINE_PASSED, Command, Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as host_module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput, TaskHost, describe_unfinished
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import HostFailed, NotReached
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.host_access import access_problem

from tests.support.runs.fake_action import COMMANDS, THEIR_OUTPUT, FakeAction, collect, host_with, local_shell, reply


def raising(error):
    """Return a remote host on which every call raises this error."""
    return Mock(side_effect=error)


def exiting(exit_code, stdout="", stderr=""):
    """Return a remote host on which every call ends like this."""
    return Mock(return_value=reply(exit_code, stdout, stderr))


SUDO = SimpleNamespace(name="sudo", pipelining=True)
SU = SimpleNamespace(name="su", pipelining=False)


def test_all_commands_run_in_one_call_with_the_script_on_standard_input():
    action = FakeAction()
    collected = collect(action)
    assert collected.complete and [output.stdout for output in collected.outputs] == THEIR_OUTPUT
    assert {output.round for output in collected.outputs} == {2}
    assert abs(collected.clock["skew_s"]) <= collected.clock["skew_error_s"] < 5
    [call] = action.calls
    assert call.command.startswith("FLAVOUR=vanilla MIDONET_COLLECTOR=") and call.command.endswith("/ /bin/sh -s")
    assert len(call.stdin) > 40000  # two of the commands have 20,000 characters each


def test_no_log_and_pipelining_are_turned_on_for_the_call_only():
    """no_log hides the output from -vvv, and pipelining keeps standard input free for the script."""
    action = FakeAction()
    collect(action)
    [call] = action.calls
    assert call.no_log and call.pipelining
    assert action.context.no_log is False and action.options["pipelining"] is False


@pytest.mark.parametrize("connection", [{"become": SU}, {"has_pipelining": False}], ids=["su", "no pipelining"])
def test_without_standard_input_the_script_is_split_over_several_command_lines(connection):
    action = FakeAction(**connection)
    collected = collect(action)
    assert collected.complete and [output.stdout for output in collected.outputs] == THEIR_OUTPUT
    assert len(action.calls) == 2
    assert all(call.stdin is None and len(call.command) < 31_000 for call in action.calls)


NEEDS_TTY = "sudo: sorry, you must have a tty to run sudo"


@pytest.mark.parametrize("refuse", [exiting(1, stderr=f"{NEEDS_TTY}\n"), raising(AnsibleError(f"x\n{NEEDS_TTY}"))], ids=["exits", "raises"])
def test_if_sudo_requires_a_terminal_the_script_is_sent_again_in_command_lines(refuse):
    """The first call uses standard input and is refused. The script then needs two command lines."""
    action = FakeAction(lambda command, stdin: local_shell(command, stdin) if stdin is None else refuse(), become=SUDO)
    assert collect(action).complete
    assert [call.stdin is None for call in action.calls] == [False, True, True]


@pytest.mark.parametrize(
    ("remote", "become", "error", "reason"),
    [
        (
            raising(AnsibleConnectionFailure("Data could not be sent … reached over ssh: ssh: connect to host x port 22: timed out\r\n")),
            None,
            NotReached,
            "ssh: connect to host x port 22: timed out",
        ),
        (
            raising(AnsibleAuthenticationFailure("Invalid/incorrect password: <error censored due to no log>")),
            None,
            NotReached,
            "ssh: the password is wrong",
        ),
        (raising(AnsibleError("Incorrect sudo password")), SUDO, HostFailed, "sudo: the password is wrong"),
        (raising(AnsibleError("Missing sudo password")), SUDO, HostFailed, "sudo: a password is needed and none was given"),
        (
            raising(AnsibleConnectionFailure("Timeout (12s) waiting for privilege escalation prompt: ")),
            SUDO,
            HostFailed,
            "sudo: timed out before starting or asking for a password",
        ),
        (
            exiting(1, "", "sudo: x is not allowed to run sudo on h.\n"),
            SUDO,
            HostFailed,
            "sudo: x is not allowed to run sudo on h.",
        ),
        (exiting(255, "", "debug1: x\nssh: no route\ndebug1: Exit status 255\n"), None, NotReached, "ssh: no route"),
        (
            exiting(127, "", "sh: /bin/sh: not found\n"),
            None,
            HostFailed,
            "the remote shell did not run the collector: sh: /bin/sh: not found",
        ),
        (exiting(0, "\x1b[2Jgarbage\n" * 9, ""), None, HostFailed, "the remote shell did not run the collector: ?[2Jgarbage"),
        (exiting(3), None, HostFailed, "the remote shell did not run the collector: exit code 3 and no output"),
    ],
)
def test_a_failed_call_is_reported_with_a_short_reason(remote, become, error, reason):
    with pytest.raises(error) as caught:
        collect(FakeAction(remote, become))
    assert str(caught.value) == reason


def test_the_reason_for_a_refused_login_is_found_despite_no_log_and_without_a_retry():
    def call(_command, _data):
        assert action.options["reconnection_retries"] == 0
        ssh._handle_error(0, b"ssh", (255, b"", b"ops@x: Permission denied (publickey).\r\n"), True, "x")

    action = FakeAction(call)
    action.options["reconnection_retries"] = 3
    with pytest.raises(NotReached, match=r"^ops@x: Permission denied \(publickey\).$"):
        collect(action)
    assert (len(action.calls), action.options["reconnection_retries"]) == (1, 3)


def test_a_refused_su_is_not_tried_again_for_the_second_command_line():
    action = FakeAction(exiting(1, "su: Authentication failure\n"), SU)
    with pytest.raises(HostFailed):
        collect(action)
    assert len(action.calls) == 1


def test_the_prompt_of_sudo_rs_is_named():
    def call(_command, _data):
        _unread = b"[sudo: [sudo via ansible, key=abc] password:] Password: "  # the transport finds it among the local variables
        raise AnsibleConnectionFailure("Timeout (12s) waiting for privilege escalation prompt: ")

    with pytest.raises(HostFailed, match="prompt of sudo-rs"):
        collect(FakeAction(call, SUDO))


def output_until_second_command(command, stdin):
    return local_shell(command, stdin)["stdout"].partition("two\n")[0].encode()


def too_slow(command, stdin):
    """Deliver the output of the first command, and let the deadline pass."""
    _received = output_until_second_command(command, stdin)  # the transport finds it among the local variables
    signal.raise_signal(signal.SIGALRM)


def test_a_slow_host_keeps_its_output_and_gets_more_time_for_the_rest():
    host = host_with(too_slow, local_shell)
    collected = host.run_with_retry(COMMANDS)
    assert (collected.state, [output.stdout for output in collected.outputs][:2]) == ("complete", ["one\n", "two\n"])
    second_script = host.action.calls[1].stdin
    assert b"echo one" not in second_script
    assert b" soft=8700 " in second_script  # hundredths of a second: just under three times the default deadline
    assert "midonet_host_deadline" in host.action.printed[0]


@pytest.mark.parametrize("second", [too_slow, raising(AnsibleConnectionFailure("ssh: no route"))])
def test_a_host_that_stays_slow_is_partial(second):
    collected = host_with(too_slow, second).run_with_retry(COMMANDS)
    assert (collected.outputs[0].stdout, access_problem(collected.state, collected.reason)) == ("one\n", "slow")


def test_an_unresponsive_host_gets_no_more_time():
    collected = host_with(lambda *_: signal.raise_signal(signal.SIGALRM)).run_with_retry(COMMANDS)
    assert access_problem(collected.state, collected.reason) == "unresponsive"


def test_a_command_that_changes_the_host_is_not_repeated():
    assert host_with(too_slow).run_with_retry([replace(command, effect="changes") for command in COMMANDS]).state == "partial"


OK = ("ok", "")
TIMED_OUT = ("timeout", "still running after 5 s")
CUT_SHORT = ("timeout", f"{DEADLINE_PASSED} while it was running")
READERS = [
    *(Command(f"a.{name}", "a", "x", {}) for name in ("one", "two", "three")),
    Command("a.change", "a", "x", {}, effect="changes"),
    Command("topology.rest", "topology", "x", {}, after="a.one"),
    Command("topology.rules", "topology", "x", {}, after="topology.rest"),
]


def run_with_retry(monkeypatch, first, second=None, first_s=10):
    """Run READERS on a host with these (state, reason) by command ID, whose first call takes `first_s` of its 30 s.

    Returns:
        The result, and the (command IDs, deadline) of each further call.
    """
    calls = []

    def call(host, commands, _round_number, _params):
        calls.append(([command.id for command in commands], host.options.host_deadline))
        states = first if len(calls) == 1 else second or {}
        outputs = {}
        for command in commands:
            prerequisite = outputs.get(command.after)
            if not command.after or (prerequisite and prerequisite.state == "ok"):
                state, reason = states.get(command.id, OK)
                outputs[command.id] = Output(command.id, state=state, reason=reason)
        reason = describe_unfinished(outputs.values())
        return HostOutput("partial" if reason else "complete", reason, tuple(outputs.values()))

    monkeypatch.setattr(TaskHost, "_call", call)
    monkeypatch.setattr(host_module, "time", SimpleNamespace(monotonic=lambda: first_s * len(calls)))
    return host_with().run_with_retry(READERS), calls[1:]


def test_a_retry_gets_the_rest_of_the_deadline(monkeypatch):
    collected, retries = run_with_retry(monkeypatch, {"a.two": TIMED_OUT, "a.three": TIMED_OUT})
    assert (collected.state, retries) == ("complete", [(["a.two", "a.three"], 20)])


def test_a_retry_includes_the_commands_that_were_waiting_for_it(monkeypatch):
    collected, retries = run_with_retry(monkeypatch, {"a.one": TIMED_OUT})
    assert (collected.count_finished(), retries) == (len(READERS), [(["a.one", "topology.rest", "topology.rules"], 20)])


@pytest.mark.parametrize("again", [TIMED_OUT, CUT_SHORT])
def test_a_command_that_hangs_again_keeps_its_first_timeout(again, monkeypatch):
    collected, retries = run_with_retry(monkeypatch, {"a.two": TIMED_OUT, "a.three": TIMED_OUT}, {"a.two": again})
    assert [(output.state, output.reason) for output in collected.outputs[1:3]] == [TIMED_OUT, OK]
    assert (len(retries), collected.state) == (1, "partial")
    assert access_problem(collected.state, collected.reason) is None, "one hanging command does not make the host slow"


@pytest.mark.parametrize(
    ("first", "first_s"),
    [
        pytest.param({"a.change": TIMED_OUT}, 10, id="it changes the host"),
        pytest.param({"topology.rest": TIMED_OUT}, 10, id="it reads the topology"),
        pytest.param({"a.two": TIMED_OUT}, 29.5, id="no time is left"),
        pytest.param({"a.two": TIMED_OUT, "a.three": ("abandoned", "")}, 10, id="a command is still running"),
        pytest.param(dict.fromkeys(("a.one", "a.two", "a.three"), TIMED_OUT), 15, id="the host hangs"),
        pytest.param({"a.two": ("failed", "exit code 1")}, 10, id="it failed"),
    ],
)
def test_a_command_is_not_run_again_if_that_is_unsafe_or_hopeless(first, first_s, monkeypatch):
    _collected, retries = run_with_retry(monkeypatch, first, first_s=first_s)
    assert retries == []


def test_the_longer_deadline_is_not_spent_on_a_command_that_has_had_its_time(monkeypatch):
    """a.two has reached its own timeout. a.three was cut short by the host's deadline of 30 s, and gets three times that."""
    _collected, retries = run_with_retry(monkeypatch, {"a.two": TIMED_OUT, "a.three": CUT_SHORT}, first_s=27)
    assert retries == [(["a.three"], 90)]


@pytest.mark.parametrize(
    ("error", "calls"), [("ops@x: Permission denied (publickey).", 1), ("ssh: connect to host x port 22: No route", 2)]
)
def test_a_refused_login_is_not_tried_again_in_the_same_run_but_an_unreachable_host_is(error, calls, tmp_path):
    host = host_with(*[raising(AnsibleConnectionFailure(error))] * 2, run_id=str(tmp_path))
    assert host.run_with_retry(COMMANDS) == host.run(COMMANDS)
    assert len(host.action.calls) == calls


@pytest.mark.parametrize(
    ("error", "problem"),
    [
        ("ops@jump: Permission denied (publickey).\r\nConnection closed by UNKNOWN port 65535", "login"),
        ("Unable to negotiate with 192.0.2.1 port 22: no matching host key type found. Their offer: ssh-rsa", "ssh_client"),
    ],
)
def test_misleading_errors_of_ssh_are_classified_by_their_real_cause(error, problem):
    collected = host_with(raising(AnsibleConnectionFailure(error))).run_with_retry(COMMANDS)
    assert access_problem(collected.state, collected.reason) == problem


def test_output_survives_a_broken_connection():
    def call(command, data):
        ssh._handle_error(0, b"ssh", (255, output_until_second_command(command, data), b""), True, "x")

    collected = host_with(call).run_with_retry(COMMANDS)
    assert (collected.state, collected.outputs[0].stdout) == ("partial", "one\n")
