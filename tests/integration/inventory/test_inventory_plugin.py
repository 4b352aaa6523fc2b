# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the inventory plugin with ansible-inventory against both generations' recorded APIs, and the recipes for other inventories."""

from __future__ import annotations

import http.server
import json
import os
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from tests.support import ROOT
from tests.support.clouds import recorded_cloud
from tests.support.hosts import recorded_api

SETTINGS = (recorded_api.RECORDED / "midonet-5.6.0" / "conf" / "rest-runtime.txt").read_text()
PASSWORD = "secret"  # the one in the recorded API's .midonetrc


def ansible_inventory(home: Path, *sources: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run `ansible-inventory --list` on the sources, with these environment variables."""
    environment = {
        "HOME": str(home),
        "PATH": os.environ["PATH"],
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
        "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true",
        **variables,
    }
    command = [Path(sys.executable).with_name("ansible-inventory"), "--list", *(f"--inventory={source}" for source in sources)]
    return subprocess.run(command, cwd=home, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


def plugin_config(home: Path, **options: object) -> Path:
    """Write a configuration file of the inventory plugin, and return its path."""
    path = home / "cloud.midonet.yml"
    path.write_text(json.dumps({"plugin": "midonet.diagnostics.midonet", **options}))
    return path


def inventory(home: Path, *sources: Path) -> dict:
    """Return the parsed output of ansible-inventory, which must succeed without printing the password."""
    finished = ansible_inventory(home, *sources)
    assert finished.returncode == 0, finished.stderr
    assert PASSWORD not in finished.stdout + finished.stderr
    return json.loads(finished.stdout)


def members(listed: dict, group: str) -> list[str]:
    """List the hosts of a group and its children."""
    entry = listed.get(group, {})
    return sorted([*entry.get("hosts", ()), *(host for child in entry.get("children", ()) for host in members(listed, child))])


def serve_neutron_cloud(server, **replaced: object) -> None:
    """Let the API list the hosts and ports of the recorded Neutron cloud, or the given ones instead."""
    bodies = recorded_cloud.listings() | {f"/{name}": body for name, body in replaced.items()}
    for path in ("/hosts", "/ports"):
        server.responses[path] = (200, "application/json", json.dumps(bodies[path]).encode())
    for host in bodies["/hosts"]:
        server.responses[f"/conf/runtime/{host['id']}"] = (200, "text/plain", SETTINGS.encode())


def test_hosts_get_groups_and_variables_and_are_cached_without_secrets(tmp_path):
    source = plugin_config(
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

    assert members(inventory(tmp_path, source), "living") == members(listed, "living")  # the API is gone, so this is from the cache
    cached = "".join(path.read_text() for path in (tmp_path / "cache").iterdir())
    assert PASSWORD not in cached and recorded_api.TOKEN not in cached


def test_without_keystone_the_hosts_last_seen_are_used(tmp_path):
    source = plugin_config(tmp_path)
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        serve_neutron_cloud(server)
        inventory(tmp_path, source)
        server.refuses = (401, "application/json", b'{"message":"Connection to Keystone failed","code":401}')
        during_outage = ansible_inventory(tmp_path, source)
    assert members(json.loads(during_outage.stdout), "gateway") == ["gw1", "gw2"]
    assert "cannot reach Keystone: using the hosts that were last seen" in during_outage.stderr
    [saved] = (path.read_text() for path in (tmp_path / ".local/state/midonet/inventory").iterdir())
    assert PASSWORD not in saved and recorded_api.TOKEN not in saved


def test_the_api_of_2015_06_lists_all_agents_but_no_zookeeper_servers(tmp_path):
    with recorded_api.api("midonet-2015.06", tmp_path):
        listed = inventory(tmp_path, ROOT / "inventories" / "cloud.midonet.yml")
    names = {host["name"] for host in json.loads(recorded_api.response("midonet-2015.06", "/hosts")[2])}
    assert members(listed, "gateway") and members(listed, "compute")
    assert len({*members(listed, "gateway"), *members(listed, "compute")}) == len(names)
    assert members(listed, "zookeeper") == []


def test_an_invalid_name_falls_back_to_the_id_and_a_duplicate_to_the_live_host(tmp_path):
    badly_named, reinstalled, *_others = recorded_cloud.listings()["/hosts"]
    former_self = {**reinstalled, "id": "old", "alive": False, "addresses": ["172.16.0.99"]}
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        serve_neutron_cloud(server, hosts=[{**badly_named, "name": "{{ two words }}"}, reinstalled, former_self])
        hostvars = inventory(tmp_path, plugin_config(tmp_path, connect_by="name"))["_meta"]["hostvars"]
    assert badly_named["id"] in hostvars
    assert reinstalled["id"] in json.dumps(hostvars[reinstalled["name"]])
    assert "ansible_host" not in hostvars[reinstalled["name"]], "connect_by=name sets no address"


def test_a_wrong_password_and_a_dead_api_are_reported(tmp_path):
    source = plugin_config(tmp_path)
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        server.refuses = (401, "application/json", json.dumps({"message": f"{PASSWORD} is wrong", "code": 401}).encode())
        refused = ansible_inventory(tmp_path, source)
    dead = ansible_inventory(tmp_path, source)
    assert refused.returncode != 0 and dead.returncode != 0
    assert "refused the login of admin: check password and project" in " ".join(refused.stderr.split())
    assert "does not respond" in " ".join(dead.stderr.split())
    assert len([line for line in dead.stderr.splitlines() if "cryptography" not in line.lower()]) == 1  # Ansible's own warning aside
    assert "openrc" not in dead.stderr
    assert PASSWORD not in refused.stderr and "Traceback" not in refused.stderr + dead.stderr


class KeystoneStandIn(http.server.BaseHTTPRequestHandler):
    """A fake Keystone that issues the recorded API's token to another domain's administrator, and a useless token to a tenant."""

    def do_POST(self) -> None:
        user = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["auth"]["identity"]["password"]["user"]
        is_known = (user["password"], user["domain"]) == (PASSWORD, {"name": "beta"})
        self.send_response(201 if is_known else 401)
        self.send_header("X-Subject-Token", recorded_api.TOKEN if user["name"] == "boss" else "tok-tenant")
        self.end_headers()
        self.wfile.write(json.dumps({"token": {"expires_at": "2099-01-01T00:00:00Z", "methods": ["password"]}}).encode())

    def log_message(self, *_arguments: object) -> None:
        """Suppress the request log."""


@pytest.fixture
def auth(tmp_path):
    """Start a fake Keystone and an API that refuses all direct logins, and yield the Keystone settings."""
    keystone = http.server.ThreadingHTTPServer(("127.0.0.1", 0), KeystoneStandIn)
    threading.Thread(target=keystone.serve_forever, args=(0.01,), daemon=True).start()
    with recorded_api.api("midonet-5.6.0", tmp_path) as server:
        serve_neutron_cloud(server)
        server.refuses = (401, "application/json", b"{}")
        yield {
            "auth_url": f"http://127.0.0.1:{keystone.server_port}/v3",
            "username": "boss",
            "password": PASSWORD,
            "user_domain_name": "beta",
            "project_name": "admin",
            "project_domain_name": "beta",
        }
    keystone.shutdown()


def openrc(auth: dict[str, str], **changes: str) -> dict[str, str]:
    """Return the environment variables that an openrc file would set for this login."""
    return {f"OS_{name.upper()}": value for name, value in {**auth, "auth_type": "v3password", **changes}.items()}


def write_clouds(home: Path, auth: dict[str, str], *names: str) -> None:
    (home / "clouds.yaml").write_text(json.dumps({"clouds": {name: {"auth": auth, "auth_type": "v3password"} for name in names}}))


@pytest.mark.parametrize(
    ("environment", "clouds"),
    [
        pytest.param(openrc, [], id="openrc"),
        pytest.param(lambda _auth: {"OS_CLOUD": "b"}, ["a", "b"], id="named cloud"),
        pytest.param(lambda _auth: {}, ["a"], id="only cloud"),
        pytest.param(lambda _auth: {"OS_TOKEN": recorded_api.TOKEN}, [], id="token"),
    ],
)
def test_every_usual_openstack_login_works(tmp_path, auth, environment, clouds):
    if clouds:
        write_clouds(tmp_path, auth, *clouds)
    finished = ansible_inventory(tmp_path, plugin_config(tmp_path), **environment(auth))
    assert finished.returncode == 0, finished.stderr
    assert members(json.loads(finished.stdout), "gateway") == ["gw1", "gw2"]


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"password": f"{PASSWORD}2"}, "Keystone returned 401: check the user, password and project"),
        ({"username": "tenant"}, "refused the token from Keystone: its user needs the admin role"),
        (None, "clouds.yaml has several clouds (a, b), and OS_CLOUD names none"),
    ],
)
def test_a_refusal_says_what_to_set(tmp_path, auth, changes, words):
    write_clouds(tmp_path, auth, "a", "b")
    refused = ansible_inventory(tmp_path, plugin_config(tmp_path), **(openrc(auth, **changes) if changes else {}))
    message = " ".join(refused.stderr.split())
    assert words in message
    assert "the project's name, not its ID" in message and "Source an administrator's openrc file" in message
    assert PASSWORD not in message


@pytest.mark.parametrize(
    ("recipe", "groups"),
    [
        ("kolla-ansible", {"control": "infra1", "network": "net1", "compute": "hv1"}),
        ("openstack-ansible", {"shared-infra_hosts": "infra1", "network_hosts": "net1", "compute_hosts": "hv1"}),
    ],
)
def test_a_recipe_maps_a_deployment_tools_groups_to_ours(tmp_path, recipe, groups):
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
        listed = inventory(tmp_path, plugin_config(tmp_path))
    assert members(listed, "compute") == ["compute1"]
    assert "ansible_host" not in listed["_meta"]["hostvars"]["compute1"]


def test_a_password_that_yaml_reads_as_a_number_is_refused(tmp_path):
    source = tmp_path / "cloud.midonet.yml"
    source.write_text("plugin: midonet.diagnostics.midonet\npassword: 0123\n")
    finished = ansible_inventory(tmp_path, source)
    assert finished.returncode != 0
    assert "cloud.midonet.yml: YAML reads the password as a number" in finished.stderr
