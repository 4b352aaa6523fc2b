# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the options that tc prints for a qdisc, a class or an action, and find those that no connection survives.

Whatever the kind, tc uses the same words for a size, a rate, a delay and a loss.
"""

from __future__ import annotations

import re

_HARMFUL_LOSS_PERCENT = 5
_HARMFUL_DELAY_S = 1  # TCP sends its first packet again after this time
_HARMFUL_BITS_PER_S = 100_000  # eight full-size packets a second
_ETHERNET_HEADER_BYTES = 14

_NUMBER = r"([0-9]{1,12}(?:\.[0-9]{1,9})?)"
_NO_ROOM = re.compile(r"limit 0[pb]?(?: |$)")
_BYTE_LIMIT = re.compile(r"\b(?:limit|burst|minburst|mtu) ([0-9]{1,12})(K?)b\b")
_RATE = re.compile(r"\b(rate|ceil|maxrate|peakrate|bandwidth) ([1-9][0-9]{0,9})([KMGT]?)bit\b")
_BITS_PER_UNIT = {"": 1, "K": 10**3, "M": 10**6, "G": 10**9, "T": 10**12}
_DELAY = re.compile(rf"\b(?:delay|slot) {_NUMBER}s\b")
_RANDOM_LOSS = re.compile(rf"\b(?:loss|corrupt) {_NUMBER}%")
_GILBERT_ELLIOT_LOSS = re.compile(rf"loss gemodel p {_NUMBER}% r {_NUMBER}% 1-h {_NUMBER}% 1-k {_NUMBER}%")
_MARKOV_LOSS = re.compile(rf"loss state p13 {_NUMBER}% p31 {_NUMBER}%")
_RANDOM_ACTION = re.compile(r"action (\w+) .*random type \w+ (\w+) val ([1-9][0-9]{0,4})")
_POLICER_THAT_DROPS = re.compile(r"rate [1-9].* action (?:drop|reclassify)\b")


def harm_of_options(kind: str, options: str, packet_bytes: int, allows_any_rate: bool) -> str:
    """Describe how these options break connections, or return "" if they are not known to.

    Args:
        kind: The name of the qdisc or action, or "class" for a class of htb.
        packet_bytes: The size of the largest IP packet that must pass.
    """
    if kind == "police" and not _POLICER_THAT_DROPS.search(options):
        return ""
    if _NO_ROOM.search(options):
        return "drops every packet"
    if (percent := _loss_percent(options)) >= _HARMFUL_LOSS_PERCENT:
        percent_text = f"{percent:.3g}"
        return f"loses or damages {percent_text}% of the packets on purpose"
    if (delay_s := max(map(float, _DELAY.findall(options)), default=0)) >= _HARMFUL_DELAY_S:
        seconds = f"{delay_s:g}"
        return f"delays packets by {seconds} s"
    rate = _bits_per_s(options)
    if rate and rate < _HARMFUL_BITS_PER_S and not allows_any_rate:
        rate_text = f"{rate / 1000:g}"
        return f"passes only {rate_text} kbit/s"
    # A class lets a packet overdraw its burst.
    return "" if kind == "class" else _harm_of_size(options, packet_bytes, rate)


def _loss_percent(options: str) -> float:
    """Return the share of packets that netem or a filter's action drops or damages on purpose, in the long run."""
    if model := _GILBERT_ELLIOT_LOSS.search(options):
        enter, leave, loss_in_burst, loss_otherwise = map(float, model.groups())
        in_burst = _share_in_burst(enter, leave)
        return in_burst * loss_in_burst + (1 - in_burst) * loss_otherwise
    if model := _MARKOV_LOSS.search(options):
        return 100 * _share_in_burst(*map(float, model.groups()))
    if action := _RANDOM_ACTION.search(options):
        usual, rare, one_in = action.groups()
        rare_percent = 100 / int(one_in)
        return (usual == "drop") * (100 - rare_percent) + (rare == "drop") * rare_percent
    return max(map(float, _RANDOM_LOSS.findall(options)), default=0)


def _share_in_burst(enter_percent: float, leave_percent: float) -> float:
    return enter_percent / (enter_percent + leave_percent) if enter_percent else 0


def _bits_per_s(options: str) -> int | None:
    """Return the lowest rate that the options impose, or None if they have none."""
    rates = {name: int(number) * _BITS_PER_UNIT[unit] for name, number, unit in _RATE.findall(options)}
    can_borrow = options.startswith("parent ") and "ceil" in rates
    return rates["ceil"] if can_borrow else min(rates.values(), default=None)


def _harm_of_size(options: str, packet_bytes: int, bits_per_s: int | None) -> str:
    byte_limit = min((int(number) * (1024 if unit else 1) for number, unit in _BYTE_LIMIT.findall(options)), default=None)
    # tc derives a burst from a time in whole microseconds, so it may print too little.
    rounding_bytes = (bits_per_s or 0) / 8 / 10**6
    if byte_limit is None or byte_limit + rounding_bytes >= packet_bytes + _ETHERNET_HEADER_BYTES:
        return ""
    return f"drops packets of more than {byte_limit} bytes" if byte_limit else "has a burst that is too small for a full-size packet"
