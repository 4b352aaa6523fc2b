# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sed programs that mark well-known secrets on the host. c_scrub in redact.sh replaces what they mark.

Host and controller give a value the same pseudonym, so hosts can be compared: ***REDACTED(len=12,sha8=1a2b3c4d)***, or
***REDACTED(default)*** for MidoNet's default password. A host prints a plain ***REDACTED*** if it has no SHA-256 tool or no key; the key
is never sent as an argument, which other users could read.
"""

from __future__ import annotations

from collections.abc import Mapping

# sed wraps each secret in these control characters, after removing any that were in the text.
OPEN, CLOSE = "\x1e", "\x1f"

# Basic regular expressions only, without \| and without the flag I: the host may have any sed.
_BLANK = "[[:blank:]]"
# The second group of a match, marked as a secret.
_MARK_GROUP_2 = rf"{OPEN}\2{CLOSE}"
# Skips the remaining rules once a line has matched.
_STOP_IF_MATCHED = "\nt"
_SPACES = "[[:space:]]*"
_NAME = "[A-Za-z0-9_.-]*"
_EQUALS = rf"[\"']\{{0,1\}}{_BLANK}*+\{{0,1\}}[=:]{_BLANK}*"
# Temporary marks, because sed has no shortest match: a secret's keyword, the start and end of its value, and the end of a parameter.
_KEYWORD, _START, _END, _PARAM_END = "\x11", "\x12", "\x13", "\x14"


def _any_case(word: str) -> str:
    """Convert a lower-case word to a case-insensitive pattern, such as "pw" to "[Pp][Ww]". Not every sed has the I flag."""
    return "".join(f"[{char.upper()}{char}]" if char.isalpha() else char for char in word)


_KEYS = ("passw", "passphrase", "secret", "psk", "private_key", "privatekey", "credential", "connection_string", "community")
# The key must end in these: "num_tokens" and "passive" are not secrets.
_EXACT_KEYS = ("token", "pass", "tasks_db_connection", "superdigest")
_SECRET_NAMES = (*(_any_case(key) + _NAME for key in _KEYS), *map(_any_case, _EXACT_KEYS))


def _assignment_rules() -> str:
    """Build the sed program that marks secrets in "key = value" and "key: value" lines, and passwords in URLs.

    If the key contains a keyword such as "passw", the whole rest of the line is the secret.
    """
    rules = [
        rf"s/^\([[:blank:]#;\"']*{_NAME}{name}{_EQUALS}\)\([^[:blank:]].*\)$/\1{_MARK_GROUP_2}/{_STOP_IF_MATCHED}" for name in _SECRET_NAMES
    ]
    return "\n".join([*rules, _URL_PASSWORD_RULE])


def _config_file_rules() -> str:
    """Build the sed program that marks secrets in configuration files, where a setting may share a line or span several.

    The program first inserts the temporary marker _START after each secret key. It then wraps the value that follows in OPEN and CLOSE, for
    the collector to replace.
    """
    return "\n".join(
        [
            *_continuation_rules(),
            # Tags are left to the rules for XML.
            f"/^{_BLANK}*</b settled",
            *(f"s/{name}{_EQUALS}/&{_START}/g" for name in _SECRET_NAMES),
            # Java's properties need no "=".
            rf"/{_START}/!s/^{_BLANK}*{_NAME}{_any_case('password')}{_BLANK}\{{1,\}}/&{_START}/",
            # Save the line in the hold space, in case its secret continues on the next one.
            f"/^[^#]*{_START}/h",
            # If a secret setting starts the line, its value is the whole rest of the line.
            rf"s/^\([[:blank:]#;\"'-]*{_NAME}[[:blank:]\"'+=:]*\){_START}\(.*\)/\1{_MARK_GROUP_2}/",
            *(rf"s/{_START}\({value}\)/{OPEN}\1{CLOSE}/g" for value in _INLINE_VALUES),
            f"s/{_START}//g",
            _URL_PASSWORD_RULE,
            ":settled",
        ]
    )


_IN_QUOTES = r'[^"\\]*\(\\.[^"\\]*\)*'
_INLINE_VALUES = ('""".*', rf'"{_IN_QUOTES}"', "'.*'", r"\[.*]", "[\"'].*", "[^,}]*")


def _continuation_rules() -> list[str]:
    """Build the sed commands that mark the continuation lines of a multi-line secret.

    sed's hold space has the secret's earlier lines, with the marker _START before the value. Each pattern is matched against those lines
    plus the current one.
    """
    last_line = r"\n[[:blank:]]*[^[:cntrl:]]*[[:space:]]*$"
    deeper_indent = rf"\n\1{_BLANK}\{{1,\}}"
    indented = rf"^\({_BLANK}*\)[^[:blank:]].*"
    no_setting = rf"[^=:[:cntrl:]]*=*{_SPACES}$"
    continuations = {
        "after a backslash": rf"\\[[:cntrl:]]\{{0,1\}}{last_line}",
        "in double quotes": rf'{_START}"{_IN_QUOTES}{last_line}',
        "in single quotes": rf"{_START}'[^']*{last_line}",
        "in triple quotes": rf'{_START}"""\("\{{0,2\}}[^"]\)*{last_line}',
        "in a block of YAML": rf"{indented}{_START}[|>].*{deeper_indent}[^[:cntrl:]]*{_SPACES}$",
        "indented": rf"{indented}{deeper_indent}[^]}}[:space:]][^{{=:[:cntrl:]]*=*{_SPACES}$",
        "below its name": rf"{_START}{_SPACES}\n[\"'[:alnum:]][^{{=:[:cntrl:]]*{_SPACES}$",
        "in a list": rf"{_START}{_SPACES}\n\(.*\n\)\{{0,1\}}{_BLANK}*- {no_setting}",
        "empty": rf"\n{_SPACES}$",
    }
    return [
        # Swap in the secret's earlier lines and, if there are any, append the current line.
        "x",
        "/./!b fresh",
        "G",
        # A password may begin with a quote that nothing closes, which must not hide the next setting or file.
        r"/\n### /b ended",
        rf"/\n[A-Za-z4]{_NAME} *= *[^=\"'[:space:]][^\"']*$/b ended",
        *(f"/{pattern}/b continued" for pattern in continuations.values()),
        "b ended",
        # The secret continues: swap the current line back in, mark all of it, and skip the remaining rules.
        ":continued",
        "x",
        rf"s/[^[:space:]].*/{OPEN}&{CLOSE}/",
        "b",
        # The secret has ended: forget it, and swap the current line back in.
        ":ended",
        "s/.*//",
        ":fresh",
        "x",
    ]


