# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read Java properties, the format of zoo.cfg. This module becomes part of programs for hosts, so it must be valid in Python 2.7."""

import re

# A comment, or a setting with the lines that a backslash joins to it.
_PROPERTY = re.compile(r"(?m)^[ \t]*(?:[#!].*|((?:\\\r?\n|\\.|[^\\\r\n])+))")


def java_properties(text):
    """Yield (line number, name, value) for each setting. The value has no blanks at its end, as ZooKeeper trims it."""
    number, counted = 1, 0
    for match in _PROPERTY.finditer(text):
        number, counted = number + text.count("\n", counted, match.start()), match.start()
        line = re.sub(r"\\(?:\r?\n[ \t]*|(.))", lambda escape: escape.group(1) or "", match.group(1) or "").strip()
        if line:
            name, value = re.match(r"([^\s=:]*)\s*[=:]?\s*(.*)", line).groups()
            yield number, name, value
