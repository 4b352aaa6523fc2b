"""Give one of the agent's switches, numbers or durations another value on one host."""

from __future__ import annotations

import re
import shlex

from random_faults.draws import Change, Dice
from random_faults.space import Space

QUANTITY = re.compile(r'"?(?P<number>\d+)(?P<unit> ?[a-zA-Z]*)"?')
OPPOSITES = {"true": "false", "false": "true"}


def _set(key: str, value: str) -> str:
    return f"echo {shlex.quote(f'{key}={value}')} | mn-conf set -h local"


def _other_value(dice: Dice, old: str) -> str:
    quantity = QUANTITY.fullmatch(old)
    if quantity is None:
        return OPPOSITES[old]
    # Zero and huge values would only test whether the agent survives nonsense.
    number = dice.magnitude(1, 4 * int(quantity["number"]) + 4)
    return f'"{number}{quantity["unit"]}"' if quantity["unit"] else str(number)


def draw(dice: Dice, space: Space) -> Change:
    of_agent = {key: value for key, value in space.settings.items() if key.startswith("agent.")}
    key, old = dice.entry({key: value for key, value in of_agent.items() if value in OPPOSITES or QUANTITY.fullmatch(value)})
    undo = _set(key, space.own_settings[key]) if key in space.own_settings else f"mn-conf unset -h local {key}"
    return Change(key, f"setting {key}", (_set(key, _other_value(dice, old)),), undo, (key.rpartition(".")[2],), space.restart_agent)
