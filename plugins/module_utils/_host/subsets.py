# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Interpret the gather_subset option of midonet_facts, and build the module's result."""

from __future__ import annotations

from difflib import get_close_matches
from typing import Any, Iterable, Mapping

# The options of midonet_facts, both on the controller and on a host. `query` only works on the controller. The others must be accepted
# because gather_facts passes them to every fact module.
ARGUMENTS: dict[str, Any] = {
    "gather_subset": {"type": "list", "elements": "str", "default": ["all"]},
    "gather_timeout": {"type": "int", "default": 30},
    "fact_path": {"type": "path"},
    "filter": {"type": "list", "elements": "str", "default": []},
    "query": {"type": "str"},
}

# The subset that only the controller can build, from NSDB. It has to be named: "all" does not include it.
BINDINGS = "bindings"

# Subsystems that need parameters, with a reason that names the module which accepts them.
_NEED_PARAMETERS = {"probes": "no peers were given; use midonet.diagnostics.ping_info to probe them"}


def result(facts: Mapping[str, Any], wanted: Iterable[str]) -> dict[str, Any]:
    """Return the result of midonet_facts: the facts of the `wanted` subsystems, and their collection status under "about".

    If a subsystem is unknown because it needs parameters, its status names the module that accepts them.
    """
    selected: dict[str, Any] = {name: facts[name] for name in wanted}
    about = {name: facts["about"][name] for name in selected}
    for name, reason in _NEED_PARAMETERS.items():
        if name in about and about[name]["state"] == "unknown":
            about[name] = {**about[name], "reason": reason, "gaps": []}
    return {**selected, "about": about}


def wanted_subsystems(gather_subset: str | Iterable[str], all_subsystems: Iterable[str]) -> list[str]:
    """Return the subsystems that `gather_subset` selects, in the order of `all_subsystems`.

    "all" selects everything but BINDINGS, and is implied if there are only exclusions. "min" selects "host". "!name" excludes a subsystem,
    and "!all" excludes everything except "host" and the subsystems that are named. Subsets of ansible.builtin.setup ("hardware",
    "!facter", …) are accepted but match nothing, because gather_facts passes the same list to every fact module.

    Raises:
        ValueError: A subset is unknown. The message is one line.
    """
    names = list(all_subsystems)
    subsets = {"all": set(names), "min": {"host"}}
    names.append(BINDINGS)
    subsets.update((name, {name}) for name in names)

    included: set[str] = set()
    excluded: set[str] = set()
    for word in _split_option(gather_subset):
        if word.startswith("!"):
            excluded.add(_validate_subset(word[1:], subsets))
        else:
            included.add(_validate_subset(word, subsets))

    if "all" in excluded:
        # "!all" leaves "min" and the named subsets, or only "min" if "all" is also listed. Other exclusions apply afterwards, whatever
        # their position: "!min,!all" selects nothing, as in setup.
        included = {"min"} if "all" in included else included | {"min"}
        excluded.remove("all")
    selected = _expand(included or {"all"}, subsets) - _expand(excluded, subsets)
    return [name for name in names if name in selected]


def names_subsystems(gather_subset: str | Iterable[str]) -> bool:
    """Return whether `gather_subset` selects subsystems by name, rather than with "all" or by exclusion."""
    included = [word for word in _split_option(gather_subset) if not word.startswith("!")]
    return bool(included) and "all" not in included


def _split_option(gather_subset: str | Iterable[str]) -> list[str]:
    """Split `gather_subset` into its entries, whether it is a list, a comma-separated string or a list of such strings."""
    text = gather_subset if isinstance(gather_subset, str) else ",".join(map(str, gather_subset))
    return [word.strip() for word in text.split(",") if word.strip()]


def _validate_subset(name: str, subsets: Mapping[str, set[str]]) -> str:
    """Return the name if it is one of `subsets` or a subset of ansible.builtin.setup, or else raise ValueError with a hint."""
    if name in subsets or name in _SETUP_SUBSETS:
        return name
    similar = get_close_matches(name, subsets, n=1)
    hint = f"; did you mean {similar[0]}?" if similar else f": there are {', '.join(subsets)}"
    raise ValueError(f"gather_subset: {name} is not a subset{hint}")


def _expand(names: Iterable[str], subsets: Mapping[str, set[str]]) -> set[str]:
    """Return the subsystems in the named subsets, ignoring names that `subsets` does not have."""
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
