# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Find a service's process, and decide how far to trust it (docs/start/hosts.md#services-in-containers). On a host without containers, nothing here forks.
#
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC3013  # every shell has -ef, and POSIX since 2024

# c_shares NAMESPACE: test whether c_server is in our namespace of that kind. Old kernels lack some kinds.
c_shares() {
  [ ! -e "/proc/self/ns/$1" ] || [ "$c_server/ns/$1" -ef "/proc/self/ns/$1" ]
}

# A mount namespace alone is no container: systemd makes one for PrivateTmp.
c_is_contained() {
  c_shares mnt && return 1
  ! c_shares pid || ! [ "$c_server/root" -ef / ]
}

# c_list_servers: c_servers = the processes that may be services; empty unless one is in a container.
c_list_servers() {
  c_servers='' c_has_container=''
  for c_server in /proc/[0-9]*; do
    # Unlike the command line, the name can be read even if the process hangs.
    read -r c_program <"$c_server/comm" || continue
    case $c_program in java | jsvc | libvirtd | virtqemud) ;; *) continue ;; esac
    [ -e "$c_server/ns/mnt" ] || continue
    c_servers="$c_servers $c_server"
    ! c_is_contained || c_has_container=yes
  done
  [ -n "$c_has_container" ] || c_servers=
}

# c_read_owner: set c_uid, c_gid and c_capabilities to those of c_server.
c_read_owner() {
  c_capabilities=
  while read -r c_field c_value c_rest; do
    case $c_field in
      Uid:) c_uid=$c_value ;;
      Gid:) c_gid=$c_value ;;
      CapEff:) c_capabilities=0x${c_value#????????} ;;
    esac
  done <"$c_server/status"
  [ -n "$c_capabilities" ]
}

# c_is_service SERVICE: test whether c_server is that service, and not a user's or a tenant's look-alike.
c_is_service() {
  case $1 in
    agent) c_class='org[.]midonet[.]midolman[.][M]idolman' c_home=/etc/midolman ;;
    cluster) c_class='[C]lusterNode' c_home=/etc/midonet-cluster ;;
    cassandra) c_class='[C]assandraDaemon' c_home=/etc/cassandra ;;
    zookeeper) c_class='[Q]uorumPeerMain' c_home=/etc/zookeeper ;;
    libvirt) c_class='[l]ibvirtd|[v]irtqemud' c_home=/etc/libvirt/qemu ;;
  esac
  # Anybody can make a user namespace.
  c_shares user || return
  grep -qsE "$c_class" "$c_server/cmdline" || return
  c_read_owner || return
  if [ "$1" = agent ]
  then c_shares net && [ "$c_uid" = 0 ]
  else c_shares net || [ ! -e "$c_home" ]
  fi
}

# c_choose_container: make c_server the result of find_service.
c_choose_container() {
  service_pid=${c_server#/proc/} service_root=$c_server/root
  # A container with a network of its own may be a tenant's.
  c_shares net || return 0
  service_entry="nsenter -t $service_pid -m -p"
  # Its programs run as root only if it has CAP_SYS_ADMIN anyway.
  if [ "$c_uid" = 0 ]; then
    [ $((c_capabilities & 0x200000)) = 0 ] || return 0
    c_uid=65534 c_gid=65534
  fi
  service_entry="setpriv --no-new-privs $service_entry -S $c_uid -G $c_gid"
}

# find_service SERVICES: find the first of these services that is running. If it is in a container, set service_pid, service_root (the
# prefix of its files) and, if it may be entered, service_entry (the prefix of its commands). Otherwise they are empty.
find_service() {
  service_pid='' service_root='' service_entry=''
  for c_service in $1; do
    for c_server in $c_servers; do
      c_is_service "$c_service" 2>/dev/null || continue
      if ! c_is_contained; then
        service_pid='' service_root='' service_entry=''
        return 0
      fi
      [ -n "$service_entry" ] || c_choose_container
    done
    [ -z "$service_pid" ] || return 0
  done
}

# in_service SERVICES COMMAND…: run a program where the service runs.
in_service() {
  find_service "$1"
  shift
  if [ -n "$service_entry" ]
  then (c_enter "$@")
  else "$@"
  fi
}

c_enter() {
  for c_program in nsenter "${service_entry%% *}"; do
    command -v "$c_program" >/dev/null && continue
    # As not_installed does, which an undo script lacks.
    echo "command not found: $c_program" >&2
    exit 127
  done
  c_wanted='PATH|JAVA_HOME|CASSANDRA_(HOME|CONF)|MIDO_ZOOKEEPER_(HOSTS|ROOT_KEY)'
  c_variables=$(tr '\n\000' ' \n' <"/proc/$service_pid/environ" | grep -E "^($c_wanted)=[[:graph:]]*\$")
  set -f
  # Our environment may hold secrets. The container's applies only inside, so that it cannot choose the host's programs.
  exec env -i PATH="$PATH" LC_ALL=C TERM=dumb HOME=/nonexistent VTYSH_HISTFILE=/dev/null PYTHONDONTWRITEBYTECODE=1 \
    JAVA_AGENT="$JAVA_AGENT" MIDONET_COLLECTOR="$MIDONET_COLLECTOR" $service_entry env $c_variables "$@"
}

c_list_servers 2>/dev/null
