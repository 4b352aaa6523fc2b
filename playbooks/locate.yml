---
# Where is a VM, does it work, and if not, who has to act: the operator, the tenant, or someone inside the VM?
#
#   ansible-playbook midonet.diagnostics.locate -i INVENTORY -e midonet_vm=acme/shop-1 -e midonet_probe=true
#
# Accepts an IP, floating IP, MAC address, port UUID, tap or name. With midonet_record, no host is contacted.

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: locate}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
