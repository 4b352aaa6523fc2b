#!/bin/sh
# unchanged.sh COMMAND…: run a deployment, and exit with 2 if it broke something, cut a connection, or opened one to external hosts.
# Idle tunnels show nothing, so both runs send test packets (docs/tasks/test-tunnels.md).
# Put the changes that you intend into waivers.yml.
set -e
export LC_ALL=C.UTF-8 ANSIBLE_STDOUT_CALLBACK=midonet.diagnostics.quiet ANSIBLE_FORKS=50
runs=$(mktemp -d "$PWD/deployment.XXXXXX")
record() {
  ansible-playbook midonet.diagnostics.connectivity -i inventory --become -e midonet_record_dir="$runs/$1" -e midonet_fail_on=never
}
record before
"$@"
record after
waivers=
[ ! -e waivers.yml ] || waivers=waivers.yml
ansible-playbook midonet.diagnostics.compare -e midonet_before="$runs/before/latest" -e midonet_after="$runs/after/latest" \
  -e midonet_require=tunnels,connections,dhcp,changes ${waivers:+-e midonet_waivers=$waivers}
