"""Makers of unknown network cards in a diagnosis."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.diagnose import with_makers

CARD = "00:1b:21:3c:4d:5e"


def diagnosis(card):
    return {"kind": "smoke", "causes": [{"title": f"192.0.2.7 is answered by {card}", "findings": [{"values": {"card": card}}]}]}


def test_the_maker_stands_after_the_card():
    named = with_makers(diagnosis(CARD))
    assert named["causes"][0]["title"] == f"192.0.2.7 is answered by {CARD} (Intel Corporate)"
    assert named["kind"] == "smoke"


def test_a_card_without_a_registered_maker():
    made_up = diagnosis("02:00:00:00:00:01")
    assert with_makers(made_up) == made_up
