# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Number secrets consistently: ***REDACTED(7)***. Collection uses keyed hashes because it runs in many processes, but anyone with the
key could brute-force those.
"""

from __future__ import annotations

import contextlib
import re

from ....module_utils._host.redaction.pseudonyms import MARK
from .record import Record, RecordError, is_host_output_file

_NUMBERED = re.compile(rf"{re.escape(MARK)}\((?:len=[0-9]+,sha8=)?([0-9a-f]+)\)\*\*\*")


class SecretNumbers:
    """The numbers of the secrets in one record."""

    def __init__(self) -> None:
        self._known: dict[tuple[str, str], int] = {}

    def renumber(self, text: str, source: str = "") -> str:
        """Replace hashes with numbers. `source` identifies the original record, because numbers are only valid within one."""

        def number(match: re.Match[str]) -> str:
            is_hash = "sha8=" in match[0]
            valid_in = "" if is_hash else source
            assigned = self._known.setdefault((match[1], valid_in), len(self._known) + 1)
            return f"{MARK}({assigned})***"

        return _NUMBERED.sub(number, text) if MARK in text else text


def number_secrets(record: Record) -> None:
    """Number the secrets in a record's evidence, once. Slices are left for merge, which compares them. Skips unwritable files."""
    if not record.run.playbook.diagnoses or record.run.secrets == "numbered":
        return
    numbers = SecretNumbers()
    with contextlib.suppress(RecordError), record.files.holding("hosts"):
        for host in record.hosts():
            _number_in_directory(record, record.directory(host), numbers)
        record.update_manifest({"secrets": "numbered"})


def _number_in_directory(record: Record, directory: str, numbers: SecretNumbers) -> None:
    with record.files.holding("hosts", directory):
        for file in filter(is_host_output_file, record.files.names("hosts", directory)):
            path = f"hosts/{directory}/{file}"
            text = record.read_text(path)
            numbered = numbers.renumber(text)
            if numbered != text:
                record.write_text(path, numbered)
