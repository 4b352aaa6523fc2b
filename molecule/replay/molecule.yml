---
# Recorded fleets, analysed without root: the healthy one must pass, the broken one must be named.
driver:
  name: default
  options:
    managed: true
prerun: false
ansible:
  executor:
    args:
      ansible_playbook: ["--inventory=${MOLECULE_PROJECT_DIRECTORY}/tests/inventories/demo"]
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.build
  playbooks:
    converge: converge.yml
    verify: verify.yml
scenario:
  test_sequence: [converge, verify]
verifier:
  name: ansible
