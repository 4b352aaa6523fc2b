# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about MidoNet's REST API: its server process, configuration, log and responses."""

from __future__ import annotations

import re
from typing import Literal, NamedTuple, TypedDict

from ..agent import midolman_conf
from ..annotated import Annotated
from ..evidence import Evidence, file_sections, first_line, subsystem, with_detail
from ..parsing.lines import outcome
from ..parsing.parsed import Parsed
from ..parsing.xml_text import tags
from ..services import daemons, log_summary, logback_xml, logs
from ..services.programs import identify_program
from . import http_response, rest
from .rest import DETAILS, LISTS, NOT_FOUND, OK, UNAUTHORIZED, Response, Responses

ServerKind = Literal["tomcat", "cluster"]
LoginFailureCause = Literal["identity_service", "silence", "credentials", "own_credentials", "role", "token", "other"]


class Config(TypedDict):
    """Settings from the server and client configuration files; null if there are none."""

    files: Annotated[list[str], "The files that were read."]
    auth_provider: Annotated[str | None, "The authentication provider in web.xml (up to 2015.06); MockAuthService accepts everyone."]
    zookeeper_servers: Annotated[list[str] | None, "ZooKeeper servers in web.xml as address:port."]
    root_key: Annotated[str | None, "MidoNet's root path in ZooKeeper, from web.xml."]
    log_level: Annotated[str | None, "Level of the root logger in logback.xml, in upper case."]
    client_api_url: Annotated[str | None, "The API URL that midonet-cli uses."]


class Login(TypedDict):
    """The result of logging in with midonet-cli's credentials. Without them it is null, unless the API cannot reach Keystone."""

    http_status: Annotated[int | None, "HTTP status of the login request."]
    accepted: Annotated[bool | None, "The login succeeded."]
    blamed: Annotated[
        LoginFailureCause | None,
        "Why the login failed: identity_service (Keystone is unreachable), silence (no response), credentials, own_credentials (Keystone "
        "rejects the API's own), role (not an admin), token or other; null on success.",
    ]


class Api(TypedDict):
    """The REST API on this host."""

    running: Annotated[bool | None, "Tomcat or the MidoNet cluster is running."]
    session_lost: Annotated[bool | None, "Its log ends with a shutdown after losing ZooKeeper; null if it was not read."]
    kind: Annotated[ServerKind | None, "tomcat (up to 2015.06) or cluster (5.x)."]
    service: Annotated[str | None, "The name to start it by: midonet-cluster, tomcat7, tomcat, …; null if unknown."]
    answers: Annotated[bool | None, "It responds to HTTP requests."]
    probe_failure: Annotated[str | None, "Why a running server did not respond to the anonymous request, as a clause; otherwise null."]
    http_status: Annotated[int | None, "HTTP status of an anonymous request to the API root."]
    http_json: Annotated[bool | None, "The response is JSON."]
    config: Config | None
    log: Annotated[log_summary.Log | None, "Summary of the server's recent logs; null if they were not read."]
    open: Annotated[bool | None, "It can be read without a token; null unless the status is 200 or 401."]
    reads_database: Annotated[bool | None, "It can read NSDB; null if unknown."]
    host_ids: Annotated[list[str] | None, "UUIDs of the hosts that it lists; null unless the whole list was read."]
    trouble: Annotated[str | None, "The problem as a phrase, such as 'does not respond'; null if none was found."]
    login: Login | None
    system_state: Annotated[rest.SystemState | None, "The reported system state; null if unavailable. It never changes in 5.x."]
    application: Annotated[rest.Application | None, "The root of the API; null if not requested."]


class _Server(NamedTuple):
    """The program that serves the API."""

    kind: ServerKind | None
    running: bool | None


class _ProbeResult(NamedTuple):
    """The outcome of the anonymous request to the API's root."""

    responds: bool | None
    no_response_reason: daemons.NoResponse | None = None
    response: http_response.Response | None = None


_ANONYMOUS_REQUEST = "api.http"
_FAKE_TOKEN_REQUEST = "api.keystone"
_CONFIG = "api.config"
_LOG = "api.log"

