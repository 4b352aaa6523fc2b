# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.neutron: Neutron's networks, subnets, routers, ports, floating addresses, agents and the security groups in use, in bulk, and
# MidoNet's copy of them. Requires an OpenStack client and credentials (root's openrc file, or clouds.yaml).
#
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

if [ -z "$OS_AUTH_URL" ]; then
  for file in /root/admin-openrc.sh /root/admin-openrc /root/adminrc /root/keystonerc_admin /root/openrc /etc/kolla/admin-openrc.sh; do
    [ ! -r "$file" ] || break
  done
  # Read and never run. What only a shell could work out, such as a password that it asks for, is left out.
  [ ! -r "$file" ] || while IFS= read -r line; do
    # A line may have several assignments, and a password must not end up in the URL before it.
    while :; do
      line=${line#"${line%%[![:space:];]*}"}
      line=${line#export }
      name=${line%%=*}
      case $name in '' | "$line" | *[!A-Z0-9_]*) break ;; esac
      line=${line#*=}
      case $line in
        \"*\"*) line=${line#?} && value=${line%%\"*} && line=${line#*\"} ;;
        \'*\'*) line=${line#?} && value=${line%%\'*} && line=${line#*\'} ;;
        *) value=${line%%[[:space:];]*} && line=${line#"$value"} ;;
      esac
      case $name=$value in *[\$\`]*) ;; OS_*) export "$name=$value" ;; esac
    done
  done <"$file"
fi
for file in "$OS_CLIENT_CONFIG_FILE" "$HOME/.config/openstack/clouds.yaml" /etc/openstack/clouds.yaml ''; do
  [ ! -r "$file" ] || break
done
[ -n "$OS_AUTH_URL$file" ] || { echo 'the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)' >&2; exit 0; }
# One login for all lists. Exit code 69: this Python has no usable openstacksdk.
sdk="$(include neutron_lists.py)"
# A slow Neutron must not make its host look slow.
c_now
end=$((t / 100 + 18))
in_time() {
  c_now
  [ $((t / 100)) -lt "$end" ] && c_guarded $((end - t / 100)) "$@"
}
list() {
  section "$1"
  case $client in
    neutron) in_time neutron "$3-list" -f json ;;
    # Releases before 3.9 have no --long for ports.
    *) in_time openstack $2 list $4 -f json 2>/dev/null || in_time openstack $2 list -f json ;;
  esac
}
lists() {
  for python in $(sed -n '1s/^#! *\([^ ]*python[0-9.]*\).*/\1/p' "$(command -v openstack)" 2>/dev/null) python3; do
    command -v "$python" >/dev/null || continue
    in_time "$python" -B -u -W ignore -c "$sdk"
    [ $? = 69 ] || return 0
  done
  case $(command -v openstack >/dev/null && openstack --version 2>&1) in
    'openstack '[012].* | '') client=neutron ;;
    *) client=openstack ;;
  esac
  command -v "$client" >/dev/null || { echo 'the API host has neither openstacksdk nor a Neutron client' >&2; exit 0; }
  list networks network net
  list ports port port --long
  list floating_ips 'floating ip' floatingip
  list routers router router
  list agents 'network agent' agent
}
# Python imports from the current directory.
cd / || exit
before=
! rest_login >/dev/null 2>&1 || before=$(rest_neutron)
lists
[ -n "$before" ] || exit 0
printf '%s\n' "$before"
# An object that changed while Neutron was listing is not a difference.
section changing
{ printf '%s\n' "$before"; rest_neutron; } | sed "s/{\"id\"/\\$nl&/g" | sed 's/[],]$//' | sort | uniq -u | sed -n 's/^{"id":"\([^"]*\)".*/\1/p'
