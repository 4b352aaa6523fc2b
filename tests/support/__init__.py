# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The helpers that tests share. tests/README.md says which is for what."""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TESTS = ROOT / "tests"
RECORDED = TESTS / "recorded"

# The programs that roles send to hosts import each other by their bare names, so tests have to import them in the same way.
sys.path += sorted({str(program.parent) for program in ROOT.glob("roles/*/files/*.py")})
