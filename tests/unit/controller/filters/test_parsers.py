# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters return what the modules return, for text as people paste it, and refuse anything else."""

from __future__ import annotations

import json
import textwrap
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.filter.parsers import NAMES
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.query import return_values
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.filters import parsers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError

from tests.support import ROOT

FIXTURES = ROOT / "tests/fixtures"
GOLDEN = ROOT / "tests/golden/data"
ERRORS = ("nodetool_refused", "no_daemon", "frr_8.4_no_such_neighbor", "not_allowed")


def files(*patterns: str) -> list[Path]:
    return sorted(path for pattern in patterns for path in (ROOT / "tests").glob(f"{pattern}.txt") if path.stem not in ERRORS)


FILES = {
    "parse_bgp_summary": files("fixtures/vtysh/*"),
    "parse_bgp_table": files("fixtures/vtysh_rib/*"),
    "parse_datapath": files("golden/data/*/show-0[1-4]", "fixtures/mm_dpctl/*_show"),
    "parse_flows": files("golden/data/*/dump-0[1-3]", "fixtures/mm_dpctl/*_dump"),
    "parse_hosts": files("fixtures/mm_ctl/*"),
    "parse_nodetool_status": files("fixtures/nodetool_status/*"),
    "parse_zookeeper": files("fixtures/four_letter_words/*", "fixtures/zookeeper_cons/*"),
}
AS_PASTED = {
    "stdout": str.rstrip,
    "stdout_lines": str.splitlines,
    "readlines": lambda text: text.splitlines(keepends=True),
    "Windows": lambda text: "\ufeff" + text.replace("\n", "\r\n"),
    "prompts": lambda text: f"[root@gw1 ~]# tool --show midonet\n{text}[root@gw1 ~]# ",
    "other prompts": lambda text: f"\n(venv) me@gw1:~$ sudo vtysh\n[sudo] password for me:\nbgpd> show it\n{text}\nbgpd> exit\n$",
    "indented": lambda text: textwrap.indent(f"# tool\n{text}", "    "),
    "web page": lambda text: f"```text\n{text.replace(' ', '\u00a0')}```",
    "terminal": lambda text: "".join(f"{line.expandtabs():200}\n" for line in text.splitlines()),
    "ad hoc": lambda text: f"gw1 | CHANGED | rc=0 >>\n{text}Shared connection to 10.0.0.1 closed.\r\n",
}


def parse(name, value):
    return getattr(parsers, name)(value)


def fixture(name: str) -> str:
    return (FIXTURES / f"{name}.txt").read_text()


def refusal(name, value) -> str:
    with pytest.raises(UserError) as raised:
        parse(name, value)
    return str(raised.value)


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("change", AS_PASTED)
def test_pasted_text_gives_the_result_of_the_clean_text(name, change):
    for path in FILES[name]:
        text = path.read_text()
        assert parse(name, AS_PASTED[change](text)) == parse(name, text), path.name


def documented(module: str, path: str) -> dict:
    fields = return_values(module)
    for key in path.split("."):
        fields = fields[key]["contains"]
    return fields


@pytest.mark.parametrize(
    ("name", "module", "path"),
    [
        ("parse_bgp_table", "bgp_info", "bgp.routers.routes"),
        ("parse_datapath", "datapath_info", "datapath"),
        ("parse_flows", "flows_info", "dump"),
        ("parse_hosts", "midonet_facts", "ansible_facts.midonet.agent.hosts"),
        ("parse_nodetool_status", "cassandra_info", "cassandra.ring"),
    ],
)
def test_a_filter_returns_the_keys_of_its_module(name, module, path):
    result = parse(name, FILES[name][0].read_text())
    assert set(result[0] if isinstance(result, list) else result) == set(documented(module, path))


@pytest.mark.parametrize("name", ["parse_bgp_summary", "parse_zookeeper"])
def test_a_filter_that_returns_some_keys_of_its_module_documents_them(name):
    documentation = yaml.safe_load((ROOT / f"plugins/filter/{name}.yml").read_text())
    assert set(parse(name, FILES[name][0].read_text())) == set(documentation["RETURN"]["_value"]["contains"])


# ---- refusals


@pytest.mark.parametrize("name", NAMES)
def test_the_output_of_another_command_is_refused_with_one_of_its_lines(name):
    others = [path for other, paths in FILES.items() if other != name for path in paths]
    for path in [*others, *files("fixtures/ip_link/iproute2-3.2", "fixtures/nodetool_info/5.0", "golden/data/*/list-*")]:
        text = path.read_text()
        message = refusal(name, text)
        assert any(message.endswith(" ".join(line.split())) for line in text.splitlines() if line.strip()), (path.name, message)


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize(
    ("value", "message"),
    [
        ("", "the text is empty"),
        ([], "the text is empty"),
        ("root@gw1:~# tool\nroot@gw1:~#", "only prompts"),
        (None, "not null"),
        (7, "not 7"),
        (["text", 7], "not 7"),
        (b"imok", "not b'imok'"),
        ({"rc": 0, "stdout": "text"}, "pass its stdout"),
        ("i\0m\0o\0k\0", "UTF-16"),
        ("$ tool\nbash: tool: command not found", "an error message in place of"),
        ("\udcff", "line 1 is not output of"),
    ],
)
def test_a_value_without_output_is_refused_with_the_reason(name, value, message):
    assert message in refusal(name, value)


