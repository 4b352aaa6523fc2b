# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the record of a simulated fleet.

    .venv/bin/python testbed/simulator/generate.py --hosts 300 --generation v5 --seed 7 --fault S01 --out /tmp/record
    .venv/bin/ansible-playbook midonet.diagnostics.analyse -e midonet_record=/tmp/record

Several --fault make a fleet with several faults, each on a host of its own as far as there are enough. --list shows all.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable
from pathlib import Path

_HERE = Path(__file__).resolve().parent
if __name__ == "__main__":
    # When run as a script, import from testbed/ and from the symlink tree that `make setup` builds.
    sys.path[:0] = [str(_HERE.parent), str(_HERE.parents[1] / ".build")]

from simulator import decoys, healthy_variants, inject, layout, tenants  # noqa: E402
from simulator.model import Fleet, Generation  # noqa: E402
from simulator.simulate import FleetState, fleet_state  # noqa: E402
from simulator.write import write, write_flows  # noqa: E402


def fleet(
    hosts: int,
    generation: Generation,
    seed: int,
    wanted: tuple[str | inject.Fault, ...] = (),
    laid: tuple[str, ...] | None = None,
    variant: str = "",
    *,
    ports: int = 0,
    nameless: bool = False,
    deleted: int = 0,
    finish: Callable[[Fleet], object] | None = None,
) -> tuple[FleetState, inject.Expected]:
    """Build a fleet with decoys and faults, and return its simulated state and the expected diagnosis.

    `finish` changes the model after the faults, and before its behaviour is derived.
    """
    built: Fleet = layout.build(hosts, generation, seed)
    if ports:
        tenants.populate(built, ports)
        tenants.delete_vms(built, deleted)
        if nameless:
            tenants.drop_port_names(built)
    decoys.lay(built, decoys.DECOYS if laid is None else laid)
    if variant:
        healthy_variants.lay(built, variant)
    expected = inject.inject(built, [inject.load(one) if isinstance(one, str) else one for one in wanted])
    if finish:
        finish(built)
    return fleet_state(built), expected


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(description="Write the record of a simulated fleet.")
    parser.add_argument("--hosts", type=int, default=30, help=f"{layout.MIN_HOSTS} to {layout.MAX_HOSTS} hosts (default 30)")
    parser.add_argument(
        "--generation",
        type=lambda word: {"A": "legacy", "B": "v5"}.get(word, word),
        choices=("legacy", "v5"),
        default="v5",
        help="legacy: up to 2015.06; v5: 5.x (default)",
    )
    parser.add_argument("--ports", type=int, default=0, help="so many of Neutron's ports, in a public cloud, instead of one network (v5)")
    parser.add_argument("--nameless", action="store_true", help="with --ports: the VMs' ports have no names, as Nova leaves them")
    parser.add_argument(
        "--deleted", type=int, default=0, help="with --ports: so many VMs were deleted, and their groups keep the addresses"
    )
    parser.add_argument("--seed", type=int, default=1, help="the same seed makes the same fleet")
    parser.add_argument("--fault", action="append", default=[], metavar="ID", help="a fault of testbed/faults; may be repeated")
    parser.add_argument("--decoys", default="all", help="all, none, or names with commas between them")
    parser.add_argument("--variant", choices=list(healthy_variants.every()), default="", metavar="NAME", help="one of healthy_variants.yml")
    parser.add_argument("--lose", type=float, default=0.0, help="the share of the evidence that is lost to time-outs (0 to 1)")
    parser.add_argument(
        "--heavy", action="store_true", help="also what a run over a fleet leaves out: Neutron's lists, every rule and lease"
    )
    parser.add_argument("--flows", type=Path, metavar="DIRECTORY", help="write there what mm-dpctl would dump of every agent's flows")
    parser.add_argument("--out", type=Path, help="the directory of the record: new or empty")
    parser.add_argument("--list", action="store_true", help="list faults, decoys and healthy variants")
    given = parser.parse_args(arguments)
    if given.list:
        waiting = {fault.id: "; waits: " + ", ".join(fault.waits.values()) for fault in inject.every() if fault.waits}
        print("\n".join(f"{fault.id}  {fault.title}{waiting.get(fault.id, '')}" for fault in inject.every()))
        print("\n".join(f"decoy {name}: {(decoy.__doc__ or '').strip()}" for name, decoy in decoys.DECOYS.items()))
        print("\n".join(f"variant {name}: {one['title']}" for name, one in healthy_variants.every().items()))
        return 0
    if given.out is None:
        parser.error("--out is missing")
    laid = {"all": tuple(decoys.DECOYS), "none": ()}.get(given.decoys, tuple(given.decoys.split(",")))
    unknown = set(laid) - set(decoys.DECOYS)
    if unknown:
        parser.error(f"no such decoy: {', '.join(sorted(unknown))}")
    try:
        of_tenants = {"ports": given.ports, "nameless": given.nameless, "deleted": given.deleted}
        made, expected = fleet(given.hosts, given.generation, given.seed, tuple(given.fault), laid, given.variant, **of_tenants)
        write(made, given.out, given.lose, given.heavy)
        if given.flows:
            write_flows(made.fleet, given.flows)
    except ValueError as error:
        print(error, file=sys.stderr)
        return 1
    for root in sorted(expected.roots):
        print(f"expected root: {root}")
    for never in sorted(expected.never):
        print(f"never a root: {never}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
