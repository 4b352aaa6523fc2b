# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The path on which the tests of trace take place. VM a sends requests, and VM b replies.

a 10.0.0.1 -- tap -- [c1] 172.16.0.1 ==== tunnel ==== 172.16.0.2 [c2] -- tap -- b 10.0.0.2        gateway c3: 172.16.0.3
"""

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service

IP_A, IP_B = "10.0.0.1", "10.0.0.2"
FLOATING_IP = "203.0.113.9"
FOREIGN_IP = "198.51.100.7"  # of neither VM, and outside the cloud

MAC_A, MAC_B = "fa:16:3e:00:00:01", "fa:16:3e:00:00:02"
MAC_ROUTER = "ac:ca:ba:00:00:01"
FOREIGN_MAC = "fa:16:3e:99:99:99"  # of no port

# The hosts' tunnel addresses.
IP_C1, IP_C2, IP_C3 = "172.16.0.1", "172.16.0.2", "172.16.0.3"

# Ports of the datapath. OTHER_TAP belongs to a third VM.
TUNNEL_PORT, TAP_A, TAP_B, OTHER_TAP = 3, 7, 8, 9

HTTP = Service(TCP, 80)
