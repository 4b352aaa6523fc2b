"""Run commands, and read the host's identity, processes, sysctls, logs and packets."""

from __future__ import annotations

import os
import signal
import socket
import stat
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

MARKER = Path("/etc/midonet-disposable")
ESTABLISHED = "01"
ETH_P_ALL = 3
SO_RCVBUFFORCE = 33
HEADER_BYTES = 64
SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
CAPTURES: list[socket.socket] = []


def run(script: str, seconds: float) -> str:
    """Run a shell script and return its output. It is killed after `seconds`."""
    environment = {**os.environ, "PATH": SEARCH_PATH, "LC_ALL": "C"}
    # Not a pipe, because a daemon that the script starts would keep it open.
    with tempfile.TemporaryFile() as output:
        shell = subprocess.Popen(
            ["/bin/sh", "-c", script], stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=environment, start_new_session=True
        )
        try:
            shell.wait(seconds)
        except subprocess.TimeoutExpired:
            os.killpg(shell.pid, signal.SIGKILL)
        output.seek(0)
        return output.read().decode(errors="replace")


def _read(path: Path) -> str:
    """Return a file's text, or nothing if it is missing or unreadable."""
    try:
        with path.open("rb", buffering=0) as file:
            return file.readall().decode(errors="replace")
    except OSError:
        return ""


def _status_fields(pid: int) -> list[str]:
    """Return the fields of /proc/PID/stat that follow the name."""
    return _read(Path(f"/proc/{pid}/stat")).rpartition(")")[2].split()


def _lineage() -> Iterator[int]:
    pid = os.getpid()
    while pid:
        yield pid
        pid = int(_status_fields(pid)[1])


def _open_files(pid: int) -> Iterator[str]:
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with suppress(OSError):
            yield str(descriptor.readlink())


def _has_ip_connection(pid: int) -> bool:
    tables = [_read(Path(f"/proc/{pid}/net/{name}")) for name in ("tcp", "tcp6", "udp", "udp6")]
    rows = [line.split() for table in tables for line in table.splitlines()[1:]]
    established = {f"socket:[{row[9]}]" for row in rows if row[3] == ESTABLISHED}
    return not established.isdisjoint(_open_files(pid))


def _name(pid: int) -> str:
    return _read(Path(f"/proc/{pid}/comm")).strip()


def network_id() -> str:
    """Identify this kernel and network namespace."""
    boot = _read(Path("/proc/sys/kernel/random/boot_id")).strip()
    return f"{boot} {Path('/proc/self/ns/net').readlink()}"


def identify() -> dict[str, Any]:
    """Return the facts that decide whether this host may be used."""
    is_root = os.geteuid() == 0
    return {
        "marker": _read(MARKER).strip(),
        "is_root": is_root,
        "network_id": network_id(),
        "connected_ancestors": [_name(pid) for pid in _lineage() if is_root and _has_ip_connection(pid)],
    }


def _unit(pid: int) -> str:
    last_group = _read(Path(f"/proc/{pid}/cgroup")).strip().rpartition("/")[2]
    return last_group if last_group.endswith(".service") else ""


def processes() -> list[dict[str, Any]]:
    """List the running programs, except the channel's own processes and units."""
    lineage = set(_lineage()) | {1}
    own_units = {_unit(pid) for pid in lineage} - {""}
    pids = {int(path.name) for path in Path("/proc").glob("[0-9]*")} - lineage
    found = []
    for pid in pids:
        words = _read(Path(f"/proc/{pid}/cmdline")).replace("\0", " ").split()
        unit = _unit(pid)
        if words and unit not in own_units:
            found.append({"name": _name(pid), "words": words, "unit": unit})
    return found


def sysctls() -> dict[str, str]:
    """Return the values of all writable keys under net, by their paths below /proc/sys."""
    paths = (Path(directory, name) for directory, _, names in os.walk("/proc/sys/net") for name in names)
    writable = (path for path in paths if _is_writable(path))
    return {str(path).removeprefix("/proc/sys/"): " ".join(_read(path).split()) for path in writable}


def _is_writable(path: Path) -> bool:
    # The kernel logs a warning when these are read. Each has a twin in milliseconds.
    if path.name in ("base_reachable_time", "retrans_time"):
        return False
    return bool(path.stat().st_mode & stat.S_IWUSR)


def log_sizes(directory: str) -> dict[str, int]:
    return {str(path): path.stat().st_size for path in Path(directory).glob("*.log")}


def cut_logs(sizes: dict[str, int]) -> None:
    """Cut each log back to the last whole line within its given size."""
    for path, size in sizes.items():
        with suppress(FileNotFoundError), Path(path).open("r+b") as log:
            log.truncate(log.read(size).rfind(b"\n") + 1)


def start_capture() -> None:
    """Let the kernel queue the packets of all links, until `end_capture`."""
    capture = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
    capture.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16_000_000)
    capture.setblocking(False)
    CAPTURES.append(capture)


def end_capture() -> list[tuple[str, bool, str]]:
    """Return each captured packet's link, whether it was outgoing, and its first bytes in hex."""
    packets = []
    with CAPTURES.pop() as capture, suppress(BlockingIOError):
        while True:
            frame, (link, _, packet_type, *_) = capture.recvfrom(HEADER_BYTES)
            packets.append((link, packet_type == socket.PACKET_OUTGOING, frame.hex()))
    return packets


REQUESTS: list[Callable[..., Any]] = [run, identify, processes, sysctls, log_sizes, cut_logs, start_capture, end_capture]
