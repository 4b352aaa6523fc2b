# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A server's state in Nova, and the stages on its host: guest, agent, tap, binding and tunnels."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.facts import HostFacts
from .....module_utils._host.underlay.links import Link
from ...fleet.agent.transitional_states import PLUG_LIMIT_S, activity_of
from ...inventory.nova_vms import NovaState
from ...model import duration
from ...texts import t
from ...topology.explain import drops
from ...topology.explain.remedies import remedy
from ...topology.model import Topology
from ...topology.vm_state import VmState, uncollected_hosts
from ..endpoints.resolve import ResolvedEndpoint
from .faults import Faults
from .owners import drop_owner
from .stage import Stage, Status

# The statuses in which its tenant has put a server to rest, each with the command that ends it.
_AT_REST = {
    "SHUTOFF": "start",
    "PAUSED": "unpause",
    "SUSPENDED": "resume",
    "SHELVED": "unshelve",
    "SHELVED_OFFLOADED": "unshelve",
    "SOFT_DELETED": "restore",
}

_LIKE_LIBVIRT = ("SHUTOFF", "SUSPENDED", "PAUSED")  # Nova's statuses that say no more than the domain's state


class HostedPort(Struct, frozen=True):
    """A port with the facts of its host.

    facts        None if the host was not asked, or did not answer
    guest_state  None if libvirt shows no guest on this port
    """

    topology: Topology
    vm: ResolvedEndpoint
    faults: Faults
    facts: HostFacts | None
    vm_state: VmState | None

    @property
    def link(self) -> Link | None:
        links = self.facts["links"] if self.facts else None
        return next((link for link in links or () if link["name"] == self.vm["interface"]), None)

    def stages(self) -> list[Stage]:
        """The server's stage in Nova and its stages on the host. If Nova reports a problem that the host does not explain, only Nova's.

        What the host shows wins over Nova, which calls a crashed server SHUTOFF, and may call a running one ERROR.
        """
        if provisional := self.faults.provisional():
            return [provisional]
        in_nova = nova_stage(self.topology, self.vm)
        if in_nova is None:
            return self._on_host()
        if in_nova.status is Status.WORKS:
            return [in_nova, *self._on_host()]
        outcome = self.vm_state.outcome if self.vm_state else "unknown"
        if outcome == "pass" or self.faults.of_port("binding"):
            return [replace(in_nova, status=Status.WARNING), *self._on_host()]
        # Only libvirt's fix knows whether a start through Nova would work.
        is_plainly_stopped = outcome == "info" and self.topology.directory.states[str(self.vm["server"])].status in _LIKE_LIBVIRT
        return self._on_host() if outcome in ("fail", "warn") or is_plainly_stopped else [in_nova]

    def _on_host(self) -> list[Stage]:
        """The stages guest, agent, tap and binding, minus mere consequences: a stopped VM has no tap, a dead agent activates no port."""
        if not self.vm["host_id"]:
            return self._unbound()
        libvirt, agent = self._libvirt(), self._agent()
        is_vm_detached = self.vm_state is not None and self.vm_state.explains_tap
        if is_vm_detached or agent[0].status is Status.BROKEN:
            return [libvirt, *agent, *self._disabled()]
        tap = self._tap()
        if tap and tap[0].status is Status.BROKEN:
            return [libvirt, *agent, *tap, *self._disabled()]
        return [libvirt, *agent, *tap, *self._binding()]

    def tunnels(self) -> list[Stage]:
        problems = self.faults.breaking("tunnels", "tunnels")
        if problems or self.facts is None:
            return problems
        if not self.faults.has_remote_gateway:
            return [Stage("tunnels", Status.SKIPPED, t("stage_text.no_tunnels"))]
        return self.faults.unless_doubted(Stage("tunnels", Status.WORKS, t("stage_text.tunnels")), "tunnels")

    def _libvirt(self) -> Stage:
        state = self.vm_state
        if state is None:
            return self._unseen_vm()
        text = t("stage_text.vm_state", state=state.text)
        if state.outcome == "pass":
            return Stage("guest", Status.WORKS, text)
        if state.outcome == "unknown" and state.owner is None:
            return Stage("guest", Status.UNKNOWN, text, fix=state.remedy)
        status = Status.SUSPECT if state.outcome == "unknown" else Status.BROKEN
        return Stage("guest", status, text, state.owner, state.remedy)

    def _unseen_vm(self) -> Stage:
        if self.facts is None:
            return Stage("guest", Status.UNKNOWN, t("stage_text.no_host", host=self.vm["host"]), fix=t("stage_fix.no_host"))
        about = self.facts["about"]["libvirt"]
        if about["state"] in ("known", "not_applicable"):
            return Stage("guest", Status.SKIPPED, t("stage_text.no_domain"))
        return Stage("guest", Status.UNKNOWN, t("stage_text.libvirt_unread", reason=about["reason"]), fix=t("stage_fix.become"))

    def _agent(self) -> list[Stage]:
        host = self.vm["host"] or self.vm["host_id"]
        causes = self.faults.breaking("agent", "connections")
        if causes:
            return causes
        if self.vm["alive"] is False:
            text = t("stage_text.no_session", host=host)
            return [Stage("agent", Status.BROKEN, text, "operator", t("stage_fix.no_session", host=host))]
        if self.facts is None:
            return [Stage("agent", Status.UNKNOWN, t("stage_text.no_host", host=host), fix=t("stage_fix.no_host"))]
        return self.faults.unless_doubted(Stage("agent", Status.WORKS, t("stage_text.agent", host=host)), "connections")

    def _tap(self) -> list[Stage]:
        problems = self.faults.of_port("tap")
        if problems or self.link is None:
            return problems
        return [Stage("tap", Status.WORKS, t("stage_text.tap", tap=self.vm["interface"]))]

    def _binding(self) -> list[Stage]:
        fix = t("stage_fix.troubleshoot")
        endpoint_problems = [Stage("binding", Status.BROKEN, problem, "operator", fix) for problem in self.vm["troubles"]]
        found = self._disabled() or self.faults.of_port("binding")
        is_explained = any(stage.status is Status.BROKEN for stage in found)
        problems = found if is_explained else [*endpoint_problems, *found]
        return problems or [Stage("binding", Status.WORKS, t("stage_text.binding", host=self.vm["host"]))]

    def _disabled(self) -> list[Stage]:
        if self.vm["admin_up"] is not False:
            return []
        explanation = drops.disabled_port(self.topology, self.vm["port"])
        return [
            Stage(
                "binding",
                Status.BROKEN,
                explanation.text,
                drop_owner(self.topology, self.vm, explanation),
                explanation.fix,
                self.vm["port"],
            )
        ]

    def _unbound(self) -> list[Stage]:
        """The stage "binding" of an unbound port. A shelved server's is rightly unbound, so blaming the operator takes more evidence."""
        faults = [stage for stage in self.faults.of_port("binding") if stage.status is Status.BROKEN]
        if faults:
            return faults
        kind = "server" if self.vm["server"] else "port"
        fix = t(f"stage_fix.unbound_{kind}", command=remedy("`openstack {} show {}`", kind, self.vm["server"] or self.vm["port"]))
        if self.vm["server"] in self.topology.directory.states:  # Nova has it running
            return [Stage("binding", Status.BROKEN, t("stage_text.unbound"), "operator", t("stage_fix.troubleshoot"))]
        if self._looks_shelved():
            return [Stage("binding", Status.SUSPECT, t("stage_text.shelved"), "tenant", fix)]
        return [Stage("binding", Status.BROKEN, t("stage_text.unbound"), fix=fix)]

    def _looks_shelved(self) -> bool:
        """Whether no host has the server, and its port is not one that Neutron has only just made."""
        without_it = self.topology.directory.absent.get(self.vm["server"] or "")
        change = self.topology.last_changes.get(self.vm["port"])
        may_be_new = change is None or (change.writer != "binding" and change.age_s <= PLUG_LIMIT_S)
        return without_it is not None and not uncollected_hosts(self.topology, without_it) and not may_be_new


