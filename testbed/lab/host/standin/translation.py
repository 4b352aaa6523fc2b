"""The chains and rules that MidoNet 5.x makes of Neutron's objects. tests/unit/lab compares them with those of a real cluster.

Each function takes objects with Neutron's field names, and returns {chain name: rules} with the fields of MidoNet's API. A jump names its
chain; `listed` turns the names into IDs.
"""

import ipaddress
import uuid

IPV4, ARP, IPV6 = 0x0800, 0x0806, 0x86DD
PROTOCOLS = {"icmp": 1, "tcp": 6, "udp": 17}
_NAMESPACE = uuid.UUID("6d69646f-6e65-4400-8000-000000000000")
# The API shows no fragment policy for these. On a rule with a condition, that means "unfragmented".
_UNSET = {"fragmentPolicy": None}


def chain_id(name):
    return str(uuid.uuid5(_NAMESPACE, name))


def listed(chains):
    """Convert {chain name: rules} to the API's lists of chains and rules."""
    rules = []
    for name, own in chains.items():
        for position, rule in enumerate(own, start=1):
            target = {"jumpChainId": chain_id(rule["jumpChainName"]), "jumpChainName": None} if rule["type"] == "jump" else {}
            rules.append({"id": chain_id(f"{name}/{position}"), "chainId": chain_id(name), "position": position, **rule, **target})
    return {"chains": [{"id": chain_id(name), "name": name} for name in chains], "rules": rules}


def _jump(name):
    return {"type": "jump", "jumpChainName": name, "inPorts": None, "outPorts": None, **_UNSET}


def _network(side, prefix):
    network = ipaddress.ip_network(prefix)
    return {f"nw{side}Address": str(network.network_address), f"nw{side}Length": network.prefixlen}


def _range(first, last):
    return {"start": first, "end": last}


def port_chains(port):
    """Return a port's inbound, outbound and anti-spoofing chains, which are empty without port security."""
    inbound, outbound, anti_spoof = (f"OS_PORT_{port['id']}_{role}" for role in ("INBOUND", "OUTBOUND", "ANTI_SPOOF"))
    if port.get("port_security_enabled") is False:
        return {inbound: [], outbound: [], anti_spoof: []}

    def by_groups(direction):
        jumps = [_jump(f"OS_SG_{group}_{direction}") for group in port.get("security_groups") or ()]
        return [{"type": "accept", "matchReturnFlow": True, **_UNSET}, *jumps, {"type": "drop", "dlType": ARP, "invDlType": True}]

    own = [{"type": "return", "tpSrc": _range(68, 68), "tpDst": _range(67, 67)}]
    for address in [*port["fixed_ips"], *(port.get("allowed_address_pairs") or ())]:
        source = _network("Src", address["ip_address"])
        own.append({"type": "return", **source, "dlType": ARP})
        own.append({"type": "return", **source, "dlSrc": address.get("mac_address") or port["mac_address"]})
    return {inbound: [_jump(anti_spoof), *by_groups("EGRESS")], outbound: by_groups("INGRESS"), anti_spoof: [*own, {"type": "drop"}]}


def group_chains(group):
    chains = {f"OS_SG_{group['id']}_{direction}": [] for direction in ("INGRESS", "EGRESS")}
    for rule in group["security_group_rules"]:
        chains[f"OS_SG_{group['id']}_{rule['direction'].upper()}"] += _group_rules(rule)
    return chains


def _group_rules(rule):
    """Translate a security group rule, keeping its ID.

    A rule that matches ports gets a second rule for later fragments, which carry no ports.
    """
    side = "Src" if rule["direction"] == "ingress" else "Dst"
    accept = {"type": "accept", "dlType": IPV6 if rule["ethertype"].lower() == "ipv6" else IPV4, "nwProto": PROTOCOLS.get(rule["protocol"])}
    if rule["remote_ip_prefix"]:
        accept |= _network(side, rule["remote_ip_prefix"])
    if rule["remote_group_id"]:
        accept[f"ipAddrGroup{side}"] = rule["remote_group_id"]
    first, last = rule["port_range_min"], rule["port_range_max"]
    if first is None:
        return [{**accept, "id": rule["id"]}]
    # For ICMP, the two numbers are the type and the code.
    ports = {"tpSrc": _range(first, first), "tpDst": _range(last, last)} if rule["protocol"] == "icmp" else {"tpDst": _range(first, last)}
    return [{**accept, **ports, "id": rule["id"], "fragmentPolicy": "header"}, {**accept, "fragmentPolicy": "nonheader"}]


