# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce the responses of MidoNet's and Neutron's APIs to an allowlist.

JSON keeps its keys, numbers, IDs and addresses, and the text of the fields that facts read. Other text becomes ***. It is not decoded,
because a list may be tens of megabytes long, or cut off.
"""

from __future__ import annotations

import json
import re
from functools import lru_cache

from ..topology.nsdb_fields import TEXT_FIELDS
from . import free_text
from .allowlists import HIDDEN
from .pseudonyms import PSEUDONYM_PREFIX, Pseudonymiser

# The fields whose text is kept. They are in lower case and without separators, because each client spells them differently.
# TEXT_FIELDS has those that the topology model declares; the others are read by other code.
_ALLOWED_FIELDS = frozenset(
    """
    action alive availability binary fixedipaddresses fixedips flowaction host id ipprotocol jumpchainname name portrange porttype project
    remote remotegroup remotesecuritygroup securitygroup securitygroups state status type uri version writeversion adminstateup
    dlsrcmask dldstmask
    """.split()
).union(TEXT_FIELDS)
_UUID = r"[0-9a-f]{8}-[0-9a-f-]{27}"
_ADDRESS = r"/?(?:\d+\.\d+\.\d+\.\d+|[0-9a-fA-F]{0,4}:[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]*(?:%[\w.-]+)?)(?:/\d+)?"
_ID_OR_ADDRESS = re.compile(rf"|[A-Z_]*{_UUID}[A-Z_]*|{_ADDRESS}")
_SECRET_ENDING = r"(?:pin|otp|(?<!tunnel)(?<!gre)key|token|secret|pass\w*|pwd?|psk)"
# Object members and list elements that cannot be secret. Each pattern starts after the opening quote.
_PLAIN_MEMBER = rf'\w+":(?:[tfn\[{{]|(?<=[iI]d":)"{_UUID}"|\d\d?,)'
_ADDRESS_MEMBER = rf'(?=\w+":"{_ADDRESS}")(?!\w*(?i:{_SECRET_ENDING})")\w+":"[^"]*"'
_PLAIN_ELEMENT = rf'(?:{_UUID}|{_ADDRESS})"(?=[,\]])'
# Skips a run of members that cannot be secret, which is nearly all of them, and stops at the next value. The bound limits memory.
_VALUE = re.compile(
    rf'(?P<skipped>(?:[^"]*"(?:{_PLAIN_MEMBER}|{_ADDRESS_MEMBER}|{_PLAIN_ELEMENT})){{0,100}}[^"]*)'
    r'(?P<member>"(?P<key>[^"\\]*(?:\\.[^"\\]*)*)" ?: ?)?(?P<value>"[^"\\]*(?:\\.?[^"\\]*)*"?|-?\d[\d.eE+-]*)?'
)
_SECRET_FIELD = re.compile(f"{_SECRET_ENDING}$")
# An MTU, or a list of addresses and networks.
_PLAIN_DHCP_OPTION = re.compile(rf"\d{{1,4}}|{_ADDRESS}(?:, ?{_ADDRESS})*")
_MALFORMED_ID = re.compile(r"[0-9a-f]+-[0-9a-f-]+")
_JSON = re.compile(r'[\s\[\]{},]*(?:"|(?:-?\d+|true|false|null)?,?$)')
_SAFE_LINE = re.compile(rf"### .*|HTTP/\S+ \d+[A-Za-z \r]*|SSH-.*|(?i:content-(?:type|length)|transfer-encoding|server|date): .*|{_UUID}")
_HEADER = re.compile(r"^([A-Za-z][\w-]*: )[^\r]+")
_LONG_LIST = re.compile(r'(\[(?<![^\n]\[)\{".{2000,})')  # at the start of a line; "^" would be tried at every character
# People sometimes note credentials in the name of an object.
_CREDENTIALS_IN_NAME = re.compile(r"(?i)((?<![a-z])(?:pass(?:word|wd|phrase)?|pwd?|psk|pin|login)[ :=]|\b(?:root|admin)[/:])(.*)")


def redact_responses(text: str, pseudonymiser: Pseudonymiser) -> str:
    """Redact API responses, preserving their line count and JSON structure.

    JSON values are masked according to their keys. HTTP status lines and a few harmless headers stay, other headers lose their values, and
    any remaining text is redacted like a log.

    Args:
        text: HTTP responses or bare JSON, each below a "### PATH" line.
    """

    @lru_cache(maxsize=4096)
    def mask_value(key: str, literal: str) -> str:
        """Redact a JSON string or number, given as its source text, according to its key."""
        if literal.startswith('"'):
            return _mask_string(normalise_key(key), literal, pseudonymiser)
        return _mask_number(normalise_key(key), literal)

    def mask_member(match: re.Match[str]) -> str:
        """Redact the JSON value at the end of a match, keeping its key and the harmless text that the pattern skipped."""
        skipped, key_and_colon, key, value = match.groups("")
        if not value:
            return match[0]
        return skipped + key_and_colon + mask_value(key, value)

    def mask_line(line: str) -> str:
        """Redact one line as JSON, as an HTTP header or, failing that, as a log message."""
        if _JSON.match(line):
            return _VALUE.sub(mask_member, line)
        if _SAFE_LINE.fullmatch(line):
            return line
        if line.endswith("\r"):  # HTTP headers end in CRLF
            line = _HEADER.sub(rf"\1{HIDDEN}", line)
        return free_text.redact_log(line)

    parts = []
    for position, part in enumerate(_LONG_LIST.split(text)):
        # Long lists skip the slow search for keywords. The values that they keep are searched one by one.
        is_long_list = position % 2 == 1  # split() puts the matches at odd positions
        scrubbed = part if is_long_list else pseudonymiser.scrub_text(part)
        parts.append("\n".join(map(mask_line, scrubbed.split("\n"))))
    return "".join(parts)


def _mask_credentials_in_name(name: str) -> str:
    """Mask the text after a word like "password" in an object's name, except for very common words and harmless values."""
    return _CREDENTIALS_IN_NAME.sub(lambda match: match[1] + free_text.redact_comment(match[2]), name)


