# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn a short description of a topology into ZooKeeper's nodes, as MidoNet 5.x or 2015.06 writes them for midonet-cli.

A topology has these keys; all names are the case's own, and each UUID is made from one (`uuid_of`).
    bridges   name: up, in, out (chains), arp {address: MAC}, dhcp [{net, gateway, enabled, routes}], mirror_in, mirror_out
    routers   name: up, in, out, redirect, balancer, mirror_in, mirror_out, routes [{to, from, port, via, weight, type}]
    ports     name: on (device), link (port) or host, address (router ports), up, active, in, out, vlan, vni, dscp, mirror_*, and
              vm {mac, address, idle, unresolved}: the machine behind it; an idle one is in no MAC table, an unresolved one in no router's ARP table
    chains    name: [{do, then, to [[first, last address, first, last port]], chain, not [fields], and the fields of CONDITIONS}]
    address_groups, port_groups, balancers, mirrors, insertions
    known     how the topology knows its VMs. "dhcp": each has a DHCP entry; "static": none has; "seeded": the bridge's ARP table has them
    learned   whether bridges and routers have the entries that recent traffic leaves in their tables (the default)
"""

from __future__ import annotations

import base64
import ipaddress
import json
import uuid

NOW_MS = 1_798_000_000_000  # when the agents learned what is in their tables

# Our name: (field in 5.x, its inversion, field in 2015.06, its inversion).
CONDITIONS = {
    "request": ("match_forward_flow", "", "matchForwardFlow", ""),
    "reply": ("match_return_flow", "", "matchReturnFlow", ""),
    "in_ports": ("in_port_ids", "in_port_inv", "inPortIds", "inPortInv"),
    "out_ports": ("out_port_ids", "out_port_inv", "outPortIds", "outPortInv"),
    "port_group": ("port_group_id", "inv_port_group", "portGroup", "invPortGroup"),
    "src_group": ("ip_addr_group_id_src", "inv_ip_addr_group_id_src", "ipAddrGroupIdSrc", "invIpAddrGroupIdSrc"),
    "dst_group": ("ip_addr_group_id_dst", "inv_ip_addr_group_id_dst", "ipAddrGroupIdDst", "invIpAddrGroupIdDst"),
    "ether_type": ("dl_type", "inv_dl_type", "etherType", "invDlType"),
    "src_mac": ("dl_src", "inv_dl_src", "ethSrc", "invDlSrc"),
    "src_mask": ("dl_src_mask", "", "ethSrcMask", ""),
    "dst_mac": ("dl_dst", "inv_dl_dst", "ethDst", "invDlDst"),
    "dst_mask": ("dl_dst_mask", "", "dlDstMask", ""),
    "tos": ("nw_tos", "nw_tos_inv", "nwTos", "nwTosInv"),
    "protocol": ("nw_proto", "nw_proto_inv", "nwProto", "nwProtoInv"),
    "src": ("nw_src_ip", "nw_src_inv", "nwSrcIp", "nwSrcInv"),
    "dst": ("nw_dst_ip", "nw_dst_inv", "nwDstIp", "nwDstInv"),
    "sport": ("tp_src", "tp_src_inv", "tpSrc", "tpSrcInv"),
    "dport": ("tp_dst", "tp_dst_inv", "tpDst", "tpDstInv"),
    "passed": ("traversed_device", "traversed_device_inv", "traversedDevice", "traversedDeviceInv"),
    "quoted_src": ("icmp_data_src_ip", "icmp_data_src_ip_inv", "", ""),
    "quoted_dst": ("icmp_data_dst_ip", "icmp_data_dst_ip_inv", "", ""),
    "in_group": ("in_port_group_id", "inv_in_port_group", "", ""),
    "out_group": ("out_port_group_id", "inv_out_port_group", "", ""),
    "rewritten": ("match_nw_dst_rewritten", "", "", ""),
    "all": ("", "conjunction_inv", "", "conjunctionInv"),
}
NAMED = ("port_group", "src_group", "dst_group", "passed", "in_group", "out_group")
PREFIXES = ("src", "dst", "quoted_src", "quoted_dst")
MIRRORS = {
    "mirror_in": "inbound_mirror_ids",
    "mirror_out": "outbound_mirror_ids",
    "mirror_after_in": "post_in_filter_mirror_ids",
    "mirror_before_out": "pre_out_filter_mirror_ids",
}


def uuid_of(name: str | None) -> str | None:
    return name and str(uuid.uuid5(uuid.NAMESPACE_OID, name))


def mac_of(name: str, port: dict) -> str:
    """Return the MAC address of a router's port."""
    return port.get("mac") or "ac:ca:ba:" + ":".join(uuid_of(name)[start : start + 2] for start in (0, 2, 4))


