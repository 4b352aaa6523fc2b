# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split recorded files into the outputs of single commands, and choose the parser for each.

A file's command is in the `.meta` file next to it, or else in its name (`gw1_show_ip_bgp_summary.txt`). Command sequences (`a; b; c`) and
transcripts (`$ command`, its output, `[rc=0]`) contain several outputs.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import config, midolman_conf, mn_conf, tools, watchdog_log
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.bgp import (
    routers,
    vtysh,
    vtysh_config,
    vtysh_neighbors,
    vtysh_rib,
    zebra,
)
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.cassandra import cassandra_yaml, nodetool
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.nsdb import connections
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.overlay import mm_dpctl, switches
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsing.parsed import Parsed
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logback_xml, logs, programs
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.underlay import (
    bonds,
    clock,
    filesystems,
    firewall,
    ip_addr,
    ip_link,
    ip_neigh,
    iptables,
    kernel,
    kernel_log,
    link_settings,
    listening,
    memory,
    name_resolution,
    network_stack,
    nft,
    ping,
    probes,
    routes,
    routing_rules,
    security,
    time_daemons,
)
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper import four_letter_words, zoo_cfg

Parse = Callable[[str], Parsed[Any]]


class Kind(NamedTuple):
    """A kind of command: patterns for the command and its first output line, and its parser (None if there is none)."""

    command: re.Pattern[str]
    begins: re.Pattern[str]
    parse: Parse | None


def _kind(command: str, begins: str, parse: Parse | None) -> Kind:
    return Kind(re.compile(command), re.compile(begins), parse)


