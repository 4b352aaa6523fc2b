"""The kernel's interfaces as the agent reports them to NSDB, in the REST API's Interface format."""

import ipaddress
import json
import subprocess
from contextlib import suppress
from pathlib import Path

from standin import openvswitch

UP, LINK = 1, 2
IFF_UP = 1


def _links():
    """Return interfaces and addresses from `ip`; empty if it fails."""
    try:
        return json.loads(subprocess.run(["ip", "-j", "addr", "show"], stdout=subprocess.PIPE, check=True).stdout)
    except (subprocess.CalledProcessError, OSError, ValueError):
        return []


def address(text):
    """Format an address as Java's InetAddress does, with all the groups of an IPv6 address."""
    parsed = ipaddress.ip_address(text)
    return text if parsed.version == 4 else ":".join(f"{int(group, 16):x}" for group in parsed.exploded.split(":"))


def _kind(link):
    """Return a link's (type, endpoint) as the agent classifies it."""
    name = link["ifname"]
    if name == "lo":
        return "Virtual", "LOCALHOST"
    if name.startswith("tap"):
        return "Virtual", "DATAPATH"
    if name.startswith("tn"):
        return "Tunnel", "UNKNOWN"
    return ("Physical", "PHYSICAL") if name.startswith("eth") else ("Virtual", "UNKNOWN")


def described(host_id):
    rows = []
    for link in _links():
        kind, endpoint = _kind(link)
        up = "UP" in link["flags"]
        carrier = up and ("LOWER_UP" in link["flags"])
        rows.append({
            "hostId": host_id, "name": link["ifname"], "mac": link.get("address", "00:00:00:00:00:00"), "mtu": link["mtu"],
            "status": (UP if up else 0) | (LINK if carrier else 0), "type": kind, "endpoint": endpoint, "portType": None,
            "addresses": [address(one["local"]) for one in link.get("addr_info", [])],
        })  # fmt: skip
    return rows


def exists(interface):
    return Path("/sys/class/net", interface).exists()


def group(interface):
    """Return the number of an interface's group; None if it is missing."""
    try:
        return int(Path(f"/sys/class/net/{interface}/netdev_group").read_text())
    except OSError:
        return None


def _port_numbers(pattern):
    numbers = {}
    for path in Path("/sys/class/net").glob(pattern):
        with suppress(OSError):  # the link has just gone
            numbers[path.name] = int((path / "port_no").read_text(), 16)
    return numbers


def members(lab):
    """Return {interface: port number} of the datapath's ports, numbered from 1 and excluding the tunnel."""
    numbers = _port_numbers("br-overlay/brif/*")
    if lab["tunnels"] == "openvswitch":
        numbers = {name: number + 1 for name, number in openvswitch.numbers().items()}
    # A gateway's uplink is the first port of br-uplink, which it shares with bgpd. The tunnel is the first port of br-overlay.
    numbers.update(_port_numbers("br-uplink/brif/eth*"))
    return {name: number for name, number in numbers.items() if name != openvswitch.TUNNEL}


def received(interface):
    """Return how many packets an interface has received, or 0 if it is missing."""
    try:
        return int(Path(f"/sys/class/net/{interface}/statistics/rx_packets").read_text())
    except OSError:
        return 0


def in_datapath(lab, interface):
    """Return whether the interface belongs to the datapath."""
    return interface in members(lab)


def plugged(lab, interface):
    """Return whether the interface is up and belongs to the datapath."""
    try:
        up = bool(int(Path(f"/sys/class/net/{interface}/flags").read_text(), 16) & IFF_UP)
    except OSError:
        return False
    return up and in_datapath(lab, interface)
