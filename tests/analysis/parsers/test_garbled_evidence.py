# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts are built without a crash from any mixture of real and garbled output."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts.healthy_host import build, healthy_outputs
from tests.support.hosts.host_facts import command_output


@given(data=st.data())
def test_garbage_never_raises_and_always_validates(data: st.DataObject) -> None:
    """Up to four outputs are replaced with fragments of other outputs, random text and random states."""
    outputs = healthy_outputs()
    commands = sorted(set(outputs) | {(command_id, 1) for part in facts.SUBSYSTEMS.values() for command_id in part.commands})
    for _ in range(data.draw(st.integers(1, 4))):
        key = data.draw(st.sampled_from(commands))
        real_text = data.draw(st.sampled_from(sorted(output.stdout for output in outputs.values())))
        offset = data.draw(st.integers(0, len(real_text)))
        outputs[key] = command_output(
            stdout=data.draw(st.sampled_from([real_text[:offset], real_text[offset:], "", "\x00\ud800"])) + data.draw(st.text(max_size=20)),
            stderr=data.draw(st.text(max_size=20)),
            exit_code=data.draw(st.sampled_from([None, 0, 1, 126, 127, 255])),
            state=data.draw(st.sampled_from(["ok", "failed", "timeout", "killed", "abandoned", "not_run"])),
            truncated=data.draw(st.booleans()),
        )
    host_facts = build(outputs)
    assert all(about["crash"] is None for about in host_facts["about"].values())
