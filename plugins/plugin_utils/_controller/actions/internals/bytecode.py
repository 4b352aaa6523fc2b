# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Import our private packages with Python's own loader, which caches bytecode. Ansible's loader compiles them at every start."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from importlib.machinery import FileFinder, ModuleSpec, SourceFileLoader

_PLUGINS, _separator, _rest = __name__.partition(".plugin_utils.")
_PACKAGES = (f"{_PLUGINS}.module_utils._host.", f"{_PLUGINS}.plugin_utils._controller.")


class _BytecodeFinder:
    """An import hook that takes precedence over Ansible's collection loader for the packages _host and _controller."""

    def find_spec(self, name: str, path: Sequence[str] | None, _target: object = None) -> ModuleSpec | None:
        """Return a spec that uses Python's bytecode-caching loader for our own modules, or None for any other module."""
        if path and name.startswith(_PACKAGES):
            return FileFinder(path[0], (SourceFileLoader, [".py"])).find_spec(name)
        return None


@contextmanager
def cached_bytecode() -> Iterator[None]:
    """Make imports of our packages use __pycache__ within the `with` block, which Ansible's collection loader does not do."""
    finder = _BytecodeFinder()
    sys.meta_path.insert(0, finder)
    try:
        yield
    finally:
        sys.meta_path.remove(finder)
