"""Apply random faults to a disposable cloud, and compare the diagnosis with real connections. This is destructive."""

from __future__ import annotations

import argparse
import signal
import sys
from pathlib import Path

import msgspec
from lab.commands import LabError

from random_faults.bench import Bench, Listing
from random_faults.cloud import Cloud, load_yaml
from random_faults.diagnosing import Diagnosing
from random_faults.errors import ExperimentError
from random_faults.grading import load_overrides
from random_faults.journal import Journal, Started, say
from random_faults.lab_cloud import describe_lab
from random_faults.report import Report
from random_faults.screening import Screening
from random_faults.selection import Counts, is_finished

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
INTERRUPTED = 130


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="make random-faults", description=__doc__)
    parser.add_argument("--seed", type=int, required=True, help="determines the draws")
    parser.add_argument("--cloud", type=Path, metavar="FILE", help="a test cloud, as in example-cloud.yml (default: the lab that is up)")
    parser.add_argument("--output", type=Path, metavar="DIRECTORY", help="resumes if it exists (default: records/random-faults/CLOUD-SEED)")
    counts = parser.add_argument_group("counts")
    counts.add_argument("--harmful", type=int, metavar="N", help="harmful faults of hosts (%(default)s)")
    counts.add_argument("--per-family", type=int, metavar="N", help="the most of these from one family (%(default)s)")
    counts.add_argument("--harmless", type=int, metavar="N", help="harmless draws (%(default)s)")
    counts.add_argument("--uncounted", type=int, metavar="N", help="draws of processes, and as many of settings (%(default)s)")
    parser.set_defaults(**msgspec.structs.asdict(Counts()))
    return parser.parse_args()


def interrupt(*_: object) -> None:
    """Turn the first signal into KeyboardInterrupt, and let no later one disturb the undo."""
    for number in SIGNALS:
        signal.signal(number, lambda *_: None)
    raise KeyboardInterrupt


def load_listing(bench: Bench, path: Path) -> Listing:
    """List the cloud only at the first start, so that a draw's name keeps its meaning."""
    if not path.exists():
        say("listing the space")
        path.write_bytes(msgspec.json.encode(bench.list_cloud()))
    return msgspec.json.decode(path.read_bytes(), type=Listing)


def run_phases(cloud: Cloud, bench: Bench, journal: Journal, counts: Counts, seed: int, output: Path) -> None:
    listing = load_listing(bench, output / "space.json")
    screening = Screening(bench, journal, counts, seed, listing.spaces)
    diagnosing = Diagnosing(bench, journal, counts, listing, cloud.playbooks, output)
    say("phase 1: screening")
    screening.run()
    while diagnosing.has_work():
        say("phase 2: running the collection")
        diagnosing.run()
        # Replace the draws that the second phase has left out.
        screening.run()


def run_experiment(arguments: argparse.Namespace) -> None:
    cloud = load_yaml(arguments.cloud, Cloud) if arguments.cloud else describe_lab()
    counts = msgspec.convert(vars(arguments), Counts)
    output = (arguments.output or Path("records/random-faults", f"{cloud.name}-{arguments.seed}")).resolve()
    output.mkdir(parents=True, exist_ok=True)
    journal = Journal(output / "journal.jsonl", Started(cloud.name, arguments.seed))
    bench = Bench(cloud, cloud.name if arguments.cloud else None, output)
    if bench.has_applied_draws() or not is_finished(journal, counts):
        with bench.opened():
            run_phases(cloud, bench, journal, counts, arguments.seed, output)
    report = Report(journal, counts, load_overrides(output / "grades.yml")).text()
    (output / "report.md").write_text(report)
    print(f"\n{report}\nThe report, the journal and all records are in {output}")


def main() -> int:
    for number in SIGNALS:
        signal.signal(number, interrupt)
    try:
        run_experiment(parse_arguments())
    except (ExperimentError, LabError, OSError) as error:
        print(f"random-faults: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("random-faults: interrupted; the same command resumes", file=sys.stderr)
        return INTERRUPTED
    return 0


if __name__ == "__main__":
    sys.exit(main())
