# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find secrets in text by keyword and shape, and replace them with pseudonyms such as ***REDACTED(len=12,sha8=1a2b3c4d)***.

The hash is keyed: equal values stay equal, but cannot be guessed without the key. The line count never changes. The collector derives the
same pseudonyms on hosts (c_scrub in collector.sh). PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import json
import re
from typing import Dict, List, Optional, Tuple

MARK = "***REDACTED"

# MidoNet's default Quagga password. It is public, and worth knowing about.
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
_PATTERN = re.compile(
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
    # routers: neighbor 10.0.0.1 password x; username x secret 5 y; a line of a setting and its value, "bindpw x"
    r"|^[ \t]*(?:neighbor|username|enable|tacacs\S*|radius\S*|aaa\S*|crypto|isis|ppp|area)[ \t][^\n]{0,100}?"
    r"\b(?:password|secret|key)[ \t]+(?:\d[ \t]+)?(?P<peer>[^\s].*?)(?:[ \t]+address[ \t]+\S+)?[ \t\r]*$"
    rf"|^[ \t]*[\w.-]{{0,40}}(?:{_WORDS})[ \t]+(?:\d[ \t]+)?(?P<line>(?![=:])\S+)[ \t\r]*$"
    r"|\bmessage-digest-key[ \t]+\d+[ \t]+md5[ \t]+(?P<ospf>\S+)"
    r"|\bkey[ \t][^\n]{0,80}?\bmd5[ \t]+(?:\d[ \t]+)?(?P<md5>\S+)[ \t\r]*$"
    r"|\b(?:authentication-key|key-string)[ \t]+(?:\d[ \t]+)?(?P<keystring>\S+)"
    r"|\b(?:snmp-server[ \t]+community|r[ow]community6?)[ \t]+(?P<snmp>\S+)"
    r"|^[ \t]*com2sec6?[ \t]+(?:-Cn[ \t]+\S+[ \t]+)?\S+[ \t]+\S+[ \t]+(?P<com2sec>\S+)"
    # what ss prints for TCP-MD5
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
    r"|\b(?:password|passphrase|passcode|secret)(?:[ \t]+\w{1,12}){1,3}:[ \t]+(?P<told>[^\s\"',;)]+)[ \t\r]*$"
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
    rf"|(?=[pstcajmhe])(?P<word>{_WORDS})"
    r"(?:[\w-]{0,20}\"[ \t]*:[ \t]*\{[^{}\n]{0,200}?\"(?:id|value|key|data)\"[ \t]*:[ \t]*\"(?P<inner>[^\"\n]+)\""
    r"|(?P<tail>[\w.-]{0,40})(?P<close>\\?[\"']?)(?P<sep>[ \t]*(?:=>|->|:=|[=:]|(?<=[\"']),(?=[ \t]*[\"']))[ \t]*)"
    rf"(?P<value>{_VALUE}))",
    re.IGNORECASE | re.MULTILINE,
)

# A second pass for logs and errors. These patterns are too broad for other output.
_IN_PROSE = re.compile(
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
    r"|\bpassword (?:is|was) [\"'](?P<said>[^\"'\n]+)",
    re.IGNORECASE,
)

# Structured lines that contain user-chosen names or comments. Values are scrubbed one by one to keep the structure.
_STRUCTURED = re.compile(
    r'^(?:(?<!:\n)(?P<json>[ \t\[\]{},]*".*)'
    r'|(?P<rule>(?:\[\d+:\d+\] )?-A .*|\t\t.*\b(?:(?:comment|prefix) "|vmap \{).*)'
    r"|(?P<listed>(?=.{0,80} -- )(?:(?!/\* ).)*/\* )(?P<comment>.*?)(?P<options> \*/.*)"  # iptables -L
    r"|(?P<head>(?:midonet> )*[a-z]+ \S+ name )(?P<name>.*)(?P<rest> (?:state|alive|type) .*))",
    re.MULTILINE,
)
# A string may be cut off by the end of the text.
_STRING = r'"(?P<string>[^"\\]*(?:\\.?[^"\\]*)*)(?P<end>"?)'
_RULE_WORD = re.compile(rf"{_STRING}|\S+")
_JSON_TOKEN = re.compile(rf"{_STRING}(?P<colon>\s*:)?|-?\d[\d.eE+-]*|[{{}}]")
_JSON_REST = re.compile(r"[\s\[\],truefalsn]*")
_SECRET_KEY = re.compile(rf"(?P<word>{_WORDS})(?P<tail>[\w.-]{{0,40}})$", re.IGNORECASE)

