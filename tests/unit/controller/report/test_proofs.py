# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the commands that are printed to prove a cause."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.evaluate import evaluate
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.commands import format_run_options, prove
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding

from tests.support.reports.report_cases import finding


def proofs(*findings: Finding, generation_of_a: str | None = "v5") -> list[str]:
    """Return the commands that prove a cause with these findings, for a run with `-i x` and the servers zk1 and api1."""
    cause = diagnosis(DiagnosisInput(hosts=[], findings=findings, causes=[Cause("title", findings)]))["causes"][0]
    hosts = {"a": HostSummary("a", labels={"generation": generation_of_a})}
    return prove(cause, "-i x", {"zookeeper": "zk1", "api": "api1"}, hosts, CheckDetails())


@pytest.mark.parametrize(
    ("findings", "commands"),
    [
        ([finding("underlay.link.carrier", "a", name="eth1")], ["ansible a -i x -m raw -a 'ip -s link show eth1'"]),
        ([finding("underlay.link.carrier", "a", name="eth1; reboot")], ["ansible a -i x -m midonet.diagnostics.midonet_facts -v"]),
        ([finding("underlay.link.carrier", "a", name="-h")], ["ansible a -i x -m midonet.diagnostics.midonet_facts -v"]),
        ([finding("underlay.link.carrier", "a b", name="eth1")], []),
        ([finding("zookeeper.quorum")], ["ansible zk1 -i x -m midonet.diagnostics.zookeeper_info -a 'query=zookeeper.[serving,mode]'"]),
        (
            [
                finding(
                    "underlay.mtu.path", "a", kind="pair", peer=peer, name="192.0.2.2",
                    values={"full_size_bytes": 1500, "from_address": "192.0.2.1", "to_address": "192.0.2.2"},
                )
                for peer in "bcdef"
            ],
            ["ansible a -i x -m raw -a 'ping -n -c 3 -M do -s 1472 -I 192.0.2.1 192.0.2.2'"],
        ),
    ],
    ids=["a link", "a name with a command", "a name like an option", "a host with a blank", "the ensemble", "five pairs"],
)  # fmt: skip
def test_a_command_proves_the_cause(findings, commands) -> None:
    """A name that is unsafe in a shell gives a general command instead, and an unsafe host gives none."""
    assert proofs(*findings) == commands


@pytest.mark.parametrize("check", ["agent.bindings.unique", "agent.bindings.agree", "topology.port.bound"])
def test_a_binding_is_proved_by_its_port(check: str) -> None:
    (command,) = proofs(finding(check, "a", kind="port", name="tap1", key="p1"))
    assert command.endswith("topology_info -a port=p1")


@pytest.mark.parametrize(
    ("object_id", "ending"), [("g1", "topology_info -a id=g1"), ("g1; reboot", "topology_info -v"), ("", "topology_info -v")]
)
def test_a_module_gets_only_a_plain_word_as_its_argument(object_id: str, ending: str) -> None:
    """With an unsafe or empty ID, the module runs without an argument, and -v shows all of its result."""
    problem = {"kind": "not_made", "name": "n", "key": object_id, "problem": "p", "fix": "f", "vm_ports": ["v"], "vms": "v"}
    checks = [check for check in collection_checks() if check.id == "topology.translation"]
    findings = evaluate(checks, [], {"topology_problems": [problem], "about": {}})
    (command,) = proofs(*findings)
    assert command.endswith(ending)


@pytest.mark.parametrize(
    ("generation", "command"),
    [
        ("v5", "mm-dpctl datapath --show midonet"),
        ("legacy", "mm-dpctl --show-dp midonet"),
        (None, "mm-dpctl datapath --show midonet || mm-dpctl --show-dp midonet"),
    ],
)
def test_a_proof_is_for_the_generation_of_its_host(generation: str | None, command: str) -> None:
    findings = [finding("overlay.datapath.lost", "a")]
    assert proofs(*findings, generation_of_a=generation) == [f"ansible a -i x -m raw -a '{command}'"]


def test_a_duplicate_is_proved_on_both_of_its_hosts() -> None:
    findings = [finding("underlay.addr.unique", host, name="192.0.2.1") for host in "ab"]
    assert proofs(*findings) == ["ansible a,b -i x -m raw -a '(ip -o addr show; ip -o link show) | grep -wF 192.0.2.1'"]


def test_lost_tunnel_packets_are_proved_at_both_ends() -> None:
    addresses = {"from_address": "192.0.2.1", "to_address": "192.0.2.2"}
    (command,) = proofs(finding("overlay.tunnel.delivery", "a", kind="pair", peer="b", values=addresses))
    assert command.startswith("ansible a,b -i x -m raw ")


def test_a_proof_that_needs_the_api_runs_once_on_its_host() -> None:
    findings = [finding("overlay.zone.member", host) for host in "abcd"]
    (command,) = proofs(*findings)
    assert command == "ansible api1 -i x -m midonet.diagnostics.tunnel_zone_info"


def test_commands_repeat_the_run_s_login_and_options_in_quotes_but_no_other_variables() -> None:
    login = {"inventory": ["prod; reboot"], "become": True}
    options = {"subset": "rack1:!a", "midonet_layers": ["bgp"], "midonet_compute_group": "nova"}
    unsafe = {"ansible_ssh_executable": "/tmp/evil", "midonet_x -e y": "z"}
    assert format_run_options(login | options | unsafe) == (
        "-i 'prod; reboot' --become",
        "--limit 'rack1:!a' -e '{midonet_layers: [bgp]}' -e midonet_compute_group=nova",
    )


def test_an_option_with_a_jinja_template_is_not_repeated() -> None:
    assert format_run_options({"remote_user": "{{ 6 * 7 }}", "midonet_layers": ["{% x %}"]}) == ("-i INVENTORY", "")
