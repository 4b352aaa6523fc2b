# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Find the addresses and ports of the local servers.
#
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

#:: listening
# listening PORT…: print "ADDRESS PORT" for the first listening TCP port, preferring 127.0.0.1, or 127.0.0.1 and the first port if none is
# listening. The kernel's table needs no root, and is hexadecimal in host byte order.
listening() {
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v ports="$*" "$(include programs/listening.awk)"
}

#:: zookeeper_config
# zookeeper_config: the file that the running server was started with, else the first of the usual ones.
zookeeper_config() {
  find_service zookeeper
  c_text=$(grep -sl '[Q]uorumPeerMain' /proc/${service_pid:-[0-9]*}/cmdline)
  for c_file in $c_text; do
    c_text=$service_root$(tr '\000' '\n' <"$c_file" | sed -n '/QuorumPeerMain$/{n;p;}')
    [ -f "$c_text" ] && [ -r "$c_text" ] || continue
    printf '%s\n' "$c_text"
    return 0
  done
  first_file "$service_root/etc/zookeeper/conf/zoo.cfg" "$service_root/etc/zookeeper/zoo.cfg" "$service_root/opt/zookeeper/conf/zoo.cfg"
}

#:: zookeeper_setting
# zookeeper_setting PATTERN FILE: the values of the settings with such a name in a zoo.cfg, one to a line.
zookeeper_setting() {
  awk -v wanted="$1" -v file="$2" -v root="$service_root" "$(include programs/zoo_cfg.awk)"
}

#:: zookeeper_port
# zookeeper_port [FILE]: the configured plain client port, or 2181.
zookeeper_port() {
  for c_file in "$@" /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/zoo.cfg /opt/zookeeper/conf/zoo.cfg; do
    [ -f "$c_file" ] && [ -r "$c_file" ] || continue
    zookeeper_setting clientPort "$c_file" | grep -x '[0-9][0-9]*' && return
    break
  done
  echo 2181
}

#:: zookeeper_at
# zookeeper_at: the server's client address and port.
zookeeper_at() {
  find_service zookeeper
  listening "$(zookeeper_port "$(zookeeper_config)")"
}

#:: cassandra_at
# cassandra_at: the server's client address and port.
cassandra_at() {
  find_service cassandra
  c_file=$(first_file "$service_root/etc/cassandra/cassandra.yaml" "$service_root/etc/cassandra/conf/cassandra.yaml")
  c_text=$(sed -n 's/^native_transport_port:[[:space:]]*\([0-9][0-9]*\).*/\1/p' "$c_file" 2>/dev/null | tail -n 1)
  listening "${c_text:-9042}"
}

#:: api_at
# api_at PORT: the API's address and port. Uses the port in ~/.midonetrc if nothing listens on PORT.
api_at() {
  c_text=$(midonetrc_setting api_url 2>/dev/null | sed -n 's#^[a-z]*://[^/]*:\([0-9][0-9]*\).*#\1#p')
  listening "$1" $c_text
}
