# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find secrets in text by keyword and shape, and replace them with pseudonyms such as ***REDACTED(len=12,sha8=1a2b3c4d)***.

The hash is keyed: equal values stay equal, but cannot be guessed without the key. The line count never changes. The collector derives the
same pseudonyms on hosts (c_scrub in redact.sh).
"""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import json
import re
from typing import Iterator, NamedTuple

from ..parsing.strings import sent_bytes

PSEUDONYM_PREFIX = "***REDACTED"

# MidoNet's default Quagga password. It is public, so it gets a recognisable pseudonym.
DEFAULT_PASSWORD = "zebra_password"

# Keywords that mark a key's value as secret. "pass" must stand alone, so that "bypass" and "passive" don't match.
_WORDS = (
    r"p(?:a?ss?)?w(?:o?r)?d|passwort|passphrase|passcode|secret|token|psk(?![a-z])|private[_-]?key|community|credential|authorization|cookie"
    r"|connection[_-]?string|(?:api|shared|access|auth|master|hmac|encryption|signing)[_-]?key|auth[_-]?code"
    r"|tasks_db_connection|signature|jsessionid|(?:store|key|require)pass|sst_auth"
    r"|psw(?![a-z])|pw(?![a-z])|(?<![a-z])(?:pass|sig|secr|tok|creds?)(?![a-z])|(?-i:(?<=[a-z])Pass(?![a-z]))"
)
_VALUE = r"[ub]?\"(?:[^\"\\\n]|\\.)*\"|[ub]?'(?:[^'\\\n]|\\.)*'|\\\"[^\"\\\n]*\\\"|[^\s,;&\"'<>)\]}|]+"

# Each alternative starts with text that is rare in evidence, so one pass is enough.
# The last named group of a match is the secret.
_SECRET_PATTERN = re.compile(
    # -----BEGIN … PRIVATE KEY----- to its end, on one line or several
    r"-----BEGIN[A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----(?P<pem>[^-]*(?:-(?!----)[^-]*)*)"
    # <param-name>…password</param-name> <param-value>x</param-value>, over several lines
    rf"|<(?P<tag>param-name|key|name)>[^<\n]{{0,100}}?(?:{_WORDS})[^<\n]{{0,100}}</(?P=tag)>\s*<(?:param-value|string|value)>(?P<param>[^<]*)"
    # <password>x</password>
    rf"|<[\w:.-]{{0,40}}(?:{_WORDS})[\w:.-]{{0,40}}>(?P<element>[^<\n]*)</"
    # <property name="password">x</property>
    rf"|<\w[^<>\n]{{0,100}}?\b(?:key|name|id)=[\"'][^\"'<>\n]{{0,60}}(?:{_WORDS})[^\"'<>\n]{{0,60}}[\"'][^<>\n]{{0,80}}>(?P<named>[^<\n]+)</"
    # <add key="password" value="x"/>
    rf"|\b(?:key|name)[ \t]*=[ \t]*[\"'][^\"'\n]{{0,60}}(?:{_WORDS})[^\"'\n]{{0,60}}[\"'][^<>\n]{{0,80}}?"
    r"\bvalue[ \t]*=[ \t]*[\"'](?P<attribute>[^\"'\n]+)"
    # routers: neighbor 10.0.0.1 password x; username x secret 5 y; a setting and its value alone on a line, "bindpw x"
    r"|^[ \t]*(?:neighbor|username|enable|tacacs\S*|radius\S*|aaa\S*|crypto|isis|ppp|area)[ \t][^\n]{0,100}?"
    r"\b(?:password|secret|key)[ \t]+(?:\d[ \t]+)?(?P<peer>[^\s].*?)(?:[ \t]+address[ \t]+\S+)?[ \t\r]*$"
    rf"|^[ \t]*[\w.-]{{0,40}}(?:{_WORDS})[ \t]+(?:\d[ \t]+)?(?P<line>(?![=:])\S+)[ \t\r]*$"
    r"|\bmessage-digest-key[ \t]+\d+[ \t]+md5[ \t]+(?P<ospf>\S+)"
    r"|\bkey[ \t][^\n]{0,80}?\bmd5[ \t]+(?:\d[ \t]+)?(?P<md5>\S+)[ \t\r]*$"
    r"|\b(?:authentication-key|key-string)[ \t]+(?:\d[ \t]+)?(?P<keystring>\S+)"
    r"|\b(?:snmp-server[ \t]+community|r[ow]community6?)[ \t]+(?P<snmp>\S+)"
    r"|^[ \t]*com2sec6?[ \t]+(?:-Cn[ \t]+\S+[ \t]+)?\S+[ \t]+\S+[ \t]+(?P<com2sec>\S+)"
    # TCP-MD5 keys in the output of ss
    r"|\bmd5keys:(?P<md5keys>\S+)"
    # ZooKeeper's super user, in zoo.cfg and among the arguments of its process
    r"|\bsuperDigest[ \t]*[=:][ \t]*(?P<digest>[^\s\"'<]+)"
    # ipsec.secrets; ZooKeeper's addauth and JAAS users
    r"|:[ \t]*(?:PSK|RSA|XAUTH|EAP)[ \t]+(?P<ipsec>\"[^\"\n]*\"|0[sx]\S+)"
    r"|\baddauth[ \t]+\w+[ \t]+(?P<addauth>\S+)"
    r"|\buser_\w+[ \t]*=[ \t]*(?P<jaas>\"[^\"\n]*\")"
    # --password x
    rf"|(?<![\w-])--[\w-]{{0,40}}(?:{_WORDS})[\w-]{{0,40}}[ \t]+(?P<option>(?!-)[^\s\"']+)"
    # sshpass -p x, mysql -px, ipmitool -P x, curl -u user:x, IDENTIFIED BY 'x', qemu -object secret,data=x
    r"|\bsshpass[ \t]+-p[ \t]*(?P<sshpass>\S+)"
    r"|\b(?:mysql\w{0,10}|ipmitool|snmp[a-z]{3,10}|ldap[a-z]{3,10}|redis-cli|cqlsh|mongo|docker[ \t]+login|openssl[ \t]+enc)\b"
    r"[^\n]{0,100}?[ \t]-[pcwak][ \t]?(?P<mysql>[^\s-]\S*)"
    r"|\bsecret,\S{0,100}?\bdata=(?P<qemu>[^\s,]+)"
    r"|\bcurl\b[^\n]{0,200}?[ \t](?:-u|--user)[ \t]*[^\s:]{1,60}:(?P<curl>\S+)|\bidentified by (?:password )?'(?P<sql>[^'\n]+)'"
    # password 'x'; credentials joe:x; passphrase set: x
    r"|\b(?:password|passphrase|passcode|secret|token)[ \t]+(?P<quoted>\"[^\"\n]+\"|'[^'\n]+')"
    r"|\bcredentials?[ \t]+[\w.-]{1,60}[:/](?P<pair>[^\s\"',;)]+)"
    r"|\bauthenticate[ \t]+[\w.-]{1,60}[:/](?P<login>[^\s\"',;)]+)"
    r"|\b(?:password|passphrase|passcode|secret)(?:[ \t]+\w{1,12}){1,3}:[ \t]+(?P<labelled>[^\s\"',;)]+)[ \t\r]*$"
    # the password is x; with token x (only values that mix letters and digits)
    r"|\b(?:password|passphrase|passcode|secret|token|credentials?|wpa-psk|community string|(?:api|access|auth) key)"
    r"(?:[ \t]+(?:is|was|now|changed|set|reset|to|for)){0,4}"
    r"[ \t]+[\"']?(?P<sentence>(?=[^\s\"']{0,60}\d)(?=[^\s\"']{0,60}[A-Za-z])(?!\*\*\*)(?![\w-]{0,60}[=:])[^\s\"',;)]{5,})"
    # a block of YAML: all lines that are indented further than its key
    rf"|^(?P<indent>[ \t]*)[\w.-]{{0,40}}(?:{_WORDS}):[ \t]*[|>][+-]?[ \t\r]*(?P<block>(?:\n(?P=indent)[ \t][^\n]*)+)"
    # password: on one line, its value on the next
    rf"|^[ \t]*(?:-[ \t]+)?[\"']?[\w.-]{{0,40}}(?:{_WORDS})[\w.-]{{0,20}}[\"']?[ \t]*[:=]"
    r"[ \t]*[|>]?[+-]?[ \t]*\r?\n(?:[ \t]+|[ \t]*-[ \t]+)(?:value:[ \t]+)?(?P<below>[^\s:=#-][^\n:=]*)$"
    # user:password@ in a URL
    r"|://[^\s/:@\"'<>\[]{0,100}:(?!\d+/)(?P<url>[^\s\"'<>]{1,200})@"
    # tokens in paths, and long random path components
    r"|/tokens?/(?P<intoken>[\w.~%-]{8,})"
    r"|(?<=/)(?P<path>(?-i:(?=[\w-]{0,100}[a-z])(?=[\w-]{0,100}[A-Z]))(?=[\w-]{0,100}\d)[\w-]{20,200})(?=[/?\s\"']|$)"
    # anything_key = 1f2e3d4c5b6a7988
    r"|key[\"']?[ \t]*[:=][ \t]*[\"']?(?P<key>(?=[^\s\"',;]{0,200}\d)(?=[^\s\"',;]{0,200}[a-z])(?!0x)\w[\w+/=.-]{15,200})"
    # recognisable formats: password hashes, Ceph keys, Fernet and JSON web tokens, HTTP credentials
    r"|(?<!\w)(?P<crypt>\$(?:[156y]|2[aby]|argon2\w{1,2})\$[^\s:\"',]{8,})"
    r"|\b(?P<shape>(?-i:AQ)[\w+/]{30,40}==|(?-i:gAAAA)[\w-]{20,}=*|(?-i:eyJ)[\w-]{10,2000}\.[\w-]{10,2000}\.[\w-]*"
    r"|(?-i:AKIA[0-9A-Z]{16})|(?-i:gh[opsru]_)\w{30,}|(?-i:xox[abeprs]-)[\w-]{10,}|(?-i:glpat-)[\w-]{20,})"
    r"|\b(?:Bearer|Basic|Digest)[ \t]+(?P<bearer>(?=[^\s\d+/=]{0,200}[\d+/=])[\w+/.~-]{8,}=*)"
    # "token": {"id": "x"}; key = value, key: value, "key": "value", ('key', 'value'), -Dkey=value
    rf"|(?=[pstcajmhe])(?P<keyword>{_WORDS})"
    r"(?:[\w-]{0,20}\"[ \t]*:[ \t]*\{[^{}\n]{0,200}?\"(?:id|value|key|data)\"[ \t]*:[ \t]*\"(?P<inner>[^\"\n]+)\""
    r"|(?P<key_suffix>[\w.-]{0,40})(?P<key_quote>\\?[\"']?)(?P<sep>[ \t]*(?:=>|->|:=|[=:]|(?<=[\"']),(?=[ \t]*[\"']))[ \t]*)"
    rf"(?P<value>{_VALUE}))",
    re.IGNORECASE | re.MULTILINE,
)

# A second pass for logs and errors. These patterns are too broad for other output.
_SECRET_IN_PROSE = re.compile(
    # a keyword, then punctuation (possibly escaped), then a mix of letters and digits
    rf"(?:{_WORDS}|\bpin|sessionid)(?:s|_?id)?(?:&\w{{2,4}};|%[0-9a-f]{{2}}|CDATA|[^\w*/.,]){{1,12}}"
    r"(?P<near>(?=[a-z]{0,60}\d)(?=\d{0,60}[a-z])(?!0x)[a-z0-9]{8}[\w+/!@#$^~-]*)"
    r"|(?:\b(?:auth_|require)pass|-(?:store|key)pass|[ \t]-pw|\bneighbor \S+ password|\b(?:add_user|change_password) \S+)"
    r"[ \t]+(?P<argument>[^\s\"']+)"
    r"|(?:\bauth[ =](?:digest:)?[\w.-]{1,60}:|[ \t]-U[ \t]?[\w.-]{1,60}%)(?P<account>[^\s\"',;]+)"
    r"|\bauthentication failed(?::| for) [a-z][\w-]{0,60}/(?P<failed>\w[^\s\"',;.]*)(?!\S)"
    # the rest of a password with punctuation in it
    r"|\)\*\*\*[;,&|](?P<remainder>\w[^\s\"'=:]{0,200})(?!\S)"
    r"|(?:credentials\([\w.-]{1,60}, ?|\bmd5 key (?=\S{0,60}\d)|'token': \{u?'id': u?'|\bpass(?:word|phrase) for \S+ is (?=\S{0,60}\d)"
    r"|\bhtpasswd -\w+ \S+ \S+ |; ?(?:sid|session)=)(?P<last>[^\s\"',;)]+)"
    r"|:(?P<chpasswd>[^\s:\"'|]{1,200})[\"']?[ \t]*\|[ \t]*chpasswd"
    rf"|\bvalue=\"(?P<before>[^\"\n]{{1,200}})\"[ \t]+(?:key|name)=\"[\w.-]{{0,60}}(?:{_WORDS})"
    r"|pass(?:word|phrase)s?(?:&quot;:&quot;|><!\[CDATA\[|[\":= ]{0,3}[\[{]\"?|=\")(?P<enclosed>[^\s\"&<>\]}]+)"
    r"|\b(?:with|login \S+) password (?!auth)(?P<used>[^\s\"',;]+)"
    r"|\bpassword (?:is|was) [\"'](?P<stated>[^\"'\n]+)",
    re.IGNORECASE,
)

# Structured lines that contain user-chosen names or comments. Values are scrubbed one by one to keep the structure.
_STRUCTURED = re.compile(
    r'^(?:(?<!:\n)(?P<json>[ \t\[\]{},]*".*)'
    r'|(?P<firewall_rule>(?:\[\d+:\d+\] )?-A .*|\t\t.*\b(?:(?:comment|prefix) "|vmap \{).*)'
    r"|(?P<iptables_row>(?=.{0,80} -- )(?:(?!/\* ).)*/\* )(?P<comment>.*?)(?P<options> \*/.*)"  # iptables -L
    r"|(?P<cli_row>(?:midonet> )*[a-z]+ \S+ name )(?P<name>.*)(?P<rest> (?:state|alive|type) .*))",
    re.MULTILINE,
)
# A string may be cut off by the end of the text.
_STRING = r'"(?P<string>[^"\\]*(?:\\.?[^"\\]*)*)(?P<closing_quote>"?)'
_RULE_WORD = re.compile(rf"{_STRING}|\S+")
_JSON_TOKEN = re.compile(rf"{_STRING}(?P<colon>\s*:)?|-?\d[\d.eE+-]*|[{{}}]")
_JSON_REST = re.compile(r"[\s\[\],truefalsn]*")
_SECRET_KEY = re.compile(rf"(?P<keyword>{_WORDS})(?P<key_suffix>[\w.-]{{0,40}})$", re.IGNORECASE)

# Suffixes that make a key harmless, as in password_file or token_ttl.
_NON_SECRET_KEY_SUFFIX = re.compile(
    r"s?[_.-]?(?:file|path|dir|location|ttl|timeout|expir|len|type|count|size|auth|require|prompt|enable|disable|policy|cache|interval"
    r"|ar(?:y|ies|iat)|less|i[sz]e|ur[il]|endpoint|alias|algorithm|provider|encrypt|lifetime|valid|id(?![a-z])|name|format|_?hash_?alg"
    r"|warn|retr|limit|per|rate)",
    re.IGNORECASE,
)
_NON_SECRET_VALUE = re.compile(
    r"(?:true|false|null|none|nil|yes|no|on|off|undefined|\.{3}|\*+|x+|-+|\$\{[^}]*\}?|<[^>]*>?|\{.*|\[.*)?", re.IGNORECASE
)
_NUMBER = re.compile(r"[+-]?\d+(?:\.\d+)?%?|0x[0-9a-f]+", re.IGNORECASE)
_BGP_COMMUNITY = re.compile(
    r"\d+:\d+(?::\d+)?|internet|local-as|no-export|no-advertise|none|additive|both|extended|standard", re.IGNORECASE
)
_KEY_AT_LINE_START = re.compile(r"[ \t#;]*[\"']?[\w.-]*")
_REST_OF_LINE = re.compile(r"[^\r\n]*")


# The pattern only runs on lines that contain one of these. A literal search is about a hundred times faster,
# and most evidence contains none.
_TRIGGERS = (
    *("pass", "secret", "token", "psk", "privatekey", "private_key", "community", "credential", "authorization", "cookie"),
    *("connection_string", "connectionstring", "api_key", "apikey", "shared_key", "sharedkey", "tasks_db_connection"),
    *("md5", "authentication-key", "key-string", "com2sec", ": rsa", ": xauth", ": eap", "addauth", "user_"),
    *("gaaaa", "eyj", "bearer", "basic", "digest", "private key", "akia", "ghp_", "gho_", "ghs_", "xox", "glpat-"),
    *("pwd", "access", "api-key", "auth-", "auth_", "authkey", "authcode", "signature", "sessionid", "mysql", "curl", "identified by"),
    *("pswd", "pwrd", "shared-key", "api key", "auth key", "authenticat", "tacacs", "radius", "ipmitool", "ldap"),
    *("snmpw", "snmpg", "snmps"),
    *("psw", "crypto", "redis-cli", "docker login", "openssl", "aaa-", "_key", "-key"),
    *("$1$", "$5$", "$6$", "$y$", "$2a$", "$2b$", "$2y$", "$argon", "=aq", " aq"),
    *("pw=", "pw:", "pw ", 'pw"', "sig=", "sig:", "secr", "tok=", "tok:", "tok ", "cred"),
    *("masterkey", "hmac", "encryptionkey", "signingkey", "cqlsh", "mongo", "auth=", "auth ", "add_user", "smbclient"),
    *("pin=", "pin:"),
)
# How far to look for the ends of a line, in characters.
_MAX_LINE_SEARCH = 5_000
# Triggers whose secret can be on a later line, and how many characters to look ahead.
_MULTILINE_TRIGGERS = (("private key", 20_000), ("name>", 2_000), ("key>", 2_000), (": |", 2_000), (": >", 2_000))


# A random string: mixed case, at least two digits, and no run long enough to be a word.
_RANDOM = re.compile(
    r"(?<![A-Za-z0-9])(?!0x)(?=[A-Za-z]{0,9}[0-9][A-Za-z0-9]*?[A-Za-z][A-Za-z0-9]*?[0-9])(?=[A-Z0-9]*[a-z])(?=[a-z0-9]*[A-Z])"
    r"(?![A-Za-z0-9]*(?:[a-z]{4}|[A-Z]{5}|[0-9]{5}))[A-Za-z0-9]{8,}"
)
_CHARACTER_CLASS_RUN = re.compile(r"[a-z]+|[A-Z]+|[0-9]+")


class _Replacement(NamedTuple):
    """The start and end offsets of a secret, and the text that replaces it. The text is None for a false match."""

    start: int
    end: int
    text: str | None


def _looks_random(word: str) -> bool:
    """Return whether a word switches between lower case, upper case and digits more often than ordinary names do."""
    switches = len(_CHARACTER_CLASS_RUN.findall(word)) - 1
    return switches >= 0.6 * len(word)


def _candidate_spans(text: str) -> list[tuple[int, int]]:
    """Return the sorted, non-overlapping (start, end) spans of a text that may contain a secret.

    The slow patterns only run on these spans. Each covers a line with a trigger word, such as "pass", and any following lines that may hold
    the value.
    """
    if len(text) < 3:  # shorter than any trigger
        return []
    # U+0130 is the only character that lower() lengthens, which would shift the offsets.
    lowered = text.replace("\u0130", "i").lower()
    merged: list[tuple[int, int]] = []
    for start, end in sorted(_triggered_lines(lowered)):
        search_end = _find_search_end(lowered, start, end)
        if merged:
            previous_start, previous_end = merged[-1]
            if start <= previous_end:
                merged[-1] = (previous_start, max(search_end, previous_end))
                continue
        merged.append((start, search_end))
    return merged


def _triggered_lines(lowered: str) -> Iterator[tuple[int, int]]:
    """Yield the (start, end) span of each line that has a trigger word, such as "pass", or a URL followed by "@".

    The text must be in lower case. The spans are unordered, and a line is repeated for each different trigger in it.
    """
    for trigger in [trigger for trigger in _TRIGGERS if trigger in lowered]:  # on a short text, "in" is much quicker than find()
        offset = lowered.find(trigger)
        while offset >= 0:
            start, end = _line_around(lowered, offset)
            yield start, end
            offset = lowered.find(trigger, end)
    offset = lowered.find("://")
    while offset >= 0:
        start, end = _line_around(lowered, offset)
        if lowered.find("@", offset, end) >= 0:
            yield start, end
        offset = lowered.find("://", end)


def _find_search_end(lowered: str, start: int, end: int) -> int:
    """Return the offset up to which to search for a secret whose keyword is in the line lowered[start:end].

    The value may be on the next line if this line ends in a separator. Private keys, XML values and YAML blocks can extend further.
    """
    search_end = end
    # A YAML block may start with "|-" or ">+", hence the stripped signs.
    value_may_follow = lowered[start:end].rstrip().rstrip("+-").endswith((":", "|", ">", "="))
    if value_may_follow:
        search_end = _line_end(lowered, min(end + 1, len(lowered)))
    for trigger, distance in _MULTILINE_TRIGGERS:
        if lowered.find(trigger, start, end) >= 0:
            search_end = max(search_end, _line_end(lowered, min(end + distance, len(lowered))))
    return search_end


def _line_around(text: str, offset: int) -> tuple[int, int]:
    """Return the (start, end) span of the line at an offset, or of a window around the offset if the line is very long."""
    start = text.rfind("\n", max(0, offset - _MAX_LINE_SEARCH), offset) + 1
    line_starts_out_of_reach = start == 0 and offset > _MAX_LINE_SEARCH
    if line_starts_out_of_reach:
        start = offset - _MAX_LINE_SEARCH // 10
    end = text.find("\n", offset, offset + _MAX_LINE_SEARCH)
    if end < 0:
        end = min(offset + _MAX_LINE_SEARCH, len(text))
    return start, end


def _line_end(text: str, offset: int) -> int:
    end = text.find("\n", offset)
    return len(text) if end < 0 else end


def _is_non_secret(keyword: str, key_suffix: str, value: str) -> bool:
    """Return whether a value is harmless although its key contains a keyword such as "password" or "token".

    Examples are a value that is already redacted, `password_file=/x`, `password=null`, a count such as `num_tokens=256`, a numeric cookie
    and a BGP community.

    Args:
        keyword: The keyword found in the key, in lower case.
        key_suffix: The rest of the key after the keyword, such as "_file".
    """
    if PSEUDONYM_PREFIX in value or _NON_SECRET_KEY_SUFFIX.match(key_suffix) or _NON_SECRET_VALUE.fullmatch(value):
        return True
    is_plural = key_suffix.startswith(("s", "S"))
    if _NUMBER.fullmatch(value) and (is_plural or keyword in ("cookie", "community")):
        return True
    return keyword == "community" and _BGP_COMMUNITY.fullmatch(value) is not None


def _is_secret_member(key: str, value: str) -> bool:
    """Return whether the key of a JSON member marks its value as a secret.

    A key that merely ends in "key" only counts if the value looks like one: a long mix of letters and digits.
    """
    match = _SECRET_KEY.search(key)
    if match and not _is_non_secret(match["keyword"].lower(), match["key_suffix"], value):
        return True
    return key.lower().endswith("key") and _SECRET_PATTERN.fullmatch(f"key={value}") is not None


def _is_false_match(group_name: str, value: str) -> bool:
    """Return whether a suspected secret is in fact blank, already redacted or harmless.

    Args:
        group_name: The pattern's group that captured the value. "snmp" may capture a BGP community instead of an SNMP one, and "option"
            (`--password x`) a placeholder such as "none".
    """
    if not value.strip() or PSEUDONYM_PREFIX in value:
        return True
    if group_name == "snmp":
        return _BGP_COMMUNITY.fullmatch(value) is not None
    if group_name == "option":
        return _NON_SECRET_VALUE.fullmatch(value) is not None
    return False


def _is_json(line: str) -> bool:
    """Return whether a line consists only of JSON tokens and does not end with a key whose value is on the next line."""
    return _JSON_REST.fullmatch(_JSON_TOKEN.sub("", line)) is not None and not line.endswith(":")


def _split_quotes(value: str) -> tuple[str, str, str]:
    """Split a value into (opening quote, content, closing quote).

    The opening quote includes any Python prefix, as in u'x'. Both quotes are "" for an unquoted value.
    """
    for quote in ('\\"', '"', "'"):
        if value.endswith(quote) and len(value) >= 2 * len(quote):
            content_start = value.index(quote) + len(quote)
            return value[:content_start], value[content_start : -len(quote)], quote
    return "", value, ""


def _before_keyword(assignment: re.Match[str]) -> str:
    """Return the text from the start of the line to the matched keyword, such as "db_" in "db_password=x"."""
    text = assignment.string
    earliest = max(0, assignment.start() - _MAX_LINE_SEARCH)
    line_start = text.rfind("\n", earliest, assignment.start()) + 1
    return text[max(line_start, earliest) : assignment.start()]


def _rest_of_line(assignment: re.Match[str]) -> str:
    """Return the value of a matched "key = value", extended to the end of its line.

    If a quote precedes the key, as in `-H "Authorization: Basic x"`, the value ends at the closing quote instead.
    """
    rest = _REST_OF_LINE.match(assignment.string, assignment.start("value"))
    value = rest[0] if rest else assignment["value"]
    before = _before_keyword(assignment)
    for quote in "\"'":
        if quote in before:
            return value.partition(quote)[0].rstrip()
    return value.rstrip()


class Pseudonymiser:
    """A filter that replaces the secrets in a text with pseudonyms, preserving its lines.

    Under one key, equal secrets get equal pseudonyms.

    Attributes:
        host_key: 64 hexadecimal digits that are derived from the key but do not reveal it. The collector uses them to compute the same
            pseudonyms on hosts.
    """

    def __init__(self, key: bytes) -> None:
        """Set up the keyed hash from `key`, which can be any secret bytes."""
        self.host_key = hmac.new(key, b"midonet.diagnostics pseudonyms", hashlib.sha256).hexdigest()
        self._keyed_hash = hashlib.sha256(self.host_key.encode("ascii"))

    def scrub_text(self, text: str, prose: bool = False) -> str:
        """Replace the secrets in a text with pseudonyms, in linear time.

        Args:
            prose: The text is a log, an error message or a configuration file. Broader patterns then apply, and random-looking strings
                count as secrets. In other output, such strings may be names.
        """
        regions = _candidate_spans(text)
        if any(_SECRET_PATTERN.search(text, start, end) for start, end in regions):
            text = self._scrub_by_structure(text)
        if not prose:
            return text
        if regions:
            text = self._scrub_plain(text, _SECRET_IN_PROSE)
        # This comes last, because the pattern would miss the rest of a partly replaced secret.
        return _RANDOM.sub(self._replace_if_random, text)

    def _scrub_by_structure(self, text: str) -> str:
        """Replace the secrets in a text without breaking the syntax of its JSON, firewall rules and midonet-cli rows.

        Such lines are scrubbed value by value. The text between them is scrubbed as plain text.
        """
        parts: list[str] = []
        copied_up_to = 0
        for line in _STRUCTURED.finditer(text):
            clean = self._scrub_structured_line(line)
            if clean is not None:
                parts += (self._scrub_plain(text[copied_up_to : line.start()]), clean)
                copied_up_to = line.end()
        parts.append(self._scrub_plain(text[copied_up_to:]))
        return "".join(parts)

    def _scrub_structured_line(self, line: re.Match[str]) -> str | None:
        """Replace the secrets in one structured line, value by value, or return None if the line only looked like JSON.

        The line is a rule from iptables-save or nftables, a row of `iptables -L` or of midonet-cli, or otherwise JSON.
        """
        if line["firewall_rule"]:
            return _RULE_WORD.sub(self._scrub_token, line[0])
        if line["iptables_row"]:
            return "".join(map(self._scrub_plain, line.group("iptables_row", "comment", "options")))
        if line["cli_row"]:
            return line["cli_row"] + self._scrub_plain(line["name"]) + line["rest"]
        if not _candidate_spans(line[0]):  # no keyword that hints at a secret
            return line[0]
        if _is_json(line[0]):
            return self._scrub_json(line[0])
        return None

    def _scrub_json(self, line: str) -> str:
        """Replace the secrets in a line of JSON: the whole value of a secret key, and secrets embedded in other values."""
        keys = ["", ""]  # the current key of each open object, padded so that there is always an outer key
        cache: dict[tuple[str, str], str] = {}

        def scrub_value(token: re.Match[str]) -> str:
            """Redact a JSON value according to its key, or to the enclosing object's key if its own is generic."""
            outer_key, key = keys[-2:]
            if outer_key and key in ("id", "value", "key", "data"):  # "token": {"id": "x"}
                key = outer_key
            if (key, token[0]) not in cache:
                cache[key, token[0]] = self._scrub_token(token, key)
            return cache[key, token[0]]

        def visit(token: re.Match[str]) -> str:
            """Return a JSON token's replacement: values are redacted, while keys and braces only update the stack of keys."""
            if token["colon"]:
                keys[-1] = token["string"]
            elif token[0] == "{":
                keys.append("")
            elif token[0] == "}":
                if len(keys) > 2:
                    keys.pop()
            else:
                return scrub_value(token)
            return token[0]

        return _JSON_TOKEN.sub(visit, line)

    def _scrub_token(self, token: re.Match[str], key: str = "") -> str:
        """Replace the secrets in one double-quoted string or bare word from JSON or a firewall rule.

        Args:
            key: The value's JSON key, if any. A key such as "password" makes the whole value a secret.
        """
        is_quoted = token["string"] is not None
        value = token["string"] if is_quoted else token[0]
        if _is_secret_member(key, value):
            return f'"{self.pseudonym(value)}"'
        if not is_quoted:
            return self._scrub_plain(value)
        if "\\" in value:
            with contextlib.suppress(ValueError):
                value = json.loads(f'"{value}"', strict=False)
        clean = self._scrub_plain(value)
        if clean == value:
            return token[0]
        # A string that was cut off stays without its closing quote.
        return json.dumps(clean)[:-1] + token["closing_quote"]

    def _scrub_plain(self, text: str, pattern: re.Pattern[str] = _SECRET_PATTERN) -> str:
        """Replace every secret that the pattern finds with its pseudonym, ignoring the structure of the text."""
        parts: list[str] = []
        copied_up_to = 0
        for start, end in _candidate_spans(text):
            match = pattern.search(text, start, end)
            while match is not None:
                replacement = self._replacement(match)
                if replacement.text is None:  # a harmless value may contain another match
                    resume = max(match.start() + 1, replacement.start)
                else:
                    parts += (text[copied_up_to : replacement.start], replacement.text)
                    copied_up_to = replacement.end
                    resume = copied_up_to
                match = pattern.search(text, resume, end)
        parts.append(text[copied_up_to:])
        return "".join(parts)

    def _replace_if_random(self, match: re.Match[str]) -> str:
        return self.pseudonym(match[0]) if _looks_random(match[0]) else match[0]

    def pseudonym(self, value: str) -> str:
        """Return the replacement for a secret, such as ***REDACTED(len=12,sha8=1a2b3c4d)***.

        It shows the secret's length in bytes, and the first 32 bits of SHA-256 over `host_key` and the secret. MidoNet's default Quagga
        password is public, so it is labelled "default" instead.
        """
        if value == DEFAULT_PASSWORD:
            return f"{PSEUDONYM_PREFIX}(default)***"
        data = sent_bytes(value, "surrogatepass")
        digest = self._keyed_hash.copy()
        digest.update(data)
        return f"{PSEUDONYM_PREFIX}(len={len(data)},sha8={digest.hexdigest()[:8]})***"

    def _replacement(self, match: re.Match[str]) -> _Replacement:
        """Return the span and the replacement text for a matched secret.

        The secret is the last named group that matched. The group "value" belongs to the generic "key = value" pattern, which needs further
        checks.
        """
        group_name = match.lastgroup or ""
        if group_name == "value":
            return self._assignment_replacement(match)
        start, end = match.span(group_name)
        return _Replacement(start, end, self._replace_value(group_name, match[group_name]))

    def _replace_value(self, group_name: str, value: str) -> str | None:
        """Return the text that replaces a suspected secret, or None if it is a false match.

        Args:
            group_name: The pattern's group that captured the value, such as "pem" for a private key or "md5keys" for the TCP-MD5 keys that
                `ss` prints.
        """
        if group_name == "pem":
            return self._replace_lines(value)
        if _is_false_match(group_name, value):
            return None
        if group_name == "md5keys":  # ADDRESS=KEY,ADDRESS=KEY
            return re.sub(r"=([^,=]+)", lambda key: f"={self.pseudonym(key[1])}", value)
        is_quoted = len(value) > 1 and value.startswith('"') and value.endswith('"')
        if is_quoted:
            return f'"{self._pseudonym_unless_redacted(value[1:-1])}"'
        if "\n" in value:  # a multi-line XML value or a YAML block
            return self._replace_lines(value)
        return self.pseudonym(value)

    def _replace_lines(self, value: str) -> str:
        """Replace a multi-line secret line by line, to keep the line count."""
        lines = []
        for line in value.split("\n"):
            secret = line.strip()
            lines.append(line.replace(secret, self._pseudonym_unless_redacted(secret), 1))
        return "\n".join(lines)

    def _pseudonym_unless_redacted(self, value: str) -> str:
        """Return the pseudonym of a value, or the value itself if it is empty or already a pseudonym."""
        if not value or value.startswith(PSEUDONYM_PREFIX):
            return value
        return self.pseudonym(value)

    def _assignment_replacement(self, match: re.Match[str]) -> _Replacement:
        """Return the span and the replacement text for the value in a match such as "password = x".

        The text is None for a harmless value, which is common here. Quotes are preserved. An unquoted value extends to the end of the line
        if the key starts the line or is an Authorization header.
        """
        start, end = match.span("value")
        keyword = match["keyword"].lower()
        opening, secret, closing = _split_quotes(match["value"])
        if _is_non_secret(keyword, match["key_suffix"], secret):
            return _Replacement(start, end, None)
        if closing:
            return _Replacement(start, end, opening + self.pseudonym(secret) + closing)
        key_quote = match["key_quote"]
        if key_quote:  # the key is quoted, so quote the pseudonym too, to keep JSON valid
            return _Replacement(start, end, key_quote + self.pseudonym(secret) + key_quote)
        if keyword == "authorization" or _KEY_AT_LINE_START.fullmatch(_before_keyword(match)):
            # Passwords and headers may contain spaces.
            secret = _rest_of_line(match)
        return _Replacement(start, start + len(secret), self.pseudonym(secret))
