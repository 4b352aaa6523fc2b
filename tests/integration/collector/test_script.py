# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the collector's script under every installed shell."""

from __future__ import annotations

import contextlib
import functools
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

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import (
    BASIC_PROGRAMS,
    PATIENCE_S,
    REAL_PRIORITIES,
    SHELLS,
    Run,
    available_shells,
    make_command,
    path_with_fakes,
    path_with_only,
    processes_with,
    run_command,
)

# A collector kills the stray processes that carry its nonce, so tests that run in parallel must not share one.
NONCE = os.urandom(16).hex()

pytestmark = pytest.mark.skipif(not Path("/proc/self/stat").exists(), reason="the collector is for Linux")


# Hanging commands sleep for longer, so a shorter run has not waited for them.
HANG_S = 300

# Harmless differences between the shells.
QUIRKS = {
    "ksh93": {
        "test_much_output_is_cut_at_the_cap": "its pipes are sockets, so a writer gets another error",
        "test_a_command_holds_no_descriptor_of_the_collector": "its pipes are sockets",
    },
    "mksh": {
        "test_a_command_holds_no_descriptor_of_the_collector": "it lists descriptors that it closes before it runs a program",
        "test_lanes_and_timeouts_work_with_only_the_basic_programs_in_a_foreign_locale": "it has no printf of its own",
        "test_the_script_works_as_an_argument_on_a_terminal": "it has no printf of its own",
    },
    "yash": {
        "test_orphans_are_found_by_their_environment": "it does not end what a killed subshell began",
        "test_binary_and_forged_output_survive": "it reads no further than to a NUL",
        "test_lanes_and_timeouts_work_with_only_the_basic_programs_in_a_foreign_locale": "it waits for what it has begun",
    },
}


@pytest.fixture(params=available_shells())
def shell(request):
    reason = QUIRKS.get(request.param, {}).get(request.node.originalname)
    if reason:
        pytest.skip(reason)
    return request.param


# A command, and the fields that its output must have.
FINISHING = {
    "quotes": ("echo hello; echo 'it'\"'\"'s'", {"stdout": "hello\nit's\n", "state": "ok", "exit_code": 0}),
    "no_newline": ("printf abc", {"stdout": "abc"}),
    "both_streams": (
        "echo out; echo err >&2; exit 3",
        {"stdout": "out\n", "stderr": "err\n", "exit_code": 3, "state": "failed", "reason": "err"},
    ),
    "error_without_newline": ("printf oops >&2", {"stderr": "oops", "exit_code": 0}),
    "silent": ("true", {"stdout": "", "stderr": "", "state": "ok"}),
    "false": ("false", {"exit_code": 1, "state": "failed"}),
    "input_is_empty": ("cat; echo end", {"stdout": "end\n"}),
    "first_victim_of_the_oom_killer": ("cat /proc/self/oom_score_adj", {"stdout": "1000\n"}),
    "sets_shell_options": ("set -eu; echo before; false; echo after", {"stdout": "before\n", "exit_code": 1}),
    "last": ("echo last", {"stdout": "last\n"}),
}


@functools.cache
def run_of_finishing_commands(shell: str) -> Run:
    """Run a missing program, a syntax error, a look at the environment and all of FINISHING in one script, once for each shell."""
    commands = {
        "missing_program": "no_such_program --x",
        "syntax_error": "if then",
        "locale_and_umask": 'echo "$LC_ALL $0"; cd /; umask',
        **{name: command for name, (command, _expected) in FINISHING.items()},
    }
    return Run([make_command(name, command) for name, command in commands.items()], shell)


@pytest.mark.parametrize("name", FINISHING)
def test_a_commands_streams_and_exit_code_arrive_unchanged(shell, name):
    _command, expected = FINISHING[name]
    output = run_of_finishing_commands(shell).outputs[name]
    assert {field: getattr(output, field) for field in expected} == expected


def test_a_missing_program_or_a_syntax_error_fails_only_its_own_command(shell):
    outputs = run_of_finishing_commands(shell).outputs
    assert outputs["missing_program"].exit_code == 127 and "no_such_program" in outputs["missing_program"].stderr
    assert outputs["syntax_error"].state in ("failed", "killed") and outputs["syntax_error"].stdout == ""
    assert outputs["last"].state == "ok"