# user:password@ in a URL.
_URL_PASSWORD_RULE = rf"s#\(://[^/:@[:space:]]*:\)\([^@/[:space:]]*\)@#\1{_MARK_GROUP_2}@#g"

# Quagga prefixes a hashed password with "8".
_PASSWORD_TO_END = rf"\(8{_BLANK}\{{1,\}}\)\{{0,1\}}\([^[:blank:]].*\)$"


def _routing_password_rules() -> str:
    """Build the sed program that marks passwords, keys and SNMP communities in the configuration of Quagga and FRR."""
    keywords = (
        "^[[:blank:]!#]*password",
        rf"^{_BLANK}*enable{_BLANK}\{{1,\}}password",
        rf"{_BLANK}password",
        rf"{_BLANK}md5",
        "authentication-key",
        "key-string",
    )
    rules = [rf"s/\({keyword}{_BLANK}\{{1,\}}\){_PASSWORD_TO_END}/\1\2{OPEN}\3{CLOSE}/{_STOP_IF_MATCHED}" for keyword in keywords]
    rules.append(rf"s/\(snmp-server community{_BLANK}\{{1,\}}\)\([^[:space:]]*\)/\1{_MARK_GROUP_2}/")
    return "\n".join(rules)


def _argument_rules() -> str:
    """Build the sed program that marks secrets on a command line: in "key=value", in "--key value" and in URLs."""
    rules = [
        rf"s/\({_any_case(key)}[A-Za-z0-9_.-]*=\)\([^[:space:]]*\)/\1{_MARK_GROUP_2}/g"
        for key in ("passw", "passphrase", "secret", "psk", "credential", "superdigest")
    ]
    rules.append(rf"s/\({_any_case('token')}=\)\([^[:space:]]*\)/\1{_MARK_GROUP_2}/g")
    rules += [
        rf"s/\(--[A-Za-z0-9-]*{_any_case(key)}[A-Za-z0-9-]*{_BLANK}\{{1,\}}\)\([^-[:space:]][^[:space:]]*\)/\1{_MARK_GROUP_2}/g"
        for key in ("passw", "passphrase", "secret", "token")
    ]
    return "\n".join([*rules, _URL_PASSWORD_RULE])


def _xml_rules() -> str:
    """Build the sed program that marks the values of secret parameters, elements and attributes in XML.

    An XML value can span lines, so the program first reads the rest of the file. It then tags keywords such as "passw" with _KEYWORD, and
    puts _START and _END around their values. Finally, it marks each line of a value as a separate secret, which preserves the line count,
    and removes those temporary markers.
    """
    name = f"[A-Za-z0-9_.:-]*{_KEYWORD}[A-Za-z0-9_.{_KEYWORD}-]*"
    read_file = [f"/^{_BLANK}*<[?!A-Za-z]/!b", ":read", r"/\n### \//!{", "$!{", "N", "b read", "}", "}"]
    find_keywords = [f"s/{_any_case(key)}/&{_KEYWORD}/g" for key in ("passw", "passphrase", "token", "secret", "credential")]
    find_parameters = [
        rf"s/<\/[a-z]*-param/{_PARAM_END}&/g",
        rf"s/<\/param-value/{_END}&/g",
        ":parameter",
        rf"s/\(<param-name[^\/]*{_KEYWORD}[^{_PARAM_END}]*<param-value[^>\/]*>\)\([^{_START}]\)/\1{_START}\2/",
        "t parameter",
    ]
    find_elements = [rf"s/<\/{name}/{_END}&/g", rf"s/\(<{name}[^>\/]*>\)\([^{_END}]*{_END}<\/{name}\)/\1{_START}\2/g"]
    find_attributes = [
        rf"s/\({before}{_SPACES}={_SPACES}{quote}\)\([^{quote}<]*\){quote}/\1{_START}\2{_END}{quote}/g"
        for before in (name, f"{name}[\"']{_SPACES}value")
        for quote in "\"'"
    ]
    mark_each_line = [
        f"s/[{_KEYWORD}{_PARAM_END}]//g",
        ":mark",
        rf"s/{_START}\({_SPACES}\)\([^[:cntrl:] ][^[:cntrl:]]*\)/\1{_MARK_GROUP_2}{_START}/g",
        "t mark",
        f"s/[{_START}{_END}]//g",
    ]
    return "\n".join([*read_file, *find_keywords, *find_parameters, *find_elements, *find_attributes, *mark_each_line, _URL_PASSWORD_RULE])


# The sed program for each name in a command's "scrub" list. xml_secrets ends the program, so it comes last in a list.
HOST_RULES: Mapping[str, str] = {
    "quagga_secrets": _routing_password_rules(),
    "ini_secrets": _assignment_rules(),
    "config_secrets": _config_file_rules(),
    "xml_secrets": _xml_rules(),
    "process_arguments": _argument_rules(),
}
