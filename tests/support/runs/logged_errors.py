# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Records of a generated fleet whose agents have logged errors."""

from __future__ import annotations

import dataclasses
import re
import shutil
import tempfile
from collections.abc import Iterable
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction import free_text
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from simulator import generate

from tests.support import edits

# These stand for a compute host with, or without, the fleet's fault.
FAULTY_HOST, HEALTHY_HOST = "the faulty host", "a healthy host"
ONGOING = (65, 45, 25, 5)  # the ages, in seconds, of a message that is still being repeated

# A message that no table of ours knows.
UNKNOWN_ERROR = "Cannot update the table\njava.lang.RuntimeException: failed\nCaused by: java.lang.IllegalStateException: queue is closed"
# A message that is known to mean lost packets.
NO_NAT_BINDING = "Exception while processing packet\norg.midonet.midolman.state.NatLeaser$NoNatBindingException$: null"

_GENERATED = tempfile.TemporaryDirectory(prefix="logged-errors-")


@dataclasses.dataclass(frozen=True)
class Logged:
    """An error that a host's agent has logged, once for each age."""

    host: str
    text: str
    ages_s: Iterable[int] = ONGOING
    file: str = "midolman.log"

    def appended_to(self, log: str) -> str:
        """Return the output of the command agent.log, which begins with the host's time, with this error added."""
        now = datetime.fromisoformat(" ".join(log.split()[1:3]))
        times = [now - timedelta(seconds=age_s) for age_s in self.ages_s]
        lines = "".join(f"{time:%Y.%m.%d %H:%M:%S}.000 ERROR [main] agent -  {self.text}\n" for time in times)
        return f"{log}### /var/log/midolman/{self.file}\n{free_text.redact_log(lines)}"


def record_with_errors(directory: Path, *errors: Logged, fault: str = "", release: str = "") -> Record:
    """Write a record of 14 hosts with these errors, and optionally with a fault of testbed/faults or another release of MidoNet."""
    original, host_names = _generated(fault)
    record = Record.open(shutil.copytree(original, directory / "record"))
    for error in errors:
        edits.rewritten(host_names.get(error.host, error.host), "agent.log", error.appended_to)(record)

    def with_release(packages: Output) -> Output:
        return dataclasses.replace(packages, stdout=re.sub(r"5\.\d\.\d", release, packages.stdout))

    for host in record.hosts() if release else ():
        edits.change_outputs(record, host, "agent.packages", with_release)
    return Record.open(record.path)


@cache
def _generated(fault: str) -> tuple[Path, dict[str, str]]:
    """Return the path of the unedited record, and the names of FAULTY_HOST and HEALTHY_HOST."""
    fleet_state, expected = generate.fleet(14, "v5", 1, (fault,) if fault else ())
    faulty = next((root.partition("@")[2] for root in expected.roots), "")
    healthy = next(host.name for host in fleet_state.fleet.hosts.values() if "compute" in host.groups and host.name != faulty)
    path = Path(_GENERATED.name) / (fault or "healthy")
    generate.write(fleet_state, path)
    return path, {FAULTY_HOST: faulty, HEALTHY_HOST: healthy}
