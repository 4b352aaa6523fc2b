---
minor_changes:
  - The new check ``bgp.uplink.admission`` names the operator's rule or route if no connection through an uplink gets a reply, and the
    simulation drops their packets there. A blocklist beside working connections is no finding.
  - The new check ``overlay.datapath.plugging`` names the agent if it has plugged none of its host's taps. The single taps are its symptoms.
  - The facts have ``agent.requested_stops_last_hour``, ``firewall.counted_at_s`` and the pings' ``started_s``. ``firewall.new_drops`` also lists
    the policies of chains.
bugfixes:
  - Restarts of an agent on request are a warning, and no longer a restart loop that breaks its host's functions.
  - An OutOfMemoryError that a running agent logged over five minutes ago is a warning, and a cause only beside a failure that it explains.
  - An arptables rule whose address nft does not show is a warning, and a cause only if its host loses packets.
  - A firewall's limit on pings is no longer a lossy tunnel in the first run after a reboot. A limit on the tunnels' packets is named in
    that run too.
  - A difference from Neutron breaks the functions whose connections it stops. A lost default route breaks external connectivity.
  - Small losses in the agent's queue, in a queueing discipline, in a tap's filter, in the reverse path filter and in reassembly are reported
    or sampled again if they are a large share of the traffic. A burst in the agent's queue is over once its counter has stopped growing.
  - The playbook ``locate`` simulates the outside with eight addresses, so that a rule for one range no longer decides for all of it.
  - The playbook ``trace`` names the cause of a broken tunnel on its path, even if it has followed no packet that far.
  - The title of a cause no longer holds the counters of a firewall rule, a tc filter or a queueing discipline.
  - The proof of an nftables rule on an interface runs ``nft`` instead of ``tc``.
breaking_changes:
  - A run can end with 2 because of ``bgp.uplink.admission``, or of a small loss in ``underlay.packets.discarded``. If an uplink is closed on
    purpose, add a waiver for that check.
  - If no tap of a host is plugged, the cause is ``overlay.datapath.plugging``. Add that ID to waivers and alerts that name
    ``overlay.datapath.bound_ports`` for this case.
  - The fact ``agent.restarts_last_hour`` leaves out stops on request. Add ``agent.requested_stops_last_hour`` to get the former number.
  - The field ``rule`` of ``fleet.firewall_ports`` has no counters. Read ``listed_rule`` for the former text.
