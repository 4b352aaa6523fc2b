# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Secrets: what finds them on the host, and what takes out the rest on the controller.

On the host, where it is known which lines of a file or command hold secrets, a sed program puts the value between two separators
and the shell replaces it (collector.sh, section c_scrub). On the controller everything that is about to be written or shown passes
through a Pseudonymiser. Both put the same pseudonym in the place of the same value, so that one can tell whether two hosts have the
same password: ***REDACTED(len=12,sha8=1a2b3c4d)***, or ***REDACTED(default)*** for the password MidoNet ships, which is worth knowing.
A host makes ***REDACTED***, which says nothing of equality, where it has no key (it does not travel in arguments, which all users
of the host can read) or no program for SHA-256. Neither ever adds or removes a line.

PRIVATE to the collection: may change without notice.
"""

from __future__ import annotations

import contextlib
import re
import signal
import threading
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache

from . import free_text, needed, pseudonyms
from .command import Command, Output

TOO_MUCH = "left out: its secrets could not be removed within the host's deadline"

_HUGE = 200_000  # characters; no log is this long
_PSEUDONYM = re.compile(re.escape(pseudonyms.MARK) + r"\(len=\d+,sha8=\w+\)\*\*\*")

# What the sed programs put around a secret: two control characters that the text itself cannot hold any more when they are done.
OPEN, CLOSE = "\x1e", "\x1f"

# Basic regular expressions only, without \| and without the flag I: the sed of the host may be any.
_NO_SEPARATORS = f"y/{OPEN}{CLOSE}/??/"
_BLANK = "[[:blank:]]"
_SECOND = rf"{OPEN}\2{CLOSE}"
# After a rule that took the rest of a line.
_DONE = "\nt"


def _any_case(word: str) -> str:
    return "".join(f"[{char.upper()}{char}]" if char.isalpha() else char for char in word)


_KEYS = ("passw", "passphrase", "secret", "psk", "private_key", "privatekey", "credential", "connection_string", "community")
# Of a word that also counts things, only the singular, and "pass" only where the key ends in it.
_EXACT_KEYS = ("token", "pass", "tasks_db_connection", "superdigest")


def _assignments() -> str:
    """key = value and key: value on lines of their own, whatever is around the word in the key; the rest of the line goes."""
    start = rf"^\([[:blank:]#;\"']*[A-Za-z0-9_.-]*%s[A-Za-z0-9_.-]*[\"']\{{0,1\}}{_BLANK}*[=:]{_BLANK}*\)\([^[:blank:]].*\)$"
    exact = rf"^\([[:blank:]#;\"']*[A-Za-z0-9_.-]*%s[\"']\{{0,1\}}{_BLANK}*[=:]{_BLANK}*\)\([^[:blank:]].*\)$"
    lines = [f"s/{start % _any_case(key)}/\\1{_SECOND}/{_DONE}" for key in _KEYS]
    lines += [f"s/{exact % _any_case(key)}/\\1{_SECOND}/{_DONE}" for key in _EXACT_KEYS]
    return "\n".join([*lines, _URLS])


# user:password@ in a URL.
_URLS = rf"s#\(://[^/:@[:space:]]*:\)\([^@/[:space:]]*\)@#\1{_SECOND}@#g"

# A hash instead of a password has an 8 before it.
_TO_END = rf"\(8{_BLANK}\{{1,\}}\)\{{0,1\}}\([^[:blank:]].*\)$"

_QUAGGA = "\n".join(
    [
        *(
            rf"s/\({before}{_BLANK}\{{1,\}}\){_TO_END}/\1\2{OPEN}\3{CLOSE}/" + _DONE
            for before in (
                *(rf"^{_BLANK}*password", rf"^{_BLANK}*enable{_BLANK}\{{1,\}}password", rf"{_BLANK}password"),
                *(rf"{_BLANK}md5", "authentication-key", "key-string"),
            )
        ),
        rf"s/\(snmp-server community{_BLANK}\{{1,\}}\)\([^[:space:]]*\)/\1{_SECOND}/",
    ]
)

_ARGUMENTS = "\n".join(
    [
        *(
            rf"s/\({_any_case(key)}[A-Za-z0-9_.-]*=\)\([^[:space:]]*\)/\1{_SECOND}/g"
            for key in ("passw", "passphrase", "secret", "psk", "credential", "superdigest")
        ),
        rf"s/\({_any_case('token')}=\)\([^[:space:]]*\)/\1{_SECOND}/g",
        *(
            rf"s/\(--[A-Za-z0-9-]*{_any_case(key)}[A-Za-z0-9-]*{_BLANK}\{{1,\}}\)\([^-[:space:]][^[:space:]]*\)/\1{_SECOND}/g"
            for key in ("passw", "passphrase", "secret", "token")
        ),
        _URLS,
    ]
)


def _parameters() -> str:
    """From a line with the name of a parameter that is a secret to the end of its element: values, also over several lines."""
    lines = []
    for key in ("passw", "token", "secret", "credential"):
        word = rf"[A-Za-z0-9_.-]*{_any_case(key)}[A-Za-z0-9_.-]*"
        for start in (rf"<param-name>{_BLANK}*{word}", rf"^{_BLANK}*{word}{_BLANK}*$"):
            lines += [
                rf"/{start}/,/<\/context-param>/{{",
                rf"s/\(<param-value>\)\([^<]*[^<[:blank:]][^<]*\)/\1{_SECOND}/{_DONE}",
                rf"s/^\({_BLANK}*\)\([^[:blank:]<][^<]*\)\(<\/param-value>\)/\1{_SECOND}\3/{_DONE}",
                rf"s/^\({_BLANK}*\)\([^[:blank:]<][^<]*\)$/\1{_SECOND}/{_DONE}",
                "}",
            ]
    return "\n".join(lines)


# Name in an item's "scrub" -> the program that sed runs over its standard output.
HOST_RULES: Mapping[str, str] = {
    name: f"{_NO_SEPARATORS}\n{program}"
    for name, program in (
        ("quagga_secrets", _QUAGGA),
        ("ini_secrets", _assignments()),
        ("yaml_secrets", _assignments()),
        ("xml_secrets", _parameters()),
        ("process_arguments", _ARGUMENTS),
    )
}


@contextlib.contextmanager
def _time_limit(seconds: float) -> Iterator[None]:
    """Raise TimeoutError after this much processor time, even within a regular expression. Leaves SIGALRM to a task's own timeout."""

    def expire(*_arguments: object) -> None:
        raise TimeoutError

    if seconds <= 0:
        expire()
    if threading.current_thread() is not threading.main_thread():  # only that one gets signals
        yield
        return
    previous = signal.signal(signal.SIGPROF, expire)
    try:
        signal.setitimer(signal.ITIMER_PROF, seconds, 0.1)  # repeated: a finalizer may swallow the exception
        yield
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)
        signal.signal(signal.SIGPROF, previous)


