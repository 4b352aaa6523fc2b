# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The REST API: the program that serves it, and its answer to an anonymous request."""

from __future__ import annotations

import re
from typing import Any, Dict, List, Literal, Optional, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import http_response, logs, midolman_conf, rest_application, rest_system_state, web_xml
from ..parsers._sections import placed, sections
from . import _log, _shared
from ._context import Evidence, Missing, first_line
from ._daemons import commands, silence, takes_connections
from ._rest import Answers


class Config(TypedDict):
    """Settings from the server and client configuration files; null if there are none."""

    files: Annotated[list[str], "The files that were read."]
    auth_provider: Annotated[
        str | None,
        "The authentication provider in web.xml (up to 2015.06); MockAuthService accepts everyone.",
    ]
    zookeeper_servers: Annotated[list[str] | None, "ZooKeeper servers in web.xml as address:port."]
    root_key: Annotated[str | None, "MidoNet's root path in ZooKeeper, from web.xml."]
    log_level: Annotated[str | None, "Level of the root logger in logback.xml, in upper case."]
    client_api_url: Annotated[str | None, "The API URL that midonet-cli uses."]


class Login(TypedDict):
    """The result of logging in with midonet-cli's credentials; null if not attempted."""

    http_status: Annotated[int | None, "HTTP status of the login request."]
    accepted: Annotated[bool | None, "The login succeeded."]
    blamed: Annotated[
        Literal["identity_service", "silence", "credentials", "own_credentials", "role", "token", "other"] | None,
        "Why the login failed: identity_service (Keystone is unreachable), silence (no response), credentials, own_credentials (Keystone "
        "rejects the API's own), role (not an admin), token or other; null on success.",
    ]


class Api(TypedDict):
    """The REST API on this host."""

    running: Annotated[bool | None, "Tomcat or the MidoNet cluster is running."]
    kind: Annotated[Literal["tomcat", "cluster"] | None, "tomcat (up to 2015.06) or cluster (5.x)."]
    answers: Annotated[bool | None, "It responds to HTTP requests."]
    http_status: Annotated[int | None, "HTTP status of an anonymous request to the API root."]
    http_json: Annotated[bool | None, "The response is JSON."]
    config: Config | None
    log: Annotated[_log.Log | None, "Summary of the server's recent logs; null if they were not read."]
    open: Annotated[bool | None, "It can be read without a token; null unless the status is 200 or 401."]
    reads_database: Annotated[bool | None, "It can read NSDB; null if unknown."]
    trouble: Annotated[
        str | None,
        "The problem as a phrase, such as 'does not answer'; null if none was found.",
    ]
    login: Login | None
    system_state: Annotated[
        rest_system_state.SystemState | None,
        "The reported system state; null if unavailable. It never changes in 5.x.",
    ]
    application: Annotated[rest_application.Application | None, "The root of the API; null if not requested."]


ITEMS: Tuple[str, ...] = ("api.http", "api.config", "api.log", "topology.rest", "topology.rest_details")
GROUPS: Tuple[str, ...] = ("api",)

_CONFIG = "api.config"
_ZOOKEEPER_PORT = 2181
_PORTS = (8181, 8080)
_OK, _UNAUTHORIZED, _NOT_FOUND = 200, 401, 404
_OF_PROXIES = (502, 503, 504)
_NO_DATABASE = ("Can not access topology information", "Resource read timeout")
# An API that is waiting for ZooKeeper logs this at least every thirty seconds.
_RECENT_S = 150
_CLUSTER = re.compile(r"\borg\.midonet\.cluster\.ClusterNode\b|\bClusterNode\b")
_TOMCAT = re.compile(r"\borg\.apache\.catalina\.startup\.Bootstrap\b|[/-]catalina\b|\bcatalina\.home\b")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    kind, running = _process(commands(evidence))
    if "agent.processes" in evidence.cut:
        running = running or None  # the rest of the list may have it
    config = _config(evidence)
    quiet = silence(evidence, "api.http")
    answering = False if quiet is not None else None
    if quiet == "refused":
        answering = takes_connections(evidence, "api.http", running, _port(config), _PORTS)
    response = None
    if quiet is None:
        response = evidence.read_optional("api.http", http_response.parse, accept=(0, 1), empty_is_known=False)
    status = response["status"] if response else None
    if kind is None and response:
        kind = _kind_of_server(response["server"])
    answers = Answers(evidence)
    # A response proves that a server is running under some name, unless it is a proxy's error page.
    by_proxy = status in _OF_PROXIES and response is not None and response["body"] != "json"
    running = running or (True if response is not None and running is False and not by_proxy else running)
    log = _log.read(evidence, "api.log") if _log.asked(evidence, "api.log") else None
    # A server that starts without ZooKeeper opens its port late (5.x) or at once (before), and waits.
    waits = quiet is not None and running is True and _waits_for_zookeeper(log)
    data = {
        "running": running,
        "kind": kind,
        "answers": False if waits else answering if response is None else True,
        "http_status": status,
        "http_json": _is_json(response, evidence.ended_early("api.http")),
        "open": None if status not in (_OK, _UNAUTHORIZED) else status == _OK,
        "reads_database": _reads_database(answers, _said(evidence)),
        "login": answers.login(),
        "system_state": answers.one("/system_state", rest_system_state.parse),
        "application": answers.one("/", rest_application.parse),
        "config": config,
        "log": _log.summary(log, (".event.log",), _log.cut(evidence, "api.log")) if log is not None else None,
    }
    data["trouble"] = "is waiting for ZooKeeper" if waits else _trouble(data, quiet, log, _said(evidence))
    if all(value is None for value in data.values()):
        raise Missing("; ".join(evidence.gaps) or "nothing was collected about the API")
    return data


