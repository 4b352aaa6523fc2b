"""Give a numeric key under net another value."""

from __future__ import annotations

import re

from random_faults.draws import Change, Dice
from random_faults.space import Space
from random_faults.state import sysctl_command

NUMBERS = re.compile(r"-?\d+( -?\d+)*")
PER_LINK = re.compile(r"net/\w+/(?:conf|neigh)/([^/]+)/")
# These can make the kernel spin, allocate without bounds or flood its log, or they cannot be set back.
UNSAFE = re.compile(
    r"dev_weight|netdev_budget|busy_(poll|read)|gc_(min_)?interval|base_reachable_time|_buckets|hash_entries|flow_entries|flow_limit"
    r"|bpf_jit|nf_hooks_lwtunnel|_log_|log_martians|message_(cost|burst)|max_skb_frags|_tfo_|igmp_qrv|report_interval|solicitation"
)
LARGEST = 2**31 - 1


def _link_of(key: str) -> str:
    per_link = PER_LINK.match(key)
    return per_link[1] if per_link else ""


def _other_number(dice: Dice, old: int) -> int:
    if old in (0, 1) and dice.chance(0.7):
        return 1 - old
    candidates = [0, 1, 2, dice.magnitude(0, abs(old)), dice.magnitude(0, LARGEST)]
    return dice.choice([number for number in candidates if number != old])


def draw(dice: Dice, space: Space) -> Change:
    link = dice.link(space.links)
    scopes = dice.choice([("",), ("all", "default", link.name)])
    numeric = {key: value for key, value in space.state.sysctls.items() if NUMBERS.fullmatch(value) and not UNSAFE.search(key)}
    key, old = dice.entry({key: value for key, value in numeric.items() if _link_of(key) in scopes})
    numbers = [_other_number(dice, int(word)) for word in old.split()]
    new = " ".join(map(str, sorted(numbers)))
    name = key.rpartition("/")[2]
    kind = f"{name} on {link.role}" if _link_of(key) == link.name else name
    # Keys of one name override each other, such as those of `all` and of a link.
    return Change(kind, f"sysctl {name}", (sysctl_command(key, new),), sysctl_command(key, old), (name,))
