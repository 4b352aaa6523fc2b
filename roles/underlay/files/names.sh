# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.names: Lookups of the host's own name and of the servers in the agent's configuration and in zoo.cfg.
#
# shellcheck disable=SC2013  # each line is one word

section "$(uname -n)"
getent hosts "$(uname -n)"
pattern='s/[[:space:]][#;].*//; s/^[[:space:]]*(zookeeper_hosts|servers)[[:space:]]*[=:]//p'
for name in $(sed -n -E "$pattern" /etc/midolman/midolman.conf /etc/midonet/midonet.conf 2>/dev/null | tr ',' '\n' |
  sed "s/[[:space:]\"']//g; s/:[0-9]*\$//" | grep -E '^[A-Za-z][A-Za-z0-9._-]*$' | sort -u); do
  section "$name"
  getent hosts "$name"
done

# A name in zoo.cfg is listed only if it resolves, because the file may not be in use.
for name in $(for file in /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/zoo.cfg /opt/zookeeper/conf/zoo.cfg; do
  [ ! -f "$file" ] || zookeeper_setting 'server[.][0-9]+' "$file"
done | sed -n -E 's/^([A-Za-z][A-Za-z0-9._-]*):.*/\1/p' | sort -u); do
  addresses=$(getent hosts "$name") || continue
  section "$name"
  echo "$addresses"
done
