"""Add a rule or policy with any of the host's firewall tools, on a hook that a real packet passes.

Targets that write to the kernel's log are left out, because their lines would outlast the undo.
"""

from __future__ import annotations

from random_faults.draws import Change, Dice
from random_faults.space import Header, Link, Space

# The chains of each table that incoming and outgoing packets pass.
INCOMING = {"raw": ["PREROUTING"], "mangle": ["PREROUTING", "INPUT"], "nat": ["PREROUTING", "INPUT"], "filter": ["INPUT"], "security": ["INPUT"]}
OUTGOING = {"raw": ["OUTPUT"], "mangle": ["OUTPUT", "POSTROUTING"], "nat": ["OUTPUT", "POSTROUTING"], "filter": ["OUTPUT"], "security": ["OUTPUT"]}
FILTERING_TARGETS = ("DROP", "DROP", "DROP", "ACCEPT", "NFQUEUE --queue-num <0..65535> <||--queue-bypass>", "NFLOG", "TEE --gateway {stray}")
TARGETS = {
    "raw": (*FILTERING_TARGETS, "NOTRACK", "CT --zone <1..65535>", "CT --zone-orig <1..65535>"),
    "filter": (*FILTERING_TARGETS, "REJECT --reject-with <icmp-port-unreachable|icmp-host-unreachable|icmp-admin-prohibited|tcp-reset>", "SYNPROXY"),
    "security": (*FILTERING_TARGETS, "CONNMARK --set-mark <1..65535>"),
    "mangle": (
        *FILTERING_TARGETS, "MARK --set-mark <1..65535>", "TTL <--ttl-set <0..255>|--ttl-dec <1..255>>", "TOS --set-tos <0~255>",
        "DSCP --set-dscp <0~63>", "TCPMSS --set-mss <48..9000>", "TCPOPTSTRIP --strip-options <mss|wscale|timestamp|sack-permitted>",
        "ECN --ecn-tcp-remove", "CHECKSUM --checksum-fill", "CLASSIFY --set-class <1~9>:<1~9>", "TPROXY --on-port <1..65535>",
        "HMARK --hmark-tuple src,dst --hmark-mod <1..255> --hmark-rnd 1",
    ),
}  # fmt: skip
DESTINATION_NAT = ("DNAT --to-destination <{stray}|{destination}:<1..65535>>", "REDIRECT <|--to-ports <1..65535>>", "NETMAP --to {stray}")
SOURCE_NAT = ("SNAT --to-source <{stray}|{source}:<1..65535>>", "NETMAP --to {stray}")
NAT_TARGETS = {
    "PREROUTING": DESTINATION_NAT,
    "OUTPUT": DESTINATION_NAT,
    "INPUT": SOURCE_NAT,
    "POSTROUTING": (*SOURCE_NAT, "MASQUERADE <|--random|--to-ports <1..65535>>"),
}
MATCHES = (
    "length <|!> --length <20..1500>:65535", "ttl <--ttl-lt|--ttl-gt> <1~255>", "tos <|!> --tos <0|0|16>", "dscp <|!> --dscp <0..63>",
    "statistic --mode random --probability 0.<1~99>", "statistic --mode nth <|!> --every <2..50> --packet 0",
    "limit --limit <1..10000>/second --limit-burst <1..100>", "quota --quota <1..100000000>",
    "hashlimit --hashlimit-above <1..10000>/minute --hashlimit-mode <srcip|dstip|dstport> --hashlimit-name h<1~99999>",
    "conntrack <|!> --ctstate <NEW|ESTABLISHED|INVALID|UNTRACKED>", "state --state <NEW|ESTABLISHED,RELATED>",
    "connbytes --connbytes <1..100000> --connbytes-dir both --connbytes-mode <bytes|packets>", "connlimit --connlimit-above <0..100>",
    "mark <|!> --mark <0..255>", "connmark <|!> --mark <0..255>", "pkttype <|!> --pkt-type <unicast|broadcast>",
    "addrtype <|!> <--src-type|--dst-type> <LOCAL|UNICAST>", "mac <|!> --mac-source {source_mac}", "owner <|!> --uid-owner <0..1000>",
    "owner <|!> --socket-exists", "iprange <|!> --dst-range {destination}-{destination}", "u32 --u32 '0&0xffff=<20..1500>:65535'",
    "string --algo bm --hex-string '|<10~99>|'", "time --timestart 00:00 --timestop 23:59:59", "cpu <|!> --cpu 0", "rpfilter <|--invert>",
    "policy --dir <in|out> --pol none", "socket", "recent --set --name r<1~99999>", "devgroup <--src-group|--dst-group> 0",
    "cgroup ! --cgroup <1..255>", "bpf --bytecode '4,128 0 0 0,37 0 1 <40..1500>,6 0 0 1,6 0 0 0'", "comment --comment <1~99999>",
)  # fmt: skip
ARP_TARGETS = ("DROP", "mangle --mangle-ip-s {stray}", "mangle --mangle-ip-d {stray}", "mangle --mangle-mac-s {mac}")
NFT_MATCHES = (
    "meta length <gt|lt> <40..1500>", "ip ttl <gt|lt> <1~255>", "ct state <new|established|invalid>", "numgen random mod 100 lt <1~99>",
    "limit rate over <1..10000>/minute", "quota over <1..10000000> bytes", "meta pkttype host", "meta mark 0", "meta skuid 0",
)  # fmt: skip
NFT_STATEMENTS = {
    "drop": "drop",
    "accept": "accept",
    "reject": "reject",
    "queue": "queue num <0..65535>",
    "notrack": "notrack",
    "mark": "meta mark set <1..65535>",
    "packet type": "meta pkttype set <other|broadcast>",
    "TTL": "ip ttl set <0..255>",
    "DSCP": "ip dscp set <0~63>",
    "address": "ip <saddr|daddr> set {stray}",
    "port": "{protocol} <sport|dport> set <1..65535>",
    "MAC": "ether <saddr|daddr> set {mac}",
}


