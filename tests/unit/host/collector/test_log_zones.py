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
from support import Run, make_command

NOW_S = 1795598168  # 2026-11-25 09:16:08 UTC
LAYOUTS = {
    "agent": "%Y.%m.%d %H:%M:%S.000 {level} [main] x -  it failed",
    "cassandra": "{level} [main] %Y-%m-%dT%H:%M:%S,000 Daemon.java:1 - it failed",
    "tomcat": "%d-%b-%Y %H:%M:%S.000 {level} [main] org.Class.method it failed",
    "old_tomcat": "%b %d, %Y %-I:%M:%S %p org.Class method\n{old_level}: it failed",
}


def clock(host_zone: str) -> str:
    return f"{NOW_S} 2026-11-25 00:00:00 {host_zone}"


def entry(layout: str, age_s: int, zone_hours: float, level: str = "ERROR") -> str:
    line = time.strftime(LAYOUTS[layout], time.gmtime(NOW_S - age_s + zone_hours * 3600))
    return line.format(level=level, old_level=level.replace("ERROR", "SEVERE")) + "\n"


def write_log(path: Path, text: str, age_s: int) -> None:
    path.write_text(text)
    os.utime(path, (NOW_S - age_s, NOW_S - age_s))


def collect(command: str, host_zone: str, **params: str) -> str:
    return Run([make_command("log", f"echo {clock(host_zone)}; {command}")], params=params).outputs["log"].stdout


def ages(log: logs.Log) -> list[float]:
    return [NOW_S - record["time_s"] for record in log["records"]]


@pytest.mark.parametrize("host_zone", ["+0000", "+0900", "-0800"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_each_log_is_read_in_its_own_zone(layout: str, host_zone: str, tmp_path: Path) -> None:
    zones = (0, 9, -8, 5.75, 13)
    for zone in zones:
        write_log(tmp_path / f"{zone}.log", entry(layout, 18000, zone) + entry(layout, 700, zone) + entry(layout, 200, zone, "INFO"), 199)
    parsed = logs.parse(collect(f"log_records 4000 '' {tmp_path}/*.log", host_zone))
    assert (parsed.state, ages(log_times.correct(parsed.data, {}))) == ("ok", [18000, 700] * len(zones))


def test_the_age_limit_applies_in_the_zone_of_the_log(tmp_path: Path) -> None:
    write_log(tmp_path / "utc.log", entry("agent", 7200, 0) + entry("agent", 600, 0), 600)
    log = logs.parse(collect(f"log_records 4000 '' {tmp_path}/utc.log", "+0900", log_age_s="1000")).data
    log = log_times.correct(log, {})
    assert ages(log) == [600]
    assert list(log["since_s"].values()) == [NOW_S - 1000]


def test_a_log_that_was_touched_keeps_the_zone_of_its_host(tmp_path: Path) -> None:
    write_log(tmp_path / "local.log", entry("agent", 7500, 9), 0)
    assert ages(logs.parse(collect(f"log_records 4000 '' {tmp_path}/local.log", "+0900")).data) == [7500]


def test_the_watchdog_of_a_container_logs_in_utc(tmp_path: Path) -> None:
    path = tmp_path / "stderr.log"
    write_log(path, "[wdog] 2026-11-25 09:15:08 Child died with status 29\n", 60)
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
    text = f"{clock(host_zone)}\n### /one.log\n{entry(layout, 600, log_zone)}"
    assert ages(log_times.correct(logs.parse(text).data, {"/one.log": file_age_s})) == [600]


def test_no_age_is_negative_after_the_clock_was_set_back() -> None:
    log = logs.parse(f"{clock('+0000')}\n### /one.log\n{entry('agent', -500, 0)}").data
    assert log_summary.summarise(log, end_is_missing=False)["last_error_age_s"] == 0


def test_entries_from_before_a_change_of_zone_stay_old(tmp_path: Path) -> None:
    write_log(tmp_path / "one.log", entry("cassandra", 18000, 9) + entry("cassandra", 600, 0), 600)
    assert ages(logs.parse(collect(f"log_records 4000 '' {tmp_path}/one.log", "+0900")).data) == [18000, 600]
