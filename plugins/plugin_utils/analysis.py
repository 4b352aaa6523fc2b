# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open a record from Python, and get its facts, findings, diagnosis and topology (docs/reference/outputs.md#python).

This is the collection's only public Python module. Everything in _controller may change without notice.
"""

from __future__ import annotations

from ._controller.analysis.analysis import Analysis
from ._controller.model import Finding
from ._controller.record.diagnosis import Diagnosis
from ._controller.record.record import RecordError
from ._controller.schema import FileError

__all__ = ["Analysis", "Diagnosis", "FileError", "Finding", "RecordError"]
