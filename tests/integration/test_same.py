# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The programs of `make same` run outside pytest, so they must find their imports by themselves."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from same import inputs


def test_the_writer_of_inputs_unpacks_a_record_without_pytests_search_path(tmp_path: Path) -> None:
    command = [sys.executable, "-E", inputs.__file__, str(tmp_path), "^gateway-agent-killed$"]
    [record] = subprocess.check_output(command, text=True).splitlines()
    assert (Path(record) / "manifest.json").exists()
