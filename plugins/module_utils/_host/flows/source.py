# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a dump comes from: a tool that is run with a deadline, or a file.

Only the commands in COMMANDS are run, and all of them are read-only.
"""

from __future__ import absolute_import, division, print_function

import errno
import os
import re
import select
import signal
import subprocess
import tempfile
import time
import zlib

__metaclass__ = type

TOOL = "mm-dpctl"
# The commands that show and dump a datapath: one pair for each generation of the tool, the newest first.
COMMANDS = (
    (
        (TOOL, "--timeout", "{timeout}", "datapath", "--show", "{datapath}"),
        (TOOL, "--timeout", "{timeout}", "datapath", "--dump", "{datapath}"),
    ),
    (
        (TOOL, "--timeout", "{timeout}", "--show-dp", "{datapath}"),
        (TOOL, "--timeout", "{timeout}", "--dump-dp", "{datapath}"),
    ),
)
# mm-dpctl since 5.4.6 can leave its flows unsorted, which spares it the memory for all of them.
NO_SORT = "--no-sort"

_DATAPATH = re.compile(r"[A-Za-z0-9_.][A-Za-z0-9_.@-]{0,63}\Z")
_FLOWS = re.compile(br"^\s*Flows\s*:?\s*([0-9]{1,12})\s*$", re.IGNORECASE | re.MULTILINE)
_ANSI = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
_GZIP = b"\x1f\x8b"
_MAX_ERROR_BYTES = 4096
_MAX_SHOW_BYTES = 1 << 20


class SourceError(Exception):
    """Raised with a one-line reason when no flow dump can be obtained."""


def commands(datapath, timeout, no_sort=False):
    """Pairs of argument vectors (show, dump) to try. SourceError for a name that no datapath has."""
    if not _DATAPATH.match(datapath):
        raise SourceError("not the name of a datapath: " + repr(datapath[:64]))
    values = {"datapath": datapath, "timeout": str(max(1, int(timeout)))}
    pairs = []
    for show, dump in COMMANDS:
        pair = [[word.format(**values) for word in command] for command in (show, dump)]
        if no_sort and "--dump" in dump:
            pair[1].append(NO_SORT)
        pairs.append(pair)
    return pairs


def module_is_loaded(name):
    """Whether a kernel module is loaded or built in, or the kernel has no modules at all. Must match is_loaded in kernel_modules.sh."""
    if not os.path.exists("/proc/modules") or os.path.isdir("/sys/module/" + name):
        return True
    try:
        with open("/lib/modules/%s/modules.builtin" % os.uname()[2]) as built_in:
            return "/%s.ko" % name in built_in.read()
    except (IOError, OSError):
        return False


class Command:
    """A command whose output is read like a file: to its end, or until the deadline.

    Then the command is killed with everything that it started, and `reason` says so.
    """

    def __init__(self, argv, seconds):
        self.argv = argv
        self.seconds = seconds
        self.deadline = _now() + seconds
        self.reason = ""
        self.code = None
        self._errors = tempfile.TemporaryFile()
        with open(os.devnull, "rb") as nothing:
            try:
                # The dump is read while the tool runs, with a deadline; run_command would keep all of it in memory.
                # pylint: disable-next=ansible-bad-function
                self._process = subprocess.Popen(
                    argv,
                    stdin=nothing,
                    stdout=subprocess.PIPE,
                    stderr=self._errors,
                    env=dict(os.environ, LC_ALL="C"),
                    preexec_fn=os.setsid,  # a group of its own, which can be killed as a whole; start_new_session is not in 2.7
                )
            except OSError as problem:
                self._errors.close()
                raise SourceError("cannot run %s: %s" % (argv[0], problem.strerror))
        self._output = self._process.stdout.fileno()

    def read(self, size):
        """At most `size` bytes; fewer only at the end, nothing after it."""
        pieces, left = [], size
        while left and not self.reason:
            try:
                ready = select.select([self._output], [], [], max(0, self.deadline - _now()))[0]
                if not ready:
                    self.reason = "stopped after %g s" % self.seconds
                    break
                piece = os.read(self._output, left)
            except (OSError, select.error) as problem:
                if problem.args[0] == errno.EINTR:
                    continue
                raise
            if not piece:
                break
            pieces.append(piece)
            left -= len(piece)
        return b"".join(pieces)

    def close(self):
        """End the command; its exit code, None when it had to be killed."""
        while not self.reason and self._process.poll() is None and _now() < self.deadline:
            time.sleep(0.01)
        if self._process.poll() is None and not self.reason:
            self.reason = "stopped after %g s" % self.seconds
        # Also kill anything it left running in its process group.
        try:
            os.killpg(self._process.pid, signal.SIGKILL)
        except OSError:
            pass
        code = self._process.wait()
        self.code = None if self.reason else code
        self._process.stdout.close()
        return self.code

    def errors(self):
        """The last line of the command's standard error."""
        self._errors.seek(0, os.SEEK_END)
        self._errors.seek(max(0, self._errors.tell() - _MAX_ERROR_BYTES))
        return last_line(self._errors.read())


