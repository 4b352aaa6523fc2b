# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep only known words of free text, because no pattern can tell a password from any other word.

A word is known if the programs use it in their own messages (vocabulary.py), if the host's other output shows it anyway, or if it has the
form of a number, address, path or class, or if it is the name that a message is about. Comments and lines about logging in keep far
fewer words. All others become ***. Lines and punctuation stay.
"""

from __future__ import annotations

import errno
import re
from functools import lru_cache
from typing import Callable, NamedTuple

from ..parsing import errors
from ..services import signatures
from ..underlay import kernel_log
from .allowlists import HIDDEN
from .vocabulary import BASIC, KERNEL, WORDS

_INFLECTED_Y = re.compile(r"ie[sd]$")
_ENDING = re.compile(r"(?<=...)(?:e[sd]|ing|ly|e|(?<!s)s)$")


def stem(word: str) -> str:
    """A word as the vocabulary lists it: in lower case, without its English ending."""
    return _ENDING.sub("", _INFLECTED_Y.sub("y", word.lower()))


class Context(NamedTuple):
    """Tests whether the host's other output has a word in clear text, or as a secret."""

    is_name: Callable[[str], bool] = lambda _word: False
    is_secret: Callable[[str], bool] = lambda _word: False


_TokenTest = Callable[["re.Match[str]"], bool]

_NO_CONTEXT = Context()
_MAX_WORD_LENGTH = 200
_BASIC = frozenset(map(stem, BASIC.split()))
_STEMS = _BASIC.union(WORDS.split())
_KERNEL_STEMS = _STEMS.union(KERNEL.split())
# Facts and fixes depend on these, so they stay in any line.
_KEPT = {*signatures.PHRASES, "Keystone", "Neutron", "clouds.yaml", "HaProxy", "HAProxy", "NetworkTopologyStrategy"}
# Each has a word that could be a password on its own.
_IDIOMS = {"* GOODBYE /", "keystone login creds", "Eden Space", "Survivor Space"}
_PHRASES = "|".join(map(re.escape, sorted(_KEPT | _IDIOMS, key=len, reverse=True)))
_KEEPER_ERROR = (
    r"KeeperErrorCode = (?:No(?:Auth|Node|ChildrenForEphemerals)|AuthFailed|InvalidACL|NodeExists|NotEmpty|Bad(?:Version|Arguments))"
)
_ERROR_NAMES = frozenset(name for name in dir(errno) if name.startswith("E"))

