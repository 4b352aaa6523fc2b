# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about the kernel datapath: its ports, its counter deltas between two samples, and how it sends upcalls to the agent."""

from __future__ import annotations

import re
from typing import Pattern, TypedDict

from ..annotated import Annotated
from ..connectivity.probe_resources import is_test_interface
from ..evidence import FINISHED, Evidence, Missing, NotApplicable, counter_deltas, epoch_seconds, share, subsystem
from ..parsing.lines import each_line
from ..parsing.parsed import Parsed, blank
from ..underlay import links
from .mm_dpctl import PORT_COUNTERS, Header, Listing, Port, parse_show
from .switches import OPEN_VSWITCH, OtherSwitches, read_other_switches


class Delta(TypedDict):
    """Datapath counter deltas between the two samples; null without a second sample or after a reset."""

    seconds: Annotated[float, "Time between the two samples, in seconds."]
    hits: Annotated[int | None, "Packets that matched a flow in that time (count)."]
    lost: Annotated[int | None, "Packets lost before they reached the agent in that time (count)."]
    misses: Annotated[int | None, "Packets that matched no flow in that time (count)."]
    lost_ratio: Annotated[float | None, "Lost upcalls as a share of flow misses (0 to 1); 0 without misses."]
    flows: Annotated[int | None, "The change in the number of installed flows (count)."]
    sent_packets: Annotated[int | None, "Packets that all ports sent in that time (count); null if ports came or went."]


class Sample(TypedDict):
    """The time of one query of the datapath."""

    started_s: Annotated[float, "When the query started by the host's clock, in seconds since 1970-01-01 UTC."]
    duration_s: Annotated[float, "How long the query took, in seconds."]


class Datapath(Header, OtherSwitches):
    """The kernel datapath that carries all virtual traffic."""

    exists: Annotated[bool, "The datapath exists."]
    ports: Annotated[list[Port] | None, "Its ports; null when there is no datapath."]
    delta: Delta | None
    samples: Annotated[list[Sample], "When the counters and flows were read."]


_DATAPATH_COMMAND = "overlay.datapath"


# mm-dpctl's errors for a missing datapath: its own up to 2015.06, the kernel's in 5.x.
_NO_DATAPATH = re.compile(r"Could not find datapath|No such device|No such datapath|Could not find any installed datapath")
# Errors for a missing kernel module: the collector declined to start mm-dpctl, or mm-dpctl did not find the netlink family.
_NO_MODULE = re.compile(r"openvswitch kernel module is not loaded|mm-dpctl.{0,10}\] Error: \[2\] No such file or directory")


@subsystem("datapath", [_DATAPATH_COMMAND, OPEN_VSWITCH], groups=["compute", "gateway"])
def build(evidence: Evidence) -> Datapath:
    """Build the datapath's facts from the first sample in which it exists, with counter deltas if it exists in both.

    Each of the two collection rounds takes one sample with mm-dpctl. If neither finds a datapath, "exists" is False.

    Raises:
        Missing: The first sample has no usable output.
    """
    if _reports_no_datapath(evidence, round_number=1):
        # A starting agent recreates the datapath, so it may only exist in the second sample.
        recreated = _second_sample(evidence)
        if _printed_error(evidence, _NO_MODULE, round_number=1):
            evidence.note_gap(f"{_DATAPATH_COMMAND}: the openvswitch kernel module is not loaded", _DATAPATH_COMMAND)
        if recreated is None or _is_empty(recreated):
            return {**blank(Datapath), **read_other_switches(evidence), "exists": False, "samples": _sample_times(evidence)}
        return _build_datapath(evidence, recreated, second=None)

    first = evidence.read(_DATAPATH_COMMAND, _parse_listing, allow_empty=False)
    if _is_empty(first):
        raise Missing(f"{_DATAPATH_COMMAND} was truncated before any usable output", _DATAPATH_COMMAND)
    second = _second_sample(evidence)
    if second is not None and (second["name"], second["index"]) != (first["name"], first["index"]):
        second = None  # the datapath was recreated between samples
    return _build_datapath(evidence, first, second)


