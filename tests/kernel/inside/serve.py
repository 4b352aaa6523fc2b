"""Run the commands that tests/support/kernel/spool.py places in the shared directory. This replaces sshd, which is slow in the guest."""

import subprocess
import sys
import threading
import time
from pathlib import Path

POLL_S = 0.05


def run(job: Path) -> None:
    """Run a job's command, and write its exit code last and atomically."""
    command = ["/bin/sh", "-c", (job / "command").read_text()]
    with (job / "stdin").open("rb") as stdin:
        finished = subprocess.run(command, stdin=stdin, capture_output=True, check=False)
    (job / "stdout").write_bytes(finished.stdout)
    (job / "stderr").write_bytes(finished.stderr)
    (job / "code.new").write_text(str(finished.returncode))
    (job / "code.new").rename(job / "code")


def serve(spool: Path) -> None:
    """Start each job as it is queued."""
    while True:
        for entry in (spool / "queue").iterdir():
            entry.unlink()
            threading.Thread(target=run, args=(spool / entry.name,)).start()
        time.sleep(POLL_S)


if __name__ == "__main__":
    serve(Path(sys.argv[1]))
