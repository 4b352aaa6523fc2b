"""Run the collector over Ansible's connection and become methods, with a real sshd on loopback, real sudo and real su.

Needs root, sshd, sudo, su and useradd; creates its own users and removes them. Run: pytest tests/live/transports
"""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from tests.support.runs.runner import AnsibleRunner

ROOT = Path(__file__).resolve().parents[3]
PASSWORD = "correct-horse-7"
OTHER_PASSWORD = "battery-staple-8"
# Each pytest-xdist worker has its own users.
NAME = f"mdtest{os.environ.get('PYTEST_XDIST_WORKER', '')}"
# sudo lets them in without a password, with one, only on a terminal, and not at all. NOBODY does not exist.
FREE, PASS, TTY_USER, NONE, NOBODY = (f"{NAME}-{word}" for word in ("free", "pass", "tty", "none", "nobody"))
OTHER_PASS = f"{NAME}-other"  # like PASS, but with OTHER_PASSWORD
USERS = (FREE, PASS, TTY_USER, NONE, OTHER_PASS)
SUDOERS = Path(f"/etc/sudoers.d/{NAME}")


def _missing() -> str:
    if os.geteuid() != 0:
        return "needs root"
    absent = [name for name in ("sshd", "sudo", "su", "useradd", "userdel", "chpasswd", "ssh-keygen", "ssh") if not shutil.which(name)]
    return f"needs {', '.join(absent)}" if absent else ""


pytestmark = pytest.mark.skipif(bool(_missing()), reason=f"NOT RUN: {_missing()}")

ACTION = """
import json
import traceback
from ansible.plugins.action import ActionBase
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.transport import Transport, TransportError


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        result = super().run(tmp, task_vars)
        commands = [Command("test." + name, "test", name, {"any": command}, cap_bytes=500000,
                         lane="slow" if name.startswith("slow") else "serial")
                 for name, command in self._task.args["commands"].items()]
        outcome = {}
        try:
            collected = Transport(self, task_vars).run(commands, {}, float(self._task.args.get("deadline", 20)))
            outcome = dict(complete=collected.complete, reason=collected.reason, clock=collected.clock,
                           outputs={o.command_id[5:]: [o.state, o.exit_code, o.stdout, o.stderr, o.reason] for o in collected.outputs})
        except (TransportError, UserError) as error:
            outcome = dict(error=type(error).__name__, reason=str(error))
        except Exception:
            outcome = dict(error="crash", reason=traceback.format_exc())
        with open(self._task.args["to"], "w") as file:
            json.dump(outcome, file)
        return result
"""


def _port() -> int:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return free.getsockname()[1]


@pytest.fixture(scope="module")
def sshd():
    """Start sshd on loopback, add the users, and yield the directory with its keys and its port."""
    # Not one of pytest's directories: other users must be able to enter it, and another pytest run would delete it.
    directory = Path(tempfile.mkdtemp(prefix="mdtest-"))
    directory.chmod(0o755)
    for name in ("host", "key"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / name], check=True)
    port = _port()
    (directory / "config").write_text(
        f"ListenAddress 127.0.0.1\nPort {port}\nHostKey {directory}/host\nAuthorizedKeysFile {directory}/key.pub\nStrictModes no\n"
        f"PermitRootLogin yes\nPidFile {directory}/pid\nUsePAM no\nMaxStartups 100\nMaxSessions 100\n"
    )
    Path("/run/sshd").mkdir(exist_ok=True)
    for user in USERS:
        subprocess.run(["useradd", "-m", "-s", "/bin/bash", user], check=True)
    passwords = dict.fromkeys(USERS, PASSWORD) | {OTHER_PASS: OTHER_PASSWORD}
    subprocess.run(["chpasswd"], input="".join(f"{user}:{password}\n" for user, password in passwords.items()), text=True, check=True)
    SUDOERS.write_text(
        f"Defaults lecture=never\n{FREE} ALL=(ALL) NOPASSWD: ALL\n{PASS}, {OTHER_PASS} ALL=(ALL) ALL\n"
        f"Defaults:{TTY_USER} requiretty\n{TTY_USER} ALL=(ALL) NOPASSWD: ALL\n"
    )
    SUDOERS.chmod(0o440)
    daemon = subprocess.Popen([shutil.which("sshd"), "-D", "-e", "-f", directory / "config"], stderr=subprocess.DEVNULL)
    try:
        for _ in range(100):
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        yield directory, port
    finally:
        daemon.terminate()
        daemon.wait()
        SUDOERS.unlink(missing_ok=True)
        for user in USERS:
            subprocess.run(["pkill", "-KILL", "-u", user], check=False)
            subprocess.run(["userdel", "-r", user], check=False, capture_output=True)
        shutil.rmtree(directory, ignore_errors=True)


