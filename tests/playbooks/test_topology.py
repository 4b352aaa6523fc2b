"""The topology comes from the first host that can read NSDB. Here that is zk1, and only its snapshot has a disabled router."""

from __future__ import annotations

import json
import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.host_facts import facts_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support.records import unpack
from tests.support.runs.runner import ROOT

NSDB = "topology.nsdb"
ROUTER = "0df2aaaa-0000-4000-8000-000000000001"
PORT = "0df2aaaa-0000-4000-8000-000000000002"
ROLE = """
- hosts: api
  gather_facts: false
  roles: [midonet.diagnostics.topology]
"""


def snapshot(gateway_id: str) -> str:
    """Return an NSDB snapshot with a disabled router that has a port on this gateway."""
    nodes = {
        "Router": [{"at": [ROUTER], "name": "only-in-nsdb", "port_ids": [PORT]}],
        "Port": [{"at": [PORT], "router_id": ROUTER, "host_id": gateway_id, "interface_name": "eth2", "admin_state_up": True}],
        "PortActive": [],
        "BgpStatus": [],
    }
    about = {"type": "v5", "listed": {kind: len(listed) for kind, listed in nodes.items()}}
    return "".join(f"### {name}\n{json.dumps(value)}\n" for name, value in {"reading": about, **nodes}.items())


@pytest.fixture
def cloud(tmp_path) -> tuple[str, ...]:
    """Write a record in which zk1 has the snapshot, and return the arguments that replay it."""
    record = Record.open(shutil.copytree(ROOT / "tests/inventories/demo-healthy", tmp_path / "cloud"))
    record.add_evidence("api1", [Output(NSDB, state="failed", exit_code=69, stderr="no Python\n")])
    record.add_evidence("zk1", [Output(NSDB, state="ok", exit_code=0, stdout=snapshot(facts_of(record, "gw1")["agent"]["host_id"]))])
    return ("-i", str(ROOT / "tests/inventories/demo"), "-e", f"midonet_replay={record.path}")


def disabled_router(record_path) -> dict:
    diagnosis = json.loads((record_path / "diagnosis.json").read_text())
    assert not diagnosis["coverage"]["hosts"]["incomplete"]
    findings = (finding for cause in diagnosis["causes"] for finding in cause["findings"])
    return next(finding for finding in findings if finding["check"] == "topology.router.state")


@pytest.mark.newest_only
@pytest.mark.slow
@pytest.mark.parametrize("limit", ["all", "!api"])
def test_another_host_stands_in_for_the_api_host(in_process, cloud, limit):
    ended = in_process.run(
        "ansible-playbook", "midonet.diagnostics.troubleshoot", *cloud, "--limit", limit, "-e", "midonet_layers=topology"
    )
    assert ended.code == 2 and "only-in-nsdb" in ended.output, ended.output
    evidence = disabled_router(in_process.records()[0])["evidence"]
    assert ("zk1", NSDB) in [(source["host"], source["command_id"]) for source in evidence]


@pytest.mark.newest_only
@pytest.mark.slow
def test_a_router_that_is_not_read_again_is_not_fixed(in_process, cloud):
    in_process.run("ansible-playbook", "midonet.diagnostics.troubleshoot", *cloud, "-e", "midonet_layers=topology")
    Record.open(in_process.path / "cloud").forget_outputs("zk1", [NSDB])
    ended = in_process.run("ansible-playbook", "midonet.diagnostics.troubleshoot", *cloud, "-e", "midonet_layers=topology")
    assert not json.loads((in_process.records()[1] / "diagnosis.json").read_text())["causes"], ended.output
    assert "not checked again" in ended.output and "fixed: " not in ended.output, ended.output


def test_a_role_reads_nsdb_too(ansible, cloud):
    (ansible.path / "role.yml").write_text(ROLE)
    ended = ansible.run("ansible-playbook", "role.yml", *cloud, "-e", "topology_fail_on=fail")
    assert "only-in-nsdb" in ended.output, ended.output


@pytest.mark.parametrize(("host", "source"), [("zk1", "nsdb"), ("api1", "api")])
def test_a_module_queries_the_api_only_if_nsdb_fails(ansible, cloud, host, source):
    module = ("-m", "midonet.diagnostics.topology_info", "-a", "query=topology.origin.source")
    ended = ansible.run("ansible", host, *cloud, *module)
    assert f'"result": "{source}"' in ended.output and "about" not in ended.output, ended.output


@pytest.mark.newest_only
@pytest.mark.parametrize(
    ("runner", "arguments", "code", "words"),
    [
        ("ansible", ["compare"], 2, "Only the virtual topology was compared"),
        ("in_process", ["compare", "-e", "midonet_since=2h"], 4, "The oldest possible time is 16:14:"),
        ("in_process", ["trace", "-e", "midonet_from=external midonet_to=203.0.113.22"], 4, "let icmp from an external host to web2 pass"),
    ],
)
@pytest.mark.slow
def test_a_time_takes_the_place_of_the_earlier_record(request, runner, arguments, code, words):
    ansible = request.getfixturevalue(runner)
    record = unpack("past-five-faults", ansible.path)
    inventory = {group: {"hosts": dict.fromkeys(Record.open(record).hosts_in(group))} for group in ("api", "zookeeper", "compute")}
    (ansible.path / "fleet.yml").write_text(json.dumps(inventory))
    playbook, *more = arguments
    ended = ansible.play(playbook, "-e", f"midonet_replay={record} midonet_since=12m", *more)
    assert ended.code == code and words in " ".join(ended.output.split()), ended.output
