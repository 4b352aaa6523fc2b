# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and validate the file in midonet_expectations. Nothing here needs the cloud, so a mistake is found before any host is contacted."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Annotated, Any, Literal, get_args

from msgspec import Meta, Struct, field, json
from msgspec.structs import replace

from ..network.endpoint import EXTERNAL, KEYWORDS, extract_vm_name
from ..network.ip import is_ipv4, is_ipv6
from ..network.service import PortWithoutProtocol, Service, parse_service
from ..schema import FileError, OneOrMore, Strict, Text, convert, did_you_mean
from ..yaml_file import LocatedMapping, convert_at_line, read_yaml

MAX_EXPECTATIONS = 2000
ALL = "all"
INTERNET = "internet"
Group = Literal["project", "network", "group"]
TermKind = Literal["all", "internet", "prefix", "project", "network", "group", "pattern", "name"]

_END_KEYS = ("from", "to", "except_from", "except_to")
_MAPPING_AS_END = re.compile(rf": ({'|'.join(_END_KEYS)})(\[\d+])?: is a mapping")
_PORT_RANGE = re.compile(r"(?P<first>\w+/\d+)-(?P<last>\d+)", re.ASCII)
_PREFIX = re.compile(rf"(?P<prefix>[\d.]+/\d+)(@{EXTERNAL})?", re.ASCII)
_GROUP = re.compile(r"(?P<kind>[a-z_-]+):\s*(?P<name>.*)", re.DOTALL)
_PORTS = range(1, 65536)

_Ends = Text | OneOrMore[Text]
_Services = Text | int | OneOrMore[Text | int]
_OTHER_WORDS_FOR_GROUP = ("sg", "secgroup", "security_group", "security-group")
_ENDS = (
    "a VM or address, a pattern such as web*, project:NAME, network:NAME, group:NAME (a security group), all (VMs), "
    "internet or an external prefix"
)


class Term(Struct, frozen=True):
    """One word under `from`, `to` or their exceptions.

    Attributes:
        value: In lower case, and without "project:", "network:", "group:" or a prefix's "@external".
    """

    written: str
    kind: TermKind
    value: str


class ServiceRange(Struct, frozen=True):
    """A service. If `last_port` is set, it covers the destination ports from `service.port` to that one."""

    service: Service
    last_port: int | None = None


class Expectation(Strict, frozen=True):
    """Connections that must work, or must not."""

    name: Annotated[str, Meta(pattern=r"^\S([^\r\n`]{0,78}\S)?$", description="a name: one line of up to 80 characters, without backticks")]
    from_: Annotated[_Ends, Meta(description=f"The sources, each {_ENDS}.")] = field(name="from")
    to: Annotated[_Ends, Meta(description=f"The destinations, each {_ENDS}.")]
    expect: Annotated[Literal["reaches", "blocked"], Meta(description="reaches: every connection must work. blocked: none may.")]
    service: Annotated[
        _Services, Meta(description="icmp, tcp/22, udp/5000-5010, tcp or ip/47. With blocked, the default is all services.")
    ] = field(default_factory=list)
    except_from: Annotated[_Ends, Meta(description="The sources to leave out.")] = field(default_factory=list)
    except_to: Annotated[_Ends, Meta(description="The destinations to leave out.")] = field(default_factory=list)
    except_service: Annotated[_Services, Meta(description="The services to leave out.")] = field(default_factory=list)

    def __post_init__(self) -> None:
        """Raise ValueError for a word or a combination that no cloud could give a meaning. The message begins with its key."""
        words_by_key = dict(zip(_END_KEYS, (self.from_, self.to, self.except_from, self.except_to), strict=True))
        for key, words in (words_by_key | {"service": self.service, "except_service": self.except_service}).items():
            try:
                terms(words) if key in _END_KEYS else services(words)
            except ValueError as error:
                raise ValueError(f"{key}: {error}") from None
        if self.must_reach and not self.service:
            raise ValueError("expect: reaches needs a service, such as icmp or tcp/443")

    @property
    def must_reach(self) -> bool:
        return self.expect == "reaches"

    @property
    def definition(self) -> str:
        """A hash of everything but its name, by which an incident tells a cure from an edit, and follows a renamed entry."""
        return hashlib.sha256(json.encode(replace(self, name=""))).hexdigest()[:12]

    @property
    def all_terms(self) -> list[Term]:
        """The terms of both ends and of their exceptions."""
        return [term for words in (self.from_, self.to, self.except_from, self.except_to) for term in terms(words)]


class ExpectationFile(Strict, frozen=True):
    """The connections that must work in a cloud, and those that must not."""

    expectations: Annotated[OneOrMore[Expectation], Meta(description="Each has a name of its own.")]


class _Outline(Strict, frozen=True):
    """The top of the file. Its entries are validated one by one, so that an error can name their line."""

    expectations: OneOrMore[Any]


