# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# bgp.paths: The paths to one network, from a BGP table of any size.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

for router in $(bgp_routers); do
  section "$router"
  bgp_shell "$router" 'show ip bgp' |
    awk -v address="${bgp_prefix% *}" -v length_of="${bgp_prefix#* }" "$(include paths.awk)"
done
