# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The settings and states that can produce a failure, as factors.yml lists them."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Literal

import yaml

_POSITIVE_NUMBER = re.compile(r"[1-9][0-9]{0,17}")


@dataclass(frozen=True)
class Factor:
    """An entry of factors.yml, whose head describes the fields."""

    id: str
    causes: Sequence[str]
    sources: Sequence[str]
    names: Sequence[str]
    test: str
    fix: str
    of: Literal["host", "interface", "subject"] = "host"
    sections: Sequence[str] = ("*",)
    groups: Sequence[str] = ()
    place: str = ""
    harmful: str = ""
    below: int = 0

    def covers_section(self, section: str) -> bool:
        return any(fnmatchcase(section, pattern) for pattern in self.sections)

    def covers_name(self, name: str) -> bool:
        return any(fnmatchcase(name, pattern) for pattern in self.names)

    def is_harmful(self, value: str) -> bool:
        """Whether the value can produce the failure, whatever the twins have."""
        if self.harmful:
            return re.fullmatch(self.harmful, value) is not None
        return _POSITIVE_NUMBER.fullmatch(value) is not None and int(value) < self.below

    def is_refuted_by(self, value: str, working_value: str) -> bool:
        """Whether a twin works with this harmful value, or with a worse one."""
        if self.harmful:
            return value == working_value
        return self.is_harmful(working_value) and int(working_value) <= int(value)


@cache
def all_factors() -> tuple[Factor, ...]:
    text = Path(__file__).with_name("factors.yml").read_text("utf-8")
    return tuple(Factor(**entry) for entry in yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)))