def _transport(dice: Dice, header: Header, protocol: str, source_port: str, destination_port: str) -> list[str]:
    """Draw a match on the packet's protocol, with or without its service port, in a tool's syntax."""
    ports = [f"{source_port} {header.source_port}"] if header.source_port else []
    ports += [f"{destination_port} {header.destination_port}"] if header.destination_port else []
    return [f"{protocol} {header.protocol}", *dice.some(ports)] if dice.chance(0.7) else []


def _interface_option(header: Header) -> str:
    return "-o {link}" if header.outgoing else "-i {link}"


def _inserted(tool: str, chain: str, rule: str, link: Link) -> Change:
    target = rule.partition("-j ")[2].split()[0]
    kind = f"{tool.split(maxsplit=1)[0]} {target} on {link.role}"
    return Change(kind, f"{tool} {chain} {link.name}", (f"{tool} -I {chain} {rule}",), f"{tool} -D {chain} {rule}", (chain,))


def _iptables(dice: Dice, space: Space, tool: str) -> Change:
    link, header = dice.host_packet(space)
    table, chains = dice.entry(OUTGOING if header.outgoing else INCOMING)
    command, chain = f"{tool} -t {table}", dice.choice(chains)
    if table != "nat" and dice.chance(0.04):
        return Change(f"{tool} policy", f"{command} {chain}", (f"{command} -P {chain} DROP",), f"{command} -P {chain} ACCEPT", (chain, "policy"))
    words = dice.some(["-s {source_network}", "-d {destination_network}", _interface_option(header)])
    words += _transport(dice, header, "-p", "--sport", "--dport")
    words += dice.some([f"-m {dice.choice(MATCHES)}"])
    words += ["-j", dice.choice(NAT_TARGETS[chain] if table == "nat" else TARGETS[table])]
    return _inserted(command, chain, dice.fill(" ".join(words), dice.values(space, link, header)), link)


def _arptables(dice: Dice, space: Space, tool: str) -> Change:
    link, header = dice.host_packet(space)
    words = dice.some(["-s {source}", "-d {destination}", _interface_option(header), "--opcode <1|2>"])
    words += ["-j", dice.choice(ARP_TARGETS)]
    chain = "OUTPUT" if header.outgoing else "INPUT"
    return _inserted(tool, chain, dice.fill(" ".join(words), dice.values(space, link, header)), link)


def _nft(dice: Dice, space: Space, _tool: str) -> Change:
    family = dice.choice(["ip", "inet", "netdev"])
    if family == "netdev":
        link, header = dice.packet(space.links)
        hook = "egress device {link}" if header.outgoing else "ingress device {link}"
    else:
        link, header = dice.host_packet(space)
        hook = "<output|postrouting>" if header.outgoing else "<prerouting|input>"
    name, statement = dice.entry(NFT_STATEMENTS)
    words = dice.some(["ip saddr {source_network}", "ip daddr {destination_network}", dice.choice(NFT_MATCHES)])
    words += _transport(dice, header, "ip protocol", "th sport", "th dport")
    table_name = f"t{dice.randrange(100_000)}"
    table = f"{family} {table_name}"
    script = (
        f"add table {table}; add chain {table} c {{{{ type filter hook {hook} priority <-|><1..400>; }}}}; "
        f"add rule {table} c {' '.join(words)} <|counter> {statement}"
    )
    command = f"nft '{dice.fill(script, dice.values(space, link, header))}'"
    return Change(f"nft {name} on {link.role}", f"nft {table}", (command,), f"nft delete table {table}", (table_name,))


# Each tool's function and weight.
TOOLS = {"iptables": (_iptables, 6), "iptables-legacy": (_iptables, 2), "arptables": (_arptables, 1), "nft": (_nft, 3)}


def draw(dice: Dice, space: Space) -> Change:
    tool = dice.choice([tool for tool in space.firewall_tools for _ in range(TOOLS[tool][1])])
    draw_change, _ = TOOLS[tool]
    return draw_change(dice, space, tool)
