# When alerts fire, for `promtool test rules`. In the first case nothing is wrong for a day; in each other one something is.
rule_files: [weirlog.rules.yml]
evaluation_interval: 1m

tests:
  # Nothing is wrong.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_partitions_offline{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_partitions_under_min_isr{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_cluster_partitions_under_replicated{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_metadata_voters_unwell{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_cluster_brokers_fenced{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_partitions_failed{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_recovery_partitions_remaining{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_log_cleaner_uncleanable_logs{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_metadata_active_controller{instance="i1",job="weirlog",node="1"}', values: '1x1440'}
      - {series: 'weirlog_metadata_controller_reachable{instance="i1",job="weirlog",node="1"}', values: '1x1440'}
      - {series: 'weirlog_version{instance="i1",job="weirlog",node="1",version="1"}', values: '1x1440'}
      - {series: 'up{instance="i1",job="weirlog"}', values: '1x1440'}
      - {series: 'process_uptime_seconds{instance="i1",job="weirlog",node="1"}', values: '0+60x1440'}
      - {series: 'weirlog_data_directory_offline{directory="/d",instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_data_directory_usable_bytes{directory="/d",instance="i1",job="weirlog",node="1"}', values: '900-0.1x1440'}
      - {series: 'weirlog_data_directory_total_bytes{directory="/d",instance="i1",job="weirlog",node="1"}', values: '1000x1440'}
      - {series: 'weirlog_data_directory_full{directory="/d",instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'process_files_open_files{instance="i1",job="weirlog",node="1"}', values: '100x1440'}
      - {series: 'process_files_max_files{instance="i1",job="weirlog",node="1"}', values: '1000x1440'}
      - {series: 'weirlog_heap_live_ratio{instance="i1",job="weirlog",node="1"}', values: '0.85x1440'}
      - {series: 'weirlog_replication_lag_seconds{follower="9",instance="i1",job="weirlog",node="1"}', values: '0.1x1440'}
      - {series: 'weirlog_replication_isr_shrinks_total{instance="i1",job="weirlog",node="1"}', values: '0x1440'}
      - {series: 'weirlog_group_lag_seconds{group="g",instance="i1",job="weirlog",node="1",topic="t"}', values: '5x1440'}
      - {series: 'weirlog_replication_refused_total{instance="i1",job="weirlog",kind="message",node="1"}', values: '0x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i1",job="weirlog",le="0.001",method="ProducerService/Produce",node="1"}', values: '0+90x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i1",job="weirlog",le="0.01",method="ProducerService/Produce",node="1"}', values: '0+100x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i1",job="weirlog",le="+Inf",method="ProducerService/Produce",node="1"}', values: '0+100x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",job="weirlog",le="0.001",node="1"}', values: '0+90x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",job="weirlog",le="0.01",node="1"}', values: '0+100x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",job="weirlog",le="+Inf",node="1"}', values: '0+100x1440'}
      - {series: 'weirlog_cluster_partitions_offline{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_partitions_under_min_isr{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_cluster_partitions_under_replicated{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_metadata_voters_unwell{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_cluster_brokers_fenced{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_partitions_failed{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_recovery_partitions_remaining{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_log_cleaner_uncleanable_logs{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_metadata_active_controller{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_metadata_controller_reachable{instance="i2",job="weirlog",node="2"}', values: '1x1440'}
      - {series: 'weirlog_version{instance="i2",job="weirlog",node="2",version="1"}', values: '1x1440'}
      - {series: 'up{instance="i2",job="weirlog"}', values: '1x1440'}
      - {series: 'process_uptime_seconds{instance="i2",job="weirlog",node="2"}', values: '0+60x1440'}
      - {series: 'weirlog_data_directory_offline{directory="/d",instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_data_directory_usable_bytes{directory="/d",instance="i2",job="weirlog",node="2"}', values: '900-0.1x1440'}
      - {series: 'weirlog_data_directory_total_bytes{directory="/d",instance="i2",job="weirlog",node="2"}', values: '1000x1440'}
      - {series: 'weirlog_data_directory_full{directory="/d",instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'process_files_open_files{instance="i2",job="weirlog",node="2"}', values: '100x1440'}
      - {series: 'process_files_max_files{instance="i2",job="weirlog",node="2"}', values: '1000x1440'}
      - {series: 'weirlog_heap_live_ratio{instance="i2",job="weirlog",node="2"}', values: '0.85x1440'}
      - {series: 'weirlog_replication_lag_seconds{follower="9",instance="i2",job="weirlog",node="2"}', values: '0.1x1440'}
      - {series: 'weirlog_replication_isr_shrinks_total{instance="i2",job="weirlog",node="2"}', values: '0x1440'}
      - {series: 'weirlog_group_lag_seconds{group="g",instance="i2",job="weirlog",node="2",topic="t"}', values: '5x1440'}
      - {series: 'weirlog_replication_refused_total{instance="i2",job="weirlog",kind="message",node="2"}', values: '0x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i2",job="weirlog",le="0.001",method="ProducerService/Produce",node="2"}', values: '0+90x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i2",job="weirlog",le="0.01",method="ProducerService/Produce",node="2"}', values: '0+100x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i2",job="weirlog",le="+Inf",method="ProducerService/Produce",node="2"}', values: '0+100x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i2",job="weirlog",le="0.001",node="2"}', values: '0+90x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i2",job="weirlog",le="0.01",node="2"}', values: '0+100x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i2",job="weirlog",le="+Inf",node="2"}', values: '0+100x1440'}
      - {series: 'weirlog_cluster_partitions_offline{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_partitions_under_min_isr{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_cluster_partitions_under_replicated{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_metadata_voters_unwell{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_cluster_brokers_fenced{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_partitions_failed{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_recovery_partitions_remaining{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_log_cleaner_uncleanable_logs{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_metadata_active_controller{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_metadata_controller_reachable{instance="i3",job="weirlog",node="3"}', values: '1x1440'}
      - {series: 'weirlog_version{instance="i3",job="weirlog",node="3",version="1"}', values: '1x1440'}
      - {series: 'up{instance="i3",job="weirlog"}', values: '1x1440'}
      - {series: 'process_uptime_seconds{instance="i3",job="weirlog",node="3"}', values: '0+60x1440'}
      - {series: 'weirlog_data_directory_offline{directory="/d",instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_data_directory_usable_bytes{directory="/d",instance="i3",job="weirlog",node="3"}', values: '900-0.1x1440'}
      - {series: 'weirlog_data_directory_total_bytes{directory="/d",instance="i3",job="weirlog",node="3"}', values: '1000x1440'}
      - {series: 'weirlog_data_directory_full{directory="/d",instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'process_files_open_files{instance="i3",job="weirlog",node="3"}', values: '100x1440'}
      - {series: 'process_files_max_files{instance="i3",job="weirlog",node="3"}', values: '1000x1440'}
      - {series: 'weirlog_heap_live_ratio{instance="i3",job="weirlog",node="3"}', values: '0.85x1440'}
      - {series: 'weirlog_replication_lag_seconds{follower="9",instance="i3",job="weirlog",node="3"}', values: '0.1x1440'}
      - {series: 'weirlog_replication_isr_shrinks_total{instance="i3",job="weirlog",node="3"}', values: '0x1440'}
      - {series: 'weirlog_replication_refused_total{instance="i3",job="weirlog",kind="message",node="3"}', values: '0x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i3",job="weirlog",le="0.001",method="ProducerService/Produce",node="3"}', values: '0+90x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i3",job="weirlog",le="0.01",method="ProducerService/Produce",node="3"}', values: '0+100x1440'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i3",job="weirlog",le="+Inf",method="ProducerService/Produce",node="3"}', values: '0+100x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i3",job="weirlog",le="0.001",node="3"}', values: '0+90x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i3",job="weirlog",le="0.01",node="3"}', values: '0+100x1440'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i3",job="weirlog",le="+Inf",node="3"}', values: '0+100x1440'}
    promql_expr_test:
      - expr: 'ALERTS'
        eval_time: 24h
        exp_samples: []
  # Two partitions lose their leader.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_partitions_offline{instance="i1",node="1"}', values: '0 0 2x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsOffline",alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsOffline",alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 1}]
  # A replica cuts acknowledged records.
  - interval: 1m
    input_series:
      - {series: 'weirlog_partitions_cut{instance="i1",node="1"}', values: '0 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogRecordsCut",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogRecordsCut",alertstate="firing"})'
        eval_time: 2m
        exp_samples: [{labels: '{}', value: 1}]
  # Node 1 wins an unclean election, and node 2 wins one before its first scrape. Node 3 has won one long ago.
  - interval: 1m
    input_series:
      - {series: 'weirlog_unclean_elections_total{instance="i1",node="1"}', values: '0 0 1x30'}
      - {series: 'weirlog_unclean_elections_total{instance="i2",node="2"}', values: '_ _ 1x30'}
      - {series: 'process_uptime_seconds{instance="i2",node="2"}', values: '_ _ 30+60x30'}
      - {series: 'weirlog_unclean_elections_total{instance="i3",node="3"}', values: '1x32'}
      - {series: 'process_uptime_seconds{instance="i3",node="3"}', values: '9000+60x32'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogUncleanElection",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogUncleanElection",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 2}]
      - expr: 'count(ALERTS{alertname="WeirlogUncleanElection",alertstate="firing"})'
        eval_time: 20m
        exp_samples: []
  # A recovery opens.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_recovery_open{instance="i1",node="1"}', values: '0 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogRecoveryOpen",alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogRecoveryOpen",alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 1}]
  # A partition falls below min.insync.replicas.
  - interval: 1m
    input_series:
      - {series: 'weirlog_partitions_under_min_isr{instance="i1",node="1"}', values: '0 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsUnderMinIsr",alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsUnderMinIsr",alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 1}]
  # A replica stays out of sync.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_partitions_under_replicated{instance="i1",node="1"}', values: '0 1x40'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsUnderReplicated",alertstate="firing"})'
        eval_time: 14m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsUnderReplicated",alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  # One node is cut off. Then the active controller is lost, and no other one is elected.
  - interval: 1m
    input_series:
      - {series: 'weirlog_metadata_controller_reachable{instance="i1",node="1"}', values: '1 1 0x10'}
      - {series: 'weirlog_metadata_controller_reachable{instance="i2",node="2"}', values: '0x12'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogNoActiveController",alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogNoActiveController",alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 1}]
  # A second one does not give up.
  - interval: 1m
    input_series:
      - {series: 'weirlog_metadata_active_controller{instance="i1",node="1"}', values: '1x12'}
      - {series: 'weirlog_metadata_active_controller{instance="i2",node="2"}', values: '0 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogTwoActiveControllers",alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogTwoActiveControllers",alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 1}]
  # A voter is silent.
  - interval: 1m
    input_series:
      - {series: 'weirlog_metadata_voters_unwell{instance="i1",node="1"}', values: '0 1x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogVotersUnwell",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogVotersUnwell",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # A broker is down.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_brokers_fenced{instance="i1",node="1"}', values: '0 1x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogBrokersFenced",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogBrokersFenced",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # A link breaks for a moment, and later for good.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_brokers_demoted{instance="i1",node="1"}', values: '0 1 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogBrokerDemoted",alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogBrokerDemoted",alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 1}]
  # An upgrade stops half-way.
  - interval: 1m
    input_series:
      - {series: 'weirlog_version{instance="i1",node="1",version="1"}', values: '1x120'}
      - {series: 'weirlog_version{instance="i2",node="2",version="2"}', values: '1x120'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogVersionsDiffer",alertstate="firing"})'
        eval_time: 50m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogVersionsDiffer",alertstate="firing"})'
        eval_time: 70m
        exp_samples: [{labels: '{}', value: 1}]
  # A node does not answer.
  - interval: 1m
    input_series:
      - {series: 'up{instance="i1",job="weirlog"}', values: '1 0x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogNodeDown",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogNodeDown",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # Of two clusters, one loses its active controller and the other has one.
  - interval: 1m
    input_series:
      - {series: 'weirlog_metadata_controller_reachable{cluster="a",instance="i1",node="1"}', values: '1x12'}
      - {series: 'weirlog_metadata_controller_reachable{cluster="b",instance="i2",node="1"}', values: '1 1 0x10'}
      - {series: 'weirlog_version{cluster="a",instance="i1",node="1",version="1"}', values: '1x120'}
      - {series: 'weirlog_version{cluster="b",instance="i2",node="1",version="2"}', values: '1x120'}
      - {series: 'up{cluster="a",instance="i1",job="weirlog"}', values: '1x120'}
    promql_expr_test:
      - expr: 'count by (alertname, cluster) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{alertname="WeirlogNoActiveController",cluster="b"}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogVersionsDiffer"})'
        eval_time: 100m
        exp_samples: []
  # All pods are gone, and their targets with them.
  - interval: 1m
    input_series:
      - {series: 'up{instance="i1",job="weirlog"}', values: '1 1 stale'}
      - {series: 'up{instance="i2",job="another"}', values: '1x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogNodesAbsent",alertstate="firing"})'
        eval_time: 6m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogNodesAbsent",alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]
  # A node crashes every few minutes.
  - interval: 1m
    input_series:
      - {series: 'process_uptime_seconds{instance="i1",node="1"}', values: '0+60x3 0+60x3 0+60x3 0+60x3 0+60x3'}
      - {series: 'weirlog_version{instance="i1",node="1",version="1"}', values: '1x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogNodeRestarts",alertstate="firing"})'
        eval_time: 7m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogNodeRestarts",alertstate="firing"})'
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 1}]
  # A disk fails.
  - interval: 1m
    input_series:
      - {series: 'weirlog_data_directory_offline{directory="/d",instance="i1",node="1"}', values: '0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDataDirectoryOffline",alertstate="firing"})'
        eval_time: 0m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDataDirectoryOffline",alertstate="firing"})'
        eval_time: 1m
        exp_samples: [{labels: '{}', value: 1}]
  # A disk misses one deadline, and later hangs.
  - interval: 1m
    input_series:
      - {series: 'weirlog_disk_late{directory="/d",instance="i1",node="1"}', values: '0 1 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDiskHangs",alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDiskHangs",alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 1}]
  # A log is damaged.
  - interval: 1m
    input_series:
      - {series: 'weirlog_partitions_failed{instance="i1",node="1"}', values: '0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsFailed",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsFailed",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # Reads of a partition fail.
  - interval: 1m
    input_series:
      - {series: 'weirlog_partitions_failed{instance="i1",node="1"}', values: '0x11'}
      - {series: 'weirlog_partitions_unreadable{instance="i1",node="1"}', values: '0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsFailed",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogPartitionsFailed",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # The authority becomes due. The node's short-lived certificate is not due yet.
  - interval: 1m
    input_series:
      - {series: 'weirlog_tls_certificate_expiry_seconds{certificate="authority",instance="i1",node="1"}', values: '2592030-60x20'}
      - {series: 'weirlog_tls_certificate_renewal_due{certificate="authority",instance="i1",node="1"}', values: '0 1x20'}
      - {series: 'weirlog_tls_certificate_expiry_seconds{certificate="node",instance="i1",node="1"}', values: '86400-60x20'}
      - {series: 'weirlog_tls_certificate_renewal_due{certificate="node",instance="i1",node="1"}', values: '0x21'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCertificateEndsSoon",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCertificateEndsSoon",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # A token in use becomes due.
  - interval: 1m
    input_series:
      - {series: 'weirlog_access_tokens_due{instance="i1",node="1"}', values: '0 1x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogTokenEndsSoon",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogTokenEndsSoon",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # A new certificate does not match its key.
  - interval: 1m
    input_series:
      - {series: 'weirlog_tls_reloads_total{instance="i1",node="1",result="failed"}', values: '0 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCertificateNotTakenIntoUse",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCertificateNotTakenIntoUse",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # The change to TLS stops halfway.
  - interval: 1m
    input_series:
      - {series: 'weirlog_tls_mode{instance="i1",mode="allow",node="1"}', values: '1x1450'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogAcceptsPlainText",alertstate="firing"})'
        eval_time: 1439m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogAcceptsPlainText",alertstate="firing"})'
        eval_time: 1441m
        exp_samples: [{labels: '{}', value: 1}]
  # No replica has a good copy of a damaged batch.
  - interval: 1m
    input_series:
      - {series: 'weirlog_partitions_unrepairable{instance="i1",node="1"}', values: '0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDamageUnrepairable",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDamageUnrepairable",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # A disk has only its reserve left.
  - interval: 1m
    input_series:
      - {series: 'weirlog_data_directory_full{directory="/d",instance="i1",node="1"}', values: '0 0 1x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDiskFull",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDiskFull",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # A disk has a twentieth left.
  - interval: 1m
    input_series:
      - {series: 'weirlog_data_directory_usable_bytes{directory="/d",instance="i1",node="1"}', values: '200 50x20'}
      - {series: 'weirlog_data_directory_total_bytes{directory="/d",instance="i1",node="1"}', values: '1000x21'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDiskAlmostFull",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDiskAlmostFull",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # A disk with a third left loses a thousandth a minute.
  - interval: 1m
    input_series:
      - {series: 'weirlog_data_directory_usable_bytes{directory="/d",instance="i1",node="1"}', values: '700-1x600'}
      - {series: 'weirlog_data_directory_total_bytes{directory="/d",instance="i1",node="1"}', values: '1000x600'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDiskFillsWithinADay",alertstate="firing"})'
        eval_time: 4h
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDiskFillsWithinADay",alertstate="firing"})'
        eval_time: 6h
        exp_samples: [{labels: '{}', value: 1}]
  # Files are nearly used up.
  - interval: 1m
    input_series:
      - {series: 'process_files_open_files{instance="i1",node="1"}', values: '900x20'}
      - {series: 'process_files_max_files{instance="i1",node="1"}', values: '1000x20'}
      - {series: 'weirlog_version{instance="i1",node="1",version="1"}', values: '1x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogOpenFilesNearLimit",alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogOpenFilesNearLimit",alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{labels: '{}', value: 1}]
  # Collections free little.
  - interval: 1m
    input_series:
      - {series: 'weirlog_heap_live_ratio{instance="i1",node="1"}', values: '0.91x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogHeapNearlyFull",alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogHeapNearlyFull",alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{labels: '{}', value: 1}]
  # Groups have nearly used up their memory.
  - interval: 1m
    input_series:
      - {series: 'weirlog_room_used_ratio{instance="i1",node="1",holder="groups",key="coordinator.memory.bytes"}', values: '0.95x20'}
      - {series: 'weirlog_room_used_ratio{instance="i1",node="1",holder="replicas",key="-Xmx"}', values: '0.85x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogRoomRunsOut",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogRoomRunsOut",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # Recovery hangs.
  - interval: 1m
    input_series:
      - {series: 'weirlog_recovery_partitions_remaining{instance="i1",node="1"}', values: '100-10x5 50x60'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogRecoveryStandsStill",alertstate="firing"})'
        eval_time: 10m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogRecoveryStandsStill",alertstate="firing"})'
        eval_time: 40m
        exp_samples: [{labels: '{}', value: 1}]
  # A follower stays behind.
  - interval: 1m
    input_series:
      - {series: 'weirlog_replication_lag_seconds{follower="2",instance="i1",node="1"}', values: '0+60x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogReplicationLag",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogReplicationLag",alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]
  # Replicas come and go.
  - interval: 1m
    input_series:
      - {series: 'weirlog_replication_isr_shrinks_total{instance="i1",node="1"}', values: '0+5x60'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogIsrFlaps",alertstate="firing"})'
        eval_time: 10m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogIsrFlaps",alertstate="firing"})'
        eval_time: 40m
        exp_samples: [{labels: '{}', value: 1}]
  # Replication takes seconds.
  - interval: 1m
    input_series:
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",le="0.5",node="1"}', values: '0+10x60'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",le="2",node="1"}', values: '0+20x60'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",le="10",node="1"}', values: '0+100x60'}
      - {series: 'weirlog_replication_watermark_latency_seconds_bucket{instance="i1",le="+Inf",node="1"}', values: '0+100x60'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCommitsSlow",alertstate="firing"})'
        eval_time: 8m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCommitsSlow",alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  # Appends take between one and two seconds.
  - interval: 1m
    input_series:
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i1",le="1.0",method="ProducerService/Produce",node="1"}', values: '0x40'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i1",le="2.0",method="ProducerService/Produce",node="1"}', values: '0+100x40'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i1",le="+Inf",method="ProducerService/Produce",node="1"}', values: '0+100x40'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i2",le="2.0",method="ConsumerService/Fetch",node="2"}', values: '0x40'}
      - {series: 'weirlog_request_seconds_bucket{code="OK",instance="i2",le="+Inf",method="ConsumerService/Fetch",node="2"}', values: '0+100x40'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogAppendsSlow",alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogAppendsSlow",alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  # A stranger talks to a broker.
  - interval: 1m
    input_series:
      - {series: 'weirlog_replication_refused_total{instance="i1",kind="message",node="1"}', values: '0 0 3x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogPeersRefused",alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogPeersRefused",alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
  # A compaction fails.
  - interval: 1m
    input_series:
      - {series: 'weirlog_log_cleaner_uncleanable_logs{instance="i1",node="1"}', values: '0 1x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCompactionFails",alertstate="firing"})'
        eval_time: 15m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCompactionFails",alertstate="firing"})'
        eval_time: 17m
        exp_samples: [{labels: '{}', value: 1}]
  # The scrubber's last pass becomes older than 14 days.
  - interval: 1m
    input_series:
      - {series: 'weirlog_scrub_age_seconds{directory="/data",instance="i1",node="1"}', values: '1209570+60x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogScrubOverdue",alertstate="firing"})'
        eval_time: 15m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogScrubOverdue",alertstate="firing"})'
        eval_time: 17m
        exp_samples: [{labels: '{}', value: 1}]
  # The schema registry passes 80 % of its limit. The other broker does not coordinate it.
  - interval: 1m
    input_series:
      - {series: 'weirlog_schemas_used_bytes{instance="i1",node="1"}', values: '80 81x30'}
      - {series: 'weirlog_schemas_limit_bytes{instance="i1",node="1"}', values: '100x31'}
      - {series: 'weirlog_schemas_used_bytes{instance="i2",node="2"}', values: '0x31'}
      - {series: 'weirlog_schemas_limit_bytes{instance="i2",node="2"}', values: '0x31'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogSchemaRegistryFills",alertstate="firing"})'
        eval_time: 15m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogSchemaRegistryFills",alertstate="firing"})'
        eval_time: 17m
        exp_samples: [{labels: '{}', value: 1}]
  # The node cannot use the store of the archive.
  - interval: 1m
    input_series:
      - {series: 'weirlog_archive_store_failing{instance="i1",node="1"}', values: '0 1x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogArchiveStoreFails",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogArchiveStoreFails",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # The store has lost an object that no disk has.
  - interval: 1m
    input_series:
      - {series: 'weirlog_archive_lost_records{instance="i1",node="1"}', values: '0 100x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogArchiveLoss",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogArchiveLoss",alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  # Uploads to the archive are overdue.
  - interval: 1m
    input_series:
      - {series: 'weirlog_archive_overdue{instance="i1",kind="partition",node="1"}', values: '0 1x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogArchiveBehind",alertstate="firing"})'
        eval_time: 15m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogArchiveBehind",alertstate="firing"})'
        eval_time: 17m
        exp_samples: [{labels: '{}', value: 1}]
  # No sweep of the archive completes.
  - interval: 1m
    input_series:
      - {series: 'weirlog_archive_overdue{instance="i1",kind="sweep",node="1"}', values: '0 1x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogArchiveBehind",alertstate="firing"})'
        eval_time: 17m
        exp_samples: [{labels: '{}', value: 1}]
  # A group's only reader is stuck.
  - interval: 1m
    input_series:
      - {series: 'weirlog_group_lag_seconds{group="g",instance="i1",node="1",topic="t"}', values: '0+60x60'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogGroupLag",alertstate="firing"})'
        eval_time: 30m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogGroupLag",alertstate="firing"})'
        eval_time: 32m
        exp_samples: [{labels: '{}', value: 1}]
  # A client has given its group a name that a shell would run.
  - interval: 1m
    input_series:
      - {series: 'weirlog_group_lag_seconds{group="@o''neill; reboot",instance="i1",node="1",topic="t"}', values: '0+60x60'}
    alert_rule_test:
      - eval_time: 32m
        alertname: WeirlogGroupLag
        exp_alerts:
          - exp_labels: {severity: warning, group: "@o'neill; reboot"}
            exp_annotations:
              summary: "group @o'neill; reboot has left a record unread for 32m 0s"
              description: Its members are too slow, stuck or gone.
              explain: "weirlog explain group -- '@@o'\\''neill; reboot'"
              runbook: docs/runbooks/group-lags.md
  # A queue leaves jobs unfinished for too long.
  - interval: 1m
    input_series:
      - {series: 'weirlog_queue_oldest_seconds{queue="q",instance="i1",node="1"}', values: '0+60x60'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogQueueLag",alertstate="firing"})'
        eval_time: 30m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogQueueLag",alertstate="firing"})'
        eval_time: 32m
        exp_samples: [{labels: '{}', value: 1}]
  # A queue hands out no new jobs.
  - interval: 1m
    input_series:
      - {series: 'weirlog_queue_full{queue="q",instance="i1",node="1"}', values: '0x9 1x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogQueueFull",alertstate="firing"})'
        eval_time: 19m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogQueueFull",alertstate="firing"})'
        eval_time: 21m
        exp_samples: [{labels: '{}', value: 1}]
  # A queue gives up jobs.
  - interval: 1m
    input_series:
      - {series: 'weirlog_queue_outcomes{outcome="dead",queue="q",instance="i1",node="1"}', values: '7x9 9x90'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogQueueJobsDie",alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogQueueJobsDie",alertstate="firing"})'
        eval_time: 11m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogQueueJobsDie",alertstate="firing"})'
        eval_time: 75m
        exp_samples: []
  # A queue loses jobs.
  - interval: 1m
    input_series:
      - {series: 'weirlog_queue_outcomes{outcome="gone",queue="q",instance="i1",node="1"}', values: '7x9 9x90'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogQueueJobsGone",alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogQueueJobsGone",alertstate="firing"})'
        eval_time: 11m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogQueueJobsGone",alertstate="firing"})'
        eval_time: 75m
        exp_samples: []
  # The partition of delayed jobs is offline.
  - interval: 1m
    input_series:
      - {series: 'weirlog_delayed_overdue_jobs{instance="i1",node="1"}', values: '0x9 4x30'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogDelayedJobsOverdue",alertstate="firing"})'
        eval_time: 24m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogDelayedJobsOverdue",alertstate="firing"})'
        eval_time: 26m
        exp_samples: [{labels: '{}', value: 1}]
  # The canary finds a lost record.
  - interval: 1m
    input_series:
      - {series: 'weirlog_canary_anomalies_total{kind="lost",instance="c1"}', values: '0x9 1x90'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCanaryAnomalies",alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCanaryAnomalies",alertstate="firing"})'
        eval_time: 11m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogCanaryAnomalies",alertstate="firing"})'
        eval_time: 75m
        exp_samples: []
  # A short outage passes, and a long one follows.
  - interval: 1m
    input_series:
      - {series: 'weirlog_canary_gap_seconds{check="partition 0",instance="c1"}', values: '0x4 25 0x3 30+60x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCanaryOutage",alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCanaryOutage",alertstate="firing"})'
        eval_time: 6m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCanaryOutage",alertstate="firing"})'
        eval_time: 12m
        exp_samples: [{labels: '{}', value: 1}]
  # A canary in a job of another name stops.
  - interval: 1m
    input_series:
      - {series: 'weirlog_canary_brokers_unchecked{instance="c1"}', values: '0x9 stale'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogCanaryAbsent",alertstate="firing"})'
        eval_time: 19m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogCanaryAbsent",alertstate="firing"})'
        eval_time: 21m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogCanaryAbsent",alertstate="firing"})'
        eval_time: 135m
        exp_samples: []
  # A mirror follows. In the primary's site one waits with the recovery point of its time as a standby, and then stops.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_standby{cluster="west",instance="i1"}', values: '1x40'}
      - {series: 'weirlog_cluster_standby{cluster="east",instance="i2"}', values: '0x40'}
      - {series: 'weirlog_cluster_recovery_point_age_seconds{cluster="west",instance="i1"}', values: '7x40'}
      - {series: 'weirlog_cluster_recovery_point_age_seconds{cluster="east",instance="i2"}', values: '0x40'}
      - {series: 'weirlog_mirror_standby{cluster="west",instance="m1"}', values: '1x40'}
      - {series: 'weirlog_mirror_connected{cluster="west",instance="m1"}', values: '1x40'}
      - {series: 'weirlog_mirror_recovery_point_age_seconds{cluster="west",instance="m1"}', values: '7x40'}
      - {series: 'weirlog_mirror_topics{cluster="west",instance="m1",state="stopped"}', values: '0x40'}
      - {series: 'weirlog_mirror_topics{cluster="west",instance="m1",state="orphaned"}', values: '2x40'}
      - {series: 'weirlog_mirror_stopped_subjects{cluster="west",instance="m1"}', values: '0x40'}
      - {series: 'weirlog_mirror_rights_differ{cluster="west",instance="m1"}', values: '0x40'}
      - {series: 'weirlog_mirror_copying{cluster="west",instance="m1"}', values: '1x40'}
      - {series: 'weirlog_mirror_standby{cluster="west",instance="spare"}', values: '1x40'}
      - {series: 'weirlog_mirror_copying{cluster="west",instance="spare"}', values: '0x40'}
      - {series: 'weirlog_mirror_copying{cluster="east",instance="m2"}', values: '0x19 stale'}
      - {series: 'weirlog_mirror_standby{cluster="east",instance="m2"}', values: '0x19 stale'}
      - {series: 'weirlog_mirror_recovery_point_age_seconds{cluster="east",instance="m2"}', values: '9000+60x19 stale'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname=~"WeirlogMirror.*"})'
        eval_time: 15m
        exp_samples: []
      - expr: 'count(ALERTS{alertname=~"WeirlogMirror.*"})'
        eval_time: 40m
        exp_samples: []
  # The token of a waiting mirror expires. One restart answers a scrape, and at last the token is renewed.
  - interval: 1m
    input_series:
      - {series: 'up{job="mirror",cluster="east",instance="m2"}', values: '1x4 0x9 1 0x9 1x5'}
      - {series: 'weirlog_mirror_connected{job="mirror",cluster="east",instance="m2"}', values: '1x4 stale _x9 0 stale _x9 1x5'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogMirrorDisconnected",alertstate="firing"})'
        eval_time: 19m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogMirrorDisconnected",alertstate="firing"})'
        eval_time: 21m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogMirrorDisconnected",alertstate="firing"})'
        eval_time: 27m
        exp_samples: []
  # A topic and a subject stop, and rights differ.
  - interval: 1m
    input_series:
      - {series: 'weirlog_mirror_topics{cluster="west",instance="m1",state="stopped"}', values: '0x4 1x20'}
      - {series: 'weirlog_mirror_stopped_subjects{cluster="west",instance="m1"}', values: '0x4 1x20'}
      - {series: 'weirlog_mirror_rights_differ{cluster="west",instance="m1"}', values: '0x4 1x20'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogMirrorTopicStopped",alertstate="firing"})'
        eval_time: 6m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogMirrorTopicStopped",alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogMirrorSubjectStopped",alertstate="firing"})'
        eval_time: 6m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogMirrorSubjectStopped",alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogMirrorRightsDiffer",alertstate="firing"})'
        eval_time: 19m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogMirrorRightsDiffer",alertstate="firing"})'
        eval_time: 21m
        exp_samples: [{labels: '{}', value: 1}]
  # The recovery point stands still, and no mirror reports, until the standby is promoted.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_recovery_point_age_seconds{cluster="west",instance="i1"}', values: '7x4 67+60x14 0x5'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogMirrorBehind",alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="WeirlogMirrorBehind",alertstate="firing"})'
        eval_time: 11m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogMirrorBehind",alertstate="firing"})'
        eval_time: 21m
        exp_samples: []
  # A broker restarts meanwhile, and has not read the recovery point yet.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_recovery_point_age_seconds{cluster="west",instance="i1"}', values: '67+60x10'}
      - {series: 'weirlog_cluster_recovery_point_age_seconds{cluster="west",instance="i2"}', values: '67+60x2 stale _ 0 427+60x4'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogMirrorBehind",alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: 'count(ALERTS{alertname="WeirlogMirrorBehind",alertstate="firing"})'
        eval_time: 8m
        exp_samples: [{labels: '{}', value: 1}]
  # The mirror copies, but Prometheus does not read it, or reads it with another label than the nodes.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_standby{cluster="production",instance="i1"}', values: '1x20'}
      - {series: 'weirlog_mirror_standby{cluster="west",instance="m1"}', values: '1x20'}
      - {series: 'weirlog_mirror_connected{cluster="west",instance="m1"}', values: '1x20'}
      - {series: 'weirlog_mirror_recovery_point_age_seconds{cluster="west",instance="m1"}', values: '7x20'}
    promql_expr_test:
      - expr: 'count by (alertname, cluster) (ALERTS{alertname=~"WeirlogMirror.*",alertstate="firing"})'
        eval_time: 16m
        exp_samples: [{labels: '{alertname="WeirlogMirrorDisconnected",cluster="production"}', value: 1}]
  # The nodes of both sites have the same label. The primary hides nothing.
  - interval: 1m
    input_series:
      - {series: 'weirlog_cluster_recovery_point_age_seconds{instance="i1"}', values: '67+60x10'}
      - {series: 'weirlog_cluster_recovery_point_age_seconds{instance="i2"}', values: '0x10'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WeirlogMirrorBehind",alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{labels: '{}', value: 1}]
