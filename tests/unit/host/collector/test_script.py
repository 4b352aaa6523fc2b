"""Run the collector's script under every installed shell."""

from __future__ import annotations

import contextlib
import os
import pty
import shutil
import signal
import socket
import subprocess
import threading
import time
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import decode
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import REAL_PRIORITIES, SHELLS, Run, available_shells, make_command, processes_with

# A collector kills the stray processes that carry its nonce, so tests that run in parallel must not share one.
NONCE = os.urandom(16).hex()
ROOT = Path(__file__).resolve().parents[4]

pytestmark = pytest.mark.skipif(not Path("/proc/self/stat").exists(), reason="the collector is for Linux")


# Harmless differences between the shells.
QUIRKS = {
    "ksh93": {
        "test_much_output_is_cut_at_the_cap": "its pipes are sockets, which a writer is told of in other words",
        "test_a_command_holds_no_descriptor_of_the_collector": "its pipes are sockets",
    },
    "mksh": {
        "test_a_command_holds_no_descriptor_of_the_collector": "it lists descriptors that it closes before it runs a program",
        "test_without_the_tools_that_may_be_missing": "it has no printf of its own",
        "test_the_argument_form": "it has no printf of its own",
    },
    "yash": {
        "test_orphans_are_found_by_their_environment": "it does not end what a killed subshell began",
        "test_binary_and_forged_output_survive": "it reads no further than to a NUL",
        "test_without_the_tools_that_may_be_missing": "it waits for what it has begun",
    },
}


@pytest.fixture(params=available_shells())
def shell(request):
    reason = QUIRKS.get(request.param, {}).get(request.node.originalname)
    if reason:
        pytest.skip(reason)
    return request.param


def tools(directory: Path, *names: str) -> str:
    """Link only these programs into the directory, and return it for use as PATH."""
    for name in names:
        found = shutil.which(name)
        assert found, name
        (directory / name).symlink_to(found)
    return str(directory)


NEEDED = ("sh", "head", "cat", "date", "sleep", "tail", "kill", "sed", "grep", "tr")


def test_commands_that_finish(shell):
    run = Run(
        [
            make_command("out", "echo hello; echo 'it'\"'\"'s'"),
            make_command("no_newline", "printf abc"),
            make_command("both", "echo out; echo err >&2; exit 3"),
            make_command("err_without_newline", "printf oops >&2"),
            make_command("silent", "true"),
            make_command("false", "false"),
            make_command("missing", "no_such_program --x"),
            make_command("variables", 'echo "$LC_ALL $0"; cd /; umask'),
            make_command("input", "cat; echo end"),
            make_command("killed_first", "cat /proc/self/oom_score_adj"),
            make_command("syntax", "if then"),
            make_command("sets_options", "set -eu; echo before; false; echo after"),
            make_command("last", "echo last"),
        ],
        shell,
    )
    assert run.collected.complete and run.collected.reason == "" and run.noise == ""
    out = run.outputs
    assert out["out"].stdout == "hello\nit's\n" and out["out"].state == "ok" and out["out"].exit_code == 0
    assert out["no_newline"].stdout == "abc"
    assert (out["both"].stdout, out["both"].stderr, out["both"].exit_code, out["both"].state) == ("out\n", "err\n", 3, "failed")
    assert out["both"].reason == "err"
    assert (out["err_without_newline"].stderr, out["err_without_newline"].exit_code) == ("oops", 0)
    assert (out["silent"].stdout, out["silent"].stderr, out["silent"].state) == ("", "", "ok")
    assert (out["false"].exit_code, out["false"].state) == (1, "failed")
    assert out["missing"].exit_code == 127 and "no_such_program" in out["missing"].stderr
    assert out["variables"].stdout.startswith("C ") and out["variables"].stdout.endswith("77\n")
    assert out["input"].stdout == "end\n"
    assert out["killed_first"].stdout == "1000\n", "where memory runs out, the kernel kills the collector before a service"
    assert out["syntax"].state in ("failed", "killed") and out["syntax"].stdout == ""
    assert (out["sets_options"].stdout, out["sets_options"].exit_code) == ("before\n", 1)
    assert out["last"].stdout == "last\n"
    assert abs(run.collected.host_epoch_s - time.time()) < run.seconds + 5
    assert out["last"].started.startswith("20")
    assert run.left == [] and run.files_left == []


