---
# What would be lost if some hosts, a rack or one service went down? Changes nothing. With midonet_record, no host is contacted.
#
#   ansible-playbook midonet.diagnostics.what_if -i INVENTORY --become -e midonet_down=gw1
#   ansible-playbook midonet.diagnostics.what_if -e midonet_record=latest -e midonet_down=rack=rack2,agent@gw1
#
# Without midonet_down, it lists the single points of failure. Exits with 2 if more than those hosts' own VMs would be lost, or if
# that is not known.

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: what_if}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