# CANARY-42 appears only in the output, which Ansible must not print. The padding makes the script long.
COMMANDS = {
    "who": "id -un; echo CAN''ARY-$((40 + 2)) >&2",
    "bytes": "printf 'a\\r\\n\\377\\001\\t b\\n'; exit 3",
    "big": "i=0; while [ $i -lt 5000 ]; do echo line $i of CAN''ARY-$((40 + 2)); i=$((i+1)); done",
    "slow": "sleep 0.3; echo slow",
    "pad": ": " + "x" * 20000 + "; echo padded",
    "pad2": ": " + "y" * 20000 + "; echo padded",
    "environment": 'echo "$FLAVOUR"',
}


@dataclass(frozen=True)
class Question:
    """One task for one host. host_vars and task are added to those of a plain login over SSH."""

    host_vars: Mapping[str, object] = field(default_factory=dict)
    task: Mapping[str, object] = field(default_factory=dict)
    commands: Mapping[str, str] = field(default_factory=lambda: COMMANDS)
    deadline: int = 20


@dataclass(frozen=True)
class Controller:
    """One ansible-playbook, and the sshd that it reaches."""

    program: Path
    directory: Path
    port: int

    def collect(self, question: Question, **environment: str) -> dict:
        return self.collect_each({"target": question}, **environment)["target"]

    def collect_each(self, questions: Mapping[str, Question], *options: str, **environment: str) -> dict[str, dict]:
        """Run the tasks one after the other in a single playbook run, each on its own host.

        "screen" and "seconds" in each result refer to the whole run.
        """
        work = Path(tempfile.mkdtemp(dir=self.directory))
        (work / "actions").mkdir()
        (work / "actions" / "collect.py").write_text(ACTION)
        (work / "ansible.cfg").write_text("")
        hosts = {"other": {"ansible_connection": "local"}}
        plays = []
        for name, question in questions.items():
            hosts[name] = {**self.login(), **question.host_vars}
            arguments = {"commands": question.commands, "to": str(work / f"{name}.json"), "deadline": question.deadline}
            plays.append({"hosts": name, "gather_facts": False, "tasks": [{"collect": arguments, **question.task}]})
        (work / "play.yml").write_text(json.dumps(plays))
        (work / "inventory.yml").write_text(json.dumps({"all": {"hosts": hosts}}))
        settings = {
            **os.environ,
            "ANSIBLE_ACTION_PLUGINS": str(work / "actions"),
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
            "ANSIBLE_HOST_KEY_CHECKING": "False",
            "ANSIBLE_CONFIG": str(work / "ansible.cfg"),
            "ANSIBLE_TIMEOUT": "8",
            **environment,
        }
        command = [self.program, "-i", "inventory.yml", "play.yml", *options]
        began = time.monotonic()
        done = subprocess.run(command, cwd=work, env=settings, capture_output=True, text=True, check=False, timeout=240)
        run = {"seconds": time.monotonic() - began, "screen": done.stdout + done.stderr}
        assert all((work / f"{name}.json").exists() for name in questions), run["screen"]
        return {name: {**json.loads((work / f"{name}.json").read_text()), **run} for name in questions}

    def login(self) -> dict[str, object]:
        return {
            "ansible_host": "127.0.0.1",
            "ansible_port": self.port,
            "ansible_user": FREE,
            "ansible_ssh_private_key_file": f"{self.directory}/key",
            "ansible_ssh_common_args": "-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null",
            "ansible_ssh_args": "-C -o ControlMaster=no",
        }


