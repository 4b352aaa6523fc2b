"""The entries that one agent contributes to the bridge's MAC table."""

# The agent of 5.6.0 forgot a silent VM within about half a minute.
FORGET_SECONDS = 30


class MacTable:
    """Learns the ports whose VMs send, and forgets those that fall silent."""

    def __init__(self):
        self._packets = {}
        self._heard_at = {}

    def learned(self, packets, now):
        """Update the table from {active port: packets that its VM has sent}, and return the ports now in it."""
        for port, count in packets.items():
            if count != self._packets.get(port, 0):
                self._heard_at[port] = now
        self._packets.update(packets)
        return sorted(port for port in packets if port in self._heard_at and now - self._heard_at[port] < FORGET_SECONDS)