def _parse_listing(text: str) -> Parsed[Listing]:
    """Parse mm-dpctl's listing of the datapath, ignoring the section of flow totals after it, which tunnels.py reads."""
    return parse_show(text.partition("### tunnels\n")[0])


def _second_sample(evidence: Evidence) -> Listing | None:
    """Return the datapath's listing from the second collection round, or None if it is unusable or there was no datapath."""
    if _reports_no_datapath(evidence, round_number=2):
        return None
    return evidence.read_second_sample(_DATAPATH_COMMAND, _parse_listing)


def _reports_no_datapath(evidence: Evidence, round_number: int) -> bool:
    """Return whether the output of a collection round reports that the datapath or the openvswitch module is missing."""
    return _printed_error(evidence, _NO_DATAPATH, round_number) or _printed_error(evidence, _NO_MODULE, round_number)


def _printed_error(evidence: Evidence, error: Pattern[str], round_number: int) -> bool:
    """Return whether mm-dpctl finished in this collection round and printed a matching error on standard output or standard error."""
    output = evidence.output(_DATAPATH_COMMAND, round_number)
    if output is None or output.state not in FINISHED:
        return False
    text = (output.stdout or "") + (output.stderr or "")
    # Each error contains one of these phrases. On the long output of a healthy host, finding them is much faster than the pattern.
    may_match = "No such" in text or "Could not" in text or "not loaded" in text
    return may_match and error.search(text) is not None


def _is_empty(sample: Listing) -> bool:
    """Return whether mm-dpctl's listing has no name, index or ports, as happens when the output is cut off early."""
    return sample["name"] is None and sample["index"] is None and not sample["ports"]


def _sample_times(evidence: Evidence) -> list[Sample]:
    """Return the start time and duration of the datapath query in each collection round whose start time is known."""
    samples = []
    for round_number in (1, 2):
        output = evidence.output(_DATAPATH_COMMAND, round_number)
        if output is None:
            continue
        started_s = epoch_seconds(output.started)
        if started_s is not None:
            samples.append(Sample(started_s=started_s, duration_s=output.duration_ms / 1000))
    return samples


def _build_datapath(evidence: Evidence, first: Listing, second: Listing | None) -> Datapath:
    """Build the facts of an existing datapath from its first sample, with counter deltas if there is a second.

    The ports of `first` get their deltas in place. The temporary interfaces of a connectivity test are left out of the result.
    """
    seconds = evidence.seconds_between(_DATAPATH_COMMAND)
    later_ports = {_port_identity(port): port for port in _ports_with_counters(second)} if second else {}
    for port in _ports_with_counters(first):
        port["delta"] = links.counter_delta(port, later_ports.get(_port_identity(port)), seconds)
    return {
        **first,
        **read_other_switches(evidence),
        "exists": True,
        "ports": [port for port in first["ports"] if not is_test_interface(port["name"])],
        "delta": _datapath_delta(first, second, seconds) if second and seconds is not None else None,
        "samples": _sample_times(evidence),
    }


def _datapath_delta(first: Listing, second: Listing, seconds: float) -> Delta | None:
    """Return the change in the datapath's counters between two samples taken `seconds` apart, or None after a counter reset."""
    deltas = counter_deltas(first, second, ("hits", "lost", "misses"))
    if deltas is None:
        return None
    lost = deltas["lost"]
    misses = deltas["misses"]
    # Lost packets are also counted as misses.
    lost_ratio = 0.0 if lost == misses == 0 else share(lost, misses)
    flows_before, flows_after = first["flows"], second["flows"]
    has_same_ports = list(map(_port_identity, first["ports"])) == list(map(_port_identity, second["ports"]))
    return Delta(
        seconds=seconds,
        hits=deltas["hits"],
        lost=lost,
        misses=misses,
        lost_ratio=lost_ratio,
        flows=None if flows_before is None or flows_after is None else flows_after - flows_before,
        sent_packets=_sent_packets(first, second) if has_same_ports else None,
    )


def _sent_packets(first: Listing, second: Listing) -> int | None:
    """Return how many packets all ports sent between two samples, or None if counters are missing or were reset.

    Both samples must list the same ports in the same order.
    """
    before = [port["tx_packets"] for port in first["ports"] if port["tx_packets"] is not None]
    after = [port["tx_packets"] for port in second["ports"] if port["tx_packets"] is not None]
    deltas = [later - earlier for earlier, later in zip(before, after)]
    if not deltas or len(before) != len(after) or min(deltas) < 0:
        return None
    return sum(deltas)