_ZOOKEEPER_PORT = 2181
_CLUSTER_PORT = 8181
_TOMCAT_PORT = 8080
_DEFAULT_PORTS = (_CLUSTER_PORT, _TOMCAT_PORT)
_SERVER_ERROR = 500
_PROXY_ERRORS = (502, 503, 504)
_DATABASE_ERRORS = ("Can not access topology information", "Resource read timeout")
_SERVICE_LOG = re.compile(r"/var/log/(tomcat[0-9]{0,2}|midonet-cluster)/")
_ERROR_MESSAGE = re.compile(r'"message" ?: ?"([^"]{1,200})"')
# An API that is waiting for ZooKeeper logs this at least every thirty seconds.
_RECENT_S = 150
# A shutdown message only counts if it is this close to the log's last record.
_SHUTDOWN_WINDOW_S = 120
_SERVER_KINDS: tuple[ServerKind, ...] = ("cluster", "tomcat")
KEYSTONE_UNREACHABLE = ("Connection to Keystone failed", "Could not connect to Keystone")
# The API's login errors, by cause. The first match wins.
_LOGIN_ERRORS: dict[LoginFailureCause, tuple[str, ...]] = {
    "identity_service": KEYSTONE_UNREACHABLE,
    # Keystone returns 404 for an unknown token; the wording varies by release.
    "token": ("code=404", "Authentication error", "Token not found", "token has expired"),
    "credentials": ("Invalid Keystone credentials", "login creds not found", "Authorization header is not valid"),
}


@subsystem("api", [_ANONYMOUS_REQUEST, _FAKE_TOKEN_REQUEST, _CONFIG, _LOG, LISTS, DETAILS], groups=["api"])
def build(evidence: Evidence) -> Api:
    """Build the facts about the REST API on this host: its process, configuration, log, and responses with and without a login.

    The probe is an anonymous request to the API's root. The field "trouble" describes what is wrong with the API, while "probe_failure"
    explains why the probe did not get a response from a running API.

    Raises:
        Missing: Nothing about the API was collected.
    """
    server = _server_process(evidence)
    config = _read_config(evidence)
    probe = _read_probe(evidence, server, config)
    if probe.response is not None:
        server = _server_that_responded(server, probe.response)
    status = probe.response["status"] if probe.response else None
    responses = Responses(evidence)
    log = log_summary.read(evidence, _LOG) if evidence.was_collected(_LOG) else None

    api = Api(
        running=server.running,
        session_lost=None if log is None else _ends_with_session_loss(log),
        kind=server.kind,
        service=_service_name(evidence, log),
        answers=probe.responds,
        probe_failure=daemons.describe_no_response(probe.no_response_reason, server.running),
        http_status=status,
        http_json=_is_json(probe.response, truncated=evidence.ended_early(_ANONYMOUS_REQUEST)),
        open=status == OK if status in (OK, UNAUTHORIZED) else None,
        reads_database=_reads_database(evidence, responses),
        host_ids=_host_ids(evidence),
        login=_read_login(evidence, responses) or _keystone_failure(evidence.untracked_copy(), status),
        system_state=responses.read_object("/system_state", rest.parse_rest_system_state),
        application=responses.read_object("/", rest.parse_rest_application),
        config=config,
        log=None if log is None else log_summary.summarise(log, log_summary.lacks_end(evidence, _LOG), skip_event_logs=True),
        trouble=None,
    )
    if probe.no_response_reason is None:
        api["trouble"] = _problem_with_response(api, evidence.stdout(_ANONYMOUS_REQUEST), log)
        if _reached_other_server(api):
            api["probe_failure"] = "the local request reached a web server without the API"
    elif server.running and _waits_for_zookeeper(log):
        # While it waits, 5.x refuses connections, and older releases accept them but do not respond. Neither is a fault of the probe.
        api["answers"] = False
        api["probe_failure"] = None
        api["trouble"] = "is waiting for ZooKeeper"
    else:
        api["trouble"] = _problem_without_response(probe)
    if api["reads_database"] is False:  # the API is broken, whatever happened to the probe
        api["probe_failure"] = None
    evidence.require_any(api, "nothing was collected about the API")
    return api


# The server


def _server_process(evidence: Evidence) -> _Server:
    """Find the API's server (midonet-cluster or Tomcat) in the process list; `running` is None if the list is inconclusive."""
    processes = daemons.read_processes(evidence)
    if processes is None:
        return _Server(kind=None, running=None)
    for kind in _SERVER_KINDS:
        if any(identify_program(process["command"]) == kind for process in processes):
            return _Server(kind, running=True)
    if daemons.PROCESSES in evidence.incomplete_commands:
        return _Server(kind=None, running=None)  # the server may be in the truncated part of the list
    return _Server(kind=None, running=False)


