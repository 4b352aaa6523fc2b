---
# A grace period, or a pause between two log messages, is no evidence that all is well. demo-healthy was collected at 04:34.

session-is-not-up-yet:
  about: the agent of gw2 started 90 s ago, and its session is down
  base: ha-bgp-session-down
  edits:
    - {hosts: [gw2], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>01:30 ']]}
  truth: {outcome: incomplete, causes: [], screen_says: [is not up yet, midonet_wait]}

session-is-up-after-a-start:
  about: the agent of gw2 started 90 s ago, and its session is established
  base: ha-healthy
  edits:
    - {hosts: [gw2], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>01:30 ']]}
  truth: {outcome: healthy, causes: []}

loss-returns-every-ten-minutes:
  about: the agent cannot answer DHCP for some seconds every ten minutes, last nine minutes ago
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 04:05:00.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:05:05.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:15:00.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:15:05.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:25:00.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:25:05.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
  truth: {outcome: faults, causes: [agent.log.errors@compute1], broken: [dhcp], says: [about every 10 min]}

periodic-loss-is-overdue:
  about: the agent failed to answer DHCP every six minutes, until 17 minutes ago
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 04:05:00.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:11:00.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:17:00.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
  truth: {outcome: healthy, causes: []}

loss-was-logged-once-by-each-process:
  about: each of three starts logged the message once, and the agent has worked for six minutes
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 04:14:20.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:21:20.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
            2027.01.01 04:28:20.100 WARN  [packet-worker-0] dhcp -  Failed to calculate interface MTU
    - {hosts: [compute1], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>06:00 ']]}
  truth: {outcome: healthy, causes: []}

agent-gave-up-hours-ago:
  about: two hours ago, the running agent logged that it ignores all further updates
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 02:30:00.100 ERROR [devices-service] vpm -  The host observable emitted an error: the agent will stop processing host updates
    - {hosts: [compute1], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>05:00:00 ']]}
  truth: {outcome: incomplete, causes: [], screen_says: [stop processing host updates], screen_never_says: [harmless here]}

agent-gave-up-and-was-restarted:
  about: the same message is from before the agent's start
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 02:30:00.100 ERROR [devices-service] vpm -  The host observable emitted an error: the agent will stop processing host updates
  truth: {outcome: healthy, causes: []}

agent-gave-up-and-that-is-accepted:
  about: the operator has waived the message of the running agent
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 04:27:10.100 ERROR [devices-service] vpm -  The host observable emitted an error: the agent will stop processing host updates
    - waivers: [{check: agent.log.errors, host: compute1, reason: a restart is planned, until: '2999-01-01'}]
  truth: {outcome: healthy, causes: []}

metadata-failed-hours-ago:
  about: the last metadata request that the running agent logged failed two hours ago
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: agent.log
      regex:
        - - '(?s)(### [^\n]*/midolman.log\n).*?(?=^### |\Z)'
          - |
            \g<1>2027.01.01 02:30:00.845 ERROR [qtp1-78] metadata -  Unexpected HTTP response: com.sun.jersey.api.client.UniformInterfaceException: GET http://192.0.2.10:8775/latest/meta-data/ returned a response status of 403 Forbidden
    - {hosts: [compute1], command: agent.processes, regex: [['^( *\d+ +\d+ +)\d\d:\d\d ', '\g<1>05:00:00 ']]}
  truth: {outcome: healthy, causes: [], says: [no success was seen since]}
