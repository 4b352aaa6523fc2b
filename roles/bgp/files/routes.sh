# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# bgp.routes: The BGP table. For a long table, only the start (with the default route), locally originated networks and the total.

for router in $(bgp_routers); do
  section "$router"
  bgp_shell "$router" 'show ip bgp' |
    awk "$(include shorten_table.awk)"
done
