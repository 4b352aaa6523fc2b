# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Redact free text by keeping only known words, because no pattern can distinguish a password from any other word.

A word is kept if programs use it in their own messages (vocabulary.py), if the host's other output shows it anyway, if it has the form of a
number, address, path or class, or if it is the name that a message is about. Comments and lines about logging in keep only a much shorter
list, the basic words. All other words become ***. Line breaks and punctuation stay.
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
    """Reduce a word to the form that the vocabulary lists: lower case, without its English ending ("Retries" to "retry")."""
    return _ENDING.sub("", _INFLECTED_Y.sub("y", word.lower()))


class Context(NamedTuple):
    """Lookups in the host's other output that help to decide whether a word is safe.

    Attributes:
        is_visible_elsewhere: Returns whether the other output shows the word in clear text, so that masking it would hide nothing.
        is_secret: Returns whether the word was replaced as a secret elsewhere in the host's output.
    """

    is_visible_elsewhere: Callable[[str], bool] = lambda _word: False
    is_secret: Callable[[str], bool] = lambda _word: False


_TokenTest = Callable[["re.Match[str]"], bool]

_NO_CONTEXT = Context()
_MAX_WORD_LENGTH = 200
_BASIC = frozenset(map(stem, BASIC.split()))
_STEMS = _BASIC.union(WORDS.split())
_KERNEL_STEMS = _STEMS.union(KERNEL.split())
# Facts and fixes depend on these, so they stay in any line.
_KEPT = {*signatures.PHRASES, "Keystone", "Neutron", "clouds.yaml", "HaProxy", "HAProxy", "NetworkTopologyStrategy"}
# Phrases that only stay as a whole, because each contains a word that could be a password.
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
_LOG_PREFIX = re.compile(
    r"### .*|\s+at [\w$.<>/@-]+\([\w .:$-]*\)(?: ~?\[\S*\])?|[\d /:.]{19,30} \w+: \[\w{5}-\w{5}\]|\w{3} \d+, [\d :]+ [AP]M \S+ \S+$"
    r"| ?(?:\d\S+ [\d:.,]+ (?:\S+ (?:- )?)?)?(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|SEVERE) +(?:\[[^?]{0,300}?\] \S+|\S+ - )?"
    r"|(?:\[wdog\] )?[\d/.-]{10} [\d:.]+|\[ *\d+\.\d+\]"
)
# Only the groups "path" and "word" can be masked. The other alternatives match text that is always kept.
_TOKEN = re.compile(
    rf"\*\*\*REDACTED(?:\([\w=,]+\))?\*\*\*|\\u[0-9a-fA-F]{{4}}|\\.|&\w{{2,4}};|(?:{_KEEPER_ERROR}|{_PHRASES}|{errors.REASONS})(?:(?<!\w)|(?!\w))"
    r"|(?<![\w/])(?P<path>/(?:var|etc|usr|opt|srv|mnt|data\d?|run|tmp|proc|sys|dev|lib|bin|root|home|midonet|midonet-api)(?!\w)[\w./-]*)"
    r"|\x1b\[[\d;]*m|openstack(?=: )"
    r"|(?:UnknownHostException: |No module named '?)[\w.-]+|(?i:session(?:id)?|zxid|sid|id|epoch)(?: is)?[ :=]{1,3}0x[0-9a-f]{1,16}\b"
    r"|\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5})?\b|[0-9a-f]{1,4}(?:::?[0-9a-f]{1,4}){2,7}\b|-X(?:m[sxn]|ss)\d+\w{0,2}|-XX:[+-]?\w+"
    r"|(?P<word>\w(?:(?:[\w.$!#%^+~?-]|@(?!\d+\.|[0-9a-f]{6,8}\b)|&(?!\w+;)|\*(?!\*))*\w)?)"
)
_WORD_PART = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[^\W\dA-Z_]+")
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
_QUOTED_VALUE = re.compile(r"""(?<=['"])[^\W_]+['"](?!:)|(?<=[a-z]:)[A-Za-z]""")
_QUERY = re.compile(r"(?<=[\w/]\?)\w+=[^\s\"']+")
# Digits after letters in a file name, unless it is a number in hexadecimal or ends in a version (tomcat7, lib64).
_RANDOM_FILE_NAME = re.compile(r"^[0-9a-f]{20,}$|(?<![^\W_])(?![0-9a-f]+(?![^\W_]))[^\W_]*?[A-Za-z](?:\d{3}|\d+[A-Za-z]+\d|\d[A-Z])")
_AFTER_HOST_NAME = re.compile(r":\d{2,5}\b|/\d+\.\d|/<unresolved>|: (?:Name or service|Temporary failure|unknown error)")


