"""The switch of the mutants, which is copied into the mutated collection. Its state is in files, so that Ansible's processes see it."""

from __future__ import annotations

from pathlib import Path

_ACTIVE = Path(__file__).resolve().with_name("mutants.active")
_REACHED = _ACTIVE.with_suffix(".reached")


def _read(file: Path) -> set[int]:
    return set(map(int, file.read_text().split())) if file.exists() else set()


_active = _read(_ACTIVE)
_reached: set[int] = set()


def is_on(index: int) -> bool:
    """Return whether a mutant is switched on, and if so, note that its expression was reached."""
    if index not in _active:
        return False
    if index not in _reached:
        _reached.add(index)
        with _REACHED.open("a") as file:
            file.write(f"{index}\n")
    return True


def switch_on(indexes: set[int]) -> None:
    """Switch these mutants on and all others off, in this process and in those that it starts."""
    _ACTIVE.write_text(" ".join(map(str, indexes)))
    _REACHED.write_text("")
    _reached.clear()
    _active.clear()
    _active.update(indexes)


def reached() -> set[int]:
    """Return the mutants that any process has reached since they were switched on."""
    return _read(_REACHED)
