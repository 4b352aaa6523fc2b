# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how internal errors are reported: one line on the screen, and the details in the record."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import base, loader
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import errors


def raised_error(message="several\nlines"):
    """Return a ValueError that has a traceback."""
    try:
        raise ValueError(message)
    except ValueError as error:
        return error


def test_a_crash_becomes_an_unreachable_task_with_a_one_line_message():
    """Ansible exits with 4 for an unreachable host, but with 2, the code for faults, for a failed task."""
    result = errors.crashed(raised_error())
    assert result["unreachable"] is True
    assert result["changed"] is False
    assert "failed" not in result
    assert result["msg"].startswith("midonet.diagnostics hit an internal error: ValueError: several lines")
    assert "\n" not in result["msg"]


def test_crashes_are_logged_with_their_traceback_in_a_private_file(tmp_path):
    assert errors.logged_internal_errors(str(tmp_path)) == []
    errors.log_internal_error(str(tmp_path), "collect for a", raised_error())
    errors.log_internal_error(str(tmp_path), "check\nfor b", raised_error())
    first, second = errors.logged_internal_errors(str(tmp_path))
    assert first.startswith("collect for a: ValueError: several lines")
    assert second.startswith("check for b: ")
    assert "Traceback" in (tmp_path / errors.ERRORS).read_text()
    assert (tmp_path / errors.ERRORS).stat().st_mode & 0o077 == 0


def test_logging_a_crash_in_a_missing_record_does_not_raise(tmp_path):
    errors.log_internal_error(str(tmp_path / "nowhere"), "x", raised_error())


def test_the_log_of_crashes_is_not_written_through_a_symbolic_link(tmp_path):
    (tmp_path / "other").write_text("")
    (tmp_path / errors.ERRORS).symlink_to(tmp_path / "other")
    errors.log_internal_error(str(tmp_path), "x", raised_error())
    assert (tmp_path / "other").read_text() == ""


def test_an_action_that_cannot_be_imported_raises_when_it_runs():
    broken = loader.load_action("no_such_action", module="bgp_info")
    assert issubclass(broken, base.InfoAction)
    assert broken.module == "bgp_info"
    with pytest.raises(ModuleNotFoundError, match="no_such_action"):
        broken.act(None, {}, {})


def test_secrets_are_removed_from_every_report_of_a_crash(tmp_path):
    """An exception may quote a host's output before it is redacted."""
    error = raised_error("cannot read 'neighbor 10.0.0.1 password Tweety7Q'\nadmin_token = Tweety7Q")
    errors.log_internal_error(str(tmp_path), "collect for a", error)
    logged = (tmp_path / errors.ERRORS).read_text()
    for report in (str(errors.crashed(error)), str(errors.refused(errors.UserError(str(error)))), errors.full_text(error), logged):
        assert "Tweety7Q" not in report and "REDACTED" in report
