# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce the responses of MidoNet's and Neutron's APIs to an allowlist. PRIVATE to the collection.

JSON keeps its keys, numbers, IDs and addresses, and the text of the fields that facts read. Other text becomes ***. It is not decoded,
because a list may be tens of megabytes long, or cut off.
"""

from __future__ import annotations

import json
import re
from functools import lru_cache

from . import free_text
from .needed import HIDDEN
from .pseudonyms import MARK, Pseudonymiser

# In lower case, without separators: each client spells them differently.
_FIELDS = frozenset(
    """
    action agenttype alive availability binary bindinghostid deviceowner devicetype direction endpoint ethertype fixedipaddresses fixedips
    flowaction fragmentpolicy host id interfacename ipprotocol jumpchainname name portrange porttype project protocol providernetworktype
    remote remotegroup remotesecuritygroup securitygroup securitygroups state status tenantid type uri version writeversion adminstateup
    """.split()
)
_UUID = r"[0-9a-f]{8}-[0-9a-f-]{27}"
_ADDRESS = r"/?(?:\d+\.\d+\.\d+\.\d+|[0-9a-fA-F]{0,4}:[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]*(?:%[\w.-]+)?)(?:/\d+)?"
_HARMLESS = re.compile(rf"|[A-Z_]*{_UUID}[A-Z_]*|{_ADDRESS}")
# Skips a run of members that cannot be secret, which is nearly all of them, and stops at the next value. The bound limits memory.
_VALUE = re.compile(
    rf'(?P<skipped>(?:[^"]*"(?:\w+":(?:[tfn\[{{]|(?<=[iI]d":)"{_UUID}"|\d\d?,|"{_ADDRESS}")|(?:{_UUID}|{_ADDRESS})"(?=[,\]]))){{0,100}}[^"]*)'
    r'(?P<member>"(?P<key>[^"\\]*(?:\\.[^"\\]*)*)" ?: ?)?(?P<value>"[^"\\]*(?:\\.?[^"\\]*)*"?|-?\d[\d.eE+-]*)?'
)
_CODE = re.compile(r"(?:pin|otp|(?<!tunnel)(?<!gre)key|token|secret|pass\w*|pwd?|psk)$")
_JSON = re.compile(r'[\s\[\]{},]*(?:"|(?:-?\d+|true|false|null)?,?$)')
_FRAME = re.compile(rf"### .*|HTTP/\S+ \d+[A-Za-z \r]*|SSH-.*|(?i:content-(?:type|length)|transfer-encoding|server|date): .*|{_UUID}")
_HEADER = re.compile(r"^([A-Za-z][\w-]*: )[^\r]+")
_LONG_LIST = re.compile(r'^(\[\{".{2000,})', re.MULTILINE)
# People keep notes in names.
_NOTE = re.compile(r"(?i)((?<![a-z])(?:pass(?:word|wd|phrase)?|pwd?|psk|pin|login)[ :=]|\b(?:root|admin)[/:])(.*)")
_CLI_ROW = re.compile(rf"(?:midonet> |\x1b\[[?\d]+[a-z]|\r)*[a-z-]+ (?:{_UUID}|[a-z]+\d+)\b")
_CLI_NAME = re.compile(r"(?<= name ).{1,255}(?= (?:state|alive|type) )")


def responses(text: str, secrets: Pseudonymiser) -> str:
    """HTTP responses or bare JSON, under "### PATH" lines, with the same lines and structure."""

    @lru_cache(maxsize=4096)
    def masked(key: str, literal: str) -> str:
        return _value(key, literal, secrets)

    def member(found: re.Match[str]) -> str:
        skipped, before, key, value = found.groups("")
        return skipped + before + masked(key, value) if value else found[0]

    def line(one: str) -> str:
        if _JSON.match(one):
            return _VALUE.sub(member, one)
        return one if _FRAME.fullmatch(one) else free_text.log(_HEADER.sub(rf"\1{HIDDEN}", one) if one.endswith("\r") else one)

    # Long lists skip the slow search for keywords. The values that they keep are searched one by one.
    parts = (part if position % 2 else secrets.scrub_text(part) for position, part in enumerate(_LONG_LIST.split(text)))
    return "".join("\n".join(map(line, part.split("\n"))) for part in parts)


def listing(text: str, context: free_text.Context) -> str:
    """The output of midonet-cli. Lines that are not objects are treated like a log."""
    return "\n".join(
        _CLI_NAME.sub(lambda name: _name(name[0]), line) if _CLI_ROW.match(line) else free_text.log(line, context)
        for line in text.split("\n")
    )


def _name(name: str) -> str:
    return _NOTE.sub(lambda found: found[1] + free_text.comment(found[2]), name)


@lru_cache(maxsize=1024)
def _field(key: str) -> str:
    return re.sub(r"[ _:-]", "", key.lower())


def _value(key: str, literal: str, secrets: Pseudonymiser) -> str:
    """A JSON string or number, masked according to its key."""
    field = _field(key)
    is_code = _CODE.search(field)
    if literal[0] != '"':
        return f'"{HIDDEN}"' if is_code or (field.endswith("code") and len(literal) > 3) else literal
    try:
        text: str = json.loads(literal, strict=False) if "\\" in literal or literal.count('"') < 2 else literal[1:-1]
    except ValueError:
        return f'"{HIDDEN}' + '"' * (literal.endswith('"') and len(literal) > 1)
    if not text or (_HARMLESS.fullmatch(text) and not is_code) or (text.startswith(MARK) and free_text.comment(text) == text):
        return literal
    if field in _FIELDS or (field.endswith("id") and re.fullmatch(r"[0-9a-f]+-[0-9a-f-]+", text)):  # a malformed ID is a finding
        clean = _name(secrets.scrub_text(text))
    elif field == "bgpstatus":
        clean = free_text.sessions(secrets.scrub_text(text))
    elif field == "message":
        clean = free_text.log(secrets.scrub_text(text, prose=True))
    else:
        clean = HIDDEN
    return literal if clean == text else json.dumps(clean)