def test_commands_run_in_the_c_locale_with_a_private_umask(shell):
    stdout = run_of_finishing_commands(shell).outputs["locale_and_umask"].stdout
    assert stdout.startswith("C ") and stdout.endswith("77\n")


def test_a_run_ends_cleanly_and_leaves_no_process_or_file(shell):
    run = run_of_finishing_commands.__wrapped__(shell)  # a fresh run, whose processes have had no time to end by themselves
    assert run.collected.complete
    assert (run.collected.reason, run.noise) == ("", "")
    assert (run.left, run.files_left) == ([], [])


def test_a_run_reports_the_hosts_time(shell):
    started_s = time.time()
    run = Run([make_command("only", "true")], shell)
    assert started_s - 5 < run.collected.host_epoch_s < time.time() + 5
    assert run.outputs["only"].started.startswith("20")


@pytest.mark.parametrize("lane", ["serial", "slow"])
def test_a_hanging_process_tree_is_killed(shell, lane):
    hang = "echo begun; trap '' TERM; (trap '' TERM; sleep 301) & sh -c 'trap \"\" TERM; sleep 302; sleep 303'; sleep 304"
    run = Run([make_command("hang", hang, timeout_s=1, lane=lane), make_command("after", "echo after", lane=lane)], shell)
    assert run.collected.complete
    assert (run.outputs["hang"].state, run.outputs["hang"].stdout) == ("timeout", "begun\n")
    assert "1 s" in run.outputs["hang"].reason
    assert run.outputs["after"].stdout == "after\n"
    assert run.left == []
    assert run.seconds < HANG_S


def test_orphans_are_found_by_their_environment(shell):
    """Two commands leave detached processes behind, and those of "holder" also keep its output open. All must be killed."""
    orphan = "(sleep 311 & (while :; do sleep 1; done) & ) >/dev/null 2>&1; sh -c '(sleep 312 &) ; :' >/dev/null 2>&1; echo done"
    holder = "(setsid sleep 313 &); (sleep 314 &); echo held"
    run = Run([make_command("orphan", orphan), make_command("holder", holder, timeout_s=1), make_command("after", "echo after")], shell)
    assert run.outputs["orphan"].stdout == "done\n" and run.outputs["orphan"].state == "ok"
    assert run.outputs["holder"].stdout == "held\n"
    assert run.outputs["after"].stdout == "after\n"
    assert run.left == []
    assert run.seconds < HANG_S


def test_an_untraceable_child_does_not_block_other_commands(shell, tmp_path):
    """The child clears its environment and starts a new session, so the collector cannot find it."""
    escape = f"(env -i setsid sleep 317 & echo $! >{tmp_path}/child); sleep 0.1; echo away"
    run = Run([make_command("escape", escape, timeout_s=1), make_command("after", "echo after")], shell, tick_s=0.1)
    os.kill(int((tmp_path / "child").read_text()), signal.SIGKILL)
    assert run.outputs["escape"].stdout == "away\n" or run.outputs["escape"].state == "abandoned"
    assert run.outputs["after"].stdout == "after\n"
    assert run.seconds < HANG_S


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
    outputs = run.outputs
    assert len(outputs["yes"].stdout) == 1000 and outputs["yes"].truncated and outputs["yes"].state == "ok"
    assert outputs["exact"].stdout == "0123456789" and not outputs["exact"].truncated
    assert outputs["stubborn"].truncated
    assert outputs["errors"].exit_code == 7 and outputs["errors"].reason == "the last word" and len(outputs["errors"].stderr) < 10000
    assert len(outputs["endless_errors"].stderr) < 10000 and outputs["endless_errors"].state == "timeout"
    assert outputs["after"].stdout == "after\n"
    assert run.left == []


