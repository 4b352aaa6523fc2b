# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remove secrets from command output, first on the host and then on the controller.

On the host, sed marks the values of well-known secrets and the shell replaces them (c_scrub in collector.sh). The controller then reduces
each output to an allowlist and searches the rest for secrets. Both sides give a value the same pseudonym, so hosts can be compared:
***REDACTED(len=12,sha8=1a2b3c4d)***, or ***REDACTED(default)*** for MidoNet's default password. A host prints a plain ***REDACTED*** if it
has no SHA-256 tool or no key; the key is never sent as an argument, which other users could read. The line count never changes.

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

from . import api_text, free_text, needed, pseudonyms
from .command import Command, Output

TOO_MUCH = "left out: its secrets could not be removed within the host's deadline"

_HUGE = 200_000  # characters; no log is this long
_PSEUDONYM = re.compile(re.escape(pseudonyms.MARK) + r"\(len=\d+,sha8=\w+\)\*\*\*")
_NAME = re.compile(r"\w[\w.-]*")
_HTTP = re.compile(r"api\.http|topology\.(?!routers).*")
_CLI = ("overlay.hosts", "overlay.tunnel_zones", "overlay.bindings", "topology.routers")
# Outputs with free text of their own kind. All others may have comments.
_FILTERS = {
    "bgp.config": free_text.routing,
    "bgp.files": free_text.routing,
    "bgp.namespaces": needed.programs,
    "bgp.sessions": free_text.sessions,
    "underlay.filesystems": needed.without_logins,
    "underlay.firewall": free_text.firewall,
    "underlay.security": free_text.denials,
}

# sed wraps each secret in these control characters, after removing any that were in the text.
OPEN, CLOSE = "\x1e", "\x1f"

# Basic regular expressions only, without \| and without the flag I: the host may have any sed.
_NO_SEPARATORS = f"y/{OPEN}{CLOSE}/??/"
_BLANK = "[[:blank:]]"
_SECOND = rf"{OPEN}\2{CLOSE}"
# Skips the remaining rules once a line has matched.
_DONE = "\nt"


def _any_case(word: str) -> str:
    return "".join(f"[{char.upper()}{char}]" if char.isalpha() else char for char in word)


_KEYS = ("passw", "passphrase", "secret", "psk", "private_key", "privatekey", "credential", "connection_string", "community")
# The key must end in these: "num_tokens" and "passive" are not secrets.
_EXACT_KEYS = ("token", "pass", "tasks_db_connection", "superdigest")


def _assignments() -> str:
    """Rules for "key = value" and "key: value" lines. The secret is the rest of the line."""
    start = rf"^\([[:blank:]#;\"']*[A-Za-z0-9_.-]*%s[A-Za-z0-9_.-]*[\"']\{{0,1\}}{_BLANK}*[=:]{_BLANK}*\)\([^[:blank:]].*\)$"
    exact = rf"^\([[:blank:]#;\"']*[A-Za-z0-9_.-]*%s[\"']\{{0,1\}}{_BLANK}*[=:]{_BLANK}*\)\([^[:blank:]].*\)$"
    lines = [f"s/{start % _any_case(key)}/\\1{_SECOND}/{_DONE}" for key in _KEYS]
    lines += [f"s/{exact % _any_case(key)}/\\1{_SECOND}/{_DONE}" for key in _EXACT_KEYS]
    return "\n".join([*lines, _URLS])


# user:password@ in a URL.
_URLS = rf"s#\(://[^/:@[:space:]]*:\)\([^@/[:space:]]*\)@#\1{_SECOND}@#g"

# Quagga prefixes a hashed password with "8".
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
    """Rules for secret parameters in web.xml, whose values may span several lines."""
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


# The sed program for each name in a command's "scrub" list.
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
    if threading.current_thread() is not threading.main_thread():  # only the main thread gets signals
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
    """Removes secrets from command outputs."""

    def scrub_all(self, outputs: Iterable[Output], commands: Iterable[Command], deadline_s: float) -> list[Output]:
        """Scrub the outputs within deadline_s of CPU time, keeping their order. Unfinished ones become empty and "not_run".

        The shortest go first, so that one huge output cannot starve the others. Logs and errors follow the ordinary outputs, whose
        names they may keep.
        """
        by_id, end = {command.id: command for command in commands}, time.process_time() + deadline_s
        clean = list(outputs)
        others: list[str] = []
        for position, output in sorted(enumerate(clean), key=lambda pair: _turn(pair[1])):
            try:
                with _time_limit(end - time.process_time()):
                    clean[position] = self.scrub(output, by_id[output.item], others)
                    # Include secrets that the host found in settings that are now masked.
                    others += [*_PSEUDONYM.findall(output.stdout), "" if _is_log(output) else clean[position].stdout[:_HUGE]]
            except TimeoutError:
                clean[position] = Output(output.item, output.round, "not_run", reason=TOO_MUCH)
        return clean

    def scrub(self, output: Output, command: Command, others: Sequence[str] = ()) -> Output:
        """Scrub one output. `others` are the host's outputs that are already clean."""
        stderr, reason = (self.scrub_text(text, prose=True) for text in (output.stderr, output.reason))
        context = self._context(others, stderr)
        return replace(
            output,
            stdout=self._stdout(output, command, others),
            stderr=free_text.log(stderr, context),
            reason=free_text.log(reason, context) if output.state == "failed" else reason,  # a failure quotes standard error
        )

    def _stdout(self, output: Output, command: Command, others: Sequence[str]) -> str:
        text = output.stdout
        if _HTTP.fullmatch(command.id):
            return api_text.responses(text, self)
        if command.settings is not None:
            text = needed.settings(text, command.settings)
        if command.arguments is not None:
            text = needed.arguments(text, command.arguments)
        text = self.scrub_text(text, prose=bool(command.scrub) or _is_log(output))
        if _is_log(output):
            return (free_text.kernel if command.id == "underlay.kernel_log" else free_text.log)(text, self._context(others, text))
        if command.id in _CLI:
            return api_text.listing(text, self._context(others, text))
        if command.java and command.settings is None and command.id != "overlay.path":  # that one keeps only flows
            return free_text.tool(text, self._context(others, text))
        return _FILTERS.get(command.id, free_text.remarks)(text)

    def _context(self, others: Sequence[str], text: str) -> free_text.Context:
        @lru_cache(maxsize=None)
        def secrets() -> set[str]:
            return {found for one in (*others, text) for found in _PSEUDONYM.findall(one)}

        @lru_cache(maxsize=None)
        def names() -> set[str]:
            return {part for name in set(_NAME.findall("\n".join(others))) for part in (name, *name.split("."))}

        def is_secret(word: str) -> bool:
            return self.pseudonym(word) in secrets()

        return free_text.Context(lambda word: word in names() and not is_secret(word), is_secret)


def _is_log(output: Output) -> bool:
    return output.item.endswith((".log", "_log"))


def _turn(output: Output) -> int:
    return _HUGE if _is_log(output) else max(len(output.stdout), _HUGE - 1 if output.stderr else 0)
