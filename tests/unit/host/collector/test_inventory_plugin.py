# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The inventory plugin, run by ansible-inventory against the recorded APIs of both generations; and the recipes for other inventories."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import recorded_api
import recorded_cloud

ROOT = Path(__file__).resolve().parents[4]
SETTINGS = (recorded_api.RECORDED / "midonet-5.6.0" / "conf" / "rest-runtime.txt").read_text()
PASSWORD = "secret"  # the one in the recorded API's .midonetrc


def run(home: Path, *sources: Path) -> subprocess.CompletedProcess[str]:
    environment = {
        "HOME": str(home),
        "PATH": os.environ["PATH"],
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
        "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true",
    }
    command = [Path(sys.executable).with_name("ansible-inventory"), "--list", *(f"--inventory={source}" for source in sources)]
    return subprocess.run(command, cwd=home, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def configured(home: Path, **options: object) -> Path:
    path = home / "cloud.midonet.yml"
    path.write_text(json.dumps({"plugin": "midonet.diagnostics.midonet", **options}))
    return path


def inventory(home: Path, *sources: Path) -> dict:
    finished = run(home, *sources)
    assert finished.returncode == 0, finished.stderr
    assert PASSWORD not in finished.stdout + finished.stderr
    return json.loads(finished.stdout)


def members(listed: dict, group: str) -> list[str]:
    entry = listed.get(group, {})
    return sorted([*entry.get("hosts", ()), *(host for child in entry.get("children", ()) for host in members(listed, child))])


def serve_neutron_cloud(server, **replaced: object) -> None:
    bodies = recorded_cloud.listings() | {f"/{name}": body for name, body in replaced.items()}
    for path in ("/hosts", "/ports"):
        server.answers[path] = (200, "application/json", json.dumps(bodies[path]).encode())
    for host in bodies["/hosts"]:
        server.answers[f"/conf/runtime/{host['id']}"] = (200, "text/plain", SETTINGS.encode())


def test_groups_variables_and_cache(tmp_path):
    source = configured(
        tmp_path,
        compose={"ansible_user": "'operator'"},
        groups={"living": "nsdb_alive is true"},
        keyed_groups=[{"key": "nsdb_addresses[0][:3]", "prefix": "net"}],
        cache=True,
        cache_plugin="ansible.builtin.jsonfile",
        cache_connection=str(tmp_path / "cache"),
    )
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        serve_neutron_cloud(server)
        listed = inventory(tmp_path, source)
    # compute1 also has the bound router port of a load balancer's container.
    assert members(listed, "compute") == ["compute1", "compute2"]
    assert members(listed, "gateway") == ["gw1", "gw2"]
    assert members(listed, "zookeeper") == ["198.51.100.11", "198.51.100.12", "198.51.100.13"]
    assert (members(listed, "api"), members(listed, "cassandra")) == (["127.0.0.1"], [])
    assert members(listed, "living") == members(listed, "net_172") == ["compute1", "compute2", "gw1", "gw2"]
    assert "172.16.0.11" in json.dumps(listed["_meta"]["hostvars"]["compute1"]["ansible_host"])
    assert "operator" in json.dumps(listed["_meta"]["hostvars"]["gw1"]["ansible_user"])

    assert members(inventory(tmp_path, source), "gateway") == ["gw1", "gw2"]  # the API is gone
    cached = "".join(path.read_text() for path in (tmp_path / "cache").iterdir())
    assert PASSWORD not in cached and recorded_api.TOKEN not in cached


def test_the_older_generation_tells_no_servers(tmp_path):
    with recorded_api.api("midonet-2015.06", tmp_path):
        listed = inventory(tmp_path, ROOT / "inventories" / "cloud.midonet.yml")
    names = {host["name"] for host in json.loads(recorded_api.response("midonet-2015.06", "/hosts")[2])}
    assert members(listed, "gateway") and members(listed, "compute")
    assert len({*members(listed, "gateway"), *members(listed, "compute")}) == len(names)
    assert members(listed, "zookeeper") == []


def test_names_that_are_no_host_names_and_hosts_that_were_reinstalled(tmp_path):
    first, second, *_others = recorded_cloud.listings()["/hosts"]
    hosts = [{**first, "name": "{{ two words }}"}, second, {**second, "id": "old", "alive": False, "addresses": ["172.16.0.99"]}]
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        serve_neutron_cloud(server, hosts=hosts)
        listed = inventory(tmp_path, configured(tmp_path, connect_by="name"))
    variables = listed["_meta"]["hostvars"]
    assert first["id"] in variables
    assert second["id"] in json.dumps(variables[second["name"]]) and "ansible_host" not in variables[second["name"]]


def test_a_wrong_password_and_a_dead_api_are_told(tmp_path):
    source = configured(tmp_path)
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.refuses = (401, "application/json", json.dumps({"message": f"{PASSWORD} is wrong", "code": 401}).encode())
        refused = run(tmp_path, source)
    dead = run(tmp_path, source)
    assert refused.returncode != 0 and dead.returncode != 0
    assert "refused the login of admin: check password and project" in " ".join(refused.stderr.split())
    assert "does not answer" in " ".join(dead.stderr.split())
    assert PASSWORD not in refused.stderr and "Traceback" not in refused.stderr + dead.stderr


@pytest.mark.parametrize(
    ("recipe", "groups"),
    [
        ("kolla-ansible", {"control": "infra1", "network": "net1", "compute": "hv1"}),
        ("openstack-ansible", {"shared-infra_hosts": "infra1", "network_hosts": "net1", "compute_hosts": "hv1"}),
    ],
)
def test_recipes(tmp_path, recipe, groups):
    """The tool's own inventory is reduced to the groups that the recipe uses."""
    theirs = tmp_path / "theirs.ini"
    theirs.write_text("".join(f"[{group}]\n{host}\n" for group, host in groups.items()))
    listed = inventory(tmp_path, theirs, ROOT / "inventories" / "recipes" / f"{recipe}.ini")
    found = {group: members(listed, group) for group in ("compute", "gateway", "api", "zookeeper", "cassandra")}
    assert found == {"compute": ["hv1"], "gateway": ["net1"], "api": ["infra1"], "zookeeper": ["infra1"], "cassandra": ["infra1"]}


def test_a_dead_agent_is_reached_by_its_name(tmp_path):
    dead = {**recorded_cloud.listings()["/hosts"][0], "alive": False, "addresses": [], "hostInterfaces": []}
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        serve_neutron_cloud(server, hosts=[dead])
        listed = inventory(tmp_path, configured(tmp_path))
    assert members(listed, "compute") == ["compute1"]
    assert "ansible_host" not in listed["_meta"]["hostvars"]["compute1"]
