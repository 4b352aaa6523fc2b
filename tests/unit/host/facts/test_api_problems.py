# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts from the recorded output of failing API servers."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import watchdog_log
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import DEADLINE_PASSED, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs

RECORDED = Path(__file__).resolve().parents[3] / "recorded"
JAVA = "  54 1 02:20 java -cp /usr/share/midonet-cluster/midonet-cluster.jar org.midonet.cluster.ClusterNode\n"
# The clock of the host, a minute after the last line of the logs; they are in UTC.
CLOCKS = {
    "midonet-5.6.0/cluster/midonet-cluster.log.started-without-zookeeper": "1797612211 2026-12-18 16:43:31 +0000\n",
    "midonet-2015.06/api/midonet-api.log.started-without-zookeeper": "1797614328 2026-12-18 17:18:48 +0000\n",
    "midonet-2015.06/api/catalina.out.application-not-started": "1797614537 2026-12-18 17:22:17 +0000\n",
}


def recorded(name: str) -> str:
    return (RECORDED / name).read_bytes().decode()


def log(name: str) -> str:
    return f"{CLOCKS[name]}### /var/log/x.log\n{recorded(name)}"


def api(**said: str | Output) -> dict[str, Any]:
    outputs = {}
    for name, text in {"agent__processes": JAVA, **said}.items():
        command_id = name.replace("__", ".")
        outputs[command_id, 1] = Output(command_id, stdout=text, exit_code=0) if isinstance(text, str) else text
    found = facts.build(outputs, {"name": "api1", "groups": ["api"], "state": "complete"})
    assert isinstance(found["api"], dict), found["about"]["api"]
    return found["api"]


SILENT = Output("api.http", state="failed", exit_code=1)


@pytest.mark.parametrize(
    ("said", "trouble"),
    [
        ({"api__http": recorded("midonet-5.6.0/errors/ks-root-anonymous.txt")}, None),
        ({"api__http": recorded("midonet-2015.06/errors/zk-dead-root.http")}, "responds, but cannot read the network state database"),
        (
            {
                "api__http": recorded("midonet-2015.06/errors/application-not-started-root.http"),
                "api__log": log("midonet-2015.06/api/catalina.out.application-not-started"),
            },
            "has not started, although its server is running: Error in custom provider, java.lang.UnsupportedOperationException: "
            "Auth provider does not exist: org.midonet.api.auth.keystone.v2_0.Keysto",
        ),
        ({"api__http": SILENT}, "accepts requests but does not respond to them"),
        *(({"api__http": SILENT, "api__log": log(name)}, "is waiting for ZooKeeper") for name in CLOCKS if "without-zookeeper" in name),
    ],
)
def test_api_problems(said: dict[str, str | Output], trouble: str | None) -> None:
    found = api(**said)["trouble"]
    assert found == trouble or (trouble is not None and found.startswith(trouble))


@pytest.mark.parametrize(
    ("name", "blamed"),
    [
        ("midonet-5.6.0/errors/ks-dead-login.txt", "identity_service"),
        ("midonet-5.6.0/errors/ks-login-wrong.txt", "credentials"),
        ("midonet-5.6.0/errors/ks-hosts-bogus-token.txt", "token"),
        ("midonet-2015.06/errors/ks-dead-login.http", "identity_service"),
        ("midonet-2015.06/errors/ks-login-wrong.http", "credentials"),
        ("midonet-2015.06/errors/ks-login-colon.http", "credentials"),
        ("midonet-2015.06/errors/ks-unknown-token-hosts.http", "token"),
    ],
)
def test_who_is_to_blame_for_a_refusal(name: str, blamed: str) -> None:
    login = api(topology__rest="### login\n" + recorded(name).replace("\r", ""))["login"]
    assert login == {"http_status": 401, "accepted": False, "blamed": blamed}


