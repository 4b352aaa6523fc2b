# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find why a service stopped or is failing, from the last burst of errors in its log or from its standard error."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Annotated

from msgspec import Struct

from ....module_utils._host.agent.facts import Agent
from ....module_utils._host.services.log_summary import BURST_S, ERROR_LEVELS, HOUR_S, Log, Message
from .builders import fleet_fact
from .entry import Built, about
from .hosts import Host
from .index import Fleet
from .known_messages import is_refuted, lookup_error, lookup_signature
from .service_blockers import PROGRAMS, Service


class LastError(Struct, kw_only=True):
    """The last burst of errors of one service on one host."""

    host: Annotated[str, "Inventory name of the host the entry is about."]
    service: Annotated[Service, "The service that logged the error."]
    item: Annotated[str, "ID of the command that read the log."]
    age_s: Annotated[float | None, "How long ago, in seconds."] = None
    message: Annotated[str, "The first and the last error of the burst, each after its exception."]
    remedy: Annotated[str | None, "The remedy, if one is known."] = None


class _LoggedError(Struct, frozen=True):
    message: str
    age_s: float | None = None
    exception: str = ""


_DAY_S = 86400
_START_UP_S = 600  # errors this soon after a start count as start-up errors
_RELATED_WITHIN_S = 300  # events this close together may be related
# Messages with which a service shuts itself down, and the noise that it logs during shutdown.
_SHUTDOWN = re.compile(r"shutting down|so exiting")
_SHUTDOWN_NOISE = re.compile(
    r"Failed to stop minion|Failed to shutdown executor"
    # Tomcat reports at SEVERE what an application leaves behind, after every orderly stop.
    r"|The web application \[[^]]*\] (?:appears to have started|created a|registered the|is still processing)"
    r"|Exception sending context destroyed event"
)
_SHUTDOWN_S = 60  # errors this soon after a shutdown message are part of the shutdown
_MAX_MESSAGE_LENGTH = 400


@fleet_fact("last_words")
def build_last_words(fleet: Fleet) -> Built[Iterable[LastError]]:
    """List the last error that each service logged in the past day."""
    errors = [error for host in fleet.hosts for error in _last_errors(fleet, host)]
    return errors, about(evidence=[f"{service}.log" for service in PROGRAMS])


def _last_errors(fleet: Fleet, host: Host) -> Iterator[LastError]:
    """Yield the last relevant error of each service on the host.

    For the agent, errors of its helper process (minions) take precedence over its log, and standard error is the last resort.
    """
    for service in PROGRAMS:
        errors = _minions_errors(host, service) or _logged_errors(host, service)
        if errors:
            yield _summarise_burst(fleet, host, service, f"{service}.log", errors)
        elif service == "agent" and (output := _standard_error(host)):
            yield _summarise_burst(fleet, host, service, "agent.watchdog_log", [_LoggedError(output)])


def _minions_errors(host: Host, service: Service) -> list[_LoggedError]:
    """Return the errors that made the agent give up on its helper process (minions); empty for other services.

    In that case, the agent's own last error only reports the shutdown.
    """
    entries = host.agent["minions_errors"] if service == "agent" else None
    return [_LoggedError(entry["message"], entry["age_s"], entry["exception"]) for entry in entries or ()]


def _standard_error(host: Host) -> str | None:
    """Return the output that explains why the agent exited before it opened its log, or None.

    This output has no timestamp, so it is considered obsolete once the agent has been up for an hour. If the agent was killed or stopped on
    request, its last output is not the reason, and only a JVM error counts.
    """
    if (host.process_age_s("agent") or 0) > HOUR_S:
        return None
    if host.agent["ended_by"] in ("signal", "request"):
        return host.agent["jvm_error"]
    return host.agent["jvm_error"] or host.agent["last_output"]


def _summarise_burst(fleet: Fleet, host: Host, service: Service, command_id: str, errors: list[_LoggedError]) -> LastError:
    """Summarise a service's last burst of errors by quoting the first and the last.

    A service logs the reason first, and then that it is giving up.

    Args:
        command_id: The command that read the errors.
        errors: At least one error, oldest first.
    """
    last = errors[-1]
    burst = [error for error in errors if (error.age_s or 0) - (last.age_s or 0) <= BURST_S]
    first = burst[0]
    exceptions = [error.exception for error in burst if error.exception]
    last_exception = exceptions[-1] if exceptions else ""
    parts = [part.rstrip(".") for part in (first.exception, first.message, last_exception, last.message) if part]
    message = "; ".join(dict.fromkeys(parts))[:_MAX_MESSAGE_LENGTH]
    remedy = _remedy(fleet, host, service, "; ".join(f"{error.exception}; {error.message}" for error in burst))
    return LastError(host=host.name, service=service, item=command_id, age_s=last.age_s, message=message, remedy=remedy)


def _remedy(fleet: Fleet, host: Host, service: Service, error_text: str) -> str | None:
    """Return the advice for a service's logged errors, or None if no remedy is known.

    The wording depends on whether the service is running, and on whether this run's measurements show that the problem is over.
    """
    known_message = lookup_error(error_text)
    if not known_message.remedy:
        return None
    is_running = host.process_age_s(*PROGRAMS[service]) is not None
    if is_refuted(fleet, host, known_message):
        return (
            (
                f"The logged problem is no longer present, so restart the service on {host.name}, which interrupts its work. "
                f"If the error returns: {known_message.remedy}."
            )
            if is_running
            else (
                f"The logged problem is no longer present, so start the service on {host.name} again. If the error returns: "
                f"{known_message.remedy}."
            )
        )
    return (
        f"{known_message.remedy}. If the service on {host.name} does not recover, restart it, which interrupts its work."
        if is_running
        else f"{known_message.remedy}. Then start the service on {host.name} again."
    )