@pytest.mark.slow
@pytest.mark.parametrize("lane", ["serial", "slow"])
def test_a_hanging_process_tree_is_killed(shell, lane):
    hang = "echo begun; trap '' TERM; (trap '' TERM; sleep 301) & sh -c 'trap \"\" TERM; sleep 302; sleep 303'; sleep 304"
    run = Run([make_command("hang", hang, timeout_s=1, lane=lane), make_command("after", "echo after", lane=lane)], shell)
    assert run.collected.complete
    assert (run.outputs["hang"].state, run.outputs["hang"].stdout) == ("timeout", "begun\n")
    assert "1 s" in run.outputs["hang"].reason
    assert run.outputs["after"].stdout == "after\n"
    assert run.left == []
    assert run.seconds < 55


def test_orphans_are_found_by_their_environment(shell):
    orphan = "(sleep 311 & (while :; do sleep 1; done) & ) >/dev/null 2>&1; sh -c '(sleep 312 &) ; :' >/dev/null 2>&1; echo done"
    holder = "(setsid sleep 313 &); (sleep 314 &); echo held"
    run = Run([make_command("orphan", orphan), make_command("holder", holder, timeout_s=1), make_command("after", "echo after")], shell)
    assert run.outputs["orphan"].stdout == "done\n" and run.outputs["orphan"].state == "ok"
    assert run.outputs["holder"].stdout == "held\n"
    assert run.outputs["after"].stdout == "after\n"
    assert run.left == []
    assert run.seconds < 55


@pytest.mark.slow
def test_an_untraceable_child_does_not_block_other_commands(shell):
    escape = "(env -i setsid sleep 17 &); sleep 0.1; echo away"
    run = Run([make_command("escape", escape, timeout_s=1), make_command("after", "echo after")], shell)
    assert run.outputs["escape"].stdout == "away\n" or run.outputs["escape"].state == "abandoned"
    assert run.outputs["after"].stdout == "after\n"
    assert run.seconds < 55


def test_much_output_is_cut_at_the_cap(shell):
    run = Run(
        [
            make_command("yes", "yes 0123456789", cap_bytes=1000),
            make_command("exact", "printf 0123456789", cap_bytes=10),
            make_command("stubborn", "trap '' PIPE; while echo x; do :; done 2>/dev/null; echo gave up >&2", cap_bytes=10, timeout_s=2),
            make_command("errors", "yes 'a line of complaint' | head -n 100000 >&2; echo the last word >&2; exit 7"),
            make_command("endless_errors", "yes complaint >&2", timeout_s=1),
            make_command("after", "echo after"),
        ],
        shell,
    )
    out = run.outputs
    assert len(out["yes"].stdout) == 1000 and out["yes"].truncated and out["yes"].state == "ok"
    assert out["exact"].stdout == "0123456789" and not out["exact"].truncated
    assert out["stubborn"].truncated
    assert out["errors"].exit_code == 7 and out["errors"].reason == "the last word" and len(out["errors"].stderr) < 10000
    assert len(out["endless_errors"].stderr) < 10000 and out["endless_errors"].state == "timeout"
    assert out["after"].stdout == "after\n"
    assert run.left == []


def test_binary_and_forged_output_survive(shell):
    forged = "printf '\\n==00000000000000000000000000000000 end 0\\n\\n==0123 bye 1\\n'; echo '== end'"
    every = "printf '" + "".join(f"\\{byte:03o}" for byte in range(256)) + "'"
    run = Run(
        [
            make_command("binary", every),
            make_command("forged", forged),
            make_command("nul_error", "printf 'a\\000b\\n' >&2"),
            make_command("z", "echo z"),
        ],
        shell,
    )
    assert run.outputs["binary"].stdout.encode("utf-8", "surrogateescape") == bytes(range(256))
    assert run.outputs["forged"].stdout.count("\n") == 5 and run.outputs["forged"].exit_code == 0
    assert run.outputs["nul_error"].exit_code == 0
    assert run.outputs["z"].stdout == "z\n"


