# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render comparison.html."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...diagnosis.check_details import CheckDetails
from ...report.pages import render
from .change_tables import change_tables, count_by_status, shown_and_omitted, unsimulated_lines

_TEMPLATE = Path(__file__).with_name("page.html.j2")


def comparison_html(comparison: Mapping[str, Any]) -> str:
    """Render the content of comparison.json as a complete HTML document."""
    tables = change_tables(comparison["connections"]["changes"])
    values: dict[str, Any] = {"tables": tables, "change_counts": count_by_status(tables), "shown_and_omitted": shown_and_omitted}
    values["unsimulated"] = unsimulated_lines(comparison["connections"])
    return render(_TEMPLATE, CheckDetails.of(comparison), d=comparison, **values)
