"""The tenant's side of the lab's topology: its network, a router with SNAT and floating IPs, and the external network behind that.

VMs -- network -- router -- external -- the provider's router, which has the uplinks. `service outside` does what this router would.
"""

import ipaddress

from standin import policy, translation

PREFIX, GATEWAY = "10.0.0.0/16", "10.0.0.1"
EXTERNAL_PREFIX, EXTERNAL_GATEWAY = "198.51.100.0/24", "198.51.100.1"
# The hardware address of the device `router` on the first gateway, to which the VMs send.
ROUTER_MAC = "fa:16:3e:00:00:1f"
_GATEWAY_MAC, EDGE_MAC = "fa:16:3e:ff:ff:fe", "fa:16:3e:ff:ff:01"


class Link:
    """A router port and its peer on a bridge. The bridge port has the ID of the Neutron port."""

    def __init__(self, router, bridge, address, prefix, mac, owner):
        self.router, self.bridge, self.address, self.mac, self.owner = router, bridge, address, mac, owner
        self.network = ipaddress.ip_network(prefix)
        self.bridge_port = policy.derived_id(router, bridge)
        self.router_port = policy.derived_id(self.bridge_port, "peer")

    def ports(self):
        subnet = {"networkAddress": str(self.network.network_address), "networkLength": self.network.prefixlen}
        own = {"portAddress": self.address, "portMac": self.mac, "portSubnet": [f"{self.address}/{self.network.prefixlen}"]}
        return [
            {"id": self.bridge_port, "type": "Bridge", "deviceId": self.bridge, "peerId": self.router_port},
            {"id": self.router_port, "type": "Router", "deviceId": self.router, "peerId": self.bridge_port, **subnet, **own},
        ]

    def route(self, prefix, kind="Normal", gateway=None):
        network = ipaddress.ip_network(prefix)
        return {
            "id": policy.derived_id(self.router_port, str(prefix)), "routerId": self.router, "nextHopPort": self.router_port, "type": kind,
            "dstNetworkAddr": str(network.network_address), "dstNetworkLength": network.prefixlen, "srcNetworkAddr": "0.0.0.0",
            "nextHopGateway": gateway, "weight": 100,
        }  # fmt: skip

    def routes(self):
        return [self.route(self.network), self.route(self.address, "Local")]

    def neutron_port(self):
        return {
            "id": self.bridge_port, "network_id": self.bridge, "admin_state_up": True, "mac_address": self.mac,
            "fixed_ips": [{"ip_address": self.address}], "device_id": self.router, "device_owner": self.owner, "security_groups": [],
            "port_security_enabled": False, "allowed_address_pairs": [],
        }  # fmt: skip


