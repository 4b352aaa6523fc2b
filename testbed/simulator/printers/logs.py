# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The errors and warnings of logs as the collector picks them out: the host's clock, then each file below its name."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import datetime, timedelta

from simulator.model import Clock, Host, Speaker
from simulator.printers.files import bgp_log
from simulator.printers.system import date_line, local_time

# (seconds ago, level, logger, message)
Record = tuple[int, str, str, str]
_MAX_RECORDS = 200


def _head(clock: Clock) -> str:
    return date_line(clock, "%Y-%m-%d %H:%M:%S %z")


def _file(path: str, clock: Clock, records: Iterable[Record], layout: Callable[[datetime, int, str, str, str], str]) -> str:
    latest = sorted(records, key=lambda one: -one[0])[-_MAX_RECORDS:]
    now = local_time(clock)
    return f"### {path}\n" + "".join(layout(now - timedelta(seconds=ago), ago % 1000, level, who, what) for ago, level, who, what in latest)


def agent(host: Host) -> str:
    """Render midolman.log, and the start and NSDB events in the event log."""
    service = host.agent
    assert service is not None

    def event(when: datetime, ms: int, level: str, who: str, what: str) -> str:
        return f"{when:%Y.%m.%d %H:%M:%S}.{ms:03d} {host.name} {level:<5} org.midonet.event.agent.{who} - {what} \n"

    def line(when: datetime, ms: int, level: str, who: str, what: str) -> str:
        return f"{when:%Y.%m.%d %H:%M:%S}.{ms:03d} {level:<5} [main-EventThread] {who} -  {what}\n"

    directory = "/var/log/midolman/midolman"
    return (
        _head(host.clock)
        + _file(f"{directory}.log", host.clock, service.log, line)
        + _file(f"{directory}.event.log", host.clock, service.events, event)
    )


def api(host: Host) -> str:
    """Render midonet-cluster.log for 5.x, or midonet-api.log and Tomcat's log for earlier versions."""
    service = host.api
    assert service is not None

    def cluster(when: datetime, ms: int, level: str, who: str, what: str) -> str:
        return f"{when:%Y.%m.%d %H:%M:%S}.{ms:03d} {level:<5} [main] {who} {what}\n"

    def tomcat(when: datetime, ms: int, level: str, who: str, what: str) -> str:
        return f"{when:%Y.%m.%d %H:%M:%S}.{ms:03d} {level:<5} {who} -  {what}\n"

    if host.generation == "v5":
        return _head(host.clock) + _file("/var/log/midonet-cluster/midonet-cluster.log", host.clock, service.log, cluster)
    return (
        _head(host.clock)
        + _file("/var/log/tomcat7/midonet-api.log", host.clock, service.log, tomcat)
        + "### /var/log/tomcat7/catalina.out\n"
    )


def zookeeper(host: Host) -> str:
    """Render zookeeper.log of 3.4, and the empty output of its start script."""
    service = host.zookeeper
    assert service is not None

    def line(when: datetime, ms: int, level: str, who: str, what: str) -> str:
        return f"{when:%Y-%m-%d %H:%M:%S},{ms:03d} [myid:{service.my_id}] - {level:<5} [{who}] - {what}\n"

    return (
        _head(host.clock)
        + _file("/var/log/zookeeper/zookeeper.log", host.clock, service.log, line)
        + "### /var/log/zookeeper/zookeeper.out\n"
    )


def cassandra(host: Host) -> str:
    """Render the system.log of Cassandra 2.0."""
    service = host.cassandra
    assert service is not None

    def line(when: datetime, ms: int, level: str, who: str, what: str) -> str:
        thread = "GossipTasks:1" if who.startswith("Gossiper") else "main"
        return f"{level:>5} [{thread}] {when:%Y-%m-%d %H:%M:%S},{ms:03d} {who} {what}\n"

    return _head(host.clock) + _file("/var/log/cassandra/system.log", host.clock, service.log, line)


def bgp(host: Host, speakers: Iterable[Speaker]) -> str:
    """Render each daemon's bgpd.log."""
    text = _head(host.clock)
    for speaker in speakers:
        records = ((ago, "", "", what) for ago, what in speaker.log)
        text += _file(
            bgp_log(host, speaker), host.clock, records, lambda when, _ms, _level, _who, what: f"{when:%Y/%m/%d %H:%M:%S} BGP: {what}\n"
        )
    return text
