# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open a flow dump as a stream, either by running mm-dpctl with a deadline or from a file.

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
# mm-dpctl since 5.4.6 can leave its flows unsorted, so that it need not hold them all in memory.
NO_SORT = "--no-sort"

_DATAPATH = re.compile(r"[A-Za-z0-9_.][A-Za-z0-9_.@-]{0,63}\Z")
_FLOWS = re.compile(br"^\s*Flows\s*:?\s*([0-9]{1,12})\s*$", re.IGNORECASE | re.MULTILINE)
_ANSI = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
_GZIP_MAGIC = b"\x1f\x8b"
_MAX_ERROR_BYTES = 4096
_MAX_SHOW_BYTES = 1 << 20


class SourceError(Exception):
    """Raised with a one-line reason when no flow dump can be obtained."""


def commands(datapath, timeout, no_sort=False):
    """Return the mm-dpctl command lines to try, as a [show, dump] pair of argument lists for each syntax, the newest first.

    Args:
        datapath: The datapath's name.
        timeout: mm-dpctl's own timeout, in seconds.
        no_sort: Add --no-sort to the dump command of the newer syntax.

    Raises:
        SourceError: The datapath's name is invalid.
    """
    if not _DATAPATH.match(datapath):
        raise SourceError("not the name of a datapath: " + repr(datapath[:64]))
    values = {"datapath": datapath, "timeout": str(max(1, int(timeout)))}
    pairs = []
    for show, dump in COMMANDS:
        show_argv = [word.format(**values) for word in show]
        dump_argv = [word.format(**values) for word in dump]
        if no_sort and "--dump" in dump:
            dump_argv.append(NO_SORT)
        pairs.append([show_argv, dump_argv])
    return pairs


def module_is_loaded(name):
    """Return whether a kernel module is loaded or built in; always True on a kernel without module support.

    Keep this consistent with is_loaded in kernel_modules.sh.
    """
    if not os.path.exists("/proc/modules") or os.path.isdir("/sys/module/" + name):
        return True
    try:
        with open("/lib/modules/%s/modules.builtin" % os.uname()[2]) as built_in:
            return "/%s.ko" % name in built_in.read()
    except (IOError, OSError):
        return False


class Command:
    """A running command whose output can be read like a file until a deadline.

    Attributes:
        stop_reason: A message if the deadline has stopped the command, otherwise "".
        code: The exit code after close(); None before that, or if the command timed out.
    """

    def __init__(self, argv, seconds):
        """Start the command with a deadline of `seconds` from now, or raise SourceError if it cannot be started."""
        self.argv = argv
        self.seconds = seconds
        self.deadline = _now() + seconds
        self.stop_reason = ""
        self.code = None
        self._stderr_file = tempfile.TemporaryFile()
        with open(os.devnull, "rb") as devnull:
            try:
                # The dump is read while the tool runs, with a deadline; run_command would keep all of it in memory.
                # pylint: disable-next=ansible-bad-function
                self._process = subprocess.Popen(
                    argv,
                    stdin=devnull,
                    stdout=subprocess.PIPE,
                    stderr=self._stderr_file,
                    env=dict(os.environ, LC_ALL="C"),
                    preexec_fn=os.setsid,  # a group of its own, which can be killed as a whole; start_new_session is not in 2.7
                )
            except OSError as error:
                self._stderr_file.close()
                raise SourceError("cannot run %s: %s" % (argv[0], error.strerror))
        self._stdout_fd = self._process.stdout.fileno()

    def read(self, size):
        """Read `size` bytes of standard output, or fewer if the output ends or the deadline passes.

        A timeout sets `stop_reason`, after which every read returns b"".
        """
        pieces = []
        remaining = size
        while remaining and not self.stop_reason:
            try:
                seconds_left = self.deadline - _now()
                ready = seconds_left > 0 and select.select([self._stdout_fd], [], [], seconds_left)[0]
                if not ready:
                    self.stop_reason = "stopped after %g s" % self.seconds
                    break
                piece = os.read(self._stdout_fd, remaining)
            except (OSError, select.error) as error:
                if error.args[0] == errno.EINTR:
                    continue
                raise
            if not piece:
                break
            pieces.append(piece)
            remaining -= len(piece)
        return b"".join(pieces)

    def close(self):
        """Wait for the command until the deadline, kill its process group, and return its exit code, or None if it timed out."""
        while not self.stop_reason and self._process.poll() is None and _now() < self.deadline:
            time.sleep(0.01)
        if self._process.poll() is None and not self.stop_reason:
            self.stop_reason = "stopped after %g s" % self.seconds
        # Also kill anything it left running in its process group.
        try:
            os.killpg(self._process.pid, signal.SIGKILL)
        except OSError:
            pass
        code = self._process.wait()
        self.code = None if self.stop_reason else code
        self._process.stdout.close()
        return self.code

    def last_error_line(self):
        """Return the last message on the command's standard error, or "" if there is none."""
        self._stderr_file.seek(0, os.SEEK_END)
        self._stderr_file.seek(max(0, self._stderr_file.tell() - _MAX_ERROR_BYTES))
        return last_line(self._stderr_file.read())


