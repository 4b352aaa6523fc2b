"""The host's description and the state of its agent."""

import json
from pathlib import Path


def described():
    return json.loads(Path("/etc/lab.json").read_text())


# The agent makes the datapath when it starts; the kernel keeps it when the agent ends.
DATAPATH_MADE = Path("/run/midonet-datapath")


def running():
    """Return whether midolman is running."""
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            if b"org.midonet.midolman.Midolman" in file.read_bytes():
                return True
        except OSError:  # it has ended
            continue
    return False
