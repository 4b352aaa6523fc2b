# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The root of MidoNet's REST API (Application-v5 and earlier): its version and resources.

{"uri": "http://127.0.0.1:8181/midonet-api/", "version": "v5.2", "hosts": "http://127.0.0.1:8181/midonet-api/hosts", …,
 "portTemplate": "http://127.0.0.1:8181/midonet-api/ports/{id}"}
"""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from ..parsing.json_text import get_str
from ..parsing.parsed import Parsed
from . import rest_fields


class Application(TypedDict):
    """The API's root document."""

    version: Annotated[str | None, "Version."]
    uri: Annotated[str | None, "The base URL of the API."]
    resources: Annotated[list[str], "The collections it offers."]
    templates: Annotated[list[str], "The objects it has URL templates for."]


def parse(text: str) -> Parsed[Application]:
    """One object."""
    return rest_fields.read_one(text, _application, Application(version=None, uri=None, resources=[], templates=[]))


def _application(record: rest_fields.Record) -> Application | None:
    links = sorted(name for name, value in record.items() if isinstance(value, str) and name not in ("uri", "version"))
    if not links and "uri" not in record:
        return None
    return Application(
        version=get_str(record, "version"),
        uri=get_str(record, "uri"),
        resources=[name for name in links if not name.endswith("Template")],
        templates=[name[: -len("Template")] for name in links if name.endswith("Template")],
    )
