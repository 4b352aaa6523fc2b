# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules for titles and sentences, and for commands that an operator is to paste."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping
from typing import Any

import field_names

MAX_PROOF_LENGTH = 160
MAX_TITLE_LENGTH = 120
LOGIN = "-i hosts.ini --become"
# Only the API knows whether a VTEP is connected.
_ABOUT_THE_API = ("api.", "overlay.vtep.")
_WHOLE_ID_OR_CUT = re.compile(r"[0-9a-f]{8}-[0-9a-f-]{27}|[0-9a-f]{32}|…")
_SHELL_PROGRAM = re.compile(r"\$\(|\(\) \{|; (do|then) ")
# A message from a log has no quotation marks, and Java's exceptions nest brackets.
_QUOTATION_OR_COMMAND = re.compile(r'"(?:\\.|[^"\\])*"|`[^`]*`|\([^()]*\([\w.]+Exception[^()]*\)\)')
_NESTED_BRACKETS = re.compile(r"\([^()]*(?:(?:\([^()]*\)[^()]*)+| \[[^()]*)\)")
# These keys of a diagnosis hold raw facts and commands.
_NOT_SENTENCES = ("values", "proof")


def nested_brackets(value: object) -> Iterator[str]:
    """Yield a message for each pair of brackets around another, in a text or anywhere in a diagnosis.

    Quotations and commands are exempt.
    """
    if isinstance(value, str) and "(" in value:
        for nested in _NESTED_BRACKETS.findall(_QUOTATION_OR_COMMAND.sub("", value)):
            yield f"nests brackets: {nested}"
    elif isinstance(value, dict):
        yield from nested_brackets([item for key, item in value.items() if key not in _NOT_SENTENCES])
    elif isinstance(value, list):
        for item in value:
            yield from nested_brackets(item)


def nests_quotes(command: str) -> bool:
    """Return whether a command has quotes inside quotes, or an unclosed quote."""
    try:
        return any("'" in word or '"' in word for word in shlex.split(command))
    except ValueError:
        return True


def flaws_of_proof(proof: str, check: str) -> Iterator[str]:
    """Yield a message for each rule that a proof breaks.

    The length is measured for each ansible call, with standard login options. Hosts whose services are in different containers get a call
    each.
    """
    calls = re.sub(r"(ansible \S+) .*? -m ", rf"\1 {LOGIN} -m ", proof).split("; ansible ")
    counts_at_both_ends = "tcpdump" in proof and proof.endswith("wait'")  # it starts a counter, and then sends
    if max(map(len, calls)) > MAX_PROOF_LENGTH * (1 + counts_at_both_ends):
        yield f"too long: {proof}"
    if nests_quotes(proof):
        yield f"nests quotes: {proof}"
    if "midonet-cli" in proof and not check.startswith(_ABOUT_THE_API):
        yield f"needs midonet-cli: {proof}"


def flaws_of_fix(fix: str) -> Iterator[str]:
    for command in fix.split("`")[1::2]:
        if nests_quotes(command) or _SHELL_PROGRAM.search(command):
            yield f"not a plain command: {command}"


def flaws(diagnosis: Mapping[str, Any]) -> list[str]:
    """Return a message for each rule that the titles, sentences, proofs and fixes of a diagnosis break."""
    titles = (entry["title"] for entry in (*diagnosis["causes"], *diagnosis["warnings"]))
    found = [f"no short title: {title}" for title in titles if len(title) > MAX_TITLE_LENGTH or _WHOLE_ID_OR_CUT.search(title)]
    for cause in diagnosis["causes"]:
        for proof in cause["proof"]:
            found += flaws_of_proof(proof, cause["findings"][0]["check"])
    for entry in (*diagnosis["causes"], *diagnosis["warnings"], *diagnosis["unexplained"]):
        found += flaws_of_fix(entry["remedy"])
    return found + list(nested_brackets(diagnosis)) + field_names.flaws(diagnosis)
