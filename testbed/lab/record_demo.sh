#!/bin/sh
# Record the demonstration fleet anew: the running lab first as it is, then with two faults. Needs root and a lab that has been
# up for ten minutes or more (`make lab ARGS="up --fleet demo"`), so that a recent start suppresses no finding. On a busy machine
# commands time out: check that the healthy record has no partial host.
set -eu
cd "$(dirname "$0")/../.."
lab=".venv/bin/python testbed/lab/lab.py"
work=$(mktemp -d)
trap 'rm -rf "$work"; $lab undo >/dev/null 2>&1 || true' EXIT

# take NAME: one run over SSH, of which the evidence is kept and everything derived is not.
take() {
  $lab run env "ANSIBLE_CONFIG=$PWD/ansible.cfg" .venv/bin/ansible-playbook midonet.diagnostics.gather \
    -i "/run/midonet-lab/${MIDONET_LAB:-default}/inventory.yml" -e "midonet_record_dir=$work/$1"
  find "tests/inventories/$1" -mindepth 1 ! -name README.md -delete
  cp -R "$work/$1/latest/hosts" "tests/inventories/$1/"
  # The options of this run name paths of this machine, which the demo would print in its commands.
  .venv/bin/python -c 'import json, sys
print(json.dumps({**json.load(sys.stdin), "given": {}}, indent=1))' <"$work/$1/latest/manifest.json" >"tests/inventories/$1/manifest.json"
}

take demo-healthy
$lab inject S01
$lab inject S21
take demo-record
