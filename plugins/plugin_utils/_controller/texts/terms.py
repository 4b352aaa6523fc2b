# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The display names of the states and functions that several screens and reports show."""

from __future__ import annotations

STATUS_NAMES = {
    "error": "error",
    "fail": "failed",
    "warn": "warning",
    "unknown": "not checked",
    "info": "note",
    "skipped": "not applicable",
    "pass": "passed",
}
FUNCTION_NAMES = {
    "tunnels": "tunnels",
    "connections": "new connections",
    "outside": "external connectivity",
    "dhcp": "DHCP",
    "metadata": "metadata",
    "changes": "creating ports",
    "balancers": "load balancers",
    "vpns": "VPNs",
    "vteps": "hardware VTEPs",
    "peering": "router peering",
    "insertion": "service insertion",
    "fip64": "FIP64",
}
# Checks have the same words for the same states. A function's detail says whether evidence is missing or the run has left it out.
FUNCTION_STATE_NAMES = {
    "seen_working": "working",
    "not_tested": "not tested",
    "degraded": "degraded",
    "broken": "broken",
    "unknown": "not checked",
    "not_offered": "not applicable",
    "left_out": "not checked",
}
COLLECTION_STATE_NAMES = {
    "complete": "complete output",
    "partial": "partial output",
    "not_reached": "not reached",
    "failed": "no usable output",
    "excluded": "skipped",
}
# These follow a number of hosts or of checks.
COVERAGE_NAMES = {
    "complete": "complete",
    "partial": "partial",
    "not_reached": "not reached",
    "failed": "gave no usable output",
    "excluded": "skipped",
    "evaluated": "evaluated",
    "partly_evaluated": "partly evaluated",
    "not_done": "not checked",
    "not_applicable": "not applicable",
}
