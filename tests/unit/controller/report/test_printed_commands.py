# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that every template of a proof or a fix gives a command that is safe to paste."""

from __future__ import annotations

import shlex
import shutil
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.query import Query, documented_schema
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.check_files.definition import Proof
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis import commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.security_groups import create_command
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import GroupRule
from printed_commands import LOGIN, flaws_of_fix, flaws_of_proof, nests_quotes

from tests.support import RECORDED, ROOT

FILES = [
    yaml.load(path.read_bytes(), yaml.CSafeLoader) for path in (*ROOT.glob("roles/*/checks/*.yml"), *ROOT.glob("roles/*/log_messages.yml"))
]
CHECKS = [check["id"] for file in FILES for check in file.get("checks", ())]
CONTROLLER = ROOT / "plugins/plugin_utils/_controller"


def texts_in(data: object) -> Iterator[str]:
    """Yield every string in plain data."""
    if isinstance(data, str):
        yield data
    elif isinstance(data, dict | list):
        for part in data.values() if isinstance(data, dict) else data:
            yield from texts_in(part)


def test_every_proof_is_short_and_plain():
    """Each placeholder gets a long address, or a text as long as a UUID."""
    values = defaultdict(lambda: "203.0.113.100", key="0" * 36)
    details = CheckDetails()
    flaws = []
    for check in CHECKS:
        proof = details[check].proof
        variants = (getattr(variant, "run", variant) for by_value in proof.run_for.values() for variant in by_value.values())
        for command in (proof.run, proof.run_legacy, *variants):
            flaws += flaws_of_proof(commands.on_hosts(command.format_map(values), ["compute1"], LOGIN), check)
    assert not flaws, "\n".join(flaws)


def test_every_query_names_real_fields_and_is_safe_from_globbing():
    """Query() raises an error for an unknown field. A query with brackets must be quoted, or the shell would expand it."""
    details = CheckDetails()
    for check in CHECKS:
        module, _option, query = details[check].proof.module.partition(" -a query=")
        if query and not details[check].proof.run:
            Query(query, documented_schema(module))
            finding = {"check": check, "values": {}, "subject": {"host": "gw1", "name": "", "key": ""}}
            [proof] = commands.prove({"findings": [finding]}, LOGIN, {"api": "api1"}, {}, details)
            assert "[" not in query or proof.endswith(f" 'query={query}'")
            assert not list(flaws_of_proof(proof, check))


@pytest.mark.parametrize("command", ["""sh -c 'grep "a b" c'""", """sh -c "grep 'a b' c\"""", r'echo "a \"b\""', "echo 'a"])
def test_any_quote_inside_quotes_is_a_flaw(command):
    assert list(flaws_of_proof(command, "agent.log.errors"))
    assert list(flaws_of_fix(f"Run `{command}`."))


def output_of_proof(check: str, directory: Path, logs: dict[str, list[str]]) -> list[str]:
    """Run the check's command on these files in place of /var/log."""
    for name, lines in logs.items():
        (directory / name).parent.mkdir(exist_ok=True)
        (directory / name).write_text("\n".join([*lines, ""]))
    return subprocess.getoutput(CheckDetails()[check].proof.run.replace("/var/log", str(directory))).splitlines()


def test_a_logging_level_is_not_shown_as_a_warning(tmp_path):
    lines = ["03:38:02 WARN [main] Ignored service", "03:56:59 INFO Set logging level of org.hibernate to WARN", '"jersey" : "WARN",']
    assert output_of_proof("api.log.errors", tmp_path, {"midonet-cluster/midonet-cluster.log": lines}) == lines[:1]


def test_old_warnings_of_the_agent_do_not_hide_a_new_error_of_its_minions(tmp_path):
    error = "2027.01.02 ERROR [main] new"
    logs = {"midolman/minions.log": [error], "midolman/midolman.log": ["2027.01.01 WARN  [main] old"] * 30}
    assert output_of_proof("agent.log.errors", tmp_path, logs)[-1] == error


def test_a_denial_by_selinux_is_shown(tmp_path):
    lines = ["type=AVC msg=audit(1.2:3): avc:  denied  { read } for  pid=1", "type=SYSCALL msg=audit(1.2:3): success=no"]
    assert output_of_proof("underlay.access.selinux", tmp_path, {"audit/audit.log": lines}) == lines[:1]


def proof_for(check: str, name: str, generation: str = "v5", **values: str) -> str:
    """Return the shell command that is printed as the proof of a finding."""
    finding = {"check": check, "values": values, "subject": {"host": "gw1", "name": name, "key": name}}
    summaries = {"gw1": HostSummary("gw1", labels={"generation": generation})}
    [proof] = commands.prove({"findings": [finding]}, LOGIN, {}, summaries, CheckDetails())
    return shlex.split(proof)[-1]


