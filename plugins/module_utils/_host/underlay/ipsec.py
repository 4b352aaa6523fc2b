# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the kernel's IPsec policies, which determine the traffic that it encrypts or blocks."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed


class Policy(TypedDict):
    """One policy."""

    source: Annotated[str, "Source network, with prefix length."]
    destination: Annotated[str, "Destination network, with prefix length."]
    protocol: Annotated[str | None, "The protocol that it selects, such as udp or gre; null for all."]
    port: Annotated[int | None, "The destination port that it selects; null for all."]
    narrowed: Annotated[bool, "It also selects by something else, such as a source port, a mark or an interface."]
    direction: Annotated[str | None, "in, out or fwd; null for the policy of one socket."]
    priority: Annotated[int, "Of the policies that select a packet, the one with the lowest number applies."]
    action: Annotated[str, "protect (by IPsec), block or bypass."]


_COMMAND = "underlay.ipsec"
_SELECTOR = re.compile(r"src (\S{1,50}) dst (\S{1,50})(?: proto (\S{1,20}))?( sport [0-9]{1,5})?(?: dport ([0-9]{1,5}))?( .*)?")
_DIRECTION = re.compile(
    r"(?:dir (in|out|fwd)|socket (?:in|out))( action block)?(?: action allow)?(?: index \S+)? priority ([0-9]{1,10})\b.*"
)
_DETAIL = re.compile(r"(?:proto|level|enc-mask|security|crypto|lifetime|limit:|expire|add) .*")


def parse_ip_xfrm(text: str) -> Parsed[list[Policy]]:
    """Parse `ip xfrm policy list` into a list of policies, in the order printed.

    Example input:
        src 172.16.0.11/32 dst 172.16.0.0/24 proto udp dport 6677
            dir out priority 0 ptype main
            tmpl src 0.0.0.0 dst 0.0.0.0
                proto esp reqid 1 mode transport
    """
    scan = Scan(text)
    policies: list[Policy] = []
    for line, stripped in scan.complete_lines():
        selector = _SELECTOR.fullmatch(stripped)
        if selector:
            policies.append(_new_policy(selector))
        elif not policies or not _read_detail(policies[-1], stripped):
            scan.reject(line)
    return scan.result(policies, understood=bool(policies))


def _new_policy(selector: re.Match[str]) -> Policy:
    """Create a policy from its "src … dst …" line, with defaults for the direction, priority and action that later lines set."""
    source, destination, protocol, source_port, port, other_selectors = selector.groups()
    return Policy(
        source=source,
        destination=destination,
        protocol=protocol,
        port=int(port) if port else None,
        narrowed=bool(source_port or other_selectors),  # it selects by more than the fields above
        direction=None,
        priority=0,
        action="bypass",
    )


def _read_detail(policy: Policy, line: str) -> bool:
    """Update a policy from one of the lines below its selector, and return whether the line was recognised.

    A template ("tmpl") means that IPsec is applied, unless the policy blocks the traffic. A mark or an interface ID narrows the policy to
    only some of the packets that its selector matches.
    """
    if heading := _DIRECTION.fullmatch(line):
        policy["direction"], blocks, priority = heading.groups()
        policy["priority"] = int(priority)
        if blocks:
            policy["action"] = "block"
    elif line.startswith("tmpl "):
        if policy["action"] != "block":
            policy["action"] = "protect"
    elif line.startswith(("mark ", "if_id ")):
        policy["narrowed"] = True
    else:
        return _DETAIL.fullmatch(line) is not None
    return True


@subsystem("ipsec", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> list[Policy]:
    """List the host's IPsec policies.

    Per-socket policies, which have no direction, are left out: key exchange daemons use them to exempt their own traffic.

    Raises:
        NotApplicable: The command was not run on this host.
        Missing: The command gave no usable output.
    """
    evidence.require_command(_COMMAND)
    return [policy for policy in evidence.read(_COMMAND, parse_ip_xfrm) if policy["direction"]]