class Word(str):
    """A value of an enumeration, which protobuf prints without quotes."""


def ref(name):
    return name and dict(zip(("msb", "lsb"), divmod(uuid.UUID(uuid_of(name)).int, 2**64), strict=True))


def ip(text):
    address, _slash, length = (text or "").partition("/")
    return text and {"version": Word("V4"), "address": address, "prefix_length": int(length) if length else None}


def protobuf(message: dict, indent: str = "") -> str:
    lines = []
    for name, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, dict):
                lines.append(f"{indent}{name} {{\n{protobuf(value, indent + '  ')}{indent}}}\n")
            elif value is not None:
                lines.append(f"{indent}{name}: {value if isinstance(value, Word) else json.dumps(value)}\n")
    return "".join(lines)


def old_prefix(text):
    return {"type": "IPv4", "address": text.split("/")[0], "prefixLen": int(text.split("/")[1])}


def fragment_policy(rule: dict) -> str:
    """Return the policy that the API chooses when the user does not."""
    has_ports = "sport" in rule or "dport" in rule
    if rule["do"] in ("dnat", "snat"):
        first = rule["to"][0]
        is_static = len(rule["to"]) == 1 and first[0] == first[1] and first[2:] == [0, 0]
        return rule.get("fragments", "any" if is_static and not has_ports else "unfragmented").upper()
    return rule.get("fragments", "header" if has_ports else "any").upper()


def condition(rule: dict, is_old: bool) -> dict:
    fields = {}
    for ours, names in CONDITIONS.items():
        name, inversion = names[2:] if is_old else names[:2]
        if ours in rule:
            value = rule[ours]
            if ours in ("in_ports", "out_ports"):
                value = [uuid_of(one) if is_old else ref(one) for one in value]
            elif ours in NAMED:
                value = uuid_of(value) if is_old else ref(value)
            elif ours in PREFIXES:
                value = old_prefix(value) if is_old else ip(value)
            elif ours in ("sport", "dport"):
                value = {"start": value[0], "end": value[1]}
            assert name, f"2015.06 has no {ours}"
            fields[name] = value
        if inversion:
            fields[inversion] = ours in rule.get("not", ())
    return fields | ({"fragmentPolicy": fragment_policy(rule)} if is_old else {"fragment_policy": Word(fragment_policy(rule))})


