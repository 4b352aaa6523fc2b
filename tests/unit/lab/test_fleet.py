# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab's fleet files and their error messages. No running lab is needed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml
from lab.commands import LabError
from lab.fleet import DEFAULTS, KINDS, known, load
from lab.fleet_schema import FleetFile, Hosts

DEFAULT_NEIGHBOUR_LIMIT = 1024  # gc_thresh3, which all network namespaces share
VALID: dict[str, Any] = {"name": "x", "generation": "v5", "hosts": {"zookeeper": [1], "compute": [1, 1], "time": [1, 1]}}


def load_error(directory: Path, **changed: Any) -> str:
    """Load a fleet file with these overrides, and return the error without its path, or "" if the file is valid."""
    path = directory / "fleet.yml"
    path.write_text(yaml.safe_dump({**VALID, **changed}), "utf-8")
    try:
        load(str(path))
    except LabError as error:
        assert "\n" not in str(error)
        return str(error).removeprefix(f"{path}: ")
    return ""


@pytest.mark.parametrize("generation", ["legacy", "v5"])
@pytest.mark.parametrize("name", known())
def test_each_fleet_file_loads_in_either_generation_with_unique_host_numbers(name: str, generation: str) -> None:
    fleet = load(name, generation)
    assert fleet.name == name
    assert len({host.number for host in fleet.hosts.values()}) == len(fleet.hosts)


@pytest.mark.parametrize("name", known())
def test_each_fleet_fits_the_kernels_default_neighbour_table(name: str) -> None:
    # Leave some neighbour entries for the machine's other workloads.
    assert load(name).neighbours() < 0.7 * DEFAULT_NEIGHBOUR_LIMIT


def test_the_same_file_makes_the_same_fleet() -> None:
    assert load("default").topology() == load("default").topology()


@pytest.mark.parametrize(
    ("changed", "message"),
    [
        ({"rack": 2}, 'unknown key "rack" (did you mean "racks"?)'),
        ({"racks": 0}, "racks: 0 is less than 1"),
        ({"generation": "C"}, 'generation: "C" is not one of legacy, v5'),
        ({"version": 5.2}, "version: is a number, not text"),
        ({"version": "2015.03.1"}, "version: 2015.03.1 is none of generation v5, which is 5.0 or later"),
        ({"generation": "legacy", "version": "5.2.2"}, "version: 5.2.2 is none of generation legacy, which is up to 2015.06"),
        ({"tunnels": "ovs"}, 'tunnels: "ovs" is not one of kernel, openvswitch'),
        ({"vms": "many"}, "vms: is text, not a number"),
        ({"hosts": {"computes": [1]}}, 'hosts: unknown key "computes" (did you mean "compute"?)'),
        ({"hosts": {"zookeeper": 3}}, "hosts.zookeeper: is a number, not a list"),
        ({"hosts": {"zookeeper": [-1]}}, "hosts.zookeeper[1]: -1 is less than 0"),
        ({"hosts": {"zookeeper": [1, 1, 1]}}, "hosts.zookeeper: is for 3 racks, and there are 2"),
        ({"hosts": {"zookeeper": [3, 3]}}, "hosts.zookeeper: are 6, and 5 is the most that can be"),
        ({"hosts": {"compute": [1]}}, "hosts.zookeeper: is missing: agents and the API cannot do without"),
        ({"wrong_clocks": {"ntp3": 90}}, 'wrong_clocks.ntp3: is no NTP server (did you mean "ntp2"?)'),
        ({"wrong_clocks": {"ntp1": "late"}}, "wrong_clocks.ntp1: is text, not a number"),
        ({"tunnel_zone": {"type": "vlan"}}, 'tunnel_zone.type: "vlan" is not one of vxlan, gre (did you mean "vxlan"?)'),
        ({"upstream": {"advertise": ["192.0.2.1/24"]}}, "upstream.advertise: 192.0.2.1/24 has host bits set"),
        ({"upstream": {"advertise": ["all"]}}, 'upstream.advertise[1]: "all" does not look like a network such as 198.51.100.0/24'),
    ],
)
def test_a_mistake_in_a_fleet_file_is_reported_in_one_line(tmp_path: Path, changed: dict[str, Any], message: str) -> None:
    assert load_error(tmp_path, **changed) == message


@pytest.mark.parametrize("text", ["", "[", "- one", "\xff"])
def test_a_file_without_a_yaml_mapping_is_refused_with_its_path(tmp_path: Path, text: str) -> None:
    path = tmp_path / "fleet.yml"
    path.write_bytes(text.encode("latin-1"))
    with pytest.raises(LabError, match=str(path)):
        load(str(path))


def test_an_unknown_fleet_name_is_refused_with_the_known_names() -> None:
    with pytest.raises(LabError, match=r"there is no fleet file nope; .*default.* can be given by name"):
        load("nope")


def test_omitted_keys_get_their_defaults_also_inside_a_section(tmp_path: Path) -> None:
    path = tmp_path / "fleet.yml"
    path.write_text(yaml.safe_dump({**VALID, "tunnel_zone": {"type": "gre"}, "upstream": {"asn": 65000}}), "utf-8")
    fleet = load(str(path))
    assert fleet.zone == {**DEFAULTS["tunnel_zone"], "type": "gre"}
    assert fleet.upstream == {**DEFAULTS["upstream"], "asn": 65000}
    assert fleet.provider == DEFAULTS["provider_router"]
    assert fleet.tunnels == "kernel"
    assert len(fleet.racks) == 2


def test_overriding_the_generation_replaces_the_files_version(tmp_path: Path) -> None:
    path = tmp_path / "fleet.yml"
    path.write_text(yaml.safe_dump({**VALID, "version": "5.0"}), "utf-8")
    assert load(str(path)).version == "5.0"
    assert load(str(path), "legacy").version == "2015.06.1"


def test_the_schema_has_exactly_the_keys_that_the_loader_reads() -> None:
    assert set(Hosts.__struct_fields__) == set(KINDS) - {"router", "upstream"}
    assert set(FleetFile.__struct_fields__) == {"name", "generation", "version", "hosts", *DEFAULTS}