@pytest.fixture(scope="module")
def controller(sshd):
    return Controller(Path(sys.executable).with_name("ansible-playbook"), *sshd)


BECOME = {"become": True, "environment": {"FLAVOUR": "very vanilla"}}
SUDO_PASS = {"ansible_user": PASS, "ansible_become_password": PASSWORD}
TTY = {"ansible_user": TTY_USER}
SU = {"ansible_become_method": "su", "ansible_become_user": FREE, "ansible_become_password": PASSWORD}
LOCAL = {"ansible_connection": "local"}

# The host's variables, the task's keywords, and the user who must run the commands.
WAYS = {
    "ssh": ({}, {"environment": {"FLAVOUR": "very vanilla"}}, FREE),
    "ssh-sudo": ({}, BECOME, "root"),
    "ssh-sudo-to-user": ({"ansible_become_user": NONE}, BECOME, NONE),
    "ssh-sudo-password": (SUDO_PASS, BECOME, "root"),
    "ssh-sudo-requiretty": (TTY, BECOME, "root"),
    "ssh-su": ({**SU, "ansible_user": NONE}, BECOME, FREE),
    "local": (LOCAL, {"environment": {"FLAVOUR": "very vanilla"}}, "root"),
    "local-sudo": ({**LOCAL, "ansible_become_user": FREE}, BECOME, FREE),
    "local-su": ({**LOCAL, **SU}, BECOME, FREE),
}


@pytest.fixture(scope="module", params=["True", "False"], ids=["pipelining", "no-pipelining"])
def outputs_by_way(request, controller):
    questions = {way: Question(host_vars, task) for way, (host_vars, task, _user) in WAYS.items()}
    verbosity = ["-vvvvv"] if request.param == "True" else []
    return controller.collect_each(questions, *verbosity, ANSIBLE_PIPELINING=request.param)


@pytest.mark.parametrize("way", WAYS)
def test_output_arrives_intact_over_every_connection_and_become_method(outputs_by_way, way):
    """Each output is a list of state, exit code, standard output, standard error and reason."""
    collected = outputs_by_way[way]
    _host_vars, _task, user = WAYS[way]
    assert collected.get("complete"), collected | {"screen": collected["screen"][-1500:]}
    outputs = collected["outputs"]
    assert outputs["who"][:4] == ["ok", 0, f"{user}\n", "CANARY-42\n"]
    assert outputs["bytes"][:3] == ["failed", 3, "a\r\n\udcff\x01\t b\n"]
    assert outputs["big"][2].count("CANARY-42\n") == 5000
    assert outputs["slow"][2] == "slow\n"
    assert outputs["pad"][2] == outputs["pad2"][2] == "padded\n"
    assert outputs["environment"][2] == "very vanilla\n"
    assert abs(collected["clock"]["skew_s"]) <= collected["clock"]["skew_error_s"]
    assert "CANARY-42" not in collected["screen"]


# The host's variables, the class of the error, and a part of its reason.
BLOCKERS = {
    "sudo-wrong-password": ({**SUDO_PASS, "ansible_become_password": "wrong"}, "HostFailed", "sudo: the password is wrong"),
    "sudo-no-password": ({"ansible_user": PASS}, "HostFailed", "sudo: a password is needed and none was given"),
    "su-wrong-password": ({**SU, "ansible_user": NONE, "ansible_become_password": "wrong"}, "HostFailed", "su: the password is wrong"),
    "closed-port": ({"ansible_port": 9}, "NotReached", "onnection refused"),
    "unknown-host": ({"ansible_host": "no-such-host.invalid"}, "NotReached", "no-such-host.invalid"),
    "unknown-user": ({"ansible_user": NOBODY}, "NotReached", "Permission denied"),
    "sudo-to-unknown-user": ({**LOCAL, "ansible_become_user": NOBODY}, "HostFailed", "sudo: "),
}