# Lines about logging in, and traced shell commands.
_LOGIN = re.compile(
    r"pas+[wpc]|pass\b|pwd?\b|secret|\bcred|(?<![./_-])auth|(?<!ahead |debug )log(?:ged|ging)? ?(?:in|on)\b|\b(?:pin|psk|sign.?in)\b"
    r"|(?:key|trust)store|community|\bas \S+ (?:with|using) |(?<![\w/])(?:root|admin)(?: ?/ ?|:)\w| -[puw] |^\++ "
    r"|sasl|ldap|token\b(?! +:)|\baccount\b|(?:shared|api|access|private|wrong|bad|md5) key|\bX-\w",
    re.IGNORECASE,
)
# Lines that may quote a key or their input: a long number or a compound of known words may be the secret.
_SENSITIVE = re.compile(r"auth|\b(?:key|user|username|input)\b|digest|md5|crypt|unlock", re.IGNORECASE)
# Time, level, thread and logger of a log record; a whole stack frame or file name; the host's clock.
_HEAD = re.compile(
    r"### .*|\s+at [\w$.<>/@-]+\([\w .:$-]*\)(?: ~?\[\S*\])?|[\d /:.]{19,30} \w+: \[\w{5}-\w{5}\]|\w{3} \d+, [\d :]+ [AP]M \S+ \S+$"
    r"| ?(?:\d\S+ [\d:.,]+ (?:\S+ (?:- )?)?)?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|SEVERE) +(?:\[[^?]{0,300}?\] \S+|\S+ - )?"
    r"|(?:\[wdog\] )?[\d/.-]{10} [\d:.]+|\[ *\d+\.\d+\]"
)
_TOKEN = re.compile(
    rf"\*\*\*REDACTED(?:\([\w=,]+\))?\*\*\*|\\u[0-9a-fA-F]{{4}}|\\.|&\w{{2,4}};|(?:{_KEEPER_ERROR}|{_PHRASES}|{errors.REASONS})(?:(?<!\w)|(?!\w))"
    r"|(?<![\w/])(?P<path>/(?:var|etc|usr|opt|srv|mnt|data\d?|run|tmp|proc|sys|dev|lib|bin|root|home|midonet|midonet-api)(?!\w)[\w./-]*)"
    r"|\x1b\[[\d;]*m|openstack(?=: )"
    r"|(?:UnknownHostException: |No module named '?)[\w.-]+|(?i:session(?:id)?|zxid|sid|id|epoch)(?: is)?[ :=]{1,3}0x[0-9a-f]{1,16}\b"
    r"|\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5})?\b|[0-9a-f]{1,4}(?:::?[0-9a-f]{1,4}){2,7}\b|-X(?:m[sxn]|ss)\d+\w{0,2}|-XX:[+-]?\w+"
    r"|(?P<word>\w(?:(?:[\w.$!#%^+~?-]|@(?!\d+\.|[0-9a-f]{6,8}\b)|&(?!\w+;)|\*(?!\*))*\w)?)"
)
_PART = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[^\W\dA-Z_]+")
_CONSTANT_OR_SETTING = re.compile(r"[A-Z_]+|[a-z_.]+")
# Forms that are safe anywhere: tiny words, small numbers, dates, versions, devices, hosts named for their role, and classes.
_HARMLESS = re.compile(
    r"..?|\d{3}|\d{4}-\d\d-\d\d(?:T\d\d)?|v?\d{1,3}(?:\.\d{1,3})+|log4j|SLF4J|base64|sha256sum|python[23]|auth[_-]url|[Ii][Pp]v[46]"
    r"|EtherType|[Nn]on-IPv[46]|(?:FIP|NAT)64|LBaaS"
    r"|(?:eth|en[ops]|em|bond|br|vlan|zk|gw|sw|api|cas|node|compute|rack|dc)-?\d{1,3}(?:[a-z.]\d+)*"
    r"|(?:javax?|jdk|sun|scala|akka|rx|org|com|io|net|ch)\.[a-z]\w*\.[\w$.-]+|[A-Z][\w$]*(?:Exception|Error|Filter|Client|\.java|\.scala)"
)
_TECHNICAL = re.compile(
    r"...|[0-9a-f]{4}|v?\d{1,5}(?:[.-]\d{1,6})*(?i:[kmg]i?b?|[mnu]?s|sec)?|0x[0-9a-fA-F]{1,10}|lib[\w+-]+\.so[.\d]*"
    r"|(?:[a-z][a-z0-9-]*\.){2,}(?:[a-z]{2,3}|local|internal|example)"
)
_IDENTIFIER = re.compile(
    r"(?:len)?[\d.-]+(?i:[kmg]i?b?|[mnu]?s)?|[0-9a-f]{8}(?:-[0-9a-f]{4,12}){4}|CPU\d{1,4}"
    # The interfaces that MidoNet and its clients create.
    r"|(?:tap|mido|vn_i-|(?:bgp|vpn|hpx)-)[0-9a-f-]{7,11}(?:_[a-z]{1,3})?|mbgp\d{1,5}(?:_[a-z]{1,3})?"
    r"|tn(?:gre|vxlan)-(?:overlay|vtep|recirc|fip64)|midorecirc-(?:dp|host)"
)
# Words and numbers as programmers join them. People append digits directly (Welcome1), or join capitalised words (Open.Stack).
_COMPOUND = re.compile(r"(?![A-Z][a-z]+[._-](?:[A-Z][a-z]+|\d+)$|[a-z]+[._-]\d{3,4}$)_*[A-Za-z]+(?:[._$-]+(?:[A-Za-z]+|v?\d+))*")
# Capitalised words that don't end like the name of a class or state (LetMeIn).
_PASSPHRASE = re.compile(
    r"(?!\w+(?:[eo]r|ion|ed|Thread|Sta[gt]e|Config|Service|Factory|Node|Loss|Code|Net|Box|Log|Port|Id)$)(?:[A-Z][a-z]+){2,}"
)
# Where messages quote a value: 'value', user:value (but not 'name_of_setting').
_VALUE = re.compile(r"""(?<=['"])[^\W_]+['"](?!:)|(?<=[a-z]:)[A-Za-z]""")
_QUERY = re.compile(r"(?<=[\w/]\?)\w+=[^\s\"']+")
# Digits after letters in a file name, unless it is a number in hexadecimal or ends in a version (tomcat7, lib64).
_ODD_FILE = re.compile(r"^[0-9a-f]{20,}$|(?<![^\W_])(?![0-9a-f]+(?![^\W_]))[^\W_]*?[A-Za-z](?:\d{3}|\d+[A-Za-z]+\d|\d[A-Z])")
_BEFORE_ADDRESS = re.compile(r":\d{2,5}\b|/\d+\.\d|/<unresolved>|: (?:Name or service|Temporary failure|unknown error)")


