# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate a VM's state in Nova and its attachment to its host: libvirt domain, agent, tap, port binding and tunnels."""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.facts import HostFacts
from .....module_utils._host.underlay.links import Link
from ...diagnosis.check_descriptions import why
from ...fleet.vm.transitional_states import activity_of
from ...inventory.nova_vms import PLUG_LIMIT_S, START_COMMANDS, NovaState
from ...model import duration
from ...texts import sentence
from ...texts.shell import advice
from ...topology.endpoints.resolve import ResolvedEndpoint
from ...topology.explain import drops
from ...topology.model import Topology
from ...topology.vm_condition import uncollected_hosts
from ...topology.vm_state import VmState
from .drop_owners import drop_owner
from .faults import Faults
from .vm_stage import Stage, Status

_STATUSES_SHOWN_BY_LIBVIRT = ("SHUTOFF", "SUSPENDED", "PAUSED")  # Nova statuses that add nothing to the libvirt domain's state
_FIX_FOR_SILENT_HOST = "Make sure that the host is up, in the inventory and reachable by Ansible. Then run locate again."


class HostedPort(Struct, frozen=True):
    """A VM's port together with the facts of the host that it is bound to.

    Attributes:
        facts: None if the host was not contacted or did not respond.
        vm_state: The VM's state in libvirt, or None if libvirt shows no VM on this port.
    """

    topology: Topology
    vm: ResolvedEndpoint
    faults: Faults
    facts: HostFacts | None
    vm_state: VmState | None

    @property
    def link(self) -> Link | None:
        """The port's tap interface, or None if the host's facts do not list it."""
        links = self.facts["links"] if self.facts else None
        return next((link for link in links or () if link["name"] == self.vm["interface"]), None)

    def stages(self) -> list[Stage]:
        """Return the stage for the VM's state in Nova, followed by the stages on its host.

        Evidence from the host overrides Nova, which reports a crashed VM as SHUTOFF and may report a running VM as ERROR. If Nova reports a
        problem that the host does not explain, only the Nova stage is returned. A port in a transitional state also gets a single stage.
        """
        if provisional := self.faults.transitional_stage():
            return [provisional]
        in_nova = nova_stage(self.topology, self.vm)
        if in_nova is None:
            return self._host_stages()
        if in_nova.status is Status.WORKS:
            return [in_nova, *self._host_stages()]
        libvirt_outcome = self.vm_state.outcome if self.vm_state else "unknown"
        is_running = libvirt_outcome == "pass"
        if is_running or self.faults.port_problem_stages("binding"):
            return [replace(in_nova, status=Status.WARNING), *self._host_stages()]
        # For a stopped VM, prefer the libvirt stage: only its fix takes into account whether starting the VM through Nova would work.
        is_plainly_stopped = (
            libvirt_outcome == "info" and self.topology.directory.states[str(self.vm["server"])].status in _STATUSES_SHOWN_BY_LIBVIRT
        )
        if libvirt_outcome in ("fail", "warn") or is_plainly_stopped or (self.vm_state and self.vm_state.may_be_outage):
            return self._host_stages()
        return [in_nova]

    def _host_stages(self) -> list[Stage]:
        """Return the stages for libvirt, the agent, the tap and the port binding.

        Stages that would only fail because of an earlier failure are left out: a stopped VM has no tap, and a dead agent activates no port.
        A disabled port is a separate problem, so it is still reported in those cases.
        """
        if not self.vm["host_id"]:
            return self._unbound_port_stages()
        libvirt, agent = self._libvirt_stage(), self._agent_stages()
        is_vm_detached = self.vm_state is not None and self.vm_state.explains_tap
        if is_vm_detached or agent[0].status is Status.BROKEN:
            return [libvirt, *agent, *self._disabled_port_stages()]
        tap = self._tap_stages()
        if tap and tap[0].status is Status.BROKEN:
            return [libvirt, *agent, *tap, *self._disabled_port_stages()]
        return [libvirt, *agent, *tap, *self._binding_stages()]

    def tunnel_stages(self) -> list[Stage]:
        """Return the "tunnels" stages, which cover the tunnels of the port's host and of its gateways.

        The list is empty if the host has no facts and no root cause is known to break its tunnels.
        """
        problems = self.faults.broken_stages(stage_name="tunnels", function="tunnels") or self.faults.port_problem_stages("tunnels")
        if problems or self.facts is None:
            return problems
        if not self.faults.has_remote_gateway:
            return [Stage("tunnels", Status.SKIPPED, "not tested, because no gateway on another host was queried")]
        text = "no fault was found between its host and the others that were queried"
        return self.faults.doubts_or_working(Stage("tunnels", Status.WORKS, text), function="tunnels")

    def _libvirt_stage(self) -> Stage:
        """Return the "guest" stage, which shows the VM's state in libvirt.

        An inconclusive state counts as SUSPECT if it at least shows who has to act, and as UNKNOWN otherwise.
        """
        state = self.vm_state
        if state is None:
            return self._missing_domain_stage()
        text = f"the VM {state.text}"
        if state.outcome == "pass":
            return Stage("guest", Status.WORKS, text)
        if state.outcome == "unknown" and state.owner is None and not state.may_be_outage:
            return Stage("guest", Status.UNKNOWN, text, fix=state.remedy)
        status = Status.SUSPECT if state.outcome == "unknown" or state.condition == "maybe_hung" else Status.BROKEN
        return Stage("guest", status, text, state.owner, state.remedy)

    def _missing_domain_stage(self) -> Stage:
        """Return the "guest" stage for a port with no known libvirt domain: UNKNOWN if libvirt could not be read, otherwise SKIPPED."""
        if self.facts is None:
            message = sentence(t"{self.vm['host']} was not queried or did not respond", t"its host was not queried or did not respond")
            return Stage(
                "guest",
                Status.UNKNOWN,
                message,
                fix=_FIX_FOR_SILENT_HOST,
            )
        collection = self.facts["about"]["libvirt"]
        if collection["state"] in ("known", "not_applicable"):
            return Stage("guest", Status.SKIPPED, f"libvirt on {self.vm['host']} shows no VM with this port")
        text = f"libvirt's state could not be read: {why(collection['reason'] or '')}"
        return Stage("guest", Status.UNKNOWN, text, fix="Run locate again with --become.")

    def _agent_stages(self) -> list[Stage]:
        """Return at least one "agent" stage, which shows whether the MidoNet agent on the port's host can set up new connections."""
        host = self.vm["host"] or self.vm["host_id"]
        causes = self.faults.broken_stages(stage_name="agent", function="connections")
        if causes:
            return causes
        if self.vm["alive"] is False:
            text = f"the agent on {host} has no session with NSDB"
            return [
                Stage(
                    "agent",
                    Status.BROKEN,
                    text,
                    owner="operator",
                    fix=f"Check whether {host} is up, and whether midolman runs there and can reach ZooKeeper.",
                )
            ]
        if self.facts is None:
            message = sentence(t"{host} was not queried or did not respond", t"its host was not queried or did not respond")
            return [
                Stage(
                    "agent",
                    Status.UNKNOWN,
                    message,
                    fix=_FIX_FOR_SILENT_HOST,
                )
            ]
        message = f"the agent on {host} runs and has a session with NSDB"
        return self.faults.doubts_or_working(Stage("agent", Status.WORKS, message), function="connections")

    def _tap_stages(self) -> list[Stage]:
        """Return a "tap" stage for each diagnosed problem, or else a working stage if the host lists the tap."""
        problems = self.faults.port_problem_stages("tap")
        if problems or self.link is None:
            return problems
        return [Stage("tap", Status.WORKS, f"{self.vm['interface']} is up")]

    def _binding_stages(self) -> list[Stage]:
        """Return the "binding" stages of a port that is bound to a host.

        Problems that were noticed while looking up the port are only added if no broken stage already explains them.
        """
        fix = "Run troubleshoot, which queries all hosts."
        endpoint_problems = [Stage("binding", Status.BROKEN, problem, owner="operator", fix=fix) for problem in self.vm["troubles"]]
        diagnosed = self._disabled_port_stages() or self.faults.port_problem_stages("binding")
        is_explained = any(stage.status is Status.BROKEN for stage in diagnosed)
        problems = diagnosed if is_explained else [*endpoint_problems, *diagnosed]
        return problems or [Stage("binding", Status.WORKS, f"the port is bound to {self.vm['host']}")]

    def _disabled_port_stages(self) -> list[Stage]:
        """Return a broken "binding" stage if the port is administratively down, or an empty list."""
        if self.vm["admin_up"] is not False:
            return []
        explanation = drops.disabled_port(self.topology, self.vm["port"])
        return [
            Stage(
                "binding",
                Status.BROKEN,
                explanation.text,
                owner=drop_owner(self.topology, self.vm, explanation),
                fix=explanation.fix,
                subject=self.vm["port"],
            )
        ]

    def _unbound_port_stages(self) -> list[Stage]:
        """Return the "binding" stages of a port that is not bound to any host.

        That is normal for a shelved VM, so the operator is only blamed if the diagnosis found a fault or Nova has the VM running.
        """
        faults = [stage for stage in self.faults.port_problem_stages("binding") if stage.status is Status.BROKEN]
        if faults:
            return faults
        if server := self.vm["server"]:
            fix = advice(
                t"Run `openstack server show {server}`. If the VM is ACTIVE and has no task, the operator must bind its port. "
                t"If it is shelved, its tenant must unshelve it."
            )
        else:
            fix = advice(t"Run `openstack port show {self.vm['port']}` to see what should use it.")
        nova_state_is_known = bool(self.topology.nova_state(self.vm["port"]).status)
        if nova_state_is_known:  # the VM should be running, since stages() has already dealt with VMs that Nova reports as stopped
            return [
                Stage(
                    "binding",
                    Status.BROKEN,
                    "the port is not bound to any host",
                    owner="operator",
                    fix="Run troubleshoot, which queries all hosts.",
                )
            ]
        if self._looks_shelved():
            text = "the port is not bound and no host has the VM, so it is probably shelved"
            return [Stage("binding", Status.SUSPECT, text, owner="tenant", fix=fix)]
        return [Stage("binding", Status.BROKEN, "the port is not bound to any host", fix=fix)]

    def _looks_shelved(self) -> bool:
        """Return whether the VM is probably shelved: no host has it, and its port is not a new one that is still waiting to be bound."""
        hosts_without_vm = self.topology.directory.absent.get(self.vm["server"] or "")
        change = self.topology.last_changes.get(self.vm["port"])
        # Shelving unbinds the port, so a recent change suggests a new port only if it was not a change of the binding.
        may_be_new = change is None or (change.writer != "binding" and change.age_s <= PLUG_LIMIT_S)
        is_on_no_host = hosts_without_vm is not None and not uncollected_hosts(self.topology, hosts_without_vm)
        return is_on_no_host and not may_be_new


