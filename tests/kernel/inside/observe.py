"""Print, as JSON, everything in the kernel that a read must leave alone. Shares no code with the collection."""

import json
import os
import socket
import struct
import time
from pathlib import Path

import owner

UPCALLS = Path("/run/upcalls")
PATIENCE_S = 3


def user_features() -> int:
    """Read the datapath's user features."""
    return struct.unpack("=I", owner.read_datapath(owner.DATAPATH_FEATURES))[0]


def owner_gets_packets() -> bool:
    """Send a packet from the VM, and wait for the owner to log it."""
    marker = f"test-packet-{os.urandom(8).hex()}\n".encode()
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as vm:
        vm.sendto(b"\xff" * 6 + b"\x02" * 6 + b"\x88\xb5" + marker, ("vm", 0))
    deadline = time.monotonic() + PATIENCE_S
    while marker not in UPCALLS.read_bytes():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.02)
    return True


def main() -> None:
    """Print the state."""
    has_datapath = Path("/sys/class/net/midonet").exists()
    state = {
        "modules": sorted(line.split()[0] for line in Path("/proc/modules").read_text().splitlines()),
        "link_flags": {link.name: (link / "flags").read_text().strip() for link in Path("/sys/class/net").iterdir()},
        "user_features": user_features() if has_datapath else None,
        "owner_gets_packets": has_datapath and owner_gets_packets(),
    }
    print(json.dumps(state))


if __name__ == "__main__":
    main()