# Suffixes that make a key harmless, as in password_file or token_ttl.
_INNOCENT_TAIL = re.compile(
    r"s?[_.-]?(?:file|path|dir|location|ttl|timeout|expir|len|type|count|size|auth|require|prompt|enable|disable|policy|cache|interval"
    r"|ar(?:y|ies|iat)|less|i[sz]e|ur[il]|endpoint|alias|algorithm|provider|encrypt|lifetime|valid|id(?![a-z])|name|format|_?hash_?alg"
    r"|warn|retr|limit|per|rate)",
    re.IGNORECASE,
)
_INNOCENT_VALUE = re.compile(
    r"(?:true|false|null|none|nil|yes|no|on|off|undefined|\.{3}|\*+|x+|-+|\$\{[^}]*\}?|<[^>]*>?|\{.*|\[.*)?", re.IGNORECASE
)
_NUMBER = re.compile(r"[+-]?\d+(?:\.\d+)?%?|0x[0-9a-f]+", re.IGNORECASE)
_BGP_COMMUNITY = re.compile(
    r"\d+:\d+(?::\d+)?|internet|local-as|no-export|no-advertise|none|additive|both|extended|standard", re.IGNORECASE
)
_OWN_LINE = re.compile(r"[ \t#;]*[\"']?[\w.-]*")
_REST = re.compile(r"[^\r\n]*")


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
_LONG = 5_000
# Triggers whose secret can be on a later line, and how many characters to look ahead.
_FAR = (("private key", 20_000), ("name>", 2_000), ("key>", 2_000), (": |", 2_000), (": >", 2_000))


# A random string: mixed case, at least two digits, and no run long enough to be a word.
_RANDOM = re.compile(
    r"(?<![A-Za-z0-9])(?!0x)(?=[A-Za-z]{0,9}[0-9][A-Za-z0-9]*?[A-Za-z][A-Za-z0-9]*?[0-9])(?=[A-Z0-9]*[a-z])(?=[a-z0-9]*[A-Z])"
    r"(?![A-Za-z0-9]*(?:[a-z]{4}|[A-Z]{5}|[0-9]{5}))[A-Za-z0-9]{8,}"
)
_RUN = re.compile(r"[a-z]+|[A-Z]+|[0-9]+")


def _changes(word: str) -> int:
    """Count the switches between lower case, upper case and digits."""
    return len(_RUN.findall(word)) - 1


def _regions(text: str) -> List[Tuple[int, int]]:
    """The sorted, non-overlapping spans of the lines that contain a trigger."""
    if len(text) < 3:
        return []
    # U+0130 is the only character that lower() lengthens, which would shift the offsets.
    low = text.replace("\u0130", "i").lower()
    spans: List[Tuple[int, int]] = []
    for word in _TRIGGERS:
        place = low.find(word)
        while place >= 0:
            start, end = _around(low, place)
            spans.append((start, end))
            place = low.find(word, end)
    place = low.find("://")
    while place >= 0:
        start, end = _around(low, place)
        if low.find("@", place, end) >= 0:
            spans.append((start, end))
        place = low.find("://", end)
    merged: List[Tuple[int, int]] = []
    for start, end in sorted(spans):
        reach = end
        if low[start:end].rstrip().rstrip("+-").endswith((":", "|", ">", "=")):  # the value may be on the next line
            reach = _line_end(low, min(end + 1, len(low)))
        for word, far in _FAR:
            if low.find(word, start, end) >= 0:
                reach = max(reach, _line_end(low, min(end + far, len(low))))
        if merged and start <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(reach, merged[-1][1]))
        else:
            merged.append((start, reach))
    return merged


def _around(text: str, place: int) -> Tuple[int, int]:
    """The span of the line at this offset, or of a window around the offset if the line is very long."""
    start, end = text.rfind("\n", max(0, place - _LONG), place) + 1, text.find("\n", place, place + _LONG)
    if not start and place > _LONG:
        start = place - _LONG // 10
    return start, end if end >= 0 else min(place + _LONG, len(text))