def test_binary_and_forged_output_survive(shell):
    """Output that imitates the collector's markers with a wrong nonce is ordinary text."""
    forged = "printf '\\n==00000000000000000000000000000000 end 0\\n\\n==0123 bye 1\\n'; echo '== end'"
    every_byte = "printf '" + "".join(f"\\{byte:03o}" for byte in range(256)) + "'"
    run = Run(
        [
            make_command("binary", every_byte),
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
    list_descriptors = "read -r me rest </proc/self/stat; sleep 0.5 & p=$!; sleep 0.2; ls -l /proc/$me/fd /proc/$p/fd; wait"
    filtered = make_command("filtered", list_descriptors, scrub=("ini_secrets",))
    run = Run([make_command("look", list_descriptors), make_command("slow", list_descriptors, lane="slow"), filtered], shell)
    for name in ("look", "slow", "filtered"):
        lines = [line for line in run.outputs[name].stdout.splitlines() if " -> " in line]
        assert lines
        descriptors = {int(line.split(" -> ")[0].split()[-1]) for line in lines}
        pipes = {line.split(" -> ")[1] for line in lines if "pipe:" in line}
        assert len(pipes) == 2, lines
        # busybox keeps its own copy while a redirection is in force
        assert descriptors <= {0, 1, 2, 10, 255}, lines


def test_the_two_lanes_run_at_the_same_time(shell, tmp_path):
    """Each lane waits for a file that the other one creates, even while the slow lane has 3 MB of unread output."""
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
            make_command("hang", "echo partial; sleep 321", timeout_s=400),
            make_command("never", "echo never"),
            make_command("slow_hang", "echo partial; sleep 322", timeout_s=400, lane="slow"),
            make_command("slow_never", "echo never", lane="slow"),
        ],
        shell,
        deadline_s=3,
    )
    outputs = run.outputs
    assert run.collected.complete
    assert outputs["first"].stdout == "first\n"
    for name in ("hang", "slow_hang"):
        assert outputs[name].stdout == "partial\n" and outputs[name].state == "timeout" and "deadline" in outputs[name].reason
    for name in ("never", "slow_never"):
        assert outputs[name].state == "not_run" and "deadline" in outputs[name].reason
    assert run.seconds < HANG_S
    assert run.left == []


def test_lanes_and_timeouts_work_with_only_the_basic_programs_in_a_foreign_locale(shell, tmp_path):
    path = path_with_only(tmp_path, *BASIC_PROGRAMS)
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
    path = path_with_only(tmp_path, *BASIC_PROGRAMS)
    run = Run([make_command("say", "printf ruok | say 127.0.0.1 1"), make_command("connect", "connect 127.0.0.1 1")], "dash", path=path)
    assert run.outputs["say"].exit_code == 127 and "command not found: nc" in run.outputs["say"].stderr
    assert run.outputs["connect"].stdout.startswith("connect 127.0.0.1 1 no_tool")


def network_tools() -> list[str]:
    """List the installed TCP clients, with each variant of nc separately."""
    return [name for name in ("bash", "nc.openbsd", "nc.traditional", "ncat", "busybox") if shutil.which(name)]


@pytest.fixture(params=network_tools())
def only_tool(request, tmp_path):
    """Return a PATH that has only one TCP client."""
    path = path_with_only(tmp_path, *BASIC_PROGRAMS, "true")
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
                connection.settimeout(HANG_S)
                heard = connection.recv(100)
                self.heard += heard
                if heard and self.response:
                    connection.sendall(self.response)
            if self.close:
                connection.close()
            else:
                self.kept.append(connection)


def test_say_sends_a_request_and_prints_the_reply_with_any_tcp_client(only_tool):
    ruok = Server(b"imok", close=True)
    cql = Server(b"\x84\x00\x00\x06\x00\x00\x00\x00\xff\n", close=False)
    silent = Server(b"", close=False)
    run = Run(
        [
            make_command("ruok", f"patience_s={HANG_S}; printf ruok | say 127.0.0.1 {ruok.port}"),
            make_command("cql", f"printf '\\004\\000\\000' | say 127.0.0.1 {cql.port}"),
            make_command("silent", f"printf x | say 127.0.0.1 {silent.port}"),
            make_command("refused", "printf x | say 127.0.0.1 1"),
        ],
        "dash",
        path=only_tool,
    )
    outputs = run.outputs
    assert outputs["ruok"].stdout == "imok" and ruok.heard == b"ruok" and outputs["ruok"].state == "ok"
    assert outputs["cql"].stdout.encode("utf-8", "surrogateescape") == cql.response and cql.heard == b"\x04\0\0"
    assert outputs["cql"].state == "ok"
    assert outputs["silent"].stdout == ""
    assert outputs["refused"].state == "failed" and outputs["refused"].stdout == ""
    assert max(output.duration_ms for output in outputs.values()) < 10_000
    assert run.left == []


