# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The keys of a check file: roles/<role>/checks/*.yml, or an operator's own.

docs/reference/check-keys.md and docs/reference/check-keys.md#cause-edges explain them with examples.
"""

from __future__ import annotations

from typing import Annotated, Any, Literal

from msgspec import Meta, field

from ....module_utils._host.collector.command import Group
from ..model import Function, Layer
from ..schema import OneOrMore, Strict, Text

CheckId = Annotated[
    str, Meta(pattern=r"^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)+$", description="words of small letters, digits and _ joined with dots")
]
FieldName = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)*$", description="the name of a field")]
Scalars = OneOrMore[str | int | float | bool]
# For each field, the values that a finding may have.
AllowedValues = dict[str, Scalars]
Threshold = int | float | str | bool | list[str]

# ---- edges

Join = Literal["same", "pair", "centre", "server", "all", "port", "peer", "zone"]


class Clause(Strict, frozen=True):
    """One condition in an edge's `when`. causes/declarations.py validates the combination of keys."""

    cause: FieldName = ""
    effect: FieldName = ""
    in_: Scalars = field(default=[], name="in")
    not_in: Scalars = []
    contains_any: Scalars = []
    at_least: float | None = None
    or_missing: bool = False
    any: OneOrMore[Clause] = []
    match: FieldName = ""
    failed: CheckId = ""
    member: CheckId = ""
    where: Literal["cause.host", "cause.peer", "effect.host", "effect.peer"] | None = None
    unanimous: Literal["cause.host", "effect.host"] | None = None


class EdgeEntry(Strict, frozen=True):
    """One entry of `explains` or `explained_by`, which declares an edge for each of `checks`. causes.Edge describes the other fields."""

    because: Text
    checks: OneOrMore[CheckId] = []
    join: Join | None = None
    through: OneOrMore[Text] = []  # names in mechanisms.yml, in place of checks and join
    when: OneOrMore[Clause] = []
    always: bool = False
    from_warning: bool | None = None  # by default, true only for an entry with `through`


class SharedEffects(Strict, frozen=True):
    """One part of a mechanism in mechanisms.yml: the checks that fail as a result, and how they are joined to the cause."""

    checks: list[CheckId]
    join: Join
    when: list[Clause] = []


# ---- under `causes`


class OutageTexts(Strict, frozen=True):
    """The wording for a failure of a group of servers, such as a lost quorum."""

    title: Text
    members: Text
    member: Text


class ConfirmationRule(Strict, frozen=True):
    """The evidence from other hosts that is needed before an unresponsive host counts as a cause.

    Without it, the host may be unreachable only from the controller.

    Attributes:
        witnesses: The checks in which other hosts try to reach the host, each with the values that a failure must have to count.
        at_least: The number of hosts that must fail to reach it. One is enough if `confirmed_by` fails.
        confirmed_by: A check that must not pass for the host. If its result is unknown, the cause is only inferred.
        title: The title of the cause.
    """

    witnesses: dict[str, AllowedValues]
    at_least: Annotated[int, Meta(ge=1)]
    confirmed_by: CheckId
    title: Annotated[
        str, Meta(pattern=r"^([^{}]|\{host\}|\{witnesses\})+$", description="a text with only {host} and {witnesses} in braces")
    ]


class PartitionSign(Strict, frozen=True):
    """The values with which a check's failures indicate a network partition. The check with the lowest rank is the clearest evidence."""

    rank: float
    values: AllowedValues = {}


class RackTexts(Strict, frozen=True):
    """The cause if a check fails on all hosts of a rack, and passes in other racks. The texts may use {rack}, and {n} for its hosts."""

    title: Text
    remedy: Text