def group_addresses(ports):
    """Return the members of the IP address groups, which have the IDs of the security groups."""
    return [
        {"ipAddrGroupId": group, "addr": address["ip_address"]}
        for port in ports
        for group in port.get("security_groups") or ()
        for address in port["fixed_ips"]
    ]


def _nat(kind, address, dynamic=False, **condition):
    target = {"addressFrom": address, "addressTo": address, "portFrom": 1024 if dynamic else 0, "portTo": 65535 if dynamic else 0}
    return {"type": kind, **condition, "flowAction": "accept", "natTargets": [target]}


def router_chains(router, gateway_port, gateway_address, floating_ips):
    """Return the chains of a router with SNAT, without the hairpin rules."""
    out, own = {"outPorts": [gateway_port]}, _network("Dst", gateway_address)
    foreign = {**_network("Src", gateway_address), "invNwSrc": True, **out}
    pairs = [(floating["floating_ip_address"], floating["fixed_ip_address"]) for floating in floating_ips]
    skips = len(pairs) + 1  # a pair of rules for each floating IP, and one for the gateway
    by_role = {
        "PRE_ROUTING": [
            *(_nat("dnat", fixed, **_network("Dst", floating)) for floating, fixed in pairs),
            {"type": "rev_snat", **own, "flowAction": "accept", **_UNSET},
            {"type": "drop", **own, "nwProto": PROTOCOLS["icmp"], "invNwProto": True, **_UNSET},
        ],
        "FORWARD": [],
        "POST_ROUTING": [
            *(_jump(f"OS_{role}_{router}") for role in ("FLOAT_NAT64", "SKIP_SNAT", "FLOAT_SNAT_EXACT", "FLOAT_SNAT")),
            _nat("snat", gateway_address, dynamic=True, **foreign, **_UNSET),
            _nat("snat", gateway_address, dynamic=True, matchNwDstRewritten=True),
            {"type": "drop", **foreign},
        ],
        "FLOAT_NAT64": [],
        "SKIP_SNAT": [
            *[{"type": "return", **out}] * skips,
            {"type": "accept", "condInvert": True, "matchNwDstRewritten": True},
            *[{"type": "accept", "inPorts": [gateway_port]}] * skips,
        ],
        "FLOAT_SNAT_EXACT": [_nat("snat", floating, **_network("Src", fixed), **out) for floating, fixed in pairs],
        "FLOAT_SNAT": [_nat("snat", floating, **_network("Src", fixed)) for floating, fixed in pairs],
    }
    return {f"OS_{role}_{router}": rules for role, rules in by_role.items()}


def legacy_router_chains(router, gateway_port, gateway_address, floating_ips):
    """Return the chains of a router with SNAT up to 2015.06, where every rule names the gateway port.

    These have not been compared with a recording.
    """
    inward, out = {"inPorts": [gateway_port]}, {"outPorts": [gateway_port]}
    pairs = [(floating["floating_ip_address"], floating["fixed_ip_address"]) for floating in floating_ips]
    return {
        f"OS_PRE_ROUTING_{router}": [
            *(_nat("dnat", fixed, **_network("Dst", floating), **inward) for floating, fixed in pairs),
            {"type": "rev_snat", **_network("Dst", gateway_address), **inward, "flowAction": "accept"},
        ],
        f"OS_POST_ROUTING_{router}": [
            *(_nat("snat", floating, **_network("Src", fixed), **out) for floating, fixed in pairs),
            _nat("snat", gateway_address, dynamic=True, **out),
        ],
    }
