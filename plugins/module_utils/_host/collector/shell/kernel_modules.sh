# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Keep tools from loading kernel modules.
#
# shellcheck disable=SC2329  # commands call these functions

#:: is_loaded
# is_loaded MODULE: test whether the module is loaded or built in, or the kernel has no modules at all. Many tools make the kernel load a
# module even to list nothing, so run such a tool only if this holds.
is_loaded() {
  [ ! -e /proc/modules ] || [ -d "/sys/module/$1" ] || grep -qs "/$1[.]ko" "/lib/modules/$(uname -r)/modules.builtin"
}

#:: keep_ss_passive
# keep_ss_passive: make ss read /proc if its netlink queries would load modules. It then shows an IPv6-only wildcard address as "*".
keep_ss_passive() {
  if is_loaded tcp_diag && is_loaded udp_diag; then return; fi
  PROC_ROOT=/proc
  export PROC_ROOT
}

#:: keep_ping_passive
# keep_ping_passive: stop ping from loading the IPv6 module. Releases without -4 only open IPv4 sockets.
keep_ping_passive() {
  if is_loaded ipv6 || ! ping -4 -V >/dev/null 2>&1; then return; fi
  ping() { command ping -4 "$@"; }
}
