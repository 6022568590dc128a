# Alerts for Prometheus. The annotation `runbook` names the page that says what to do. For a list of all alerts, see
# docs/runbooks/README.md#alerts.
#
# Metrics of the cluster are told by all nodes alike, up to how far each has followed: the highest counts. Several clusters
# under one Prometheus need a label `cluster` at their targets, as the chart gives them. `up` is of the scrape job named
# weirlog; a job of another name needs another selector there.
#
# A lost process exports nothing, so an alert on its loss rests on the metrics of others, or on its target. Kubernetes
# removes a target with its pod, so the chart records the expected targets of the canary and of the mirror.
groups:
  - name: weirlog-cluster
    rules:
      - alert: WeirlogPartitionsOffline
        expr: max by (cluster) (weirlog_cluster_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions have no leader'
          description: Nobody can write to them or read from them.
          explain: weirlog explain cluster
          runbook: docs/runbooks/partition-without-leader.md

      - alert: WeirlogRecoveryOpen
        expr: max by (cluster) (weirlog_cluster_recovery_open) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The metadata went back, and a recovery is open
          description: Revoked tokens may be valid again, and disks fill until an operator ends the recovery.
          explain: weirlog explain cluster
          runbook: docs/runbooks/controllers-lost.md#cluster-recovery

      - alert: WeirlogPartitionsUnderMinIsr
        expr: sum by (cluster) (weirlog_partitions_under_min_isr) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} partitions have too few replicas in sync'
          description: Producers that want all replicas to acknowledge are refused.
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md

      - alert: WeirlogPartitionsUnderReplicated
        expr: max by (cluster) (weirlog_cluster_partitions_under_replicated) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} partitions have had a replica out of sync for 15 minutes'
          description: Fewer failures than planned are survived.
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md#a-replica-stays-out-of-sync

      - alert: WeirlogNoActiveController
        expr: max by (cluster) (weirlog_metadata_controller_reachable) < 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No controller decides
          description: Records still flow, but no leader is elected, and nothing about topics or brokers can change.
          explain: weirlog explain cluster
          runbook: docs/runbooks/controllers-lost.md

      - alert: WeirlogTwoActiveControllers
        expr: sum by (cluster) (weirlog_metadata_active_controller) > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} nodes say that they are the active controller'
          description: >-
            Only one of them can decide anything; the other has not noticed, or belongs to another cluster and has the same
            label `cluster`, or none.
          explain: weirlog explain cluster
          runbook: docs/runbooks/separate-clusters.md

      - alert: WeirlogVotersUnwell
        expr: max by (cluster) (weirlog_metadata_voters_unwell) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} voters of the metadata are silent or far behind'
          description: When a majority is lost, nothing about topics or brokers can change.
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md

      - alert: WeirlogBrokersFenced
        expr: max by (cluster) (weirlog_cluster_brokers_fenced) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} brokers are out of service'
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md

      - alert: WeirlogBrokerDemoted
        expr: max by (cluster) (weirlog_cluster_brokers_demoted) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'a broker is slow, or a link between two brokers is broken'
          explain: weirlog explain cluster
          runbook: docs/runbooks/slow-broker.md#repair-the-link

      - alert: WeirlogVersionsDiffer
        expr: count by (cluster) (count by (cluster, version) (weirlog_version)) > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Nodes of several versions have run beside each other for an hour
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md#the-nodes-run-different-versions

  - name: weirlog-node
    rules:
      - alert: WeirlogNodeDown
        expr: up{job=~".*weirlog.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md

      - alert: WeirlogNodesAbsent
        expr: absent(up{job=~".*weirlog.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus knows of no node, neither of one that runs nor of one that is down
          explain: weirlog explain cluster
          runbook: docs/runbooks/node-down.md#prometheus-finds-no-nodes

      - alert: WeirlogNodeRestarts
        expr: resets(process_uptime_seconds[30m]) > 2 and on (instance) weirlog_version
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} has started {{ $value }} times within half an hour'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/node-down.md#the-node-keeps-restarting

      - alert: WeirlogDataDirectoryOffline
        expr: weirlog_data_directory_offline > 0
        labels: {severity: critical}
        annotations:
          summary: 'node {{ $labels.node }} has lost the data directory {{ $labels.directory }}'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-disk-has-failed

      - alert: WeirlogDiskHangs
        expr: weirlog_disk_late > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'the disk under {{ $labels.directory }} of node {{ $labels.node }} hangs or is too slow'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-disk-hangs

      - alert: WeirlogPartitionsFailed
        expr: weirlog_partitions_failed > 0 or weirlog_partitions_unreadable > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} replicas on node {{ $labels.node }} are out of service or cannot be read'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-disk-has-failed

      - alert: WeirlogDamageUnrepairable
        expr: weirlog_partitions_unrepairable > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} replicas on node {{ $labels.node }} have damage that no other replica repairs'
          explain: 'weirlog explain cluster'
          runbook: docs/runbooks/damaged-log.md#no-good-copy

      - alert: WeirlogRecordsCut
        expr: weirlog_partitions_cut > 0
        labels: {severity: critical}
        annotations:
          summary: 'node {{ $labels.node }} has cut records that may have been acknowledged, and keeps {{ $value }} copies'
          explain: weirlog explain cluster
          runbook: docs/runbooks/records-cut.md

      # A node may win an election after an outage before its first scrape, so that no increase is seen.
      - alert: WeirlogUncleanElection
        expr: >-
          increase(weirlog_unclean_elections_total[15m]) > 0
          or (weirlog_unclean_elections_total > 0 unless weirlog_unclean_elections_total offset 15m)
          and on (instance) process_uptime_seconds < 900
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} was elected to lead partitions whose acknowledged records it may lack'
          explain: weirlog explain cluster
          runbook: docs/runbooks/partition-without-leader.md#after-an-unclean-election

      - alert: WeirlogDiskFull
        expr: weirlog_data_directory_full > 0
        labels: {severity: critical}
        annotations:
          summary: 'node {{ $labels.node }} refuses producers: {{ $labels.directory }} is full up to disk.reserve'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-disk-is-full

      - alert: WeirlogDiskAlmostFull
        expr: weirlog_data_directory_usable_bytes / weirlog_data_directory_total_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'node {{ $labels.node }} has {{ $value | humanizePercentage }} of {{ $labels.directory }} left'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-disk-is-full

      - alert: WeirlogDiskFillsWithinADay
        expr: >-
          predict_linear(weirlog_data_directory_usable_bytes[6h], 24 * 3600) < 0
          and weirlog_data_directory_usable_bytes / weirlog_data_directory_total_bytes < 0.4
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'at this rate {{ $labels.directory }} of node {{ $labels.node }} is full within a day'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-disk-is-full

      - alert: WeirlogOpenFilesNearLimit
        expr: process_files_open_files / process_files_max_files > 0.8 and on (instance) weirlog_version
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} has {{ $value | humanizePercentage }} of its files open'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/slow-broker.md#open-files-run-out

      - alert: WeirlogHeapNearlyFull
        expr: weirlog_heap_live_ratio > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'after collections, {{ $value | humanizePercentage }} of the heap of node {{ $labels.node }} is in use'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/slow-broker.md#the-heap-is-nearly-full

      - alert: WeirlogRoomRunsOut
        expr: weirlog_room_used_ratio > 0.9
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} is nearly full of {{ $labels.holder }}: raise {{ $labels.key }}'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/slow-broker.md#a-node-runs-out-of-room

      - alert: WeirlogRecoveryStandsStill
        expr: weirlog_recovery_partitions_remaining > 0 and delta(weirlog_recovery_partitions_remaining[15m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} still has {{ $value }} partitions to open, and opens none'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/disk.md#a-start-makes-no-progress

  - name: weirlog-tls
    rules:
      # A node sets the second metric a month before the end, or later for a short-lived certificate.
      - alert: WeirlogCertificateEndsSoon
        expr: weirlog_tls_certificate_expiry_seconds and weirlog_tls_certificate_renewal_due > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'the certificate "{{ $labels.certificate }}" of node {{ $labels.node }} has {{ $value | humanizeDuration }} left'
          explain: weirlog explain cluster
          runbook: docs/runbooks/certificates.md

      - alert: WeirlogTokenEndsSoon
        expr: weirlog_access_tokens_due > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'clients of node {{ $labels.node }} use {{ $value }} tokens that are near their end'
          explain: weirlog explain cluster
          runbook: docs/runbooks/certificates.md

      - alert: WeirlogCertificateNotTakenIntoUse
        expr: increase(weirlog_tls_reloads_total{result="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} cannot use its changed TLS files, and keeps the former ones'
          description: The node's log gives the reason.
          explain: weirlog explain cluster
          runbook: docs/runbooks/certificates.md

      - alert: WeirlogAcceptsPlainText
        expr: weirlog_tls_mode{mode=~"allow|prefer"} > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} has accepted plain text beside TLS for a day'
          explain: weirlog explain cluster
          runbook: docs/runbooks/certificates.md

  - name: weirlog-replication
    rules:
      - alert: WeirlogReplicationLag
        expr: max by (cluster, node, follower) (weirlog_replication_lag_seconds) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'broker {{ $labels.follower }} has been behind broker {{ $labels.node }} for {{ $value }} s'
          explain: 'weirlog explain broker {{ $labels.follower }}'
          runbook: docs/runbooks/slow-broker.md#a-follower-stays-behind

      - alert: WeirlogIsrFlaps
        expr: sum by (cluster, node) (increase(weirlog_replication_isr_shrinks_total[15m])) > 20
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'in-sync sets led by node {{ $labels.node }} lost {{ $value }} replicas within 15 minutes'
          explain: weirlog explain cluster
          runbook: docs/runbooks/slow-broker.md#replicas-keep-leaving-the-in-sync-set

      - alert: WeirlogCommitsSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (cluster, node, le) (rate(weirlog_replication_watermark_latency_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'a hundredth of the writes led by node {{ $labels.node }} takes {{ $value }} s to be replicated'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/slow-broker.md

      - alert: WeirlogAppendsSlow
        expr: >-
          histogram_quantile(0.99,
          sum by (cluster, node, le) (rate(weirlog_request_seconds_bucket{method=~"ProducerService/(Produce|Append)|kafka/Produce"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'a hundredth of the appends sent to node {{ $labels.node }} takes {{ $value }} s'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/slow-broker.md

      - alert: WeirlogPeersRefused
        expr: sum by (cluster, node, kind) (increase(weirlog_replication_refused_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} got {{ $labels.kind }} from other brokers that make no sense'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/slow-broker.md#a-broker-receives-invalid-messages

      - alert: WeirlogCompactionFails
        expr: weirlog_log_cleaner_uncleanable_logs > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} leaves {{ $value }} logs uncompacted, since that failed'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/damaged-log.md#compaction-fails

      - alert: WeirlogScrubOverdue
        expr: weirlog_scrub_age_seconds > 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} has not scrubbed {{ $labels.directory }} for {{ $value | humanizeDuration }}'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/damaged-log.md#the-scrubber-is-overdue

      - alert: WeirlogSchemaRegistryFills
        expr: weirlog_schemas_used_bytes > 0.8 * weirlog_schemas_limit_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'the schema registry on node {{ $labels.node }} has used more than 80 % of schemas.max.bytes'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/registry-full.md

      - alert: WeirlogArchiveStoreFails
        expr: weirlog_archive_store_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} cannot use the store of the archive'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/archive-fails.md

      - alert: WeirlogArchiveBehind
        expr: weirlog_archive_overdue > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'node {{ $labels.node }} is late with a {{ $labels.kind }} of the archive'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/archive-fails.md

      - alert: WeirlogArchiveLoss
        expr: weirlog_archive_lost_records > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'node {{ $labels.node }} has found archived records missing or damaged'
          explain: 'weirlog explain broker {{ $labels.node }}'
          runbook: docs/runbooks/archive-fails.md

  - name: weirlog-groups
    rules:
      - alert: WeirlogGroupLag
        expr: max by (cluster, group) (weirlog_group_lag_seconds) > 900
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'group {{ $labels.group }} has left a record unread for {{ $value | humanizeDuration }}'
          description: Its members are too slow, stuck or gone.
          # Clients name groups: whatever is in a name is quoted for a shell, and no option.
          explain: >-
            weirlog explain group -- '{{ $labels.group | reReplaceAll "^@" "@@" | reReplaceAll "'" "'\\''" }}'
          runbook: docs/runbooks/group-lags.md

  - name: weirlog-queues
    rules:
      - alert: WeirlogQueueLag
        expr: max by (cluster, queue) (weirlog_queue_oldest_seconds) > 900
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'queue {{ $labels.queue }} has left a job unfinished for {{ $value | humanizeDuration }}'
          description: Its workers are too slow, stuck or gone.
          explain: >-
            weirlog explain queue -- '{{ $labels.queue | reReplaceAll "^@" "@@" | reReplaceAll "'" "'\\''" }}'
          runbook: docs/runbooks/queue-stuck.md#jobs-wait
      - alert: WeirlogQueueFull
        expr: max by (cluster, queue) (weirlog_queue_full) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'queue {{ $labels.queue }} hands out no new jobs'
          description: Too many of its jobs are begun and unfinished.
          explain: >-
            weirlog explain queue -- '{{ $labels.queue | reReplaceAll "^@" "@@" | reReplaceAll "'" "'\\''" }}'
          runbook: docs/runbooks/queue-stuck.md#the-queue-is-full
      - alert: WeirlogQueueJobsDie
        expr: >-
          max by (cluster, queue) (weirlog_queue_outcomes{outcome="dead"})
          - min by (cluster, queue) (min_over_time(weirlog_queue_outcomes{outcome="dead"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'queue {{ $labels.queue }} has given up {{ $value }} jobs within an hour'
          description: Workers buried them, or their last attempt failed.
          explain: >-
            weirlog explain queue -- '{{ $labels.queue | reReplaceAll "^@" "@@" | reReplaceAll "'" "'\\''" }}'
          runbook: docs/runbooks/queue-stuck.md#jobs-die
      - alert: WeirlogQueueJobsGone
        expr: >-
          max by (cluster, queue) (weirlog_queue_outcomes{outcome="gone"})
          - min by (cluster, queue) (min_over_time(weirlog_queue_outcomes{outcome="gone"}[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: 'queue {{ $labels.queue }} has lost {{ $value }} jobs within an hour'
          description: Their records were deleted before they were done.
          explain: >-
            weirlog explain queue -- '{{ $labels.queue | reReplaceAll "^@" "@@" | reReplaceAll "'" "'\\''" }}'
          runbook: docs/runbooks/queue-stuck.md#jobs-are-gone
      - alert: WeirlogDelayedJobsOverdue
        expr: sum by (cluster) (weirlog_delayed_overdue_jobs) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} delayed jobs are due, and cannot enter their topic'
          description: Their partition is offline, or refuses them.
          explain: weirlog explain cluster
          runbook: docs/runbooks/queue-stuck.md#delayed-jobs-are-overdue

  # These stay silent where no canary runs: docs/guides/monitoring.md#the-canary.
  - name: weirlog-canary
    rules:
      - alert: WeirlogCanaryAnomalies
        expr: sum by (cluster, kind) (increase(weirlog_canary_anomalies_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: 'The canary has found {{ $labels.kind }} records within an hour'
          description: Records of other topics may be affected too.
          explain: weirlog explain cluster
          runbook: docs/runbooks/canary-alerts.md#the-canary-has-found-wrong-records

      - alert: WeirlogCanaryOutage
        expr: max by (cluster) (weirlog_canary_gap_seconds) > 20
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'A check of the canary has not worked for {{ $value | humanizeDuration }}'
          description: Other clients may be unable to write, read or commit too.
          explain: weirlog explain cluster
          runbook: docs/runbooks/canary-alerts.md#the-canary-cannot-write-read-or-commit

      - alert: WeirlogCanaryAbsent
        expr: >-
          count by (cluster) (
          last_over_time(weirlog_canary_brokers_unchecked[2h]) or up{job="canary"} == 0 or weirlog_target_expected{job="canary"})
          unless count by (cluster) (weirlog_canary_brokers_unchecked)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The canary does not report
          description: Its other alerts cannot fire.
          explain: weirlog explain cluster
          runbook: docs/runbooks/canary-alerts.md#the-canary-does-not-report

  # These stay silent without a standby. Only the last watches a mirror that waits in the primary's site: docs/guides/mirror.md.
  - name: weirlog-mirror
    rules:
      - alert: WeirlogMirrorTopicStopped
        expr: max by (cluster) (weirlog_mirror_topics{state="stopped"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'The mirror has stopped copying {{ $value }} topics'
          description: A failover would lose their newer records.
          explain: weirlog mirror status
          runbook: docs/runbooks/standby.md#a-topic-is-stopped

      - alert: WeirlogMirrorSubjectStopped
        expr: max by (cluster) (weirlog_mirror_stopped_subjects) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'The mirror has stopped copying {{ $value }} subjects'
          description: After a failover, consumers may be unable to decode records.
          explain: weirlog mirror status
          runbook: docs/runbooks/standby.md#a-subject-is-stopped

      - alert: WeirlogMirrorRightsDiffer
        expr: max by (cluster) (weirlog_mirror_rights_differ) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The standby's logins, roles, rules or quotas do not follow the primary
          description: After a failover, programs may be refused, or may have rights that you have taken away.
          explain: weirlog mirror status
          runbook: docs/runbooks/standby.md#rights-differ

      # The brokers read the recovery point themselves, so this fires whatever has become of the mirror.
      - alert: WeirlogMirrorBehind
        expr: max by (cluster) (weirlog_cluster_recovery_point_age_seconds) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The standby has no recent recovery point
          description: Its mirror is behind or gone, or it follows no primary. A failover would lose more than a minute of records.
          explain: weirlog mirror status
          runbook: docs/runbooks/standby.md#the-recovery-point-is-old

      # A refused login ends the process. Its restarts answer no scrape, or one before they have read the clusters.
      - alert: WeirlogMirrorDisconnected
        expr: >-
          count by (cluster) (up{job="mirror"} == 0 or weirlog_mirror_connected == 0
          or ((weirlog_target_expected{job="mirror"} or weirlog_cluster_standby == 1) unless on (cluster) weirlog_mirror_connected))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A mirror does not report, or cannot read both clusters
          description: It could not begin to copy after a switch, or take over from another mirror.
          explain: weirlog mirror status
          runbook: docs/runbooks/standby.md#a-mirror-is-disconnected
