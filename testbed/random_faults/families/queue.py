"""Add a queueing discipline with or without classes, or a tc filter with an action.

Quanta and some limits have a lower bound, because smaller values make some kernels spin or crash.
"""

from __future__ import annotations

from random_faults.draws import Change, Dice
from random_faults.space import Header, Space

RATE = "<1..10000000>kbit"
RED = f"limit <30000..1000000> min <1000..5000> max <6000..25000> avpkt 1000 burst <6~20> bandwidth {RATE}"
QDISCS = (
    "pfifo limit <0..1000>",
    "bfifo limit <0..1000000>",
    "pfifo_head_drop limit <1..1000>",
    "pfifo_fast",
    "blackhole",
    f"tbf rate {RATE} burst <32..1000000> limit <32..1000000>",
    "netem loss <0~100>%",
    "netem loss gemodel <0~100>% <0~100>%",
    "netem delay <1..20000>ms <0..1000>ms",
    "netem corrupt <0~100>%",
    "netem duplicate <0~100>%",
    "netem reorder <0~100>% delay <1..5000>ms",
    f"netem rate {RATE}",
    "netem limit <0..1000>",
    "netem slot <1..20000>ms packets <1..100>",
    f"red {RED} <|ecn|harddrop|adaptive>",
    f"choke limit <10..1000> min <1~3> max <4~9> avpkt 1000 burst <4~9> bandwidth {RATE}",
    "gred setup vqs <1~16> default 0 limit <1..1000000>",
    "sfq limit <2..1000> depth <2..127> perturb <0..60>",
    "sfb limit <1..1000> max <1..50> target <1..50> penalty_rate <0..100>",
    "codel limit <0..1000> target <1..100000>us <ecn|noecn>",
    "fq_codel limit <1..10000> memory_limit <1..32000000> target <1..100000>us",
    f"fq limit <1..10000> flow_limit <1..100> maxrate {RATE}",
    "pie limit <0..1000> target <1..1000>ms",
    "fq_pie limit <1..10000> memory_limit <1..32000000>",
    "hhf limit <1..1000>",
    f"cake bandwidth {RATE} memlimit <1..32000000> <|ack-filter|wash>",
    "cbs idleslope <1..1000000> sendslope -<1..1000000> hicredit <1..10000> locredit -<1..10000>",
    "etf clockid CLOCK_TAI delta <0..1000000> <|deadline_mode>",
    "plug <|limit <1..1000000>>",
    "skbprio limit <0..1000>",
    "prio bands <3~16>",
    "ets bands <1~16>",
    "multiq",
)
# The options of a classful qdisc, and those of its class 1:1.
CLASSFUL = {
    "htb": ("default <0|1|1|2>", f"rate {RATE} burst <32..1000000>"),
    "hfsc": ("default <0|1|1|2>", f"sc rate {RATE}"),
    "drr": ("", "quantum <256..65535>"),
    "qfq": ("", "weight <1..1000> maxpkt <512..65535>"),
}
SIZE_TABLE = "stab overhead <1..60000> linklayer <ethernet|atm>"
ACTIONS = {
    "drop": "drop",
    "pass": "pass",
    "trap": "trap",
    "random drop": "gact pass random <netrand|determ> drop <1..100>",
    "police rate": f"police rate {RATE} burst <32..1000000> drop",
    "police size": "police rate 10gbit burst 1000000 mtu <32..65535> drop",
    "mirred redirect": "mirred egress redirect dev {other_link}",
    "mirred mirror": "mirred egress mirror dev {other_link}",
    "pedit MAC": "pedit ex munge eth <src|dst> set {mac}",
    "pedit address": "pedit ex munge ip <src|dst> set {stray} <|pipe action csum ip4h udp tcp>",
    "pedit TTL": "pedit ex munge ip ttl set <0..255> <|pipe action csum ip4h>",
    "pedit port": "pedit ex munge {protocol} <sport|dport> set <1..65535>",
    "skbedit packet type": "skbedit ptype <host|otherhost|broadcast|multicast>",
    "skbedit mark": "skbedit <mark|priority> <1..65535>",
    "skbmod": "skbmod <swap mac|set dmac {mac}|set smac {mac}|set etype 0x88b5>",
    "vlan push": "vlan push id <0..4094> protocol <802.1q|802.1ad>",
    "vlan pop": "vlan pop",
    "mpls": "mpls push label <16..1000000>",
    "nat": "nat <ingress {destination}|egress {source}> {stray}",
    "csum": "csum <ip4h|udp|tcp|icmp>",
    "tunnel_key unset": "tunnel_key unset",
    "tunnel_key set": "tunnel_key set src_ip {own} dst_ip {stray} id <1..1000000>",
    "ct": "ct <clear|zone <1..65535>|commit zone <1..65535>>",
    "connmark": "connmark",
    "ctinfo": "ctinfo cpmark",
    "sample": "sample rate <1..1000> group <1..100>",
    "ife": "ife encode type 0xED3E allow mark",
}
FIXED_CLASSIFIERS = (
    "protocol <all|ip|arp> matchall",
    "protocol <all|ip|arp> u32 match u32 0 0",
    "protocol all basic match 'meta(pkt_len <gt|lt> <40..1500>)'",
    "protocol ip basic match 'cmp(u8 at 8 layer network <gt|lt> <1~255>)'",
    "protocol all handle <1..255> fw",
    # Classic BPF that matches packets above a length.
    "protocol all bpf bytecode '4,128 0 0 0,37 0 1 <40..1500>,6 0 0 4294967295,6 0 0 0'",
)
PROTOCOL_NUMBERS = {"icmp": 1, "tcp": 6, "udp": 17}


