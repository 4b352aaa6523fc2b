# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the settings that all failing parts share and no working twin has. Twins are parts that should be alike, such as interfaces."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from .factors import Factor, all_factors
from .failures import Failure, Twin


class _Setting(NamedTuple):
    name: str
    value: str


class Contrast(NamedTuple):
    """A setting or state that separates the failing twins from the working ones."""

    factor: Factor
    name: str
    value: str
    failing: Sequence[Twin]
    working: Sequence[Twin]

    @property
    def hosts(self) -> list[str]:
        return sorted({twin.host for twin in self.failing})

    @property
    def working_values(self) -> list[str]:
        """One for each working twin that has the setting at all."""
        return [twin.settings[self.name] for twin in self.working if self.name in twin.settings]


def contrasts(failure: Failure) -> list[list[Contrast]]:
    """The differences that can produce the failure. Settings of one factor go together."""
    modes = set(failure.mode.modes)
    by_factor = (_contrasts_of(factor, failure) for factor in all_factors() if modes.intersection(factor.causes))
    return list(filter(None, by_factor))


def _contrasts_of(factor: Factor, failure: Failure) -> list[Contrast]:
    """The factor's harmful settings that occur at the site of every failed finding and on no working twin."""
    sites = failure.failing(factor)
    suspects = next(sites)
    candidates = [setting for setting in _settings_of(suspects) if factor.is_harmful(setting.value)]
    if not candidates:
        return []

    candidates, working = _unrefuted(candidates, factor, failure.working(factor))
    can_be_judged = working or factor.harmful
    if not candidates or not can_be_judged:
        return []

    for site in sites:
        suspects += [twin for twin in site if twin not in suspects]
        candidates = [setting for setting in _settings_of(site) if setting in candidates]
    found = (_contrast(factor, setting, suspects, working) for setting in candidates)
    return [contrast for contrast in found if contrast.working]


def _unrefuted(candidates: list[_Setting], factor: Factor, working: Iterable[Twin]) -> tuple[list[_Setting], list[Twin]]:
    """(the candidates that no working twin refutes, the twins read). Stops reading once none is left, usually at the first twin."""
    asked = []
    for twin in working:
        asked.append(twin)
        candidates = [setting for setting in candidates if not _refutes(twin, factor, setting)]
        if not candidates:
            break
    return candidates, asked


def _settings_of(twins: Iterable[Twin]) -> list[_Setting]:
    settings = (_Setting(*setting) for twin in twins for setting in twin.settings.items())
    return list(dict.fromkeys(settings))


def _refutes(twin: Twin, factor: Factor, setting: _Setting) -> bool:
    return setting.name in twin.settings and factor.is_refuted_by(setting.value, twin.settings[setting.name])


def _contrast(factor: Factor, setting: _Setting, suspects: Sequence[Twin], working: Sequence[Twin]) -> Contrast:
    """The contrast for one setting. A suspect with a better value counts as working, such as a bond's other member or a path's far end."""
    failing = [twin for twin in suspects if setting in twin.settings.items()]
    cleared = [twin for twin in suspects if setting.name in twin.settings and not _refutes(twin, factor, setting)]
    return Contrast(factor, setting.name, setting.value, failing, [*cleared, *working])
