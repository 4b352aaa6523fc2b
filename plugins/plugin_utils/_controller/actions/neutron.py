# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask Neutron for its lists before the topology is read, and keep them for the host that reads it.

The controller asks, with the inventory's login. If it cannot, the API host runs the same program with credentials of its own.
"""

from __future__ import annotations

import hashlib
import json
import runpy
import time
import warnings
from dataclasses import asdict
from typing import Any

from ....module_utils._host.collector.command import Command, Output
from ..inventory.client import ApiError
from ..inventory.login import has_openstack_settings, query_openstack
from ..record.record import Record
from ..run import layers
from ..run.topology_readers import NEUTRON_COMMAND
from ..texts import t
from ..topology.sources.neutron import error_of
from .current_run import chosen_cloud, private_file


class NeutronListCache:
    """Neutron's lists until a topology has been read. They are in a file, because each attempt may run in a process of its own."""

    def __init__(self, record: Record) -> None:
        self._file = private_file(f"neutron-{hashlib.sha256(bytes(record.path)).hexdigest()}.json")

    def keep(self, output: Output) -> None:
        """Store the redacted lists, or why there are none."""
        self._file.write_text(json.dumps(asdict(output)), encoding="utf-8")

    def has_succeeded(self) -> bool:
        """Whether there are lists to compare a topology with."""
        return self._file.exists() and has_lists(self._read())

    def take(self) -> Output | None:
        """The lists, or why there are none. None if they were not made, or have been taken."""
        if not self._file.exists():
            return None
        output = self._read()
        self._file.unlink()
        return output

    def _read(self) -> Output:
        return Output(**json.loads(self._file.read_text(encoding="utf-8")))


def failure_of_both(of_controller: Output, of_host: Output) -> Output:
    """An output without lists that gives both reasons."""
    reasons = dict.fromkeys(filter(None, map(error_of, (of_controller, of_host))))
    return _failure("; ".join(reasons))


def list_on_controller(command: Command) -> Output:
    """What the command would print on a host, within its limits. It is not yet redacted."""
    cloud = chosen_cloud()
    if not has_openstack_settings(cloud):
        return _failure(t("lookup.no_neutron_credentials"))
    began_s = time.monotonic()
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # openstacksdk's would reach the screen
            text = query_openstack(cloud, command.timeout_s, "listing Neutron's objects", _run_program)
    except ApiError as error:
        return _failure(str(error))
    if len(text) > command.cap_bytes:
        return Output(command.id, exit_code=0, truncated=True)
    return Output(command.id, exit_code=0, stdout=text, duration_ms=round(1000 * (time.monotonic() - began_s)))


def _run_program(connection: Any) -> str:
    program = runpy.run_path(str(layers.role_file("topology", "files", "neutron_lists.py")))
    try:
        return str(program["listing"](connection))
    except program["NotListed"] as error:
        raise ApiError(str(error)) from None


def has_lists(output: Output) -> bool:
    """Whether a listing has succeeded."""
    return output.state == "ok" and bool(output.stdout) and not output.truncated


def _failure(reason: str) -> Output:
    """An output without lists, in the form that the command uses on a host: exit code 0, and the reason on standard error."""
    return Output(NEUTRON_COMMAND, exit_code=0, stderr=f"{reason}\n")
