"""A host's firewall and routing, as the scripts that load them."""

from dataclasses import dataclass


@dataclass(frozen=True, repr=False, kw_only=True)
class Setup:
    """What is loaded on top of the fixed layout. It prints as a shell script.

    Attributes:
        bridged: The host's address is on br0, whose only port is eth1.
        bridge_calls_iptables: The value of net.bridge.bridge-nf-call-iptables.
        static_neighbours: The flows need no ARP, so a rule that drops ARP does not stop them.
        legacy_last: Load iptables-legacy after nftables. Among hooks of equal priority, the order of loading decides.
        shell: Commands that run after all the other scripts.
    """

    bridged: bool = False
    bridge_calls_iptables: bool = False
    static_neighbours: bool = True
    legacy_last: bool = False
    routing: str = ""
    ipset: str = ""
    iptables_legacy: str = ""
    iptables_nft: str = ""
    ebtables: str = ""
    nft: str = ""
    shell: str = ""

    def scripts(self) -> list[tuple[str, str]]:
        """Return each command with its input, in the order of loading."""
        legacy = [("iptables-legacy-restore", self.iptables_legacy)]
        # Restoring a table would remove its native rules, so nft follows.
        nftables = [("iptables-nft-restore", self.iptables_nft), ("ebtables-nft-restore", self.ebtables), ("nft -f -", self.nft)]
        firewall = nftables + legacy if self.legacy_last else legacy + nftables
        scripts = [("ip -batch -", self.routing), ("ipset restore", self.ipset), *firewall, ("sh -e", self.shell)]
        return [(command, text.rstrip("\n") + "\n") for command, text in scripts if text]

    def __repr__(self) -> str:
        layout = f"br0 over eth1, bridge-nf-call-iptables={self.bridge_calls_iptables:d}" if self.bridged else "eth1"
        heading = f"# underlay: {layout}{'' if self.static_neighbours else ', with ARP'}\n"
        return heading + "".join(f"{command} <<'EOF'\n{text}EOF\n" for command, text in self.scripts())

    def _repr_pretty_(self, printer, _cycle) -> None:
        """Keep Hypothesis from printing the fields, with their line breaks escaped."""
        printer.text(f"\n{self}")