def test_the_nonce_is_nowhere_a_command_could_print_it(shell):
    run = Run([make_command("env", "env; cat /proc/self/environ; tr '\\000' '\\n' </proc/$PPID/cmdline")], shell)
    assert run.nonce not in run.outputs["env"].stdout
    assert "MIDONET_COLLECTOR=" in run.outputs["env"].stdout


def test_a_command_holds_no_descriptor_of_the_collector(shell):
    # In both the shell and a child, 0 is /dev/null, 1 and 2 are the command's pipes, and nothing else is open.
    look = "read -r me rest </proc/self/stat; sleep 0.5 & p=$!; sleep 0.2; ls -l /proc/$me/fd /proc/$p/fd; wait"
    filtered = make_command("filtered", look, scrub=("ini_secrets",))
    run = Run([make_command("look", look), make_command("slow", look, lane="slow"), filtered], shell)
    for name in ("look", "slow", "filtered"):
        lines = [line for line in run.outputs[name].stdout.splitlines() if " -> " in line]
        assert lines
        numbers = {int(line.split(" -> ")[0].split()[-1]) for line in lines}
        pipes = {line.split(" -> ")[1] for line in lines if "pipe:" in line}
        assert len(pipes) == 2, lines
        # busybox keeps its own copy while a redirection is in force
        assert numbers <= {0, 1, 2, 10, 255}, lines


def test_the_slow_lane_runs_beside_and_does_not_wait(shell, tmp_path):
    """Each lane waits for a file that the other one makes."""
    wait_for = f"until [ -e {tmp_path}/{{}} ]; do sleep 0.1; done".format
    run = Run(
        [
            make_command("big", f"head -c 3000000 /dev/zero; : >{tmp_path}/big; {wait_for('two')}", cap_bytes=4_000_000, lane="slow"),
            make_command("late", "echo late", lane="slow"),
            make_command("one", wait_for("big")),
            make_command("two", f": >{tmp_path}/two; echo two"),
        ],
        shell,
    )
    assert len(run.outputs["big"].stdout) == 3000000 and run.outputs["big"].state == "ok"
    assert run.outputs["late"].stdout == "late\n"
    assert run.outputs["two"].stdout == "two\n"
    assert run.outputs["one"].state == "ok"


def test_the_deadline_keeps_what_was_collected(shell):
    run = Run(
        [
            make_command("first", "echo first"),
            make_command("hang", "echo partial; sleep 321", timeout_s=100),
            make_command("never", "echo never"),
            make_command("slow_hang", "echo partial; sleep 322", timeout_s=100, lane="slow"),
            make_command("slow_never", "echo never", lane="slow"),
        ],
        shell,
        deadline_s=3,
    )
    out = run.outputs
    assert run.collected.complete
    assert out["first"].stdout == "first\n"
    for name in ("hang", "slow_hang"):
        assert out[name].stdout == "partial\n" and out[name].state == "timeout" and "deadline" in out[name].reason
    for name in ("never", "slow_never"):
        assert out[name].state == "not_run" and "deadline" in out[name].reason
    assert run.seconds < 55
    assert run.left == []


def test_without_the_tools_that_may_be_missing(shell, tmp_path):
    path = tools(tmp_path, *NEEDED)
    run = Run(
        [
            make_command("ok", "echo ok"),
            make_command("hang", "sh -c 'trap \"\" TERM; (sleep 331) & sleep 332' & sleep 333", timeout_s=1),
            make_command("slow", "echo slow", lane="slow"),
        ],
        shell,
        path=path,
        env={"LC_ALL": "de_DE.UTF-8", "LANGUAGE": "ja"},
    )
    assert run.outputs["ok"].stdout == "ok\n"
    assert run.outputs["hang"].state == "timeout"
    assert run.outputs["slow"].stdout == "slow\n"
    assert run.left == []


