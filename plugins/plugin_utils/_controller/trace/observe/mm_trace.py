# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the log of an agent's tracer (mm-trace), which says what the agent did with a packet."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from ...texts import t


class AgentTrace(Struct, frozen=True):
    """What the agent did with the traced packets."""

    lines: list[str]  # the steps of one packet, for people
    drop_reason: str = ""  # empty unless all packets were dropped for one reason
    fix: str = ""  # empty unless the log names the chain that dropped them


class _LogPattern(Struct, frozen=True):
    stage: str
    pattern: str  # the agent's message; a group is the object that it is about
    text: str  # key of its explanation
    drops: bool


class _LogStep(Struct, frozen=True):
    stage: str
    text: str
    drops: bool
    fix: str = ""


_MAX_PACKETS = 50
_UUID = r"([0-9a-f-]{36})"
# The messages are those in the sources of MidoNet 2015.06 and 5.6: Coordinator,
# Port, Filters, Bridge, RouterBase, FlowTranslator, PacketWorkflow.
_LOG_PATTERNS = (
    _LogPattern("port", rf"(?:ingresses port: |ingressing \w*Port \[id=){_UUID}", "enters", False),
    _LogPattern("port", rf"gressing \w*Port \[id={_UUID} active=\w+ adminStateUp=false", "port_down", True),
    _LogPattern("filter", r"(?:Filters|chain|on port \S+) returned:? ACCEPT", "accepted", False),
    _LogPattern("filter", r"returned:? (?:DROP|REJECT)|due to egress filter|PostRouting (?:DROP|REJECT)", "refused", True),
    _LogPattern("bridge", rf"Bridge {_UUID} is (?:administratively )?down", "bridge_down", True),
    _LogPattern("bridge", r"MAC (\S+), VLAN \S+ is not learned", "flooded", False),
    _LogPattern("bridge", rf"on port {_UUID}: [Ff]orward", "forwarded", False),
    _LogPattern("router", rf"Router {_UUID} (?:state is|is administratively) down", "router_down", True),
    _LogPattern("router", r"No route to network\D+([0-9.]+)", "no_route", True),
    _LogPattern("router", r"(BLACKHOLE|REJECT) route", "dead_route", True),
    _LogPattern("router", r"(?:mac|MAC) unknown|ARP timeout at router", "no_arp", True),
    _LogPattern("router", r"(?:routing packet to|Forwarding packet to MAC) (\S+)", "routed", False),
    _LogPattern("output", r"towards local dp port (\d+)", "local", False),
    _LogPattern("output", r"towards remote host (\S+)", "remote", False),
    _LogPattern("flow", r"skipping flow creation", "no_flow", False),
)
# Each with the words of 5.x, then those of 2015.06.
_CHAIN = re.compile(rf"(?:Testing against Chain \[name=|Processing chain with name )(.{{1,200}}?) (?:id=|and ID ){_UUID}")
_DROPPING_RULE = re.compile(
    rf"Condition matched on device \S+ chain {_UUID} with action (DROP|REJECT) and (?:condition |match Condition \[)\((.*)\)"
)
# The chains that MidoNet makes for a Neutron port. They jump to its security groups, and drop what none of these accepts.
_NEUTRON_CHAIN = re.compile(rf"OS_PORT_{_UUID}_(INBOUND|OUTBOUND|ANTI_SPOOF)")


def parse_agent_trace(log: str, addresses: Sequence[Sequence[str]], names: Mapping[str, str]) -> AgentTrace:
    """What the agent did with the packets between two endpoints. Other people's tracers write to the same log.

    addresses  the IPv4 addresses of the sender and of the receiver; an empty list stands for any
    names      what to call an object in place of its UUID
    """
    by_cookie: dict[str, list[str]] = defaultdict(list)
    for cookie, message in re.findall(r"\[cookie:(\d+)\] *(.{0,1000})", log):
        by_cookie[cookie].append(message)
    packets = [messages for messages in by_cookie.values() if _matches_endpoints(messages, addresses)]
    if not packets:
        return AgentTrace([t("tool.none_traced")])

    steps_by_packet = [list(_parse_steps(messages, names)) for messages in packets[:_MAX_PACKETS]]
    longest = dict.fromkeys(f"{t(f'stage.{step.stage}')}: {step.text}" for step in max(steps_by_packet, key=len))
    lines = [t("tool.traced", n=len(packets)), *longest]
    first_drop, *other_drops = {_dropping_step(steps) for steps in steps_by_packet}
    if first_drop is None or other_drops:
        return AgentTrace(lines)
    return AgentTrace(lines, first_drop.text, first_drop.fix)


def _matches_endpoints(messages: list[str], addresses: Sequence[Sequence[str]]) -> bool:
    """Whether a packet's match, the first thing that is logged of it, goes from the first endpoint to the second."""
    match = re.search(r"NetworkSrc=([0-9.]+), NetworkDst=([0-9.]+)", " ".join(messages))
    return match is not None and all(not own or logged in own for logged, own in zip(match.groups(), addresses, strict=False))


def _parse_steps(messages: list[str], names: Mapping[str, str]) -> Iterator[_LogStep]:
    """The steps of one packet. 5.x logs the filter's verdict after the rule that matched; 2015.06 may log only the rule."""
    chains: dict[str, str] = {}
    rule_is_known = False
    for message in messages:
        if chain := _CHAIN.search(message):
            chains[chain[2]] = chain[1]
        if matched := _DROPPING_RULE.search(message):
            chain_id, action, condition = matched.groups()
            yield _describe_rule(chain_id, names.get(chain_id) or chains.get(chain_id, chain_id), f"{action} ({condition.strip()})", names)
            rule_is_known = True
        for known in _LOG_PATTERNS:
            found = re.search(known.pattern, message)
            repeats_rule = known.text == "refused" and rule_is_known
            if found and not repeats_rule:
                what = "".join(found.groups())
                yield _LogStep(known.stage, t(f"agent_trace.{known.text}", what=names.get(what, what)), known.drops)


def _describe_rule(chain_id: str, chain: str, rule: str, names: Mapping[str, str]) -> _LogStep:
    """The step for a rule that dropped a packet, with its fix. A chain that Neutron made is named after its port."""
    neutron = _NEUTRON_CHAIN.fullmatch(chain)
    if neutron is None:
        fix = t("trace_fix.firewall_chain") if chain.startswith("OS_FW_") else t("trace_fix.chain", chain=chain_id)
        return _LogStep("filter", t("agent_trace.rule", chain=chain, rule=rule), True, fix)
    port, kind = neutron[1], neutron[2].lower()
    text = t(f"agent_trace.neutron_{kind}", what=names.get(port, port))
    return _LogStep("filter", text, True, t(f"trace_fix.neutron_{kind}", port=port))


def _dropping_step(steps: list[_LogStep]) -> _LogStep | None:
    """The step that dropped a packet. A flooded packet is refused by some ports and still leaves through others."""
    if any(step.stage == "output" for step in steps):
        return None
    return next((step for step in steps if step.drops), None)
