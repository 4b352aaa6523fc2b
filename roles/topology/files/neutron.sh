# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.neutron on an API host: run neutron_lists.py with root's openrc file or clouds.yaml.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

if [ -z "$OS_AUTH_URL" ]; then
  for file in /root/admin-openrc.sh /root/admin-openrc /root/adminrc /root/keystonerc_admin /root/openrc /etc/kolla/admin-openrc.sh; do
    [ ! -r "$file" ] || break
  done
  # The values are split at line ends only, and pass through no file, as those of a here-document would.
  blanks=$IFS IFS=$nl
  set -f
  for assignment in $([ ! -r "$file" ] || awk "$(include openrc.awk)" "$file"); do export "${assignment?}"; done
  set +f
  IFS=$blanks
fi
for file in "$OS_CLIENT_CONFIG_FILE" "$HOME/.config/openstack/clouds.yaml" /etc/openstack/clouds.yaml ''; do
  [ ! -r "$file" ] || break
done
[ -n "$OS_AUTH_URL$file" ] || { echo 'the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)' >&2; exit 0; }
# Python imports from the current directory.
cd / || exit
of_client=$(sed -n '1s/^#! *\([^ ]*python[0-9.]*\).*/\1/p' "$(command -v openstack)" 2>/dev/null)
for python in "$of_client" python3 python2; do
  command -v "$python" >/dev/null || continue
  # shellcheck disable=SC2086  # a list of words, which run/nsdb_partial_read.py sets
  "$python" -B -u -W ignore -c "$(include neutron_lists.py)" $neutron_question
  # Exit code 69: this Python has no usable openstacksdk.
  [ $? = 69 ] || exit 0
done
echo 'the API host has no openstacksdk' >&2