def _service_name(evidence: Evidence, log: logs.Log | None) -> str | None:
    """Return the name of the system service that runs the API, or None if it is unknown or ambiguous.

    Before 5.x the name is taken from the log directory, such as /var/log/tomcat7, which distributions name after the service.
    """
    if evidence.generation == "v5":
        return "midonet-cluster"
    matches = map(_SERVICE_LOG.search, log["files"] if log else ())
    names = {match.group(1) for match in matches if match}
    return names.pop() if len(names) == 1 else None


def _server_that_responded(process: _Server, response: http_response.Response) -> _Server:
    """Correct the server's kind and state, as found in the process list, using its HTTP response.

    Any response except a proxy's error page proves that a server is running, even if its process was not found.
    """
    kind = process.kind or _kind_from_header(response["server"])
    is_from_proxy = response["status"] in _PROXY_ERRORS and response["body"] != "json"
    if process.running is False and not is_from_proxy:
        return _Server(kind, running=True)
    return _Server(kind, process.running)


def _kind_from_header(server_header: str | None) -> ServerKind | None:
    """Identify the API's server from the HTTP Server header: midonet-cluster embeds Jetty, and Coyote is Tomcat's connector."""
    name = (server_header or "").lower()
    if "jetty" in name:
        return "cluster"
    if "coyote" in name or "tomcat" in name:
        return "tomcat"
    return None


def _read_config(evidence: Evidence) -> Config | None:
    """Read the API's web.xml and logback.xml and midonet-cli's settings file, or return None if none of them was collected."""
    if not evidence.was_collected(_CONFIG):
        return None
    # The exit code only reflects the last file.
    files = file_sections(evidence.text_optional(_CONFIG, accept=(0, 1)) or "")
    if not files:
        return None
    server_settings: dict[str, str] = {}
    client_settings: dict[str, str] = {}
    log_level = None
    for file in files:
        if file.name.endswith("web.xml"):
            server_settings = evidence.parse_section(_CONFIG, file, parse_web_xml) or {}
        elif file.name.endswith(".xml"):
            logback = evidence.parse_section(_CONFIG, file, logback_xml.parse)
            if logback:
                log_level = logback["root_level"]
        else:
            client_settings = evidence.parse_section(_CONFIG, file, midolman_conf.parse) or {}
    provider_class = server_settings.get("auth-auth_provider")
    return Config(
        files=[file.name for file in files],
        auth_provider=provider_class.rsplit(".", 1)[-1] if provider_class else None,
        zookeeper_servers=daemons.server_list(server_settings.get("zookeeper-zookeeper_hosts"), _ZOOKEEPER_PORT),
        root_key=server_settings.get("zookeeper-midolman_root_key"),
        log_level=log_level,
        client_api_url=client_settings.get("cli.api_url"),
    )


def parse_web_xml(text: str) -> Parsed[dict[str, str]]:
    """Parse the web.xml of midonet-api (2015.06 and earlier) into its context parameters, by name.

    <context-param>
      <param-name>zookeeper-zookeeper_hosts</param-name>
      <!-- comma separated list of ZooKeeper servers -->
      <param-value>127.0.0.1:2181</param-value>
    </context-param>

    Parameters of servlets and filters are skipped. The file counts as truncated if </web-app> is missing.
    """
    values: dict[str, str] = {}
    name: str | None = None
    understood = False
    complete = False
    in_context_param = False
    for tag in tags(text):
        if tag.name == "web-app":
            understood = True
            complete = complete or tag.closes
        elif tag.name == "context-param":
            understood = True
            in_context_param = not tag.closes
            name = None
        elif tag.closes or not in_context_param:
            continue
        elif tag.name == "param-name":
            name = tag.text
        elif tag.name == "param-value" and name:
            values[name] = tag.text
    return outcome(text, values, understood, unparsed=[], truncated=not complete)


# The anonymous request