def test_network_helpers_report_a_missing_tool(tmp_path):
    # /usr/sbin is always searched; no tool for TCP lives there.
    path = tools(tmp_path, *NEEDED)
    run = Run([make_command("say", "printf ruok | say 127.0.0.1 1"), make_command("connect", "connect 127.0.0.1 1")], "dash", path=path)
    assert run.outputs["say"].exit_code == 69 and "no tool" in run.outputs["say"].reason
    assert run.outputs["connect"].stdout.startswith("connect 127.0.0.1 1 no_tool")


def network_tools() -> list[str]:
    """List the installed TCP clients, with each variant of nc separately."""
    return [name for name in ("bash", "nc.openbsd", "nc.traditional", "ncat", "busybox") if shutil.which(name)]


@pytest.fixture(params=network_tools())
def only_tool(request, tmp_path):
    """Return a PATH that has only one TCP client."""
    path = tools(tmp_path, *NEEDED, "true")
    name = "nc" if request.param.startswith("nc.") else request.param
    (tmp_path / name).symlink_to(shutil.which(request.param))
    return path


class Server(threading.Thread):
    """A TCP server that sends a fixed response.

    With `close`, it then closes the connection like ZooKeeper. Otherwise it keeps it open like Cassandra.
    """

    def __init__(self, response: bytes, close: bool) -> None:
        super().__init__(daemon=True)
        self.response, self.close, self.heard, self.kept = response, close, b"", []
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.port = self.socket.getsockname()[1]
        self.start()

    def run(self) -> None:
        while True:
            try:
                connection, _address = self.socket.accept()
            except OSError:
                return
            with contextlib.suppress(OSError):
                connection.settimeout(5)
                heard = connection.recv(100)
                self.heard += heard
                if heard and self.response:
                    connection.sendall(self.response)
            if self.close:
                connection.close()
            else:
                self.kept.append(connection)


@pytest.mark.slow
def test_say(only_tool):
    ruok, cql, silent = Server(b"imok", True), Server(b"\x84\x00\x00\x06\x00\x00\x00\x00\xff\n", False), Server(b"", False)
    run = Run(
        [
            make_command("ruok", f"printf ruok | say 127.0.0.1 {ruok.port}"),
            make_command("cql", f"printf '\\004\\000\\000' | say 127.0.0.1 {cql.port}"),
            make_command("silent", f"printf x | say 127.0.0.1 {silent.port}"),
            make_command("refused", "printf x | say 127.0.0.1 1"),
        ],
        "dash",
        path=only_tool,
    )
    out = run.outputs
    assert out["ruok"].stdout == "imok" and ruok.heard == b"ruok" and out["ruok"].duration_ms < 2500
    assert out["cql"].stdout.encode("utf-8", "surrogateescape") == cql.response and cql.heard == b"\x04\0\0"
    assert out["cql"].state == "ok"
    assert out["silent"].stdout == ""
    assert out["refused"].state == "failed" and out["refused"].stdout == ""
    assert max(output.duration_ms for output in out.values()) < 10_000
    assert run.left == []


def test_connect(only_tool):
    kept, full = Server(b"", False), socket.create_server(("127.0.0.1", 0), backlog=0)
    # With a full accept queue, the server behaves like a host that drops packets.
    fillers = [socket.socket() for _ in range(4)]
    for filler in fillers:
        filler.setblocking(False)
        filler.connect_ex(full.getsockname())
    time.sleep(0.2)
    targets = [("127.0.0.1", kept.port), ("127.0.0.1", 1), ("127.0.0.1", full.getsockname()[1]), ("no-such-host.invalid", 2181)]
    command = "; ".join(f"connect {host} {port}" for host, port in targets)
    run = Run([make_command("connect", command)], "dash", path=only_tool)
    lines = [line.split() for line in run.outputs["connect"].stdout.splitlines()]
    assert [(line[0], line[1], int(line[2])) for line in lines] == [("connect", *target) for target in targets]
    assert [line[3] for line in lines] == ["open", "refused", "timeout", "unresolved"], lines
    assert run.left == []