def _logged_errors(host: Host, service: Service) -> list[_LoggedError]:
    """Return the errors in a service's log that may explain its failure, oldest first.

    A message with which the service shut itself down replaces the other errors, unless one came well after it. Errors are dropped if the
    service outlived them and ended later.
    """
    log = _service_log(host, service)
    if log is None:
        return []
    uptime_s = host.process_age_s(*PROGRAMS[service])
    older_burst = [entry for entry in log["last_burst"] if entry not in log["newest"]]
    entries = [entry for entry in (*older_burst, *log["newest"]) if _may_explain_failure(entry["age_s"], uptime_s)]
    errors = [_LoggedError(entry["message"], entry["age_s"], entry["exception"]) for entry in filter(_is_error, entries)]
    shutdown = _find_shutdown(log, uptime_s)
    if shutdown and not _has_later_error(errors, shutdown):
        errors = [shutdown]
    is_stopped = uptime_s is None
    if is_stopped:
        errors = [error for error in errors if not _kept_logging_after(error, log, _last_written_s(host, service))]
    if service == "agent":
        return [error for error in errors if not _was_survived(error, host.agent)]
    return errors


def _last_written_s(host: Host, service: str) -> int | None:
    """Return the seconds since the service last wrote to any of its log files, or None if that is unknown."""
    files = host.facts["files"]["found"] if host.facts["files"] else ()
    logs = [file for file in files if file["kind"] == "log" and file["service"] == service]
    return min((log["age_s"] for log in logs if log["age_s"] is not None), default=None)


def _kept_logging_after(error: _LoggedError, log: Log, written_age_s: int | None) -> bool:
    """Return whether a stopped service kept logging for minutes after this error, which therefore did not stop it.

    Args:
        written_age_s: The seconds since its log files were modified. This also reflects entries that were not collected.
    """
    signs_of_life = [age_s for age_s in (log["last_entry_age_s"], written_age_s) if age_s is not None]
    if error.age_s is None or not signs_of_life:
        return False
    return error.age_s - min(signs_of_life) > _RELATED_WITHIN_S


def _service_log(host: Host, service: Service) -> Log | None:
    subsystem = host.facts[service]
    return subsystem["log"] if subsystem else None


def _is_error(entry: Message) -> bool:
    """Return whether a log entry counts as an error that could explain a failure.

    Noise from a shutdown never counts. A warning counts only if it is recent, has an exception, and is not known to be routine or a mere
    risk.
    """
    if _SHUTDOWN_NOISE.match(entry["message"]):
        return False
    if entry["level"] in ERROR_LEVELS:
        return True
    known_message = lookup_signature(entry["signature"])
    if known_message.routine or known_message.risk:
        return False
    # Healthy servers also log exceptions as warnings, especially at startup, so ignore old ones.
    return (entry["age_s"] or 0) <= _RELATED_WITHIN_S and bool(entry["exception"])


def _may_explain_failure(age_s: float | None, uptime_s: float | None) -> bool:
    """Return whether an error of this age can explain a service's current failure.

    For a stopped service (`uptime_s` is None), the error must be from the past day. For a running service, it must be from the past hour or
    from around its start. An error of unknown age always counts.
    """
    if age_s is None:
        return True
    if uptime_s is None:
        return age_s <= _DAY_S
    from_start_up = uptime_s - _START_UP_S <= age_s <= uptime_s + _RELATED_WITHIN_S
    return age_s <= HOUR_S or from_start_up


def _find_shutdown(log: Log, uptime_s: float | None) -> _LoggedError | None:
    """Find the message with which the service shut itself down in the past day, unless it has restarted since.

    `uptime_s` is None if the service is not running.
    """
    for signature in log["signatures"]:
        age_s = signature["age_s"]
        if age_s is None or age_s > _DAY_S:
            continue
        has_restarted = uptime_s is not None and uptime_s <= age_s
        if not has_restarted and _SHUTDOWN.search(signature["message"]):
            return _LoggedError(signature["message"], age_s)
    return None


def _has_later_error(errors: list[_LoggedError], shutdown: _LoggedError) -> bool:
    """Return whether the last error came too long after the shutdown message to be part of the shutdown."""
    if not errors:
        return False
    return (shutdown.age_s or 0) - (errors[-1].age_s or 0) > _SHUTDOWN_S


def _was_survived(error: _LoggedError, agent: Agent) -> bool:
    """Return whether the agent survived this error and later ended for another reason.

    That is the case if it ran on for minutes, or if it was killed or stopped from outside.
    """
    if agent["ended_age_s"] is None or error.age_s is None:
        return False
    if error.age_s > agent["ended_age_s"] + _RELATED_WITHIN_S:
        return True
    # MidoNet starts its JVM with an option that sends SIGKILL when the heap is exhausted.
    killed_itself = "OutOfMemoryError" in f"{error.message} {error.exception}"
    return agent["ended_by"] in ("signal", "request") and not killed_itself