def _now():
    """Return the time in seconds for measuring deadlines.

    Python 2.7 has no monotonic clock, so a clock step moves the deadline there.
    """
    return getattr(time, "monotonic", time.time)()


def last_line(data):
    """Return the last line in these bytes that is neither blank nor a Java stack frame, or "" if there is none.

    The line is stripped of ANSI codes and cut to 300 characters.
    """
    lines = [line.strip() for line in _ANSI.sub("", data.decode("utf-8", "replace")).splitlines()]
    lines = [line for line in lines if line and not line.startswith("at ")]
    return lines[-1][:300] if lines else ""


def run_short_command(argv, seconds):
    """Run a command with short output, such as mm-dpctl's listing of a datapath, for at most `seconds`.

    Returns:
        (exit code or None after a timeout, standard output as bytes, the best message to report if the command failed).

    Raises:
        SourceError: The command cannot be started.
    """
    command = Command(argv, seconds)
    try:
        output = command.read(_MAX_SHOW_BYTES)
    finally:
        code = command.close()
    failure_message = command.stop_reason or command.last_error_line() or last_line(output) or "exit code %s" % code
    return code, output, failure_message


def number_of_flows(output):
    """Return the flow count in mm-dpctl's listing of a datapath (bytes), or None if it has no "Flows" line."""
    match = _FLOWS.search(output)
    return int(match.group(1)) if match else None


class File:
    """A saved flow dump, plain or compressed with gzip, that is read as a stream.

    Attributes:
        stop_reason: Why the file could not be read to its end, or "".
    """

    def __init__(self, path):
        """Open the file and detect gzip by its first bytes, or raise SourceError if the file is missing or unreadable."""
        self.stop_reason = ""
        try:
            if not os.path.isfile(path):
                raise SourceError("no such file: " + path)
            self._file = open(path, "rb")
            is_gzip = self._file.read(2) == _GZIP_MAGIC
            self._file.seek(0)
        except (IOError, OSError) as error:
            raise SourceError("cannot read %s: %s" % (path, error.strerror or error))
        self._gzip_reader = _GzipReader(self._file) if is_gzip else None

    def read(self, size):
        """Read at most `size` bytes, decompressed if necessary.

        An error sets `stop_reason` and ends the stream instead of raising, so that the data before the damage can still be used.
        """
        if self.stop_reason:
            return b""
        try:
            return (self._gzip_reader or self._file).read(size)
        except (IOError, OSError, zlib.error) as error:
            self.stop_reason = "cannot read the rest of the file: %s" % error
            return b""

    def close(self):
        """Close the file."""
        self._file.close()


class _GzipReader:
    """A streaming reader for gzip files, used because gzip.open() would lose the last block of a truncated file."""

    def __init__(self, compressed_file):
        self._file = compressed_file
        self._decompressor = zlib.decompressobj(zlib.MAX_WBITS | 16)
        self._pending_input = b""

    def read(self, size):
        """Return up to `size` decompressed bytes, or b"" at the end of the file.

        Raises:
            IOError: The file is truncated.
            zlib.error: The data is corrupt.
        """
        while True:
            data = self._pending_input or self._file.read(1 << 16)
            if not data:
                # Test for the end of the gzip stream with an extra byte, which only a finished stream leaves in unused_data.
                self._decompressor.decompress(b"\0")
                if not self._decompressor.unused_data:
                    raise IOError("it ends early")
                return b""
            piece = self._decompressor.decompress(data, size)
            self._pending_input = self._decompressor.unconsumed_tail
            if self._decompressor.unused_data:
                # Another gzip file may be appended.
                self._pending_input = self._decompressor.unused_data
                self._decompressor = zlib.decompressobj(zlib.MAX_WBITS | 16)
            if piece:
                return piece
