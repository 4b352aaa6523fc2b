---
# docs/examples/rollback.yml on a recorded fleet, without root.
driver:
  name: default
  options:
    managed: true
prerun: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.build
  playbooks:
    converge: ../run_example.yml
scenario:
  test_sequence: [converge, verify]
verifier:
  name: testinfra
  options:
    hosts: local://
    connection: local
  directory: tests