class Traits(Strict, frozen=True):
    """A check's `causes` section: the properties, other than edges, that guide the root cause analysis."""

    effect: bool = False  # a failure shows an effect, and not what caused it
    seen_directly: bool = False  # a failure counts as direct evidence even though `effect` is set
    # An unusual value counts only if it explains something that nothing else does. A list has the expressions that give that value.
    circumstantial: bool | OneOrMore[Text] = False
    conclusive: bool = False  # the second round can neither refute nor explain a failure
    predicted: bool = False  # a failure predicts harm, and without a symptom ranks with the warnings
    from_log: bool = False  # its findings are messages from a service's log
    needs_network: bool = False  # a host that is cut off explains its failures
    one_way: bool = False  # a finding about a pair holds only from its host to its peer
    explained_like: OneOrMore[CheckId] = []  # whatever explains those checks explains this one
    ruled_out_by: OneOrMore[CheckId] = []  # if one of these passes on a host, this check is not a possible cause there
    members_from: CheckId = ""  # a finding about the whole fleet belongs to the hosts of that check
    except_hosts: FieldName = ""  # the field that lists the hosts to leave out of `members_from`
    served_by: CheckId = ""  # a server on which that check fails does not count as reached
    other_hosts: FieldName = ""  # a finding is also about the hosts that this field lists
    configured_in: Text = ""  # where the subject's name is configured
    settings: OneOrMore[FieldName] = []  # configured values, which are the cause if exactly the failing hosts share them
    sums_up: CheckId = ""  # a failure is no cause of its own if other causes explain all its symptoms of that check
    in_whole_rack: RackTexts | None = None
    split_by: str = ""  # findings that differ in this field are separate causes
    group_by: Literal["key", "name"] | None = None  # findings whose subjects share this are one cause
    per_path: bool | AllowedValues = False  # one bad path of several can produce its failures, or those with these values
    shows_partition: PartitionSign | None = None
    outage: OutageTexts | None = None
    needs_confirmation: ConfirmationRule | None = None


# ---- under `report`

_Module = Annotated[str, Meta(pattern=r"^[a-z][a-z0-9_. =,?{}\[\]-]*$", description="the short name of a module of this collection")]


class ProofVariant(Strict, frozen=True):
    """A proof that shows something else than the usual one. Its fields replace those of the Proof."""

    run: Text
    look_for: Text
    hosts: list[FieldName]


class Proof(Strict, frozen=True):
    """Instructions with which an operator can verify a failure by hand. Empty fields do not apply."""

    run: str = ""  # a read-only command for the host of the finding
    run_legacy: str = ""  # replaces `run` for MidoNet up to 2015.06
    run_for: dict[FieldName, dict[str, Text | ProofVariant]] = {}  # replaces both for a certain value: {field: {value: command}}
    both_ends: bool = False  # run it on the finding's peer too
    look_for: str = ""  # what the output shows while the fault lasts
    module: _Module = "midonet_facts"  # the module that shows the data, with any arguments, where there is no command
    hosts: list[FieldName] = []  # the fields that name the hosts to run it on, for a finding that has none
    group: str = "compute"  # the group to run it on if the finding has no host; "api" is used even if it has one
    output: str = ""  # ID of the collected command whose output is quoted
    section: str = ""  # pattern for the "### section" of that output to quote
    line: str = ""  # pattern for the lines to mark


class TunnelStates(Strict, frozen=True):
    """How a pair of hosts is drawn in the map of tunnels."""

    failed: Literal["lost", "narrow", "slow"] = field(name="fail")
    passed: Literal["pinged", "fine", "tested"] = field(name="pass")


class Reporting(Strict, frozen=True):
    """How a check's findings are reported."""

    label: Text = ""  # a short name for its failures, such as "full disks"
    caption: Text = ""  # marks one failed subject in a diagram, such as "tap missing"; default: `label`
    proof: Proof = Proof()
    impact: Literal["host", "sender", "server", "gateway", "outside"] = "host"  # decides which VMs a failure affects
    needed_for: list[Function] = []  # the cloud functions whose state is unknown if the check has no result
    covered_by: OneOrMore[CheckId] = []  # no function needs its result on a host, or a pair, on which one of these passes
    breaks: list[Function] | dict[Function, AllowedValues] | None = None  # the functions that a failure breaks; default: `needed_for`
    redundant: bool = False  # its subjects back each other up, so nothing breaks while one of them works
    stops_service: bool = False  # a failure means that a service is down, which matters even if no VM is affected
    shows: dict[Function, Text] = {}  # the functions that a pass shows to work, and by what means
    rate: bool = False  # it measures a rate or a loss, so one clean sample cannot show that a failure is gone
    compares_hosts: bool = False  # it may pass merely because the hosts to compare with are missing
    merges_healthy: bool = False  # one finding covers all healthy subjects of a host
    volatile: OneOrMore[FieldName] = []  # values that change in normal operation, and are not compared
    note: bool = False  # its first info findings are shown as notes
    note_clears: bool = False  # an info finding shows that an earlier failure is over, as a pass does
    statistics: bool = False  # its notes are only figures, which the screen shows with -v
    probes_peer: bool = False  # a finding shows whether its peer is reachable
    tunnel_map: TunnelStates | None = None
    picture: Literal["bgp_sessions", "bgp_prefixes", "voters", "quorum", "ring", "clocks", "fabric"] | None = None

    @property
    def broken_functions(self) -> dict[Function, AllowedValues]:
        """The functions that a failure breaks, each with the values that the failure must have for that."""
        breaks = self.needed_for if self.breaks is None else self.breaks
        return breaks if isinstance(breaks, dict) else {function: {} for function in breaks}


