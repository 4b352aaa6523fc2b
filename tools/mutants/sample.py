"""Draw a seeded sample of mutants, and build them into a copy of the collection, each behind a switch."""

from __future__ import annotations

import hashlib
import io
import tokenize
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import libcst as cst
from libcst.metadata import MetadataWrapper, ParentNodeProvider, PositionProvider
from mutmut.mutation.mutators import mutation_operators

CONTROLLER = Path("plugins/plugin_utils/_controller")
PACKAGES = ("analysis", "causes", "diagnosis", "fleet")
SWITCH_MODULE = "ansible_collections.midonet.diagnostics.plugins.plugin_utils.mutant_switch"

# mutmut's other operators change texts, or pass None for an argument. Nearly any test kills those, so they would say little.
_KINDS = ("number", "name", "operator", "operator.unary", "keyword")


@dataclass(frozen=True)
class Mutant:
    """A change to one expression inside a function. `span` is its first line and column, and its last; lines count from 1."""

    file: Path
    function: str
    span: tuple[int, int, int, int]
    original: str
    mutated: str

    def __str__(self) -> str:
        """Describe the mutant in one line."""
        return " ".join(f"{self.file.relative_to(CONTROLLER)}:{self.span[0]} {self.original} => {self.mutated}".split())

    def rank(self, seed: int) -> bytes:
        """Return a random key that ignores line numbers, so that two commits draw the same mutants wherever they share the code."""
        return hashlib.sha256(repr((seed, str(self.file), self.function, self.original, self.mutated)).encode()).digest()

    def overlaps(self, other: Mutant) -> bool:
        """Return whether the two expressions share any text."""
        return self.file == other.file and self.span[:2] < other.span[2:] and other.span[:2] < self.span[2:]


def draw(tree: Path, count: int, seed: int) -> list[Mutant]:
    """Return a sample of mutants that do not overlap."""
    files = [file.relative_to(tree) for package in PACKAGES for file in sorted((tree / CONTROLLER / package).rglob("*.py"))]
    sample: list[Mutant] = []
    for mutant in sorted((mutant for file in files for mutant in _mutants_of(tree, file)), key=lambda mutant: mutant.rank(seed)):
        if len(sample) < count and not any(map(mutant.overlaps, sample)):
            sample.append(mutant)
    return sample


def _mutants_of(tree: Path, file: Path) -> Iterator[Mutant]:
    source, templates = _without_templates((tree / file).read_text("utf-8"))
    wrapper = MetadataWrapper(cst.parse_module(source))
    parents, positions, code_of = wrapper.resolve(ParentNodeProvider), wrapper.resolve(PositionProvider), wrapper.module.code_for_node
    for node in parents:
        for changed in _changes_of(node):
            ancestors = list(_ancestors(node, parents))
            function = _enclosing_function(ancestors)
            # The operator of a comparison is part of a node that is no expression by itself.
            expression = ancestors[0] if isinstance(node, cst.ComparisonTarget) else node
            if not function or not isinstance(expression, cst.BaseExpression):
                continue
            mutated = changed if expression is node else expression.deep_replace(node, changed)
            start, end = positions[expression].start, positions[expression].end
            span = (start.line, start.column, end.line, end.column)
            if not any(span[:2] <= place < span[2:] for place in templates):
                yield Mutant(file, function, span, code_of(expression), code_of(mutated))


def _without_templates(source: str) -> tuple[str, list[tuple[int, int]]]:
    """Turn t-strings into f-strings, because libcst cannot parse two in a row. Return the text, and the line and column of each."""
    lines = source.split("\n")
    starts = [token for token in tokenize.generate_tokens(io.StringIO(source).readline) if token.type == tokenize.TSTRING_START]
    for token in starts:
        line, column = token.start
        lines[line - 1] = lines[line - 1][:column] + lines[line - 1][column:].replace("t", "f", 1)
    return "\n".join(lines), [token.start for token in starts]


def _changes_of(node: cst.CSTNode) -> Iterator[cst.CSTNode]:
    for node_type, kind, operator in mutation_operators:
        if kind in _KINDS and isinstance(node, node_type):
            yield from operator(node)


def _ancestors(node: cst.CSTNode, parents: dict[cst.CSTNode, cst.CSTNode]) -> Iterator[cst.CSTNode]:
    while node in parents:
        node = parents[node]
        yield node


def _enclosing_function(ancestors: Sequence[cst.CSTNode]) -> str:
    """Return the name of the function whose body has the node, or "" if there is none, or if no switch can stand there."""
    if any(
        isinstance(node, cst.Annotation | cst.Decorator | cst.Parameters | cst.FormattedString | cst.MatchPattern) for node in ancestors
    ):
        return ""
    return next((node.name.value for node in ancestors if isinstance(node, cst.FunctionDef)), "")


def build_in(tree: Path, sample: Sequence[Mutant]) -> None:
    """Rewrite the tree so that each mutant takes effect while its index in the sample is switched on."""
    (tree / "plugins/plugin_utils/mutant_switch.py").write_bytes(Path(__file__).with_name("switch.py").read_bytes())
    # From the end of each file, so that the earlier spans stay valid.
    for index, mutant in sorted(enumerate(sample), key=lambda entry: entry[1].span, reverse=True):
        lines = (tree / mutant.file).read_text("utf-8").split("\n")
        first_line, first_column, last_line, last_column = mutant.span
        switched = f"(({mutant.mutated}) if _is_mutated({index}) else ({mutant.original}))"
        lines[first_line - 1 : last_line] = [lines[first_line - 1][:first_column] + switched + lines[last_line - 1][last_column:]]
        (tree / mutant.file).write_text("\n".join(lines), "utf-8")
    future = "from __future__ import annotations\n"
    for file in {tree / mutant.file for mutant in sample}:
        file.write_text(file.read_text("utf-8").replace(future, f"{future}from {SWITCH_MODULE} import is_on as _is_mutated\n"), "utf-8")
