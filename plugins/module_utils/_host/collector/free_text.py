# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep only known words of logs and comments, because no pattern can tell a password from any other word. PRIVATE to the collection.

Known are the words of the programs' own messages (vocabulary.py), names that the host's other output shows anyway, and what has the form
of a number, address, path or class. All other words become ***. Lines and punctuation stay.
"""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Callable

from ..parsers import _signatures
from .needed import HIDDEN
from .vocabulary import WORDS

_STEMS = frozenset(WORDS.split())
# Facts depend on these, even if somebody has chosen one as a password.
_NEEDED = frozenset(re.findall(r"\w(?:[\w.-]*\w)?", " ".join(_signatures.PHRASES)))
_ENDING = re.compile(r"(?<=...)(?:e[sd]|ing|ly|e|(?<!s)s)$")
# Lines about logging in, or that quote their input: there a name or a compound of known words may be the secret, too.
_SENSITIVE = re.compile(
    r"pass?[wpc]|\bpass\b|pwd?\b|secret|token\b|credential|auth|log(?:ged)? ?(?:in|on)\b|\b(?:key|pin|psk|user|account|input)\b"
    r"|digest|sasl|ldap|md5|keystore|community|\bas \S+ (?:with|using) ",
    re.IGNORECASE,
)
# Time, level, thread and logger of a log record; a whole stack frame or file name.
_HEAD = re.compile(
    r"### .*|\s+at \S+\(.*|[\d /:.]{19,30} \w+: \[\w{5}-\w{5}\]|\w{3} \d+, [\d :]+ [AP]M \S+ \S+$"
    r"| ?(?:\d\S+ [\d:.,]+ (?:\S+ (?:- )?)?)?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|SEVERE) +(?:\[.{0,300}?\] \S+|\S+ - )?"
)
_TOKEN = re.compile(
    r"\*\*\*REDACTED(?:\([\w=,]+\))?\*\*\*|\\u[0-9a-fA-F]{4}|\\."
    r"|(?<![\w/])/(?:var|etc|usr|opt|srv|mnt|data|run|tmp|proc|sys|dev|lib|midonet)[\w./-]*"
    r"|UnknownHostException: [\w.-]+|(?P<word>\w(?:[\w.$!#%^+~-]*\w)?)"
)
_PART = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[^\W\dA-Z_]+")
_TECHNICAL = re.compile(
    r".{1,3}|[0-9a-f]{4}|v?\d{1,5}(?:[.-]\d{1,6})*[A-Za-z]{0,3}|0x[0-9a-fA-F]{1,16}|[\d-]{10}T\d\d"
    r"|(?:[a-z][\w$-]*\.){2}[\w$.-]+|[A-Z][\w$]*(?:Exception|Error|Filter|Client|Service|\.java|\.scala)"
)
_IDENTIFIER = re.compile(r"(?:len)?[\d.-]+[A-Za-z]{0,3}|(?:tap|bgp-)?[0-9a-f]{7,8}(?:-[0-9a-f]+)*|[a-z]+[-_]?\d{1,3}(?:[-.]\w+)+")
_BEFORE_ADDRESS = re.compile(r":\d{2,5}\b|/\d+\.\d|/<unresolved>|: (?:Name or service|Temporary failure|unknown error)")
# Text that people attach to firewall rules, interfaces, BGP peers (also the last column of FRR's summary) and Neutron's objects.
_REMARK = re.compile(
    r'(?P<key>(?:comment|--string|--hex-string) (?=")|--comment |"(?:description|binding:profile|opt_value|ifalias|desc|nbrDesc)" ?: ?(?=")'
    r"|(?P<line>^ *(?:[\w.:-]+ ){0,3}(?:(?<= )alias|remark|(?<= )[dD]escription:?) "
    r"|^\S* +4 +[\d.]+(?: +\d+){5} +\S+ +\S+(?: \(\w+\))? +\S+ )"
    r"|(?P<escaped>\\n Description: ))"
    r'(?P<text>(?(line).*|(?(escaped)(?:[^"\\\n]|\\[^n])*|(?:"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|\S+))))',
    re.MULTILINE,
)
_REMARK_WORDS = ("comment", "-string", "esc", "binding:profile", "opt_value", "alias", "remark")


def stem(word: str) -> str:
    """A word as the vocabulary lists it: in lower case, without its English ending."""
    return _ENDING.sub("", re.sub(r"ie[sd]$", "y", word.lower()))


def log(text: str, is_name: Callable[[str], bool], is_secret: Callable[[str], bool]) -> str:
    """A log with only known words. The two tests say whether the host's other output has a word in clear text, or as a secret."""
    lines = []
    for line in text.split("\n"):
        head = _HEAD.match(line)
        start = head.end() if head else 0
        lines.append(line[:start] + _known_words(line[start:], bool(_SENSITIVE.search(line, start)), is_name, is_secret))
    return "\n".join(lines)


def errors(text: str) -> str:
    """A tool's error messages, with only known words in the sensitive lines."""
    return "\n".join(_known_words(line, True) if _SENSITIVE.search(line) else line for line in text.split("\n"))


def remarks(text: str) -> str:
    """A tool's output with only known words in its comments and descriptions."""
    if not any(word in text for word in _REMARK_WORDS):
        return text
    return _REMARK.sub(lambda found: found["key"] + _known_words(found["text"], bool(_SENSITIVE.search(found["text"]))), text)


def _never(_word: str) -> bool:
    return False


def _known_words(text: str, sensitive: bool, is_name: Callable[[str], bool] = _never, is_secret: Callable[[str], bool] = _never) -> str:
    def shown(token: re.Match[str]) -> str:
        word = token["word"]
        if word is None or word in _NEEDED:
            return token[0]
        if sensitive and is_secret(word):
            return HIDDEN
        is_key = text.startswith(("=", "(", "{", '":'), token.end())
        known = len(word) <= 200 and _is_known(word, sensitive and not is_key)
        return word if known or _BEFORE_ADDRESS.match(text, token.end()) or is_name(word) else HIDDEN

    return _TOKEN.sub(shown, text)


@lru_cache(maxsize=8192)
def _is_known(word: str, sensitive: bool) -> bool:
    if _TECHNICAL.fullmatch(word) or (word.isalpha() and stem(word) in _STEMS):
        return True
    parts = _PART.findall(word)
    if sensitive:
        return bool(re.fullmatch(r"[A-Z_]+|[a-z_.]+", word)) and all(stem(part) in _STEMS for part in parts)
    unknown = [part for part in parts if len(part) < 3 or stem(part) not in _STEMS]
    is_compound = len(unknown) * 3 <= len(parts) or (len(unknown) <= 2 and all(len(part) <= 3 for part in unknown))
    return bool(_IDENTIFIER.fullmatch(word)) or (is_compound and not re.search(r"[!#%^+~]|[A-Za-z]\d{4}|^\d+[a-z]{4}", word))
