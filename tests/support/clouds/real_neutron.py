# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cloud that a real Neutron made (see neutron-real/NOTES.md), as the record that a run would write of it.

The recording has no hosts. Each host of the record therefore lists only its ID and the interfaces that MidoNet has bound there.
"""

from __future__ import annotations

import json
import lzma
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import reachability_info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import parse_service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import Traffic, build_question
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from simulator.neutron_api import neutron_lists

from tests.support import RECORDED
from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import Listings

FOLDER = RECORDED / "neutron-real"
TRUTH = json.loads((FOLDER / "truth.json").read_text())
CONNECTIONS = json.loads((FOLDER / "connections.json").read_text())


class Cloud(NamedTuple):
    """The listings of MidoNet and Neutron by path, which a test may change. `neutron` is empty if Neutron was not queried."""

    midonet: Listings
    neutron: Listings


def cloud(case: str = "healthy") -> Cloud:
    """Load a fresh copy of the listings of the healthy cloud, or of one of the drifts in TRUTH."""
    healthy, changes = (json.loads(lzma.decompress((FOLDER / f"{name}.json.xz").read_bytes())) for name in ("healthy", case))
    sides = ({**healthy[side], **changes.get(side, {})} for side in Cloud._fields)
    return Cloud(*({path: body for path, body in side.items() if body is not None} for side in sides))


def ask(topology: Topology, source: str, destination: str, service: str) -> traceroute.Answer:
    """Trace a connection whose endpoints and service are written as a user would write them."""
    traffic = Traffic(parse_service(service))
    ends = (resolve_endpoint(topology, name) for name in (source, destination))
    return traceroute.ask(topology, build_question(topology, *ends, traffic))


def ask_reachability(topology: Topology, source: str, destination: str, service: str = "tcp/80") -> traceroute.Answer:
    """Trace a connection as the module reachability_info does, which also chooses among the endpoints that match a name."""
    [question] = reachability_info._build_questions(topology, {"from": source, "to": destination, "service": service})
    return traceroute.ask(topology, question)


def write_record(
    listings: Cloud, path: Path, snapshot: list[Output] | None = None, generation: str = "v5", names: Sequence[str] = ()
) -> Record:
    """Write a record of the cloud, whose topology comes from the API unless an NSDB snapshot is given. `names` narrow Neutron's lists."""
    hosts = listings.midonet["/hosts"]
    groups = {host["name"]: ["gateway" if host["name"].startswith("gw") else "compute"] for host in hosts} | {"api1": ["api"]}
    record = Record.create(path, {"kind": "troubleshoot", "hosts": {name: {"groups": groups[name]} for name in groups}})
    for host in hosts:
        outputs = _host_outputs(listings, host["id"])
        record.write_host_output(host["name"], groups[host["name"]], 1, "complete", "", outputs, generation=generation)
    topology = snapshot or recorded_cloud.outputs_of(listings.midonet)
    record.write_host_output("api1", ["api"], 1, "complete", "", topology, generation=generation)
    if not listings.neutron:
        return record
    lists = Output("topology.neutron", 2, exit_code=0, stdout=f"{neutron_lists(listings.neutron, names)}### changing\n")
    record.write_host_output("api1", ["api"], 2, "complete", "", Pseudonymiser(b"key").scrub_all([lists], recorded_cloud.COMMANDS, 30))
    return record


def _host_outputs(listings: Cloud, host_id: str) -> list[Output]:
    """Build the outputs that show a host's ID and interfaces.

    Nova has created a tap for each VM whose port Neutron binds to the host, whether or not MidoNet knows the port.
    """
    name = next(host["name"] for host in listings.midonet["/hosts"] if host["id"] == host_id)
    bound = [port["interfaceName"] for port in listings.midonet["/ports"] if port.get("hostId") == host_id and port["active"]]
    known = {port["id"] for port in listings.midonet["/ports"]}
    unknown = [port for port in listings.neutron.get("/v2.0/ports", {}).get("ports", ()) if port["id"] not in known]
    vm_ports = [port for port in unknown if str(port["device_owner"]).startswith("compute:")]
    taps = [f"tap{port['id'][:11]}" for port in vm_ports if port.get("binding:host_id") == name]
    links = [
        f"{index}: {link}: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master midonet state UP mode DEFAULT\n"
        f"    link/ether 02:00:00:00:00:{index:02x} brd ff:ff:ff:ff:ff:ff\n"
        for index, link in enumerate(dict.fromkeys([*bound, *taps]), 2)
    ]
    return [
        Output("agent.host_id", exit_code=0, stdout=f"host_uuid={host_id}\n"),
        Output("underlay.ip_link", exit_code=0, stdout="".join(links)),
    ]