@pytest.mark.parametrize("name", NAMES)
def test_a_strange_line_is_named_by_its_number_in_the_pasted_text(name):
    lines = ["", "$ tool", *FILES[name][-1].read_text().splitlines()]
    lines.insert(3, "any idea?")
    message = refusal(name, lines)
    assert message.startswith("line 4 is not output of ") and message.endswith(": any idea?")


def test_a_refused_line_shows_no_password():
    assert "s3cret" not in refusal("parse_bgp_summary", " neighbor 192.0.2.1 password s3cret")


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("parse_bgp_summary", "% BGP instance not found"),
        ("parse_bgp_table", fixture("vtysh_rib/frr_8.4_no_such_neighbor")),
        ("parse_datapath", "[mm-dpctl] Error: Request timeout"),
        ("parse_nodetool_status", fixture("nodetool_status/nodetool_refused")),
        ("parse_zookeeper", fixture("four_letter_words/not_allowed")),
    ],
)
def test_a_tools_error_is_refused(name, text):
    assert "an error message in place of" in refusal(name, text)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("parse_bgp_summary", fixture("vtysh/frr_8.4_idle_admin").partition("Neighbor")[0]),
        ("parse_bgp_table", fixture("vtysh_rib/frr_8.4").partition("Status")[0]),
        ("parse_bgp_table", fixture("vtysh_rib/frr_8.4").partition("Displayed")[0]),
        ("parse_datapath", "Name: midonet"),
        ("parse_flows", "12 flows"),
        ("parse_hosts", "Command succeeded"),
        ("parse_nodetool_status", "Datacenter: one"),
        ("parse_zookeeper", fixture("four_letter_words/srvr_3.4_leader").partition("Mode")[0]),
    ],
)
def test_the_start_of_an_output_is_not_taken_for_an_empty_one(name, text):
    assert "is missing; it ends with line" in refusal(name, text)


@pytest.mark.parametrize(
    ("name", "first", "second"),
    [
        ("parse_bgp_summary", "vtysh/frr_8.4_idle_admin", "vtysh/quagga_1.2_totals"),
        ("parse_bgp_table", "vtysh_rib/quagga_0.99", "vtysh_rib/quagga_0.99"),
        ("parse_datapath", "mm_dpctl/2014.11_show", "mm_dpctl/2014.11_show"),
        ("parse_zookeeper", "four_letter_words/srvr_3.4_leader", "four_letter_words/stat_3.4"),
    ],
)
def test_the_outputs_of_two_hosts_are_not_merged(name, first, second):
    assert "belongs to a second output" in refusal(name, f"{fixture(first)}\n{fixture(second)}")


@pytest.mark.parametrize("top", [-1, "3", True])
def test_top_must_be_a_count(top):
    with pytest.raises(UserError, match="top must be"):
        parsers.parse_flows("0 flows", top)


# ---- single filters


def test_top_sets_the_number_of_whole_flows():
    dump = parsers.parse_flows((GOLDEN / "v5/dump-06.txt").read_text(), top=12)
    assert (dump["flows"], dump["complete"], len(dump["top"])) == (200, True, 12)


def test_the_ring_is_that_of_the_parser():
    expected = json.loads((FIXTURES / "nodetool_status/nodetool_2.0_one_down.json").read_text())["data"]
    ring = parsers.parse_nodetool_status(fixture("nodetool_status/nodetool_2.0_one_down"))
    assert [node["up"] for node in ring] == [node["up"] for node in expected]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("imok", {"ruok": "imok", "serving": None}),
        ("root@zk1:~# echo ruok | nc zk1 2181\nimokroot@zk1:~# ", {"ruok": "imok"}),
        ("$ telnet zk1 2181\nTrying 10.0.0.1...\nConnected to zk1.\nEscape character is '^]'.\nisro\nrw\n$", {"serving": True}),
        ("ro", {"serving": False, "read_only": True}),
        ("This ZooKeeper instance is not currently serving requests", {"serving": False, "ruok": None, "clients": None}),
        (fixture("four_letter_words/srvr_3.4_leader"), {"serving": True, "mode": "leader"}),
        ("zk_server_state follower\nzk_outstanding_requests 3", {"serving": True, "mode": "follower", "outstanding": 3}),
        (
            "clientPort=2181\nmaxClientCnxns=60\nminSessionTimeout=4000\nmaxSessionTimeout=40000",
            {"limits": {"max_client_connections": 60, "min_session_timeout_ms": 4000, "max_session_timeout_ms": 40000}},
        ),
        (
            " /10.0.0.1:3968[1](queued=2,recved=8,sent=8,sid=0x1,maxlat=7)",
            {"clients": [{"address": "10.0.0.1", "connections": 1, "queued": 2, "latency_max_ms": 7}]},
        ),
    ],
)
def test_each_four_letter_word_is_recognised(text, expected):
    assert parsers.parse_zookeeper(text).items() >= expected.items()