class _Slot(NamedTuple):
    """The place in a program's fixed message where it names an option, a setting or a place: the text before it, and its form."""

    before: str
    form: str


_SETTING = r"[a-z][a-z0-9]*(?:[._][a-z0-9]+)+"
_LABEL = r"[A-Za-z][\w.-]{0,47}"
_SLOTS = (
    # Java. What follows "=" is a value, and another word.
    _Slot(r"VM option '[+-]?", r"[A-Z]\w+[A-Z]\w*"),
    _Slot(r"Unrecognized option: -", r"X[a-z]+"),
    _Slot(r'exec of "|container without ', "vtysh|netstat|setpriv"),  # tools that the collector runs
    # Cassandra and MidoNet's settings
    _Slot(r"remove properties \[(?:\w+, )*", _SETTING),
    _Slot(r"find property '|create property=|setting found for key '|config key: |ConfigException\$\w+: ", _SETTING),
    _Slot(r"(?:snitch's|previous) (?:data center|rack) \(|data-center name '|Local DC = |strategy option \{", _LABEL),
    _Slot(r"Saved cluster name |!= configured name |ClusterName mismatch from \S+ (?:[\w -]+!=)?", _LABEL),
    _Slot(r"Keyspace '?|for keyspace |unconfigured (?:table|columnfamily) ", _LABEL),
)
_SLOT_PATTERNS = [(re.compile(f"(?:{slot.before})$"), re.compile(slot.form)) for slot in _SLOTS]
_MAX_LEAD_LENGTH = 300
# A driver's name and its device's PCI address, at the start of a kernel message.
_DRIVER = re.compile(r" [a-z][a-z0-9_]{1,15} [0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\.\d\b")

# The text before a value: an assignment, a quote, user:value, a list or an option.
_BEFORE_VALUE = re.compile(r"""(?:[=>] *|['"`:,@]|\s--?[A-Za-z][\w-]* +)$""")
# The word before one of these errors is the shell's input, which may be a secret.
_SHELL_ERROR = re.compile(r": (?:(?:command )?not found|No such file or directory|Permission denied)")
_FUNCTION = re.compile(r"_*[a-z][a-z0-9]*(?:_+[a-z][a-z0-9]*)+|[a-z]+(?:[A-Z][a-z]+)+")
_GARBAGE_COLLECTOR = re.compile(r"(?:ParNew|DefNew|(?:Concurrent)?MarkSweep(?:Compact)?|Metaspace)\b|(?:Scavenge|Shenandoah \w+) GC\b")
_CLASS = re.compile(
    r"(?:[A-Z][a-z]+)+(?:Buffer|Cache|Channel|Context|Data|Entry|Event|Group|Interface|Map|Match|Message|Pool|Queue|Request|Resource"
    r"|Response|Route|Rule|Servlet|Session|Socket|Stream|Table|Task|Topology|Type)"
)
_KERNEL_TIME = re.compile(r"\[ *\d+\.\d+\] ")
# A kernel message starts with its source: "bcache: ", "GPFS (sda1): ", "usbhid 1-1:1.0: ". A word plus a number is no driver.
_KERNEL_SOURCE = re.compile(
    r" (?![a-z]{3}\d\d|[a-z]{4}\d+\b)"
    r"(?:(?:[a-z]{2,12}|[a-z]{1,4}\d{1,4}[a-z]{0,4})(?:[_-][a-z]{1,12}\d?){0,3}|[A-Z]{2,5})"
    r"(?: \([\w-]+\)| \d[\d:.-]*)?: "
)
_KERNEL_FRAME = re.compile(r"(?P<function>\w+)(?:\.(?:isra|part|constprop|cold|\d{1,3}))*\+0x[0-9a-f]+/0x")
_KERNEL_DEVICE = re.compile(
    r"(?:[sv]d[a-z]{1,2}|md|loop|nbd|rbd|drbd|bcache|ata|scsi|raid|nvme|CPU#)\d{1,3}(?:[np.-]\d{1,2})*|(?i:ext[234](?:-fs)?|jbd2)"
)
_AFTER_FUNCTION = (": ", " failed", " returned")

