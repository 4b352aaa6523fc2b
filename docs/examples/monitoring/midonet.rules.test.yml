---
# Run with `promtool test rules midonet.rules.test.yml`. Each series has one value a minute.
rule_files: [midonet.rules.yml]
evaluation_interval: 1m

tests:
  - name: a fault fires at once, outlasts failed scrapes and a new number of VMs, and is resolved by its fix
    interval: 1m
    input_series:
      - series: midonet_diagnosis_cause_affected_vms{instance="ctl", check="underlay.link.admin_up", host="gw1"}
        values: _x5 6x4 stale _x2 7x6 stale
    alert_rule_test:
      - {alertname: MidoNetFault, eval_time: 4m}
      - alertname: MidoNetFault
        eval_time: 5m
        exp_alerts: &six_vms
          - exp_labels: &uplink {instance: ctl, check: underlay.link.admin_up, host: gw1, severity: critical}
            exp_annotations:
              summary: The MidoNet cloud has a fault.
              description: >-
                The check underlay.link.admin_up fails on gw1. Affected VMs: 6. The latest record on ctl has the evidence and the fix.
      - {alertname: MidoNetFault, eval_time: 12m, exp_alerts: *six_vms}
      - alertname: MidoNetFault
        eval_time: 13m
        exp_alerts:
          - exp_labels: *uplink
            exp_annotations:
              summary: The MidoNet cloud has a fault.
              description: >-
                The check underlay.link.admin_up fails on gw1. Affected VMs: 7. The latest record on ctl has the evidence and the fix.
      - {alertname: MidoNetFault, eval_time: 25m}

  - name: a cause without a host or affected VMs fires, and only once
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_cause_affected_vms{instance="ctl", check="zookeeper.quorum"}', values: 0x5}
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="faults"}', values: 1x5}
      - {series: 'midonet_diagnosis_causes{instance="ctl"}', values: 1x5}
    alert_rule_test:
      - alertname: MidoNetFault
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: ctl, check: zookeeper.quorum, severity: critical}
            exp_annotations:
              summary: The MidoNet cloud has a fault.
              description: The check zookeeper.quorum fails. The latest record on ctl has the evidence and the fix.

  - name: faults without a root cause fire
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="faults"}', values: 0 1x5}
      - {series: 'midonet_diagnosis_causes{instance="ctl"}', values: 0x6}
    alert_rule_test:
      - {alertname: MidoNetFault, eval_time: 0m}
      - alertname: MidoNetFault
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: ctl, outcome: faults, severity: warning}
            exp_annotations:
              summary: The MidoNet cloud has a fault.
              description: The run found faults, but no root cause. The latest record on ctl lists them.

  - name: one incomplete run does not fire, and several do
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="incomplete"}', values: 1x19 0x19 1x40}
    alert_rule_test:
      - {alertname: MidoNetDiagnosisIncomplete, eval_time: 19m}
      - {alertname: MidoNetDiagnosisIncomplete, eval_time: 69m}
      - alertname: MidoNetDiagnosisIncomplete
        eval_time: 70m
        exp_alerts:
          - exp_labels: {instance: ctl, outcome: incomplete, severity: warning}
            exp_annotations:
              summary: Part of the MidoNet cloud cannot be checked.
              description: Hosts do not respond or checks cannot run, which can hide a fault. The latest record on ctl says why.

  - name: an internal error fires
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_outcome{instance="ctl", outcome="error"}', values: 0 1}
    alert_rule_test:
      - {alertname: MidoNetDiagnosisFailed, eval_time: 0m}
      - alertname: MidoNetDiagnosisFailed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: ctl, outcome: error, severity: warning}
            exp_annotations:
              summary: The diagnosis of the MidoNet cloud had an internal error.
              description: Its result may lack faults. See `journalctl -u midonet-diagnostics` on ctl.

  - name: evidence is overdue after an hour, until the next run ends
    interval: 1m
    input_series:
      - {series: 'midonet_diagnosis_evidence_timestamp_seconds{instance="ctl"}', values: 0x69 4100x10}
    alert_rule_test:
      - {alertname: MidoNetDiagnosisOverdue, eval_time: 60m}
      - alertname: MidoNetDiagnosisOverdue
        eval_time: 61m
        exp_alerts:
          - exp_labels: {instance: ctl, severity: warning}
            exp_annotations:
              summary: The runs that diagnose the MidoNet cloud have stopped, or fail.
              description: The last evidence is 1h 1m 0s old. See `journalctl -u midonet-diagnostics` on ctl.
      - {alertname: MidoNetDiagnosisOverdue, eval_time: 70m}
      - {alertname: MidoNetDiagnosisAbsent, eval_time: 70m}

  - name: missing metrics fire after the first run has had its time
    interval: 1m
    alert_rule_test:
      - {alertname: MidoNetDiagnosisAbsent, eval_time: 29m}
      - alertname: MidoNetDiagnosisAbsent
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Prometheus has no diagnosis of the MidoNet cloud.
              description: No run has written midonet.prom, or node_exporter on the controller is down or cannot read it.
