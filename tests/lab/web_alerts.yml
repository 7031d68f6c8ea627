# SPDX-License-Identifier: Apache-2.0
# For promtool: all is well for two hours, though n2 is cut off and thinks otherwise. Then all fails, and after four hours the majority too.
rule_files: [../../agentd/webd/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'domus_current{cluster="c",instance="n1"}', values: 1x120 1x120 0x10}
      - {series: 'domus_node_up{cluster="c",instance="n1",node="n3"}', values: 1x120 0x120}
      - {series: 'domus_guest_should_run{cluster="c",instance="n1",guest="web1"}', values: 1x120 1x120}
      - {series: 'domus_guest_running{cluster="c",instance="n1",guest="web1"}', values: 1x120 0x120}
      - {series: 'domus_node_failure_guests_down{cluster="c",instance="n1",node="n1"}', values: 0x120 2x120}
      - {series: 'domus_backup_failed{cluster="c",instance="n1",guest="web1"}', values: 0x120 0x120}
      - {series: 'domus_backup_overdue{cluster="c",instance="n1",guest="web1"}', values: 0x120 1x120}
      - {series: 'domus_pool_free_bytes{cluster="c",instance="n1",pool="nas"}', values: 11x120 9x120}
      - {series: 'domus_pool_size_bytes{cluster="c",instance="n1",pool="nas"}', values: 100x120 100x120}
      - {series: 'domus_fence_device_failing{cluster="c",instance="n1",node="n1"}', values: 0x120 1x120}
      - {series: 'domus_ledger_write_p99_seconds{cluster="c",instance="n1"}', values: 0x120 1x120}
      - {series: 'domus_disarmed{cluster="c",instance="n1"}', values: 0x120 1x120}
      - {series: 'up{cluster="c",instance="n1",job="domus"}', values: 1x120 0x120}
      - {series: 'domus_current{cluster="c",instance="n2"}', values: 0x250}
      - {series: 'domus_node_up{cluster="c",instance="n2",node="n1"}', values: 0x250}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 2h, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="DomusNotScraped"}', value: 1}
          - {labels: '{alertname="DomusNodeDown"}', value: 1}
          - {labels: '{alertname="DomusGuestDown"}', value: 1}
          - {labels: '{alertname="DomusFailureNotSurvived"}', value: 1}
          - {labels: '{alertname="DomusBackupMissing"}', value: 1}
          - {labels: '{alertname="DomusPoolNearlyFull"}', value: 1}
          - {labels: '{alertname="DomusFenceDeviceFailing"}', value: 1}
          - {labels: '{alertname="DomusLedgerSlow"}', value: 1}
          - {labels: '{alertname="DomusDisarmed"}', value: 1}
    alert_rule_test:
      - alertname: DomusFailureNotSurvived
        eval_time: 4h
        exp_alerts:
          - exp_labels: {cluster: c, node: n1, severity: warning}
            exp_annotations: {summary: 2 guests would stay down if n1 failed}
      - alertname: DomusNoMajority
        eval_time: 4h5m
        exp_alerts:
          - exp_labels: {cluster: c, severity: critical}
            exp_annotations: {summary: No node of c has a majority}
