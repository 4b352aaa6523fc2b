# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The last step of the playbook repair."""

from __future__ import annotations

import json
import shutil
import warnings
from collections.abc import Mapping, Sequence
from functools import partial
from http import HTTPStatus
from typing import Any

from ..inventory.client import ApiError
from ..inventory.login import ask_openstack
from ..run import repair
from ..run.facts import LoadedFacts
from ..texts import t
from ..texts.plain import plain
from ..topology.explain.api_repairs import Request
from . import api_access, common, options
from .base import BaseAction
from .current_run import chosen_cloud, current_run
from .errors import UserError

_TIMEOUT_S = 60


class ActionModule(BaseAction):
    """Acts only on what this run has just read from the hosts, and then discards that."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if "repair" not in current_run().playbook.options:
            raise UserError("use the playbook midonet.diagnostics.repair")
        name, uuid = (options.read_one(option, task_vars, self.template) for option in ("midonet_repair", "midonet_object"))
        facts = LoadedFacts(common.open_record(current_run().record))
        try:
            if any(task_vars["hostvars"].raw_get(host).get("midonet_replay") for host in facts.record.hosts()):
                raise UserError(t("repair.replay"))
            fault, requests = repair.find(facts, name, uuid)
            self.note(plain(fault) or t("repair.no_fault", name=name, uuid=uuid), "repair")
            if requests:
                self._send(requests, set(facts.topology.zones))
        except ApiError as error:
            raise UserError(t("repair.refused", why=plain(error))) from None
        finally:
            shutil.rmtree(facts.record.path, ignore_errors=True)
        return {"changed": bool(requests)}

    def _send(self, requests: Sequence[Request], zones: set[str]) -> None:
        """Raises ApiError before the first change, and UserError from then on."""
        midonet = api_access.log_in()
        if zones != {zone.get("id") for zone in midonet.objects("/tunnel_zones", "TunnelZone-v1")}:
            raise ApiError(t("repair.other_cloud", url=midonet.url))
        openstack = ask_openstack(chosen_cloud(), _TIMEOUT_S, "logging in", lambda connection: connection)
        neutron = partial(_ask_neutron, openstack)
        for request, body in repair.prepare(requests, neutron):
            self.note(f"{request.method} /{request.path}", "neutron" if request.is_for_neutron else "midonet")
            if body and self._task.diff:
                self.say(json.dumps(body, indent=2, sort_keys=True))
            if self._task.check_mode:
                continue
            try:
                repair.send(request, body, midonet, neutron)
            except ApiError as error:
                raise UserError(t("repair.stopped", why=plain(error))) from None
        self.note(t("repair.checked" if self._task.check_mode else "repair.done", n=len(requests)), "repair")


def _ask_neutron(openstack: Any, method: str, path: str, body: object) -> Any:
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # openstacksdk's would reach the screen
            response = openstack.network.request(f"/{path}", method, json=body, raise_exc=False)
        if response.status_code == HTTPStatus.OK:
            return response.json()
    except Exception as error:  # its text may quote a token
        raise ApiError(f"Neutron did not answer ({type(error).__name__})") from None
    if response.status_code != HTTPStatus.NOT_FOUND:
        raise ApiError(f"Neutron answered {response.status_code} for {path}")
    return None
