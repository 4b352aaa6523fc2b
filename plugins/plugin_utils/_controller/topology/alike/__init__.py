# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the topology treats alike, so that one simulated connection stands for many. PRIVATE to the collection: may change without notice.

realms    the parts of the cloud between which routers translate addresses
mentions  what rules, routes and groups say about an address
vms       groups of VMs
outside   parts of the outside
sweep     sets of services
"""

from __future__ import annotations

from .outside import ANYWHERE, Outside
from .sweep import Part, Sweeper
from .vms import Group, Member, Population

__all__ = ["ANYWHERE", "Group", "Member", "Outside", "Part", "Population", "Sweeper"]
