# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the log of an agent's tracer (mm-trace), which says what the agent did with a packet."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from ....texts.shell import advice


class AgentTrace(Struct, frozen=True):
    """A summary of how the agent handled the traced packets."""

    lines: list[str]  # one packet's processing steps, formatted for the report
    drop_reason: str = ""  # empty unless all packets were dropped for one reason
    fix: str = ""  # empty unless the log names the chain that dropped them


class _LogPattern(Struct, frozen=True):
    """A known message in the tracer's log, and whether it means that the packet is dropped."""

    stage: str
    pattern: str  # a regular expression for the message; its group, if any, captures the object concerned
    explanation: str  # {} stands for that object
    drops: bool


class _LogStep(Struct, frozen=True):
    """One step in the agent's processing of a packet, worded for the report."""

    stage: str
    text: str
    drops: bool
    fix: str = ""


_MAX_PACKETS = 50
_REFUSED = "a security group or other rule refuses it"
_UUID = r"([0-9a-f-]{36})"
# The messages are those in the sources of MidoNet 2015.06 and 5.6: Coordinator,
# Port, Filters, Bridge, RouterBase, FlowTranslator, PacketWorkflow.
_LOG_PATTERNS = (
    _LogPattern("port", rf"(?:ingresses port: |ingressing \w*Port \[id=){_UUID}", "enters at port {}", drops=False),
    _LogPattern("port", rf"gressing \w*Port \[id={_UUID} active=\w+ adminStateUp=false", "port {} is administratively down", drops=True),
    _LogPattern("filter", r"(?:Filters|chain|on port \S+) returned:? ACCEPT", "accepted", drops=False),
    _LogPattern("filter", r"returned:? (?:DROP|REJECT)|due to egress filter|PostRouting (?:DROP|REJECT)", _REFUSED, drops=True),
    _LogPattern("bridge", rf"Bridge {_UUID} is (?:administratively )?down", "network {} is administratively down", drops=True),
    _LogPattern("bridge", r"MAC (\S+), VLAN \S+ is not learned", "MAC address {} is unknown, so it is flooded", drops=False),
    _LogPattern("bridge", rf"on port {_UUID}: [Ff]orward", "forwarded to port {}", drops=False),
    _LogPattern("router", rf"Router {_UUID} (?:state is|is administratively) down", "router {} is administratively down", drops=True),
    _LogPattern("router", r"No route to network\D+([0-9.]+)", "there is no route to {}", drops=True),
    _LogPattern("router", r"(BLACKHOLE|REJECT) route", "a {} route matches", drops=True),
    _LogPattern("router", r"(?:mac|MAC) unknown|ARP timeout at router", "the next hop does not answer ARP", drops=True),
    _LogPattern("router", r"(?:routing packet to|Forwarding packet to MAC) (\S+)", "routed to {}", drops=False),
    _LogPattern("output", r"towards local dp port (\d+)", "to local port {}", drops=False),
    _LogPattern("output", r"towards remote host (\S+)", "into the tunnel to host {}", drops=False),
    _LogPattern("flow", r"skipping flow creation", "none is installed: the agent handles each packet itself", drops=False),
)
# In these two patterns, the first wording is that of MidoNet 5.x and the second that of 2015.06.
_CHAIN = re.compile(rf"(?:Testing against Chain \[name=|Processing chain with name )(.{{1,200}}?) (?:id=|and ID ){_UUID}")
_DROPPING_RULE = re.compile(
    rf"Condition matched on device \S+ chain {_UUID} with action (DROP|REJECT) and (?:condition |match Condition \[)\((.*)\)"
)
# The chains that MidoNet makes for a Neutron port. They jump to its security groups, and drop what none of these accepts.
_NEUTRON_CHAIN = re.compile(rf"OS_PORT_{_UUID}_(INBOUND|OUTBOUND|ANTI_SPOOF)")


def parse_agent_trace(log: str, addresses: Sequence[Sequence[str]], names: Mapping[str, str]) -> AgentTrace:
    """Summarise from mm-trace's log how the agent handled the packets between two endpoints.

    All messages about one packet carry the same cookie. Other people's tracers write to the same log, so packets are filtered by address.

    Args:
        addresses: Two lists, with the IPv4 addresses of the sender and of the receiver. An empty list matches any address.
        names: The display names of objects, by UUID.

    Returns:
        The steps of the packet that has the most, and a drop reason if all examined packets were dropped at the same step.
    """
    by_cookie: dict[str, list[str]] = defaultdict(list)
    for cookie, message in re.findall(r"\[cookie:(\d+)\] *(.{0,1000})", log):
        by_cookie[cookie].append(message)
    packets = [messages for messages in by_cookie.values() if _matches_endpoints(messages, addresses)]
    if not packets:
        text = "the agent traced no packet: packets that match an installed flow don't reach the agent, so open a new connection"
        return AgentTrace([text])

    steps_by_packet = [list(_parse_steps(messages, names)) for messages in packets[:_MAX_PACKETS]]
    most_detailed_steps = max(steps_by_packet, key=len)
    step_lines = dict.fromkeys(f"{step.stage}: {step.text}" for step in most_detailed_steps)
    lines = [f"packets traced by the agent: {len(packets):,}", *step_lines]
    first_drop, *other_drops = {_dropping_step(steps) for steps in steps_by_packet}
    if first_drop is None or other_drops:
        return AgentTrace(lines)
    return AgentTrace(lines, first_drop.text, first_drop.fix)