class Cloud:
    """What both releases share: links in both directions, local routes, and the entries for the VMs."""

    def __init__(self, topology: dict) -> None:
        self.topology = topology
        self.ports = {name: dict(port) for name, port in topology["ports"].items()}
        for name, port in list(self.ports.items()):
            if port.get("link"):
                self.ports[port["link"]]["link"] = name
        self.hosts = sorted({port["host"] for port in self.ports.values() if port.get("host")})
        self.routes = {}
        for router in self.all("routers"):
            local = [
                {"to": port["address"].split("/")[0] + "/32", "port": name, "type": "local", "weight": 0}
                for name, port in self.ports_of(router).items()
            ]
            for number, route in enumerate([*local, *self.all("routers")[router].get("routes", ())]):
                self.routes[f"{router} route {number}"] = {"router": router, "from": "0.0.0.0/0", "type": "port", "weight": 100, **route}
        self.nodes: dict[str, str] = {}

    def all(self, kind: str) -> dict:
        return self.topology.get(kind, {})

    def ports_of(self, device: str) -> dict:
        return {name: port for name, port in self.ports.items() if port["on"] == device}

    def vms_of(self, device: str) -> dict:
        return {name: port["vm"] for name, port in self.ports_of(device).items() if port.get("vm")}

    def subnets(self, bridge: str) -> list[dict]:
        """Return a bridge's DHCP subnets with their entries. If the case gives none, they follow from its VMs and routers."""
        subnets = [dict(subnet) for subnet in self.all("bridges")[bridge].get("dhcp", ())]
        if self.topology.get("known", "dhcp") != "dhcp":
            return [{"hosts": {}, **subnet} for subnet in subnets]
        vms = self.vms_of(bridge)
        gateways = [self.ports[port["link"]].get("address") for port in self.ports_of(bridge).values() if port.get("link")]
        for net in dict.fromkeys(str(ipaddress.ip_interface(vm["address"]).network) for vm in vms.values()):
            if all(subnet["net"] != net for subnet in subnets):
                inside = [address.split("/")[0] for address in gateways if address and str(ipaddress.ip_interface(address).network) == net]
                subnets.append({"net": net, "gateway": (inside or [str(ipaddress.ip_network(net)[-2])])[0]})
        for subnet in subnets:
            subnet.setdefault(
                "hosts", {name: vm for name, vm in vms.items() if str(ipaddress.ip_interface(vm["address"]).network) == subnet["net"]}
            )
        return subnets

    def mac_entries(self, bridge: str) -> list[str]:
        if not self.topology.get("learned", True):
            return []
        ports = self.ports_of(bridge)
        macs = {vm["mac"]: name for name, vm in self.vms_of(bridge).items() if ports[name].get("host") and not vm.get("idle")}
        return [f"{mac},{uuid_of(name)},0000000001" for mac, name in (macs | self.all("bridges")[bridge].get("macs", {})).items()]

    def arp_entries(self, bridge: str) -> list[str]:
        seeded = {vm["address"].split("/")[0]: vm["mac"] for vm in self.vms_of(bridge).values() if self.topology.get("known") == "seeded"}
        return [f"{address},{mac},2147483647" for address, mac in (seeded | self.all("bridges")[bridge].get("arp", {})).items()]

    def neighbours(self, router: str) -> list[str]:
        """Return the entries of a router's own ARP table."""
        own = self.ports_of(router)
        vms = [vm for port in own.values() if port.get("link") for vm in self.vms_of(self.ports[port["link"]]["on"]).values()]
        vms = [vm for vm in [*vms, *self.vms_of(router).values()] if not vm.get("unresolved") and self.topology.get("learned", True)]
        now = NOW_MS
        known = {vm["address"].split("/")[0]: vm["mac"] for vm in vms} | self.all("routers")[router].get("arp", {})
        return [f"{address},{mac};{now + 3600000};{now + 1800000};0,0000000001" for address, mac in known.items()]

    def taps(self, host: str) -> dict[str, str]:
        """Return the MAC addresses of a host's taps by name. libvirt gives a tap the address of its VM, apart from the first byte."""
        return {
            "tap" + uuid_of(name)[:11]: "fe" + port["vm"]["mac"][2:]
            for name, port in self.ports.items()
            if port.get("host") == host and "vm" in port and "address" not in port
        }

    def tree(self) -> dict[str, str]:
        for path in list(self.nodes):
            while path := path.rpartition("/")[0]:
                self.nodes.setdefault(path, "")
        return self.nodes