def _read_probe(evidence: Evidence, server: _Server, config: Config | None) -> _ProbeResult:
    """Return the outcome of the anonymous HTTP request to the API's root.

    A running server counts as hung if both this request and the topology requests timed out. Whether the API responds is unknown
    (`responds` is None) if the output is unusable, or if a refused connection may only mean that the API listens elsewhere.
    """
    no_response_reason = daemons.no_response_reason(evidence, _ANONYMOUS_REQUEST)
    all_requests_timed_out = (
        evidence.timed_out(_ANONYMOUS_REQUEST) and evidence.timed_out(LISTS) and not evidence.stdout(_ANONYMOUS_REQUEST).strip()
    )
    if server.running and all_requests_timed_out:
        no_response_reason = "timeout"
    if no_response_reason is None:
        response = evidence.read_optional(_ANONYMOUS_REQUEST, http_response.parse, accept=(0, 1), allow_empty=False)
        return _ProbeResult(responds=None) if response is None else _ProbeResult(responds=True, response=response)
    if no_response_reason == "refused":
        is_conclusive = daemons.refusal_is_conclusive(evidence, _ANONYMOUS_REQUEST, server.running, _client_port(config), _DEFAULT_PORTS)
        if not is_conclusive:
            return _ProbeResult(responds=None, no_response_reason=no_response_reason)
    return _ProbeResult(responds=False, no_response_reason=no_response_reason)


def _reached_other_server(api: Api) -> bool:
    """Return whether the anonymous test request seems to have reached a web server other than the API.

    The request prefers the default port. If no API responded there while midonet-cli is set to another port, it went to the wrong one.
    """
    lacks_api = api["http_status"] == NOT_FOUND or (api["http_status"] == OK and api["http_json"] is False)
    default_port = _TOMCAT_PORT if api["kind"] == "tomcat" else _CLUSTER_PORT
    return lacks_api and _client_port(api["config"]) not in (None, default_port)


def _client_port(config: Config | None) -> int | None:
    """Return the port in midonet-cli's API URL, or None if the URL is unknown or has no port."""
    if config is None or not config["client_api_url"]:
        return None
    port = re.search(r":([0-9]{1,5})(?:/|$)", config["client_api_url"])
    return int(port[1]) if port else None


def _is_json(response: http_response.Response | None, truncated: bool) -> bool | None:
    """Return whether the response's body is JSON, or None if it is missing or was truncated before it could be recognised."""
    if response is None or response["body"] is None:
        return None
    if response["body"] == "json":
        return True
    return None if truncated else False


# Requests with a login


def _read_login(evidence: Evidence, responses: Responses) -> Login | None:
    """Return the result of logging in to the API, with the cause of any failure, or None if no login was attempted."""
    login = responses.get("login")
    if login is None:
        return None
    if login.status is None and _request_timed_out(evidence, login.command_id):
        return Login(http_status=None, accepted=False, blamed="silence")
    if login.status != OK:
        accepted = None if login.status is None else False
        return Login(http_status=login.status, accepted=accepted, blamed=_classify_refusal(login))
    # The login only counts if its token works.
    hosts = responses.get("/hosts")
    if hosts is not None and hosts.status == UNAUTHORIZED:
        return Login(http_status=UNAUTHORIZED, accepted=False, blamed=_classify_token_refusal(hosts))
    return Login(http_status=OK, accepted=True, blamed=None)


def _keystone_failure(evidence: Evidence, anonymous_status: int | None) -> Login | None:
    """Return a failed Login if a request with a made-up token shows that Keystone is unreachable or hangs, or else None.

    The API has to validate any token with Keystone, so this test needs no credentials.

    Args:
        anonymous_status: The HTTP status of the same request without a token.
    """
    if not evidence.was_collected(_FAKE_TOKEN_REQUEST):
        return None
    response = evidence.stdout(_FAKE_TOKEN_REQUEST)
    if any(error in response for error in KEYSTONE_UNREACHABLE):
        return Login(http_status=UNAUTHORIZED, accepted=False, blamed="identity_service")
    # The command prints "### token" and then the response. If only the request with a token got none, the API is waiting for Keystone.
    got_no_response = response.strip() == "### token" and not evidence.ended_early(_FAKE_TOKEN_REQUEST)
    if got_no_response and anonymous_status == UNAUTHORIZED:
        return Login(http_status=None, accepted=False, blamed="silence")
    return None


def _classify_refusal(refusal: Response) -> LoginFailureCause:
    """Return why the API refused a login or token, going by the error message in the response, or "other" if it is not recognised."""
    body = refusal.body.text
    for cause, errors in _LOGIN_ERRORS.items():
        if any(error in body for error in errors):
            return cause
    return "other"


def _classify_token_refusal(refusal: Response) -> LoginFailureCause:
    """Return why the API refused a token that it had just issued, going by the error message in its 401 response."""
    cause = _classify_refusal(refusal)
    if cause == "credentials":
        # The client's credentials worked. The API then uses its own account to validate the token.
        return "own_credentials"
    if '"message":"' not in refusal.body.text:
        # 5.x returns no message to users without the admin role.
        return "role"
    return cause