def test_connect_distinguishes_open_refused_timeout_and_unresolved(only_tool):
    listening, full = Server(b"", close=False), socket.create_server(("127.0.0.1", 0), backlog=0)
    # With a full accept queue, the server behaves like a host that drops packets.
    fillers = [socket.socket() for _ in range(4)]
    for filler in fillers:
        filler.setblocking(False)
        filler.connect_ex(full.getsockname())
    time.sleep(0.2)
    targets = [("127.0.0.1", listening.port), ("127.0.0.1", 1), ("127.0.0.1", full.getsockname()[1]), ("no-such-host.invalid", 2181)]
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


def test_log_records_keeps_warnings_errors_and_matches_with_four_stack_frames(shell, tmp_path):
    """The arguments of log_records are a limit in bytes, a pattern for further lines to keep, and the files."""
    (tmp_path / "one.log").write_text(LOG)
    (tmp_path / "empty.log").write_text("")
    output = run_command(f"log_records 4000 'event[.]agent[.]' {tmp_path}/o*.log {tmp_path}/empty.log {tmp_path}/none*", shell)
    dropped = ("all is well", "DEBUG", "at five")
    kept = [line for line in LOG.splitlines() if not any(words in line for words in dropped)]
    _last_write, *lines = output.stdout.splitlines()
    assert lines == [f"### {tmp_path}/one.log", *kept, f"### {tmp_path}/empty.log"]


def test_log_records_keeps_the_newest_whole_records_that_fit(shell, tmp_path):
    (tmp_path / "one.log").write_text(LOG)
    _last_write, _heading, *lines = run_command(f"log_records 200 '' {tmp_path}/one.log", shell).stdout.splitlines()
    assert lines == LOG.splitlines()[-3:]


def test_log_records_reports_a_missing_log(shell, tmp_path):
    output = run_command(f"log_records 200 '' {tmp_path}/none*.log", shell)
    assert (output.stdout, output.stderr.strip()) == ("", f"no log: {tmp_path}/none*.log")


def test_an_unknown_warning_comes_back_with_its_innermost_exception(shell, tmp_path):
    head = ["2026.11.25 09:15:00.100 WARN  [main] x -  never seen before", "java.lang.RuntimeException: outer"]
    frames = [f"\tat frame{number}" for number in range(9)]
    causes = ["Caused by: java.io.IOException: middle", "Caused by: java.net.BindException: inner"]
    (tmp_path / "one.log").write_text("\n".join([*head, *frames, causes[0], *frames, causes[1], *frames, ""]))
    output = Run([make_command("log", f"log_records 4000 '' {tmp_path}/one.log")], shell).outputs["log"]
    assert output.stdout.splitlines()[2:] == [*head, *frames[:4], causes[1]]  # after the time of the last write and the heading


@pytest.mark.parametrize(
    ("output_bytes", "params", "expected_ages_s"),
    [
        pytest.param(4000, {}, [7200, 600, 30], id="no limit is reached"),
        pytest.param(4000, {"log_bytes": "80"}, [30], id="only the end of the file is read"),
        pytest.param(50, {}, [30], id="only one record fits into the output"),
    ],
)
def test_the_heading_of_a_partly_read_log_names_its_first_complete_record(shell, tmp_path, output_bytes, params, expected_ages_s):
    times = {age_s: time.strftime("%Y.%m.%d %H:%M:%S", time.localtime(time.time() - age_s)) for age_s in (7200, 600, 30)}
    records = {age_s: f"{timestamp}.000 ERROR [main] x -  {age_s}" for age_s, timestamp in times.items()}
    log = tmp_path / "one.log"
    log.write_text("".join(f"{record}\n" for record in records.values()))
    _last_write, heading, *lines = run_command(f"log_records {output_bytes} '' {log}", shell, params=params).stdout.splitlines()
    assert lines == [records[age_s] for age_s in expected_ages_s]
    assert heading == (f"### {log}" if len(lines) == len(records) else f"### {log} from {times[30]}")


