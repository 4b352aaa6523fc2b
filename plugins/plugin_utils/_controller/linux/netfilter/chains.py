# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run a packet through one firewall chain, and through the chains that it jumps to.

If a match is undecidable (an ipset, a limit), both branches are followed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from itertools import groupby

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from .....module_utils._host.underlay.packet_filter import Chain, Rule, kernel_name, policy_text
from .matches import FirstPacket, meets_conditions
from .targets import STATEMENTS, Action, HostNetwork, fates_of

_MAX_JUMPS = 32  # the kernel rejects loops between chains, but collected output may still contain them
_MAX_MARKS = 16  # with more branches than this, the packet's marks are treated as unknown

type _Line = list[Rule]  # a rule as it is listed; one of nftables may have several statements or map entries


class Decision(Struct, frozen=True):
    """What a rule or a policy has done with a packet. `chain` is the kernel's name for its chain, and `packets` its counter."""

    action: Action
    packet: FirstPacket
    rule: str = ""
    packets: int | None = None
    chain: str = ""


class Branches(Struct):
    """The possible fates of a packet at one point in a chain; undecidable matches lead to more than one."""

    decisions: dict[Decision, None] = field(default_factory=dict)  # these three are sets that keep their order
    continuing: dict[FirstPacket, None] = field(default_factory=dict)  # to the next rule
    returned: dict[FirstPacket, None] = field(default_factory=dict)  # to the calling chain, or to the policy
    visited: set[str] = field(default_factory=set)


def all_chains(firewall: Firewall) -> Iterator[Chain]:
    """Yield the chains of iptables and of nftables."""
    yield from firewall["chains"]
    yield from firewall["nftables"]["chains"] if firewall["nftables"] else ()


def all_rules(firewall: Firewall) -> Iterator[Rule]:
    """Yield the rules of iptables and of nftables."""
    yield from firewall["rules"]
    yield from firewall["nftables"]["rules"] if firewall["nftables"] else ()


def lines_by_chain(firewall: Firewall) -> dict[str, list[_Line]]:
    """Return the rules of each chain, by the kernel's name for it."""
    lines: dict[str, list[_Line]] = {kernel_name(chain["backend"], chain["name"]): [] for chain in all_chains(firewall)}
    for (backend, chain), rules in groupby(all_rules(firewall), lambda rule: (rule["backend"], rule["chain"])):
        lines.setdefault(kernel_name(backend, chain), []).extend(list(line) for _number, line in groupby(rules, _number_of))
    return lines


def _number_of(rule: Rule) -> int:
    return rule["number"]


class Chains:
    """A simulation of one firewall's chains, with the results cached by chain and packet."""

    def __init__(self, lines: Mapping[str, list[_Line]], network: HostNetwork) -> None:
        self.lines = lines
        self._network = network
        self._results: dict[tuple[str, FirstPacket], Branches] = {}

    def run_base_chain(self, chain: Chain, packet: FirstPacket) -> Branches:
        """Return every decision that a base chain's rules or its policy may make about a packet."""
        name = kernel_name(chain["backend"], chain["name"])
        branches = self._run_chain(name, packet, _MAX_JUMPS)
        action: Action = "drop" if chain["policy"] == "DROP" else "accept"
        by_policy = (Decision(action, undecided, policy_text(chain), chain["packets"], name) for undecided in branches.returned)
        return Branches(branches.decisions | dict.fromkeys(by_policy), visited=branches.visited)

    def _run_chain(self, name: str, packet: FirstPacket, jumps_left: int) -> Branches:
        """Run a packet through the named chain. Reaching its end counts as returning. `jumps_left` limits the depth of further jumps."""
        if (name, packet) in self._results:
            return self._results[name, packet]
        branches = Branches(continuing={packet: None}, visited={name})
        for line in self.lines[name]:
            # Most rules do not match. All parts of a line begin with the conditions of the first, unless that is an entry of a map.
            if len(line) == len(branches.continuing) == 1 and meets_conditions(line[0]["matches"], *branches.continuing) is False:
                continue
            self._run_line(name, line, branches, jumps_left)
            if not branches.continuing:
                break
        branches.returned |= branches.continuing
        self._results[name, packet] = branches
        return branches

    def _run_line(self, chain: str, line: _Line, branches: Branches, jumps_left: int) -> None:
        """Apply one listed rule to the packets that are still in the chain, updating `branches` in place.

        A packet goes on within the rule if it meets the conditions before a statement, or does not match an entry of a verdict map.
        """
        within: Iterable[FirstPacket] = branches.continuing
        past: dict[FirstPacket, None] = {}
        tested = 0
        for rule in line:
            unmatched: dict[FirstPacket, None] = {}
            branches.continuing = {}
            for packet in within:
                matches = meets_conditions(rule["matches"][tested:], packet)
                if matches is not True:
                    unmatched[packet] = None
                if matches is not False:
                    self._apply_target(chain, rule, packet, branches, jumps_left)
            if rule["target"] in STATEMENTS:
                within, past, tested = branches.continuing, past | unmatched, len(rule["matches"])
            else:
                within, past = unmatched, past | branches.continuing
        branches.continuing = past | dict.fromkeys(within)
        # Each undecidable MARK rule can double the number of branches. Treating the marks as unknown merges them again.
        if len(branches.continuing) > _MAX_MARKS:
            branches.continuing = dict.fromkeys(replace(packet, mark=None, connection_mark=None) for packet in branches.continuing)

    def _apply_target(self, chain: str, rule: Rule, packet: FirstPacket, branches: Branches, jumps_left: int) -> None:
        """Apply a matching rule's target to the packet, and add the result to `branches`."""
        callee = kernel_name(rule["backend"], rule["target"] or "")
        is_jump = callee in self.lines and (rule["target"] or "").count(" ") == rule["chain"].count(" ")
        if is_jump and jumps_left:
            called = self._run_chain(callee, packet, jumps_left - 1)
            branches.decisions |= called.decisions
            branches.visited |= called.visited
            (branches.returned if rule["goto"] else branches.continuing).update(called.returned)
        elif rule["target"] == "RETURN":
            branches.returned[packet] = None
        else:
            for action, changed in fates_of(rule, packet, self._network):
                if action == "continue":
                    branches.continuing[changed] = None
                else:
                    branches.decisions[Decision(action, changed, rule["text"], rule["packets"], chain)] = None
