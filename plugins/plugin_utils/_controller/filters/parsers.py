# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The function of each filter. It takes text or a list of lines, returns what the module for that tool returns, and raises UserError.

plugins/filter documents them.
"""

from __future__ import annotations

import io
import re
from typing import Any

from ....module_utils._host.agent import tools
from ....module_utils._host.bgp import vtysh, vtysh_rib
from ....module_utils._host.bgp.model import Routes
from ....module_utils._host.cassandra import nodetool
from ....module_utils._host.flows import summary
from ....module_utils._host.overlay import mm_dpctl
from ....module_utils._host.overlay.datapath import Datapath
from ....module_utils._host.parsing.lines import nonblank
from ....module_utils._host.parsing.parsed import OK, Parsed, blank
from ....module_utils._host.zookeeper import facts as zookeeper
from ....module_utils._host.zookeeper import four_letter_words
from ..run.errors import UserError
from . import refusals
from .pasted import restore

_ROUTER_ID = re.compile(r"^ *BGP router identifier (\S+),", re.MULTILINE)
_LAST_ACTION = re.compile(r"Output\{port=\d+\}\s*\Z")
_MNTR_NAME = re.compile(r"^(zk_\S+) +", re.MULTILINE)
_NUMBER_HEADINGS = re.compile(r"(?<=Next Hop) +(?=Metric)")
_NUMBER_COLUMN_WIDTH = 7


def parse_datapath(value: object) -> Datapath:
    """Parse mm-dpctl's listing of a datapath, or only some of its ports."""
    command = "`mm-dpctl datapath --show` or `--show-dp`"
    text = restore(value).text
    listing = refusals.whole(text, mm_dpctl.parse_show(text), command)
    refusals.require_one_output(text, r"Datapath name|Name|Port #\d+ ")
    header = [listing.get(field) for field in mm_dpctl.Header.__annotations__]
    is_only_ports = listing["ports"] and all(field is None for field in header)
    if None in header and not is_only_ports:
        raise refusals.incomplete(text, command)
    return {**blank(Datapath), **listing, "exists": True, "samples": []}


def parse_flows(value: object, top: int = 10) -> dict[str, Any]:
    """Summarise mm-dpctl's dump of flows, with the `top` busiest in full. As in flows_info, a dump may be incomplete."""
    command = "`mm-dpctl datapath --dump` or `--dump-dp`"
    if isinstance(top, bool) or not isinstance(top, int) or top < 0:
        raise UserError(f"top must be a number of flows, not {top!r}")
    pasted = restore(value)
    text = pasted.text
    # The guide of 2015.06 shortens its dump before the first flow's counters. Only the start of another flow makes that one count.
    next_flow = "Flow\n" if pasted.is_shortened and _LAST_ACTION.search(text) else ""
    try:
        dump: dict[str, Any] = summary.reduce(io.BytesIO((text + next_flow).encode(errors="replace")), top)  # type: ignore[no-untyped-call]
    except ValueError as error:
        raise UserError(str(error)) from error
    if dump["unknown"]:
        numbers = (line.number for line, stripped in nonblank(text) if stripped.startswith(dump["unknown"][0]))
        raise refusals.not_understood(text, next(numbers, 1), command)
    if not dump["flows"] and not dump["complete"]:
        raise refusals.incomplete(text, command)
    return {**dump, "source": None}


def parse_hosts(value: object) -> list[tools.Host]:
    """Parse the output of `mm-ctl --list-hosts`."""
    command = "`mm-ctl --list-hosts`"
    text = restore(value).text
    hosts = refusals.whole(text, tools.parse_mm_ctl(text), command)
    refusals.require_one_output(text, r"Host: id=\S+")
    if not hosts:  # every command of mm-ctl ends with "Command succeeded"
        raise refusals.incomplete(text, command)
    return hosts


