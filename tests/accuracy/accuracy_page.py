# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Measure accuracy on generated fleets and write docs/accuracy.md: `make accuracy-page`."""

from __future__ import annotations

import datetime
import re
import statistics
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor

import yaml
from accuracy_harness import GRADES, ROOT, Case, Verdict, examine, grade, reported
from simulator import inject, peculiar
from simulator.generate import fleet
from simulator.model import Generation

PAGE = ROOT / "docs/accuracy.md"
# Each fleet has its own seed, from this one on. No test uses them.
_SEED = 15000
# Hosts → n: every nth fault is tried. A lost route and a rack that is cut off are added up to 300 hosts.
_STEPS = {14: 1, 60: 2, 300: 36, 3000: 1000}
_SAMPLED = ("S03", "C15")
_TEXT = """# Accuracy

<!-- Written by `make accuracy-page`. -->

**The diagnosis was exact in {exact} fleets with a known fault, named the true cause on the first try for {first}
unforeseen faults, and raised an alarm in {alarms} healthy fleets.**

These fleets are [generated](../testbed/simulator/README.md), and cover both MidoNet generations. The generator and the checks have the same
authors and assumptions, so the [lab](faults.md) is the harder test. For unforeseen faults, see the first-try figures below.

## Real MidoNet

Two clouds of real MidoNet 5.6.0 agents carried ping, TCP and BGP on Open vSwitch kernel datapaths (Linux 6.1, ZooKeeper 3.4.8, Quagga
0.99.24.1). The collection was mended with their records at hand, so these are regression tests and no blind trial: all 31 that are kept
get their known truth. `make demo-real` lists and shows them.

Of 16 records of real 2015.06 agents, 14 get their truth, also not blind. In the other two, a harmless log message that repeats is taken
for a cause. On a cloud that a real Neutron 13 made, nothing false is reported, all 141 recorded connections end as with the real agent,
and 8 of 10 drifts are named; routes and address pairs are not compared with Neutron's. These were at hand too.

| | held against the real thing | not held against it |
| --- | --- | --- |
| agents | 5.6.0 and 2015.06, up to three, one gateway | all other releases; fast reboot; hardware VTEPs |
| tunnels | VXLAN and GRE zones | more than one zone; real network cards, bonds and switches |
| NSDB | one ZooKeeper server, and an ensemble of three; one Cassandra node | a ring of Cassandra nodes with an agent |
| topology | bridges, routers, chains and NAT; a load balancer and a firewall, without a kernel | VPNs; service insertion; router peering |
| Neutron | security groups, SNAT and floating addresses made through `/neutron`; a real Neutron 13 | Neutron and Nova with an agent |
| tools | `mm-dpctl`, `mm-trace`, `mn-conf`, `midonet-cli`, and the opt-in tools of `trace` | |

Known gaps on these clouds: metadata was only seen with a listening proxy, and without Nova. Pings through security groups
leave no flow, so a `trace` of them needs `midonet_capture` to say that the path works. Restarts by hand count towards a restart loop.

### Fixes, blind

Somebody who had not read the code made 14 faults under a real Neutron 13 and MidoNet 5.6.0, without agents. Ten were named, and each of
their fixes cured its fault, as judged from both databases. Three left a link missing that only a later change of the subnet needs. The
screen then broke long commands across lines, and half a command detached a floating IP; commands now stay on one line. The four misses
were a subnet's DNS server, a router's next hop, a firewall's rule and the rule for an address pair.
[All fixes that were run](behaviour.md#fixes-that-were-run-against-real-servers).

### The virtual topology, blind

Nineteen changes were made in a real 5.6.0 cloud with two agents, one at a time. They were chosen before the author had read the
topology's checks, but after reading their documentation. Real TCP, ping or DHCP was tried before and after each: 17 stopped it, and two
(a deleted chain, a wrong DHCP gateway) would bite only at the next agent start or lease. A twentieth had no effect on the API's listings,
and is not counted. The runs asked only the API's host and ZooKeeper.

| first try, commit 1a389c3 | |
| --- | ---: |
| `trace` names the deciding object | 16 of 19 |
| `troubleshoot` names a fault as one cause | 12 of 15 |
| `troubleshoot` gives a tenant's choice no cause and no warning | 3 of 3 |
| `troubleshoot` warns of a router that was disabled through Neutron | 1 of 1 |

`trace` blamed a security group for a lost reply rule and anti-spoofing for a wrong ARP entry, and overlooked a wrong DHCP gateway.
`troubleshoot` missed the reply rule and a lost route of the edge router, and only warned of a network that was disabled behind Neutron's
back. The misses were fixed, and [test_real_faults.py](../tests/unit/controller/reachability/test_real_faults.py) covers them. The healthy
cloud got no warning about its topology once its DHCP ports were bound. Before that it got one, and rightly: the announced route to the
metadata service was dead.

## Known faults

These are the [fault files](faults.md#all-faults). Each is tried once at 14 hosts (or the next size that has room for it), and a sample at
larger sizes. A fault without a check counts as missed.

- *Exact cause*: every cause is named, as certain, and nothing else is.
- *Right host*: the causes are on exactly the faulty hosts. Faults between hosts and mere warnings are left out.
- *Right interface*: the causes name the interface, where the fault file gives one.
- *False cause*: something is named as certain that is not a cause.

{sizes}

By faulty component, across all sizes:

{kinds}

Not exact:

{wrong}

## Unforeseen faults

[reported.yml](../tests/accuracy/reported.yml) reproduces faults from public reports and troubleshooting articles in generated fleets. The
expected cause was written down before the first run, but by somebody who knew the checks. The misses were then fixed, so
**only the first row says anything about unforeseen faults**.

- *Named*: the true cause is the only cause.
- *Listed*: the true cause is among the three lines that show how the host stands out, or is the first of several causes.
- *Host only*: the first cause is on the right host, but is an effect.

{grades}

## Blind trials

These faults and their expected causes were written before the author had read any check. Only first tries count. The misses were fixed
afterwards, and [test_mechanisms.py](../tests/unit/controller/causes/test_mechanisms.py) covers each kind of miss.

| commit | known kinds: named | other kinds: named or listed | right host | alarms in healthy fleets |
| --- | ---: | ---: | ---: | ---: |
| 7071485 | 21 of 30 | 4 of 15 | 41 of 45 | 2 of 11 |
| 8561e6f | 25 of 30 | 10 of 15 | 40 of 45 | 0 of 15 |
| 1f014d3 | 28 of 30 | 13 of 15 | 44 of 45 | 0 of 15 |

The second trial passed its evidence through the scrubber, as a real run does. It also had 30 small cases, of which 25 were right. Seven
of its cases turned out to be wrongly written, and count as misses here. With those corrected, the same code scored 27 of 30 on known
kinds, 11 of 15 on other kinds and 29 of 30 on small cases. Four faulty fleets were called healthy, with only a warning on the right host.

The third trial was run like the second, and 29 of its 30 small cases were right. One faulty fleet was called healthy: packet loss to the
API server, which the generator did not ping. Titles were graded by reading them. The patterns written in advance, which miss synonyms,
accept 27 known kinds and 27 small cases. The author had seen the collector's underlay commands and the generator's model.

Three more rounds, written after reading the checks and aimed at their gaps, had 8 of 39, 11 of 22 and 6 of 22 faults of known kinds named
at first try. Most misses showed the true cause next to one of its effects, instead of above it.

### Faults that no list names

Two more rounds tried the general rules: repeated log messages, discard counters, bound interfaces and metadata. **We wrote the cases
ourselves, as edits of a generated fleet of 14 hosts, so the evidence is simulated.** Log lines follow MidoNet's and Quagga's sources, or
our memory of the other programs; they passed through the collector's filters and the redaction. All figures are first tries. Round 1 was
written before its author had read the checks; round 2 after that, and after the misses of round 1 were fixed.

| round | known kinds: exact | other faults: named or quoted | faulty, but called healthy | of those, no warning | healthy, with a cause |
| --- | ---: | ---: | ---: | ---: | ---: |
| 1 | 15 of 17 | 13 of 17 | 10 of 34 | 4 | 5 of 19 |
| 2 | 8 of 10 | 7 of 9 | 4 of 19 | 2 | 5 of 10 |

**Two aims were missed in both rounds: at most 1 faulty fleet in 20 called healthy, and no cause on a healthy fleet.** Most faults that
were called healthy showed only in the kernel's log, whose unknown messages are at most warnings. Every false cause was a harmless message
that a service kept logging. The healthy fleets were written to provoke that, so their share says nothing about how often it happens. Three
of round 2's false causes remain: ZooKeeper's soft quota, Cassandra's leak notices, and an agent's warnings about ports that were just
deleted. One case of a known kind in round 2 was wrongly written, and counts as a miss. Samples of the same cases with the older
generation and with 60 hosts came out the same.

## Healthy fleets

An alarm is a cause, a warning or an incomplete run. All fleets contain the generator's traps; those of 14 hosts also have one each of the
unusual setups in [peculiar.yml](../testbed/simulator/peculiar.yml).

{healthy}

## Releases

Times are median CPU seconds per diagnosis of a record, excluding collection. Each row may come from a different machine.

{releases}
"""


