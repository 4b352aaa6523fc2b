"""Test how internal errors are reported: one line on the screen, and the details in the record."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import base
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import errors


def boom():
    raise ValueError("several\nlines")


def caught():
    try:
        boom()
    except ValueError as error:
        return error


def test_the_result_ends_the_run_with_4():
    result = errors.crashed(caught())
    assert result["unreachable"] is True
    assert result["changed"] is False
    assert "failed" not in result
    assert result["msg"].startswith("midonet.diagnostics hit an internal error: ValueError: several lines")
    assert "\n" not in result["msg"]


def test_crashes_are_remembered(tmp_path):
    assert errors.logged_internal_errors(str(tmp_path)) == []
    errors.log_internal_error(str(tmp_path), "collect for a", caught())
    errors.log_internal_error(str(tmp_path), "check\nfor b", caught())
    first, second = errors.logged_internal_errors(str(tmp_path))
    assert first.startswith("collect for a: ValueError: several lines")
    assert second.startswith("check for b: ")
    assert "Traceback" in (tmp_path / errors.ERRORS).read_text()
    assert (tmp_path / errors.ERRORS).stat().st_mode & 0o077 == 0


def test_a_record_that_is_not_there_is_no_second_crash(tmp_path):
    errors.log_internal_error(str(tmp_path / "nowhere"), "x", caught())


def test_a_link_is_not_followed(tmp_path):
    (tmp_path / "other").write_text("")
    (tmp_path / errors.ERRORS).symlink_to(tmp_path / "other")
    errors.log_internal_error(str(tmp_path), "x", caught())
    assert (tmp_path / "other").read_text() == ""


def test_an_action_that_cannot_be_imported_raises_when_it_runs():
    broken = base.load_action("no_such_action", base.PlanAction, BYPASS_HOST_LOOP=True)
    assert issubclass(broken, base.PlanAction)
    assert broken.BYPASS_HOST_LOOP
    with pytest.raises(ModuleNotFoundError, match="no_such_action"):
        broken.act(None, {}, {})


def test_no_secret_in_a_crash_report(tmp_path):
    """An exception may quote a host's output before it is redacted."""
    try:
        raise ValueError("cannot read 'neighbor 10.0.0.1 password Tweety7Q'\nadmin_token = Tweety7Q")
    except ValueError as error:
        errors.log_internal_error(str(tmp_path), "collect for a", error)
        said = [str(errors.crashed(error)), str(errors.refused(errors.UserError(str(error)))), errors.full_text(error)]
    said.append((tmp_path / errors.ERRORS).read_text())
    for text in said:
        assert "Tweety7Q" not in text and "REDACTED" in text
