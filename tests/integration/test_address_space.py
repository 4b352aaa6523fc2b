# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A limit on the address space never aborts the process that computes reachability."""

from __future__ import annotations

import os
import subprocess
import sys

from tests.support import ROOT

# Spaces stay alive together while Python's garbage collection is off, as it is during an analysis.
PROGRAM = """
import resource
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.symbolic import NotComputed, header_space

resource.setrlimit(resource.RLIMIT_AS, (3 << 30, 3 << 30))
spaces = []
try:
    while len(spaces) < 100:
        with header_space() as space:
            spaces.append(space)
            space.example(space.valid)
except NotComputed as error:
    print(len(spaces), error)
"""


def test_several_spaces_fit_into_3_gib_and_the_next_is_refused_with_the_reason() -> None:
    environment = {**os.environ, "PYTHONPATH": str(ROOT / ".build")}
    environment.pop("OXIDD_STACK_SIZE", None)
    output = subprocess.run([sys.executable, "-c", PROGRAM], env=environment, capture_output=True, text=True, check=True).stdout
    assert int(output.split()[0]) >= 4 and "ulimit -v" in output
