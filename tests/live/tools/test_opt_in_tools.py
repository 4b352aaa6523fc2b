# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The opt-in tools leave nothing on a lab's hosts, however we log in and however the run ends.

sshd, sudo, su, tcpdump, the probe and ZooKeeper are real; mm-trace and mn-conf are the lab's stand-ins. `make live` runs one case, and
`make live SUITE=tools` all of them, most of which wait for the tools' 60 seconds.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
NAME = f"tools{os.getpid()}"
STATE = Path("/run/midonet-lab") / NAME
ENVIRONMENT = {
    **os.environ,
    "MIDONET_LAB": NAME,
    "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
    "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
    "LC_ALL": "C.UTF-8",
}
SENDER, RECEIVER = "compute1", "compute2"
TRACE = {"midonet_from": "10.0.0.41", "midonet_to": "10.0.0.42"}
DEBUG = {"midonet_debug_minutes": 1}
ALL_TOOLS = {**TRACE, **DEBUG, "midonet_probe": True, "midonet_capture": True, "midonet_mm_trace": True}
TOOL_LIMIT_S = 90  # the tools' 60 seconds, plus time to clean up on a busy machine
CONNECTIVITY_LIMIT_S = 240
CLEAN_UP_S = 20  # for a tool that was told to stop

PASSWORD = "correct-horse-7"
LOGINS = {
    "root": {},
    "sudo": {"ansible_user": "plain", "ansible_become": True},
    "sudo-use_pty": {"ansible_user": "pty", "ansible_become": True},
    # use_pty only takes effect on a terminal, which requiretty makes us ask for.
    "sudo-use_pty-requiretty": {"ansible_user": "terminal", "ansible_become": True},
    "su": {"ansible_user": "plain", "ansible_become": True, "ansible_become_method": "su", "ansible_become_password": PASSWORD},
}
ACCOUNTS = f"""
echo root:{PASSWORD} | chpasswd
for user in plain pty terminal; do
  useradd -m -p '*' $user && cp -r /root/.ssh /home/$user && chown -R $user /home/$user
  echo "$user ALL=(ALL) NOPASSWD: ALL"
done >/etc/sudoers.d/test
printf '%s\\n' 'Defaults:plain !use_pty' 'Defaults:pty use_pty' 'Defaults:terminal use_pty, requiretty' >>/etc/sudoers.d/test
"""
# Excludes the SSH sessions, this command itself (it has no parent on the host), and the state of sudo and PAM.
SNAPSHOT = """
ps -e -o ppid= -o pid= -o args= | awk -v me=$$ '$1 != me && $2 != me && $3 != "sshd:" { $1 = ""; print "process" $0 }'
find /etc /run /tmp /var/tmp /dev/shm /root /home ! -path '/run/sudo*' ! -name motd.dynamic | sed 's/^/file /'
find /etc -type f -exec cksum {} +
mn-conf dump -h local | sed 's/^/setting /'
mm-trace list
ip -d link | grep -o 'promiscuity [0-9]*' | cat -n
"""

Snapshot = set[str]
# make live runs only sudo.
EVERY_LOGIN = [login if login == "sudo" else pytest.param(login, marks=pytest.mark.long) for login in LOGINS]


def lab(*words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, str(ROOT / "testbed/lab/lab.py"), *words]
    return subprocess.run(command, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=check)


def on(host: str, shell: str) -> str:
    """Run a shell command on a host of the lab, and return its output."""
    return lab("exec", host, "sh", "-c", shell).stdout


def snapshot() -> Snapshot:
    """Return the processes, files, settings and tracers of the sender and the receiver."""
    return {f"{host}: {line}" for host in (SENDER, RECEIVER) for line in on(host, SNAPSHOT).splitlines()}


def changes_after(seconds: float, before: Snapshot) -> list[str]:
    """Wait up to `seconds` for the hosts to match the snapshot again, and return the remaining differences."""
    deadline = time.monotonic() + seconds
    while (changes := before ^ snapshot()) and time.monotonic() < deadline:
        time.sleep(2)
    return sorted(change[:200] for change in changes)


