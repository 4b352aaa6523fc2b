"""Whole set-ups, drawn from all the grammars."""

import re
from functools import cache

from hypothesis import strategies as st

from tests.support.netfilter import ebtables_grammar, iptables_grammar, nft_grammar, routing_grammar
from tests.support.netfilter.grammar import KEPT
from tests.support.netfilter.setup import Setup

MAX_RULES = 12

_WEIGHTS = {"nft": 20, "iptables": 17, "routing": 7, "marks": 3, "command": 1, "ebtables": 0}
_WEIGHTS_ON_A_BRIDGE = _WEIGHTS | {"ebtables": 10}
_BRIDGED = st.sampled_from([False] * 5 + [True])
_NFT_CHAIN = re.compile(r"^    chain .*?^    }", re.DOTALL | re.MULTILINE)
_NFT_RULE = re.compile(r"^        (?!type | *})", re.MULTILINE)


@cache
def _part_lists(bridged: bool) -> st.SearchStrategy[list[tuple]]:
    layout = frozenset({"bridged"} if bridged else ())
    marking = nft_grammar.marking_chains(layout) | iptables_grammar.marking_chains(layout)
    kinds = {
        "nft": st.tuples(nft_grammar.base_chains(layout)),
        "iptables": st.tuples(iptables_grammar.builtin_chains(layout)),
        "routing": st.tuples(routing_grammar.changes(layout)),
        # A mark and a routing rule for it would rarely meet by chance.
        "marks": st.tuples(routing_grammar.changes_by_mark(layout), marking),
        "command": st.tuples(iptables_grammar.commands(layout)),
        "ebtables": st.tuples(ebtables_grammar.bridge_chains(layout)),
    }
    weights = _WEIGHTS_ON_A_BRIDGE if bridged else _WEIGHTS
    kind = st.sampled_from([name for name, weight in weights.items() for _ in range(weight)])
    part = st.builds(lambda kept, drawn: drawn if kept else (), KEPT, kind.flatmap(kinds.get))
    # Left to itself, Hypothesis would often stop at one part, which has nothing to interact with.
    return st.sampled_from([1, 2, 2, 3]).flatmap(lambda least: st.lists(part, min_size=least, max_size=4))


@st.composite
def _setups(draw: st.DrawFn) -> Setup:
    bridged = draw(_BRIDGED)
    # This is drawn without a bridge too, so that removing the bridge does not shift the later draws.
    bridge_calls_iptables = draw(st.booleans())
    legacy_last = draw(st.booleans())
    parts = [part for group in draw(_part_lists(bridged)) for part in group]

    def of[Part](kind: type[Part]) -> list[Part]:
        return [part for part in parts if isinstance(part, kind)]

    iptables = iptables_grammar.Scripts(of(iptables_grammar.BuiltinChain))
    return Setup(
        bridged=bridged,
        bridge_calls_iptables=bridged and bridge_calls_iptables,
        legacy_last=legacy_last and bool(iptables.by_back_end["legacy"]),
        routing=routing_grammar.script(of(routing_grammar.Change)),
        ipset=iptables.ipset,
        iptables_legacy=iptables.by_back_end["legacy"],
        iptables_nft=iptables.by_back_end["nft"],
        ebtables=ebtables_grammar.script(of(ebtables_grammar.BridgeChain)),
        nft=nft_grammar.script(of(nft_grammar.BaseChain)),
        shell=routing_grammar.settings(of(routing_grammar.Change)) + "".join(of(str)),
    )


def count_rules(setup: Setup) -> int:
    """Count the rules and the routes of a drawn set-up."""
    native = sum(len(_NFT_RULE.findall(chain)) for chain in _NFT_CHAIN.findall(setup.nft))
    restored = (setup.iptables_legacy + setup.iptables_nft + setup.ebtables).count("\n-A ")
    return native + restored + setup.routing.count("\n") + setup.shell.count(" -I ")


def setups() -> st.SearchStrategy[Setup]:
    """Draw a small set-up. The tools refuse a few of them."""
    return _setups().filter(lambda setup: setup.scripts() and count_rules(setup) <= MAX_RULES)
