"""Test how the transport handles connection failures, without a host. tests/live/transports uses real connections."""

from __future__ import annotations

import contextlib
import signal
import subprocess
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleAuthenticationFailure, AnsibleConnectionFailure, AnsibleError
from ansible.plugins.connection import ssh
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import DEADLINE_PASSED, Command, Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as host_module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import transport
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput, TaskHost, describe_unfinished
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import (
    HostFailed,
    NotReached,
    NoUsableOutput,
    Transport,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.host_access import access_problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import HostOptions

COMMANDS = [Command("a.one", "a", "x", {"any": "echo one"}), Command("a.two", "a", "x", {"any": ": " + "x" * 20000 + "; echo two"})]
COMMANDS += [Command("a.three", "a", "x", {"any": ": " + "y" * 20000 + "; printf '\\377\\r\\n'"})]


class Action:
    """A stub of an action plugin. `call` replaces the remote host; by default, commands run in the local sh."""

    def __init__(self, call=None, become=None, has_pipelining=True, timeout=0):
        self.context = SimpleNamespace(no_log=False)
        self.options = {"pipelining": False}
        self._connection = SimpleNamespace(
            become=become,
            has_pipelining=has_pipelining,
            _play_context=self.context,
            get_option=self.options.__getitem__,
            set_option=self.options.__setitem__,
            close=lambda: None,
        )
        self._play_context = self.context
        self._task = SimpleNamespace(timeout=timeout)
        self.call = call or self.shell
        self.calls = []

    def _compute_environment_string(self):
        return "FLAVOUR=vanilla"

    def _low_level_execute_command(self, command, in_data=None, sudoable=True, encoding_errors=None):
        self.calls.append((command, in_data, self.context.no_log, self.options["pipelining"]))
        return self.call(command, in_data)

    def shell(self, command, in_data):
        done = subprocess.run(["sh", "-c", command], input=in_data, capture_output=True, check=False)
        return reply(done.returncode, done.stdout.decode("utf-8", "surrogateescape"), done.stderr.decode())


def reply(rc=0, stdout="", stderr=""):
    return {"rc": rc, "stdout": stdout, "stderr": stderr}


def raising(error):
    def call(_command, _data):
        raise error

    return call


SUDO = SimpleNamespace(name="sudo", pipelining=True)
SU = SimpleNamespace(name="su", pipelining=False)


def collect(action, deadline=20.0):
    return Transport(action, {}).run(COMMANDS, {}, deadline, 2)


def test_one_call_with_the_script_on_standard_input():
    action = Action()
    collected = collect(action)
    assert [output.stdout for output in collected.outputs] == ["one\n", "two\n", "\udcff\r\n"]
    assert collected.complete and {output.round for output in collected.outputs} == {2}
    assert abs(collected.clock["skew_s"]) <= collected.clock["skew_error_s"] < 5
    ((command, data, no_log, pipelining),) = action.calls
    assert command.startswith("FLAVOUR=vanilla MIDONET_COLLECTOR=") and command.endswith("/ /bin/sh -s") and len(data) > 40000
    assert no_log and pipelining, "hidden from -vvv, and the connection keeps its input for us"
    assert action.context.no_log is False and action.options["pipelining"] is False, "and afterwards as before"


def test_a_refused_login_is_named_even_if_ssh_is_slow_to_exit():
    def send_to_exiting_ssh(_command, _data):
        script = "echo 'root@x: Permission denied (publickey).' >&2; exec <&- >&-; sleep 0.3; exit 255"
        process = subprocess.Popen(["sh", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)
        for pipe in (process.stdin, process.stdout, process.stderr):
            pipes.enter_context(pipe)
        process.stdout.read()
        still_running = SimpleNamespace(poll=lambda: None, returncode=None)
        ssh.Connection._send_initial_data(SimpleNamespace(host="x"), process.stdin, b"x" * 200_000, still_running)

    with contextlib.ExitStack() as pipes, pytest.raises(NotReached) as raised:
        collect(Action(send_to_exiting_ssh))
    assert access_problem("not_reached", str(raised.value)) == "login"


def test_a_step_of_the_controllers_clock_does_not_shrink_the_margin_of_error(monkeypatch):
    def slow_login_then_step(command, data):
        time.sleep(0.3)
        reply = Action().shell(command, data)
        monkeypatch.setattr(transport, "time", SimpleNamespace(time=lambda: time.time() - 60, monotonic=time.monotonic))
        return reply

    clock = collect(Action(slow_login_then_step)).clock
    assert abs(clock["skew_s"]) <= clock["skew_error_s"]


@pytest.mark.parametrize("action", [Action(become=SU), Action(has_pipelining=False), Action(become=SimpleNamespace(name="su"))])
def test_arguments_where_input_cannot_be_used(action):
    collected = collect(action)
    assert collected.complete and [output.stdout for output in collected.outputs] == ["one\n", "two\n", "\udcff\r\n"]
    assert len(action.calls) == 2 and all(data is None and len(command) < 31_000 for command, data, *_rest in action.calls)


@pytest.mark.parametrize(
    "how", [reply(1, "", "sudo: sorry, you must have a tty to run sudo\n"), AnsibleError("x\nsudo: sorry, you must have a tty to run sudo")]
)
def test_requiretty_falls_back_to_arguments(how):
    def call(command, data):
        if data is None:
            return action.shell(command, data)
        if isinstance(how, Exception):
            raise how
        return how

    action = Action(call, SUDO)
    assert collect(action).complete and len(action.calls) == 3


@pytest.mark.parametrize(
    ("call", "become", "kind", "reason"),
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
            lambda *_: reply(1, "", "sudo: x is not allowed to run sudo on h.\n"),
            SUDO,
            HostFailed,
            "sudo: x is not allowed to run sudo on h.",
        ),
        (lambda *_: reply(255, "", "debug1: x\nssh: no route\ndebug1: Exit status 255\n"), None, NotReached, "ssh: no route"),
        (
            lambda *_: reply(127, "", "sh: /bin/sh: not found\n"),
            None,
            HostFailed,
            "the remote shell did not run the collector: sh: /bin/sh: not found",
        ),
        (lambda *_: reply(0, "\x1b[2Jgarbage\n" * 9, ""), None, HostFailed, "the remote shell did not run the collector: ?[2Jgarbage"),
        (lambda *_: reply(3), None, HostFailed, "the remote shell did not run the collector: exit code 3 and no output"),
    ],
)
def test_reasons(call, become, kind, reason):
    with pytest.raises(kind) as caught:
        collect(Action(call, become))
    assert str(caught.value) == reason


