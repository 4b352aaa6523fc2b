"""The text of mm-ctl, mm-trace, mm-meter and mn-conf."""

import json
import re
import time

TRACER_OPTIONS = ("ethertype", "mac-src", "mac-dst", "ip-protocol", "ip-src", "ip-dst", "src-port", "dst-port")


def list_hosts(hosts, this_host):
    """Format `mm-ctl --list-hosts` (up to 2015.03). A host has id, name, alive, addresses, and bindings as (port, interface)."""
    lines = []
    for host in hosts:
        lines += [
            f"Host: id={host['id']} {'(*)' if host['id'] == this_host else ''}",
            f"  name={host['name']}",
            f"  isAlive={'true' if host['alive'] else 'false'}",
            "  addresses: ",
            # Java's InetAddress: a name that is not known, a slash, the address; link-local ones are left out.
            *(f"    /{address}" for address in host["addresses"] if not address.startswith("fe80:")),
            "  vport-host-if-bindings:",
            *(f"    VirtualPortMapping{{virtualPortId={port}, localDeviceName='{interface}'}}" for port, interface in host["bindings"]),
            "",
        ]
    return "".join(f"{line}\n" for line in lines)


def tracer(entry):
    """Format a line of `mm-trace list`: the command that recreates the tracer, without the verb. Numbers are signed, as in Java."""
    options = "".join(f" --{name} {entry[name]}" for name in TRACER_OPTIONS if entry.get(name) is not None)
    return f"mm-trace --{entry['level']} --limit {entry['limit']}{options}\n"


def no_agent(tool):
    """Return the error that mm-trace and mm-meter print before exiting with 1 when no agent is running."""
    return (f"[{tool}] Failed: [{tool}] Failed to connect to remote agent: Failed to retrieve RMIServer stub: "
            "javax.naming.ServiceUnavailableException [Root exception is java.rmi.ConnectException: Connection refused to host: localhost; "
            "nested exception is: \n\tjava.net.ConnectException: Connection refused]\n")  # fmt: skip


def meter(packets, size):
    """Format `mm-meter get -n KEY`: a heading and the meter's totals."""
    return f"{'packets':>12} {'bytes':>12}\n{packets:12d} {size:12d}\n"


def rendered(value):
    """Render a value or a key as HOCON, quoting a string only where necessary."""
    bare = (
        isinstance(value, str)
        and re.fullmatch(r"[A-Za-z][A-Za-z0-9-]*", value)
        and not value.startswith(("include", "true", "false", "null"))
    )
    return value if bare else json.dumps(value)


def _tree(flat):
    tree = {}
    for name, value in flat.items():
        *way, last = name.split(".")
        place = tree
        for word in way:
            place = place.setdefault(word, {})
        place[last] = value
    return tree


def stored(flat, generation):
    """Serialise {dotted key: value} as MidoNet keeps it in ZooKeeper. 2015.06 stores the format that 5.x dumps."""
    if generation == "legacy":
        return dump(flat)
    return json.dumps(_tree(flat), indent=4, separators=(",", " : "), sort_keys=True) + "\n"


def dump(flat, generation="v5"):
    """Format {dotted key: value} as the tree that `mn-conf dump` prints. 2015.06 precedes each key with its origin."""
    tree = _tree(flat)
    if not tree:
        return "{}\n\n"
    lines = []

    def render(place, indent="", schema=""):
        for name in sorted(place):
            if not indent:
                schema = name if name in ("agent", "cluster") else "nsdb"
            if generation == "legacy":
                lines.append(f"{indent}# zookeeper://midonet/v1/config/schemas/{schema}: {len(lines) // 2 + 1}")
            if isinstance(place[name], dict):
                lines.append(f"{indent}{rendered(name)} {{")
                render(place[name], f"{indent}    ", schema)
                lines.append(f"{indent}}}")
            else:
                lines.append(f"{indent}{rendered(name)}={rendered(place[name])}")

    render(tree)
    return "".join(f"{line}\n" for line in lines) + "\n"


NO_ZOOKEEPER_CODE = 3


def no_zookeeper(servers):
    """Return the error that mn-conf prints when it cannot reach ZooKeeper."""
    return (f"[mn-conf] Could not connect to zookeeper at '{','.join(servers)}'\n"
            "[mn-conf] Check the FILES and ENVIRONMENT sections of the the mn-conf(1) manual page for details.\n")  # fmt: skip


WATCHDOG = {
    "legacy": {
        "pipe": "opening pipe at /tmp/wdog.MiCVcb/wdog.fifo", "spawned": "spawned child process with PID {pid}", "died": "child died with status {status}",
        "killed": "child received signal: {signal}", "unresponsive": "child is unresponsive, killing",
    },
    "v5": {
        "pipe": "Opening pipe at /tmp/wdog.gtznkqll/wdog.fifo", "spawned": "Spawned child process with pid:{pid}", "started": "Started child process pid:{pid} pgid:{pid}",
        "died": "Child died with status {status}", "killed": "Child received signal: {signal}",
        "unresponsive": "Child is unresponsive, killing child processes (pid:{pid} pgid:{pid})",
    },
}  # fmt: skip
STARTS = ("pipe", "spawned", "started")


def watchdog(generation, when, *events, **words):
    """Format the watchdog's log lines for events in WATCHDOG. `when` is a datetime or a time.struct_time."""
    timestamp = f"{when:%Y-%m-%d %H:%M:%S}" if hasattr(when, "year") else time.strftime("%Y-%m-%d %H:%M:%S", when)
    texts = (WATCHDOG[generation].get(event) for event in events)
    return "".join(f"[wdog] {timestamp} {text.format(**words)}\n" for text in texts if text)
