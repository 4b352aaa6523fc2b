"""The families of draws. Each module has one function, which draws a change from a host's space."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import msgspec

from random_faults.draws import Change, Dice, Draw
from random_faults.families import firewall, link, process, queue, routing, setting, sysctl
from random_faults.space import Space


class Family(msgspec.Struct, frozen=True):
    # Raises IndexError if it has to choose from nothing.
    draw: Callable[[Dice, Space], Change]
    # How many draws are screened together: the rarer the harm, the more.
    pool_size: int


HOST_FAMILIES = {
    "sysctl": Family(sysctl.draw, 32),
    "link": Family(link.draw, 3),
    "routing": Family(routing.draw, 3),
    "queue": Family(queue.draw, 2),
    "firewall": Family(firewall.draw, 4),
}
UNCOUNTED_FAMILIES = {"process": Family(process.draw, 1), "setting": Family(setting.draw, 6)}
FAMILIES = HOST_FAMILIES | UNCOUNTED_FAMILIES


def make_draw(seed: int, family: str, number: int, spaces: Sequence[Space]) -> Draw | None:
    """Return the draw that these arguments determine, or None if the host lacks what it needs."""
    dice = Dice(f"{seed} {family} {number}")
    space = dice.choice(spaces)
    try:
        return Draw(family, number, space.host, FAMILIES[family].draw(dice, space))
    except IndexError:
        return None
