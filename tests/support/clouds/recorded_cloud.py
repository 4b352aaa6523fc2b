# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A recorded Neutron cloud (see neutron-topology-5.6.0/NOTES.md) as the facts that a run gets: through redaction and parsers.

Router r-alpha has the networks alpha-web (10.0.1.0/24: web1, web2, tool1, vpn1) and alpha-db (10.0.2.0/24: db1). Another project has
router r-beta with app1 and app2. pub1 is on the external network, 203.0.113.0/24, which leads to router edge and its two uplinks.
"""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import loading
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from simulator.printers import nsdb

from tests.support import ROOT

RECORDED = ROOT / "tests/recorded/neutron-topology-5.6.0"
ORACLE = Path(os.environ.get("ORACLE_DIR") or RECORDED)
EUCALYPTUS = ROOT / "tests/cases/eucalyptus.json"
ROLES = ROOT / "roles"
COMMANDS = load_commands([ROLES / role / "commands.yml" for role in ("topology", "api")])

Listings = dict[str, Any]  # path → body
NOT_FOUND = 404  # in place of a body


def listings(variant: str = "healthy", folder: Path = RECORDED) -> Listings:
    """Load a fresh copy of a variant's listings, which a test may change."""
    bodies = json.loads((folder / "rest" / "healthy.json").read_text())
    changed = EUCALYPTUS if variant == "eucalyptus" else folder / "rest" / f"{variant}.json"
    bodies.update(json.loads(changed.read_text()))
    return {path: body for path, body in bodies.items() if body is not None}


def as_output(bodies: Mapping[str, Any]) -> str:
    """Format API responses as the collector prints them. A body that is a string is used verbatim."""
    return "### login\nHTTP/1.1 200 OK\n" + "".join(f"### {path}\n{_response(body)}\n" for path, body in bodies.items())


def _response(body: Any) -> str:
    if body == NOT_FOUND:
        return 'HTTP/1.1 404 Not Found\nContent-Type: application/json\n\n{"message":"The resource was not found.","code":404}'
    text = body if isinstance(body, str) else json.dumps(body, separators=(",", ":"))
    return f"HTTP/1.1 200 OK\nContent-Type: application/json\n\n{text}"


def unredacted_outputs_of(bodies: Listings) -> list[Output]:
    """Return the outputs of an API host that fetched all listings, before the redaction."""
    copy = {path: body for path, body in bodies.items() if path.startswith("/neutron/")}
    rest = {path: body for path, body in bodies.items() if path not in copy}
    return [
        Output("topology.rest", exit_code=0, stdout=as_output(rest)),
        Output("topology.neutron_copy", exit_code=0, stdout=as_output(copy)),
    ]


def outputs_of(bodies: Listings) -> list[Output]:
    """Return the redacted outputs of an API host that fetched all listings."""
    return list(Pseudonymiser(b"key").scrub_all(unredacted_outputs_of(bodies), COMMANDS, 30))


def snapshot_of(tree: nsdb.Tree) -> list[Output]:
    """Return the redacted output of a host that read these nodes a day after the last of them was written."""
    written_s = max(node["mtime"] for node in tree.values()) / 1000
    text, complaint, code = nsdb.snapshot(tree, now_s=written_s + 86400)
    assert code == 0, complaint
    return list(Pseudonymiser(b"key").scrub_all([Output("topology.nsdb", exit_code=0, stdout=text)], COMMANDS, 30))


def from_outputs(outputs: list[Output]) -> Topology:
    """Load the topology from the outputs of one API host."""
    by_command = {(output.command_id, output.round): output for output in outputs}
    loaded = loading.load([(by_command, {"name": "api1", "groups": ["api"], "state": "complete"})])
    assert loaded.origin.host, loaded.origin.readers
    return loaded


def topology_of(bodies: Listings) -> Topology:
    """Load a topology from API listings, through the redaction as in a run."""
    return from_outputs(outputs_of(bodies))


def parse(bodies: Listings) -> Topology:
    """Load a topology from API listings without the redaction, which takes most of the time of topology_of()."""
    return from_outputs(unredacted_outputs_of(bodies))


@cache
def topology(variant: str = "healthy", folder: Path = RECORDED) -> Topology:
    """Return the topology of a recorded variant. Tests share it, and must not change it."""
    return topology_of(listings(variant, folder))


@cache
def uuid(name: str) -> str:
    """Return the UUID for a name in packets.json, such as port:web1 or sg:db."""
    names = json.loads((RECORDED / "packets.json").read_text())["names"]
    return next(identity for identity, known in names.items() if known == name)


def chain_id(bodies: Listings, chain_name: str) -> str:
    return next(chain["id"] for chain in bodies["/chains"] if chain["name"] == chain_name)


def rules(bodies: Listings, chain_name: str) -> list[dict[str, Any]]:
    """Return the list of a chain's rules, which the caller may change in place."""
    return bodies[f"/chains/{chain_id(bodies, chain_name)}/rules"]


def prepend_rule(bodies: Listings, chain_name: str, **fields: Any) -> None:
    """Put a rule with these API fields at the top of a chain."""
    rules(bodies, chain_name).insert(0, {"id": "added", "position": 0, **fields})


def midonet_port(bodies: Listings, name: str) -> dict[str, Any]:
    """Return MidoNet's entry of a port such as web1, which the caller may change in place."""
    return next(port for port in bodies["/ports"] if port["id"] == uuid(f"port:{name}"))


def neutron_port(bodies: Listings, name: str) -> dict[str, Any]:
    """Return a port's entry in MidoNet's copy of the Neutron data, which the caller may change in place."""
    return next(port for port in bodies["/neutron/ports"] if port["name"] == name)


def ingress_chain(group: str) -> str:
    """Return the name of the chain with the ingress rules of a security group such as db."""
    return f"OS_SG_{uuid(f'sg:{group}')}_INGRESS"