def parse_bgp_summary(value: object) -> vtysh.Summary:
    """Parse the BGP summary of one router."""
    command = "`show ip bgp summary`"
    text = restore(value).text
    router = refusals.whole(text, vtysh.parse_summary(text), command)
    for identity in _ROUTER_ID.finditer(text):  # each address family repeats it
        if identity[1] != router["router_id"]:
            raise refusals.second_output(text, identity.start())
    if not router["peers"] and not vtysh.NO_NEIGHBOUR.search(text):
        raise refusals.incomplete(text, command)
    return router


def parse_bgp_table(value: object) -> Routes:
    """Parse a BGP table, or the routes that are advertised to a neighbour."""
    command = "`show ip bgp`"
    text = restore(value).text
    parsed = vtysh_rib.parse_vtysh_rib_summary(text)
    if parsed.unparsed:
        parsed = _realigned_bgp_table(text) or parsed
    routes = refusals.whole(text, parsed, command)
    refusals.require_one_output(text, r"BGP table version|Network +Next Hop")
    if not routes["table"] and vtysh_rib.parse(text).data["displayed_networks"] != 0:
        raise refusals.incomplete(text, command)
    return routes


def _realigned_bgp_table(text: str) -> Parsed[Routes] | None:
    """Parse a table whose numbers stand to the left of their headings, as in MidoNet's guide. Return None if it is ambiguous."""
    attempts = (
        vtysh_rib.parse_vtysh_rib_summary(_NUMBER_HEADINGS.sub(lambda gap: gap[0][shift:], text))  # noqa: B023  # called at once
        for shift in range(1, _NUMBER_COLUMN_WIDTH)
    )
    # Every path has a weight, so an attempt without one has put it into another column.
    fitting = [parsed for parsed in attempts if parsed.state == OK and all(path["weight"] is not None for path in parsed.data["table"])]
    return fitting[0] if fitting and all(parsed == fitting[0] for parsed in fitting) else None


def parse_zookeeper(value: object) -> dict[str, Any]:
    """Parse the reply to ruok, isro, srvr, stat, mntr, cons or conf, whichever it is."""
    command = "ZooKeeper's ruok, isro, srvr, stat, mntr, cons or conf"
    # A terminal turns the tabs of mntr into spaces.
    text = _MNTR_NAME.sub("\\1\t", restore(value).text)
    refusals.require_one_output(text, r"Zookeeper version|Mode:|zk_version|zk_server_state|clientPort=")
    ruok = four_letter_words.parse_ruok(text)
    if ruok.data == "not_allowed":
        raise refusals.error_instead(text, command)
    statuses = [parse(text) for parse in (four_letter_words.parse_srvr, four_letter_words.parse_mntr, four_letter_words.parse_isro)]
    connections = four_letter_words.parse_zookeeper_cons(text)
    limits = four_letter_words.parse_conf(text)
    attempts: list[Parsed[Any]] = [*statuses, ruok, connections]
    is_conf = limits.data is not None and limits.data["min_session_timeout_ms"] is not None  # any file of settings can be parsed
    if is_conf:
        attempts.append(limits)
    refusals.whole(text, max(attempts, key=_how_well_understood), command)
    replies = [status.data for status in statuses if status.state == OK]
    status = zookeeper.merge_replies(replies)
    return {
        **status,
        "serving": zookeeper.is_serving(status["mode"], replies, {}),
        "ruok": ruok.data,
        "clients": zookeeper.clients_of(connections.data) if connections.state == OK else None,
        "limits": limits.data if is_conf else None,
    }


def _how_well_understood(parsed: Parsed[Any]) -> tuple[bool, float]:
    """Rank an attempt by whether it has succeeded, and then by how far it got."""
    return parsed.state == OK, parsed.unparsed[0].line if parsed.unparsed else float("inf")


def parse_nodetool_status(value: object) -> list[nodetool.RingMember]:
    """Parse the output of `nodetool status`."""
    text = restore(value).text
    ring = refusals.whole(text, nodetool.parse_nodetool_status(text), "`nodetool status`")
    refusals.require_one_output(text, r"Datacenter: .*")
    return ring
