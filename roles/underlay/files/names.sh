# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.names: Lookups of the host's own name and of the servers in the agent's configuration and in zoo.cfg.
#
# shellcheck disable=SC2013  # each line is one word

section "$(uname -n)"
getent hosts "$(uname -n)"
pattern='s/^[[:space:]]*(zookeeper_hosts|servers)[[:space:]]*[=:][[:space:]]*"?([^"]*)"?.*/\2/p'
for name in $(sed -n -E "$pattern" /etc/midolman/midolman.conf /etc/midonet/midonet.conf 2>/dev/null | tr ',' '\n' |
  sed 's/:[0-9]*$//; s/[[:space:]]//g' | grep -E '^[A-Za-z][A-Za-z0-9._-]*$' | sort -u); do
  section "$name"
  getent hosts "$name"
done

# A name in zoo.cfg is listed only if it resolves, because the file may not be in use.
pattern='s/^[[:space:]]*server[.][0-9]+[[:space:]]*=[[:space:]]*([A-Za-z][A-Za-z0-9._-]*):.*/\1/p'
for name in $(sed -n -E "$pattern" /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/zoo.cfg /opt/zookeeper/conf/zoo.cfg 2>/dev/null | sort -u); do
  addresses=$(getent hosts "$name") || continue
  section "$name"
  echo "$addresses"
done