def test_a_log_that_is_not_a_regular_file_is_not_read(shell, tmp_path):
    (tmp_path / "output.log").symlink_to("/dev/stdout")
    os.mkfifo(tmp_path / "pipe.log")
    output = run_command(make_command("logs", f"log_records 400 '' {tmp_path}/output.log {tmp_path}/pipe.log", timeout_s=30), shell)
    assert (output.state, output.stdout) == ("ok", "")
    assert output.stderr.startswith("no log: ")


@pytest.mark.parametrize(
    ("family", "address"), [(socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "::ffff:127.0.0.2"), (socket.AF_INET6, "::")]
)
def test_listening_picks_the_first_port_that_has_a_listener(family, address):
    """`listening` takes a list of ports, and prints where to connect. Nothing listens on port 1."""
    with socket.socket(family) as listener:
        listener.bind((address, 0))
        listener.listen()
        port = listener.getsockname()[1]
        output = run_command(f"listening {port}; listening 1 {port}")
    assert output.stdout.splitlines() == [f"127.0.0.1 {port}"] * 2


def test_listening_falls_back_to_the_first_port_if_none_has_a_listener():
    assert run_command("listening 1 2").stdout == "127.0.0.1 1\n"


def run_on_terminal(command: list[str], **more) -> bytes:
    """Run a command on a pseudo-terminal and return its output."""
    reader, terminal = pty.openpty()
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal, **more):
        os.close(terminal)
        output = b""
        with contextlib.suppress(OSError):  # the other end is closed
            while part := os.read(reader, 65536):
                output += part
    os.close(reader)
    return output


def test_the_script_works_as_an_argument_on_a_terminal(shell, tmp_path):
    """The script is passed as plain text, and its output survives a terminal even with a minimal PATH."""
    every_byte = 'i=0; while [ $i -lt 256 ]; do printf "\\\\$(printf %03o $i)"; i=$((i+1)); done; echo e >&2'
    commands = [make_command("quotes", "echo 'it'\"'\"'s ~ \\midolman' `echo \"$((1 + 1))\"`"), make_command("every", every_byte)]
    command = f"echo motd; {script.compile_argument(commands, NONCE, 30)}; echo logout"
    assert "while [ \\$i -lt 256 ]" in command and "base64" not in command and "eval" not in command.partition("umask")[0]
    program, *options = SHELLS[shell]
    for path in (os.environ["PATH"], path_with_only(tmp_path, *BASIC_PROGRAMS)):
        raw = run_on_terminal([shutil.which(program) or program, *options, "-c", command], env={"PATH": path})
        collected = decode(raw, NONCE, commands)
        assert collected.complete and collected.outputs[0].stdout == "it's ~ \\midolman 2\n"
        assert collected.outputs[1].stdout.encode("utf-8", "surrogateescape") == bytes(range(256)) and collected.outputs[1].stderr == "e\n"


@pytest.mark.parametrize(
    ("meminfo", "java_state", "reason"),
    [
        pytest.param("MemFree: 9000 kB\nBuffers: 1000 kB\nCached: 40000 kB\n", "not_run", "only 50 MB", id="little, on an old kernel"),
        pytest.param("MemFree: 9 kB\nMemAvailable: 400000 kB\n", "ok", "", id="enough"),
        pytest.param("", "ok", "", id="unknown"),
    ],
)
def test_java_is_not_started_if_memory_is_known_to_be_short(meminfo, java_state, reason, tmp_path):
    commands = [make_command("java", "echo started", java=True), make_command("next", "echo next")]
    (tmp_path / "meminfo").write_text(meminfo)
    source = script.compile_script(commands, NONCE, 30).replace("/proc/meminfo", str(tmp_path / "meminfo"))
    finished = subprocess.run(["dash", "-s"], input=source.encode(), capture_output=True, check=True)
    java, following = decode(finished.stdout, NONCE, commands).outputs
    assert java.state == java_state and reason in java.reason
    assert following.stdout == "next\n"