LOG = """\
2015.07.23 10:12:01.000 INFO  [main] connection -  all is well, and it takes many more words until one says ERROR here
2015.07.23 10:12:02.000 ERROR [main] simulation -  the first
java.io.IOException: Invalid argument
\tat one
\tat two
\tat three
\tat four
\tat five
2015.07.23 10:12:03.000 DEBUG [main] simulation -  nothing
2015.07.23 10:12:04.000 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected
Jul 23, 2015 7:12:20 PM org.apache.catalina.core.StandardContext startInternal
SEVERE: Error listenerStart
 WARN [main] 2015-07-23 19:12:17,000 CassandraDaemon.java (line 387) Listening
"""


def test_log_records(shell, tmp_path):
    (tmp_path / "one.log").write_text(LOG)
    (tmp_path / "empty.log").write_text("")
    awk = make_command("all", f"log_records 4000 'event[.]agent[.]' {tmp_path}/o*.log {tmp_path}/empty.log {tmp_path}/none*")
    few = make_command("few", f"log_records 200 '' {tmp_path}/one.log")
    none = make_command("none", f"log_records 200 '' {tmp_path}/none*.log")
    outputs = Run([awk, few, none], shell).outputs
    _last_write, *lines = outputs["all"].stdout.split("\n")
    assert lines[0] == f"### {tmp_path}/one.log" and lines[-2] == f"### {tmp_path}/empty.log"
    kept = [line for line in LOG.split("\n") if line and not any(word in line for word in ("all is well", "nothing", "four", "five"))]
    assert lines[1:-2] == [*kept[:5], "\tat four", *kept[5:]]
    # The newest lines are kept, starting at a record boundary.
    assert outputs["few"].stdout.split("\n")[2:] == [*kept[-3:], ""]
    assert (outputs["none"].stdout, outputs["none"].stderr.strip()) == ("", f"no log: {tmp_path}/none*.log")


def test_an_unknown_warning_comes_back_with_its_innermost_exception(shell, tmp_path):
    head = ["2026.11.25 09:15:00.100 WARN  [main] x -  never seen before", "java.lang.RuntimeException: outer"]
    frames = [f"\tat frame{number}" for number in range(9)]
    causes = ["Caused by: java.io.IOException: middle", "Caused by: java.net.BindException: inner"]
    (tmp_path / "one.log").write_text("\n".join([*head, *frames, causes[0], *frames, causes[1], *frames, ""]))
    output = Run([make_command("log", f"log_records 4000 '' {tmp_path}/one.log")], shell).outputs["log"]
    assert output.stdout.splitlines()[2:] == [*head, *frames[:4], causes[1]]


def test_logs_are_read_as_far_back_as_is_asked(shell, tmp_path):
    now = time.time()

    def at(ago):
        return time.strftime("%Y.%m.%d %H:%M:%S", time.localtime(now - ago))

    times = {ago: at(ago) for ago in (7200, 600, 30)}
    log = tmp_path / "one.log"
    log.write_text("".join(f"{time}.000 ERROR [main] x -  {ago}\n" for ago, time in times.items()))
    every = make_command("every", f"log_records 4000 '' {log}")

    def read(**params):
        _last_write, head, *lines = Run([every], shell, params=params).outputs["every"].stdout.splitlines()
        assert head.startswith(f"### {log}")
        return head[len(f"### {log}") :], [line.rsplit(" ", 1)[1] for line in lines]

    assert read() == ("", ["7200", "600", "30"])
    # The first line of the part that was read is cut, so the records are complete from the second on.
    assert read(log_bytes="80") == (f" from {times[30]}", ["30"])
    # The oldest records are dropped to make the output fit.
    few = Run([make_command("few", f"log_records 50 '' {log}")], shell).outputs["few"].stdout.splitlines()
    assert few[1:] == [f"### {log} from {times[30]}", f"{times[30]}.000 ERROR [main] x -  30"]


def test_a_log_that_is_no_file_is_not_read(shell, tmp_path):
    (tmp_path / "output.log").symlink_to("/dev/stdout")
    os.mkfifo(tmp_path / "pipe.log")
    output = Run([make_command("logs", f"log_records 400 '' {tmp_path}/output.log {tmp_path}/pipe.log", timeout_s=3)], shell).outputs[
        "logs"
    ]
    assert (output.state, output.stdout) == ("ok", "")
    assert output.stderr.startswith("no log: ")


