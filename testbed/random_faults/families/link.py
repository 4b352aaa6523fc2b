"""Change an attribute, flag or offload of a link, or its place in the host."""

from __future__ import annotations

from collections.abc import Callable

from random_faults.draws import Change, Dice
from random_faults.space import Link, Space

# The option of `ip link set`: its key in the link's listing, and a template of its new value.
ATTRIBUTES = {
    "mtu": ("mtu", "<68..65535>"),
    "address": ("address", "{mac}"),
    "broadcast": ("broadcast", "{mac}"),
    "txqueuelen": ("txqlen", "<0..10000>"),
    "group": ("group", "<1..255>"),
    "gso_max_size": ("gso_max_size", "<1024..65536>"),
    "gso_max_segs": ("gso_max_segs", "<1..65535>"),
    "gro_max_size": ("gro_max_size", "<1024..65536>"),
}
FLAGS = {"arp": "NOARP", "multicast": "MULTICAST", "allmulticast": "ALLMULTI", "promisc": "PROMISC", "dynamic": "DYNAMIC"}
# Commands, and their undo. Routes and addresses that a link loses on the way are restored from the host's listed state.
OPERATIONS = {
    "down": (["ip link set dev {link} down"], "ip link set dev {link} {admin_state}"),
    "carrier": (["ip link set dev {link} carrier off"], "ip link set dev {link} carrier on"),
    "protodown": (["ip link set dev {link} protodown on"], "ip link set dev {link} protodown off"),
    "dormant": (["ip link set dev {link} mode dormant state dormant"], "ip link set dev {link} mode default state up"),
    "alias": (["ip link set dev {link} alias {name}"], "ip link set dev {link} alias ''"),
    "name": (
        ["ip link set dev {link} down", "ip link set dev {link} name {name}", "ip link set dev {name} {admin_state}"],
        "ip link set dev {name} down; ip link set dev {name} name {link}; ip link set dev {link} {admin_state}",
    ),
    "vlan": (["ip link add link {link} name {name} up type vlan id <0..4094>"], "ip link del {name}"),
    "macvlan": (["ip link add link {link} name {name} up type macvlan mode <passthru|bridge|private|vepa>"], "ip link del {name}"),
    "ipvlan": (["ip link add link {link} name {name} up type ipvlan mode <l2|l3>"], "ip link del {name}"),
}
OPERATIONS_WITHOUT_MASTER = {
    "bridge": (["ip link add name {name} up type bridge", "ip link set dev {link} master {name}"], "ip link del {name}"),
    # The kernel adds policy rules with the first VRF, and leaves them behind.
    "vrf": (
        ["ip link add name {name} up type vrf table <1~250>", "ip link set dev {link} master {name}"],
        "ip link del {name}; ip rule del l3mdev; ip -6 rule del l3mdev",
    ),
}
OPERATIONS_WITH_MASTER = {"master": (["ip link set dev {link} nomaster"], "ip link set dev {link} master {master}")}


def _change(link: Link, what: str, commands: list[str], undo: str) -> Change:
    return Change(f"{what} on {link.role}", f"link {link.name}", tuple(commands), undo, (link.name, what))


def _attribute(dice: Dice, link: Link) -> Change:
    listed = {option: entry for option, entry in ATTRIBUTES.items() if entry[0] in link.attributes}
    option, (key, template) = dice.entry(listed)
    command = f"ip link set dev {link.name} {option}"
    return _change(link, option, [f"{command} {dice.fill(template, {'mac': dice.mac()})}"], f"{command} {link.attributes[key]}")


def _toggle(link: Link, what: str, command: str, is_on: bool) -> Change:
    old, new = ("on", "off") if is_on else ("off", "on")
    return _change(link, what, [f"{command} {what} {new}"], f"{command} {what} {old}")


def _flag(dice: Dice, link: Link) -> Change:
    option, flag = dice.entry(FLAGS)
    is_listed = flag in link.attributes["flags"]
    is_on = not is_listed if flag == "NOARP" else is_listed
    return _toggle(link, option, f"ip link set dev {link.name}", is_on)


def _offload(dice: Dice, link: Link) -> Change:
    feature, is_on = dice.entry(link.offloads)
    return _toggle(link, feature, f"ethtool -K {link.name}", is_on)


def _port_option(dice: Dice, link: Link) -> Change:
    details = link.attributes.get("linkinfo", {})
    switches = {option: value for option, value in details.get("info_slave_data", {}).items() if isinstance(value, bool)}
    option, is_on = dice.entry(switches)
    return _toggle(link, option, f"ip link set dev {link.name} type {details['info_slave_kind']}_slave", is_on)


def _operation(dice: Dice, link: Link) -> Change:
    master = link.attributes.get("master")
    what, (commands, undo) = dice.entry(OPERATIONS | (OPERATIONS_WITH_MASTER if master else OPERATIONS_WITHOUT_MASTER))
    values = {
        "link": link.name,
        "name": f"if{dice.randrange(100_000)}",
        "master": master,
        "admin_state": "up" if "UP" in link.attributes["flags"] else "down",
    }
    return _change(link, what, [dice.fill(command, values) for command in commands], dice.fill(undo, values))


WEIGHTS: dict[Callable[[Dice, Link], Change], int] = {_attribute: 4, _operation: 4, _flag: 2, _offload: 2, _port_option: 1}


def draw(dice: Dice, space: Space) -> Change:
    (draw_change,) = dice.choices(list(WEIGHTS), list(WEIGHTS.values()))
    return draw_change(dice, dice.link(space.links))
