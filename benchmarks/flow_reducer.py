# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the flow reducer's time and memory with other readers: `make bench NAME=flow_reducer`.

Every figure is the median of processes that take turns in one run; only ratios within a run mean anything. Before anything is
timed, the reducer's sums must be those of a plain reader on the same flows.

What each computes:

ours, summary         flows, packets and bytes by input port, output port, tunnel peer, EtherType, and of drops by input port; flows never
                      used; the ten largest flows in full; lines not understood; whether the dump is complete
Python, every line    the same sums and sizes of the largest, out of a dictionary for each line, as one writes it at first
Python, needed lines  the same, out of the lines that are needed, without dictionaries
mawk, the same sums   the same sums, without the largest flows, the lines not understood and the completeness
mawk, counts only     flows by each key; packets and bytes of the whole dump only
TextFSM               of every flow what is summed, by a template (see textfsm_baseline.py)
ours, flows in full   every flow as a typed dictionary, one after the other; none is kept

mawk that counts only has an easier time with 5.x than with the older layouts, because there it may pass over nine tenths of a flow; ours
looks at every byte, and hands each line that it does not understand to the full parser. So the goal must give the same sums.

BIG_DUMP     dumps to measure (paths, several between colons; plain, .gz or .xz), of any layout; their flows are repeated to FLOWS,
             each copy with addresses, ports and counters of its own (see flow_dumps.py). Without it, flows of tests/golden are.
FLOWS        how many flows (1340149)
ROUNDS       how many turns (3)
SLICE        how many flows the slow ones get (100000); their times are scaled
BENCH_PYTHON   a Python that has requirements/bench.txt, to measure TextFSM (make gives it one)
"""

from __future__ import annotations

import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from support import flow_dumps

ROOT = Path(__file__).resolve().parents[1]
SAMPLES = [ROOT / "tests/golden/data/2015.06/dump-06.txt", ROOT / "tests/golden/data/v5/dump-06.txt"]
TYPICAL_FLOWS = 10_000

# getrusage includes the parent's memory at the fork, so the Python readers print their own peak.
PRINT_PEAK = "sys.stderr.writelines(line for line in open('/proc/self/status') if line.startswith('VmHWM'))"

SUMMARY_SCRIPT = """
import json, sys
sys.path.insert(0, {build!r})
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import summary
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows.matching import FlowFilter
with open(sys.argv[1], "rb") as stream:
    result = summary.reduce(stream, match=FlowFilter(address=sys.argv[2]) if len(sys.argv) > 2 else None)
json.dump(result, sys.stdout)
{peak}
""".format(build=str(ROOT / ".build"), peak=PRINT_PEAK)

FULL_PARSE_SCRIPT = """
import sys
sys.path.insert(0, {build!r})
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import chunks, flow_parser
with open(sys.argv[1], "rb") as stream:
    print(sum(1 for kind, data, start, end in chunks.Regions(stream, 1 << 16) for flow in flow_parser.flows(data[start:end].decode())))
{peak}
""".format(build=str(ROOT / ".build"), peak=PRINT_PEAK)


# Flows by input port, output port, peer and EtherType; packets and bytes of all.
MAWK = {
    "old": r"""
/^  Flow/ { flows++ }
/^      InPort/ { in_port[substr($0, 14)]++ }
/^      EtherType/ { kind[substr($0, 17)]++ }
/^      Tunnel/ { split($2, word, "="); peer[word[2]]++ }
/^      SetKey.Tunnel/ { split($3, word, "="); to[word[2]]++ }
/^      Output/ { out_port[substr($0, 19)]++ }
/^    stats/ { split($0, word, /[=,}]/); packets += word[2]; bytes += word[4] }
/^    actions: empty/ { drops++ }
END { print flows, packets, bytes, drops; for (one in in_port) print one, in_port[one]; for (one in out_port) print one, out_port[one] }
""",
    "new": r"""
/^  Flow/ { flows++ }
/^    Match/ {
    if (match($0, /InputPortNumber=[0-9]+/)) in_port[substr($0, RSTART + 16, RLENGTH - 16)]++
    if (match($0, /EtherType=[0-9A-F]+/)) kind[substr($0, RSTART + 10, RLENGTH - 10)]++
    if (match($0, /TunnelSrc=[0-9.]+/)) peer[substr($0, RSTART + 10, RLENGTH - 10)]++
}
/^      SetKey.Tunnel/ { split($3, word, "="); to[word[2]]++ }
/^      Output/ { out_port[substr($0, 19)]++ }
/^    Stats/ { split($0, word, /[=,}]/); packets += word[2]; bytes += word[4] }
/^    Actions: ../ { drops++ }
END { print flows, packets, bytes, drops; for (one in in_port) print one, in_port[one]; for (one in out_port) print one, out_port[one] }
""",
}

_SUMS = r"""
function add(table, key) { flows[table, key]++; packets[table, key] += p; bytes[table, key] += b }
function flow(  one) {
    add("in_port", in_port); add("kind", kind)
    if (peer != "") add("from", peer)
    for (one in to) { add("to", one); delete to[one] }
    for (one in out) { add("out_port", one); delete out[one] }
    if (drop) add("drop", in_port)
    peer = ""; drop = 0
}
END { for (one in flows) print one, flows[one], packets[one], bytes[one] }
"""
# The same sums as ours.
MAWK_SUMS = {
    "old": r"""