# ---- the check


class Sentence(Strict, frozen=True):
    """A text that is used only if its condition holds."""

    when: Text
    text: Text


# Text with expressions in braces. In a list, the first sentence whose condition holds and whose values are all known is used.
Sentences = Text | OneOrMore[Text | Sentence]
SentencesByStatus = dict[Literal["fail", "warn", "info", "unknown"], Sentences]


class SubjectFields(Strict, frozen=True):
    """The fields that identify the subject of a finding. All but `kind` are expressions over the subject's facts."""

    kind: Annotated[str, Meta(pattern="^[a-z_]+$", description="one word")]
    name: Text = ""
    peer: Text = ""
    key: Text = ""


class FailsWhenAll(Strict, frozen=True):
    """A rule that escalates a check's warnings to one failure if all subjects, apart from skipped ones, warn or fail."""

    means: Text  # what the cloud then lacks: the beginning of the cause's title
    condition: Text = field(default="", name="and")  # what must also hold for each subject that warns


class Sample(Strict, frozen=True):
    """The counts behind a rate, as expressions. `fails_when` is a fault only from a minimum count on (docs/internals/verdict.md#rates)."""

    lost: Text  # null if the rule does not apply to this subject
    minimum: Text
    total: Text = ""  # without it, `lost` is a running count of failures, as in a log


class Suspects(Strict, frozen=True):
    """Which settings of its hosts a finding's remedy names as the thing to rule out first (fleet.suspects)."""

    traffic: OneOrMore[Text]  # the kinds of traffic whose loss the check shows
    unless: FieldName = ""  # a field whose value, if it has one, already explains the finding


class Definition(Strict, frozen=True):
    """One check as written in its file, with the defaults of the file and of its role applied."""

    id: CheckId
    asserts: Text  # one sentence that is true when the check passes
    subjects: Annotated[str, Meta(pattern=r"^(facts|fleet)(\.[a-z_0-9]+)*$", description="facts, fleet or a path below them")]
    subject: SubjectFields
    message: Sentences | SentencesByStatus
    remedy: Sentences | SentencesByStatus = {}
    # The role that runs the check; by default the ID's first word. If there is no such role, the report and every standalone role run it.
    role: Text = ""
    layer: Layer | None = None  # by default, that of its role
    guide: list[Annotated[str, Meta(pattern="^G[0-9]{2}$", description="G and two digits")]] = []
    groups: OneOrMore[Group] = []  # the host groups to check; by default all
    generations: OneOrMore[Literal["legacy", "v5"]] = []
    not_in_trace: bool = False  # it simulates the whole cloud, so a trace leaves it out
    where: Text = ""  # which entries of the list are subjects
    none_reason: Text = ""  # the reason to show if the check is skipped for lack of subjects
    skip_when: Text = ""
    skip_reason: Text = ""
    fails_when: Text = ""
    fails_when_all: FailsWhenAll | None = None
    sample: Sample | None = None
    warns_when: Text = ""
    info_when: Text = ""
    unknown_when: Text = ""  # the subject cannot be checked although its facts are known
    unknown_reason: Text = ""  # the reason to show if a value is missing although the evidence was read
    log: Literal["agent", "api", "bgp", "cassandra", "zookeeper"] | None = None  # this service's last error is reported with a failure
    suspects: Suspects | None = None
    keeps: list[Text] = []  # fields that are always among a finding's values, such as those that needed_values.py marks "if kept"
    # For a check that compares data read at different times: the fields that must be unchanged in a confirmation round.
    rests_on: list[Text] | None = None
    explains: list[EdgeEntry] = []  # the checks that fail because this one does
    explained_by: list[EdgeEntry] = []  # the checks whose failure makes this one fail
    causes: Traits = Traits()
    report: Reporting = Reporting()


class CheckFile(Strict, frozen=True):
    """The top of a check file. Its checks are validated one by one, so that an error can name their line and ID."""

    checks: list[Any]
    limits: dict[str, Threshold] = {}  # the thresholds of custom checks; the roles have theirs in defaults/main.yml
    report: Reporting = Reporting()  # the defaults of its checks
