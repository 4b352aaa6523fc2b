# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the ages of log entries, from a real file through the collector and parser, for various time zones of host and logger."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import watchdog_log
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import log_summary, log_times, logs

from tests.support.hosts.shells import Run, make_command

NOW_S = 1795598168  # 2026-11-25 09:16:08 UTC
LAYOUTS = {
    "agent": "%Y.%m.%d %H:%M:%S.000 {level} [main] x -  it failed",
    "cassandra": "{level} [main] %Y-%m-%dT%H:%M:%S,000 Daemon.java:1 - it failed",
    "tomcat": "%d-%b-%Y %H:%M:%S.000 {level} [main] org.Class.method it failed",
    "old_tomcat": "%b %d, %Y %-I:%M:%S %p org.Class method\n{old_level}: it failed",
}


def clock(host_zone: str) -> str:
    """Return the line with the host's time and zone, which precedes every log."""
    return f"{NOW_S} 2026-11-25 00:00:00 {host_zone}"


def entry(layout: str, age_s: int, zone_hours: float, level: str = "ERROR") -> str:
    """Format a log entry of this age, as a logger in this time zone writes it."""
    line = time.strftime(LAYOUTS[layout], time.gmtime(NOW_S - age_s + zone_hours * 3600))
    return line.format(level=level, old_level=level.replace("ERROR", "SEVERE")) + "\n"


def write_log(path: Path, text: str, age_s: int) -> None:
    """Write a log that was last modified `age_s` seconds ago."""
    path.write_text(text)
    os.utime(path, (NOW_S - age_s, NOW_S - age_s))


def collect(command: str, host_zone: str, **params: str) -> str:
    """Run a command through the collector on a host in this time zone, and return its output."""
    return Run([make_command("log", f"echo {clock(host_zone)}; {command}")], params=params).outputs["log"].stdout


def ages(log: logs.Log) -> list[float]:
    """List the ages of a log's records in seconds."""
    return [NOW_S - record["time_s"] for record in log["records"]]


@pytest.mark.parametrize("host_zone", ["+0000", "+0900", "-0800"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_each_log_is_read_in_its_own_zone(layout: str, host_zone: str, tmp_path: Path) -> None:
    """The collector finds a log's zone by comparing its last entry with the file's modification time. It returns only the errors."""
    zones = (0, 9, -8, 5.75, 13)
    error_ages_s = [18000, 700]
    for zone in zones:
        errors = "".join(entry(layout, age_s, zone) for age_s in error_ages_s)
        write_log(tmp_path / f"{zone}.log", errors + entry(layout, age_s=200, zone_hours=zone, level="INFO"), age_s=199)
    parsed = logs.parse(collect(f"log_records 4000 '' {tmp_path}/*.log", host_zone))
    assert parsed.state == "ok"
    assert ages(log_times.correct(parsed.data, {})) == error_ages_s * len(zones)


def test_the_age_limit_applies_in_the_zone_of_the_log(tmp_path: Path) -> None:
    write_log(tmp_path / "utc.log", entry("agent", age_s=7200, zone_hours=0) + entry("agent", age_s=600, zone_hours=0), age_s=600)
    log = logs.parse(collect(f"log_records 4000 '' {tmp_path}/utc.log", "+0900", log_age_s="1000")).data
    log = log_times.correct(log, {})
    assert ages(log) == [600]
    assert list(log["since_s"].values()) == [NOW_S - 1000]


def test_a_log_that_was_touched_keeps_the_zone_of_its_host(tmp_path: Path) -> None:
    """The file is 7,500 s newer than its last entry. That is no time zone's offset, so the host's zone is assumed."""
    write_log(tmp_path / "local.log", entry("agent", age_s=7500, zone_hours=9), age_s=0)
    assert ages(logs.parse(collect(f"log_records 4000 '' {tmp_path}/local.log", "+0900")).data) == [7500]


def test_the_watchdog_of_a_container_logs_in_utc(tmp_path: Path) -> None:
    path = tmp_path / "stderr.log"
    write_log(path, "[wdog] 2026-11-25 09:15:08 Child died with status 29\n", age_s=60)
    log = watchdog_log.parse(collect(f"last_write {path}; cat {path}", "+0900")).data
    assert ([event["time_s"] for event in log["events"]], log["last_output"]) == ([NOW_S - 60], [])


@pytest.mark.parametrize(
    ("layout", "host_zone", "log_zone", "file_age_s"),
    [
        ("cassandra", "+0900", 0, 5),
        ("cassandra", "+0900", 9, 5),
        ("agent", "-0800", 0, 5),
        ("agent", "+0900", 0, 600),
        ("agent", "+0000", 9, 600),
    ],
)
def test_the_zone_is_estimated_in_an_older_record(layout: str, host_zone: str, log_zone: int, file_age_s: int) -> None:
    """Older records lack a log's last write, so its zone is estimated from the file's age. The entry is always 600 s old."""
    text = f"{clock(host_zone)}\n### /one.log\n{entry(layout, age_s=600, zone_hours=log_zone)}"
    assert ages(log_times.correct(logs.parse(text).data, {"/one.log": file_age_s})) == [600]


def test_no_age_is_negative_after_the_clock_was_set_back() -> None:
    log = logs.parse(f"{clock('+0000')}\n### /one.log\n{entry('agent', age_s=-500, zone_hours=0)}").data
    assert log_summary.summarise(log, end_is_missing=False)["last_error_age_s"] == 0


def test_entries_from_before_a_change_of_zone_stay_old(tmp_path: Path) -> None:
    write_log(tmp_path / "one.log", entry("cassandra", age_s=18000, zone_hours=9) + entry("cassandra", age_s=600, zone_hours=0), age_s=600)
    assert ages(logs.parse(collect(f"log_records 4000 '' {tmp_path}/one.log", "+0900")).data) == [18000, 600]


def test_a_log_that_links_to_standard_output_does_not_block_the_reader(tmp_path: Path) -> None:
    """Containers often link a log to /dev/stdout. Reading it would wait for the reader's own output."""
    (tmp_path / "midolman.log").symlink_to("/dev/stdout")
    assert collect(f"log_records 40000 '' {tmp_path}/midolman.log | cat; echo done", "+0000").endswith("done\n")