@pytest.mark.skipif(not shutil.which("ip"), reason="needs iproute2")
@pytest.mark.parametrize(("address", "is_shown"), [("127.0.0.1", True), ("00:00:00:00:00:00", True), ("27.0.0.1", False)])
def test_the_proof_of_a_duplicate_finds_a_whole_ip_or_mac_address_of_the_loopback_interface(address, is_shown):
    """The command runs on this machine. 27.0.0.1 is only a part of the loopback address, and must not match."""
    result = subprocess.run(["sh", "-c", proof_for("underlay.addr.unique", address)], capture_output=True, text=True, check=False)
    assert (result.stderr, result.stdout.startswith("1: lo")) == ("", is_shown)


@pytest.mark.parametrize(
    ("check", "name", "path"),
    [
        ("zookeeper.config.files", "zoo.cfg", "etc/zookeeper/conf/zoo.cfg"),
        ("zookeeper.config.files", "zoo.cfg", "opt/zookeeper/conf/zoo.cfg"),
        ("cassandra.config.files", "cassandra.yaml", "etc/cassandra/conf/cassandra.yaml"),
        ("api.config.files", "web.xml or midonet.conf", "etc/midonet/midonet.conf"),
        ("api.config.files", "web.xml or midonet.conf", "usr/share/midonet-api/WEB-INF/web.xml"),
    ],
)
def test_a_missing_file_is_shown_only_while_it_is_missing(check, name, path, tmp_path):
    command = proof_for(check, name).replace(" /", f" {tmp_path}/")
    assert subprocess.getoutput(command) == "missing"
    (tmp_path / path).parent.mkdir(parents=True)
    (tmp_path / path).touch()
    assert subprocess.getoutput(command).endswith(path)


@pytest.mark.parametrize(
    ("place", "counter", "source"),
    [("stack", "IpInDiscards", "nstat"), ("ipsec", "XfrmInNoStates", "xfrm_stat"), ("agent", "htbDrops", "htbDrops /var/log/midolman")],
)
def test_discards_are_shown_where_they_are_counted(place, counter, source):
    assert source in proof_for("underlay.packets.discarded", counter, place=place)


@pytest.mark.parametrize(("tool", "command"), [("tc", "tc -s filter show dev eth1"), ("nft", "nft -a list ruleset")])
def test_a_filter_is_shown_by_the_program_that_lists_it(tool, command):
    assert command in proof_for("underlay.link.filter", "eth1", filter_tool=tool)


def test_the_proof_of_a_wrong_flow_finds_an_arp_flow_in_the_dump_of_a_real_legacy_agent():
    dump = RECORDED / "agent-2015.06/dpctl/dump.pings.txt"
    command = proof_for("agent.flows.topology", "tap1", "legacy", destination="10.0.0.12")
    assert "tip=10.0.0.12," in subprocess.getoutput(command.replace("mm-dpctl --dump-dp midonet", f"grep KeyARP {dump}"))


def test_no_text_has_a_command_that_is_unsafe_to_paste():
    texts = [yaml.load(path.read_bytes(), yaml.CSafeLoader) for path in CONTROLLER.rglob("*.yml")]
    assert [flaw for text in texts_in([FILES, texts]) for flaw in flaws_of_fix(text)] == []


def test_a_printed_repair_or_trace_repeats_only_the_options_that_are_needed_to_log_in():
    run_options = {
        "inventory": ["a.ini"],
        "become": True,
        "subset": "gw1",
        "remote_user": "`x`",
        "midonet_api_group": "ctl",
        "midonet_wait": 9,
    }
    for playbook in ("ansible-playbook midonet.diagnostics.repair", "ansible-playbook midonet.diagnostics.trace"):
        assert commands.with_login(f"{playbook} -e a=b", run_options) == f"{playbook} -i a.ini --become -e midonet_api_group=ctl -e a=b"


def test_a_trace_from_the_matrix_page_reads_the_same_inventory_or_record():
    run_options = {"inventory": ["my hosts.ini"], "become": True, "subset": "api1"}
    assert commands.trace_options(run_options) == "-i 'my hosts.ini' --become"
    assert commands.trace_options({**run_options, "midonet_record": "records/a"}) == "-e midonet_record=records/a"


def test_the_command_that_creates_an_icmp_rule_gives_a_type_under_any_name_of_the_protocol():
    for protocol in ("icmp", "58", "icmpv6", "ipv6-icmp"):
        rule = GroupRule(id="", group="g", direction="ingress", protocol=protocol, ports="128")
        assert "--icmp-type 128" in str(create_command(rule))


@pytest.mark.parametrize("value", [True, "my waivers.yml", ["bgp", "agent"]])
def test_a_repeated_option_nests_no_quotes(value):
    _login, options = commands.format_run_options({"midonet_x": value})
    assert not nests_quotes(options)
    assert yaml.safe_load(shlex.split(options)[1]) == {"midonet_x": value}


def test_a_pipeline_does_not_hide_the_proof_for_the_other_generation():
    """If the generation is unknown, the legacy command runs when the other fails, although `tail` ends that pipeline with success."""
    command = commands._command_for_generation(Proof(run="false | tail", run_legacy="echo shown"), None)
    assert subprocess.check_output(["sh", "-c", command], text=True) == "shown\n"
