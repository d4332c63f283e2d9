# home_region is the region of the scraped node. region is the destination of its requests.
groups:
  - name: weir
    rules:
      # A pod without an address leaves DNS, so its series vanishes instead of becoming 0.
      # These two rules therefore also fire for a while after you remove a node or a region.
      - alert: WeirNodeDown
        expr: max_over_time(up{job="weir"}[30m]) unless (up{job="weir"} == 1)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is down or still starting."
          runbook: docs/operations/runbooks.md

      - alert: WeirRegionDown
        expr: >-
          max by (home_region) (max_over_time(up{job="weir"}[1d]))
          unless max by (home_region) (up{job="weir"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.home_region }} answers."
          runbook: docs/operations/runbooks.md#all-nodes-of-a-region-are-down

      - alert: WeirNodeCutOff
        expr: weir_ownership_degraded == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is cut off from most nodes of {{ $labels.home_region }}."
          runbook: docs/operations/runbooks.md#other-alerts

      # Any state but closed counts, because a failing region alternates between them.
      - alert: WeirCircuitBreakerOpen
        expr: count by (home_region, region) (weir_failover_state > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.home_region }} see {{ $labels.region }} as failed."
          runbook: docs/operations/runbooks.md#a-database-is-down

      # Callers' mistakes, such as invalid_argument, do not count.
      - alert: WeirRequestsFailing
        expr: >-
          sum by (home_region)
          (rate(weir_requests_seconds_count{outcome=~"unavailable|deadline_exceeded|outcome_unknown|overloaded|internal"}[5m]))
          / sum by (home_region) (rate(weir_requests_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests in {{ $labels.home_region }} fail."
          runbook: docs/operations/runbooks.md

      - alert: WeirSheddingLoad
        expr: sum by (home_region) (rate(weir_work_refused_total{priority="home"}[2m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.home_region }} sheds {{ $value | humanize }} requests per second."
          runbook: docs/operations/runbooks.md#a-database-is-slow

      - alert: WeirCertificateExpiring
        expr: weir_tls_certificate_left_seconds < 7 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operations/security.md#rotation-and-revocation