def eventually(condition: Callable[[], object], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if condition():
            return True
        time.sleep(0.05)
    return False


def is_armed(tool: str) -> bool:
    """Return whether the timer that undoes a tool has started on the sender."""
    pid = (STATE / "hosts" / SENDER / "pid").read_text().strip()
    return any(Path(f"/proc/{pid}/root/run").glob(f"midonet-undo*.{tool}/timer"))


class Controller:
    """A runner for playbooks on the lab, with one login method."""

    def __init__(self, login: str, directory: Path) -> None:
        self.variables = {**LOGINS[login], "midonet_record_dir": str(directory), "midonet_host_deadline": 60}

    def start(self, playbook: str, variables: dict[str, object]) -> subprocess.Popen[str]:
        command = [str(Path(sys.executable).with_name("ansible-playbook")), f"midonet.diagnostics.{playbook}"]
        command += ["-i", str(STATE / "inventory.yml"), "-e", json.dumps({**self.variables, **variables})]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen(command, env=ENVIRONMENT, text=True, start_new_session=True, **streams)

    def run(self, playbook: str, variables: dict[str, object]) -> str:
        """Run a playbook, and return its output as one line."""
        return " ".join(self.start(playbook, variables).communicate()[0].split())

    def kill_trace_at(self, tool: str) -> None:
        """Start all tools. As soon as this one is armed, kill the playbook and cut its connections."""
        with self.start("trace", ALL_TOOLS) as playbook:
            was_armed = eventually(lambda: is_armed(tool), 120)
            os.killpg(playbook.pid, signal.SIGKILL)
            disconnect()
        assert was_armed


def disconnect() -> None:
    """Close the persistent SSH connections, whose processes would count as leftovers."""
    for connection in (STATE / "ssh/cp").iterdir():
        subprocess.run(["ssh", "-o", f"ControlPath={connection}", "-O", "exit", "lab"], capture_output=True, check=False)


def kill_on_hosts(pattern: str) -> None:
    """Kill the matching processes on the sender and the receiver, each of which has its own PID namespace."""
    for host in (SENDER, RECEIVER):
        lab("exec", host, "pkill", "-KILL", "-f", pattern, check=False)


@pytest.fixture(scope="module")
def before() -> Iterator[Snapshot]:
    """Start the lab, and yield a snapshot of its hosts before any tool is used."""
    prepared = lab("prepare", "--fleet", "small", check=False)
    if prepared.returncode:
        pytest.skip(f"NOT RUN: {prepared.stderr.strip()}")
    try:
        lab("up", "--fleet", "small")
        for host in (SENDER, RECEIVER, "gw1", "api1", "zk1"):
            on(host, ACCOUNTS)
        # Someone else's tracer and log level, which must survive. The lab's stand-ins create their own files on first use.
        for host in (SENDER, RECEIVER):
            on(host, "mm-trace add --debug --limit 20 --ip-src 10.0.0.41 --ip-dst 10.0.0.42; mm-dpctl datapath --dump midonet")
        on(SENDER, "echo 'agent.loggers.root = WARN' | mn-conf set -h local")
        # Intersecting two snapshots removes the agent's short-lived processes.
        yield snapshot() & snapshot()
    finally:
        lab("down")


@pytest.mark.parametrize("login", EVERY_LOGIN)
def test_a_finished_trace_undoes_every_tool_except_debug_logging_which_can_be_ended_early(
    login: str, before: Snapshot, tmp_path: Path
) -> None:
    screen = Controller(login, tmp_path).run("trace", {**ALL_TOOLS, "midonet_debug_minutes": 10})
    assert f"{SENDER} undo: done" in screen and f"{RECEIVER} undo: done" in screen, screen
    assert "failed to start" not in screen, screen
    disconnect()
    assert "DEBUG" in on(SENDER, "mn-conf get -h local agent.loggers.root")
    end_early = re.search(r"to end that early: (touch \S+)", screen)
    assert end_early, screen
    on(SENDER, end_early[1])
    assert changes_after(CLEAN_UP_S, before) == []


@pytest.mark.long
@pytest.mark.parametrize("tool", ["mm_trace", "probe"], ids=["at the first tool", "at the last tool"])
@pytest.mark.parametrize("login", LOGINS)
def test_the_hosts_undo_all_tools_by_themselves_when_the_playbook_is_killed(
    login: str, tool: str, before: Snapshot, tmp_path: Path
) -> None:
    Controller(login, tmp_path).kill_trace_at(tool)
    assert changes_after(TOOL_LIMIT_S, before) == []


@pytest.mark.long
@pytest.mark.parametrize("login", ["root", "sudo", "su"])
def test_the_tools_are_undone_even_if_their_timers_are_killed_too(login: str, before: Snapshot, tmp_path: Path) -> None:
    Controller(login, tmp_path).kill_trace_at("probe")
    time.sleep(3)
    kill_on_hosts(" midonet-undo /")
    assert "DEBUG" in on(SENDER, "mn-conf get -h local agent.loggers.root")
    assert changes_after(TOOL_LIMIT_S, before) == []


@pytest.mark.long
def test_tools_whose_shells_were_all_killed_are_reported_with_a_fix_that_works(before: Snapshot, tmp_path: Path) -> None:
    """The capture and the probe still end by themselves, but nothing is left to undo the rest."""
    controller = Controller("sudo", tmp_path)
    controller.kill_trace_at("probe")
    time.sleep(3)
    kill_on_hosts("^sh -c .* midonet-(undo|tool) ")

    def tools_running() -> list[str]:
        return [line for line in snapshot() - before if re.search("process .*(tcpdump|AF_PACKET)", line)]

    assert tools_running()
    assert eventually(lambda: not tools_running(), TOOL_LIMIT_S)

    controller.run("troubleshoot", {})
    diagnosis = json.loads(max(tmp_path.glob("2*/diagnosis.json")).read_text())
    findings = [finding for warning in diagnosis["warnings"] for finding in warning["findings"] if finding["check"] == "agent.tools.left"]
    on_sender = {finding["subject"]["name"].rpartition(".")[2] for finding in findings if finding["subject"]["host"] == SENDER}
    assert on_sender == {"debug", "mm_trace", "capture", "probe"}
    for finding in findings:
        fix = finding["remedy"].split("`")[1]
        on(finding["subject"]["host"], fix)
    assert changes_after(CLEAN_UP_S, before) == []


@pytest.mark.long
@pytest.mark.parametrize("login", ["sudo", "su"])
def test_the_lock_of_a_killed_timer_does_not_block_the_next_locate(login: str, before: Snapshot, tmp_path: Path) -> None:
    controller = Controller(login, tmp_path)
    locate = {"midonet_vm": "10.0.0.41", "midonet_debug_minutes": 10}
    assert "the agent logs at DEBUG" in controller.run("locate", locate)
    kill_on_hosts("^sh -c .* midonet-(undo|tool) ")
    assert "the agent logs at DEBUG" in controller.run("locate", locate)
    on(SENDER, "touch /var/run/midonet-undo.debug/stop")
    assert changes_after(CLEAN_UP_S, before) == []


def is_test_network_gone(controller: Controller) -> bool:
    """Return whether smoke no longer mentions the network that the connectivity test creates."""
    return "midonet-diagnostics-" not in controller.run("smoke", {})


@pytest.mark.parametrize("login", EVERY_LOGIN)
def test_a_finished_connectivity_test_leaves_nothing(login: str, before: Snapshot, tmp_path: Path) -> None:
    controller = Controller(login, tmp_path)
    screen = controller.run("smoke", {"midonet_connectivity": True})
    assert "3 host pairs tested" in " ".join(screen.split()) and "connectivity.tunnel" not in screen, screen
    assert is_test_network_gone(controller)
    disconnect()
    assert changes_after(CLEAN_UP_S, before) == []


@pytest.mark.long
@pytest.mark.parametrize("login", ["root", "sudo"])
def test_the_hosts_clean_up_by_themselves_when_a_connectivity_test_is_killed(login: str, before: Snapshot, tmp_path: Path) -> None:
    controller = Controller(login, tmp_path)
    with controller.start("connectivity", {"midonet_host_deadline": 30}) as playbook:
        was_armed = eventually(lambda: is_armed("endpoints"), 120)
        os.killpg(playbook.pid, signal.SIGKILL)
    assert was_armed and not is_test_network_gone(controller)
    disconnect()
    assert changes_after(CONNECTIVITY_LIMIT_S, before) == []
    assert eventually(lambda: is_test_network_gone(controller), 60)  # the API host's timer is the last
