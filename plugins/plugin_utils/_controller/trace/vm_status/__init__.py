# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a server works, and whose move it is if not (docs/tasks/vm-unreachable.md).

stage       one thing that a server needs, and its state
faults      the diagnosis as far as it concerns one port
attachment  its state in Nova, and the stages on its host: guest, agent, tap, binding, tunnels
liveness    whether the guest has its address; replies: whether it answers requests
network     the stages in the virtual topology; owners: whose matter a drop there is
verdict     all stages, and the one that decides
"""
