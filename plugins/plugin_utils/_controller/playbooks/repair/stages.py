# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Carry out a repair, as the last stage of the `repair` playbook."""

from __future__ import annotations

import json
import re
import shutil
import warnings
from collections.abc import Sequence
from functools import partial
from http import HTTPStatus
from typing import Any

from ...inventory.client import ApiError
from ...inventory.login import query_openstack, why_failed
from ...run.errors import UserError
from ...run.state import RunState
from ...texts import sentence
from ...texts.plain import plain
from ...topology import progress
from ...topology.explain.api_repairs import Request
from . import api_requests as repairs

_TIMEOUT_S = 60
_NO_SUCH_OBJECT = re.compile(r'"type": *"(?!HTTP)\w+NotFound"')  # such as PortNotFound


def repair(run: RunState) -> None:
    """Find the fault again in the data that this run has just collected, send the requests that fix it, and delete the record.

    Raises:
        UserError: The run is a replay, the repair cannot be shown to be safe, or a request fails.
    """
    name, uuid = str(run.options.repair), str(run.options.object)
    facts = run.analysis.facts
    try:
        if run.invocation.is_replay:
            raise UserError("a repair needs the real hosts, and midonet_replay is set")
        fault, requests = repairs.find(facts, name, uuid)
        run.note(plain(fault) or f'Nothing was changed: no fault needs the repair "{name}" of {uuid}.', "repair")
        if requests:
            _send(run, requests, set(facts.topology.zones))
    except ApiError as error:
        raise UserError(f"nothing was changed: {plain(error)}") from None
    finally:
        shutil.rmtree(run.record.path, ignore_errors=True)
    run.outcome.changed = bool(requests)
    run.outcome.fails = False


def _send(run: RunState, requests: Sequence[Request], zones: set[str]) -> None:
    """Log in to MidoNet's API and Neutron, and print and send the requests of a repair. In check mode, only print them.

    Args:
        zones: The IDs of the tunnel zones in the snapshot. If the API has different ones, it belongs to another cloud.

    Raises:
        ApiError: The repair failed before any change was made.
        UserError: Sending a request failed, so the repair may be half done.
    """
    midonet = run.invocation.log_in()
    if zones != {zone.get("id") for zone in midonet.objects("/tunnel_zones", "TunnelZone-v1")}:
        raise ApiError(f"{midonet.url} has other tunnel zones than the inventory's cloud: check MIDO_API_URL")
    openstack = query_openstack(run.invocation.cloud, _TIMEOUT_S, "logging in", lambda connection: connection)
    neutron = partial(_call_neutron, openstack)
    for request, body in repairs.prepare(requests, neutron):
        run.note(f"{request.method} /{request.path}", "neutron" if request.is_for_neutron else "midonet")
        if body and run.invocation.is_diff_mode:
            run.say(json.dumps(body, indent=2, sort_keys=True))
        if run.invocation.is_check_mode:
            continue
        try:
            repairs.send(request, body, midonet, neutron)
        except ApiError as error:
            raise UserError(
                f"the repair stopped at the last request shown: {plain(error)}. Run troubleshoot for what is left to do"
            ) from None
    text = (
        sentence(t"Nothing was changed. Without --check, it sends {len(requests):request}.")
        if run.invocation.is_check_mode
        else sentence(t"Sent {len(requests):request}. Run the diagnosis again to confirm the fix.")
    )
    run.note(text, "repair")


def _call_neutron(openstack: Any, method: str, path: str, body: object) -> Any:
    """Send a request to Neutron through an openstacksdk connection, and return the decoded response, or None if it has no such object.

    Raises ApiError if Neutron does not respond, or returns any other error. That includes a 404 from a proxy or for an unknown path.
    """
    progress.expect_wait(_TIMEOUT_S)
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # keep openstacksdk's warnings off the screen
            response = openstack.network.request(f"/{path}", method, json=body, raise_exc=False)
        if response.status_code == HTTPStatus.OK:
            return response.json()
    except Exception as error:  # its text may quote a token
        raise ApiError(f"the request to Neutron failed: {why_failed(error)}") from None
    if response.status_code != HTTPStatus.NOT_FOUND or not _NO_SUCH_OBJECT.search(response.text):
        raise ApiError(f"Neutron returned {response.status_code} for {path}")
    return None