def _now():
    # Python 2.7 has no monotonic clock, so a clock step moves the deadline there.
    return getattr(time, "monotonic", time.time)()


def last_line(data):
    """The last non-blank line without ANSI codes, or ""."""
    lines = [line.strip() for line in _ANSI.sub("", data.decode("utf-8", "replace")).splitlines()]
    lines = [line for line in lines if line and not line.startswith("at ")]
    return lines[-1][:300] if lines else ""


def show(argv, seconds):
    """Run a command with short output. Returns (exit code or None if it was killed, output, the message to report if it failed)."""
    command = Command(argv, seconds)
    try:
        output = command.read(_MAX_SHOW_BYTES)
    finally:
        code = command.close()
    return code, output, command.reason or command.errors() or last_line(output) or "exit code %s" % code


def number_of_flows(output):
    """The flow count in the output of `show`, or None."""
    match = _FLOWS.search(output)
    return int(match.group(1)) if match else None


class File:
    """A file, compressed by gzip or not, read like a stream; `reason` says why it could not be read to its end."""

    def __init__(self, path):
        self.reason = ""
        try:
            if not os.path.isfile(path):
                raise SourceError("no such file: " + path)
            self._file = open(path, "rb")
            packed = self._file.read(2) == _GZIP
            self._file.seek(0)
        except (IOError, OSError) as problem:
            raise SourceError("cannot read %s: %s" % (path, problem.strerror or problem))
        self._packed = _Decompressed(self._file) if packed else None

    def read(self, size):
        """Read at most `size` bytes. A damaged file ends early, without losing the data before the damage."""
        if self.reason:
            return b""
        try:
            return (self._packed or self._file).read(size)
        except (IOError, OSError, zlib.error) as problem:
            self.reason = "cannot read the rest of the file: %s" % problem
            return b""

    def close(self):
        """Close it."""
        self._file.close()


class _Decompressed:
    """Decompresses a gzip file. gzip.open() would lose the last block of a truncated file."""

    def __init__(self, packed):
        self._packed = packed
        self._unpacker = zlib.decompressobj(zlib.MAX_WBITS | 16)
        self._left = b""

    def read(self, size):
        while True:
            data = self._left or self._packed.read(1 << 16)
            if not data:
                # Test for the end of the gzip stream with an extra byte, which only a finished stream leaves in unused_data.
                self._unpacker.decompress(b"\0")
                if not self._unpacker.unused_data:
                    raise IOError("it ends early")
                return b""
            piece = self._unpacker.decompress(data, size)
            self._left = self._unpacker.unconsumed_tail
            if self._unpacker.unused_data:
                # Another gzip file may be appended.
                self._left = self._unpacker.unused_data
                self._unpacker = zlib.decompressobj(zlib.MAX_WBITS | 16)
            if piece:
                return piece