_ANY = r".*"
_JSON = r"\[\s*(?:\{|\]|$)"
_PREFIX = r"(?:ip netns exec \S+ |timeout [0-9]+ |vtysh (?:-N \S+ )?-c ['\"]?|time \(?)*"
# The first match wins.
KINDS = tuple(
    _kind(_PREFIX + command + r".*", begins, parse)
    for command, begins, parse in (
        (r"ip (?=.*-j)", _JSON, None),
        (r"ip -o (?:addr|route)", _ANY, None),
        (r"ip (?:-\S+ )*(?:link|l)\b", r"[0-9]+: \S+: <", ip_link.parse),
        (r"ip (?:-\S+ )*(?:addr|address|a)\b", r"[0-9]+: \S+: <", ip_addr.parse),
        (r"ip (?:-\S+ )*(?:route|r)\b", r"(?:default|unreachable|blackhole|[0-9a-f.:]+(?:/[0-9]+)?) ", routes.parse_ip_route),
        (r"ip (?:-\S+ )*rule\b", r"[0-9]+:\t", routing_rules.parse_ip_rule),
        (r"ip (?:-\S+ )*neigh", r"[0-9a-f.:]+ dev ", ip_neigh.parse),
        (r"bridge (?=.*-j)", _JSON, None),
        (r"bridge (?:-\S+ )*link", r"[0-9]+: \S+: <.* state (?:forwarding|disabled|blocking|listening|learning)\b", None),
        (r"bridge (?:-\S+ )*fdb", r"[0-9a-f:]{17} ", None),
        (r"brctl showmacs", r"port no", None),
        (r"brctl show", r"bridge name", switches.parse_brctl),
        (r"tc (?=.*-j)", _JSON, None),
        (r"tc ", r"qdisc ", None),
        (r"ntpq\b", r" +remote |\S*No association|ntpq: ", time_daemons.parse_ntpq),
        (r"timedatectl", r" *(?:Local time|Timezone)|System has not", time_daemons.parse_timedatectl),
        (r"df\b", r"Filesystem ", filesystems.parse_df),
        (r"netstat -\S*r|route -n", r"Kernel IP", routes.parse_netstat_routes),
        (r"nodetool .*status\b", r"Datacenter:|nodetool: |Note:", nodetool.parse_nodetool_status),
        (r"nodetool .*(?:describecluster)\b", r"Cluster Information", nodetool.parse_nodetool_describecluster),
        (r"nodetool .*(?:compactionstats)\b", r"pending tasks", nodetool.parse_nodetool_compactionstats),
        (r"nodetool .*(?:tpstats)\b", r"Pool Name", nodetool.parse_nodetool_tpstats),
        (r"nodetool (?:-\S+ \S+ )*info\b", r"ID +:|Token +:|Gossip active", nodetool.parse_nodetool_info),
        (r"mm-ctl .*--list-hosts", r"Host: id=|Command ", tools.parse_mm_ctl),
        (r"mm-trace list", r"mm-trace --", tools.parse_mm_trace),
        (r"mm-meter list", r"meters:", tools.parse_mm_meter),
        (r"mn-conf (?:-\S+ )*(?:get|dump)\b", r"\S+ ?[={]", mn_conf.parse),
        (r"(?:sestatus|getenforce)\b", r"SELinux status|Enforcing|Permissive|Disabled", security.parse_selinux),
        (r"(?:aa-status|apparmor_status)\b", r"apparmor module|\{", None),
        (r"modinfo\b", r"filename:", kernel.parse_modinfo),
        (r"dmesg|journalctl (?:-\S+ )*-\S*k", r"(?:<[0-9]+>)?\[|-- |[A-Z][a-z]{2} ", kernel_log.parse),
        (r"conntrack -[CS]\b", r"[0-9]+$|cpu=", network_stack.parse_conntrack),
        (r"firewall-cmd .*--list-all", r"\S+ ?(?:\(.*\))?$", firewall.parse_firewall_cmd),
        (r"ip (?:-\S+ )*netns(?: list)?$", _ANY, routers.parse_ip_netns),
        (r"ps(?: [^|]*)?$", r" *[0-9]+ +[0-9]+ |.*\bPID\b", programs.parse_ps),
        (r"date '?\+%s %z %Z", r"[0-9]+ [+-]", clock.parse_date),
        (r"date$", r"[A-Z][a-z]{2} ", clock.parse_date),
        (r"getent a?hosts", r"[0-9a-f.:]+ ", name_resolution.parse_getent_hosts),
        (r"cat /proc/net/bonding/", r"Ethernet Channel Bonding", bonds.parse_bonding),
        (r"cat \S*zoo\.cfg", r"\S+=", zoo_cfg.parse_config),
        (r"cat \S*cassandra\.yaml", r"[a-z#]", cassandra_yaml.parse_config),
        (r"cat \S*(?:midolman|midonet)\.conf", r"[#\[a-z]", midolman_conf.parse),
        (r"cat \S*logback\S*\.xml", r"<", logback_xml.parse),
        (r"cat \S*host_(?:uu)?id\.properties", r"#|host", config.parse_host_id),
        (r"(?:tail|cat) .*/(?:mid|mm-trace|minions|zookeeper|system|catalina)\S*\.(?:log|out)", _ANY, logs.parse),
        (r"(?:tail|cat) .*upstart-stderr\.log", r"\[wdog\]", watchdog_log.parse),
        (r"mm-dpctl .*(?:--show|--show-dp|-s)\b", r"Name: |Datapath name", mm_dpctl.parse_show),
        (r"mm-dpctl .*(?:--dump|--dump-dp|-d)\b", r"[0-9]+ flows?$", None),
        (r"mm-dpctl .*(?:--list|--list-dps|-l)\b", r"Found |Could not", None),
        (r"ss -s", r"Total:", None),
        (r"ss -\S*l\S*n", r"(?:Netid|State|udp|tcp) ", listening.parse),
        (r"ss -\S*t", r".*State +Recv-Q|[A-Z-]+ +[0-9]+ ", connections.parse_sockets),
        (r"nstat\b", r"#kernel", None),
        (r"cat /proc/net/dev", r"Inter-\|", None),
        (r"cat /proc/meminfo", r"MemTotal:", memory.parse_meminfo),
        (r"cat /proc/modules|lsmod", r"Module +Size|[a-z0-9_]+ [0-9]+ [0-9]+ ", kernel.parse_proc_modules),
        (r"cat /proc/self/attr/current|cat /sys/module/apparmor", _ANY, None),
        (r"sysctl\b", r"[a-z0-9_.-]+(?:\.\S+)? = ", None),
        (r"(?:ip6?tables(?:-legacy|-nft)?-save|iptables[ _]save\b)", r"# Generated", iptables.parse_iptables_save),
        (r"(?:ip6?tables(?:-legacy|-nft)? .*-v?S\b|iptables[ _]S\b)", r"-P (?:INPUT|PREROUTING)", iptables.parse_iptables_save),
        (r"ip6?tables(?:-legacy|-nft)? .*-\S*L", r"Chain ", iptables.parse_iptables_list),
        (r"iptables -V|update-alternatives", r"iptables v|Name: ", None),
        (r"nft (?=.*-j)", r"\{", None),
        (r"nft (?:-\S+ )*list", r"table ", nft.parse),
        (r"(?:underlay[ _]|vm[0-9]*[ _])?ping\b", r"PING ", ping.parse_one),
        (r"tracepath", r"\s*1\?: |\s*1: ", probes.parse_tracepath),
        (r"arping", r"ARPING ", probes.parse_arping),
        (r"ethtool --json", r"\[ ", None),
        (r"ethtool -i", r"driver: ", link_settings.parse_ethtool),
        (r"ethtool -S", r"NIC statistics", link_settings.parse_ethtool),
        (r"ethtool -k", r"Features for", link_settings.parse_ethtool),
        (r"ethtool", r"Settings for", link_settings.parse_ethtool),
        (r"chronyc .*tracking|chronyc[ _](?:c[ _])?tracking", r"Reference ID|[0-9A-F]{8},|5[01][0-9] ", time_daemons.parse_chronyc),
        (r"chronyc .*sources|chronyc[ _]sources", r"MS Name|\^|5[01][0-9] ", time_daemons.parse_chronyc_sources),
        (r"show .* json", _ANY, None),
        (r"show (?:ip )?bgp (?:\S+ ){0,2}(?:neighbors?|nei) \S+ (?:advertised-|received-)?routes", _ANY, vtysh_rib.parse),
        (r"show (?:ip )?bgp .*(?:statistics|summary.* failed|[0-9]/[0-9]+)\b", _ANY, None),
        (r"show (?:ip )?bgp (?:\S+ ){0,2}nei", _ANY, vtysh_neighbors.parse),
        (r"show (?:ip )?bgp(?: \S+){0,3} summary", _ANY, vtysh.parse_summary),
        (r"show (?:ip )?bgp", _ANY, vtysh_rib.parse),
        (r"show running-config", _ANY, vtysh_config.parse_running_config),
        (r"show ip(?:v6)? route(?: vrf \S+?)?['\"]?$", _ANY, zebra.parse_vtysh_routes),
        (r"show version", _ANY, zebra.parse_vtysh_version),
        (r"show ", _ANY, None),
        (r"(?:log tail|tail \S+ \S*bgpd\S*\.log)", _ANY, logs.parse),
        (r"(?:echo )?ruok\b", r"imok|ruok is", four_letter_words.parse_ruok),
        (r"(?:echo )?isro\b", _ANY, four_letter_words.parse_isro),
        (r"(?:echo )?(?:srvr|stat)\b", _ANY, four_letter_words.parse_srvr),
        (r"(?:echo )?mntr\b", _ANY, four_letter_words.parse_mntr),
        (r"(?:echo )?conf\b", _ANY, four_letter_words.parse_conf),
        (r"(?:echo )?cons\b", _ANY, four_letter_words.parse_zookeeper_cons),
        (r"ovs-vsctl show", _ANY, switches.parse_ovs_vsctl),
        # Output of the recording script itself.
        (r"echo rc=", r"rc=[0-9]+$", None),
        # Commands without a parser.
        (r".", _ANY, None),
    )
)

