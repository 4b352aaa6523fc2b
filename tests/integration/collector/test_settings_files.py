# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts' files as people and editors save them. A host's shell and Python, and the controller, must read the same values."""

from __future__ import annotations

import runpy
import subprocess

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.allowlists import mask_settings
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper import zoo_cfg
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.api_access import open_api
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError

from tests.support import ROOT
from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import Run, available_shells, make_command

ZOO_CFG = {
    "windows": "tickTime=2000\r\ndataDir={data}\r\nclientPort: 2182\r\nserver.7=zk7:2888:3888\r\n",
    "blanks": "  dataDir = {data} \nclientPort\t2182\t\nserver.7 : zk7:2888:3888",
    "repeated": "clientPort=2181\n# a comment \\\nclientPort=2182\n!clientPort=2183\ndataDir={data}\nserver.7=zk7:2888:3888\n",
    "stored by Java": "dataDir={data}\nserver.7=zk7\\:2888\\:3888;0.0.0.0\\:2182\n",
    "continued": "dataDir=\\\n   {data}\nclientPort=\\\r\n  2182\nserver.7=zk7:2888:3888\n",
}
MIDONETRC = {
    "windows": "\ufeff[cli]\r\napi_url = http://api:8181/a\r\nUsername = admin\r\npassword = p%s=: #x \r\nproject_id = admin",
    "indented": "# mine\n[cli]\n  API_URL: http://api:8181/a\n  username=admin\n  ;username=x\n  password=p%s=: #x\n  project_id=admin\n",
    "sections": "[DEFAULT]\nproject_id = admin\n[cli]\nusername = x\nusername = admin\npassword = p%s=: #x\napi_url = http://api:8181/a\n"
    "[old]\npassword = other\n",
}
OPENRC = [
    "export  OS_PASSWORD=example",
    "export\tOS_PASSWORD=exa#mple # a comment\n",
    "export OS_PASSWORD='pa$$w`rd \\*'\n",
    'export OS_PASSWORD="a\\$b\\"c\\d; e$"\n',
    "export OS_PASSWORD='it'\"'\"'s'\\ so\n",
    'user=admin; OS_PASSWORD="${user}_$user"\nexport OS_PASSWORD\n',
    "export OS_USERNAME=a \\\n  OS_PASSWORD=b\necho OS_PASSWORD=c\n# export OS_PASSWORD=d\n",
]


@pytest.mark.parametrize("shell", available_shells())
def test_all_readers_of_zoo_cfg_agree(tmp_path, shell):
    (tmp_path / "myid").write_text("7\n")
    command = COMMANDS["zookeeper.config"]
    host_python = {}
    exec(read_program(ROOT / "roles/zookeeper/files/zookeeper_config.py"), host_python)
    commands = []
    for number, text in enumerate(ZOO_CFG.values()):
        path = tmp_path / f"{number}.cfg"
        path.write_text(text.format(data=tmp_path))
        commands += [make_command(f"config{number}", command.commands["any"].replace("$(zookeeper_config)", str(path)))]
        commands += [make_command(f"port{number}", f"zookeeper_port {path}")]
    outputs = Run(commands, shell).outputs
    for number, name in enumerate(ZOO_CFG):
        listing, my_id = mask_settings(outputs[f"config{number}"].stdout, command.settings).split("### myid\n")
        config = zoo_cfg.parse_config(listing, 7).data
        assert (my_id, outputs[f"port{number}"].stdout) == ("7\n", "2182\n"), name
        assert (config["client_port"], config["data_dir"], config["servers"][0]["host"]) == (2182, str(tmp_path), "zk7"), name
        assert host_python["ServerConfig"](str(tmp_path / f"{number}.cfg")).own_line.startswith("zk7:2888:3888"), name


@pytest.mark.parametrize("text", MIDONETRC.values(), ids=MIDONETRC)
def test_all_readers_of_midonetrc_agree(tmp_path, monkeypatch, text):
    (tmp_path / ".midonetrc").write_text(text)
    expected = {"api_url": "http://api:8181/a", "username": "admin", "password": "p%s=: #x", "project_id": "admin"}
    commands = [make_command(name, f"midonetrc_setting {name}") for name in expected]
    for shell in available_shells():
        outputs = Run(commands, shell, env={"HOME": str(tmp_path)}).outputs
        assert {name: outputs[name].stdout[:-1] for name in expected} == expected, shell

    client, settings = open_api({"midonetrc": tmp_path / ".midonetrc"}.get, "")
    assert [client.url, settings.credentials.username, settings.credentials.password, settings.credentials.project] == [*expected.values()]

    monkeypatch.setenv("HOME", str(tmp_path))
    objects = runpy.run_path(str(ROOT / "roles/connectivity/files/objects.py"))
    logins = []
    monkeypatch.setattr(objects["Api"], "log_in", lambda _api, settings: logins.append(settings))
    objects["open_api"]()
    assert logins == [expected]


def test_only_the_url_of_midonetrc_leaves_the_host(tmp_path):
    (tmp_path / ".midonetrc").write_text(MIDONETRC["windows"])
    output = Run([COMMANDS["api.config"]], env={"HOME": str(tmp_path)}).outputs["api.config"].stdout
    assert output.partition(".midonetrc\n")[2].split() == ["[cli]", "api_url", "=", "http://api:8181/a"]


@pytest.mark.parametrize(
    ("content", "message"),
    [(b"password = secret\n", ":1: write each"), (b"[cli]\nsecret\n", ":2: write each"), (b"[cli]\n# \xe9\n", "save it as UTF-8")],
)
def test_a_mistake_in_midonetrc_is_named_without_quoting_it(tmp_path, content, message):
    (tmp_path / "rc").write_bytes(content)
    with pytest.raises(ApiError, match=message) as caught:
        open_api({"midonetrc": tmp_path / "rc"}.get, "")
    assert "secret" not in str(caught.value)


@pytest.mark.parametrize("awk", [["awk"], ["busybox", "awk"]], ids=" ".join)
@pytest.mark.parametrize("text", OPENRC)
def test_an_openrc_gives_the_password_that_a_shell_reads(text, awk):
    shell = subprocess.run(["sh", "-c", f'{{ {text}\n}} >/dev/null; printf %s "$OS_PASSWORD"'], capture_output=True, text=True, check=True)
    for saved in (text, "\ufeff" + text.replace("\n", "\r\n")):
        command = [*awk, read_program(ROOT / "roles/topology/files/openrc.awk")]
        printed = subprocess.run(command, input=saved.encode(), capture_output=True, check=True).stdout.decode()
        assert f"OS_PASSWORD={shell.stdout}" in printed.split("\n")


@pytest.mark.parametrize("value", ["$ASKED", '"a$(cat secret)"', "`cat secret`", "${OTHER:-x}", "'unclosed"])
def test_what_only_a_shell_could_work_out_is_left_out(value):
    command = ["awk", read_program(ROOT / "roles/topology/files/openrc.awk")]
    text = f"export OS_PASSWORD={value}\nexport OS_USERNAME=admin\n"
    assert subprocess.run(command, input=text, capture_output=True, text=True, check=True).stdout == "OS_USERNAME=admin\n"