class _Slot(NamedTuple):
    """A position at which a program's fixed message inserts a harmless name, such as an option, a setting or a data centre.

    Attributes:
        before: A regular expression for the text just before the name.
        form: A regular expression for the name itself.
    """

    before: str
    form: str


_SETTING = r"[a-z][a-z0-9]*(?:[._][a-z0-9]+)+"
_LABEL = r"[A-Za-z][\w.-]{0,47}"
_SLOTS = (
    # Java options. A value after "=" is a separate word, so it is not kept by these.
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
_FIXED_MESSAGE_PATTERNS = [(re.compile(f"(?:{slot.before})$"), re.compile(slot.form)) for slot in _SLOTS]
_MAX_LOOKBEHIND_LENGTH = 300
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
_KERNEL_DRIVER_PREFIX = re.compile(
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
_PEER_SHUTDOWN_MESSAGE = re.compile(r'("lastShutdownDescription":|^ +(?:Message|Shutdown message): )(.*)', re.MULTILINE)
# All options of iptables, except those that take an address, number, keyword or the name of a set; text matches in `iptables -L`.
_RULE_OPTION = re.compile(
    r"( --comment | --(?!(?:tos?\b|set|(?:hash|conn)?limit|physdev|ct|tcp|queue|zone|ttl|reject|log-level|algo|from|pol|dir|prob|mode)"
    r"|[\w-]{0,30}(?:ports?|state|range|type|mark|mask|set|source|length|mss|seconds|count|owner|group) )[\w-]+ (?![-!])|STRING match +)"
    r'("[^"\\\n]*(?:\\.[^"\\\n]*)*"?|\S+)'
)
_SAVED_RULE = re.compile(r"(?:\[\d+:\d+\] )?-A ")
# Statements of a routing daemon that take only names, addresses and numbers.
_SAFE_ROUTING_STATEMENT = re.compile(
    r"### \S+|\w+=(?:yes|no)|(?:Building|Current) configuration.*|(?!.* (?:description|remark|message) ) *(?:no )?"
    r"(?:frr|hostname|log|debug|service|line|router|bgp|address-family|network|redistribute|timers|maximum-paths|aggregate-address|vrf"
    r"|interface|route-map|match|set|access-list|(?:ip|ipv6) (?:route|address|forwarding|prefix-list|as-path|nht)"
    r"|neighbor \S+ (?:activate|shutdown|timers|interface|passive|port|bfd|weight|capability|(?!\S*(?:auth|key|pas))\w+-[\w-]+))(?: .*)?"
)
_STATEMENT_KEYWORD = re.compile(r"[ \t]*(?:no )?(?:neighbor \S+ )?(?:[a-z][a-z-]*[ \t]|exit\S*|end$)?")
# Lines that start scripts, the JVM and loggers mix into a tool's output. The tool's own lines all have a number or a label.
_STRAY_MESSAGE = re.compile(
    r"(?:^| )-[DX]\w|^\++ |^\w+ ?= ?|\b(?:DEBUG|INFO|WARN|WARNING|ERROR)\b|Exception\b|://|^(?!###|.*(?:[:=]|\b\d+\b))"
)
_DENIED_FILE = re.compile(r'\b((?:path|name)=")([^"\n]*)')


def redact_log(text: str, context: Context = _NO_CONTEXT) -> str:
    """Replace the unknown words of a log or error message with ***.

    Args:
        context: Lookups in the host's other output. Names that it shows anyway are kept.
    """
    return "\n".join(_mask_message(line, context, _is_program_identifier) for line in text.split("\n"))


def _mask_message(line: str, context: Context, is_identifier: _TokenTest) -> str:
    """Mask the unknown words and URL queries of one log line, keeping its prefix (time, level, logger or driver).

    Args:
        is_identifier: Recognises further words to keep, such as function names. It is not used on a line that may quote a secret.
    """
    prefix = _LOG_PREFIX.match(line)
    start = prefix.end() if prefix else 0
    # A kernel message starts with "[uptime]", which a driver's name and PCI address may follow.
    if line.startswith("[") and (driver := _DRIVER.match(line, start)):
        start = driver.end()
    message = _QUERY.sub(HIDDEN, line[start:])
    is_known = _choose_word_test(line, start)
    is_sensitive_line = _is_strict_test(is_known)
    if is_sensitive_line:
        return line[:start] + _mask_unknown_words(is_known, message, context)
    return line[:start] + _mask_unknown_words(is_known, message, context, is_identifier)


def _choose_word_test(line: str, start: int) -> Callable[[str], bool]:
    """Choose the function that decides which words of a log line are kept, given the offset at which its message starts.

    The likelier a password is, the stricter the test: strictest for lines about logging in, then for lines that mention keys or users.
    """
    if _LOGIN.search(line, start):
        return _is_basic_word
    if _SENSITIVE.search(line, start):
        return _is_known_word
    return _is_known_compound


def _is_strict_test(word_test: Callable[[str], bool]) -> bool:
    """Return whether a vocabulary test is one for text that may quote a secret, rather than the lenient one for ordinary log lines."""
    return word_test is not _is_known_compound


def redact_comment(text: str) -> str:
    """Mask a text that a person wrote, such as a comment, keeping only a short list of common words and values such as addresses."""
    return _mask_unknown_words(_is_basic_word, text)


def redact_embedded_comments(text: str) -> str:
    """Redact the comments, descriptions and aliases in a tool's output, in which people may have noted secrets.

    They keep only the basic words (vocabulary.BASIC). The rest of the output is unchanged.
    """
    if not any(word in text for word in _REMARK_WORDS):
        return text
    return _REMARK.sub(lambda match: match["key"] + redact_comment(match["text"]), text)


def redact_firewall_rules(text: str) -> str:
    """Redact the free text in iptables or nftables rules: comments, log prefixes and string matches."""
    # Lines from iptables-save are only redacted option by option, below, so that quoted text is not mistaken for the start of a comment.
    lines = (line if _SAVED_RULE.match(line) else redact_embedded_comments(line) for line in text.split("\n"))
    return _RULE_OPTION.sub(lambda match: match[1] + redact_comment(match[2]), "\n".join(lines))


def redact_bgp_sessions(text: str) -> str:
    """Redact the free text in the output of `show ip bgp neighbors`: peer descriptions and shutdown messages."""
    return _PEER_SHUTDOWN_MESSAGE.sub(lambda match: match[1] + redact_log(match[2]), redact_embedded_comments(text))


def redact_routing_config(text: str) -> str:
    """Redact the configuration of Quagga or FRR.

    Statements about BGP and routes take only names, addresses and numbers, so they stay. Other statements keep their keyword and basic
    words.
    """

    def mask_line(line: str) -> str:
        """Keep a safe routing statement, redact other statements and comments strictly, and treat the rest as log messages."""
        if _SAFE_ROUTING_STATEMENT.fullmatch(line):
            return line
        keyword = _STATEMENT_KEYWORD.match(line)
        if keyword and keyword[0]:
            return keyword[0] + redact_comment(line[keyword.end() :])
        if line[:1] in "!#":
            return redact_comment(line)
        return redact_log(line)

    return "\n".join(map(mask_line, text.split("\n")))


def redact_kernel_log(text: str, context: Context) -> str:
    """Mask the unknown words in the kernel's log.

    A message that kernel_log.py recognises has a fixed form, so only the file names in it are checked.
    """

    def mask_line(line: str) -> str:
        """Redact one line as a recognised kernel message, as another timestamped kernel message, or as ordinary log text."""
        if kernel_log.classify_message(line[:4096]):
            return redact_denied_paths(line)
        if _KERNEL_TIME.match(line):
            return _mask_message(line, context, _is_kernel_identifier)
        return redact_log(line, context)

    return "\n".join(map(mask_line, text.split("\n")))


def redact_denied_paths(text: str) -> str:
    """Mask file names that look like secrets in SELinux and AppArmor events."""
    return _DENIED_FILE.sub(lambda match: match[1] + _mask_path(match[2], _NO_CONTEXT), text)


def redact_java_tool_output(text: str, context: Context) -> str:
    """Redact the log and error messages that a Java tool, such as nodetool, mixes into its output. Its tables stay unchanged."""

    def mask_line(line: str) -> str:
        """Redact a line if it looks like a log message, mentions logging in or is an error; otherwise return it unchanged."""
        is_message = _STRAY_MESSAGE.search(line) or _LOGIN.search(line) or errors.error_message(line)
        return redact_log(line, context) if is_message else line

    return "\n".join(map(mask_line, text.split("\n")))


def _mask_unknown_words(
    is_known: Callable[[str], bool], text: str, context: Context = _NO_CONTEXT, is_identifier: _TokenTest | None = None
) -> str:
    """Mask the unknown words of a text, and the random-looking components of its paths.

    Args:
        is_known: Returns whether a word is in the vocabulary that applies to this text.
        context: Lookups in the host's other output.
        is_identifier: Recognises further words to keep, such as function names, unless they may be secrets.
    """

    def mask_token(token: re.Match[str]) -> str:
        """Redact a matched path or word. Other tokens, such as IP addresses and fixed phrases, are always kept."""
        if token["path"]:
            return _mask_path(token[0], context)
        if token["word"] is None or _is_safe_word(token, is_known, context):
            return token[0]
        if is_identifier and not _may_be_secret(token, context) and is_identifier(token):
            return token[0]
        return HIDDEN

    return _TOKEN.sub(mask_token, text)


def _is_safe_word(token: re.Match[str], is_known: Callable[[str], bool], context: Context) -> bool:
    """Return whether a matched word can be left unmasked, given the text around it.

    A word is safe if it is in the vocabulary, is the key of a value, is used as a host name, is the name that a fixed message inserts, or
    is visible in the host's other output.

    Args:
        is_known: The vocabulary test chosen for this line. Lines that may quote a secret have a stricter one.
        context: Lookups in the host's other output.
    """
    word = token["word"]
    text = token.string
    if len(word) > _MAX_WORD_LENGTH:
        return False
    is_sensitive_line = _is_strict_test(is_known)
    if is_sensitive_line and context.is_secret(word):
        return False
    if _QUOTED_VALUE.match(text, token.start()) or _PASSPHRASE.fullmatch(word):
        # A quoted value, or a word like LetMeIn, may well be a password.
        is_known = _is_basic_word
    if is_known(word) or _labels_a_value(token) or _AFTER_HOST_NAME.match(text, token.end()):
        return True
    if _is_name_in_fixed_message(token):
        return not context.is_secret(word)
    # Keep a name that the host's other output shows anyway. Ordinary words and numbers don't count: they occur there by chance.
    return not _is_known_word(word) and context.is_visible_elsewhere(word)


def _may_be_secret(token: re.Match[str], context: Context) -> bool:
    """Return whether a matched word could be a secret even if it looks like an identifier.

    That applies to a word that is very long, is in the position of a value (as after "=" or a quote), is echoed by a shell error, or was
    replaced as a secret in the host's other output.
    """
    word = token["word"]
    if len(word) > _MAX_WORD_LENGTH:
        return True
    is_value = _BEFORE_VALUE.search(_text_before(token)) or _SHELL_ERROR.match(token.string, token.end())
    return bool(is_value) or context.is_secret(word)


def _is_program_identifier(token: re.Match[str]) -> bool:
    """Return whether a matched word in a log names a function (followed by "()"), a JVM garbage collector or a class."""
    word = token["word"]
    if _is_function(word):
        return token.string.startswith("()", token.end())
    if _GARBAGE_COLLECTOR.match(token.string, token.start()):
        return word.isalpha()
    return bool(_CLASS.fullmatch(word)) and _is_known_compound(word)


def _is_kernel_identifier(token: re.Match[str]) -> bool:
    """Return whether a matched word in the kernel's log is a driver, a device, a function or a kernel term, and so can be kept."""
    word = token["word"]
    is_first_word = token.start() == 1  # the message starts with the space after the timestamp
    if is_first_word and _KERNEL_DRIVER_PREFIX.match(token.string):
        return True
    if frame := _KERNEL_FRAME.match(token.string, token.start()):  # a line of a call trace, such as "schedule+0x29/0x70"
        return _is_function(frame["function"]) or _is_kernel_term(frame["function"])
    if _KERNEL_DEVICE.fullmatch(word):
        return True
    return _is_kernel_term(word) or _is_kernel_function(token) or _is_program_identifier(token)


def _is_kernel_term(word: str) -> bool:
    """Return whether a word is in the kernel's vocabulary, or is a constant or setting made only of such words."""
    if _CONSTANT_OR_SETTING.fullmatch(word):
        return all(stem(part) in _KERNEL_STEMS for part in _WORD_PART.findall(word))
    return stem(word) in _KERNEL_STEMS


def _is_kernel_function(token: re.Match[str]) -> bool:
    """Return whether a matched word is the function that a kernel message is from or about.

    The word must start a clause, as in "alloc_pages: ...", "alloc_pages failed" or "eth0: alloc_pages returned -12".
    """
    is_first_word = token.start() == 1  # the message starts with the space after the timestamp
    starts_clause = is_first_word or _text_before(token).endswith(": ")
    is_reporting = starts_clause and token.string.startswith(_AFTER_FUNCTION, token.end())
    return is_reporting and _is_function(token["word"])


def _is_function(word: str) -> bool:
    """Return whether a word looks like a function name: snake_case or camelCase, with at least one part in the vocabulary."""
    if not _FUNCTION.fullmatch(word):
        return False
    return any(stem(part) in _KERNEL_STEMS for part in _WORD_PART.findall(word))


def _text_before(token: re.Match[str]) -> str:
    """Return up to 300 characters of the text before a match."""
    return token.string[max(0, token.start() - _MAX_LOOKBEHIND_LENGTH) : token.start()]


def _is_name_in_fixed_message(token: re.Match[str]) -> bool:
    """Return whether a matched word is a harmless name that a program's fixed message inserts, as in "for keyspace NAME"."""
    preceding_text = _text_before(token)
    return any(form.fullmatch(token["word"]) and before.search(preceding_text) for before, form in _FIXED_MESSAGE_PATTERNS)


def _labels_a_value(token: re.Match[str]) -> bool:
    """Return whether a matched word is made of known words and labels a value, as in `timeout=5` or `"timeout": 5`.

    A word before "==" does not count, because that is the padding of base64.
    """
    text = token.string
    has_value = text.startswith(("=", "(", "{", '":'), token.end()) and not text.startswith("==", token.end())
    return has_value and _is_known_compound(token["word"])


def _mask_path(path: str, context: Context) -> str:
    """Mask the components of a file path that look like passwords or tokens."""

    def is_ordinary(name: str) -> bool:
        """Return whether a path component is made of known words, does not look random, or appears in the host's other output."""
        if len(name) > _MAX_WORD_LENGTH:
            return False
        return _is_known_compound(name) or not _RANDOM_FILE_NAME.search(name) or context.is_visible_elsewhere(name)

    return "/".join(name if is_ordinary(name.rstrip(".")) else HIDDEN for name in path.split("/"))


@lru_cache(maxsize=8192)
def _is_basic_word(word: str) -> bool:
    """Return whether a word is safe even where a password is likely: it is on the short basic list or has a harmless form.

    This is the strictest of the three word tests. Harmless forms include small numbers, dates, versions and Java classes.
    """
    return stem(word) in _BASIC or bool(_HARMLESS.fullmatch(word))


@lru_cache(maxsize=8192)
def _is_known_word(word: str) -> bool:
    """Return whether a word is in the vocabulary, is a technical value such as "512MB", or is a constant or setting of known words."""
    if _is_basic_word(word) or _TECHNICAL.fullmatch(word) or stem(word) in _STEMS or word in _ERROR_NAMES:
        return True
    return bool(_CONSTANT_OR_SETTING.fullmatch(word)) and all(stem(part) in _STEMS for part in _WORD_PART.findall(word))


@lru_cache(maxsize=8192)
def _is_known_compound(word: str) -> bool:
    """Return whether a word is known, is an ID, or is a compound of known words such as "sessionTimeoutMs".

    This is the most lenient of the three word tests. A compound may have two unknown parts of up to three letters each. Parts of one or two
    letters always count as unknown.
    """
    if _is_known_word(word) or _IDENTIFIER.fullmatch(word):
        return True
    if not _COMPOUND.fullmatch(word):
        return False
    unknown_parts = [part for part in _WORD_PART.findall(word) if len(part) < 3 or stem(part) not in _STEMS]
    return len(unknown_parts) <= 2 and all(len(part) <= 3 for part in unknown_parts)