class Version5(Cloud):
    ROOT = "/midonet/zoom/0"
    CLASSES = """Host TunnelZone Port Network Router Route BgpPeer BgpNetwork Dhcp IPAddrGroup PortGroup LoadBalancer Pool Vip PoolMember ServiceContainer
        TraceRequest Chain Rule Mirror L2Insertion QosPolicy NeutronNetwork NeutronSubnet NeutronRouter NeutronPort FloatingIp SecurityGroup"""

    def model(self, kind: str, own_name: str, /, **fields) -> None:
        self.nodes[f"{self.ROOT}/models/{kind}/{uuid_of(own_name)}"] = protobuf({"id": ref(own_name), **fields})

    def common(self, one: dict) -> dict:
        mirrors = {field: [ref(name) for name in one.get(ours, ())] for ours, field in MIRRORS.items()}
        return {
            "admin_state_up": one.get("up", True),
            "inbound_filter_id": ref(one.get("in")),
            "outbound_filter_id": ref(one.get("out")),
            **mirrors,
        }

    def build(self) -> dict[str, str]:
        self.nodes |= {f"{self.ROOT}/models/{kind}": "" for kind in self.CLASSES.split()} | {
            f"{self.ROOT}/{name}": "" for name in ("state", "tables/Network")
        }
        for number, host in enumerate(self.hosts, 11):
            self.model(
                "Host",
                host,
                name=host,
                tunnel_zone_ids=ref("zone"),
                port_ids=[ref(name) for name, port in self.ports.items() if port.get("host") == host],
            )
            state = f"{self.ROOT}/state/{uuid_of(host)}/Host/{uuid_of(host)}"
            interface = {
                "name": "eth0",
                "type": Word("PHYSICAL"),
                "mac": f"02:00:00:00:00:{number}",
                "addresses": ip(f"192.0.2.{number}"),
                "up": True,
                "has_link": True,
                "mtu": 1500,
            }
            taps = [
                {
                    "name": name,
                    "type": Word("PHYSICAL"),  # as real agents report any Ethernet interface
                    "mac": mac,
                    "up": True,
                    "has_link": True,
                    "mtu": 1450,
                }
                for name, mac in self.taps(host).items()
            ]
            self.nodes |= {f"{state}/alive": "alive", f"{state}/host": protobuf({"host_id": ref(host), "interfaces": [interface, *taps]})}
        self.model(
            "TunnelZone",
            "zone",
            name="zone",
            type=Word("VXLAN"),
            hosts=[{"host_id": ref(host), "ip": ip(f"192.0.2.{number}")} for number, host in enumerate(self.hosts, 11)],
        )
        self.build_ports()
        self.build_devices()
        self.build_chains()
        self.build_services()
        return self.tree()

    def build_ports(self) -> None:
        for number, (name, port) in enumerate(self.ports.items(), 1):
            fields = {
                "tunnel_key": number,
                "peer_id": ref(port.get("link")),
                **self.common(port),
                "vlan_id": port.get("vlan"),
                "vni": port.get("vni"),
            }
            fields["port_group_ids"] = [ref(group) for group, one in self.all("port_groups").items() if name in one["ports"]]
            if port.get("host"):
                fields |= {
                    "host_id": ref(port["host"]),
                    "interface_name": "tap" + uuid_of(name)[:11] if "address" not in port else f"eth{number}",
                }
                if port.get("active", True):
                    self.nodes[f"{self.ROOT}/state/{uuid_of(port['host'])}/Port/{uuid_of(name)}/active"] = protobuf(
                        {"host_id": ref(port["host"]), "tunnel_key": number}
                    )
            if "dscp" in port:
                fields["qos_policy_id"] = ref(f"{name} qos")
                self.model("QosPolicy", f"{name} qos", name="marks", dscp_marking_rule_ids=ref(f"{name} dscp"), port_ids=ref(name))
                self.model("QosRuleDscp", f"{name} dscp", dscp_mark=port["dscp"], policy_id=ref(f"{name} qos"))
            if port.get("container"):
                fields["service_container_id"] = ref(f"{name} container")
                self.model("ServiceContainer", f"{name} container", port_id=ref(name), service_type="IPSEC")
                self.nodes[f"{self.ROOT}/state/{uuid_of(port['host'])}/ServiceContainer/{uuid_of(name + ' container')}/status"] = (
                    "status_code: RUNNING\n"
                )
            for field, role in (("insertion_ids", "port"), ("srv_insertion_ids", "service")):
                fields[field] = [ref(insertion) for insertion, one in self.all("insertions").items() if one[role] == name]
            if fields["insertion_ids"] or fields["srv_insertion_ids"]:  # the rules that MidoNet puts into these chains are left out
                fields |= {"l2insertion_infilter_id": ref(f"{name} redirect in"), "l2insertion_outfilter_id": ref(f"{name} redirect out")}
                for side in ("in", "out"):
                    self.model("Chain", f"{name} redirect {side}", name=f"redirect-{side}")
            if "address" in port:
                routes = [ref(route) for route, one in self.routes.items() if one.get("port") == name]
                self.model(
                    "Port",
                    name,
                    router_id=ref(port["on"]),
                    **fields,
                    port_subnet=ip(port["address"]),
                    port_address=ip(port["address"].split("/")[0]),
                    port_mac=mac_of(name, port),
                    route_ids=routes,
                )
            else:
                self.model("Port", name, network_id=ref(port["on"]), **fields)

    def build_devices(self) -> None:
        for name, bridge in self.all("bridges").items():
            subnets = {f"{name} {subnet['net']}": subnet for subnet in self.subnets(name)}
            self.model(
                "Network",
                name,
                tenant_id="site",
                name=name,
                **self.common(bridge),
                port_ids=list(map(ref, self.ports_of(name))),
                dhcp_ids=list(map(ref, subnets)),
            )
            for key, subnet in subnets.items():
                hosts = [
                    {"mac": vm["mac"], "ip_address": ip(vm["address"].split("/")[0]), "name": port} for port, vm in subnet["hosts"].items()
                ]
                routes = [{"dst_subnet": ip(to), "gateway": ip(via)} for to, via in subnet.get("routes", ())]
                self.model(
                    "Dhcp",
                    key,
                    network_id=ref(name),
                    subnet_address=ip(subnet["net"]),
                    default_gateway=ip(subnet.get("gateway")),
                    opt121_routes=routes,
                    hosts=hosts,
                    enabled=subnet.get("enabled", True),
                )
            tables = f"{self.ROOT}/tables/Network/{uuid_of(name)}"
            self.nodes |= {f"{tables}/mac_table/0": "", f"{tables}/ip4_mac_table": ""}
            self.nodes |= {f"{tables}/mac_table/0/{entry}": "" for entry in self.mac_entries(name)} | {
                f"{tables}/ip4_mac_table/{entry}": "" for entry in self.arp_entries(name)
            }
        for name, router in self.all("routers").items():
            own = [ref(route) for route, one in self.routes.items() if one["router"] == name and not one.get("port")]
            more = {
                "load_balancer_id": ref(router.get("balancer")),
                "local_redirect_chain_id": ref(router.get("redirect")),
                "route_ids": own,
            }
            self.model(
                "Router", name, tenant_id="site", name=name, **self.common(router), **more, port_ids=list(map(ref, self.ports_of(name)))
            )
            self.nodes |= {f"{self.ROOT}/tables/Router/{uuid_of(name)}/arp_table/{entry}": "" for entry in self.neighbours(name)}
        for name, route in self.routes.items():
            place = {"next_hop_port_id": ref(route["port"])} if route.get("port") else {"router_id": ref(route["router"])}
            self.model(
                "Route",
                name,
                src_subnet=ip(route["from"]),
                dst_subnet=ip(route["to"]),
                next_hop=Word(route["type"].upper()),
                **place,
                weight=route["weight"],
                next_hop_gateway=ip(route.get("via")),
            )

    def build_chains(self) -> None:
        for name, rules in self.all("chains").items():
            self.model(
                "Chain", name, name=name, tenant_id="site", rule_ids=[ref(f"{name} rule {number}") for number in range(1, len(rules) + 1)]
            )
            for number, rule in enumerate(rules, 1):
                do, kind, action, data = rule["do"], "LITERAL_RULE", rule["do"], {}
                if do == "jump":
                    kind, data = "JUMP_RULE", {"jump_rule_data": {"jump_chain_id": ref(rule["chain"]), "jump_chain_name": rule["chain"]}}
                elif do == "redirect":
                    kind, data = (
                        "L2TRANSFORM_RULE",
                        {
                            "transform_rule_data": {
                                "pop_vlan": False,
                                "push_vlan": 0,
                                "target_port_id": ref(rule["port"]),
                                "ingress": False,
                                "fail_open": False,
                            }
                        },
                    )
                elif do.endswith("nat"):
                    targets = [
                        {"nw_start": ip(first), "nw_end": ip(last), "tp_start": low, "tp_end": high}
                        for first, last, low, high in rule.get("to", ())
                    ]
                    kind, action, data = (
                        "NAT_RULE",
                        rule.get("then", "accept"),
                        {"nat_rule_data": {"nat_targets": targets, "dnat": "dnat" in do, "reverse": "rev" in do}},
                    )
                self.model(
                    "Rule",
                    f"{name} rule {number}",
                    type=Word(kind),
                    chain_id=ref(name),
                    action=Word(action.upper()),
                    condition=condition(rule, False),
                    **data,
                )
        for name, addresses in self.all("address_groups").items():
            self.model("IPAddrGroup", name, name=name, ip_addr_ports=[{"ip_address": ip(address)} for address in addresses])
        for name, group in self.all("port_groups").items():
            self.model(
                "PortGroup",
                name,
                name=name,
                tenant_id="site",
                stateful=group.get("stateful", False),
                port_ids=list(map(ref, group["ports"])),
            )

    def build_services(self) -> None:
        for name, balancer in self.all("balancers").items():
            router = next((router for router, one in self.all("routers").items() if one.get("balancer") == name), None)
            self.model(
                "LoadBalancer",
                name,
                admin_state_up=balancer.get("up", True),
                router_id=ref(router),
                pool_ids=list(map(ref, balancer["pools"])),
            )
            for pool, one in balancer["pools"].items():
                members, vips = ({f"{pool} {part['at']}": part for part in one[key]} for key in ("members", "vips"))
                self.model(
                    "Pool",
                    pool,
                    load_balancer_id=ref(name),
                    admin_state_up=one.get("up", True),
                    protocol=Word("TCP"),
                    lb_method=Word("ROUND_ROBIN"),
                    pool_member_ids=list(map(ref, members)),
                    vip_ids=list(map(ref, vips)),
                )
                for key, part in (members | vips).items():
                    address, port = part["at"].split(":")
                    own = (
                        {"session_persistence": Word("SOURCE_IP") if part.get("sticky") else None}
                        if key in vips
                        else {"status": Word(part.get("status", "ACTIVE")), "weight": part.get("weight", 1)}
                    )
                    self.model(
                        "Vip" if key in vips else "PoolMember",
                        key,
                        admin_state_up=part.get("up", True),
                        pool_id=ref(pool),
                        address=ip(address),
                        protocol_port=int(port),
                        **own,
                    )
        for name, mirror in self.all("mirrors").items():
            self.model(
                "Mirror",
                name,
                to_port_id=ref(mirror["to"]),
                conditions=[condition({"do": "accept", **one}, False) for one in mirror["when"]],
            )
        for name, one in self.all("insertions").items():
            self.model(
                "L2Insertion",
                name,
                port_id=ref(one["port"]),
                srv_port_id=ref(one["service"]),
                fail_open=one.get("fail_open", False),
                position=1,
                mac=self.ports[one["port"]]["vm"]["mac"],
            )