def test_finding_the_listening_address():
    with contextlib.ExitStack() as stack:
        ports = []
        for family, address in ((socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::ffff:127.0.0.2"), (socket.AF_INET6, "::")):
            listener = stack.enter_context(socket.socket(family))
            listener.bind((address, 0))
            listener.listen()
            ports.append(listener.getsockname()[1])
        command = "; ".join(f"listening {port}" for port in (*ports, f"1 {ports[0]}", "1 2"))
        said = Run([make_command("where", command)], "dash").outputs["where"].stdout.splitlines()
    assert said == [*(f"127.0.0.1 {port}" for port in ports), f"127.0.0.1 {ports[0]}", "127.0.0.1 1"]


def test_the_port_of_zookeeper(tmp_path):
    files = {
        "address first": "clientPortAddress=192.0.2.11\nclientPort=2182\n",
        "dynamic": "server.1=192.0.2.11:2888:3888:participant;192.0.2.11:2183\nserver.2=192.0.2.12:2888:3888;2183\n",
        "comment": "#clientPort=1\n clientPort = 2184 \n",
        "none": "tickTime=2000\nserver.1=192.0.2.11:2888:3888\n",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    command = "\n".join(f"zookeeper_port '{tmp_path}/{name}'" for name in files)
    assert Run([make_command("port", command)], "dash").outputs["port"].stdout.split() == ["2182", "2183", "2184", "2181"]


def run_on_terminal(command: list[str], **more) -> bytes:
    """Run a command on a pseudo-terminal and return its output."""
    reader, terminal = pty.openpty()
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal, **more):
        os.close(terminal)
        said = b""
        with contextlib.suppress(OSError):  # the other end is closed
            while part := os.read(reader, 65536):
                said += part
    os.close(reader)
    return said


def test_the_argument_form(shell, tmp_path):
    """The script is passed as plain text, and its output survives a terminal even with a minimal PATH."""
    every = 'i=0; while [ $i -lt 256 ]; do printf "\\\\$(printf %03o $i)"; i=$((i+1)); done; echo e >&2'
    commands = [make_command("quotes", "echo 'it'\"'\"'s ~ \\midolman' `echo \"$((1 + 1))\"`"), make_command("every", every)]
    command = f"echo motd; {script.compile_argument(commands, NONCE, 30)}; echo logout"
    assert "while [ \\$i -lt 256 ]" in command and "base64" not in command and "eval" not in command.partition("umask")[0]
    program, *options = SHELLS[shell]
    for path in (os.environ["PATH"], tools(tmp_path, *NEEDED)):
        said = run_on_terminal([shutil.which(program) or program, *options, "-c", command], env={"PATH": path})
        answer = decode(said, NONCE, commands)
        assert answer.complete and answer.outputs[0].stdout == "it's ~ \\midolman 2\n"
        assert answer.outputs[1].stdout.encode("utf-8", "surrogateescape") == bytes(range(256)) and answer.outputs[1].stderr == "e\n"


def test_no_java_without_memory(tmp_path):
    """The command is reported as not run. If free memory is unknown, Java is started."""
    commands = [make_command("java", "echo started", java=True), make_command("next", "echo next")]
    old, new = "MemFree: 9000 kB\nBuffers: 1000 kB\nCached: 40000 kB\n", "MemFree: 9 kB\nMemAvailable: 400000 kB\n"
    for text, told in ((old, "only 50 MB"), (new, ""), ("", "")):
        (tmp_path / "meminfo").write_text(text)
        source = script.compile_script(commands, NONCE, 30).replace("/proc/meminfo", str(tmp_path / "meminfo"))
        done = subprocess.run(["dash", "-s"], input=source.encode(), capture_output=True, check=True)
        first, second = decode(done.stdout, NONCE, commands).outputs
        assert second.stdout == "next\n" and (first.state == "not_run") == bool(told) and told in first.reason


def test_priorities():
    """Commands run at low priority unless they measure time."""
    for lane in ("serial", "slow"):
        commands = [make_command("low", "nice", lane=lane), make_command("clock", "nice", lane=lane, priority="normal")]
        said = Run(commands, "dash", prefix=REAL_PRIORITIES).outputs
        assert int(said["low"].stdout) > int(said["clock"].stdout)


def test_all_commands_of_the_roles_fit_into_arguments():
    commands = load_commands(sorted(ROOT.glob("roles/*/commands.yml")))
    params = {name: ["203.0.113.1:2181"] * 7 for command in commands for name in command.needs}
    groups = script.split(commands, params)
    assert sorted(position for group in groups for position in group) == list(range(len(commands)))
    for group in groups:
        command = script.compile_argument([commands[i] for i in group], NONCE, 30, params, numbers=group)
        assert len(command.encode()) <= script.ARGUMENT_LIMIT * (2 if len(group) == 1 else 1)
    # The commands of the connectivity test and the path probes are sent one at a time anyway.
    together = [command for command in commands if command.role != "connectivity" and "test_lifetime" not in command.needs]
    assert len(script.split(together, params)) <= 12
    call = {commands[position].id: number for number, group in enumerate(groups) for position in group}
    assert all(call[one.id] == call[one.after] for one in commands if one.after in call)


def test_all_commands_of_the_roles_are_shell(shell):
    """Every command parses under every shell; what it prints here does not matter."""
    for one in load_commands(sorted(ROOT.glob("roles/*/commands.yml"))):
        for command in one.commands.values():
            done = subprocess.run([*SHELLS[shell], "-n"], input=command.encode(), capture_output=True, check=False)
            assert done.returncode == 0, (one.id, done.stderr)


def test_generations():
    both = Command("test.both", "test", "x", {"legacy": "echo old", "v5": "echo new; false"})
    with_prefix = Run([both], "dash")
    # Without a MidoNet jar or package, the generation is unknown: B is tried and fails, so A's output is used.
    if with_prefix.collected.generation is None:
        assert with_prefix.outputs["both"].stdout == "old\n"


@pytest.mark.parametrize(
    "value",
    ["a b", "$(reboot)", "`x`", "-o", "a;b", "a'b", 'a"b', "a\nb", "", "ä", "*", ["ok", "a b"], ["203.0.113.1:2181", ">x"]],
)
def test_parameters_that_are_no_words_are_refused(value):
    with pytest.raises(script.ScriptError):
        script.compile_script([make_command("x", "echo $server", needs=("server",))], NONCE, 30, {"server": value})


def test_parameters_arrive(shell):
    params = {"servers": ["203.0.113.1:2181", "[2001:db8::1]:2181", "zk1.example"], "payload": 1450}
    command = 'for one in $servers; do echo "$one"; done; echo "$payload"'
    run = Run([make_command("x", command, needs=("servers", "payload"))], shell, params=params)
    assert run.outputs["x"].stdout == "203.0.113.1:2181\n[2001:db8::1]:2181\nzk1.example\n1450\n"


def test_nonsense_is_refused():
    with pytest.raises(script.ScriptError):
        script.compile_script([], "not hex", 30)
    with pytest.raises(script.ScriptError):
        script.compile_script([make_command("x", "echo", scrub=("nothing",))], NONCE, 30)
    with pytest.raises(script.ScriptError):
        script.compile_script([make_command("x", "echo", needs=("nothing",))], NONCE, 30)


def test_half_a_script_does_nothing(shell, tmp_path):
    """A connection that breaks while the script is sent must not run half of it."""
    canary = tmp_path / "canary"
    text = script.compile_script([make_command("x", f"touch {canary}")], NONCE, 30)
    for share in (0.3, 0.6, 0.9, 0.99):
        half = text[: int(len(text) * share)]
        subprocess.run([*SHELLS[shell], "-s"], input=half.encode(), capture_output=True, check=False)
        assert not canary.exists()


def test_a_reader_that_goes_away_ends_everything(shell):
    nonce = os.urandom(16).hex()
    key = script.process_key(nonce)
    text = script.compile_script(
        [make_command("hang", "sleep 341", timeout_s=2), make_command("b", "sleep 342", timeout_s=2, lane="slow")], nonce, 30
    )
    environment = {**os.environ, "MIDONET_COLLECTOR": f"{key}/"}
    process = subprocess.Popen([*SHELLS[shell], "-s"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment)
    assert process.stdin and process.stdout
    process.stdin.write(text.encode())
    process.stdin.close()
    process.stdout.read(10)
    process.stdout.close()
    process.wait(timeout=20)
    end = time.monotonic() + 60
    while processes_with(key) and time.monotonic() < end:
        time.sleep(0.1)
    assert processes_with(key) == []


def test_a_reader_that_goes_away_ends_a_collector_without_a_slow_lane(shell, tmp_path):
    nonce = os.urandom(16).hex()
    commands = [make_command("wait", f"until [ -e {tmp_path}/gone ]; do sleep 0.1; done"), make_command("next", "echo next")]
    environment = {**os.environ, "MIDONET_COLLECTOR": f"{script.process_key(nonce)}/"}
    process = subprocess.Popen([*SHELLS[shell], "-s"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment, process_group=0)
    process.stdin.write(script.compile_script(commands, nonce, 30).encode())
    process.stdin.close()
    process.stdout.read(10)
    process.stdout.close()
    (tmp_path / "gone").touch()
    try:
        process.wait(timeout=20)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)


def test_a_guarded_command_takes_its_children_along(shell):
    # Like mm-dpctl, the wrapper does not exec its program, which would keep the pipe open.
    wrapper = """c_guarded 1 sh -c '(trap "" TERM; sleep 351); :' | cat; echo went on"""
    run = Run([make_command("wrapper", wrapper)], shell)
    assert (run.outputs["wrapper"].state, run.outputs["wrapper"].stdout) == ("ok", "went on\n")


@pytest.mark.parametrize(("send", "number"), [(os.killpg, signal.SIGHUP), (os.kill, signal.SIGKILL)], ids=["hangup", "killed"])
def test_a_collector_that_is_cut_off_takes_its_commands_along(shell, send, number, tmp_path):
    forks_meanwhile = "for i in $(seq 25); do sleep 361 & sleep 0.01; done; wait"
    nonce = os.urandom(16).hex()
    key = script.process_key(nonce)
    text = script.compile_script(
        [make_command("hang", f"trap '' HUP TERM; : >{tmp_path}/begun; {forks_meanwhile}", timeout_s=2)], nonce, 30
    )
    environment = {**os.environ, "MIDONET_COLLECTOR": f"{key}/"}
    command = [*SHELLS[shell], "-s"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment, process_group=0) as process:
        process.stdin.write(text.encode())
        process.stdin.close()
        while not (tmp_path / "begun").exists() and process.poll() is None:
            time.sleep(0.05)
        send(process.pid, number)
    end = time.monotonic() + 120
    while processes_with(key) and time.monotonic() < end:
        time.sleep(0.1)
    assert processes_with(key) == []


FREEZER = Path("/sys/fs/cgroup/freezer")


@pytest.mark.skipif(not os.access(FREEZER, os.W_OK), reason="needs root and the cgroup v1 freezer to make a process that cannot be killed")
@pytest.mark.parametrize("lane", ["serial", "slow"])
@pytest.mark.slow
def test_what_cannot_be_killed_is_left_behind(shell, lane):
    group = FREEZER / f"midonet-test-{os.getpid()}"
    group.mkdir()
    freeze = (
        f"echo begun; echo complaint >&2; sh -c 'echo $$ >{group}/cgroup.procs; sleep 0.2; echo FROZEN >{group}/freezer.state; sleep 1' & "
        f"sleep 0.5; echo FROZEN >{group}/freezer.state; sleep 30"
    )
    try:
        run = Run([make_command("frozen", freeze, timeout_s=2, lane=lane), make_command("after", "echo after", lane=lane)], shell)
        assert run.outputs["frozen"].state == "abandoned", run.outputs["frozen"]
        assert run.outputs["after"].stdout == "after\n"
        assert run.collected.complete
        assert run.seconds < 55
        assert len(run.left) >= 1
    finally:
        (group / "freezer.state").write_text("THAWED")
        for _ in range(50):
            if not (group / "cgroup.procs").read_text().strip():
                break
            for pid in (group / "cgroup.procs").read_text().split():
                os.kill(int(pid), 9)
            time.sleep(0.1)
        group.rmdir()