@pytest.mark.parametrize(
    ("keystone", "blamed"),
    [
        # Keystone 30.0.0's errors for an expired token, a token that it never issued, and the caller's own account.
        ("code=404, message=Failed to validate token, title=Not Found", "token"),
        ("code=404, message=Could not recognize Fernet token, title=Not Found", "token"),
        ("code=401, message=The request you have made requires authentication., title=Unauthorized", "own_credentials"),
    ],
)
def test_a_token_that_is_refused_after_the_login(keystone: str, blamed: str) -> None:
    refusal = re.sub("(?<={error={)[^}]*", keystone, recorded("midonet-5.6.0/errors/ks-hosts-bogus-token.txt"))
    login = api(topology__rest=f"### login\nHTTP/1.1 200 OK\n### /hosts\n{refusal}".replace("\r", ""))["login"]
    assert login == {"http_status": 401, "accepted": False, "blamed": blamed}


def test_a_database_that_cannot_be_read() -> None:
    hosts = recorded("midonet-5.6.0/errors/zk-frozen-hosts.txt").replace("\r", "")
    found = api(
        api__http=recorded("midonet-5.6.0/errors/ks-root-anonymous.txt"), topology__rest=f"### login\nHTTP/1.1 200 OK\n### /hosts\n{hosts}"
    )
    assert (found["reads_database"], found["trouble"]) == (False, "responds, but cannot read the network state database")


def test_our_own_requests_do_not_count_as_api_errors() -> None:
    said = recorded("midonet-2015.06/api/midonet-api.log.keystone")
    records = logs.parse(f"### /var/log/tomcat7/midonet-api.log\n{said}").data["records"]
    bad = [one for one in records if one["level"] == "error" and not one["benign"]]
    assert [one["message"] for one in bad if "auth" in one["message"].lower()] == []


@pytest.mark.parametrize(
    ("name", "events"),
    [
        ("midonet-5.6.0/agent/wdog-exits.txt", [("died", 7)]),
        ("midonet-5.6.0/agent/wdog-fails.txt", [("died", 139)]),
        ("midonet-5.6.0/agent/wdog-silent.txt", [("unresponsive", None), ("died", 137)]),
        ("midonet-5.6.0/agent/wdog-sigterm.txt", []),
        ("midonet-2015.06/wdog-exits.txt", [("died", 7)]),
        ("midonet-2015.06/wdog-fails.txt", [("died", 139)]),
        ("midonet-2015.06/wdog-silent.txt", [("unresponsive", None), ("died", 137)]),
    ],
)
def test_restarts_by_a_signal(name: str, events: list[tuple[str, int | None]]) -> None:
    found = watchdog_log.parse("1797612211 2026-12-18 16:54:00 +0000\n" + recorded(name)).data["events"]
    assert [(one["event"], one["status"]) for one in found] == events


@pytest.mark.parametrize(
    ("name", "signature"),
    [("midolman.log.no-openvswitch-module", "kernel_module_missing"), ("midolman.log.no-zookeeper", "zookeeper_unreachable")],
)
def test_failed_starts_of_the_agent(name: str, signature: str) -> None:
    records = logs.parse("### /var/log/midolman/midolman.log\n" + recorded(f"midonet-5.6.0/agent/{name}")).data["records"]
    assert signature in {one["signature"] for one in records}


def test_a_datapath_without_its_kernel_module() -> None:
    said = Output("overlay.datapath", state="failed", exit_code=1, stderr=recorded("midonet-5.6.0/agent/dpctl-show.err"))
    found = facts.build({("overlay.datapath", 1): said}, {"name": "gw1", "groups": ["gateway"], "state": "complete"})
    assert found["datapath"]["exists"] is False
    assert "the openvswitch kernel module is not loaded" in found["about"]["datapath"]["reason"]


@pytest.mark.parametrize(
    ("ending", "reads_database"),
    [
        ({"exit_code": 0}, False),
        ({"state": "timeout"}, False),
        ({"state": "timeout", "reason": DEADLINE_PASSED}, None),
        ({"state": "killed"}, None),
        ({"exit_code": 0, "truncated": True}, None),
    ],
)
def test_a_missing_response_counts_unless_it_was_cut_off(ending: dict[str, Any], reads_database: bool | None) -> None:
    output = Output("topology.rest", stdout="### login\nHTTP/1.1 200 OK\n### /hosts\n", **ending)
    assert api(topology__rest=output)["reads_database"] is reads_database
