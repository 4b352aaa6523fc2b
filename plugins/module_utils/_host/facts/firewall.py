# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The firewall: iptables and nftables rules."""

from __future__ import annotations

import re
from typing import Any, Dict, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import firewall_cmd, iptables_list, iptables_save, nft
from ..parsers._packet_filter import Chain, Rule
from ..parsers._sections import Section, placed, sections
from . import _log
from ._context import Evidence, Missing, first_line


class Nftables(TypedDict):
    """IPv4 nftables rules, except those already listed by iptables; null if unknown."""

    chains: Annotated[list[Chain], "Chains. A packet must pass every chain of its hook."]
    rules: Annotated[list[Rule], "Rules. Verdict maps are expanded to one rule per entry."]


class Firewall(TypedDict):
    """The firewall: iptables and nftables rules."""

    loaded: Annotated[bool, "Legacy iptables tables are loaded. There may be nftables rules either way."]
    chains: Annotated[list[Chain], "iptables chains."]
    rules: Annotated[list[Rule], "iptables rules."]
    firewalld: Annotated[
        firewall_cmd.Firewalld | None,
        "The firewalld configuration; null if it is not installed or was not queried.",
    ]
    nftables: Nftables | None


ITEMS: Tuple[str, ...] = ("underlay.firewall", "underlay.firewalld")
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.firewall"
_FIREWALLD = "underlay.firewalld"
_TABLES = ("raw", "mangle", "nat", "filter", "security")
_BY_NFT = "(nf_tables)"
# Output of `iptables -L`, the fallback for iptables-save.
_LISTED = re.compile(r"^Chain \S{1,64} \(", re.MULTILINE)
_NOT_LOADED = "# nf_tables is not loaded"


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    parts = {part.name: part for part in sections(evidence.text(_ITEM, accept=None if _has_parts(evidence) else (0,)))}
    listed = parts.get("", Section("", 1, ""))
    parse = iptables_list.parse if _LISTED.search(listed.text) else iptables_save.parse
    found = evidence.take(_ITEM, placed(parse(listed.text), listed), empty_is_known=False)
    if found["hidden"] and not found["chains"] and not found["rules"]:
        raise Missing(f"{_ITEM}: {found['hidden']}")
    if found["hidden"]:
        evidence.note_missing(f"{_ITEM}: {found['hidden']}")
    return {
        "loaded": found["loaded"],
        "chains": found["chains"],
        "rules": found["rules"],
        "nftables": _nftables(evidence, parts.get("nft"), _BY_NFT in listed.text),
        "firewalld": _firewalld(evidence),
    }


def _firewalld(evidence: Evidence) -> Optional[Dict[str, Any]]:
    """firewalld's configuration. None, without a gap, if it was not collected or is not installed."""
    if not _log.asked(evidence, _FIREWALLD):
        return None
    # It exits with 252 if the daemon is stopped, and may print that on either stream.
    output = evidence.output(_FIREWALLD)
    said = first_line((output.stdout or "") + (output.stderr or "")) if output is not None else ""
    if "not running" in said:
        return {"running": False, "zones": []}
    found = evidence.read_optional(_FIREWALLD, firewall_cmd.parse) if said else None
    return None if found is None else {"running": found["running"], "zones": [zone for zone in map(dict, found["zones"]) if _is_used(zone)]}


def _is_used(zone: Dict[str, Any]) -> bool:
    """Whether the zone receives traffic. Most predefined zones don't."""
    return bool(zone["active"] or zone["interfaces"] or zone["sources"])


def _has_parts(evidence: Evidence) -> bool:
    """Whether the output includes the second section, in which case the exit code is nft's."""
    output = evidence.output(_ITEM)
    return output is not None and "### nft" in (output.stdout or "")


def _nftables(evidence: Evidence, part: Optional[Section], told: bool) -> Optional[Dict[str, Any]]:
    """The IPv4 nftables rules; None if they could not be listed.

    told   iptables has already listed its tables, in a more readable form
    """
    if part is None or not part.text.strip():
        return None
    if _NOT_LOADED in part.text:
        return {"chains": [], "rules": []}
    found = evidence.try_take(_ITEM, placed(nft.parse(part.text), part))
    if found is None:
        return None

    def wanted(chain: str) -> bool:
        family, table, _name = chain.split(" ", 2)
        return family in ("ip", "inet", "netdev") and not (told and family == "ip" and table in _TABLES)

    return {
        "chains": [chain for chain in found["chains"] if wanted(chain["name"])],
        "rules": [rule for rule in found["rules"] if wanted(rule["chain"])],
    }
