# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask Neutron for its lists before the topology is read, and again after it. What differs between the two was changing.

The controller asks, with the inventory's login. If it cannot, the API host runs the same program with credentials of its own.
"""

from __future__ import annotations

import hashlib
import json
import math
import runpy
import time
import warnings
from collections.abc import Callable
from dataclasses import asdict, dataclass, replace
from typing import Any

from ....module_utils._host.collector.command import Command, Output
from ..inventory.client import ApiError
from ..inventory.login import ask_openstack, has_openstack_settings
from ..record.record import Record
from ..texts import t
from ..topology.sources.neutron import changed_between, error_of
from . import layers
from .current_run import chosen_cloud, private_file
from .readers import NEUTRON_COMMAND

Ask = Callable[[], Output]  # the result is redacted


@dataclass(frozen=True)
class _First:
    output: Output
    api_host: str  # that listed; empty if the controller did, or nobody could
    began_s: float


class Listings:
    """Both listings, as one attempt to read the topology sees them. Each attempt may run in a process of its own.

    on_host  None unless the host of this attempt is an API host
    """

    def __init__(self, record: Record, host: str, on_controller: Ask, on_host: Ask | None) -> None:
        self._file = private_file(f"neutron-{hashlib.sha256(bytes(record.path)).hexdigest()}.json")
        self._host = host
        self._on_controller = on_controller
        self._on_host = on_host

    def begin(self) -> None:
        """Make the first listing."""
        self._file.write_text(json.dumps(asdict(self._list_anywhere())), encoding="utf-8")

    def has_begun(self) -> bool:
        """Whether there is a first listing to compare a topology with."""
        first = self._first()
        return first is not None and has_lists(first.output)

    def finish(self) -> Output | None:
        """The second listing with what has changed, or why there is none. None if that is done, or is another host's task."""
        first = self._first()
        if first is None or first.api_host not in ("", self._host):
            return None
        self._file.unlink()
        if not has_lists(first.output):
            return first.output
        window_s = math.ceil(time.time() - first.began_s)
        second = self._on_host() if first.api_host and self._on_host else self._on_controller()
        if not has_lists(second):
            return _failure(error_of(second))
        changing = "".join(f"{uuid}\n" for uuid in changed_between(first.output.stdout, second.stdout))
        text = f"{second.stdout}### seconds\n{window_s}\n### changing\n{changing}"
        return replace(second, stdout=text, duration_ms=first.output.duration_ms + second.duration_ms)

    def _list_anywhere(self) -> _First:
        began_s = time.time()
        of_controller = self._on_controller()
        if has_lists(of_controller) or self._on_host is None:
            return _First(of_controller, "", began_s)
        began_s = time.time()
        of_host = self._on_host()
        if has_lists(of_host):
            return _First(of_host, self._host, began_s)
        reasons = dict.fromkeys(filter(None, map(error_of, (of_controller, of_host))))
        return _First(_failure("; ".join(reasons)), "", began_s)

    def _first(self) -> _First | None:
        if not self._file.exists():
            return None
        saved = json.loads(self._file.read_text(encoding="utf-8"))
        return _First(Output(**saved["output"]), saved["api_host"], saved["began_s"])


def list_on_controller(command: Command) -> Output:
    """What the command would print on a host, within its limits. It is not yet redacted."""
    cloud = chosen_cloud()
    if not has_openstack_settings(cloud):
        return _failure(t("lookup.no_neutron_credentials"))
    began_s = time.monotonic()
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # openstacksdk's would reach the screen
            text = ask_openstack(cloud, command.timeout_s, "listing Neutron's objects", _run_program)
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
    """As the command reports one."""
    return Output(NEUTRON_COMMAND, exit_code=0, stderr=f"{reason}\n")
