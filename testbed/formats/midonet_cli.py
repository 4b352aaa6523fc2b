"""The output of midonet-cli in both generations, printed from REST API bodies.

`fetch` is a function from a path below the API's root, such as "hosts/ID/ports", to the body that the API has there, or None.
"""

PROMPT = "midonet> "
# The tool prints these on standard error and exits with 1. FAILED also appears when nothing is listening.
FAILED = "The API server failed to respond normally. The network DB is possibly down. Bye."
CREDENTIAL = "Invalid credential. Wrong username/password. Bye."

# The API path for each of the CLI's object types.
KINDS = {"host": "hosts", "tunnel-zone": "tunnel_zones", "router": "routers", "port": "ports", "bridge": "bridges", "chain": "chains"}
CHILDREN = {
    ("host", "interface"): "interfaces", ("host", "binding"): "ports", ("tunnel-zone", "member"): "hosts", ("router", "port"): "ports",
    ("router", "bgp-peer"): "bgp_peers", ("router", "bgp-network"): "bgp_networks", ("router", "route"): "routes", ("bridge", "port"): "ports",
    ("port", "bgp"): "bgps",
}  # fmt: skip


class CommandError(Exception):
    """An error that the tool prints on standard output."""


# ---- rows


def row(*attributes):
    """Format (label, value) pairs as a row, omitting nulls and empty lists."""
    return " ".join(
        f"{word} {','.join(value) if isinstance(value, list) else value}" for word, value in attributes if value is not None and value != []
    )


def _flag(value):
    return None if value is None else "true" if value else "false"


def _state(item):
    return "state", "up" if item["adminStateUp"] else "down"


def _filters(item):
    return ("infilter", item.get("inboundFilterId")), ("outfilter", item.get("outboundFilterId"))


def _network(item, address, length):
    return None if item.get(address) is None else f"{item[address]}/{item[length]}"


def _texts(values):
    """Format a list of strings as Python 2 does, since midonet-cli is written in it."""
    quoted = (f"u'{value}'" for value in values)
    return f"[{', '.join(quoted)}]"


def _host(item):
    limit = item.get("containerLimit")
    newer = () if limit is None else (
        ("flooding-proxy-weight", item["floodingProxyWeight"]), ("container-weight", item["containerWeight"]),
        ("container-limit", "no-limit" if limit == -1 else limit), ("enforce-container-limit", _flag(item["enforceContainerLimit"])),
    )  # fmt: skip
    return row(("host", item["id"]), ("name", item["name"]), ("alive", _flag(item["alive"])), ("addresses", item["addresses"]), *newer)


def _interface(item):
    return row(
        ("iface", item["name"]), ("host_id", item["hostId"]), ("status", item["status"]), ("addresses", _texts(item["addresses"])),
        ("mac", item["mac"]), ("mtu", item["mtu"]), ("type", item["type"]), ("endpoint", item["endpoint"]),
    )  # fmt: skip


def _port(item):
    start = (
        ("port", item["id"]),
        ("device", item["deviceId"]),
        _state(item),
        ("plugged", "yes" if item["active"] else "no"),
        *_filters(item),
    )
    if "Bridge" in item["type"]:
        return row(*start, ("vlan", item.get("vlanId")), ("peer", item.get("peerId")))
    return row(
        *start, ("mac", item["portMac"]), ("address", item["portAddress"]), ("net", _network(item, "networkAddress", "networkLength")),
        ("peer", item.get("peerId")), ("vni", item.get("rtrPortVni")), ("vxlan-off-ramp", _flag(item.get("offRampVxlan"))),
    )  # fmt: skip


def _route(item):
    def prefix(side):
        address, length = item[f"{side}NetworkAddr"], item[f"{side}NetworkLength"]
        return address if length == 32 else f"{address}/{length}"

    # The tool has no word for routes to the router's own addresses.
    kind = None if item["type"] == "Local" else item["type"].lower()
    return row(
        ("route", item["id"]), ("type", kind), ("src", prefix("src")), ("dst", prefix("dst")), ("gw", item.get("nextHopGateway")),
        ("port", item.get("nextHopPort")), ("weight", item["weight"]), ("learned", _flag(item.get("learned"))),
    )  # fmt: skip


def _bgp_peer(item):
    return row(
        ("peer", item["id"]), ("asn", item["asNumber"]), ("address", item["address"]), ("keep-alive", item["keepAlive"]),
        ("hold-time", item["holdTime"]), ("connect-retry", item["connectRetry"]), ("password", item.get("password")),
    )  # fmt: skip