def _ports_with_counters(sample: Listing) -> list[Port]:
    """Return the ports that have counters; MidoNet 5.x can list a port without them."""
    return [port for port in sample["ports"] if any(port.get(counter) is not None for counter in PORT_COUNTERS)]


def _port_identity(port: Port) -> tuple[int, str, str]:
    """Return the key that identifies a datapath port across samples; its number alone could have been reused."""
    return port["number"], port["name"], port["kind"]


# --- upcalls


class Upcalls(TypedDict):
    """How the datapath hands packets without a flow to the agent."""

    user_features: Annotated[int, "The datapath's user features, as a bit mask."]
    per_cpu: Annotated[bool, "Upcalls are dispatched per CPU. The agent listens per port, so it then receives none."]


class Features(TypedDict):
    """A kernel datapath's feature flags. If there is no datapath, only `missing` is set, to "module" or "datapath"."""

    missing: str | None
    name: str | None
    features: int | None
    has_masks_cache: bool | None


_FEATURES_LINE = re.compile(r"datapath (\S{1,64}) features ([0-9]{1,10}) masks_cache (yes|no)")
_MISSING_LINE = re.compile(r"no (module|datapath)")
_UPCALLS_COMMAND = "overlay.upcalls"


_DATAPATH_NAME = "midonet"
_DISPATCH_PER_CPU = 8  # a bit in the datapath's user features


@subsystem("upcalls", [_UPCALLS_COMMAND], groups=["compute", "gateway"])
def build_upcalls(evidence: Evidence) -> Upcalls:
    """Find how MidoNet's datapath dispatches upcalls (packets that match no flow) to the agent.

    Raises:
        Missing: The output is unusable, or it is incomplete and does not list the datapath.
        NotApplicable: The kernel module or the datapath does not exist. Other checks report that.
    """
    evidence.require_command(_UPCALLS_COMMAND)
    entries = evidence.read(_UPCALLS_COMMAND, parse_datapath_features, allow_empty=False)
    for entry in entries:
        if entry["name"] == _DATAPATH_NAME:
            return _upcall_mode(entry)
    if evidence.gaps or evidence.unparsed_line_count:
        raise Missing(f"{_UPCALLS_COMMAND} is incomplete", _UPCALLS_COMMAND)
    if any(entry["missing"] == "module" for entry in entries):
        raise NotApplicable("the openvswitch module is not loaded")
    raise NotApplicable("the kernel has no datapath named midonet")


def _upcall_mode(entry: Features) -> Upcalls:
    """Work out from a datapath's feature flags whether it dispatches upcalls per CPU instead of per port."""
    features = entry["features"] or 0
    # Kernels before 5.4 store feature bits that they do not implement. A masks cache (added in 5.9) proves a newer kernel.
    kernel_rejects_unknown_features = bool(entry["has_masks_cache"])
    per_cpu_requested = bool(features & _DISPATCH_PER_CPU)
    return Upcalls(user_features=features, per_cpu=per_cpu_requested and kernel_rejects_unknown_features)


def parse_datapath_features(text: str) -> Parsed[list[Features]]:
    """Parse the output of `read_datapath.py features` (in roles/overlay/files).

    It has one line for each kernel datapath, or a line that explains why there is none:

    datapath midonet features 9 masks_cache yes
    no datapath
    no module
    """
    return each_line(text, _parse_features_line)


def _parse_features_line(line: str) -> Features | None:
    """Parse "datapath midonet features 9 masks_cache yes", "no datapath" or "no module"; return None for any other line."""
    missing = _MISSING_LINE.fullmatch(line)
    if missing:
        return Features(missing=missing[1], name=None, features=None, has_masks_cache=None)
    datapath = _FEATURES_LINE.fullmatch(line)
    if datapath is None:
        return None
    name, features, masks_cache = datapath.groups()
    return Features(missing=None, name=name, features=int(features), has_masks_cache=masks_cache == "yes")