def read_expectations(path: Path) -> list[dict[str, Any]]:
    """Validate a file, and return its entries as written.

    Raises:
        FileError: The file cannot be read or has a mistake. The message is one line, and begins with the path and the line number.
    """
    document = read_yaml(path)
    if not isinstance(document, LocatedMapping):
        raise FileError(f'{path}:1: the file must have the key "expectations", with a list under it')
    entries = convert_at_line(document, _Outline, path).expectations
    if len(entries) > MAX_EXPECTATIONS:
        raise FileError(f"{path}: has more than {MAX_EXPECTATIONS:,} expectations: join entries with lists, patterns or project:NAME")
    line_by_name: dict[str, int] = {}
    for entry in entries:
        line = entry.line if isinstance(entry, LocatedMapping) else document.line
        try:
            name = convert_at_line(entry, Expectation, path, line).name
        except FileError as error:
            advice = "; write project:NAME, network:NAME and group:NAME without a space" if _MAPPING_AS_END.search(str(error)) else ""
            raise FileError(f"{error}{advice}") from None
        if name in line_by_name:
            raise FileError(f'{path}:{line}: the expectation on line {line_by_name[name]} is called "{name}" too')
        line_by_name[name] = line
    return list(map(dict, entries))


def load_expectations(entries: Sequence[Any]) -> list[Expectation]:
    """Convert the entries that a record has stored. Raises FileError if one is invalid."""
    return [convert(entry, Expectation, f"the record's expectation {number}") for number, entry in enumerate(entries, 1)]


def terms(words: Any) -> list[Term]:
    """Parse one word or a list of them. Raises ValueError."""
    return [_parse_term(word.strip()) for word in _as_list(words)]


def services(words: Any) -> list[ServiceRange]:
    """Parse one service or a list of them. Raises ValueError."""
    return [_parse_service_range(str(word).strip().lower()) for word in _as_list(words)]


def names_for_nova(expectations: Iterable[Expectation]) -> list[str]:
    """Return the names and patterns of the VMs that these expectations need to know, as NAME or PROJECT/NAME in lower case."""
    names = set()
    for term in (term for expectation in expectations for term in expectation.all_terms):
        by_kind = {"name": extract_vm_name(term.value), "pattern": term.value, "project": f"{term.value}/*"}
        names.add(by_kind.get(term.kind, ""))
        project, slash, _name = term.value.partition("/")
        if slash and term.kind in ("network", "group"):
            names.add(f"{project}/*")
    return sorted(names - {""})


def _as_list(words: Any) -> list[Any]:
    return words if isinstance(words, list) else [words]


def _parse_term(written: str) -> Term:
    """Classify a word by its form. Raises ValueError."""
    text = written.lower()
    keywords: dict[str, TermKind] = {ALL: "all", INTERNET: "internet", EXTERNAL: "internet"}  # the last is what a trace calls it
    if text in keywords:
        return Term(written, keywords[text], text)
    if not text or text in KEYWORDS:
        raise ValueError(f'"{written}" cannot be an end of an expectation; every run checks DHCP and metadata itself')
    if is_ipv6(text.partition("@")[0]):
        raise ValueError(f'"{written}" is IPv6, and only IPv4 is simulated')
    if match := _PREFIX.fullmatch(text):
        if not is_ipv4(match["prefix"]):
            raise ValueError(f'"{written}" is not a valid prefix')
        return Term(written, "prefix", match["prefix"])
    if group := _parse_group(written):
        return group
    return Term(written, "pattern" if "*" in text or "?" in text else "name", text)


def _parse_group(written: str) -> Term | None:
    """Parse project:NAME, network:NAME or group:NAME, or return None for any other word. Raises ValueError for a near miss."""
    match = _GROUP.fullmatch(written.lower())
    if match is None:
        return None
    for kind in get_args(Group):
        if match["kind"] == kind:
            if not match["name"]:
                raise ValueError(f'"{written}" lacks a name')
            return Term(written, kind, match["name"])
    meant = "group" if match["kind"] in _OTHER_WORDS_FOR_GROUP else match["kind"]
    if hint := did_you_mean(meant, get_args(Group), lists_known=False):
        raise ValueError(f'unknown word "{match["kind"]}"{hint}')
    return None


def _parse_service_range(text: str) -> ServiceRange:
    """Parse a service as `trace` takes it, or a range of ports such as "udp/5000-5010". Raises ValueError."""
    mistake = ValueError(f'"{text}" is not a service such as icmp, tcp/22, udp/5000-5010, tcp or ip/47')
    match = _PORT_RANGE.fullmatch(text)
    try:
        service = parse_service(match["first"] if match else text)
    except PortWithoutProtocol as error:
        raise ValueError(f'"{text}" {error}') from None
    except ValueError:
        raise mistake from None
    if service.protocol == 0 or service.port == 0 or service.snat_port is not None:
        raise mistake
    parsed = ServiceRange(service)
    if match is None:
        return parsed
    if service.port is None or int(match["last"]) not in range(service.port, _PORTS.stop):
        raise mistake
    return replace(parsed, last_port=int(match["last"]))
