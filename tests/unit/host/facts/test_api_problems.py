# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts from the recorded output of failing API servers."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import watchdog_log
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import DEADLINE_PASSED, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import logs

from tests.support import RECORDED

JAVA = "  54 1 02:20 java -cp /usr/share/midonet-cluster/midonet-cluster.jar org.midonet.cluster.ClusterNode\n"
# The clock of the host, a minute after the last line of the logs; they are in UTC.
CLOCKS = {
    "midonet-5.6.0/cluster/midonet-cluster.log.started-without-zookeeper": "1797612211 2026-12-18 16:43:31 +0000\n",
    "midonet-2015.06/api/midonet-api.log.started-without-zookeeper": "1797614328 2026-12-18 17:18:48 +0000\n",
    "midonet-2015.06/api/catalina.out.application-not-started": "1797614537 2026-12-18 17:22:17 +0000\n",
}


def recorded(name: str) -> str:
    return (RECORDED / name).read_bytes().decode()


def recorded_log(name: str) -> str:
    """Return a recorded log as the collector prints it."""
    return f"{CLOCKS[name]}### /var/log/x.log\n{recorded(name)}"


def api_facts(**evidence: str | Output) -> dict[str, Any]:
    """Build the facts of an API server that runs. Each keyword is a command ID with "__" for the dot."""
    outputs = {}
    for name, text in {"agent__processes": JAVA, **evidence}.items():
        command_id = name.replace("__", ".")
        outputs[command_id, 1] = Output(command_id, stdout=text, exit_code=0) if isinstance(text, str) else text
    found = facts.build(outputs, {"name": "api1", "groups": ["api"], "state": "complete"})
    assert isinstance(found["api"], dict), found["about"]["api"]
    return found["api"]


NO_RESPONSE = Output("api.http", state="failed", exit_code=1)


@pytest.mark.parametrize(
    ("outputs", "trouble"),
    [
        ({"api__http": recorded("midonet-5.6.0/errors/ks-root-anonymous.txt")}, None),
        ({"api__http": recorded("midonet-2015.06/errors/zk-dead-root.http")}, "responds, but cannot read the network state database"),
        (
            {
                "api__http": recorded("midonet-2015.06/errors/application-not-started-root.http"),
                "api__log": recorded_log("midonet-2015.06/api/catalina.out.application-not-started"),
            },
            "has not started, although its server is running: Error in custom provider, java.lang.UnsupportedOperationException: "
            "Auth provider does not exist: org.midonet.api.auth.keystone.v2_0.Keysto",
        ),
        ({"api__http": NO_RESPONSE}, "accepts requests but does not respond to them"),
        *(
            ({"api__http": NO_RESPONSE, "api__log": recorded_log(name)}, "is waiting for ZooKeeper")
            for name in CLOCKS
            if "without-zookeeper" in name
        ),
    ],
)
def test_the_trouble_of_a_running_api_server_follows_from_its_response_and_log(
    outputs: dict[str, str | Output], trouble: str | None
) -> None:
    found = api_facts(**outputs)["trouble"]
    assert found is None if trouble is None else found.startswith(trouble)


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
def test_the_text_of_a_401_shows_whether_keystone_the_password_or_the_token_is_at_fault(name: str, blamed: str) -> None:
    login = api_facts(topology__rest="### login\n" + recorded(name).replace("\r", ""))["login"]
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
def test_keystones_error_shows_whether_our_token_or_the_apis_own_account_is_refused(keystone: str, blamed: str) -> None:
    """The API quotes Keystone's error as {error={...}}. That part of a recorded refusal is replaced."""
    refusal = re.sub("(?<={error={)[^}]*", keystone, recorded("midonet-5.6.0/errors/ks-hosts-bogus-token.txt"))
    login = api_facts(topology__rest=f"### login\nHTTP/1.1 200 OK\n### /hosts\n{refusal}".replace("\r", ""))["login"]
    assert login == {"http_status": 401, "accepted": False, "blamed": blamed}


def test_an_api_that_fails_to_list_hosts_cannot_read_its_database() -> None:
    hosts = recorded("midonet-5.6.0/errors/zk-frozen-hosts.txt").replace("\r", "")
    found = api_facts(
        api__http=recorded("midonet-5.6.0/errors/ks-root-anonymous.txt"), topology__rest=f"### login\nHTTP/1.1 200 OK\n### /hosts\n{hosts}"
    )
    assert (found["reads_database"], found["trouble"]) == (False, "responds, but cannot read the network state database")


def test_our_own_requests_do_not_count_as_api_errors() -> None:
    """The API logs an authentication error for each request without a token, such as our probe."""
    text = recorded("midonet-2015.06/api/midonet-api.log.keystone")
    records = logs.parse(f"### /var/log/tomcat7/midonet-api.log\n{text}").data["records"]
    errors = [record["message"] for record in records if record["level"] == "error" and not record["benign"]]
    assert [message for message in errors if "auth" in message.lower()] == []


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
def test_the_watchdogs_log_shows_each_death_of_the_agent_with_its_exit_status(name: str, events: list[tuple[str, int | None]]) -> None:
    """In the recordings, the child exits with 7, crashes (139), or hangs and is killed (137). A stop by SIGTERM is no death."""
    found = watchdog_log.parse("1797612211 2026-12-18 16:54:00 +0000\n" + recorded(name)).data["events"]
    assert [(event["event"], event["status"]) for event in found] == events


@pytest.mark.parametrize(
    ("name", "signature"),
    [("midolman.log.no-openvswitch-module", "kernel_module_missing"), ("midolman.log.no-zookeeper", "zookeeper_unreachable")],
)
def test_the_log_of_a_failed_start_has_the_signature_of_its_cause(name: str, signature: str) -> None:
    records = logs.parse("### /var/log/midolman/midolman.log\n" + recorded(f"midonet-5.6.0/agent/{name}")).data["records"]
    assert signature in {record["signature"] for record in records}


def test_without_the_kernel_module_the_datapath_does_not_exist() -> None:
    output = Output("overlay.datapath", state="failed", exit_code=1, stderr=recorded("midonet-5.6.0/agent/dpctl-show.err"))
    found = facts.build({("overlay.datapath", 1): output}, {"name": "gw1", "groups": ["gateway"], "state": "complete"})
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
    """The login worked, but nothing follows the request for /hosts. That is the API's fault unless we stopped listening."""
    output = Output("topology.rest", stdout="### login\nHTTP/1.1 200 OK\n### /hosts\n", **ending)
    assert api_facts(topology__rest=output)["reads_database"] is reads_database
