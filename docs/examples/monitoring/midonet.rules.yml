---
# Alert rules for the metrics of midonet.diagnostics. `promtool test rules midonet.rules.test.yml` tests them.
#
# last_over_time() bridges failed scrapes, which would resolve each alert and then send it again.
groups:
  - name: midonet-diagnostics
    rules:
      # There is no `for`, because the run has already confirmed the fault. The value can be 0, as when only redundancy is lost.
      - alert: MidoNetFault
        expr: last_over_time(midonet_diagnosis_cause_affected_vms[5m])
        labels:
          severity: critical
        annotations:
          summary: The MidoNet cloud has a fault.
          description: >-
            The check {{ $labels.check }} fails{{ with $labels.host }} on {{ . }}{{ end }}.
            {{- if gt $value 0.0 }} Affected VMs: {{ $value }}.{{ end }}
            The latest record on {{ $labels.instance }} has the evidence and the fix.

      # With midonet_fail_on=warn, a run can have this outcome without a root cause.
      - alert: MidoNetFault
        expr: >-
          last_over_time(midonet_diagnosis_outcome{outcome="faults"}[5m]) == 1
          unless ignoring (outcome) last_over_time(midonet_diagnosis_causes[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The MidoNet cloud has a fault.
          description: The run found faults, but no root cause. The latest record on {{ $labels.instance }} lists them.

      # One incomplete run is common, for example while a host reboots. This leaves time for the next one.
      - alert: MidoNetDiagnosisIncomplete
        expr: last_over_time(midonet_diagnosis_outcome{outcome="incomplete"}[5m]) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Part of the MidoNet cloud cannot be checked.
          description: Hosts do not respond or checks cannot run, which can hide a fault. The latest record on {{ $labels.instance }} says why.

      - alert: MidoNetDiagnosisFailed
        expr: last_over_time(midonet_diagnosis_outcome{outcome="error"}[5m]) == 1
        labels:
          severity: warning
        annotations:
          summary: The diagnosis of the MidoNet cloud had an internal error.
          description: Its result may lack faults. See `journalctl -u midonet-diagnostics` on {{ $labels.instance }}.

      # A run that ends before its verdict writes no metrics. The limit suits the timer's pause of 15 minutes and time limit of 20.
      - alert: MidoNetDiagnosisOverdue
        expr: time() - last_over_time(midonet_diagnosis_evidence_timestamp_seconds[5m]) > 3600
        labels:
          severity: warning
        annotations:
          summary: The runs that diagnose the MidoNet cloud have stopped, or fail.
          description: >-
            The last evidence is {{ $value | humanizeDuration }} old. See `journalctl -u midonet-diagnostics` on {{ $labels.instance }}.

      - alert: MidoNetDiagnosisAbsent
        expr: absent(midonet_diagnosis_evidence_timestamp_seconds)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no diagnosis of the MidoNet cloud.
          description: No run has written midonet.prom, or node_exporter on the controller is down or cannot read it.