def test_a_reason_that_no_log_hides_costs_no_second_login():
    def call(_command, _data):
        assert action.options["reconnection_retries"] == 0
        ssh._handle_error(0, b"ssh", (255, b"", b"ops@x: Permission denied (publickey).\r\n"), True, "x")

    action = Action(call)
    action.options["reconnection_retries"] = 3
    with pytest.raises(NotReached, match=r"^ops@x: Permission denied \(publickey\).$"):
        collect(action)
    assert (len(action.calls), action.options["reconnection_retries"]) == (1, 3)


def test_a_refused_become_is_not_repeated_for_each_argument():
    action = Action(lambda *_: reply(1, "su: Authentication failure\n"), SU)
    with pytest.raises(HostFailed):
        collect(action)
    assert len(action.calls) == 1


def test_the_prompt_of_sudo_rs_is_named():
    def call(_command, _data):
        _unread = b"[sudo: [sudo via ansible, key=abc] password:] Password: "
        raise AnsibleConnectionFailure("Timeout (12s) waiting for privilege escalation prompt: ")

    with pytest.raises(HostFailed, match="prompt of sudo-rs"):
        collect(Action(call, SUDO))


def overrun(command, data):
    """Deliver the stream up to the output of a.two, and let the deadline pass."""
    _received = Action().shell(command, data)["stdout"].partition("two\n")[0].encode()
    signal.raise_signal(signal.SIGALRM)


def host_with(*calls, run_id=""):
    remaining = list(calls)

    def call(command, data):
        return remaining.pop(0)(command, data)

    action = Action(call)
    action.said = []
    action.say = action.show_progress = action.said.append
    return TaskHost(action, {}, HostOptions(), "compute1", ["compute"], run_id)


def test_a_slow_host_keeps_its_output_and_gets_more_time_for_the_rest():
    host = host_with(overrun, Action().shell)
    collected = host.run_with_retry(COMMANDS)
    assert (collected.state, [output.stdout for output in collected.outputs][:2]) == ("complete", ["one\n", "two\n"])
    second_script = host.action.calls[1][1]
    assert b"echo one" not in second_script and b" soft=8700 " in second_script
    assert "midonet_host_deadline" in host.action.said[0]


@pytest.mark.parametrize("second", [overrun, raising(AnsibleConnectionFailure("ssh: no route"))])
def test_a_host_that_stays_slow_is_partial(second):
    collected = host_with(overrun, second).run_with_retry(COMMANDS)
    assert (collected.outputs[0].stdout, access_problem(collected.state, collected.reason)) == ("one\n", "slow")


def test_an_unresponsive_host_gets_no_more_time():
    collected = host_with(lambda *_: signal.raise_signal(signal.SIGALRM)).run_with_retry(COMMANDS)
    assert access_problem(collected.state, collected.reason) == "unresponsive"


