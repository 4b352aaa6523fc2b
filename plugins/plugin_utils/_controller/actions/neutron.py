# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List Neutron's objects before the topology is read, and hold the listing until it can be saved with the topology.

The controller queries Neutron with the inventory's credentials. If that fails, an API host runs the same program with its own.
"""

from __future__ import annotations

import hashlib
import json
import runpy
import time
import warnings
from collections.abc import Sequence
from dataclasses import asdict
from functools import partial
from typing import Any

from ....module_utils._host.collector.command import Command, Output
from ....module_utils._host.parsing.sections import sections
from ....module_utils._host.topology import neutron_list
from ..analysis import layers
from ..inventory.client import ApiError
from ..inventory.login import has_openstack_settings, query_openstack
from ..record.record import Record
from ..run.topology_readers import NEUTRON_COMMAND
from ..topology.sources.neutron import PROJECTS, error_of
from .current_run import chosen_cloud, private_file, write_private


class NeutronListCache:
    """Temporary storage for the listing of Neutron's objects until the topology has been read.

    It is a file, because each attempt to read the topology may run in a separate process.
    """

    def __init__(self, record: Record) -> None:
        self._file = private_file(f"neutron-{hashlib.sha256(bytes(record.path)).hexdigest()}.json")

    def keep(self, output: Output) -> None:
        """Store the redacted output of the Neutron listing, whether it succeeded or failed."""
        write_private(self._file, json.dumps(asdict(output)).encode())

    def listed_ids(self) -> dict[str, list[str]] | None:
        """Return the UUIDs in each stored list, or None unless a complete listing is stored. Those of all projects are left out."""
        if not self._file.exists() or not is_complete_listing(output := self._read()):
            return None
        texts = {section.name: section.text for section in sections(output.stdout) if section.name}
        if PROJECTS not in texts:
            return {name: [] for name in texts}
        return {name: [entry["id"] for entry in neutron_list.parse(text).data] for name, text in texts.items()}

    def take(self) -> Output | None:
        """Remove and return the stored output, which may be a failed listing; None if nothing is stored."""
        if not self._file.exists():
            return None
        output = self._read()
        self._file.unlink()
        return output

    def _read(self) -> Output:
        return Output(**json.loads(self._file.read_text(encoding="utf-8")))


def combine_failures(controller_output: Output, host_output: Output) -> Output:
    """Combine the failed Neutron listings of the controller and an API host into one output that gives both reasons."""
    reasons = (error_of(controller_output), error_of(host_output))
    distinct_reasons = dict.fromkeys(reason for reason in reasons if reason)
    return _failed_listing("; ".join(distinct_reasons))


def list_on_controller(command: Command, names: Sequence[str] = ()) -> Output:
    """List Neutron's objects from the controller, and return the unredacted output that `command` would give on a host.

    The command's timeout and size limit apply. If there are no credentials or the query fails, stdout is empty and stderr says why.
    If there are `names` of endpoints, only their projects are listed.
    """
    cloud = chosen_cloud()
    if not has_openstack_settings(cloud):
        return _failed_listing("the controller has no OS_* or clouds.yaml")
    began_s = time.monotonic()
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # keep openstacksdk's warnings off the screen
            text, failure = query_openstack(cloud, command.timeout_s, "listing Neutron's objects", partial(_run_listing_script, names))
    except ApiError as error:
        return _failed_listing(str(error))
    if len(text) > command.cap_bytes:
        return Output(command.id, exit_code=0, truncated=True)
    return Output(command.id, exit_code=0, stdout=text, stderr=failure, duration_ms=round(1000 * (time.monotonic() - began_s)))


def _run_listing_script(names: Sequence[str], connection: Any) -> tuple[str, str]:
    """Run the topology role's neutron_lists.py in this process with an openstacksdk connection, and return its listing.

    Raises:
        ApiError: The script could not list Neutron's objects.
    """
    program = runpy.run_path(str(layers.role_file("topology", "files", "neutron_lists.py")))
    try:
        listed: tuple[str, str] = program["listing"](connection, names)
    except program["NotListed"] as error:
        raise ApiError(str(error)) from None
    return listed


def is_complete_listing(output: Output) -> bool:
    """Return whether a command's output holds a complete listing of Neutron's objects."""
    return output.state == "ok" and bool(output.stdout) and not output.truncated


def _failed_listing(reason: str) -> Output:
    """Build the output of a failed Neutron listing as the command reports it on a host: exit code 0, and the reason on stderr."""
    return Output(NEUTRON_COMMAND, exit_code=0, stderr=f"{reason}\n")
