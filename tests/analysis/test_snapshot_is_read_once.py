# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A large cloud's snapshot takes over 100 MB while it is read, so the checks must not open its file again."""

from __future__ import annotations

from unittest import mock

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.analysis import Analysis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record

from tests.support import records
from tests.support.edits import unresponsive


def test_a_silent_host_does_not_make_the_confirmation_read_the_snapshot_again(tmp_path):
    analysis = Analysis(records.record_with(tmp_path / "record", [unresponsive("compute1")], name="ha-healthy"))
    assert analysis.topology.ports.was_read
    with mock.patch.object(Record, "outputs_in_file_of", autospec=True, side_effect=Record.outputs_in_file_of) as read:
        analysis.confirmation()
    assert "topology.nsdb" not in {call.args[-1] for call in read.call_args_list}
