# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sed programs that mark well-known secrets on the host. c_scrub in redact.sh replaces what they mark.

Host and controller give a value the same pseudonym, so hosts can be compared: ***REDACTED(len=12,sha8=1a2b3c4d)***, or
***REDACTED(default)*** for MidoNet's default password. A host prints a plain ***REDACTED*** if it has no SHA-256 tool or no key; the key
is never sent as an argument, which other users could read. PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

from collections.abc import Mapping

# sed wraps each secret in these control characters, after removing any that were in the text.
OPEN, CLOSE = "\x1e", "\x1f"

# Basic regular expressions only, without \| and without the flag I: the host may have any sed.
_NO_SEPARATORS = f"y/{OPEN}{CLOSE}/??/"
_BLANK = "[[:blank:]]"
# The second group of a match, marked as a secret.
_SECOND = rf"{OPEN}\2{CLOSE}"
# Skips the remaining rules once a line has matched.
_DONE = "\nt"


def _any_case(word: str) -> str:
    return "".join(f"[{char.upper()}{char}]" if char.isalpha() else char for char in word)


_KEYS = ("passw", "passphrase", "secret", "psk", "private_key", "privatekey", "credential", "connection_string", "community")
# The key must end in these: "num_tokens" and "passive" are not secrets.
_EXACT_KEYS = ("token", "pass", "tasks_db_connection", "superdigest")


def _assignments() -> str:
    """Rules for "key = value" and "key: value" lines. The secret is the rest of the line."""
    start = rf"^\([[:blank:]#;\"']*[A-Za-z0-9_.-]*%s[A-Za-z0-9_.-]*[\"']\{{0,1\}}{_BLANK}*[=:]{_BLANK}*\)\([^[:blank:]].*\)$"
    exact = rf"^\([[:blank:]#;\"']*[A-Za-z0-9_.-]*%s[\"']\{{0,1\}}{_BLANK}*[=:]{_BLANK}*\)\([^[:blank:]].*\)$"
    lines = [f"s/{start % _any_case(key)}/\\1{_SECOND}/{_DONE}" for key in _KEYS]
    lines += [f"s/{exact % _any_case(key)}/\\1{_SECOND}/{_DONE}" for key in _EXACT_KEYS]
    return "\n".join([*lines, _URLS])


# user:password@ in a URL.
_URLS = rf"s#\(://[^/:@[:space:]]*:\)\([^@/[:space:]]*\)@#\1{_SECOND}@#g"

# Quagga prefixes a hashed password with "8".
_TO_END = rf"\(8{_BLANK}\{{1,\}}\)\{{0,1\}}\([^[:blank:]].*\)$"


def _routing_passwords() -> str:
    """Rules for the configuration of Quagga and FRR."""
    keywords = (
        rf"^{_BLANK}*password",
        rf"^{_BLANK}*enable{_BLANK}\{{1,\}}password",
        rf"{_BLANK}password",
        rf"{_BLANK}md5",
        "authentication-key",
        "key-string",
    )
    lines = [rf"s/\({keyword}{_BLANK}\{{1,\}}\){_TO_END}/\1\2{OPEN}\3{CLOSE}/{_DONE}" for keyword in keywords]
    lines.append(rf"s/\(snmp-server community{_BLANK}\{{1,\}}\)\([^[:space:]]*\)/\1{_SECOND}/")
    return "\n".join(lines)


def _arguments() -> str:
    """Rules for "key=value" and "--key value" on a command line."""
    lines = [
        rf"s/\({_any_case(key)}[A-Za-z0-9_.-]*=\)\([^[:space:]]*\)/\1{_SECOND}/g"
        for key in ("passw", "passphrase", "secret", "psk", "credential", "superdigest")
    ]
    lines.append(rf"s/\({_any_case('token')}=\)\([^[:space:]]*\)/\1{_SECOND}/g")
    lines += [
        rf"s/\(--[A-Za-z0-9-]*{_any_case(key)}[A-Za-z0-9-]*{_BLANK}\{{1,\}}\)\([^-[:space:]][^[:space:]]*\)/\1{_SECOND}/g"
        for key in ("passw", "passphrase", "secret", "token")
    ]
    return "\n".join([*lines, _URLS])


def _parameters() -> str:
    """Rules for secret parameters in web.xml, whose values may span several lines."""
    lines = []
    for key in ("passw", "token", "secret", "credential"):
        word = rf"[A-Za-z0-9_.-]*{_any_case(key)}[A-Za-z0-9_.-]*"
        for start in (rf"<param-name>{_BLANK}*{word}", rf"^{_BLANK}*{word}{_BLANK}*$"):
            lines += [
                rf"/{start}/,/<\/context-param>/{{",
                rf"s/\(<param-value>\)\([^<]*[^<[:blank:]][^<]*\)/\1{_SECOND}/{_DONE}",
                rf"s/^\({_BLANK}*\)\([^[:blank:]<][^<]*\)\(<\/param-value>\)/\1{_SECOND}\3/{_DONE}",
                rf"s/^\({_BLANK}*\)\([^[:blank:]<][^<]*\)$/\1{_SECOND}/{_DONE}",
                "}",
            ]
    return "\n".join(lines)


# The sed program for each name in a command's "scrub" list.
HOST_RULES: Mapping[str, str] = {
    name: f"{_NO_SEPARATORS}\n{program}"
    for name, program in (
        ("quagga_secrets", _routing_passwords()),
        ("ini_secrets", _assignments()),
        ("yaml_secrets", _assignments()),
        ("xml_secrets", _parameters()),
        ("process_arguments", _arguments()),
    )
}
