# SPDX-License-Identifier: Apache-2.0
# Each node reports the whole cluster. These rules count it once, and ignore a node without a majority.
groups:
  - name: domus
    rules:
      - alert: DomusNoMajority
        expr: max by (cluster) (domus_current) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No node of {{ $labels.cluster }} has a majority"}
      - alert: DomusNotScraped
        expr: up{job="domus"} == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} does not answer, or refuses the token"}
      - alert: DomusNodeDown
        expr: max by (cluster, node) (domus_node_up == 0 and on (instance) domus_current == 1)
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Node {{ $labels.node }} is down"}
      - alert: DomusGuestDown
        expr: max by (cluster, guest) (domus_guest_should_run > domus_guest_running and on (instance) domus_current == 1)
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "Guest {{ $labels.guest }} should run, and does not"}
      - alert: DomusFailureNotSurvived
        expr: max by (cluster, node) (domus_node_failure_guests_down > 0 and on (instance) domus_current == 1)
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} guests would stay down if {{ $labels.node }} failed"}
      - alert: DomusBackupMissing
        expr: max by (cluster, guest) (domus_backup_failed + domus_backup_overdue > 0 and on (instance) domus_current == 1)
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The backup of {{ $labels.guest }} has failed or is overdue"}
      - alert: DomusPoolNearlyFull
        expr: max by (cluster, pool) (domus_pool_free_bytes / domus_pool_size_bytes < 0.1 and on (instance) domus_current == 1)
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Pool {{ $labels.pool }} has less than 10 % free"}
      - alert: DomusFenceDeviceFailing
        expr: max by (cluster, node) (domus_fence_device_failing == 1 and on (instance) domus_current == 1)
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The fence device of {{ $labels.node }} does not work"}
      - alert: DomusLedgerSlow
        expr: domus_ledger_write_p99_seconds > 0.5
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The ledger's disk on {{ $labels.instance }} is slow"}
      - alert: DomusDisarmed
        expr: max by (cluster) (domus_disarmed == 1 and on (instance) domus_current == 1)
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "Automatic recovery is suspended in {{ $labels.cluster }}"}
