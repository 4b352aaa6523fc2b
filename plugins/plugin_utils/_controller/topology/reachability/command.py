# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command with which an operator traces a question."""

from __future__ import annotations

import re

from ...network.endpoint import ANYWHERE, EXTERNAL, Endpoint, outside
from ...network.packet import CLIENT_PORT
from .question import Question

# Ansible splits the value of -e at spaces and evaluates templates in it, so quoting for the shell would not be enough.
_UNSAFE = re.compile(r"[^\w.:@-]", re.ASCII)


def trace_command(question: Question, snat_port: int | None = None) -> str:
    """One line for a shell, to which the operator adds an inventory or a record. snat_port: the source port that SNAT must pick.

    Tenants share names and private addresses, so each end is written as ADDRESS@PLACE (docs/trace.md).
    """
    source, destination, service = question
    options = {"from": _spelled(source, source.address), "to": _spelled(destination, destination.dialled)}
    is_implied = destination.kind in ("dhcp", "metadata") and service.client_port in (None, CLIENT_PORT)
    if service.protocol is not None and not is_implied:
        options["service"] = str(service._replace(snat_port=snat_port or service.snat_port))
    return "ansible-playbook midonet.diagnostics.trace " + " ".join(f"-e midonet_{name}={value}" for name, value in options.items())


def _spelled(end: Endpoint, address_of_vm: str | None) -> str:
    by_kind = {
        "vm": f"{address_of_vm}@{end.port}" if address_of_vm else str(end.port),
        "outside": EXTERNAL if end == outside() else f"{end.address}@{EXTERNAL}",
        "address": f"{end.address}@{ANYWHERE}",
    }
    return _UNSAFE.sub("_", by_kind.get(end.kind, end.kind))