_META = re.compile(r"# host=\S* cmd=(.*)")
_MARKED = re.compile(r"\$ (.*)\n((?:(?!\[rc=-?[0-9]+\]\n).*\n)*)(?:\[rc=-?[0-9]+\]\n)?")


class RecordedOutput(NamedTuple):
    """One command's output, with its key in truth.json and its parser."""

    path: Path
    key: str
    command: str
    text: str
    parse: Parse

    def __str__(self) -> str:
        return f"{self.path.parent.parent.name}/{self.path.parent.name}/{self.key}"


def kind(command: str) -> Kind:
    """Return the first entry of KINDS that matches the command."""
    return next(entry for entry in KINDS if entry.command.match(command.strip()))


def command_of(path: Path) -> str:
    """Return the command from the .meta file, or else from the file name: gw1_show_ip_bgp is "show ip bgp"."""
    meta = path.with_suffix(".meta")
    found = _META.match(meta.read_text(encoding="utf-8")) if meta.is_file() else None
    if found:
        return found.group(1)
    _host, underline, rest = path.stem.partition("_")
    words = path.stem.replace("_", " ")
    return words if kind(words).parse is not None or not underline else rest.replace("_", " ")


def pieces(path: Path) -> Iterator[RecordedOutput]:
    """Yield each command output in a recorded file that has a parser."""
    text = path.read_text(encoding="utf-8", errors="surrogateescape")
    command = command_of(path)
    if text.startswith("$ ") and "\n[rc=" in text:
        outputs = [(found.group(1), found.group(2)) for found in _MARKED.finditer(text)]
    else:
        outputs = list(_in_a_row([single_command.strip() for single_command in command.split(";")], text))
    for single_command, output in outputs:
        parse = kind(single_command).parse
        if parse is not None:
            yield RecordedOutput(
                path, path.stem if single_command == command else f"{path.stem}: {single_command}", single_command, output, parse
            )


def _in_a_row(commands: list[str], text: str) -> Iterator[tuple[str, str]]:
    """Yield (command, output), up to the last command that printed anything."""
    if len(commands) == 1 or not text:
        yield commands[0], text
        return
    at = -1
    lines: list[str] = []
    for line in text.splitlines(keepends=True):
        later = next((number for number in range(at + 1, len(commands)) if _begins(commands[number], line)), None)
        # A line of the current command may look like the first line of a much later one.
        if later is not None and (later == at + 1 or at < 0 or not _begins(commands[at], line)):
            if at >= 0:
                yield commands[at], "".join(lines)
            yield from ((commands[silent], "") for silent in range(at + 1, later))
            at, lines = later, []
        lines.append(line)
    if lines and at >= 0:
        yield commands[at], "".join(lines)


def _begins(command: str, line: str) -> bool:
    begins = kind(command).begins
    # An output that may begin with anything cannot be distinguished from the rest of the previous output.
    return begins.pattern != _ANY and begins.match(line) is not None