class Tenant:
    def __init__(self, topology):
        self.topology, self.vms, self.network = topology, topology["vm_ports"], topology["network_id"]
        self.router, self.external = (policy.derived_id(self.network, name) for name in ("router", "external"))
        self.interface = Link(self.router, self.network, GATEWAY, PREFIX, ROUTER_MAC, "network:router_interface")
        self.gateway = Link(self.router, self.external, policy.SHARED_ADDRESS, EXTERNAL_PREFIX, _GATEWAY_MAC, "network:router_gateway")
        self.edge = Link(topology["router"]["id"], self.external, EXTERNAL_GATEWAY, EXTERNAL_PREFIX, EDGE_MAC, "network:router_interface")
        self.links = (self.interface, self.gateway, self.edge)
        self.is_up = topology.get("network_state") != "down"

    def neutron(self):
        """Return MidoNet's copy of Neutron's objects, which come from a real Neutron if the fleet has one."""
        return self.topology.get("neutron") or {
            "networks": [
                {"id": self.network, "name": "network", "admin_state_up": self.is_up},
                {"id": self.external, "name": "external", "admin_state_up": True, "router:external": True},
            ],
            "subnets": [self._subnet(self.network, PREFIX, GATEWAY), self._subnet(self.external, EXTERNAL_PREFIX, EXTERNAL_GATEWAY)],
            "routers": [
                {"id": self.router, "name": "router", "admin_state_up": True, "routes": [], "gw_port_id": self.gateway.bridge_port,
                 "external_gateway_info": {"network_id": self.external, "enable_snat": True}},
            ],
            "ports": [*map(self._vm_port, self.vms), *(link.neutron_port() for link in self.links)],
            "floating_ips": self.floating_ips(),
            "security_groups": [_group(vm) for vm in self.vms if "rules" in vm],
        }  # fmt: skip

    def _subnet(self, network, prefix, gateway):
        return {
            "id": policy.derived_id(network, "subnet"), "name": "", "cidr": prefix, "ip_version": 4, "network_id": network,
            "gateway_ip": gateway, "dns_nameservers": [], "host_routes": [], "enable_dhcp": network == self.network,
        }  # fmt: skip

    def _vm_port(self, vm):
        return {
            "id": vm["port"], "network_id": self.network, "admin_state_up": vm.get("state") != "down", "mac_address": vm["mac"],
            "fixed_ips": [{"ip_address": vm["address"]}], "device_owner": "compute:nova", "allowed_address_pairs": [],
            "security_groups": [_group(vm)["id"]] if "rules" in vm else [], "port_security_enabled": "rules" in vm,
        }  # fmt: skip

    def floating_ips(self):
        shared = policy.behind_source_nat(self.topology)
        return [
            {
                "id": policy.derived_id(vm["port"], "floating"), "floating_ip_address": vm["address"].replace("10.0.0.", "198.51.100."),
                "fixed_ip_address": vm["address"], "port_id": vm["port"], "router_id": self.router, "floating_network_id": self.external,
            }
            for vm in self.vms
            if vm["address"].startswith("10.0.0.") and vm["address"] not in shared
        ]  # fmt: skip

    def filtered_ports(self):
        """Return the Neutron ports that have chains.

        A port without a security group has no chains, like a port that was created without Neutron.
        """
        own = {vm["port"] for vm in self.vms}
        return [port for port in self.neutron()["ports"] if port["id"] in own and port.get("security_groups")]

    def objects(self):
        """Return the tenant's MidoNet objects by kind, except for the VMs' ports."""
        translate = translation.legacy_router_chains if self.topology["generation"] == "legacy" else translation.router_chains
        chains = translate(self.router, self.gateway.router_port, self.gateway.address, self.floating_ips())
        groups, ports = self.neutron()["security_groups"], self.filtered_ports()
        for port in ports:
            chains |= translation.port_chains(port)
        lost = {_rule_id(vm, number) for vm in self.vms for number in vm.get("lost", ())}
        for group in groups:
            made = [rule for rule in group["security_group_rules"] if rule["id"] not in lost]
            chains |= translation.group_chains({**group, "security_group_rules": made})
        roles = {"inboundFilterId": "PRE_ROUTING", "forwardChainId": "FORWARD", "outboundFilterId": "POST_ROUTING"}
        filters = {field: translation.chain_id(f"OS_{role}_{self.router}") for field, role in roles.items()}
        return {
            **translation.listed(chains),
            "routers": [{"id": self.router, "name": "router", "asNumber": -1, **filters}],
            "bridges": [{"id": self.network, "name": "network", "adminStateUp": self.is_up}, {"id": self.external, "name": "external"}],
            "ports": [port for link in self.links for port in link.ports()],
            "routes": [
                *(route for link in self.links for route in link.routes()),
                self.gateway.route("0.0.0.0/0", gateway=EXTERNAL_GATEWAY),
            ],
            "ip_macs": [
                *(_arp_entry(self.network, vm["address"], vm["mac"]) for vm in self.vms),
                *(_arp_entry(self.external, floating["floating_ip_address"], self.gateway.mac) for floating in self.floating_ips()),
            ],
            "ip_addr_groups": [{"id": group["id"], "name": group["name"]} for group in groups],
            "ip_addrs": translation.group_addresses(ports),
            "neutron": self.neutron(),
        }


def _arp_entry(bridge, address, mac):
    return {"bridgeId": bridge, "ip": address, "mac": mac, "macAddr": mac}


def _rule_id(vm, number):
    return policy.derived_id(vm["port"], f"rule {number}")


def _group(vm):
    group = policy.derived_id(vm["port"], "group")
    rules = [
        {"id": _rule_id(vm, number), **rule, "ethertype": "ipv4", "security_group_id": group, "remote_group_id": None, "tenant_id": "admin"}
        for number, rule in enumerate(vm["rules"])
    ]
    return {"id": group, "name": f"group-{vm['address']}", "description": "", "tenant_id": "admin", "security_group_rules": rules}
