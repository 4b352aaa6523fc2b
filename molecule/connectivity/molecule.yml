---
# The connectivity test in an idle lab: it passes, names a fault that only real packets show, and leaves nothing. Linux and root are needed.
# LAB_UP holds more words for `lab.py up`, such as "--fleet small".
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
    create: ../default/create.yml
    converge: ../default/converge.yml
    destroy: ../default/destroy.yml
scenario:
  test_sequence: [destroy, create, verify, destroy]
verifier:
  name: testinfra
  directory: tests