def cases() -> Iterator[Case]:
    """Every fleet of the page, the small ones first."""
    faults = inject.every()
    for hosts, step in _STEPS.items():
        for number, fault in enumerate(faults):
            if number % step == 0 or (fault.id in _SAMPLED and hosts <= 300):
                yield _with_room(fault.id, _generation(number // step, fault.generation), hosts, _SEED + number)
            if hosts == 14 and number % 3 == 0:
                yield _with_room(fault.id, _generation(number, fault.generation), hosts, _SEED + number, lose=0.1)
        if hosts == 14:
            for number, (name, one) in enumerate(peculiar.every().items()):
                yield Case((), _generation(number, one.get("generation", "")), hosts, _SEED + number, peculiar=name)
        else:
            yield from (Case((), _generation(number), hosts, _SEED + number) for number in range(max(1, 300 // hosts)))
        if hosts == 14:
            yield from (Case((name,), _generation(number), hosts, _SEED + number) for number, name in enumerate(reported()))


def _generation(number: int, only: str = "") -> Generation:
    return "legacy" if only == "legacy" or (not only and number % 2) else "v5"


def _with_room(fault: str, generation: Generation, hosts: int, seed: int, lose: float = 0.0) -> Case:
    try:
        if hosts < 60:
            fleet(hosts, generation, seed, (fault,))
    except inject.TooSmall:
        return _with_room(fault, generation, hosts + 1, seed, lose)
    return Case((fault,), generation, hosts, seed, lose)


def measure(case: Case) -> Verdict | str:
    """The verdict on a fleet; for a reported fault, its grade."""
    return grade(case) if case.faults and case.faults[0] in reported() else examine(case)


def page(results: Mapping[Case, Verdict | str], before: str) -> str:
    """The page. before: its last version, whose lines about other releases are kept."""
    verdicts = [one for one in results.values() if isinstance(one, Verdict)]
    faulty = [one for one in verdicts if one.case.faults and not one.case.lose]
    healthy = [one for one in verdicts if not one.case.faults]
    lost = [one for one in verdicts if one.case.lose]
    first = [one["first_try"] for one in reported().values()]
    totals = {
        "exact": _share(one.exact for one in faulty),
        "first": _share(one == "named" for one in first),
        "alarms": _share(bool(one.problems()) for one in healthy),
    }
    columns = ("exact cause", "right host", "right interface", "false cause")
    sizes = [(f"{size:,}", *_scores(_of_size(faulty, size))) for size in _STEPS] + [("14, a tenth of the evidence lost", *_scores(lost))]
    kinds = [(kind, *_scores([one for one in faulty if _kind(one) == kind])) for kind in sorted({*map(_kind, faulty)})]
    grades = {"first try, 14 hosts": Counter(first)}
    for case, result in results.items():
        if isinstance(result, str):
            grades.setdefault(f"now, {case.hosts} hosts", Counter())[result] += 1
    version = yaml.safe_load((ROOT / "galaxy.yml").read_text("utf-8"))["version"]
    times = [f"{statistics.median(one.seconds for one in _of_size(verdicts, size)):.1f} s" for size in _STEPS]
    earlier = [row.split(" | ") for row in re.findall(r"^\| (\d+\.\d+\.\d+ .*) \|$", before, re.MULTILINE)]
    releases = [(version, datetime.date.today(), *totals.values(), *times), *(row for row in earlier if row[0] != version)]
    wrong = [one for one in verdicts if one.problems() or (one.waits and not one.case.lose)]
    return _TEXT.format(
        **totals,
        sizes=_table(("hosts", *columns), sizes),
        kinds=_table(("kind", *columns), kinds),
        wrong="\n".join(f"- {one.case}: {'; '.join(one.problems()[:3]) or 'no check names it'}" for one in wrong) or "None.",
        grades=_table(
            ("", "named", "listed", "host only", "missed"), [(name, *(one[word] for word in GRADES)) for name, one in grades.items()]
        ),
        healthy=_table(
            ("hosts", "alarms"), [(f"{size:,}", _share(bool(one.problems()) for one in _of_size(healthy, size))) for size in _STEPS]
        ),
        releases=_table(("release", "date", "exact", "named at first try", "alarms", *(f"{size:,} hosts" for size in _STEPS)), releases),
    )


def _of_size(verdicts: Sequence[Verdict], size: int) -> list[Verdict]:
    return [one for one in verdicts if max(known for known in _STEPS if known <= one.case.hosts) == size]


def _kind(verdict: Verdict) -> str:
    roles = {name.partition(".")[0] for name in verdict.roots | verdict.warns | verdict.waits}
    return "compound" if verdict.case.faults[0].startswith("C") else min(roles, default="harmless")


def _scores(verdicts: Sequence[Verdict]) -> list[str]:
    return [
        _share(column) for column in zip(*((one.exact, one.right_host, one.right_link, bool(one.wrong)) for one in verdicts), strict=True)
    ]


def _share(outcomes: Iterable[bool | None]) -> str:
    counted = [one for one in outcomes if one is not None]
    return f"{sum(counted)} of {len(counted)}" if counted else "-"


def _table(head: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    return "\n".join(f"| {' | '.join(map(str, row))} |" for row in (head, ["---", *["---:"] * (len(head) - 1)], *rows))


if __name__ == "__main__":
    wanted = list(cases())
    with ProcessPoolExecutor(2) as pool:
        PAGE.write_text(page(dict(zip(wanted, pool.map(measure, wanted), strict=True)), PAGE.read_text("utf-8")), "utf-8")