# Text that people attach to firewall rules, interfaces and BGP peers (also the last column of FRR's summary).
_REMARK = re.compile(
    r'(?P<key>(?:comment|prefix)[ =](?=")|--comment '
    r"|(?P<line>/\* |^ *(?:[\w.:-]+ ){0,3}(?:(?<= )alias|remark|(?<= )[dD]escription:?) "
    r"|^\S* +4 +[\d.]+(?: +\d+){5} +\S+ +\S+(?: \(\w+\))? +\S+ ))"
    r'(?P<text>(?(line)(?:(?!\*/).)*|(?:"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|\S+)))',
    re.MULTILINE,
)
_REMARK_WORDS = ("comment", "prefix", "esc", "alias", "remark", "/* ")
# A peer's shutdown message explains the outage, so it keeps as many words as a log.
_FROM_PEER = re.compile(r'("lastShutdownDescription":|^ +(?:Message|Shutdown message): )(.*)', re.MULTILINE)
# All options of iptables, except those that take an address, number, keyword or the name of a set; text matches in `iptables -L`.
_RULE_OPTION = re.compile(
    r"( --comment | --(?!(?:tos?\b|set|(?:hash|conn)?limit|physdev|ct|tcp|queue|zone|ttl|reject|log-level|algo|from|pol|dir|prob|mode)"
    r"|[\w-]{0,30}(?:ports?|state|range|type|mark|mask|set|source|length|mss|seconds|count|owner|group) )[\w-]+ (?![-!])|STRING match +)"
    r'("[^"\\\n]*(?:\\.[^"\\\n]*)*"?|\S+)'
)
_SAVED_RULE = re.compile(r"(?:\[\d+:\d+\] )?-A ")
# Statements of a routing daemon that take only names, addresses and numbers.
_ROUTING = re.compile(
    r"### \S+|\w+=(?:yes|no)|(?:Building|Current) configuration.*|(?!.* (?:description|remark|message) ) *(?:no )?"
    r"(?:frr|hostname|log|debug|service|line|router|bgp|address-family|network|redistribute|timers|maximum-paths|aggregate-address|vrf"
    r"|interface|route-map|match|set|access-list|(?:ip|ipv6) (?:route|address|forwarding|prefix-list|as-path|nht)"
    r"|neighbor \S+ (?:activate|shutdown|timers|interface|passive|port|bfd|weight|capability|(?!\S*(?:auth|key|pas))\w+-[\w-]+))(?: .*)?"
)
_STATEMENT = re.compile(r"[ \t]*(?:no )?(?:neighbor \S+ )?(?:[a-z][a-z-]*[ \t]|exit\S*|end$)?")
# What start scripts, the JVM and loggers print around a tool's own output, whose lines have a number or a label.
_CHATTER = re.compile(r"(?:^| )-[DX]\w|^\++ |^\w+ ?= ?|\b(?:DEBUG|INFO|WARN|WARNING|ERROR)\b|Exception\b|://|^(?!###|.*(?:[:=]|\b\d+\b))")
_DENIED_FILE = re.compile(r'\b((?:path|name)=")([^"\n]*)')


def log(text: str, context: Context = _NO_CONTEXT) -> str:
    """Mask the unknown words of a log or error message."""
    return "\n".join(_mask_message(line, context, _is_program_subject) for line in text.split("\n"))


def _mask_message(line: str, context: Context, is_subject: _TokenTest) -> str:
    """Mask a log line's unknown words. Names that `is_subject` accepts, such as functions, stay unless the line may quote a secret."""
    head = _HEAD.match(line)
    start = head.end() if head else 0
    if line.startswith("[") and (driver := _DRIVER.match(line, start)):
        start = driver.end()
    message = _QUERY.sub(HIDDEN, line[start:])
    is_known = _vocabulary_for(line, start)
    is_sensitive_line = is_known is not _is_compound
    if is_sensitive_line:
        return line[:start] + _keep_only(is_known, message, context)
    return line[:start] + _keep_only(is_known, message, context, is_subject)


