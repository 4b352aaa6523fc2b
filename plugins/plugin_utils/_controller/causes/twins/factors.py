# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The settings and states that can produce a failure, as factors.yml lists them."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Literal

import yaml

_QUANTITY = re.compile(r"(\d{1,18}) ?(ms|s|k|m|g|)i?b?", re.IGNORECASE)
_RANGE = re.compile(r"(\d{1,5}) (\d{1,5})")
_UNITS = {"": 1, "ms": 1, "s": 1000, "k": 2**10, "m": 2**20, "g": 2**30}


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
    unless: str = ""
    within: str = ""
    place: str = ""
    acts_through: str = ""
    defaults: Mapping[str, str] = field(default_factory=dict)
    harmful: str = ""
    below: int = 0
    lower_by: float = 0
    logged: bool = False

    def covers_section(self, section: str) -> bool:
        return any(fnmatchcase(section, pattern) for pattern in self.sections)

    def covers_name(self, name: str) -> bool:
        return any(fnmatchcase(name, pattern) for pattern in self.names)

    @property
    def needs_agreement(self) -> bool:
        """Whether nothing but the agreement of the working twins says which value is right."""
        return not (self.harmful or self.below or self.lower_by)

    def may_harm(self, value: str) -> bool:
        """Whether the value can produce the failure, whatever the twins have."""
        if self.harmful:
            return re.fullmatch(self.harmful, value) is not None
        if self.below:
            size = _quantity(value)
            return size is not None and size < self.below
        return True

    def is_refuted_by(self, value: str, working_value: str) -> bool:
        """Whether a twin that works with its value shows that this one is harmless."""
        if not (self.below or self.lower_by):
            return value == working_value
        size = _quantity(value)
        working_size = _quantity(working_value)
        if size is None or working_size is None:
            return True
        return working_size <= size or working_size < size * self.lower_by


def _quantity(value: str) -> int | None:
    """A duration in milliseconds, a size in bytes, the length of a range, or a plain number; None for anything else."""
    if bounds := _RANGE.fullmatch(value):
        return int(bounds[2]) - int(bounds[1])
    match = _QUANTITY.fullmatch(value)
    return int(match[1]) * _UNITS[match[2].lower()] if match else None


@cache
def all_factors() -> tuple[Factor, ...]:
    text = Path(__file__).with_name("factors.yml").read_text("utf-8")
    return tuple(Factor(**entry) for entry in yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)))
