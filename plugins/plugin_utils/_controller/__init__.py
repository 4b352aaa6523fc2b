# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Code that runs only on the Ansible controller.

This package is private to the collection, and may change without notice.

Start reading at playbooks/order.py, which lists the stages of each playbook, and at analysis/analysis.py, which leads from a record to
its verdict. docs/internals/architecture.md shows all packages.
"""

from __future__ import annotations

from pathlib import Path

NAME = "midonet.diagnostics"
RUN_FAILED = 4  # the exit code

# The directory of the collection.
COLLECTION = Path(__file__).resolve().parents[3]
