# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Find and query the BGP daemons.
#
# shellcheck disable=SC2154  # variables come from other parts of the script
# shellcheck disable=SC3013  # every shell has -ef, and POSIX since 2024

#:: c_find_run
# c_find_run: set c_run_path to the agent's /var/run. A container's is usually an absolute link, which would lead back to the host.
c_find_run() {
  find_service agent
  c_run_path=$service_root/var/run
  [ -z "$service_root" ] || [ ! -L "$c_run_path" ] || c_run_path=$service_root/run
}

#:: bgp_namespaces
# bgp_namespaces: list the agent's BGP namespaces, one per line.
bgp_namespaces() {
  c_find_run
  for c_file in "$c_run_path"/netns/mbgp* "$c_run_path"/netns/bgp-*; do
    [ ! -e "$c_file" ] || printf '%s\n' "${c_file##*/}"
  done
}

#:: bgp_routers
# bgp_routers: list the agent's BGP namespaces, or else FRR's VRFs as vrf:NAME. Prints "vrf:" if the daemon lists no VRFs (Quagga, or a
# stopped daemon).
bgp_routers() {
  c_names=$(bgp_namespaces)
  if [ -n "$c_names" ]; then
    printf '%s\n' "$c_names"
  elif [ -n "$(bgp_pids vrf:)" ] || grep -qs '^router bgp' /etc/frr/*.conf /etc/quagga/*.conf; then
    # FRR prints nothing if it has no BGP router.
    bgp_shell vrf: 'show bgp vrfs' 2>&1 |
      awk "$(include programs/bgp_vrfs.awk)"
  fi
}

#:: bgp_pids
# bgp_pids ROUTER: list the processes in a namespace or, for a VRF, the BGP daemons in the host's namespace.
bgp_pids() {
  case $1 in vrf:*) ;; *)
    c_namespace_pids "$1"
    return ;;
  esac
  for c_file in /proc/[0-9]*; do
    c_name=
    read -r c_name 2>/dev/null <"$c_file/comm"
    [ "$c_name" = bgpd ] || continue
    # Only root can see the namespaces of other users' processes.
    c_name=$(readlink "$c_file/ns/net") && [ "$c_name" != "$(readlink /proc/self/ns/net)" ] || printf '%s\n' "${c_file#/proc/}"
  done
}

# c_namespace_pids NAMESPACE: list its processes by the host's PIDs, which ip does not know inside a container.
c_namespace_pids() {
  c_find_run
  if [ -z "$service_root" ]; then
    ip netns pids "$1"
    return
  fi
  for c_file in /proc/[0-9]*; do
    ! [ "$c_file/ns/net" -ef "$c_run_path/netns/$1" ] || printf '%s\n' "${c_file#/proc/}"
  done
}

#:: bgp_shell
# bgp_shell ROUTER 'show …': run a show command on the routing daemon. Large tables are not dumped: a router without an agent may have a
# full Internet table.
bgp_shell() {
  case $2 in
    'show '*) ;;
    *)
      echo "bgp_shell only shows, it was given: $2" >&2
      return 64
      ;;
  esac
  # Disable the history. Old vtysh releases only honour HOME.
  VTYSH_HISTFILE=/dev/null HOME=/nonexistent
  export VTYSH_HISTFILE HOME
  case $1:$2 in
    vrf:*:'show ip bgp' | vrf:*:'show ip route')
      c_name=$(bgp_shell "$1" 'show ip bgp summary' | awk "$(include programs/bgp_table_size.awk)")
      if [ "$c_name" -gt 50000 ]; then
        echo "not queried: the table has $c_name entries" >&2
        return 1
      fi
      ;;
  esac
  case $1 in
    vrf:?*)
      case $2 in
        'show ip bgp '*) vtysh -c "show bgp vrf ${1#*:} ${2#show ip bgp }" ;;
        'show ip '*) vtysh -c "$2 vrf ${1#*:}" ;;
        # Omit the routers of other VRFs.
        'show running-config')
          vtysh -c "$2" | awk -v vrf="${1#*:}" "$(include programs/bgp_vrf_config.awk)"
          ;;
        *) vtysh -c "$2" ;;
      esac
      return
      ;;
    vrf:)
      vtysh -c "$2"
      return
      ;;
  esac
  c_name=${1%_ns}
  c_find_run
  # FRR started with -N keeps its sockets in a directory of that name.
  for c_file in "$c_run_path/frr/$c_name" "$c_run_path/frr/$1"; do
    if [ -d "$c_file" ]; then
      in_service agent ip netns exec "$1" vtysh -N "${c_file##*/}" -c "$2"
      return
    fi
  done
  in_service agent ip netns exec "$1" vtysh -c "$2"
}
