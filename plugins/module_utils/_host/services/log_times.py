# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Correct the times of logs whose zone the collector could not measure, and drop the entries that are too old."""

from __future__ import annotations

from typing import Mapping

from ..parsing import logtime
from .logs import Log


def correct(log: Log, file_ages_s: Mapping[str, int]) -> Log:
    """Return the log with its timestamps corrected for each file's time zone, and without records older than its `max_age_s`.

    The parser assumes the host's zone for a file whose zone it cannot measure. This function estimates the real zone of such files. The
    argument is not modified, and is returned as it is if the host's clock is unknown.

    Args:
        file_ages_s: The seconds since each log file was modified, by path.
    """
    if log["now_s"] is None:
        return log
    clock = logtime.HostTime(log["now_s"], log["utc_offset_s"])
    last_times_s = {record["file"] or "": record["time_s"] for record in log["records"] if record["time_s"] is not None}
    for file, last_s in last_times_s.items():
        zone_from = log["zone_from"].get(file)
        if zone_from == "last_write":  # the zone was measured from the file's modification time
            continue
        modified_s = clock.epoch_s - file_ages_s[file] if file in file_ages_s else None
        offset_s = logtime.estimate_utc_offset_s(last_s, modified_s, clock, has_utc_layout=zone_from == "layout")
        if offset_s != clock.utc_offset_s:
            log = _shift_times(log, file, clock.utc_offset_s - offset_s)
    if log["max_age_s"] is None:
        return log
    return _drop_before(log, clock.epoch_s - log["max_age_s"])


def _shift_times(log: Log, file: str, seconds: int) -> Log:
    """Return a copy of the log with `seconds` added to all times of one file. "" selects the records without a file name."""

    def shifted(path: str | None, time_s: float | None) -> float | None:
        """Add the correction to a time if the time is known and belongs to the file that is being corrected."""
        if time_s is None or (path or "") != file:
            return time_s
        return time_s + seconds

    return {
        **log,
        "records": [{**record, "time_s": shifted(record["file"], record["time_s"])} for record in log["records"]],
        "since_s": {path: shifted(path, time_s) for path, time_s in log["since_s"].items()},
    }


def _drop_before(log: Log, oldest_s: int) -> Log:
    """Return a copy of the log without the records before the epoch time `oldest_s`. Records without a time stay.

    Each file's `since_s`, the time from which its records are complete, is raised to `oldest_s` unless it is None (unknown).
    """
    since_s = {file: log["since_s"].get(file, oldest_s) for file in log["files"]}
    return {
        **log,
        "records": [record for record in log["records"] if record["time_s"] is None or record["time_s"] >= oldest_s],
        "since_s": {file: None if time_s is None else max(time_s, oldest_s) for file, time_s in since_s.items()},
    }
