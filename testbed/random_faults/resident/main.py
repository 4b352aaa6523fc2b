"""Answer requests, one at a time, until the channel closes."""

from __future__ import annotations

import json
import sys
from typing import Any

from random_faults.resident.connections import REQUESTS as CONNECTION_REQUESTS
from random_faults.resident.system import REQUESTS as SYSTEM_REQUESTS

HANDLERS = {handler.__name__: handler for handler in [*CONNECTION_REQUESTS, *SYSTEM_REQUESTS]}


def _reply(request: dict[str, Any]) -> dict[str, Any]:
    try:
        return {"id": request["id"], "result": HANDLERS[request["name"]](**request["arguments"])}
    except Exception as error:
        return {"id": request["id"], "error": f"{type(error).__name__}: {error}"}


def main() -> None:
    for line in sys.stdin:
        print(json.dumps(_reply(json.loads(line))), flush=True)