/^      InPort/ { in_port = substr($0, 14) }
/^      EtherType/ { kind = substr($0, 17) }
/^      Tunnel/ { split($2, word, "="); peer = word[2] }
/^      SetKey.Tunnel/ { split($3, word, "="); to[word[2]] = 1 }
/^      Output/ { out[substr($0, 19)] = 1 }
/^    actions: empty/ { drop = 1 }
/^    stats/ { split($0, word, /[=,}]/); p = word[2]; b = word[4] }
/^    lastUsed/ { if ($2 == 0) never++; flow() }
"""
    + _SUMS,
    "new": r"""
/^    Match/ {
    if (match($0, /InputPortNumber=[0-9]+/)) in_port = substr($0, RSTART + 16, RLENGTH - 16)
    if (match($0, /EtherType=[0-9A-F]+/)) kind = substr($0, RSTART + 10, RLENGTH - 10)
    if (match($0, /TunnelSrc=[0-9.]+/)) peer = substr($0, RSTART + 10, RLENGTH - 10)
}
/^      SetKey.Tunnel/ { split($3, word, "="); to[word[2]] = 1 }
/^      Output/ { out[substr($0, 19)] = 1 }
/^    Actions: ../ { drop = 1 }
/^    Stats/ { split($0, word, /[=,}]/); p = word[2]; b = word[4] }
/^    Last used/ { if ($4 == 0) never++; flow() }
"""
    + _SUMS,
}


def measure(command: list[str]) -> tuple[float, float, bytes]:
    """Run a command, and return its CPU seconds, peak memory in MB (0 if unknown) and output."""
    with tempfile.TemporaryFile() as output, tempfile.TemporaryFile() as peak:
        process = subprocess.Popen(command, stdout=output, stderr=peak, env={**os.environ, "LC_ALL": "C"})
        _pid, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        peak.seek(0)
        memory = re.match(rb"VmHWM:\s*([0-9]+) kB", peak.read())
        if process.returncode not in ((0, 1) if command[0] == "grep" else (0,)):
            peak.seek(0)
            raise SystemExit(f"{' '.join(command[:2])} … failed:\n{peak.read().decode(errors='replace')}")
        return usage.ru_utime + usage.ru_stime, int(memory[1]) / 1024 if memory else 0, output.read()


def require_same_sums(path: Path, reader: str) -> None:
    """Exit unless the reducer and a Python baseline ("every" or "needed") compute the same sums."""
    plain = json.loads(measure([sys.executable, str(ROOT / "benchmarks/support/python_baseline.py"), reader, str(path)])[2])
    result = json.loads(measure([sys.executable, "-c", SUMMARY_SCRIPT, str(path)])[2])
    ours = {name: result[name] for name in ("flows", "packets", "bytes", "never_used")}
    ours["top"] = [flow["bytes"] for flow in result["top"]]
    names = {"tunnel_peers": lambda one: one["address"] + " " + one["direction"], "ethertypes": lambda one: one["ethertype"]}
    for table in ("in_ports", "out_ports", "tunnel_peers", "ethertypes", "drops"):
        name = names.get(table, lambda one: str(one["port"]))
        ours[table] = {name(one): [one["flows"], one["packets"], one["bytes"]] for one in result[table]}
    if ours != plain or result["unknown_lines"]:
        raise SystemExit(f"{path}: the reducer and the {reader} reader do not agree; nothing is timed")


def measure_in_turn(contenders: dict[str, list[str]], rounds: int) -> dict[str, tuple[float, float]]:
    """Run the commands in turn, and return the median CPU seconds and peak MB of each."""
    runs: dict[str, list[tuple[float, float]]] = {name: [] for name in contenders}
    for _turn in range(rounds):
        for name, command in contenders.items():
            runs[name].append(measure(command)[:2])
    return {name: (statistics.median(cpu for cpu, _mb in some), statistics.median(mb for _cpu, mb in some)) for name, some in runs.items()}


def write_dumps(source: Path, sizes: dict[str, int]) -> None:
    """Expand a sample dump into larger ones. `sizes` maps each new path to its number of flows."""
    # Use a separate process, because this one's memory would count towards its children's peak.
    if subprocess.run([sys.executable, __file__, "write", str(source), json.dumps(sizes)], check=False).returncode:
        raise SystemExit(1)


def compare(source: Path, scratch: Path, count: int, part: int, rounds: int) -> None:
    """Time all readers on an expanded dump, and print the results.

    Args:
        source: The sample dump.
        scratch: A directory for the expanded dumps.
        count: The number of flows for the fast readers.
        part: The number of flows for the slow readers.
        rounds: How often each reader runs.
    """
    dump, slice_, small = scratch / "dump.txt", scratch / "slice.txt", scratch / "small.txt"
    sizes = {str(path): number for path, number in ((dump, count), (slice_, part), (small, TYPICAL_FLOWS))}
    write_dumps(source, sizes)
    with dump.open("rb") as stream:
        layout = "new" if b"  Flow\n" in stream.read(100) else "old"
    require_same_sums(slice_, "every")
    require_same_sums(dump, "needed")
    python, naive = sys.executable, str(ROOT / "benchmarks/support/python_baseline.py")
    fast = {
        "wc -l": ["wc", "-l", str(dump)],
        "grep -c": ["grep", "-c", "^  Flow", str(dump)],
        "ours, summary": [python, "-c", SUMMARY_SCRIPT, str(dump)],
        "grep -F, rare address": ["grep", "-F", flow_dumps.RARE, str(dump)],
        "ours, rare address": [python, "-c", SUMMARY_SCRIPT, str(dump), flow_dumps.RARE],
    }
    if shutil.which("mawk"):
        fast["mawk, counts only"] = ["mawk", MAWK[layout], str(dump)]
        fast["mawk, the same sums"] = ["mawk", MAWK_SUMS[layout], str(dump)]
    slow = {
        "Python, every line": [python, naive, "every", str(slice_)],
        "Python, needed lines": [python, naive, "needed", str(slice_)],
        "ours, summary (slice)": [python, "-c", SUMMARY_SCRIPT, str(slice_)],
        "ours, flows in full": [python, "-c", FULL_PARSE_SCRIPT, str(slice_)],
    }
    if bench := os.environ.get("BENCH_PYTHON"):
        slow["TextFSM"] = [bench, str(ROOT / "benchmarks/support/textfsm_baseline.py"), str(slice_)]
        found, result = (measure(command)[2] for command in (slow["TextFSM"], slow["ours, summary (slice)"]))
        sums = json.loads(result)
        if found.split()[:3] != [b"%d" % sums[name] for name in ("flows", "packets", "bytes")]:
            raise SystemExit(f"{source}: TextFSM's template and the reducer do not agree; nothing is timed")
    times = measure_in_turn({**fast, **slow}, rounds)
    few = measure_in_turn(
        {"ours": [python, "-c", SUMMARY_SCRIPT, str(small)], "query": [python, "-c", SUMMARY_SCRIPT, str(small), flow_dumps.RARE]}, rounds
    )
    size = dump.stat().st_size
    print(f"\n{source.name}: {count:,} flows, {size / 1e6:,.0f} MB, Python {sys.version.split()[0]}, medians of {rounds}")
    print(f"{'':24} {'CPU s':>8} {'x wc -l':>8} {'us/flow':>8} {'MB':>6}")
    start = times["wc -l"][0]
    for name, (cpu, memory) in times.items():
        number = part if name in slow else count
        print(f"{name:24} {cpu:8.2f} {cpu / start * count / number:8.1f} {cpu / number * 1e6:8.2f} {memory or float('nan'):6.1f}")
    ours, query = times["ours, summary"], times["ours, rare address"]

    def ratio(name: str, value: float, goal: str) -> None:
        print(f"  {name:58} {value:6.2f}   goal {goal}")

    per_flow = ours[0] / count
    ratio("every line in Python / summary", times["Python, every line"][0] / part / per_flow, ">= 18, then 25")
    ratio("needed lines in Python / summary", times["Python, needed lines"][0] / part / per_flow, "none")
    if "TextFSM" in times:
        ratio("TextFSM / summary", times["TextFSM"][0] / part / per_flow, "none")
    ratio("summary / wc -l", ours[0] / start, "<= 35, then 25")
    if "mawk, counts only" in times:
        ratio("summary / mawk, counts only", ours[0] / times["mawk, counts only"][0], "none")
        ratio("summary / mawk, the same sums", ours[0] / times["mawk, the same sums"][0], "<= 1.1, then 0.8")
    ratio("rare address / grep -F", query[0] / times["grep -F, rare address"][0], "<= 3, then 2")
    ratio(f"memory of the summary / at {TYPICAL_FLOWS:,} flows", ours[1] / few["ours"][1], "<= 2, then 1.1")
    ratio(f"memory of the rare address / at {TYPICAL_FLOWS:,} flows", query[1] / few["query"][1], "<= 2, then 1.1")


def main() -> None:
    """Compare the readers on each selected dump."""
    count, rounds, part = (int(os.environ.get(*one)) for one in (("FLOWS", "1340149"), ("ROUNDS", "3"), ("SLICE", "100000")))
    given = os.environ.get("BIG_DUMP")
    sources = [Path(one) for one in given.split(":")] if given else SAMPLES
    with tempfile.TemporaryDirectory(prefix="flow-reducer-") as scratch:
        for source in sources:
            compare(source, Path(scratch), count, min(part, count), rounds)


if __name__ == "__main__":
    if sys.argv[1:2] == ["write"]:
        some = flow_dumps.flows_of(Path(sys.argv[2]))
        if not some:
            sys.exit(f"{sys.argv[2]} holds no flow of mm-dpctl")
        for name, number in json.loads(sys.argv[3]).items():
            flow_dumps.write(some, number, Path(name))
    else:
        main()