@pytest.fixture(scope="module", params=[[], ["-vvvv"]], ids=["quiet", "verbose"])
def outputs_by_blocker(request, controller):
    questions = {name: Question(host_vars, BECOME) for name, (host_vars, _error, _reason) in BLOCKERS.items()}
    return controller.collect_each(questions, *request.param)


@pytest.mark.parametrize("blocker", BLOCKERS)
def test_a_failed_login_is_reported_in_one_line_without_the_password(outputs_by_blocker, blocker):
    collected = outputs_by_blocker[blocker]
    _host_vars, error, reason = BLOCKERS[blocker]
    assert collected.get("error") == error, collected["reason"]
    assert reason in collected["reason"]
    assert "\n" not in collected["reason"]
    assert PASSWORD not in collected["reason"]


def test_a_host_that_accepts_and_never_responds_is_given_up_at_the_deadline(controller):
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        silent.listen()
        collected = controller.collect(Question({"ansible_port": silent.getsockname()[1]}, deadline=2), ANSIBLE_TIMEOUT="60")
    assert collected["error"] == "NoUsableOutput"
    assert "no response within 7 s" in collected["reason"]  # the deadline, and 5 s of grace
    assert collected["seconds"] < 40  # well before the timeout of SSH, however long Ansible takes to start


def test_commands_that_hang_keep_to_the_deadline(controller):
    commands = {"first": "echo first", "hang": "trap '' TERM; sleep 77", "slow": "sleep 78", "never": "echo never"}
    collected = controller.collect(Question(task=BECOME, commands=commands, deadline=4))
    states = {name: output[0] for name, output in collected["outputs"].items()}
    assert states == {"first": "ok", "hang": "timeout", "slow": "timeout", "never": "not_run"}
    assert collected["complete"]


def test_a_delegated_task_runs_on_the_other_host(controller):
    """The host "other" has a local connection, so its user is root and not the one who logs in over SSH."""
    collected = controller.collect(Question(task={"delegate_to": "other"}))
    _state, _exit_code, user, *_rest = collected["outputs"]["who"]
    assert user == "root\n"


def test_delegated_jobs_use_each_hosts_own_account_and_password(controller):
    """Both hosts have the same address. Their shell notes who runs it, and passes only sudo on, so the topology is tried on both."""
    work = Path(tempfile.mkdtemp(dir=controller.directory))
    work.chmod(0o777)
    (work / "shell").write_text(f'#!/bin/sh\n[ -n "$SUDO_USER" ] || exec /bin/sh "$@"\ntouch "{work}/became-$SUDO_USER"\nexit 1\n')
    (work / "shell").chmod(0o755)
    variables = {
        **controller.login(),
        "accounts": {"zk1": {"user": PASS, "password": PASSWORD}, "zk2": {"user": OTHER_PASS, "password": OTHER_PASSWORD}},
        "ansible_user": "{{ accounts[inventory_hostname].user }}",
        "ansible_become": True,
        "ansible_become_password": "{{ accounts[inventory_hostname].password }}",
        "ansible_shell_executable": str(work / "shell"),
    }
    runner = AnsibleRunner(work)
    runner.write("fleet.yml", {"all": {"children": {"zookeeper": {"hosts": {"zk1": None, "zk2": None}}}, "vars": variables}})

    ended = runner.run(str(controller.program), "midonet.diagnostics.compare", "-i", "fleet.yml", "-e", "midonet_since=1h")

    assert {file.name for file in work.glob("became-*")} == {f"became-{PASS}", f"became-{OTHER_PASS}"}, ended.output


def test_a_login_shell_that_prints_messages_does_not_corrupt_the_output(controller):
    profile = Path(f"/home/{FREE}/.bashrc")
    before = profile.read_bytes() if profile.exists() else b""
    try:
        profile.write_text("echo 'Welcome! you have mail'; printf 'no newline'; echo complaint >&2; export LC_ALL=ja_JP.UTF-8\n")
        collected = controller.collect(Question(task={"environment": {"FLAVOUR": "x"}}))
    finally:
        profile.write_bytes(before)
    assert collected["complete"]
    _state, _exit_code, user, *_rest = collected["outputs"]["who"]
    assert user == f"{FREE}\n"