@pytest.mark.parametrize("lane", ["serial", "slow"])
def test_commands_run_at_low_priority_unless_they_measure_time(lane):
    commands = [make_command("usual", "nice", lane=lane), make_command("timing", "nice", lane=lane, priority="normal")]
    niceness = {name: int(output.stdout) for name, output in Run(commands, prefix=REAL_PRIORITIES).outputs.items()}
    assert niceness["usual"] > niceness["timing"]


def test_every_command_has_valid_syntax_in_every_shell(shell):
    for command in COMMANDS.values():
        for text in command.commands.values():
            checked = subprocess.run([*SHELLS[shell], "-n"], input=text.encode(), capture_output=True, check=False)
            assert checked.returncode == 0, (command.id, checked.stderr)


def test_if_the_generation_is_unknown_the_legacy_command_follows_a_failed_v5_one():
    run = Run([Command("test.both", "test", "x", {"legacy": "echo old", "v5": "echo new; false"})])
    if run.collected.generation is not None:
        pytest.skip("MidoNet is installed on this machine")
    assert run.outputs["both"].stdout == "old\n"


def test_parameters_become_shell_variables(shell):
    params = {"servers": ["203.0.113.1:2181", "[2001:db8::1]:2181", "zk1.example"], "payload": 1450}
    command = 'for one in $servers; do echo "$one"; done; echo "$payload"'
    run = Run([make_command("x", command, needs=("servers", "payload"))], shell, params=params)
    assert run.outputs["x"].stdout == "203.0.113.1:2181\n[2001:db8::1]:2181\nzk1.example\n1450\n"


def test_half_a_script_does_nothing(shell, tmp_path):
    """A connection that breaks while the script is sent must not run half of it."""
    canary = tmp_path / "canary"
    text = script.compile_script([make_command("x", f"touch {canary}")], NONCE, 30)
    for share in (0.3, 0.6, 0.9, 0.99):
        half = text[: int(len(text) * share)]
        subprocess.run([*SHELLS[shell], "-s"], input=half.encode(), capture_output=True, check=False)
        assert not canary.exists()


def test_closing_the_collectors_output_ends_all_its_processes(shell):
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
    process.wait(timeout=PATIENCE_S)
    end = time.monotonic() + 60
    while processes_with(key) and time.monotonic() < end:
        time.sleep(0.1)
    assert processes_with(key) == []


def test_closing_the_output_also_ends_a_collector_without_a_slow_lane(shell, tmp_path):
    """The first command waits until the output is closed. If the collector then hangs, wait() raises."""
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
        process.wait(timeout=PATIENCE_S)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)


def test_a_guarded_command_takes_its_children_along(shell):
    # Like mm-dpctl, the wrapper does not exec its program, which would keep the pipe open.
    wrapper = """c_guarded 1 sh -c '(trap "" TERM; sleep 351); :' | cat; echo went on"""
    run = Run([make_command("wrapper", wrapper)], shell)
    assert (run.outputs["wrapper"].state, run.outputs["wrapper"].stdout) == ("ok", "went on\n")


RESTLESS_PROGRAMS = {
    "forks": "for i in $(seq 25); do sleep 361 & sleep 0.01; done; wait",
    "execs": '[ "$1" -lt 100000 ] && exec sh "$0" $(($1 + 1)); exec sleep 361',
}


