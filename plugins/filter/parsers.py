# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters that parse the output of MidoNet's tools and servers. Each is documented in the YAML file of its name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._controller.actions.requirements import missing_requirements

if not missing_requirements():
    from ..plugin_utils._controller.filters import parsers
    from ..plugin_utils._controller.run.errors import UserError

NAMES = ("parse_bgp_summary", "parse_bgp_table", "parse_datapath", "parse_flows", "parse_hosts", "parse_nodetool_status", "parse_zookeeper")


class FilterModule:
    """The filters of this collection."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {name: _filter(name) for name in NAMES}


def _filter(name: str) -> Callable[..., Any]:
    def parse(text: object, *arguments: Any, **options: Any) -> Any:
        if missing_requirements():
            raise AnsibleFilterError(missing_requirements())
        try:
            return getattr(parsers, name)(text, *arguments, **options)
        except UserError as error:
            raise AnsibleFilterError(str(error)) from None

    return parse