def _line_end(text: str, place: int) -> int:
    end = text.find("\n", place)
    return len(text) if end < 0 else end


def _bytes(text: str) -> bytes:
    """The bytes that the host sent. Surrogates that do not come from decoding are passed through."""
    try:
        return text.encode("utf-8", "surrogateescape")
    except UnicodeEncodeError:
        return text.encode("utf-8", "surrogatepass")


def _is_innocent(word: str, tail: str, value: str) -> bool:
    """Whether a value is harmless despite its key, which ends in the lower-case keyword `word` followed by `tail`."""
    return bool(
        MARK in value
        or _INNOCENT_TAIL.match(tail)
        or _INNOCENT_VALUE.fullmatch(value)
        or (_NUMBER.fullmatch(value) and (tail[:1] in ("s", "S") or word in ("cookie", "community")))
        or (word == "community" and _BGP_COMMUNITY.fullmatch(value))
    )


class Pseudonymiser:
    """Replaces secrets in text. Equal values give equal replacements under one key; the line structure stays."""

    def __init__(self, key: bytes) -> None:
        """key: any secret bytes.

        The collector gets host_key instead: 64 hexadecimal digits that do not reveal the key.
        """
        self.host_key = hmac.new(key, b"midonet.diagnostics pseudonyms", hashlib.sha256).hexdigest()
        self._keyed = hashlib.sha256(self.host_key.encode("ascii"))

    def scrub_text(self, text: str, prose: bool = False) -> str:
        """Replace the secrets in a text, in linear time.

        prose: the text is a log, error or configuration, so random-looking strings count as secrets. Elsewhere they may be names.
        """
        regions = _regions(text)
        if any(_PATTERN.search(text, start, end) for start, end in regions):
            text = self._by_structure(text)
        if not prose:
            return text
        # This comes last, because the pattern would miss the rest of a partly replaced secret.
        return _RANDOM.sub(self._unless_named, self._plain(text, _IN_PROSE) if regions else text)

    def _by_structure(self, text: str) -> str:
        parts: List[str] = []
        place = 0
        for line in _STRUCTURED.finditer(text):
            if line["rule"]:
                clean = _RULE_WORD.sub(self._value, line[0])
            elif line["listed"]:
                clean = "".join(map(self._plain, line.group("listed", "comment", "options")))
            elif line["head"]:
                clean = line["head"] + self._plain(line["name"]) + line["rest"]
            elif not _regions(line[0]):
                clean = line[0]
            elif _JSON_REST.fullmatch(_JSON_TOKEN.sub("", line[0])) and not line[0].endswith(":"):
                clean = self._json(line[0])
            else:
                continue
            parts += (self._plain(text[place : line.start()]), clean)
            place = line.end()
        return "".join([*parts, self._plain(text[place:])])

    def _json(self, line: str) -> str:
        """Scrub a line of JSON. Values of secret keys are replaced, and other values are searched."""
        keys = ["", ""]  # the current key of each open object
        searched: Dict[Tuple[str, str], str] = {}

        def clean(token: re.Match[str]) -> str:
            if token["colon"]:
                keys[-1] = token["string"]
            elif token[0] == "{":
                keys.append("")
            elif token[0] == "}":
                del keys[max(2, len(keys) - 1) :]
            else:
                key = keys[-2] if keys[-1] in ("id", "value", "key", "data") and keys[-2] else keys[-1]
                if (key, token[0]) not in searched:
                    searched[key, token[0]] = self._value(token, key)
                return searched[key, token[0]]
            return token[0]

        return _JSON_TOKEN.sub(clean, line)

    def _value(self, token: re.Match[str], key: str = "") -> str:
        """A string in double quotes, or a bare word, without secrets."""
        value = token[0] if token["string"] is None else token["string"]
        named = _SECRET_KEY.search(key)
        if (named and not _is_innocent(named["word"].lower(), named["tail"], value)) or (
            key.lower().endswith("key") and _PATTERN.fullmatch(f"key={value}")
        ):
            return f'"{self.pseudonym(value)}"'
        if token["string"] is None:
            return self._plain(value)
        with contextlib.suppress(ValueError):
            value = json.loads(f'"{value}"', strict=False) if "\\" in value else value
        clean = self._plain(value)
        return token[0] if clean == value else json.dumps(clean)[:-1] + token["end"]

    def _plain(self, text: str, pattern: re.Pattern[str] = _PATTERN) -> str:
        parts: List[str] = []
        place = 0
        for start, end in _regions(text):
            match = pattern.search(text, start, end)
            while match is not None:
                begin, after, new = self._replacement(text, match)
                if new is not None:
                    parts += (text[place:begin], new)
                    place = after
                else:  # a harmless value may contain another match
                    after = max(match.start() + 1, begin)
                match = pattern.search(text, after, end)
        return "".join([*parts, text[place:]]) if parts else text

    def _unless_named(self, match: re.Match[str]) -> str:
        return self.pseudonym(match[0]) if _changes(match[0]) >= 0.6 * len(match[0]) else match[0]

    def pseudonym(self, value: str) -> str:
        """The value's replacement: its length in bytes, and the first 32 bits of SHA-256 over host_key and the value."""
        if value == DEFAULT_PASSWORD:
            return f"{MARK}(default)***"
        data = _bytes(value)
        digest = self._keyed.copy()
        digest.update(data)
        return f"{MARK}(len={len(data)},sha8={digest.hexdigest()[:8]})***"

    def _replacement(self, text: str, match: re.Match[str]) -> Tuple[int, int, Optional[str]]:
        """The secret's start, end and replacement. The replacement is None for a false match."""
        kind = match.lastgroup or ""
        start, end = match.span(kind)
        value = text[start:end]
        if kind == "value":
            return self._assigned(text, match)
        if kind == "pem":
            return start, end, self._lines(value)
        if kind == "md5keys":
            new = re.sub(r"=([^,=]+)", lambda one: f"={self.pseudonym(one[1])}", value)
            return start, end, None if MARK in value else new
        if not value.strip() or MARK in value or (kind == "snmp" and _BGP_COMMUNITY.fullmatch(value)):
            return start, end, None
        if kind == "option" and _INNOCENT_VALUE.fullmatch(value):
            return start, end, None
        if value[0] == '"' and value[-1] == '"' and len(value) > 1:
            return start, end, f'"{self._unless_done(value[1:-1])}"'
        if "\n" in value:  # a multi-line XML value
            return start, end, self._lines(value)
        return start, end, self.pseudonym(value)

    def _lines(self, value: str) -> str:
        """Replace a multi-line secret line by line, to keep the line count."""
        return "\n".join(line.replace(line.strip(), self._unless_done(line.strip()), 1) for line in value.split("\n"))

    def _unless_done(self, value: str) -> str:
        return value if value.startswith(MARK) or not value else self.pseudonym(value)

    def _assigned(self, text: str, match: re.Match[str]) -> Tuple[int, int, Optional[str]]:
        """Like _replacement, for "key = value", where false matches are common."""
        start, end = match.span("value")
        word, tail, value = match["word"].lower(), match["tail"], match["value"]
        quote = next((mark for mark in ('\\"', '"', "'") if value.endswith(mark) and len(value) >= 2 * len(mark)), "")
        opening = value[: value.index(quote) + len(quote)] if quote else ""
        inner = value[len(opening) : len(value) - len(quote)]
        if _is_innocent(word, tail, inner):
            return start, end, None
        if not quote:
            begin = max(text.rfind("\n", max(0, match.start() - _LONG), match.start()) + 1, match.start() - _LONG)
            own_line = _OWN_LINE.fullmatch(text, begin, match.start()) is not None
            if not match["close"] and (own_line or word == "authorization"):
                # Take the rest of the line: passwords and headers may contain spaces.
                rest = _REST.match(text, start)
                end = rest.end() if rest else end
                around = next((mark for mark in "\"'" if mark in text[begin : match.start()]), "")
                closing = text.find(around, start, end) if around else -1
                end = closing if closing >= 0 else end
                inner = text[start:end].rstrip()
                end = start + len(inner)
            elif match["close"]:
                opening = quote = match["close"]  # JSON stays JSON
        return start, end, f"{opening}{self.pseudonym(inner)}{quote}"
