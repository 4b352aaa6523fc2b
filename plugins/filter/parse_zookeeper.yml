---
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: parse_zookeeper
  short_description: Parse ZooKeeper's reply to a four-letter word
  author:
    - the MidoNet diagnostics authors (!UNKNOWN)
  version_added: 1.0.0
  description:
    - Recognises which word was sent, and returns what the reply says about the server.
    - For a server without a quorum, C(serving) is false. Such a server still replies C(imok) to C(ruok).
    - Fails with the first line that it does not understand. Empty text and error messages fail too.
  options:
    _input:
      description:
        - One server's reply to C(ruok), C(isro), C(srvr), C(stat), C(mntr), C(cons) or C(conf).
        - Text, or a list of lines. Prompts before and after the output, indentation, colours and Windows line ends are ignored.
      type: raw
      required: true
  seealso:
    - module: midonet.diagnostics.zookeeper_info

EXAMPLES: |
  - name: Run the command
    ansible.builtin.shell: echo srvr | nc localhost 2181
    register: output
    changed_when: false

  - name: Assert that the server has a quorum
    ansible.builtin.assert:
      that: (output.stdout | midonet.diagnostics.parse_zookeeper).serving is true

RETURN:
  _value:
    description: The server. Fields that the reply does not show are null.
    type: dict
    contains:
      serving:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.serving).
        type: bool
      mode:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.mode).
        type: str
      version:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.version).
        type: str
      zxid:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.zxid).
        type: str
      latency_ms:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.latency_ms).
        type: dict
      received:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.received).
        type: int
      outstanding:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.outstanding).
        type: int
      connections:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.connections).
        type: int
      read_only:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.read_only).
        type: bool
      followers_synced:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.followers_synced).
        type: int
      open_files:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.open_files).
        type: int
      max_open_files:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.max_open_files).
        type: int
      nodes:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.nodes).
        type: int
      ephemerals:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.ephemerals).
        type: int
      data_size_bytes:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.data_size_bytes).
        type: int
      ruok:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.ruok).
        type: str
      clients:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.clients).
        type: list
        elements: dict
      limits:
        description: See RV(midonet.diagnostics.zookeeper_info#module:zookeeper.limits).
        type: dict