@lru_cache(maxsize=1024)
def normalise_key(key: str) -> str:
    """Convert a JSON key to lower case without separators, such as "binding:host_id" to "bindinghostid"."""
    return re.sub(r"[ _:-]", "", key.lower())


def is_secret_field(field: str) -> bool:
    """Return whether a result of normalise_key() suggests a key, password or token."""
    return _SECRET_FIELD.search(field) is not None


def _mask_number(field: str, literal: str) -> str:
    """Mask a JSON number if its field name suggests a PIN, key or code. Short codes, such as an HTTP status, stay."""
    is_long_code = field.endswith("code") and len(literal) > 3
    if is_long_code or is_secret_field(field):
        return f'"{HIDDEN}"'
    return literal


def _mask_string(field: str, literal: str, pseudonymiser: Pseudonymiser) -> str:
    """Redact a JSON string literal, including its quotes, according to the name of its field.

    A literal that cannot be decoded is masked entirely. A truncated one stays without its closing quote.
    """
    try:
        text = _decode_string(literal)
    except ValueError:
        is_closed = len(literal) > 1 and literal.endswith('"')
        return f'"{HIDDEN}"' if is_closed else f'"{HIDDEN}'
    if _is_harmless(field, text):
        return literal
    clean = _mask_text(field, text, pseudonymiser)
    return literal if clean == text else json.dumps(clean)


def _decode_string(literal: str) -> str:
    """Decode a JSON string literal, skipping the JSON parser if it has no escapes. Raise ValueError if it is malformed."""
    if "\\" not in literal and literal.count('"') >= 2:
        return literal[1:-1]
    text: str = json.loads(literal, strict=False)
    return text


def _is_harmless(field: str, text: str) -> bool:
    """Return whether a JSON string is empty, is an ID or address outside a secret field, or is already redacted."""
    if not text:
        return True
    if _ID_OR_ADDRESS.fullmatch(text) and not is_secret_field(field):
        return True
    # Text that starts with a pseudonym could still have a secret after it, so it must also pass the strictest filter unchanged.
    return text.startswith(PSEUDONYM_PREFIX) and free_text.redact_comment(text) == text


def _mask_text(field: str, text: str, pseudonymiser: Pseudonymiser) -> str:
    """Redact the decoded text of a JSON field, given the field's name in lower case without separators.

    Allowed fields, BGP status and messages are filtered for secrets. A DHCP option stays if it is an MTU or a list of addresses. Any other
    text is masked entirely.
    """
    # A malformed ID is kept so that checks can report it.
    if field in _ALLOWED_FIELDS or (field.endswith("id") and _MALFORMED_ID.fullmatch(text)):
        return _mask_credentials_in_name(pseudonymiser.scrub_text(text))
    if field in ("optvalue", "value") and _PLAIN_DHCP_OPTION.fullmatch(text):
        return text
    if field == "bgpstatus":
        return free_text.redact_bgp_sessions(pseudonymiser.scrub_text(text))
    if field in ("message", "statusmessage"):
        return free_text.redact_log(pseudonymiser.scrub_text(text, prose=True))
    return HIDDEN
