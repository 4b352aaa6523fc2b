# ansible-builder build -f execution-environment.yml -t midonet-diagnostics
version: 3
images:
  base_image: {name: quay.io/fedora/fedora:latest}
dependencies:
  python_interpreter: {package_system: python3.15, python_path: /usr/bin/python3.15}
  ansible_core: {package_pip: ansible-core}
  ansible_runner: {package_pip: ansible-runner}
  system: [openssh-clients, sshpass]
  galaxy:
    collections: [{name: midonet-diagnostics-1.0.0.tar.gz, type: file}]
additional_build_files:
  - {src: midonet-diagnostics-1.0.0.tar.gz, dest: files}
additional_build_steps:
  prepend_galaxy: [COPY _build/files/midonet-diagnostics-1.0.0.tar.gz /build/]
