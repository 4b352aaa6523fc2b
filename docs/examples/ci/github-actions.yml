# .github/workflows/midonet.yml: the runner needs Python 3.15 or newer, SSH access to the hosts, and their keys in ~/.ssh/known_hosts.
name: midonet
on:
  workflow_dispatch:
  workflow_call:  # from the workflow that deploys
jobs:
  diagnose:
    runs-on: self-hosted
    env: {ANSIBLE_STDOUT_CALLBACK: midonet.diagnostics.quiet, ANSIBLE_FORKS: "50", SSH_KEY: /home/runner/.ssh/midonet}
    steps:
      - uses: actions/checkout@v4
      - run: |
          python3 -m venv .venv
          .venv/bin/pip install ansible-core
          .venv/bin/ansible-galaxy collection install --offline midonet-diagnostics-*.tar.gz
          .venv/bin/pip install -r ~/.ansible/collections/ansible_collections/midonet/diagnostics/meta/requirements.txt
      - run: >-
          .venv/bin/ansible-playbook midonet.diagnostics.smoke -i inventory --become --private-key "$SSH_KEY"
          -e midonet_record_dir=records -e midonet_wait=300 -e midonet_connectivity=true
          -e midonet_require=tunnels,connections,dhcp,changes
      - if: always()
        run: cat records/2*/report.md >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v4
        with: {name: diagnosis, path: records/2*}
