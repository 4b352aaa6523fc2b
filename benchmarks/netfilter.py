#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare our model of a host's firewall and routes with the kernel, on many drawn set-ups.

    sudo make bench NAME=netfilter [ARGS="--setups 5000 --seed 7"]

The exit code is 1 if the kernel contradicts a certain verdict, or if fewer than 99 % of the fixes cure and admit nothing else.
It needs root, nftables, iptables and ipset.
"""

import argparse
import multiprocessing
import os
import secrets
import sys
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(ROOT), str(ROOT / ".build"), str(ROOT / "testbed")]

from hypothesis import HealthCheck, Phase, given, seed, settings  # noqa: E402

from tests.support.netfilter.comparison import compare  # noqa: E402
from tests.support.netfilter.setup import Setup  # noqa: E402
from tests.support.netfilter.setups import setups  # noqa: E402

# Hypothesis follows a draw with several small changes of it, and repeats about a quarter of its draws.
STRIDE = 4
DRAWS_PER_SETUP = 6
LEAST_GOOD_FIXES = 0.99


def draw(count: int, number: int) -> list[Setup]:
    """Return different set-ups, which depend only on the seed `number`."""
    drawn: dict[Setup, None] = {}

    @seed(number)
    @settings(
        max_examples=count * DRAWS_PER_SETUP, database=None, deadline=None, phases=[Phase.generate], suppress_health_check=list(HealthCheck)
    )
    @given(setups())
    def keep(setup: Setup) -> None:
        drawn[setup] = None

    keep()
    return list(drawn)[::STRIDE][:count]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--setups", type=int, default=5000)
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**9))
    options = parser.parse_args()
    print(f"seed {options.seed}", flush=True)
    drawn = draw(options.setups, options.seed)
    counts: Counter[str] = Counter()
    with multiprocessing.get_context("fork").Pool(os.process_cpu_count() + 1) as pool:
        for setup, result in zip(drawn, pool.imap(compare, drawn, chunksize=4), strict=True):
            counts.update(result.counts, contradictions=len(result.contradictions), bad_fixes=len(result.bad_fixes))
            if mistakes := result.contradictions + result.bad_fixes:
                print(setup, *mistakes, "", sep="\n", flush=True)
    print(", ".join(f"{count} {name.replace('_', ' ')}" for name, count in counts.items()))
    return int(counts["contradictions"] > 0 or counts["bad_fixes"] > counts["fixes"] * (1 - LEAST_GOOD_FIXES))


if __name__ == "__main__":
    sys.exit(main())