def _root(link: str, role: str, name: str, commands: list[str]) -> Change:
    return Change(f"{name} on {role}", f"root {link}", tuple(commands), f"tc qdisc del dev {link} root handle 1:", (link, name.split(maxsplit=1)[0]))


def _classless(dice: Dice, space: Space) -> Change:
    link = dice.link(space.links)
    qdisc = dice.fill(dice.choice(QDISCS), {})
    size_table = f"{dice.fill(SIZE_TABLE, {})} " if dice.chance(0.1) else ""
    name = " ".join(qdisc.split()[: 2 if qdisc.startswith("netem") else 1])
    return _root(link.name, link.role, name, [f"tc qdisc add dev {link.name} root handle 1: {size_table}{qdisc}"])


def _classful(dice: Dice, space: Space) -> Change:
    link, header = dice.packet(space.links)
    name, (options, class_options) = dice.entry(CLASSFUL)
    steps = [
        f"tc qdisc add dev {{link}} root handle 1: {name} {options}",
        f"tc class add dev {{link}} parent 1: classid 1:1 {name} {class_options}",
        f"tc filter add dev {{link}} parent 1: {_classifier(dice, header)} classid 1:1",
    ]
    values = dice.values(space, link, header)
    return _root(link.name, link.role, name, [dice.fill(step, values) for step in steps[: dice.randint(1, len(steps))]])


def _u32(dice: Dice, header: Header) -> str:
    fields = ["src {source_network}", "dst {destination_network}", f"protocol {PROTOCOL_NUMBERS[header.protocol]} 0xff"]
    fields += ["sport {source_port} 0xffff"] if header.source_port else []
    fields += ["dport {destination_port} 0xffff"] if header.destination_port else []
    return "protocol ip u32 " + " ".join(f"match ip {field}" for field in dice.some(fields) or fields[:1])


def _flower(dice: Dice, header: Header) -> str:
    transport = "ip_proto {protocol}"
    transport += " src_port {source_port}" if header.source_port else ""
    transport += " dst_port {destination_port}" if header.destination_port else ""
    fields = ["src_mac {source_mac}", "dst_mac {destination_mac}", "src_ip {source_network}", "dst_ip {destination_network}", transport]
    return " ".join(["protocol ip flower", *dice.some(fields)])


def _classifier(dice: Dice, header: Header) -> str:
    return dice.choice([_u32(dice, header), _flower(dice, header), dice.choice(FIXED_CLASSIFIERS)])


def _filter(dice: Dice, space: Space) -> Change:
    link, header = dice.packet(space.links)
    name, action = dice.entry(ACTIONS)
    hook = "egress" if header.outgoing else "ingress"
    add_filter = f"tc filter add dev {{link}} {hook} {_classifier(dice, header)} action {action}"
    commands = (f"tc qdisc add dev {link.name} clsact", dice.fill(add_filter, dice.values(space, link, header)))
    return Change(f"{name} on {link.role}", f"clsact {link.name}", commands, f"tc qdisc del dev {link.name} clsact", (link.name, "filter"))


def draw(dice: Dice, space: Space) -> Change:
    (draw_change,) = dice.choices([_classless, _classful, _filter], [5, 1, 5])
    return draw_change(dice, space)