@pytest.mark.parametrize("program", RESTLESS_PROGRAMS)
@pytest.mark.parametrize(("send", "signal_number"), [(os.killpg, signal.SIGHUP), (os.kill, signal.SIGKILL)], ids=["hangup", "killed"])
def test_a_collector_that_is_cut_off_takes_its_commands_along(shell, send, signal_number, program, tmp_path):
    """The command ignores HUP and TERM, and is still calling fork or exec when the collector gets the signal."""
    (tmp_path / "program").write_text(RESTLESS_PROGRAMS[program])
    command = f"trap '' HUP TERM; exec sh -c 'ln -s /proc/$$ {tmp_path}/begun; exec sh {tmp_path}/program 0'"
    nonce = os.urandom(16).hex()
    key = script.process_key(nonce)
    text = script.compile_script([make_command("hang", command, timeout_s=2)], nonce, 30)
    environment = {**os.environ, "MIDONET_COLLECTOR": f"{key}/"}
    command = [*SHELLS[shell], "-s"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment, process_group=0) as process:
        process.stdin.write(text.encode())
        process.stdin.close()
        while not (tmp_path / "begun").is_symlink() and process.poll() is None:
            time.sleep(0.05)
        send(process.pid, signal_number)
    # Its own environment may read empty here too. Unlike its directory, a zombie's program is gone.
    executable = tmp_path / "begun/exe"
    end = time.monotonic() + 120
    while (executable.exists() or processes_with(key)) and time.monotonic() < end:
        time.sleep(0.1)
    assert (executable.exists(), processes_with(key)) == (False, [])


def test_a_process_whose_environment_reads_empty_is_read_again(tmp_path):
    """The kernel shows no environment during exec. This cat does the same for the first three searches."""
    cat = f"""
        [ "$1" = "/proc/$(head -n 1 {tmp_path}/orphan)/environ" ] && [ $(wc -l <{tmp_path}/reads) -lt 3 ] && exec echo >>{tmp_path}/reads
        exec {shutil.which("cat")} "$@"
    """
    (tmp_path / "reads").touch()
    orphan = f"(sleep 371 >/dev/null 2>&1 & echo $! >{tmp_path}/orphan)"
    run = Run([make_command("orphan", orphan)], path=path_with_fakes(tmp_path, {"cat": cat}))
    assert (tmp_path / "reads").read_text() == "\n\n\n"
    assert run.left == []


def test_a_stranger_without_an_environment_is_left_alone(shell):
    command = "env -i sleep 372 >/dev/null 2>&1 & until grep -q '^sleep' /proc/$!/cmdline; do :; done; echo $!"
    run = Run([make_command("stranger", command)], shell)
    assert run.collected.complete
    stranger = int(run.outputs["stranger"].stdout)
    assert Path(f"/proc/{stranger}/cmdline").read_bytes().startswith(b"sleep")
    os.kill(stranger, signal.SIGKILL)


FREEZER = Path("/sys/fs/cgroup/freezer")


@pytest.mark.skipif(not os.access(FREEZER, os.W_OK), reason="needs root and the cgroup v1 freezer to make a process that cannot be killed")
@pytest.mark.parametrize("lane", ["serial", "slow"])
def test_an_unkillable_command_is_abandoned_and_the_next_one_runs(shell, lane):
    """A process in a frozen cgroup stands in for one that hangs in the kernel."""
    group = FREEZER / f"midonet-test-{os.urandom(4).hex()}"
    group.mkdir()
    freeze = (
        f"echo begun; echo complaint >&2; sh -c 'echo $$ >{group}/cgroup.procs; sleep 0.2; echo FROZEN >{group}/freezer.state; sleep 1' & "
        f"sleep 0.5; echo FROZEN >{group}/freezer.state; sleep 330"
    )
    try:
        run = Run(
            [make_command("frozen", freeze, timeout_s=2, lane=lane), make_command("after", "echo after", lane=lane)], shell, tick_s=0.1
        )
        assert run.outputs["frozen"].state == "abandoned", run.outputs["frozen"]
        assert run.outputs["after"].stdout == "after\n"
        assert run.collected.complete
        assert run.seconds < HANG_S
        assert processes_with(run.key)
    finally:
        (group / "freezer.state").write_text("THAWED")
        for _ in range(50):
            if not (group / "cgroup.procs").read_text().strip():
                break
            for pid in (group / "cgroup.procs").read_text().split():
                os.kill(int(pid), 9)
            time.sleep(0.1)
        group.rmdir()
