# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the collector's probes: `ping -n -q`, tracepath and TCP connections."""

from __future__ import annotations

from simulator.simulate import PacketPath

_HEADERS = 28


def ping(
    source: str, address: str, payload: int, sent: int, received: int, packet_path: PacketPath, rtt_ms: float, quiet: bool = True
) -> str:
    """Render a section with ping's output and exit code.

    If no packet was answered, `packet_path` determines the error.
    """
    lines = [f"### {address}", f"PING {address} ({address}) from {source} : {payload}({payload + _HEADERS}) bytes of data."]
    if received == 0 and packet_path.disposition == "no_route":
        return "\n".join([lines[0], "connect: Network is unreachable", "rc=2"]) + "\n"
    packet_lines = _packet_lines(source, address, payload, sent, received, packet_path, rtt_ms)
    errors = f"+{sent} errors, " if received == 0 and packet_lines else ""
    # With -q, ping reports only the packets that the host itself could not send.
    lines += packet_lines if not quiet or packet_path.disposition == "too_long" else []
    loss = round((sent - received) * 100 / sent)
    lines += ["", f"--- {address} ping statistics ---"]
    lines.append(f"{sent} packets transmitted, {received} received, {errors}{loss}% packet loss, time {200 * sent + 5}ms")
    if received:
        lines.append(f"rtt min/avg/max/mdev = {rtt_ms * 0.8:.3f}/{rtt_ms:.3f}/{rtt_ms * 1.3:.3f}/{rtt_ms * 0.1:.3f} ms")
    elif packet_path.disposition == "no_neighbour":
        lines.append(f"pipe {sent}")
    lines.append(f"rc={0 if received else 1}")
    return "\n".join(lines) + "\n"


def tracepath(source: str, address: str, size: int, packet_path: PacketPath) -> str:
    """Render the tracepath section that follows unanswered pings of `size` bytes to a peer."""
    lines = [f"### {address} tracepath"]
    if packet_path.disposition == "no_route":
        return "\n".join([*lines, " 1:  send failed", f"     Resume: pmtu {size} ", "rc=0"]) + "\n"
    if packet_path.disposition in ("no_neighbour", "unanswered"):
        return "\n".join([*lines, f" 1:  {source:<48}1857.326ms !H", f"     Resume: pmtu {size} ", "rc=0"]) + "\n"
    passes = (
        packet_path.mtu if packet_path.disposition in ("frag_needed", "too_long") else size if packet_path.disposition == "arrives" else 0
    )
    if not passes:
        # No hop replies, so the collector's timeout kills tracepath.
        return "\n".join([*lines, "Terminated", "rc=143"]) + "\n"
    hops = [packet_path.next_hop, address] if packet_path.next_hop != address else [address]
    lines.append(f" 1?: [LOCALHOST]                      pmtu {passes}")
    lines += [f" {number}:  {hop:<54}0.042ms {'reached' if hop == address else ''}" for number, hop in enumerate(hops, start=1)]
    return "\n".join([*lines, f"     Resume: pmtu {passes} hops {len(hops)} back {len(hops)} ", "rc=0"]) + "\n"


def _packet_lines(source: str, address: str, payload: int, sent: int, received: int, packet_path: PacketPath, rtt_ms: float) -> list[str]:
    """Return ping's per-packet lines."""
    numbers = range(1, sent + 1)
    if received:
        return [f"{payload + 8} bytes from {address}: icmp_seq={number} ttl=64 time={rtt_ms:.3f} ms" for number in range(1, received + 1)]
    if packet_path.disposition == "too_long":
        return [f"ping: local error: message too long, mtu={packet_path.mtu}"] * sent
    if packet_path.disposition == "frag_needed":
        # The host caches the path MTU that the router reported for the first packet.
        first = f"From {packet_path.limited_by} icmp_seq=1 Frag needed and DF set (mtu = {packet_path.mtu})"
        return [first, *[f"ping: local error: message too long, mtu={packet_path.mtu}"] * (sent - 1)]
    if packet_path.disposition == "no_neighbour":
        return [f"From {source} icmp_seq={number} Destination Host Unreachable" for number in numbers]
    return []


def connect(address: str, port: int, outcome: str, text: str) -> str:
    """Render the result line of the collector's TCP connection probe."""
    return f"connect {address} {port} {outcome}{' ' + text if text else ''}\n"