def nova_stage(topology: Topology, vm: ResolvedEndpoint) -> Stage | None:
    """Return the "server" stage, which shows the VM's state in Nova, or None if that state was not fetched."""
    state = topology.directory.states.get(vm["server"] or "")
    if state is None or (state.is_deleted and not topology.is_owned_by_nova(vm["port"])):
        return None
    text = sentence(t"Nova shows the VM as {state.status}: {state.task or state.fault}", t"Nova shows the VM as {state.status}")
    if state.is_deleted:
        return Stage(
            "server",
            Status.BROKEN,
            text,
            owner="operator",
            fix="Its port was left behind. The playbook troubleshoot checks that no host runs the VM, and shows how to remove the port.",
        )
    if activity_of(state.task) or state.status == "BUILD":
        return _transitional_stage(state, text)
    if state.status == "ERROR":
        return Stage(
            "server",
            Status.BROKEN,
            text,
            owner="operator",
            fix=f"Search the logs of nova-conductor and nova-compute for {vm['server']} to see what failed.",
        )
    if state.status in START_COMMANDS:
        command = advice(t"`openstack server {START_COMMANDS[state.status]} {vm['server']}`")
        return Stage("server", Status.BROKEN, text, owner="tenant", fix=f"If it should run: {command}.")
    return Stage("server", Status.WORKS, text)


def _transitional_stage(state: NovaState, text: str) -> Stage:
    """Return the stage of a VM that Nova is building or running a task on.

    The stage is provisional at first. Once the state has not changed for PLUG_LIMIT_S, the VM counts as stuck. `text` describes the state
    for the user.
    """
    seconds = state.unchanged_s or 0
    if seconds <= PLUG_LIMIT_S:
        return Stage("server", Status.PROVISIONAL, text, fix="Leave its port as it is, and check again in a few minutes.")
    return Stage(
        "server",
        Status.BROKEN,
        f"{text}, without progress for {duration(seconds)}",
        owner="operator",
        fix="Search Nova's logs for the VM to see what it is waiting for.",
    )
