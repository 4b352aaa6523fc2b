# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""REST API responses in the output of the commands below.

### login
HTTP/1.1 200 OK
### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes
HTTP/1.1 200 OK
Content-Type: application/vnd.org.midonet.collection.Route-v1+json

[{"id": "de9b…", …}]
"""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, List, NamedTuple, Optional

from ..parsers import http_response
from ..parsers._parsed import TOOL_ERROR, Parsed
from ..parsers._sections import Section, placed, spans, without_codes
from ._context import Evidence, Missing, first_line

LISTS = "topology.rest"
DETAILS = "topology.rest_details"
_ITEMS = (LISTS, "topology.host_bindings", "topology.subnets", "topology.machines", DETAILS)
# Details are requested for at most this many objects of each kind.
_AT_MOST = 100
_LONGEST_HEAD = 65536
_OK = 200
_UNAUTHORIZED = 401
_SERVER_ERROR = 500
# The API's login errors, by culprit. The first match wins.
_REFUSALS = (
    ("identity_service", ("Connection to Keystone failed", "Could not connect to Keystone")),
    # Keystone returns 404 for an unknown token; the wording varies by release.
    ("token", ("code=404", "Authentication error", "Token not found", "token has expired")),
    ("credentials", ("Invalid Keystone credentials", "login creds not found", "Authorization header is not valid")),
)
# Statuses for a list that this release does not have. A rejected media type (406) is a gap.
_NO_SUCH = (404, 405)


class _Answer(NamedTuple):
    item: str
    status: Optional[int]
    path: str
    line: int
    text: str  # of the whole item; the body, which can have tens of megabytes, is only copied while it is parsed
    span: slice

    @property
    def body(self) -> Section:
        return Section(self.path, self.line, self.text[self.span])


class Answers:
    """API responses by path. A failed login is a gap, but a command that was not run is not."""

    def __init__(self, evidence: Evidence) -> None:
        self._evidence = evidence
        self._answers: Dict[str, _Answer] = {}
        for item in _ITEMS:
            self._read(item)

    def _read(self, item: str) -> None:
        output = self._evidence.output(item)
        if output is None:
            self._evidence.items.remove(item)
            return
        try:
            # The exit code only reflects the last command.
            text = self._evidence.text(item, accept=None)
        except Missing as missing:
            self._evidence.note_missing(str(missing))
            return
        complaint = first_line(output.stderr)
        if complaint:
            self._evidence.note_missing(f"{item}: {complaint}")
        text = without_codes(text)
        for path, first, start, end in spans(text, is_name=lambda name: name.startswith("/") or name == "login"):
            if path:
                head = text[start : min(end, start + _LONGEST_HEAD)]
                status, body, line = http_response.split(head)
                self._answers.setdefault(
                    path, _Answer(item, status, path, first + line - 1, text, slice(start + len(head) - len(body), end))
                )
        login = self._answers.get("login")
        if login is not None and login.status != _OK:
            self._evidence.note_missing(f"{item}: API login failed ({login.status or 'no answer'})")

    def login(self) -> Optional[Dict[str, Any]]:
        """Whether the login succeeded, and if not, which side failed. None if it was not attempted."""
        answer = self._answers.get("login")
        if answer is None:
            return None
        # The login only counts if its token works.
        later = self._answers.get("/hosts")
        let_in = answer.status == _OK
        if let_in and later is not None and later.status == _UNAUTHORIZED:
            answer = later
        blamed = next((who for who, words in _REFUSALS if any(one in answer.body.text for one in words)), "other")
        if let_in and blamed == "credentials":
            # The client's credentials worked. The API then uses its own account to validate the token.
            blamed = "own_credentials"
        elif let_in and answer.status == _UNAUTHORIZED and '"message":"' not in answer.body.text:
            # 5.x returns no message to users without the admin role.
            blamed = "role"
        if answer.status is None and self._timed_out(answer.item):
            return {"http_status": None, "accepted": False, "blamed": "silence"}
        return {
            "http_status": answer.status,
            "accepted": None if answer.status is None else answer.status == _OK,
            "blamed": blamed if answer.status != _OK else None,
        }

    def _timed_out(self, item: str) -> bool:
        """Whether the API accepted the request but never answered. curl reports that; the bash fallback prints nothing."""
        output = self._evidence.output(item)
        if output is None:
            return False
        complaint = (output.stderr or "").strip()
        # The response may be in the truncated part.
        return "(28) Operation timed out" in complaint if complaint else not self._evidence.ended_early(item)

    def reads_database(self) -> Optional[bool]:
        """Whether the API can list objects from its database after a login. None if it was not queried."""
        login, hosts = self._answers.get("login"), self._answers.get("/hosts")
        if login is None or hosts is None or login.status != _OK:
            return None
        return False if hosts.status is None or hosts.status >= _SERVER_ERROR else True if hosts.status == _OK else None

    def answered(self, pattern: str) -> List[str]:
        """The pattern's first group in each path that was answered successfully."""
        return [match[1] for path, answer in self._answers.items() if answer.status == _OK and (match := re.fullmatch(pattern, path))]

    def rows(self, pattern: str, parse: Callable[[str], Parsed[List[Any]]]) -> Optional[List[Dict[str, Any]]]:
        """The rows of all responses whose path matches, or None if there are no such responses.

        Named groups become fields of each row, because an object's parent often appears only in the path.
        """
        found: Optional[List[Dict[str, Any]]] = None
        asked = 0
        for path, answer in self._answers.items():
            match = re.fullmatch(pattern, path)
            if match is None:
                continue
            asked += answer.item == DETAILS
            rows = self._take(answer, parse)
            if rows is not None:
                owner = {name: value for name, value in match.groupdict().items() if value}
                found = found or []
                found += [{**row, **owner} for row in rows] if owner else rows
        if asked >= _AT_MOST:
            kind = re.findall(r"[a-z_]+", pattern)[0]
            self._evidence.note_missing(f"{DETAILS} is limited to {_AT_MOST} {kind}")
        return found

    def one(self, path: str, parse: Callable[[str], Parsed[Any]]) -> Optional[Any]:
        """The data of one response, or None if it is missing."""
        answer = self._answers.get(path)
        return None if answer is None else self._take(answer, parse)

    def _take(self, answer: _Answer, parse: Callable[[str], Parsed[Any]]) -> Optional[Any]:
        if answer.status in _NO_SUCH:
            return None
        body = answer.body
        parsed = parse(body.text)
        if answer.status == _OK:
            return self._evidence.try_take(answer.item, placed(parsed, body), empty_is_known=False)
        said = parsed.error if parsed.state == TOOL_ERROR else None
        self._evidence.note_missing(
            f"{answer.item}: {answer.path}: " + (said or (f"status {answer.status}" if answer.status else "no answer"))
        )
        return None