def _matches_endpoints(messages: list[str], addresses: Sequence[Sequence[str]]) -> bool:
    """Return whether a packet goes from the sender to the receiver, according to the first addresses in its log messages.

    Args:
        addresses: Two lists, with the IPv4 addresses of the sender and of the receiver. An empty list matches any address.
    """
    match = re.search(r"NetworkSrc=([0-9.]+), NetworkDst=([0-9.]+)", " ".join(messages))
    if match is None:
        return False
    for logged_address, endpoint_addresses in zip(match.groups(), addresses, strict=False):
        if endpoint_addresses and logged_address not in endpoint_addresses:
            return False
    return True


def _parse_steps(messages: list[str], names: Mapping[str, str]) -> Iterator[_LogStep]:
    """Yield a processing step for each recognised message that mm-trace logged about one packet.

    MidoNet 5.x logs the filter's verdict after the rule that matched, whereas 2015.06 may log only the rule. The verdict is therefore
    skipped once the dropping rule is known.

    Args:
        names: The display names of objects, by UUID.
    """
    logged_chain_names: dict[str, str] = {}
    rule_is_known = False
    for message in messages:
        if chain_match := _CHAIN.search(message):
            chain_name, chain_id = chain_match.groups()
            logged_chain_names[chain_id] = chain_name
        if rule_match := _DROPPING_RULE.search(message):
            chain_id, action, condition = rule_match.groups()
            chain_name = names.get(chain_id) or logged_chain_names.get(chain_id, chain_id)
            yield _describe_rule(chain_id, chain_name, f'{action} "{condition.strip()}"', names)
            rule_is_known = True
        for log_pattern in _LOG_PATTERNS:
            match = re.search(log_pattern.pattern, message)
            repeats_rule = log_pattern.explanation is _REFUSED and rule_is_known
            if match and not repeats_rule:
                subject = "".join(match.groups())
                yield _LogStep(log_pattern.stage, log_pattern.explanation.format(names.get(subject, subject)), log_pattern.drops)


def _describe_rule(chain_id: str, chain_name: str, rule: str, names: Mapping[str, str]) -> _LogStep:
    """Build the step that describes a packet's drop by a rule, with a suggested fix.

    A chain that belongs to a Neutron port, such as OS_PORT_<UUID>_INBOUND, is described in terms of that port.

    Args:
        rule: The rule's action and condition, as text.
        names: The display names of objects, by UUID.
    """
    neutron_match = _NEUTRON_CHAIN.fullmatch(chain_name)
    if neutron_match is None:
        fix = (
            "If this traffic should pass, enable the router's firewall in Neutron, or add a rule to its policy there."
            if chain_name.startswith("OS_FW_")
            else advice(
                t"If this traffic should pass, change or delete that rule: see `midonet-cli -e chain {chain_id} list rule` on an API host."
            )
        )
        return _LogStep("filter", f"chain {chain_name} stops it by the rule {rule}", drops=True, fix=fix)
    port, chain_kind = neutron_match.groups()
    name = names.get(port, port)
    if chain_kind == "INBOUND":
        text = f"no security group rule lets it out of port {name}"
        fix = f"If this traffic should pass, add an egress rule to a security group of port {port}."
    elif chain_kind == "OUTBOUND":
        text = f"no security group rule lets it into port {name}"
        fix = f"If this traffic should pass, add an ingress rule to a security group of port {port}."
    else:
        text = f"anti-spoofing on port {name} refuses its source address"
        fix = f"Give the VM the addresses of its port, or add the others to the allowed address pairs of port {port}."
    return _LogStep("filter", text, drops=True, fix=fix)


def _dropping_step(steps: list[_LogStep]) -> _LogStep | None:
    """Return the first step that dropped a packet, or None if the packet was not dropped.

    A packet with an output step never counts as dropped: a flooded packet may be refused by some ports and still leave through others.
    """
    if any(step.stage == "output" for step in steps):
        return None
    return next((step for step in steps if step.drops), None)
