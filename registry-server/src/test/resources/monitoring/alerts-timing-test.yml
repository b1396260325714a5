# Run by 'promtool test rules'. These cases need more evaluations a minute than those of alerts-test.yml.
rule_files: [../../../../../deploy/monitoring/alerts.yml]
evaluation_interval: 15s

tests:
  - name: no leader can commit, and each one steps down within a minute
    interval: 15s
    input_series:
      - {series: 'muster_raft_commit_wait_seconds{job="m", instance="a"}', values: '0 10 25 0 0 0 10 25 0'}
      - {series: 'muster_raft_commit_wait_seconds{job="m", instance="b"}', values: '0 0 0 2 17 32 0 0 3'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="MusterCommitsStalled", alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{}', value: 1}

  - name: an election ends the stall
    interval: 15s
    input_series:
      - {series: 'muster_raft_commit_wait_seconds{job="m", instance="a"}', values: '0 6 0x6'}
    promql_expr_test:
      - expr: count(max_over_time(ALERTS{alertname="MusterCommitsStalled", alertstate="firing"}[5m]))
        eval_time: 2m
        exp_samples: []