ROWS = {
    "host": _host, "interface": _interface, "port": _port, "route": _route, "bgp-peer": _bgp_peer,
    "router": lambda item: row(("router", item["id"]), ("name", item["name"]), _state(item), *_filters(item), ("asn", item.get("asNumber"))),
    "bridge": lambda item: row(("bridge", item["id"]), ("name", item["name"]), _state(item), *_filters(item)),
    "chain": lambda item: row(("chain", item["id"]), ("name", item["name"])),
    "binding": lambda item: row(("host", item["hostId"]), ("interface", item["interfaceName"]), ("port", item["portId"])),
    "tunnel-zone": lambda item: row(("tzone", item["id"]), ("name", item["name"]), ("type", item["type"])),
    "member": lambda item: row(("zone", item["tunnelZoneId"]), ("host", item["hostId"]), ("address", item["ipAddress"])),
    "bgp-network": lambda item: row(("net", item["id"]), ("net", _network(item, "subnetAddress", "subnetLength"))),
    "bgp": lambda item: row(("bgp", item["id"]), ("local-AS", item["localAS"]), ("peer-AS", item["peerAS"]), ("peer", item["peerAddr"])),
}  # fmt: skip


# ---- commands


def _listed(kind, items, generation, fetch):
    for item in items:
        if generation == "legacy" and kind == "port" and item.get("peerId") and fetch(f"ports/{item['peerId']}") is None:
            # 2015.06 looks up the peer and trips over one that is gone.
            raise CommandError("Internal error: 'NoneType' object has no attribute 'value'")
        yield ROWS[kind](item)


def _parsed(words):
    """Parse a command into (verb, kind and ID of its object, next word). Raises CommandError if it is invalid.

    "list" and "show" stand before or after their noun: "list host", "host list", "router ID list port", "router ID port list".
    """
    place = next((number for number, word in enumerate(words) if word in ("list", "show")), None)
    wrong = CommandError(f"Syntax error at: ...{' '.join(words)}")
    if place is None:
        raise wrong
    verb, before, after = words[place], words[:place], words[place + 1 :]
    if len(before) % 2 and verb == "list":
        before, after = before[:-1], [before[-1], *after]
    # "router ID port ID show": only the last object matters.
    kind, identity = before[-2:] if before else ("", "")
    noun = " ".join(after)
    if len(before) % 2 or (before and kind not in KINDS) or (not before and place and noun not in KINDS):
        raise wrong
    if (verb, kind) == ("show", "") or (verb == "list" and (kind, noun) not in CHILDREN and (kind or noun not in KINDS)):
        raise CommandError(f"Syntax error at: ...{noun}")
    return verb, kind, identity, noun


def respond(words, generation, fetch):
    """Yield a command's output lines. May raise CommandError partway through."""
    verb, kind, identity, noun = _parsed(words)
    if not kind:
        yield from _listed(noun, fetch(KINDS[noun]) or [], generation, fetch)
        return
    item = fetch(f"{KINDS[kind]}/{identity}")
    if item is None:
        raise CommandError(f"Syntax error at: ...{' '.join(words[words.index(identity) :])}")
    if verb == "list":
        yield from _listed(noun, fetch(f"{KINDS[kind]}/{identity}/{CHILDREN[kind, noun]}") or [], generation, fetch)
    elif not noun:
        yield ROWS[kind](item)
    elif (kind, noun) == ("host", "alive"):
        yield _flag(item["alive"])
    elif (kind, noun, generation) == ("port", "bgp-status", "v5"):
        yield item["bgpStatus"] or ""
    else:
        raise CommandError(f"Syntax error at: ...{noun}")


def lines(command, generation, fetch, ascii_only=False):
    """Yield a command's output as (line, is_error).

    `ascii_only` models a pipe without PYTHONIOENCODING, where the first non-ASCII character aborts the listing.
    """
    try:
        for line in respond(command.split(), generation, fetch):
            if ascii_only and not line.isascii():
                place = next(number for number, letter in enumerate(line) if not letter.isascii())
                code = f"u'\\x{ord(line[place]):02x}'" if ord(line[place]) < 256 else f"u'\\u{ord(line[place]):04x}'"
                raise CommandError(
                    f"Internal error: 'ascii' codec can't encode character {code} in position {place}: ordinal not in range(128)"
                )
            yield line, False
    except CommandError as error:
        yield str(error), True


def session(responses):
    """Yield the output for commands on standard input: a prompt before each answer, and a final prompt."""
    for response in responses:
        yield PROMPT
        yield from (f"{line}\n" for line, _ in response)
    yield f"{PROMPT}\n"