def _vocabulary_for(line: str, start: int) -> Callable[[str], bool]:
    """The test for the words that a message may keep. The likelier a password is, the stricter the test."""
    if _LOGIN.search(line, start):
        return _is_basic
    if _SENSITIVE.search(line, start):
        return _is_word
    return _is_compound


def comment(text: str) -> str:
    """Mask all but the basic words of a text that a person wrote."""
    return _keep_only(_is_basic, text)


def remarks(text: str) -> str:
    """Mask all but the basic words in the comments and descriptions of a tool's output."""
    if not any(word in text for word in _REMARK_WORDS):
        return text
    return _REMARK.sub(lambda match: match["key"] + comment(match["text"]), text)


def firewall(text: str) -> str:
    """Firewall rules without free text."""
    # A saved rule is read option by option, so that nothing within quotes can start a comment.
    lines = (line if _SAVED_RULE.match(line) else remarks(line) for line in text.split("\n"))
    return _RULE_OPTION.sub(lambda match: match[1] + comment(match[2]), "\n".join(lines))


def sessions(text: str) -> str:
    """`show ip bgp neighbors` without free text."""
    return _FROM_PEER.sub(lambda match: match[1] + log(match[2]), remarks(text))


def routing(text: str) -> str:
    """A routing daemon's configuration. Statements that are not about BGP or routes keep their keyword and basic words."""

    def mask_line(line: str) -> str:
        if _ROUTING.fullmatch(line):
            return line
        keyword = _STATEMENT.match(line)
        if keyword and keyword[0]:
            return keyword[0] + comment(line[keyword.end() :])
        if line[:1] in "!#":
            return comment(line)
        return log(line)

    return "\n".join(map(mask_line, text.split("\n")))


def kernel(text: str, context: Context) -> str:
    """Mask unknown words in the kernel's log. Known messages have a fixed form, so only their file names are checked."""

    def mask_line(line: str) -> str:
        if kernel_log.signature(line[:4096]):
            return denials(line)
        if _KERNEL_TIME.match(line):
            return _mask_message(line, context, _is_kernel_subject)
        return log(line, context)

    return "\n".join(map(mask_line, text.split("\n")))


def denials(text: str) -> str:
    """Mask the file names in SELinux and AppArmor events that look like secrets."""
    return _DENIED_FILE.sub(lambda match: match[1] + _mask_path(match[2], _NO_CONTEXT), text)


def tool(text: str, context: Context) -> str:
    """Redact the messages that a tool mixes into its tables like a log. The tables stay unchanged."""

    def mask_line(line: str) -> str:
        is_message = _CHATTER.search(line) or _LOGIN.search(line) or errors.error_message(line)
        return log(line, context) if is_message else line

    return "\n".join(map(mask_line, text.split("\n")))


def _keep_only(is_known: Callable[[str], bool], text: str, context: Context = _NO_CONTEXT, is_subject: _TokenTest | None = None) -> str:
    """Mask the unknown words of a text, and the odd names in its paths."""

    def mask_token(token: re.Match[str]) -> str:
        if token["path"]:
            return _mask_path(token[0], context)
        if token["word"] is None or _may_stay(token, is_known, context):
            return token[0]
        if is_subject and not _may_be_secret(token, context) and is_subject(token):
            return token[0]
        return HIDDEN

    return _TOKEN.sub(mask_token, text)


def _may_stay(token: re.Match[str], is_known: Callable[[str], bool], context: Context) -> bool:
    """Whether a word is safe where it stands."""
    word = token["word"]
    text = token.string
    if len(word) > _MAX_WORD_LENGTH:
        return False
    is_sensitive_line = is_known is not _is_compound
    if is_sensitive_line and context.is_secret(word):
        return False
    if _VALUE.match(text, token.start()) or _PASSPHRASE.fullmatch(word):
        is_known = _is_basic
    if is_known(word) or _is_key(token) or _BEFORE_ADDRESS.match(text, token.end()):
        return True
    if _fills_slot(token):
        return not context.is_secret(word)
    # Keep a name that the host's other output shows anyway. Ordinary words and numbers don't count: they occur there by chance.
    return not _is_word(word) and context.is_name(word)


def _may_be_secret(token: re.Match[str], context: Context) -> bool:
    """Whether a word stands in the place of a value, or is a secret in the host's other output."""
    word = token["word"]
    if len(word) > _MAX_WORD_LENGTH:
        return True
    is_value = _BEFORE_VALUE.search(_lead(token)) or _SHELL_ERROR.match(token.string, token.end())
    return bool(is_value) or context.is_secret(word)


