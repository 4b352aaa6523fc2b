# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace the hashes of redacted secrets with numbers, as in ***REDACTED(7)***, so that equal secrets get equal numbers.

Collection uses keyed hashes because it runs in many processes, but anyone with the key could brute-force those hashes.
"""

from __future__ import annotations

import contextlib
import re

from ....module_utils._host.redaction.pseudonyms import PSEUDONYM_PREFIX
from .record import Record, RecordError

_REDACTION_MARK = re.compile(rf"{re.escape(PSEUDONYM_PREFIX)}\((?:len=[0-9]+,sha8=)?([0-9a-f]+)\)\*\*\*")


class SecretNumbers:
    """The numbers assigned to the distinct redacted secrets of one record, starting at 1."""

    def __init__(self) -> None:
        self._number_by_secret: dict[tuple[str, str], int] = {}

    def renumber(self, text: str, source: str = "") -> str:
        """Return the text with the hash or old number in each redaction mark replaced by the secret's new number.

        Args:
            source: Identifies the record that the text comes from. Equal hashes mean the same secret in any source, whereas equal old
                numbers do so only within one source.
        """

        def numbered_mark(match: re.Match[str]) -> str:
            """Return a redaction mark with its secret's number, assigning the next free number to a new secret."""
            hash_or_old_number = match[1]
            is_hash = "sha8=" in match[0]
            scope = "" if is_hash else source  # an old number is only unique within its source record
            assigned = self._number_by_secret.setdefault((hash_or_old_number, scope), len(self._number_by_secret) + 1)
            return f"{PSEUDONYM_PREFIX}({assigned})***"

        return _REDACTION_MARK.sub(numbered_mark, text) if PSEUDONYM_PREFIX in text else text


def number_secrets(record: Record) -> None:
    """Replace the hashes of redacted secrets in a record's evidence with numbers, unless that was already done.

    A run without a diagnosis, such as a slice, keeps its hashes, because merging compares them across records. Numbering stops silently if
    a file cannot be written.
    """
    if not record.run.playbook.diagnoses or record.run.secrets == "numbered":
        return
    numbers = SecretNumbers()
    with contextlib.suppress(RecordError), record.files.keep_open("hosts"):
        for host in record.hosts():
            _number_in_directory(record, record.directory(host), numbers)
        record.update_manifest({"secrets": "numbered"})


def _number_in_directory(record: Record, directory: str, numbers: SecretNumbers) -> None:
    """Replace secrets' hashes with numbers in one host's output files, rewriting only the files that change."""
    with record.files.keep_open("hosts", directory):
        for file in record.output_files(directory):
            path = f"hosts/{directory}/{file}"
            text = record.read_text(path)
            numbered = numbers.renumber(text)
            if numbered != text:
                record.write_text(path, numbered)
