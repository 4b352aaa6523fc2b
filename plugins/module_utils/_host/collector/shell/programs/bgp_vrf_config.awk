# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `show running-config` and omit the BGP routers of all VRFs but one.
#   vrf  the VRF to keep

# A line that is not indented starts a block.
/^[^ ]/ { other = /^router bgp / && vrf != ($4 ~ /^(vrf|view)$/ ? $5 : "default") }

!other
