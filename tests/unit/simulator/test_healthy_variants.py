# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every edit of a healthy variant changes the evidence."""

from __future__ import annotations

from typing import Any

import pytest
from simulator import healthy_variants, write
from simulator.generate import fleet
from simulator.model import Generation

CommandResult = tuple[str, str, int]


@pytest.mark.sweep
@pytest.mark.parametrize("generation", ["legacy", "v5"])
@pytest.mark.parametrize("name", healthy_variants.every())
def test_each_change_is_seen(name: str, generation: Generation, monkeypatch: pytest.MonkeyPatch) -> None:
    if name not in healthy_variants.names(generation):
        pytest.skip("it exists in the other generation only")
    idle = {(change["hosts"], change["item"]) for change in healthy_variants.every()[name]["changes"] if "item" in change}
    edited = healthy_variants.edited

    def noted(command_id: str, said: CommandResult, edits: list[dict[str, Any]], round: int) -> CommandResult:
        idle.difference_update((one["hosts"], one["item"]) for one in edits if edited(command_id, said, [one], round) != said)
        return edited(command_id, said, edits, round)

    monkeypatch.setattr(write, "edited", noted)
    assert list(write.host_outputs(fleet(14, generation, 1, variant=name)[0]))
    assert not idle
