# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render a Jinja template as one self-contained HTML page, in which all values are escaped."""

from __future__ import annotations

import base64
import hashlib
import json
from collections.abc import Sequence
from functools import cache, partial
from pathlib import Path
from typing import Any
from urllib.parse import quote as url_quote

import jinja2

from ..diagnosis import verdict
from ..diagnosis.check_descriptions import label, perhaps_from, why
from ..diagnosis.check_details import CheckDetails
from ..diagnosis.entries import age_of, certainty_of, context_lines, impact_of, is_excluded
from ..diagnosis.impact import hosts_at_fault
from ..model import STATUSES
from ..record.names import safe_name
from ..texts import count
from ..texts.plain import hosts, moment, plain, value_text, with_commands, with_short_ids
from ..texts.terms import COLLECTION_STATE_NAMES, FUNCTION_NAMES, FUNCTION_STATE_NAMES, STATUS_NAMES
from . import pictures
from .project_drawing import KIND_NAMES

TEMPLATES = Path(__file__).parent / "templates"
MAX_LIST_LENGTH = 100  # lines per list


def render(template: Path, details: CheckDetails, scripts: Sequence[str] = (), /, **values: Any) -> str:
    """Render a template as a self-contained document, with its scripts and styles inlined.

    Args:
        details: The checks' labels and other report settings, for the template's filters.
        scripts: The files beside the template that the page needs besides report.js.
        **values: The template's variables.
    """
    script = "\n".join(file.read_text("utf-8") for file in (TEMPLATES / "report.js", *map(template.with_name, scripts)))
    style = (TEMPLATES / "report.css").read_text("utf-8")
    environment = _environment(template.parent, json.dumps(details.custom_sections))
    return environment.get_template(template.name).render(
        **values, script=script, style=style, script_hash=_hash(script), style_hash=_hash(style)
    )


@cache
def _environment(folder: Path, own_checks: str) -> jinja2.Environment:
    """Create the Jinja environment for the HTML pages, cached so that templates are compiled only once.

    Args:
        folder: Where a page's own templates are, besides the shared ones.
        own_checks: The details of custom checks (CheckDetails.custom_sections), which some filters need. JSON makes them hashable.
    """
    details = CheckDetails(json.loads(own_checks))
    loader = jinja2.FileSystemLoader([folder, TEMPLATES])
    environment = jinja2.Environment(loader=loader, autoescape=True, undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True)
    environment.optimized = False  # optimising takes longer than it saves on one page
    environment.filters.update(plain=plain, why=why, words=value_text, moment=moment, url=_url)
    environment.filters.update(perhaps_from=partial(perhaps_from, details=details), label=partial(label, details=details))
    environment.filters.update(anchor=anchor, files=host_files_url, with_commands=with_commands, at_fault=hosts_at_fault)
    environment.filters.update(age_of=age_of, context_lines=context_lines, impact_of=impact_of, with_short_ids=with_short_ids)
    environment.filters.update(certainty_of=certainty_of)
    environment.filters.update(number=lambda value: f"{value:,}", hosts=lambda names, most=12: hosts(names, most))
    environment.tests.update(excluded=is_excluded)
    environment.globals.update(count=count, most=MAX_LIST_LENGTH, statuses=STATUSES)
    environment.globals.update(host_states=pictures.HOST_STATES, tunnel_states=pictures.TUNNEL_STATES, verdict=verdict)
    environment.globals.update(status_names=STATUS_NAMES, collection_state_names=COLLECTION_STATE_NAMES, kind_names=KIND_NAMES)
    environment.globals.update(function_names=FUNCTION_NAMES, function_state_names=FUNCTION_STATE_NAMES)
    return environment


def _url(path: str) -> str:
    """Return the relative URL of a file in the record."""
    return "./" + url_quote(path, errors="surrogatepass")


def host_files_url(host: str) -> str:
    """Return the relative URL of a host's directory in the record, or of hosts/ if the name is empty."""
    return _url(f"hosts/{safe_name(host)}/" if host else "hosts/")


def anchor(host: str) -> str:
    """Return the HTML ID of a host's section."""
    return "host-" + url_quote(host, safe="", errors="surrogatepass")


def _hash(text: str) -> str:
    """Return the base64 SHA-256 hash with which the content security policy allows an inline script or style."""
    return base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()