class Version2015(Cloud):
    ROOT = "/midonet/v1"
    FOLDERS = "hosts tunnel_zones ports bridges routers routes bgps ad_routes device_status/bgp ip_addr_groups port_groups load_balancers pools vips pool_members traces chains rules"

    def put(self, path: str, data: dict | None = None, folders: str = "") -> None:
        self.nodes[f"{self.ROOT}/{path}"] = "" if data is None else json.dumps({"data": data, "version": "1.9"}, separators=(",", ":"))
        for folder in folders.split():
            self.nodes.setdefault(f"{self.ROOT}/{path}/{folder}", "")

    def common(self, one: dict) -> dict:
        return {"adminStateUp": one.get("up", True), "inboundFilter": uuid_of(one.get("in")), "outboundFilter": uuid_of(one.get("out"))}

    def build(self) -> dict[str, str]:
        assert not (self.all("mirrors") or self.all("insertions")), "2015.06 has neither mirrors nor insertions"
        self.nodes |= {f"{self.ROOT}/{folder}": "" for folder in self.FOLDERS.split()}
        self.put(f"tunnel_zones/{uuid_of('zone')}", {"name": "zone", "@type": "gre"}, "memberships")
        for number, host in enumerate(self.hosts, 11):
            self.put(f"hosts/{uuid_of(host)}", {"name": host, "addresses": [f"192.0.2.{number}"]}, "alive interfaces vrnMappings/ports")
            for name, mac in self.taps(host).items():
                packed = base64.b64encode(bytes.fromhex(mac.replace(":", ""))).decode()
                self.put(
                    f"hosts/{uuid_of(host)}/interfaces/{name}",
                    {"name": name, "type": "Virtual", "endpoint": "TUNTAP", "mac": packed, "status": 3, "mtu": 1450, "addresses": []},
                )
            self.put(f"tunnel_zones/{uuid_of('zone')}/memberships/{uuid_of(host)}", {"ip": f"192.0.2.{number}", "@type": "gre"})
        self.build_devices()
        self.build_chains()
        self.build_balancers()
        return self.tree()

    def build_devices(self) -> None:
        for number, (name, port) in enumerate(self.ports.items(), 1):
            interface = port.get("host") and ("tap" + uuid_of(name)[:11] if "address" not in port else f"eth{number}")
            data = {
                "type": "BridgePort",
                "device_id": uuid_of(port["on"]),
                **self.common(port),
                "tunnelKey": number,
                "hostId": uuid_of(port.get("host")),
                "interfaceName": interface,
                "peerId": uuid_of(port.get("link")),
            }
            if "address" in port:
                address = ipaddress.ip_interface(port["address"])
                data |= {
                    "type": "RouterPort",
                    "nwAddr": str(address.network.network_address),
                    "nwLength": address.network.prefixlen,
                    "portAddr": str(address.ip),
                    "hwAddr": mac_of(name, port),
                }
            else:
                data["vlanId"] = port.get("vlan")
            self.put(f"ports/{uuid_of(name)}", data, "active")
            if interface:
                self.put(
                    f"hosts/{uuid_of(port['host'])}/vrnMappings/ports/{uuid_of(name)}",
                    {"virtualPortId": uuid_of(name), "localDeviceName": interface},
                )
                if port.get("active", True):
                    self.put(f"ports/{uuid_of(name)}/active/{uuid_of(port['host'])}")
        for name, bridge in self.all("bridges").items():
            path = f"bridges/{uuid_of(name)}"
            self.put(path, {"properties": {"tenant_id": "site"}, "name": name, **self.common(bridge)}, "dhcp ip4_mac_map mac_ports vlans")
            for entry in [
                *(f"mac_ports/{one}" for one in self.mac_entries(name)),
                *(f"ip4_mac_map/{one}" for one in self.arp_entries(name)),
            ]:
                self.put(f"{path}/{entry}")
            for subnet in self.subnets(name):
                place = f"{path}/dhcp/{subnet['net'].replace('/', '_')}"
                server = subnet.get("gateway") or str(ipaddress.ip_network(subnet["net"])[-2])
                routes = [{"rtDstSubnet": old_prefix(to), "gateway": via} for to, via in subnet.get("routes", ())]
                self.put(
                    place,
                    {
                        "subnetAddr": old_prefix(subnet["net"]),
                        "serverAddr": server,
                        "defaultGateway": subnet.get("gateway"),
                        "interfaceMTU": 0,
                        "opt121Routes": routes,
                        "enabled": subnet.get("enabled", True),
                    },
                    "hosts",
                )
                for port, vm in subnet["hosts"].items():
                    self.put(
                        f"{place}/hosts/{vm['mac']}",
                        {"mac": vm["mac"], "ip": vm["address"].split("/")[0], "name": port, "extraDhcpOpts": []},
                    )
        for name, router in self.all("routers").items():
            self.put(
                f"routers/{uuid_of(name)}",
                {"properties": {"tenant_id": "site"}, "name": name, **self.common(router), "loadBalancer": uuid_of(router.get("balancer"))},
                "routing_table arp_table",
            )
            for entry in self.neighbours(name):
                self.put(f"routers/{uuid_of(name)}/arp_table/{entry}")
        for name, route in self.routes.items():
            (to, to_length), (source, source_length) = route["to"].split("/"), route["from"].split("/")
            data = {
                "dstNetworkAddr": to,
                "dstNetworkLength": int(to_length),
                "srcNetworkAddr": source,
                "srcNetworkLength": int(source_length),
                "learned": False,
                "nextHop": route["type"].upper(),
            }
            self.put(
                f"routes/{uuid_of(name)}",
                data
                | {
                    "nextHopGateway": route.get("via") or "255.255.255.255",
                    "nextHopPort": uuid_of(route.get("port")),
                    "routerId": uuid_of(route["router"]),
                    "weight": route["weight"],
                },
            )

    def build_chains(self) -> None:
        for name, rules in self.all("chains").items():
            self.put(f"chains/{uuid_of(name)}", {"properties": {"tenant_id": "site"}, "name": name})
            self.put(
                f"chains/{uuid_of(name)}/rules", {"ruleList": [uuid_of(f"{name} rule {number}") for number in range(1, len(rules) + 1)]}
            )
            for number, rule in enumerate(rules, 1):
                do = rule["do"]
                data = {
                    "type": "Literal",
                    "condition": {"ethSrcMask": -1, "dlDstMask": -1, **condition(rule, True)},
                    "action": do.upper(),
                    "chainId": uuid_of(name),
                }
                if do == "jump":
                    data |= {"type": "Jump", "action": None, "jumpToChainID": uuid_of(rule["chain"]), "jumpToChainName": rule["chain"]}
                elif do.endswith("nat"):
                    data |= {
                        "type": "ReverseNat" if "rev" in do else "ForwardNat",
                        "action": rule.get("then", "accept").upper(),
                        "dnat": "dnat" in do,
                    }
                    if "to" in rule:
                        data["natTargets"] = [
                            dict(zip(("nwStart", "nwEnd", "tpStart", "tpEnd"), target, strict=True)) for target in rule["to"]
                        ]
                self.put(f"rules/{uuid_of(f'{name} rule {number}')}", data)
        for name, addresses in self.all("address_groups").items():
            self.put(f"ip_addr_groups/{uuid_of(name)}", {"name": name}, " ".join(["addrs", *(f"addrs/{address}" for address in addresses)]))
        for name, group in self.all("port_groups").items():
            data = {"properties": {"tenant_id": "site"}, "name": name, "stateful": group.get("stateful", False)}
            self.put(f"port_groups/{uuid_of(name)}", data, " ".join(["ports", *(f"ports/{uuid_of(port)}" for port in group["ports"])]))

    def build_balancers(self) -> None:
        for name, balancer in self.all("balancers").items():
            router = next((router for router, one in self.all("routers").items() if one.get("balancer") == name), None)
            self.put(f"load_balancers/{uuid_of(name)}", {"routerId": uuid_of(router), "adminStateUp": balancer.get("up", True)})
            for pool, one in balancer["pools"].items():
                self.put(
                    f"pools/{uuid_of(pool)}",
                    {
                        "loadBalancerId": uuid_of(name),
                        "protocol": "TCP",
                        "lbMethod": "ROUND_ROBIN",
                        "adminStateUp": one.get("up", True),
                        "status": "ACTIVE",
                    },
                )
                for folder, key in (("vips", "vips"), ("pool_members", "members")):
                    for part in one[key]:
                        address, port = part["at"].split(":")
                        own = (
                            {"loadBalancerId": uuid_of(name), "sessionPersistence": "SOURCE_IP" if part.get("sticky") else None}
                            if key == "vips"
                            else {"weight": part.get("weight", 1), "status": part.get("status", "ACTIVE")}
                        )
                        self.put(
                            f"{folder}/{uuid_of(pool + ' ' + part['at'])}",
                            {
                                "poolId": uuid_of(pool),
                                "address": address,
                                "protocolPort": int(port),
                                "adminStateUp": part.get("up", True),
                                **own,
                            },
                        )


def tree_of(topology: dict, release: str) -> dict[str, str]:
    """Return the nodes' data by path. The release is "5.4" or "2015.06"."""
    return (Version2015 if release == "2015.06" else Version5)(topology).build()
