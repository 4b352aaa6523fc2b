# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers that run traceroute on the hand-built topology of the simulation tests."""

from __future__ import annotations

from unittest import mock

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.audit import Kind, Problem
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain.names import NamedObject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question

from tests.support.clouds.small_cloud import DB, FRONT_GATEWAY, MAC, WEB, WEB2, Cloud

FLOATING = "203.0.113.21"
HTTP = Service(TCP, 80)
OUTSIDE = outside("198.51.100.7")
UUID = "00000000-0000-0000-0000-000000000001"


class NeutronCloud(Cloud):
    """A Cloud whose VMs have Neutron ports. `neutron` holds Neutron's other lists, and `problems` replaces the audit's result."""

    def __init__(self):
        super().__init__()
        self.neutron = {}
        self.problems = []
        self.chain_names = {}
        for name, address in (("web", WEB), ("web2", WEB2), ("db", DB)):
            self.add_neutron_port(name, address)

    def neutron_port(self, name):
        return next(port for port in self.neutron_ports if port["id"] == name)

    def remove_neutron_port(self, name):
        self.neutron_ports.remove(self.neutron_port(name))

    def add_neutron_port(self, name, *addresses, **fields):
        super().add_neutron_port(name, *addresses, **fields)
        self.neutron_ports[-1]["name"] = name

    def sketch(self):
        sketch = super().sketch()
        sketch["neutron_copy"] |= self.neutron
        sketch["chains"] = [{"id": chain, "name": self.chain_names.get(chain, chain)} for chain in self.chains]
        return sketch

    def add_dhcp(self, lease=WEB, options=(), **fields):
        """Give network front a DHCP subnet in MidoNet, with an entry that offers `lease` to web, unless that is None."""
        usual = {"gateway": FRONT_GATEWAY, "server": "10.0.1.2", "dns_servers": [], "mtu": None, "enabled": True, "routes": []}
        self.other_lists["subnets"] = [{"bridge": "front", "network": "10.0.1.0/24"} | usual | fields]
        entry = {"bridge": "front", "subnet": "10.0.1.0/24", "mac": MAC["web"], "address": lease, "options": options}
        self.other_lists["leases"] = [entry] if lease else []

    def add_subnet(self, network="front", prefix="10.0.1.0/24", gateway=FRONT_GATEWAY, routes=()):
        """Add a Neutron subnet, whose ID is like "subnet-front"."""
        subnet = {"id": f"subnet-{network}", "network": network, "prefix": prefix, "gateway": gateway, "routes": routes}
        self.neutron.setdefault("subnets", []).append(subnet)

    def add_floating_ip(self, port="web", fixed=WEB):
        self.neutron["floating_ips"] = [{"id": "fip", "address": FLOATING, "fixed_address": fixed, "port": port, "router": "r"}]

    def add_problem(self, text, *prefixes, kind=Kind.NOT_MADE, place="", subject=("subnet", "x"), vms=()):
        """Let the audit report a problem that concerns packets from or to these prefixes, if they pass the device or port `place`."""
        self.problems.append(Problem(kind, NamedObject(*subject, "x"), text, "", vms, place=place, prefixes=prefixes))

    def ask(self, source, destination, service=HTTP, assumptions=None):
        """Trace a round trip between two endpoints. An endpoint given as a string is the VM on that port."""
        topology = self.topology()
        ends = [traceroute.vm(topology, end) if isinstance(end, str) else end for end in (source, destination)]
        with mock.patch.object(audit, "problems", return_value=self.problems):
            return traceroute.ask(topology, Question(*ends, service), assumptions)

    def verdict(self, *question, **options):
        """Trace a round trip, and return reaches, blocked, depends or unknown."""
        return self.ask(*question, **options).verdict.value

    def explain(self, *question, **options):
        """Trace a round trip that fails, and return the explanation: its text, subject and fix."""
        return self.ask(*question, **options).round_trip.explanation
