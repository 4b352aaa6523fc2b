# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.sockets: Listening sockets and their owners, including those in BGP namespaces.

keep_ss_passive
if command -v ss >/dev/null 2>&1
then ss -tulpn
else netstat -tulpen
fi
[ "$(id -u)" = 0 ] || echo 'only root can see which processes own sockets' >&2
for namespace in $(bgp_namespaces); do
  section "$namespace"
  if command -v ss >/dev/null 2>&1
  then in_service agent ip netns exec "$namespace" ss -tulpn
  else in_service agent ip netns exec "$namespace" netstat -tulpen
  fi
done
