"""Test the datapath reader with kernel replies that tests/kernel cannot provoke, and on hosts with an old Python or none."""

from __future__ import annotations

import errno
import shutil
import struct
from pathlib import Path

import pytest
import read_datapath
import sample_flows
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import Run, available_shells

ROOT = Path(__file__).parents[4]
(COMMAND,) = [command for command in load_commands([ROOT / "roles/overlay/commands.yml"]) if command.id == "overlay.upcalls"]
FAMILY = 33


def attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def message(kind: int, payload: bytes) -> bytes:
    return struct.pack("=IHHII", 16 + len(payload), kind, 0, 0, 0) + payload


def done(code: int = 0) -> bytes:
    return message(3, struct.pack("=i", -code))


def datapath(name: bytes, attributes: bytes = b"") -> bytes:
    return message(FAMILY, bytes(8) + attribute(1, name + b"\0") + attributes)


class Kernel:
    """A netlink socket that lists the datapath family, and then returns the given replies."""

    def __init__(self, *replies: bytes) -> None:
        family = message(16, bytes(4) + attribute(2, b"ovs_datapath\0") + attribute(1, struct.pack("=H", FAMILY)))
        self.replies = [family + done(), *replies]

    def send(self, _request: bytes) -> None:
        """Accept any request."""

    def recv(self, _size: int) -> bytes:
        return self.replies.pop(0)


def test_a_dump_in_several_replies_from_an_old_kernel() -> None:
    kernel = Kernel(datapath(b"midonet"), datapath(b"\xff\x1b", attribute(5, struct.pack("=I", 11))), done())
    assert read_datapath.features(kernel) == ["datapath midonet features 0 masks_cache no", "datapath ?? features 11 masks_cache no"]


@pytest.mark.parametrize("reply", [done(errno.ENODEV), message(2, struct.pack("=i", -errno.EPERM)), datapath(b"midonet")[:-3], bytes(16)])
def test_a_failed_dump_is_not_an_empty_one(reply: bytes, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr(read_datapath.socket, "socket", lambda *_arguments: Kernel(reply))
    assert read_datapath.main(read_datapath.features) == 1
    printed = capsys.readouterr()
    assert printed.out == ""
    assert printed.err.startswith("cannot read the datapaths: ")


def collect(directory: Path, shell: str = "dash") -> Output:
    """Run the command with only the collector's own tools and the programs in the directory."""
    for name in ("date", "head", "tail", "sleep", "cat"):
        (directory / name).symlink_to(shutil.which(name))
    return Run([COMMAND], shell, path=str(directory)).outputs[COMMAND.id]


def about_upcalls(outputs: list[Output], state: str = "complete") -> tuple[str, str]:
    """Return the collection state of the upcall facts, and the reason for it."""
    scrubbed = Pseudonymiser(b"key").scrub_all(outputs, [COMMAND], 30)
    built = facts.build({(output.command_id, 1): output for output in scrubbed}, {"name": "c1", "groups": ["compute"], "state": state})
    return built["about"]["upcalls"]["state"], built["about"]["upcalls"]["reason"]


@pytest.mark.parametrize("shell", available_shells())
def test_without_python_the_reason_is_given(shell: str, tmp_path: Path) -> None:
    if Path("/usr/libexec/platform-python").exists():
        pytest.skip("this machine's Python cannot be hidden")
    assert about_upcalls([collect(tmp_path, shell)]) == ("unknown", "overlay.upcalls failed with exit code 69: Python is not installed")


def test_python_2_7_runs_the_program(tmp_path: Path) -> None:
    pythons = [*Path("~/.pyenv/versions").expanduser().glob("2.7*/bin/python2.7"), *Path("/usr/bin").glob("python2.7")]
    if not pythons:
        pytest.skip("Python 2.7 is not installed")
    (tmp_path / "python2").symlink_to(pythons[0])
    output = collect(tmp_path)
    assert (output.exit_code, output.stderr) == (0, "")
    assert about_upcalls([output])[0] in ("known", "not_applicable")


def test_an_older_record_has_no_gap_but_an_unresponsive_host_has() -> None:
    assert about_upcalls([])[0] == "not_applicable"
    assert about_upcalls([], state="not_reached")[0] == "unknown"


@pytest.mark.parametrize(("mac", "lines"), [("fa163e000011", 2), ("d2a67e010002", 1)])
def test_only_the_flows_of_vms_are_summed(mac: str, lines: int) -> None:
    key = attribute(4, bytes.fromhex(mac) + bytes(6)) + attribute(16, attribute(1, bytes([192, 0, 2, 11])))
    flow = read_datapath.read_flow({1: key, 2: b""}, set())
    assert len(read_datapath.totals([flow], [], 0)) == lines


def test_dropped_tunnel_packets_are_summed_by_key() -> None:
    key = attribute(16, attribute(0, struct.pack(">q", 41)) + attribute(1, bytes([192, 0, 2, 11])))
    flow = read_datapath.read_flow({1: key, 2: b"", 3: struct.pack("=2Q", 3, 180)}, set())
    assert read_datapath.totals([flow, flow], [], 0)[-1] == "192.0.2.11 key 41 drops 6"


@pytest.mark.parametrize("kind", read_datapath.KEY_FORMS)
def test_every_key_is_printed_as_the_reader_of_dumps_expects(kind: int) -> None:
    key, mask = attribute(kind, bytes(range(40))), attribute(kind, b"\xff" * 40)
    printed = read_datapath.describe_flow({1: key, 7: mask, 2: attribute(3, key), 3: struct.pack("=2Q", 3, 180)})
    (flow,) = flow_parser.flows(printed)
    assert (flow["unknown"], flow["packets"], flow["bytes"]) == ([], 3, 180)
    assert flow["actions"] == [{"action": "SetKey", "key": flow["keys"][0]}]
    assert flow["masks_per_key"][0]["key"] == flow["keys"][0]["key"]


@pytest.mark.parametrize(("flags", "is_opening"), [(0x02, True), (0xC2, True), (0x12, False), (0x10, False)])
def test_only_a_syn_without_ack_opens_a_connection(flags: int, is_opening: bool) -> None:
    keys = {9: struct.pack(">2H", 800, 2049), 18: struct.pack(">H", flags)}
    assert sample_flows.read_transport(keys) == ("tcp", (800, 2049), is_opening)


@pytest.mark.parametrize(
    ("first", "later", "result"),
    [
        pytest.param(0x02, 0x00, "undecided", id="a client that was refused, or has just begun"),
        pytest.param(0xC2, 0x02, "failed", id="a client repeats its SYN"),
        pytest.param(0x02, 0x12, "completed", id="its second SYN was answered"),
        pytest.param(0x12, 0x12, "failed", id="a server repeats its answer"),
        pytest.param(0x12, 0x10, "completed", id="a server takes an upload"),
        pytest.param(0x12, 0x1B, "completed", id="a server sends data"),
        pytest.param(0x10, 0x18, None, id="an older connection"),
    ],
)
def test_the_flags_of_one_direction_show_how_a_handshake_went(first: int, later: int, result: str | None) -> None:
    flow = {4: bytes([later])} if later else {}
    assert sample_flows.read_handshake(flow, {18: struct.pack(">H", first)}) == result