def _is_program_subject(token: re.Match[str]) -> bool:
    """Whether a word names a function, a garbage collector or a class."""
    word = token["word"]
    if _is_function(word):
        return token.string.startswith("()", token.end())
    if _GARBAGE_COLLECTOR.match(token.string, token.start()):
        return word.isalpha()
    return bool(_CLASS.fullmatch(word)) and _is_compound(word)


def _is_kernel_subject(token: re.Match[str]) -> bool:
    """Whether a word of the kernel's log names a driver, a device or a function, or is one of the kernel's own terms."""
    word = token["word"]
    is_first_word = token.start() == 1
    if is_first_word and _KERNEL_SOURCE.match(token.string):
        return True
    if frame := _KERNEL_FRAME.match(token.string, token.start()):
        return _is_function(frame["function"]) or _is_kernel_term(frame["function"])
    if _KERNEL_DEVICE.fullmatch(word):
        return True
    return _is_kernel_term(word) or _is_kernel_function(token) or _is_program_subject(token)


def _is_kernel_term(word: str) -> bool:
    """Whether a word is in the kernel's vocabulary, or is a constant or setting made of its words."""
    if _CONSTANT_OR_SETTING.fullmatch(word):
        return all(stem(part) in _KERNEL_STEMS for part in _PART.findall(word))
    return stem(word) in _KERNEL_STEMS


def _is_kernel_function(token: re.Match[str]) -> bool:
    """Whether a word is a function that reports or fails. It must start a clause."""
    starts_clause = token.start() == 1 or _lead(token).endswith(": ")
    is_reporting = starts_clause and token.string.startswith(_AFTER_FUNCTION, token.end())
    return is_reporting and _is_function(token["word"])


def _is_function(word: str) -> bool:
    """Whether a word has the form of a function's name and contains a known word."""
    if not _FUNCTION.fullmatch(word):
        return False
    return any(stem(part) in _KERNEL_STEMS for part in _PART.findall(word))


def _lead(token: re.Match[str]) -> str:
    """The text just before a word."""
    return token.string[max(0, token.start() - _MAX_LEAD_LENGTH) : token.start()]


def _fills_slot(token: re.Match[str]) -> bool:
    """Whether a word is the name that a fixed message is about."""
    lead = _lead(token)
    return any(form.fullmatch(token["word"]) and before.search(lead) for before, form in _SLOT_PATTERNS)


def _is_key(token: re.Match[str]) -> bool:
    """Whether a word names the value that follows it. "==" is the padding of base64."""
    text = token.string
    has_value = text.startswith(("=", "(", "{", '":'), token.end()) and not text.startswith("==", token.end())
    return has_value and _is_compound(token["word"])


def _mask_path(path: str, context: Context) -> str:
    def is_ordinary(name: str) -> bool:
        if len(name) > _MAX_WORD_LENGTH:
            return False
        return _is_compound(name) or not _ODD_FILE.search(name) or context.is_name(name)

    return "/".join(name if is_ordinary(name.rstrip(".")) else HIDDEN for name in path.split("/"))


@lru_cache(maxsize=8192)
def _is_basic(word: str) -> bool:
    """Whether a word may stay even where a password is likely."""
    return stem(word) in _BASIC or bool(_HARMLESS.fullmatch(word))


@lru_cache(maxsize=8192)
def _is_word(word: str) -> bool:
    """Whether a word is in the vocabulary, is a technical value, or is a constant or setting made of known words."""
    if _is_basic(word) or _TECHNICAL.fullmatch(word) or stem(word) in _STEMS or word in _ERROR_NAMES:
        return True
    return bool(_CONSTANT_OR_SETTING.fullmatch(word)) and all(stem(part) in _STEMS for part in _PART.findall(word))


@lru_cache(maxsize=8192)
def _is_compound(word: str) -> bool:
    """Whether a word is known, is an ID, or joins known words with at most two short unknown ones."""
    if _is_word(word) or _IDENTIFIER.fullmatch(word):
        return True
    unknown = [part for part in _PART.findall(word) if len(part) < 3 or stem(part) not in _STEMS]
    return bool(_COMPOUND.fullmatch(word)) and len(unknown) <= 2 and all(len(part) <= 3 for part in unknown)
