# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stand-in for openstacksdk's client of Neutron, on which the collector's own neutron_lists.py runs."""

from __future__ import annotations

import runpy
import sys
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock
from urllib.parse import parse_qs, urlsplit

Listings = Mapping[str, Mapping[str, list[dict[str, Any]]]]  # such as {"/v2.0/ports": {"ports": [...]}}

_PROGRAM = Path(__file__).resolve().parents[2] / "roles/topology/files/neutron_lists.py"


class NeutronStandIn:
    """Filters and selects fields as Neutron 13 does, which lists a group's rules only for the field `rules`."""

    def __init__(self, listings: Listings) -> None:
        self._listings = listings

    def get(self, url: str, raise_exc: bool) -> SimpleNamespace:
        """Return the response to a request for a collection, or for one of its objects."""
        parts = urlsplit(url)
        filters = parse_qs(parts.query)
        fields = filters.pop("fields", None)
        kind, _slash, identity = parts.path.strip("/").partition("/")
        if f"/v2.0/{kind}" not in self._listings:  # not recorded
            return SimpleNamespace(status_code=404)
        [(name, objects)] = self._listings[f"/v2.0/{kind}"].items()
        if identity:
            body: Any = {name[:-1]: next(_selected(listed, fields) for listed in objects if listed["id"] == identity)}
            return SimpleNamespace(status_code=200, json=lambda: body)
        for field, values in filters.items():
            wanted = set(values)
            objects = [listed for listed in objects if not wanted.isdisjoint(_values_of(listed, field))]
        if name == "security_groups" and fields and "rules" not in fields:
            objects = [{**group, "security_group_rules": []} for group in objects]
        body = {name: [_selected(listed, fields) for listed in objects]}
        return SimpleNamespace(status_code=200, json=lambda: body)


def _values_of(listed: Mapping[str, Any], field: str) -> list[str]:
    if field == "fixed_ips":
        return [f"ip_address={fixed['ip_address']}" for fixed in listed[field]]
    return [str(listed.get(field))]


def _selected(listed: Mapping[str, Any], fields: list[str] | None) -> dict[str, Any]:
    return {field: value for field, value in listed.items() if not fields or field in fields}


def neutron_lists(listings: Listings, names: Sequence[str] = ()) -> str:
    """Return the output of neutron_lists.py for these listings, and for the endpoints of a query if there are any."""
    text, _error = _program()["listing"](SimpleNamespace(network=NeutronStandIn(listings)), names)
    return str(text)


@cache
def _program() -> dict[str, Any]:
    with mock.patch.dict(sys.modules, openstack=mock.Mock(), keystoneauth1=mock.Mock()):
        return runpy.run_path(str(_PROGRAM))