def _request_timed_out(evidence: Evidence, command_id: str) -> bool:
    """Return whether a request that has no response in the command's output timed out.

    curl reports a timeout on standard error. The bash fallback prints nothing, so complete output without an error also means a timeout.
    """
    errors = evidence.stderr(command_id)
    if errors.strip():
        return "(28) Operation timed out" in errors
    # The response may be in the truncated part.
    return not evidence.ended_early(command_id)


def _host_ids(evidence: Evidence) -> list[str] | None:
    """Return the UUIDs of the hosts that the API lists, or None unless the whole list was read.

    A missing list makes the topology incomplete, so it is not also counted against the API's facts.
    """
    responses = Responses(evidence.untracked_copy())
    hosts = responses.read_object("/hosts", rest.parse_rest_hosts)
    return hosts if "/hosts" in responses.complete_paths else None


def _reads_database(evidence: Evidence, responses: Responses) -> bool | None:
    """Return whether the API can read NSDB, or None if that is unknown.

    It cannot if the anonymous request got a database error, or if /hosts got a server error or no response after a successful login.
    """
    anonymous_response = evidence.stdout(_ANONYMOUS_REQUEST)
    if any(error in anonymous_response for error in _DATABASE_ERRORS):
        return False
    login = responses.get("login")
    hosts = responses.get("/hosts")
    if login is None or hosts is None or login.status != OK:
        return None
    if hosts.status is None and evidence.ended_early(hosts.command_id) and not evidence.timed_out(hosts.command_id):
        return None  # collection stopped before the API had had its full time to respond
    if hosts.status is None or hosts.status >= _SERVER_ERROR:
        return False
    return True if hosts.status == OK else None


# The API's problem, worded to end a sentence about it


def _problem_without_response(probe: _ProbeResult) -> str | None:
    """Describe an API that did not respond, as a phrase that follows "The API", or return None if the probe was inconclusive."""
    if probe.responds is None:
        return None
    if probe.no_response_reason == "refused":
        return "does not respond"
    return "accepts requests but does not respond to them"


def _problem_with_response(api: Api, response_text: str, log: logs.Log | None) -> str | None:
    """Describe what is wrong with an API that responded, as a phrase that follows "The API".

    The result is None if the API is healthy or its state is unknown. 401 is a healthy response to the anonymous request, whose raw response
    is `response_text`. 404 means that the web server runs without the API application.
    """
    status = api["http_status"]
    if status == NOT_FOUND:
        return with_detail("has not started, although its server is running", _find_startup_error(log))
    if api["reads_database"] is False:
        return "responds, but cannot read the network state database"
    if status == OK and api["http_json"] is False:
        return "responds without JSON"
    if status in (None, OK, UNAUTHORIZED):
        return None
    message = _ERROR_MESSAGE.search(response_text)
    return with_detail(f"responds with HTTP status {status}", message[1] if message else None)


def _waits_for_zookeeper(log: logs.Log | None) -> bool:
    """Return whether the API has recently logged that it cannot reach ZooKeeper."""
    if log is None or log["now_s"] is None:
        return False
    times = [record["time_s"] for record in log["records"] if record["signature"] == "zookeeper_unreachable"]
    return any(time is not None and log["now_s"] - time < _RECENT_S for time in times)


def _ends_with_session_loss(log: logs.Log) -> bool:
    """Return whether the last minutes of the API's log report a shutdown because the ZooKeeper session was lost."""
    end_s = max((record["time_s"] or 0 for record in log["records"]), default=0)
    last_records = (record for record in log["records"] if end_s - (record["time_s"] or 0) < _SHUTDOWN_WINDOW_S)
    return any(record["signature"] == "zookeeper_session_lost" and "shutting down" in record["message"] for record in last_records)


def _find_startup_error(log: logs.Log | None) -> str | None:
    """Return the error from Tomcat's last failure to start the API's web application, or None if the log shows none."""
    if log is None:
        return None
    stacks = [record["stack"] for record in log["records"] if record["signature"] == "application_not_started" and record["stack"]]
    if not stacks:
        return None
    last_stack = stacks[-1]
    for line in last_stack:
        # Guice, the API's dependency injection framework, lists the underlying errors as "1) …", "2) …".
        if line.startswith("1) "):
            return first_line(line[len("1) ") :])
    return first_line(last_stack[0])