def nova_stage(topology: Topology, vm: ResolvedEndpoint) -> Stage | None:
    """The stage "server", which is its state in Nova. None if Nova was not asked."""
    state = topology.directory.states.get(vm["server"] or "")
    if state is None:
        return None
    text = t("stage_text.nova", status=state.status, detail=state.task or state.fault)
    if activity_of(state.task) or state.status == "BUILD":
        return _on_its_way(state, text)
    if state.status == "ERROR":
        return Stage("server", Status.BROKEN, text, "operator", t("stage_fix.error", vm=vm["server"]))
    if state.status in _AT_REST:
        command = remedy("`openstack server {} {}`", _AT_REST[state.status], vm["server"])
        return Stage("server", Status.BROKEN, text, "tenant", t("stage_fix.at_rest", command=command))
    return Stage("server", Status.WORKS, text)


def _on_its_way(state: NovaState, text: str) -> Stage:
    """The stage of a server that Nova is building or working on: in flux at first, and stuck after PLUG_LIMIT_S."""
    seconds = state.unchanged_s or 0
    if seconds <= PLUG_LIMIT_S:
        return Stage("server", Status.PROVISIONAL, text, fix=t("confirmation.again"))
    return Stage("server", Status.BROKEN, t("stage_text.stuck", state=text, time=duration(seconds)), "operator", t("stage_fix.stuck"))
