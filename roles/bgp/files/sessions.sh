# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# bgp.sessions: Every BGP session in detail, with its timers, queues and last reset.

for router in $(bgp_routers); do
  section "$router"
  # A peer's shutdown message is only in FRR's JSON.
  bgp_shell "$router" 'show ip bgp neighbors' |
    awk "$(include detect_shutdown.awk)" ||
    bgp_shell "$router" 'show ip bgp neighbors json' | awk "$(include shutdown_messages.awk)"
done