class Pseudonymiser(pseudonyms.Pseudonymiser):
    """The same for the output of a command."""

    def scrub_all(self, outputs: Iterable[Output], commands: Iterable[Command], deadline_s: float) -> list[Output]:
        """The outputs in their order, scrubbed within deadline_s of processor time; what is not done by then is empty and "not_run".

        The shortest go first, so that one huge text does not cost the others their turn. Logs follow the ordinary outputs, whose
        names they may keep.
        """
        by_id, end = {command.id: command for command in commands}, time.process_time() + deadline_s
        clean = list(outputs)
        others: list[str] = []
        for position, output in sorted(enumerate(clean), key=lambda pair: _HUGE if _is_log(pair[1]) else len(pair[1].stdout)):
            try:
                with _time_limit(end - time.process_time()):
                    clean[position] = self.scrub(output, by_id[output.item], others)
                    # Also the secrets that the host found in settings that are not kept.
                    others += [*_PSEUDONYM.findall(output.stdout), "" if _is_log(output) else clean[position].stdout]
            except TimeoutError:
                clean[position] = Output(output.item, output.round, "not_run", reason=TOO_MUCH)
        return clean

    def scrub(self, output: Output, command: Command, others: Sequence[str] = ()) -> Output:
        """The output with what facts need of it, and without secrets. `others` are the host's outputs that are already clean."""
        stdout = output.stdout
        if command.settings is not None:
            stdout = needed.settings(stdout, command.settings)
        if command.arguments is not None:
            stdout = needed.arguments(stdout, command.arguments)
        stdout = self.scrub_text(stdout, prose=bool(command.scrub) or command.id.endswith("log"))
        stdout = self._log(stdout, "\n".join(others)) if _is_log(output) else free_text.remarks(stdout)
        stderr = free_text.errors(self.scrub_text(output.stderr, prose=True))
        return replace(output, stdout=stdout, stderr=stderr, reason=self.scrub_text(output.reason, prose=True))

    def _log(self, text: str, others: str) -> str:
        secrets = set(_PSEUDONYM.findall(others + text))

        @lru_cache(maxsize=None)
        def is_name(word: str) -> bool:
            return word in others and self.pseudonym(word) not in secrets

        return free_text.log(text, is_name, lambda word: self.pseudonym(word) in secrets)


def _is_log(output: Output) -> bool:
    return output.item.endswith((".log", ".watchdog_log"))
