# .gitlab-ci.yml: run it after each deployment. It waits up to five minutes for the cloud to come up.
# Define SSH_KEY and SSH_KNOWN_HOSTS as CI/CD variables of type "File".
midonet:
  image: python:3.15
  variables: {ANSIBLE_STDOUT_CALLBACK: midonet.diagnostics.quiet, ANSIBLE_FORKS: "50"}
  before_script:
    - pip install ansible-core
    - ansible-galaxy collection install --offline midonet-diagnostics-*.tar.gz
    - pip install -r ~/.ansible/collections/ansible_collections/midonet/diagnostics/meta/requirements.txt
    - chmod 600 "$SSH_KEY"
    - install -D -m 600 "$SSH_KNOWN_HOSTS" ~/.ssh/known_hosts
  script:
    - >-
      ansible-playbook midonet.diagnostics.smoke -i inventory --become --private-key "$SSH_KEY"
      -e midonet_record_dir=records -e midonet_wait=300 -e midonet_connectivity=true
      -e midonet_require=tunnels,connections,dhcp,changes
  artifacts:
    when: always
    paths: [records/]
    reports: {junit: records/2*/junit.xml}