def _port(config: Optional[Dict[str, Any]]) -> Optional[int]:
    """The API port that midonet-cli uses."""
    found = re.search(r":([0-9]{1,5})(?:/|$)", (config or {}).get("client_api_url") or "")
    return int(found.group(1)) if found else None


def _said(evidence: Evidence) -> str:
    output = evidence.output("api.http")
    return (output.stdout or "") if output is not None else ""


def _reads_database(answers: Answers, said: str) -> Optional[bool]:
    """Whether the API can read NSDB; None if unknown."""
    return False if any(words in said for words in _NO_DATABASE) else answers.reads_database()


_MESSAGE = re.compile(r'"message" ?: ?"([^"]{1,200})"')


def _trouble(data: Dict[str, Any], quiet: Optional[str], log: Optional[logs.Log], said: str) -> Optional[str]:
    """The API's problem, worded to end a sentence about it. None if it is healthy or unknown."""
    status = data["http_status"]
    if quiet is not None:
        return None if data["answers"] is None else "does not answer" if quiet == "refused" else "accepts requests but does not answer them"
    if status == _NOT_FOUND:
        why = _why_not_started(log)
        return f"has not started, although its server is running{f': {why}' if why else ''}"
    if data["reads_database"] is False:
        return "answers, but cannot read the network state database"
    if status == _OK and data["http_json"] is False:
        return "answers without JSON"
    if status in (None, _OK, _UNAUTHORIZED):
        return None
    message = _MESSAGE.search(said)
    return f"answers with HTTP status {status}{f': {message.group(1)}' if message else ''}"


def _waits_for_zookeeper(log: Optional[logs.Log]) -> bool:
    now = log["now_s"] if log is not None else None
    if log is None or now is None:
        return False
    times = [one["time_s"] for one in log["records"] if one["signature"] == "zookeeper_unreachable" and one["time_s"] is not None]
    return bool(times) and now - max(times) < _RECENT_S


def _why_not_started(log: Optional[logs.Log]) -> Optional[str]:
    """Tomcat's reason for failing to start the web application."""
    found = [one for one in (log["records"] if log is not None else ()) if one["signature"] == "application_not_started" and one["stack"]]
    if not found:
        return None
    # Guice numbers its errors.
    stack = found[-1]["stack"]
    return first_line(next((line[3:] for line in stack if line.startswith("1) ")), stack[0]))


def _is_json(response: Optional[Dict[str, Any]], cut: bool) -> Optional[bool]:
    """Whether the body is JSON; None if it is missing or too short to tell."""
    if response is None or response["body"] is None or (cut and response["body"] != "json"):
        return None
    return bool(response["body"] == "json")


def _config(evidence: Evidence) -> Optional[Dict[str, Any]]:
    """Settings from the server's and client's configuration files; None if none was collected."""
    if not _log.asked(evidence, _CONFIG):
        return None
    try:
        # The exit code only reflects the last file.
        parts = [part for part in sections(evidence.text(_CONFIG, accept=(0, 1)), is_name=lambda name: name.startswith("/")) if part.name]
    except Missing as missing:
        evidence.note_missing(str(missing))
        return None
    parameters: Dict[str, str] = {}
    client: Dict[str, str] = {}
    level: Optional[str] = None
    for part in parts:
        if part.name.endswith("web.xml"):
            parameters = evidence.try_take(_CONFIG, placed(web_xml.parse(part.text), part)) or {}
        elif part.name.endswith(".xml"):
            logback = evidence.try_take(_CONFIG, placed(_shared.parse_logback_xml(part.text), part))
            level = logback["root_level"] if logback else level
        else:
            client = evidence.try_take(_CONFIG, placed(_shared.parse_midolman_conf(part.text), part)) or {}
    if not parts:
        return None
    provider, servers = parameters.get("auth-auth_provider"), parameters.get("zookeeper-zookeeper_hosts")
    return {
        "files": [part.name for part in parts],
        "auth_provider": provider.rsplit(".", 1)[-1] if provider else None,
        "zookeeper_servers": None if servers is None else midolman_conf.servers(servers, _ZOOKEEPER_PORT),
        "root_key": parameters.get("zookeeper-midolman_root_key"),
        "log_level": level,
        "client_api_url": client.get("cli.api_url"),
    }


def _process(found: Optional[List[str]]) -> Tuple[Optional[str], Optional[bool]]:
    """(cluster or tomcat, whether it runs)."""
    if found is None:
        return None, None
    for kind, pattern in (("cluster", _CLUSTER), ("tomcat", _TOMCAT)):
        if any(pattern.search(command) for command in found):
            return kind, True
    return None, False


def _kind_of_server(server: Optional[str]) -> Optional[str]:
    name = (server or "").lower()
    return "cluster" if "jetty" in name else "tomcat" if "coyote" in name or "tomcat" in name else None
