# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interpret gather_subset and build the result."""

from __future__ import annotations

from difflib import get_close_matches
from typing import Any, Iterable, Mapping

# The options of midonet_facts, wherever it runs. gather_facts gives all fact modules the others; `query` is for the controller only.
ARGUMENTS: dict[str, Any] = {
    "gather_subset": {"type": "list", "elements": "str", "default": ["all"]},
    "gather_timeout": {"type": "int", "default": 30},
    "fact_path": {"type": "path"},
    "filter": {"type": "list", "elements": "str", "default": []},
    "query": {"type": "str"},
}


# Subsystems that need parameters, with a reason that names the module which accepts them.
_NEED_PARAMETERS = {"probes": "no peers were given; use midonet.diagnostics.ping_info to probe them"}


def result(facts: Mapping[str, Any], wanted: Iterable[str]) -> dict[str, Any]:
    """The wanted subsystems with their "about", as midonet_facts returns them."""
    chosen: dict[str, Any] = {name: facts[name] for name in wanted}
    about = {name: facts["about"][name] for name in chosen}
    for name, reason in _NEED_PARAMETERS.items():
        if name in about and about[name]["state"] == "unknown":
            about[name] = {**about[name], "reason": reason}
    return {**chosen, "about": about}


def wanted_subsystems(gather_subset: str | Iterable[str], known: Iterable[str]) -> list[str]:
    """The subsystems that `gather_subset` names, in the order of `known`; all of them when it only leaves some out.

    "all" is all, "min" is "host", "!name" leaves one out, "!all" all but "host" and those named. Words of
    ansible.builtin.setup ("hardware", "!facter", …) mean nothing here: gather_facts gives one list to all fact modules.
    Raises ValueError, one line, for any other word.
    """
    names = list(known)
    subsets = {"all": set(names), "min": {"host"}}
    subsets.update((name, {name}) for name in names)

    included: set[str] = set()
    excluded: set[str] = set()
    for word in _words(gather_subset):
        if word.startswith("!"):
            excluded.add(_validated(word[1:], subsets))
        else:
            included.add(_validated(word, subsets))

    if "all" in excluded:
        # Applied first regardless of position: "!min,!all" selects nothing, as in setup.
        included = {"min"} if "all" in included else included | {"min"}
        excluded.remove("all")
    chosen = _expand(included or {"all"}, subsets) - _expand(excluded, subsets)
    return [name for name in names if name in chosen]


def names_subsystems(gather_subset: str | Iterable[str]) -> bool:
    """Whether subsystems are selected by name rather than by "all" or by exclusion."""
    included = [word for word in _words(gather_subset) if not word.startswith("!")]
    return bool(included) and "all" not in included


def _words(gather_subset: str | Iterable[str]) -> list[str]:
    """The option's words. It may be a list, a comma-separated string, or a list of such strings."""
    text = gather_subset if isinstance(gather_subset, str) else ",".join(map(str, gather_subset))
    return [word.strip() for word in text.split(",") if word.strip()]


def _validated(name: str, subsets: Mapping[str, set[str]]) -> str:
    if name in subsets or name in _SETUP_SUBSETS:
        return name
    similar = get_close_matches(name, subsets, n=1)
    hint = f"; did you mean {similar[0]}?" if similar else f": there are {', '.join(subsets)}"
    raise ValueError(f"gather_subset: {name} is not a subset{hint}")


def _expand(names: Iterable[str], subsets: Mapping[str, set[str]]) -> set[str]:
    """The subsystems in the named subsets."""
    return {subsystem for name in names for subsystem in subsets.get(name, ())}


# The subsets of ansible.builtin.setup.
_SETUP_SUBSETS = frozenset(
    """
    all_ipv4_addresses all_ipv6_addresses apparmor architecture caps chroot cmdline date_time default_ipv4 default_ipv6 devices
    distribution dns effective_group_ids effective_user_id env facter fibre_channel_wwn fips hardware interfaces is_chroot iscsi
    kernel local lsb machine machine_id mounts network nvme ohai os_family pkg_mgr platform processor python python_version
    real_user_id selinux service_mgr ssh_pub_keys system user user_id virtual virtualization
    """.split()
)
