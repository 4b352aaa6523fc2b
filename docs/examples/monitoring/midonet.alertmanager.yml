---
# Merge this into Alertmanager's configuration, and use your own receiver.
route:
  receiver: operator
  routes:
    # One notification for each incident, whatever its severity.
    - matchers: ['alertname="MidoNetIncident"']
      group_by: [instance, incident]
    - matchers: ['alertname=~"MidoNet.+"']
      group_by: [instance, alertname]

inhibit_rules:
  # A critical incident keeps its warning, so that a change of severity resolves nothing. This mutes the warning.
  - source_matchers: ['alertname="MidoNetIncident"', 'severity="critical"']
    target_matchers: ['alertname="MidoNetIncident"', 'severity="warning"']
    equal: [instance, incident, newest]

receivers:
  - name: operator