def test_a_command_that_changes_the_host_is_not_repeated():
    assert host_with(overrun).run_with_retry([replace(command, effect="changes") for command in COMMANDS]).state == "partial"


def test_a_command_that_timed_out_is_run_again(tmp_path):
    hangs_once = f"[ -e {tmp_path}/tried ] || {{ : >{tmp_path}/tried; sleep 60; }}; echo again"
    commands = [COMMANDS[0], Command("a.slow", "a", "x", {"any": hangs_once}, timeout_s=1)]
    host = host_with(Action().shell, Action().shell)
    collected = host.run_with_retry(commands)
    assert (collected.state, [output.stdout for output in collected.outputs]) == ("complete", ["one\n", "again\n"])
    assert b"echo one" not in host.action.calls[1][1]


OK = ("ok", "")
TIMED_OUT = ("timeout", "still running after 5 s")
CUT_SHORT = ("timeout", f"{DEADLINE_PASSED} while it was running")
READERS = [
    *(Command(f"a.{name}", "a", "x", {}) for name in ("one", "two", "three")),
    Command("a.change", "a", "x", {}, effect="changes"),
    Command("topology.rest", "topology", "x", {}, after="a.one"),
    Command("topology.rules", "topology", "x", {}, after="topology.rest"),
]


def retried(monkeypatch, first, second=None, first_s=10):
    """Run READERS on a host with these (state, reason) by command ID, whose first call takes `first_s`.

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
    collected, calls = retried(monkeypatch, {"a.two": TIMED_OUT, "a.three": TIMED_OUT})
    assert (collected.state, calls) == ("complete", [(["a.two", "a.three"], 20)])


def test_a_retry_includes_the_commands_that_were_waiting_for_it(monkeypatch):
    collected, calls = retried(monkeypatch, {"a.one": TIMED_OUT})
    assert (collected.count_finished(), calls) == (len(READERS), [(["a.one", "topology.rest", "topology.rules"], 20)])


@pytest.mark.parametrize("again", [TIMED_OUT, CUT_SHORT])
def test_a_command_that_hangs_again_keeps_its_first_timeout(again, monkeypatch):
    collected, calls = retried(monkeypatch, {"a.two": TIMED_OUT, "a.three": TIMED_OUT}, {"a.two": again})
    assert [(output.state, output.reason) for output in collected.outputs[1:3]] == [TIMED_OUT, OK]
    assert (len(calls), collected.state, access_problem(collected.state, collected.reason)) == (1, "partial", None)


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
def test_no_retry(first, first_s, monkeypatch):
    assert retried(monkeypatch, first, first_s=first_s)[1] == []


def test_the_longer_deadline_is_not_spent_on_a_command_that_has_had_its_time(monkeypatch):
    assert retried(monkeypatch, {"a.two": TIMED_OUT, "a.three": CUT_SHORT}, first_s=27)[1] == [(["a.three"], 90)]


@pytest.mark.parametrize(
    ("error", "calls"), [("ops@x: Permission denied (publickey).", 1), ("ssh: connect to host x port 22: No route", 2)]
)
def test_a_refusal_lasts_for_the_run(error, calls, tmp_path):
    host = host_with(*[raising(AnsibleConnectionFailure(error))] * 2, run_id=str(tmp_path))
    assert host.run_with_retry(COMMANDS) == host.run(COMMANDS)
    assert len(host.action.calls) == calls


def test_the_alarm(monkeypatch):
    monkeypatch.setattr(transport, "GRACE_S", 0.2)
    started = []

    def call(_command, _data):
        process = subprocess.Popen(["sleep", "60"])
        started.append(process)
        try:
            process.wait()
        except Exception:  # as connection plugins do
            return reply()

    began = time.monotonic()
    with pytest.raises(NoUsableOutput, match="no response within"):
        collect(Action(call), 0.3)
    assert time.monotonic() - began < 10
    assert started[0].poll() is not None, "its process was ended"


@pytest.mark.parametrize(
    ("error", "problem"),
    [
        ("ops@jump: Permission denied (publickey).\r\nConnection closed by UNKNOWN port 65535", "login"),
        ("Unable to negotiate with 192.0.2.1 port 22: no matching host key type found. Their offer: ssh-rsa", "ssh_client"),
    ],
)
def test_errors_of_ssh_that_look_like_others(error, problem):
    collected = host_with(raising(AnsibleConnectionFailure(error))).run_with_retry(COMMANDS)
    assert access_problem(collected.state, collected.reason) == problem


def test_output_survives_a_broken_connection():
    def call(command, data):
        ssh._handle_error(0, b"ssh", (255, Action().shell(command, data)["stdout"].partition("two\n")[0].encode(), b""), True, "x")

    collected = host_with(call).run_with_retry(COMMANDS)
    assert (collected.state, collected.outputs[0].stdout) == ("partial", "one\n")
