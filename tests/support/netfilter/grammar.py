"""Weighted grammars, written as text and drawn with Hypothesis.

    name:
        3 (input|forward !bridge) text with <other> and <more 1-3 commas>

An alternative has a weight, perhaps conditions, and a template. Each condition must hold for the context, which is a set of words such as
the family and the hook. Examples shrink towards the first alternative. In a template:

- `<name>` is another production. `<name 1-3 lines>` repeats it, joined by `lines`, `commas` or `bare_commas`.
- ` ;; ` separates lines.
- `[[kind body]]` is something that has to be declared elsewhere. `hoist()` replaces it with a name.
"""

import re
from collections.abc import Callable
from functools import cache

from hypothesis import strategies as st

_ALTERNATIVE = re.compile(r"(\d+)(?: \(([\w|! ]+)\))?(?: (.*))?")
_REFERENCE = re.compile(r"<([a-z_0-9]+)(?: (\d+)-(\d+) (\w+))?>")
_INNERMOST_DECLARATION = re.compile(r"\[\[(\w+)\s((?:(?!\[\[).)*?)\]\]", re.DOTALL)
_SEPARATORS = {"lines": "\n", "commas": ", ", "bare_commas": ","}

# Hypothesis finds it hard to delete a long run of draws. With this, changing one draw removes an item, and the others stay in place.
KEPT = st.sampled_from([False] + [True] * 99)


class Grammar:
    def __init__(self, *texts: str) -> None:
        self._productions: dict[str, list[tuple[int, list[str], str]]] = {}
        for line in filter(None, map(str.strip, "\n".join(texts).splitlines())):
            if alternative := _ALTERNATIVE.fullmatch(line):
                weight, conditions, template = alternative.groups("")
                next(reversed(self._productions.values())).append((int(weight), conditions.split(), template.replace(" ;; ", "\n")))
            elif re.fullmatch(r"\w+:", line) and line[:-1] not in self._productions:
                self._productions[line[:-1]] = []
            else:
                raise ValueError(f"neither a new production nor an alternative: {line}")
        self._templates = cache(self._templates)
        self._repetitions = cache(self._repetitions)

    def expand(self, draw: st.DrawFn, template: str, context: frozenset[str]) -> str:
        def replace(reference: re.Match[str]) -> str:
            name, least, most, separator = reference.groups()
            if not separator:
                return self.expand(draw, draw(self._templates(name, context)), context)
            items = draw(self._repetitions(name, context, int(least), int(most), separator))
            if "commas" in separator:
                # A set cannot have an element twice, nor a map a key.
                items = {item.partition(" : ")[0]: item for item in items}.values()
            return _SEPARATORS[separator].join(items)

        return _REFERENCE.sub(replace, template)

    def _templates(self, name: str, context: frozenset[str]) -> st.SearchStrategy[str]:
        def holds(condition: str) -> bool:
            return context.isdisjoint(condition.lstrip("!").split("|")) == condition.startswith("!")

        allowed = [(weight, template) for weight, conditions, template in self._productions[name] if all(map(holds, conditions))]
        if not allowed:
            raise ValueError(f"{name} has no alternative for {sorted(context)}")
        return st.sampled_from([template for weight, template in allowed for _ in range(weight)])

    def _repetitions(self, name: str, context: frozenset[str], least: int, most: int, separator: str) -> st.SearchStrategy[list[str]]:
        @st.composite
        def item(draw: st.DrawFn) -> str:
            kept = separator != "lines" or draw(KEPT)
            text = self.expand(draw, f"<{name}>", context)
            return text if kept else ""

        return st.lists(item(), min_size=least, max_size=most)


def hoist(text: str, declare: Callable[[str, str], str]) -> str:
    """Replace each `[[kind body]]` with the name that `declare(kind, body)` returns, from the inside out."""
    count = 1
    while count:
        text, count = _INNERMOST_DECLARATION.subn(lambda declaration: declare(*declaration.groups()), text)
    return text


def tidy(text: str) -> list[str]:
    """Return the lines, without the gaps that empty alternatives have left."""
    return [" ".join(words) for line in text.splitlines() if (words := line.split())]
