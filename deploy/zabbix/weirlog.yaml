# What Zabbix watches of a Weirlog node. deploy/zabbix/README.md says how to use it; deploy/zabbix/test tries it.
#
# One item fetches /metrics, and all others take their values out of that. Triggers are the alerts for Prometheus
# (deploy/alerts), of which their tag `alert` names the one. What all nodes tell of their cluster alike is a problem of
# the node with the active controller only, so that it comes once.
#
# A metric may be absent. A node that is only a controller has none of a broker's: those items stay without a value. A
# lag disappears when another broker takes over: it becomes 0, since a trigger recovers only when a value arrives.
# Commands in descriptions contain no group's name, because Zabbix cannot quote it for a shell.
zabbix_export:
  version: '6.0'
  groups:
    - uuid: a571c0d144b14fd4a87a9d9b2aa9fcd6
      name: Templates/Applications
  templates:
    - uuid: 05d1f2218ec24774b997a1659ac15020
      template: Weirlog by HTTP
      name: Weirlog by HTTP
      description: 'One node of Weirlog, a replicated log broker, by what it tells at http.port.'
      groups: [{name: Templates/Applications}]
      tags: [{tag: target, value: weirlog}]
      macros:
        - macro: '{$WEIRLOG.HTTP.PORT}'
          value: '7180'
          description: 'The http.port of the node.'
        - macro: '{$WEIRLOG.HTTP.SCHEME}'
          value: 'http'
          description: 'https for a node with http.tls.'
        - macro: '{$WEIRLOG.GROUP}'
          value: 'Weirlog'
          description: 'The host group with all nodes of this cluster, and no others.'
        - macro: '{$WEIRLOG.TOPIC.MATCHES}'
          value: '.*'
          description: 'Whose sizes are kept, as a regular expression.'
        - macro: '{$WEIRLOG.GROUP.LAG.MAX}'
          value: '900'
          description: 'How many seconds a consumer group may be late.'
        - macro: '{$WEIRLOG.QUEUE.LAG.MAX}'
          value: '900'
          description: 'How many seconds a job may stay unfinished.'
      items:
        - uuid: c065baa9ded7433592ad9ed206e313a4
          name: 'All metrics'
          key: weirlog.metrics
          type: HTTP_AGENT
          url: '{$WEIRLOG.HTTP.SCHEME}://{HOST.CONN}:{$WEIRLOG.HTTP.PORT}/metrics'
          delay: 30s
          timeout: 10s
          history: '0'
          trends: '0'
          value_type: TEXT
          tags: [{tag: component, value: raw}]
        - uuid: 6fd01df7d2d94fd1a1c86b34b81a6283
          name: 'Brokers of the cluster'
          key: weirlog.cluster.brokers
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_brokers', value, '']
          tags: [{tag: component, value: cluster}]
        - uuid: 2911a106d8424f32a5d0835d6efdb4c8
          name: 'Brokers out of service'
          key: weirlog.cluster.brokers.fenced
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_brokers_fenced', value, '']
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: c830c37db6024474bee01e0e7fa4e3df
              name: 'Weirlog: brokers are out of service'
              expression: 'min(/Weirlog by HTTP/weirlog.cluster.brokers.fenced,5m)>0 and last(/Weirlog by HTTP/weirlog.metadata.active.controller)=1'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/node-down.md'
              tags: [{tag: alert, value: WeirlogBrokersFenced}]
        - uuid: 4f367f6ac8c84c85b1c38c4a3d9f0151
          name: 'Demoted brokers'
          key: weirlog.cluster.brokers.demoted
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_brokers_demoted', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: dcd1304656e949d28f8a24a187ad940e
              name: 'Weirlog: a broker is slow, or a link between two brokers is broken'
              expression: 'min(/Weirlog by HTTP/weirlog.cluster.brokers.demoted,1m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/slow-broker.md#repair-the-link'
              tags: [{tag: alert, value: WeirlogBrokerDemoted}]
        - uuid: 669a9639fc5749e3a70c8561b51686b1
          name: 'Partitions of the cluster'
          key: weirlog.cluster.partitions
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_partitions', value, '']
          tags: [{tag: component, value: cluster}]
        - uuid: 8c11533aa1884e44be3e473c9aee2931
          name: 'Partitions without a leader'
          key: weirlog.cluster.partitions.offline
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_partitions_offline', value, '']
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: b82f7ed49bb44ff88c66a7749701f91d
              name: 'Weirlog: partitions have no leader'
              expression: 'min(/Weirlog by HTTP/weirlog.cluster.partitions.offline,1m)>0 and last(/Weirlog by HTTP/weirlog.metadata.active.controller)=1'
              priority: HIGH
              description: 'Nobody can write to them or read from them. To see the cause: weirlog explain cluster. What to do: docs/runbooks/partition-without-leader.md'
              tags: [{tag: alert, value: WeirlogPartitionsOffline}]
        - uuid: 324a31a2b2d04c6bb727f9bfc55989b0
          name: 'Open recovery'
          key: weirlog.cluster.recovery.open
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_recovery_open', value, '']
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: b1ac1b74239c42b6859a21b7f0a49be7
              name: 'Weirlog: a recovery is open'
              expression: 'min(/Weirlog by HTTP/weirlog.cluster.recovery.open,1m)>0 and last(/Weirlog by HTTP/weirlog.metadata.active.controller)=1'
              priority: HIGH
              description: 'The metadata went back to an older state. To see the cause: weirlog explain cluster. What to do: docs/runbooks/controllers-lost.md#cluster-recovery'
              tags: [{tag: alert, value: WeirlogRecoveryOpen}]
        - uuid: cd8adb1cb8654d439af5134d92b64b1d
          name: 'Partitions with a replica out of sync'
          key: weirlog.cluster.partitions.under.replicated
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_cluster_partitions_under_replicated', value, '']
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: 7b061e5e59f04cb7a53a00a635eb3bc9
              name: 'Weirlog: partitions have had a replica out of sync for 15 minutes'
              expression: 'min(/Weirlog by HTTP/weirlog.cluster.partitions.under.replicated,15m)>0 and last(/Weirlog by HTTP/weirlog.metadata.active.controller)=1'
              priority: WARNING
              description: 'Fewer failures than planned are survived. To see the cause: weirlog explain cluster. What to do: docs/runbooks/node-down.md#a-replica-stays-out-of-sync'
              tags: [{tag: alert, value: WeirlogPartitionsUnderReplicated}]
        - uuid: 5afa619502c44e288764dd87dbf03022
          name: 'Voters unwell'
          key: weirlog.metadata.voters.unwell
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          description: 'Told by the active controller; 0 elsewhere.'
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_metadata_voters_unwell', value, '']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: MATCHES_REGEX, parameters: ['^[0-9]'], error_handler: CUSTOM_VALUE, error_handler_params: '0'}
          tags: [{tag: component, value: metadata}]
          triggers:
            - uuid: a5fd6860e7b441fb971f7f2ebfd1e842
              name: 'Weirlog: voters of the metadata are silent or far behind'
              expression: 'min(/Weirlog by HTTP/weirlog.metadata.voters.unwell,5m)>0'
              priority: WARNING
              description: 'When a majority is lost, nothing about topics or brokers can change. To see the cause: weirlog explain cluster. What to do: docs/runbooks/node-down.md'
              tags: [{tag: alert, value: WeirlogVotersUnwell}]
        - uuid: 570d38907e934c01951580205e827a60
          name: 'Active controller'
          key: weirlog.metadata.active.controller
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          description: '1 on the node whose controller decides.'
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_metadata_active_controller', value, '']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: metadata}]
        - uuid: 412713c3c7fd48be9a28cb01981f7c14
          name: 'Active controllers of the cluster'
          key: weirlog.cluster.active.controllers
          type: CALCULATED
          params: 'sum(last_foreach(/*/weirlog.metadata.active.controller?[group="{$WEIRLOG.GROUP}"],2m))'
          delay: 30s
          value_type: FLOAT
          tags: [{tag: component, value: metadata}]
          triggers:
            - uuid: 8fa7cab05cb148c1ac2b1c801c082d78
              name: 'Weirlog: no controller decides'
              expression: 'max(/Weirlog by HTTP/weirlog.cluster.active.controllers,1m)=0'
              priority: HIGH
              description: 'Records still flow, but no leader is elected, and nothing about topics or brokers can change. To see the cause: weirlog explain cluster. What to do: docs/runbooks/controllers-lost.md'
              tags: [{tag: alert, value: WeirlogNoActiveController}]
            - uuid: 5a649c0f87624f40ac6ade719ca003f7
              name: 'Weirlog: several nodes say that they are the active controller'
              expression: 'min(/Weirlog by HTTP/weirlog.cluster.active.controllers,5m)>1'
              priority: HIGH
              description: 'Only one of them can decide anything. The others have not noticed, or belong to another cluster: see the macro {$WEIRLOG.GROUP}. To see the cause: weirlog explain cluster. What to do: docs/runbooks/separate-clusters.md'
              tags: [{tag: alert, value: WeirlogTwoActiveControllers}]
        - uuid: eb6f784ad42a41dfa687f5df04568c40
          name: 'Version'
          key: weirlog.version
          type: DEPENDENT
          delay: '0'
          value_type: CHAR
          trends: '0'
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_version', label, 'version']
            - {type: DISCARD_UNCHANGED_HEARTBEAT, parameters: [1d]}
          tags: [{tag: component, value: node}]
        - uuid: 92b5410c510c47138392d2d6a5089941
          name: 'Up for'
          key: weirlog.uptime
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: uptime
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['process_uptime_seconds', value, '']
          tags: [{tag: component, value: node}]
          triggers:
            - uuid: 5a28a2bcf42f4a36b6aeff48d984a102
              name: 'Weirlog: the node does not answer'
              expression: 'nodata(/Weirlog by HTTP/weirlog.uptime,2m)=1'
              priority: HIGH
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/node-down.md'
              tags: [{tag: alert, value: WeirlogNodeDown}]
        - uuid: c16b32509c9045f883651b6aa8eeb6bd
          name: 'Started at'
          key: weirlog.started
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: unixtime
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['process_start_time_seconds', value, '']
          tags: [{tag: component, value: node}]
          triggers:
            - uuid: c3091e29914f467884d1a4d4a0b209d4
              name: 'Weirlog: the node has started several times within half an hour'
              expression: 'changecount(/Weirlog by HTTP/weirlog.started,30m)>2'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/node-down.md#the-node-keeps-restarting'
              tags: [{tag: alert, value: WeirlogNodeRestarts}]
        - uuid: 18c23a06861042618ea80b55d7d2c998
          name: 'Processors in use'
          key: weirlog.cpu
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: '%'
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['process_cpu_usage', value, '']
            - {type: MULTIPLIER, parameters: ['100']}
          tags: [{tag: component, value: node}]
        - uuid: 0e3a67cd163445b78e0a344c2a8fec31
          name: 'Threads'
          key: weirlog.threads
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['jvm_threads_live_threads', value, '']
          tags: [{tag: component, value: node}]
        - uuid: eb86f10670524fe78965b1ace779da52
          name: 'Files that may be open'
          key: weirlog.files.max
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['process_files_max_files', value, '']
          tags: [{tag: component, value: node}]
        - uuid: 3ade78567e034b3c9e2bd72103dcc637
          name: 'Open files'
          key: weirlog.files.open
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['process_files_open_files', value, '']
          tags: [{tag: component, value: node}]
          triggers:
            - uuid: 1dec2dcafa074b3bbe706a9629becafc
              name: 'Weirlog: the node has more than 80 % of its files open'
              expression: 'min(/Weirlog by HTTP/weirlog.files.open,5m)>0.8*last(/Weirlog by HTTP/weirlog.files.max)'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/slow-broker.md#open-files-run-out'
              tags: [{tag: alert, value: WeirlogOpenFilesNearLimit}]
        - uuid: 942f45c92d1f419895a78f30290924cf
          name: 'Heap in use'
          key: weirlog.heap.used
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['jvm_memory_used_bytes{area="heap"}', function, 'sum']
          tags: [{tag: component, value: memory}]
        - uuid: a38a356c8c614922a7e434f085dea1ea
          name: 'Heap that data may fill'
          key: weirlog.heap.max
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['jvm_gc_max_data_size_bytes', value, '']
          tags: [{tag: component, value: memory}]
        - uuid: aca4a415e6c14280a2a1489913174526
          name: 'Heap after collections'
          key: weirlog.heap.live
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['jvm_gc_live_data_size_bytes', value, '']
          tags: [{tag: component, value: memory}]
        - uuid: 6b1f0c5e7d3a4e29a84c52d90f7b13e6
          name: 'Used part of the heap after collections'
          key: weirlog.heap.live.ratio
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_heap_live_ratio', value, '']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: memory}]
          triggers:
            - uuid: 3744873e6a394d649ee0765254960039
              name: 'Weirlog: after collections, more than 90 % of the heap is in use'
              expression: 'min(/Weirlog by HTTP/weirlog.heap.live.ratio,5m)>0.9'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/slow-broker.md#the-heap-is-nearly-full'
              tags: [{tag: alert, value: WeirlogHeapNearlyFull}]
        - uuid: c91e69e2aeb94145844deb9b06f2092d
          name: 'Used part of the fullest limit of heap, files and coordinators'
          key: weirlog.room.used
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_room_used_ratio', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: memory}]
          triggers:
            - uuid: b996db7f20954ba0be4af55cf5c8aea4
              name: 'Weirlog: the node has used more than 90 % of its room'
              expression: 'min(/Weirlog by HTTP/weirlog.room.used,2m)>0.9'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/slow-broker.md#a-node-runs-out-of-room'
              tags: [{tag: alert, value: WeirlogRoomRunsOut}]
        - uuid: deeec6befdb54620bc219c0a12cd7673
          name: 'Memory outside the heap'
          key: weirlog.buffers.used
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['jvm_buffer_memory_used_bytes', function, 'sum']
          tags: [{tag: component, value: memory}]
        - uuid: 8c893f1160604acab9a396daa7b2a628
          name: 'Memory that requests hold'
          key: weirlog.request.memory
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_request_memory_bytes', function, 'sum']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: memory}]
        - uuid: 966dd89dd1094d259c2247c64cf89a9b
          name: 'Replicas here'
          key: weirlog.partitions
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: partitions}]
        - uuid: 3a8a5358e4fb477f86f35025ba14740f
          name: 'Partitions led here'
          key: weirlog.partitions.leading
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions_leading', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: partitions}]
        - uuid: c9f96f61edc048ed80251a70872bb9bb
          name: 'Certificates that are due for renewal'
          key: weirlog.tls.due
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_tls_certificate_renewal_due', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: tls}]
          triggers:
            - uuid: 68b82856148e43f290329cd146095ecf
              name: 'Weirlog: a TLS certificate is near its end'
              expression: 'min(/Weirlog by HTTP/weirlog.tls.due,5m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/certificates.md'
              tags: [{tag: alert, value: WeirlogCertificateEndsSoon}]
        - uuid: 884d076c8dfe496ab54a149c8fa5bf5c
          name: 'Tokens in use that are due for renewal'
          key: weirlog.tokens.due
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_access_tokens_due', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: security}]
          triggers:
            - uuid: 98b7196917c24d1595f2e640e1b97b70
              name: 'Weirlog: a token in use is near its end'
              expression: 'min(/Weirlog by HTTP/weirlog.tokens.due,5m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/certificates.md'
              tags: [{tag: alert, value: WeirlogTokenEndsSoon}]
        - uuid: ea8b4efd3e4046d98c632dbb8b63b6ad
          name: 'Changes of TLS files that cannot be used'
          key: weirlog.tls.reloads.failed
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_tls_reloads_total{result="failed"}', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: SIMPLE_CHANGE, parameters: ['']}
          tags: [{tag: component, value: tls}]
          triggers:
            - uuid: 5d8becbe0dfe48a4a17da4d249ba7d41
              name: 'Weirlog: the node cannot use its changed TLS files'
              expression: 'sum(/Weirlog by HTTP/weirlog.tls.reloads.failed,1h)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/certificates.md'
              tags: [{tag: alert, value: WeirlogCertificateNotTakenIntoUse}]
        - uuid: addbb5fe6ddc498ea3a07dd649997968
          name: 'Accepts plain text beside TLS'
          key: weirlog.tls.transitional
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_tls_mode{mode=~"allow|prefer"}', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: tls}]
          triggers:
            - uuid: 498d8f09826649ffb4605f9d4f6e4b74
              name: 'Weirlog: the node has accepted plain text beside TLS for a day'
              expression: 'min(/Weirlog by HTTP/weirlog.tls.transitional,1d)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/certificates.md'
              tags: [{tag: alert, value: WeirlogAcceptsPlainText}]
        - uuid: 93825ce40818423b84fd0505a4b031a3
          name: 'Replicas whose reads fail'
          key: weirlog.partitions.unreadable
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions_unreadable', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: partitions}]
        - uuid: 7a7ab6a46241425f81a49e2860a52828
          name: 'Replicas out of service'
          key: weirlog.partitions.failed
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions_failed', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: partitions}]
          triggers:
            - uuid: dea64e64b22d4b61a3cc497865c18f6b
              name: 'Weirlog: replicas on this node are out of service or cannot be read'
              expression: 'min(/Weirlog by HTTP/weirlog.partitions.failed,1m)>0 or min(/Weirlog by HTTP/weirlog.partitions.unreadable,1m)>0'
              priority: HIGH
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-disk-has-failed'
              tags: [{tag: alert, value: WeirlogPartitionsFailed}]
        - uuid: f88a4afc096c40069bd0540715c106d4
          name: 'Replicas with damage that no other replica repairs'
          key: weirlog.partitions.unrepairable
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions_unrepairable', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: partitions}]
          triggers:
            - uuid: ffcbdf6d01084ff9a59ac55d38dd45fe
              name: 'Weirlog: replicas on this node have damage that no other replica repairs'
              expression: 'min(/Weirlog by HTTP/weirlog.partitions.unrepairable,5m)>0'
              priority: HIGH
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/damaged-log.md#no-good-copy'
              tags: [{tag: alert, value: WeirlogDamageUnrepairable}]
        - uuid: 6c1f0d7be5a24c38b1f4927d30a85e6c
          name: 'Directories whose disk hangs or is too slow'
          key: weirlog.disks.late
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_disk_late', function, 'sum']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: disks}]
          triggers:
            - uuid: 3b9e47a1d08c4f52a6d3c5e8f1204b97
              name: 'Weirlog: a disk of this node hangs or is too slow'
              expression: 'min(/Weirlog by HTTP/weirlog.disks.late,1m)>0'
              priority: HIGH
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-disk-hangs'
              tags: [{tag: alert, value: WeirlogDiskHangs}]
        - uuid: 0fb357a4c2504f6e9552f48fc53c6199
          name: 'Partitions led here with too few replicas in sync'
          key: weirlog.partitions.under.min.isr
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions_under_min_isr', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: partitions}]
          triggers:
            - uuid: af1e9459e7f041c581557d5ed587f3a8
              name: 'Weirlog: partitions led here have too few replicas in sync'
              expression: 'min(/Weirlog by HTTP/weirlog.partitions.under.min.isr,1m)>0'
              priority: HIGH
              description: 'Producers that want all replicas to acknowledge are refused. To see the cause: weirlog explain cluster. What to do: docs/runbooks/node-down.md'
              tags: [{tag: alert, value: WeirlogPartitionsUnderMinIsr}]
        - uuid: a21cdcf37a3e4ec1a9107fc0861973af
          name: 'Partitions still to be opened'
          key: weirlog.recovery.remaining
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_recovery_partitions_remaining', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: partitions}]
          triggers:
            - uuid: 715cd217bb3f43d78306513545aa8efa
              name: 'Weirlog: the node still has partitions to open, and opens none'
              expression: 'min(/Weirlog by HTTP/weirlog.recovery.remaining,20m)>0 and max(/Weirlog by HTTP/weirlog.recovery.remaining,20m)=min(/Weirlog by HTTP/weirlog.recovery.remaining,20m)'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-start-makes-no-progress'
              tags: [{tag: alert, value: WeirlogRecoveryStandsStill}]
        - uuid: cd1572b7213743898ae3cc549899bfaa
          name: 'Replicas that left in-sync sets'
          key: weirlog.isr.shrinks
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_replication_isr_shrinks_total', value, '']
              error_handler: DISCARD_VALUE
            - {type: SIMPLE_CHANGE, parameters: ['']}
          tags: [{tag: component, value: replication}]
          triggers:
            - uuid: abd85b86e9d943efa721224c5871c9b0
              name: 'Weirlog: in-sync sets led here lose replicas again and again'
              expression: 'sum(/Weirlog by HTTP/weirlog.isr.shrinks,15m)>20'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/slow-broker.md#replicas-keep-leaving-the-in-sync-set'
              tags: [{tag: alert, value: WeirlogIsrFlaps}]
        - uuid: c6b8a54163d74494beff9a6747a48175
          name: 'Refused from other brokers'
          key: weirlog.replication.refused
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_replication_refused_total', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: SIMPLE_CHANGE, parameters: ['']}
          tags: [{tag: component, value: replication}]
          triggers:
            - uuid: a2ad4b177de2476895e910e71805a1a0
              name: 'Weirlog: other brokers send what makes no sense'
              expression: 'sum(/Weirlog by HTTP/weirlog.replication.refused,15m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/slow-broker.md#a-broker-receives-invalid-messages'
              tags: [{tag: alert, value: WeirlogPeersRefused}]
        - uuid: 43708f1eed36485c9cbda6df0eb8e47d
          name: 'Writes replicated'
          key: weirlog.commits.rate
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: Wps
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_replication_watermark_latency_seconds_count', function, 'sum']
              error_handler: DISCARD_VALUE
            - {type: CHANGE_PER_SECOND, parameters: ['']}
          tags: [{tag: component, value: replication}]
        - uuid: 2856e0e7c8704646897e09fd37ae3a6d
          name: 'Writes replicated within 2 s'
          key: weirlog.commits.fast.rate
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: Wps
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_replication_watermark_latency_seconds_bucket{le="2.0"}', function, 'sum']
              error_handler: DISCARD_VALUE
            - {type: CHANGE_PER_SECOND, parameters: ['']}
          tags: [{tag: component, value: replication}]
          triggers:
            - uuid: e4c593c78b6943bd85f730b72498e7e5
              name: 'Weirlog: more than a hundredth of the writes takes over 2 s to be replicated'
              expression: 'avg(/Weirlog by HTTP/weirlog.commits.fast.rate,10m)<0.99*avg(/Weirlog by HTTP/weirlog.commits.rate,10m)'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/slow-broker.md'
              tags: [{tag: alert, value: WeirlogCommitsSlow}]
        - uuid: 6fd6b699aa7c46088df406595617b935
          name: 'Requests answered'
          key: weirlog.requests.rate
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: rps
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_request_seconds_count', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: CHANGE_PER_SECOND, parameters: ['']}
          tags: [{tag: component, value: requests}]
        - uuid: ee7423ffca474ac7ab6c586703c2e9f2
          name: 'Requests answered with an error'
          key: weirlog.requests.failed.rate
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: rps
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_request_seconds_count{code!="OK"}', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: CHANGE_PER_SECOND, parameters: ['']}
          tags: [{tag: component, value: requests}]
        - uuid: 3dc9fd72493d494486f10cfbebc0c843
          name: 'Appends answered'
          key: weirlog.appends.rate
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: rps
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_request_seconds_count{method=~"ProducerService/(Produce|Append)|kafka/Produce"}', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: CHANGE_PER_SECOND, parameters: ['']}
          tags: [{tag: component, value: requests}]
        - uuid: 4b3ee98f7e2c467e94c93ecd95050721
          name: 'Appends answered within 1 s'
          key: weirlog.appends.fast.rate
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: rps
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_request_seconds_bucket{method=~"ProducerService/(Produce|Append)|kafka/Produce",le="1.0"}', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
            - {type: CHANGE_PER_SECOND, parameters: ['']}
          tags: [{tag: component, value: requests}]
          triggers:
            - uuid: d8a52c8002bb4e909e04013635df6182
              name: 'Weirlog: more than a hundredth of the appends takes over 1 s'
              expression: 'avg(/Weirlog by HTTP/weirlog.appends.fast.rate,10m)<0.99*avg(/Weirlog by HTTP/weirlog.appends.rate,10m)'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/slow-broker.md'
              tags: [{tag: alert, value: WeirlogAppendsSlow}]
        - uuid: 6786eb8eb684411797ce3b8d1753a78f
          name: 'Connections of clients'
          key: weirlog.connections
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_connections_open', function, 'sum']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: requests}]
        - uuid: f7e9d98dd0f143e7b35a0edb6cbb14df
          name: 'Copies of cut records'
          key: weirlog.partitions.cut
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_partitions_cut', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: a17f97bd697f4bfdbf99700ff780ffa9
              name: 'Weirlog: the node has cut records that may have been acknowledged'
              expression: 'last(/Weirlog by HTTP/weirlog.partitions.cut)>0'
              priority: HIGH
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/records-cut.md'
              tags: [{tag: alert, value: WeirlogRecordsCut}]
        - uuid: bc865263dd864a91911d6baca20024b9
          name: 'Unclean elections won'
          key: weirlog.unclean.elections
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_unclean_elections_total', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: cluster}]
          triggers:
            - uuid: 20d3b7f1182f4461985ef82857f7bcde
              name: 'Weirlog: the node has won an unclean election'
              expression: 'last(/Weirlog by HTTP/weirlog.unclean.elections)>min(/Weirlog by HTTP/weirlog.unclean.elections,15m) or (last(/Weirlog by HTTP/weirlog.unclean.elections)>0 and last(/Weirlog by HTTP/weirlog.uptime)<900)'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/partition-without-leader.md#after-an-unclean-election'
              tags: [{tag: alert, value: WeirlogUncleanElection}]
        - uuid: 71a34ec44a974f75a277a1569cda8124
          name: 'Logs left uncompacted'
          key: weirlog.cleaner.uncleanable
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_log_cleaner_uncleanable_logs', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: disks}]
          triggers:
            - uuid: 0001c2f18e2c416fad54e8763d6ffb18
              name: 'Weirlog: the node leaves logs uncompacted, since that failed'
              expression: 'min(/Weirlog by HTTP/weirlog.cleaner.uncleanable,15m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/damaged-log.md#compaction-fails'
              tags: [{tag: alert, value: WeirlogCompactionFails}]
        - uuid: 6c1314e27add4a3eb4cee9e2d6c19910
          name: 'Overdue delayed jobs'
          key: weirlog.delayed.overdue
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_delayed_overdue_jobs', value, '']
              error_handler: DISCARD_VALUE
          tags: [{tag: component, value: queues}]
          triggers:
            - uuid: 3d08df1fd9ca464f9c11ce2f4cc81684
              name: 'Weirlog: delayed jobs cannot enter their topic'
              expression: 'min(/Weirlog by HTTP/weirlog.delayed.overdue,2m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain cluster. What to do: docs/runbooks/queue-stuck.md#delayed-jobs-are-overdue'
              tags: [{tag: alert, value: WeirlogDelayedJobsOverdue}]
        - uuid: 5b0e7c1d92a44f6b8c3d1e7a64f09b21
          name: 'Time since the least recent pass of the scrubber'
          key: weirlog.scrub.age
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: s
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_scrub_age_seconds', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: disks}]
          triggers:
            - uuid: c84f20a6d1734e59a7b2f63e0d18c547
              name: 'Weirlog: the node has not scrubbed a data directory for 14 days'
              expression: 'min(/Weirlog by HTTP/weirlog.scrub.age,15m)>1209600'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/damaged-log.md#the-scrubber-is-overdue'
              tags: [{tag: alert, value: WeirlogScrubOverdue}]
        - uuid: 8637890d20994a68a99ba4e43161c98d
          name: 'Limit of the schema registry'
          key: weirlog.schemas.limit
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_schemas_limit_bytes', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: schemas}]
        - uuid: 67df9310b3e14cf4bfed5e929a5bd6a4
          name: 'Size of the schema registry'
          key: weirlog.schemas.used
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          units: B
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_schemas_used_bytes', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: schemas}]
          triggers:
            - uuid: 2e608492bf6b44f0ba8e2feb3359f6b7
              name: 'Weirlog: the schema registry is nearly full'
              expression: 'min(/Weirlog by HTTP/weirlog.schemas.used,15m)>0.8*last(/Weirlog by HTTP/weirlog.schemas.limit)'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/registry-full.md'
              tags: [{tag: alert, value: WeirlogSchemaRegistryFills}]
        - uuid: 9652dd68d8cb4ecf95d6a97f22a06f0c
          name: 'The node cannot use the store of the archive'
          key: weirlog.archive.store.failing
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_archive_store_failing', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: archive}]
          triggers:
            - uuid: 74adc8bf6adf4f28ab141051bc88ce71
              name: 'Weirlog: the node cannot use the store of the archive'
              expression: 'min(/Weirlog by HTTP/weirlog.archive.store.failing,5m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/archive-fails.md'
              tags: [{tag: alert, value: WeirlogArchiveStoreFails}]
        - uuid: 19a360e34538493f8170e4aafa9c5311
          name: 'Work on the archive is overdue'
          key: weirlog.archive.overdue
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_archive_overdue', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: archive}]
          triggers:
            - uuid: 6ecbeabe8ff24d109cc175b696341cc7
              name: 'Weirlog: work on the archive is overdue'
              expression: 'min(/Weirlog by HTTP/weirlog.archive.overdue,15m)>0'
              priority: WARNING
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/archive-fails.md'
              tags: [{tag: alert, value: WeirlogArchiveBehind}]
        - uuid: 0fa264b9a7894fd0b109be03c44d79c4
          name: 'Archived records that are lost'
          key: weirlog.archive.lost.records
          type: DEPENDENT
          delay: '0'
          value_type: FLOAT
          master_item: {key: weirlog.metrics}
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: ['weirlog_archive_lost_records', function, 'max']
              error_handler: CUSTOM_VALUE
              error_handler_params: '0'
          tags: [{tag: component, value: archive}]
          triggers:
            - uuid: d2f038f98f744f4e968b1304eea3b80d
              name: 'Weirlog: the archive has lost records'
              expression: 'min(/Weirlog by HTTP/weirlog.archive.lost.records,5m)>0'
              priority: HIGH
              description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/archive-fails.md'
              tags: [{tag: alert, value: WeirlogArchiveLoss}]
      discovery_rules:
        - uuid: 47c2c7cbcacc42aba2c55aac6afc934e
          name: 'Data directories'
          key: weirlog.directories
          type: DEPENDENT
          delay: '0'
          lifetime: 7d
          master_item: {key: weirlog.metrics}
          preprocessing:
            - {type: PROMETHEUS_TO_JSON, parameters: [weirlog_data_directory_total_bytes]}
          lld_macro_paths: [{lld_macro: '{#DIRECTORY}', path: '$.labels[''directory'']'}]
          item_prototypes:
            - uuid: e8f3c5ab3b9e4dadb774a6a7d8058989
              name: '{#DIRECTORY}: size'
              key: 'weirlog.directory.total[{#DIRECTORY}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              units: B
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_data_directory_total_bytes{directory="{#DIRECTORY}"}', value, '']
              tags: [{tag: component, value: disks}]
            - uuid: f1bf163b5ecc4683a85d0edff0664ecd
              name: '{#DIRECTORY}: left'
              key: 'weirlog.directory.usable[{#DIRECTORY}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              units: B
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_data_directory_usable_bytes{directory="{#DIRECTORY}"}', value, '']
              tags: [{tag: component, value: disks}]
              trigger_prototypes:
                - uuid: eef0620af6f1475eb8c69def9548ba80
                  name: 'Weirlog: less than 10 % of {#DIRECTORY} is left'
                  expression: 'max(/Weirlog by HTTP/weirlog.directory.usable[{#DIRECTORY}],5m)<0.1*last(/Weirlog by HTTP/weirlog.directory.total[{#DIRECTORY}])'
                  priority: HIGH
                  description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-disk-is-full'
                  tags: [{tag: alert, value: WeirlogDiskAlmostFull}]
                - uuid: 0ad94768e2cf460b90c1da21e8dc1cba
                  name: 'Weirlog: at this rate {#DIRECTORY} is full within a day'
                  expression: 'forecast(/Weirlog by HTTP/weirlog.directory.usable[{#DIRECTORY}],6h,1d)<0 and last(/Weirlog by HTTP/weirlog.directory.usable[{#DIRECTORY}])<0.4*last(/Weirlog by HTTP/weirlog.directory.total[{#DIRECTORY}])'
                  priority: WARNING
                  description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-disk-is-full'
                  tags: [{tag: alert, value: WeirlogDiskFillsWithinADay}]
            - uuid: 8a8ef38adb7a47078b608688f894fe39
              name: '{#DIRECTORY}: full'
              key: 'weirlog.directory.full[{#DIRECTORY}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_data_directory_full{directory="{#DIRECTORY}"}', value, '']
              tags: [{tag: component, value: disks}]
              trigger_prototypes:
                - uuid: 21413860e9474d8f975e610a171f4f3b
                  name: 'Weirlog: producers are refused, {#DIRECTORY} is full up to disk.reserve'
                  expression: 'last(/Weirlog by HTTP/weirlog.directory.full[{#DIRECTORY}])>0'
                  priority: HIGH
                  description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-disk-is-full'
                  tags: [{tag: alert, value: WeirlogDiskFull}]
            - uuid: 93135b9e9683411a886ff38cebe15296
              name: '{#DIRECTORY}: offline'
              key: 'weirlog.directory.offline[{#DIRECTORY}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_data_directory_offline{directory="{#DIRECTORY}"}', value, '']
              tags: [{tag: component, value: disks}]
              trigger_prototypes:
                - uuid: bbfa74e0cddb403e85d4aeb7db9d7746
                  name: 'Weirlog: the node has lost the data directory {#DIRECTORY}'
                  expression: 'last(/Weirlog by HTTP/weirlog.directory.offline[{#DIRECTORY}])>0'
                  priority: HIGH
                  description: 'To see the cause: weirlog explain broker ID. What to do: docs/runbooks/disk.md#a-disk-has-failed'
                  tags: [{tag: alert, value: WeirlogDataDirectoryOffline}]
        - uuid: f739f5773544484facf204a13b170189
          name: 'Followers'
          key: weirlog.followers
          type: DEPENDENT
          delay: '0'
          lifetime: 7d
          master_item: {key: weirlog.metrics}
          preprocessing:
            - {type: PROMETHEUS_TO_JSON, parameters: [weirlog_replication_lag_seconds]}
          lld_macro_paths: [{lld_macro: '{#FOLLOWER}', path: '$.labels[''follower'']'}]
          item_prototypes:
            - uuid: 7d7529c0fdc44f53a4b19c3a5893f44d
              name: 'Broker {#FOLLOWER}: records that it lacks'
              key: 'weirlog.follower.lag.records[{#FOLLOWER}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_replication_lag_records{follower="{#FOLLOWER}"}', value, '']
                  error_handler: CUSTOM_VALUE
                  error_handler_params: '0'
              tags: [{tag: component, value: replication}]
            - uuid: ad93fae572a442549bc4daef98e87590
              name: 'Broker {#FOLLOWER}: behind for'
              key: 'weirlog.follower.lag.seconds[{#FOLLOWER}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              units: s
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_replication_lag_seconds{follower="{#FOLLOWER}"}', value, '']
                  error_handler: CUSTOM_VALUE
                  error_handler_params: '0'
              tags: [{tag: component, value: replication}]
              trigger_prototypes:
                - uuid: af7dc7ed6e9c4facb76f11d93e45f168
                  name: 'Weirlog: broker {#FOLLOWER} has been behind this one for more than 10 s'
                  expression: 'min(/Weirlog by HTTP/weirlog.follower.lag.seconds[{#FOLLOWER}],5m)>10'
                  priority: WARNING
                  description: 'To see the cause: weirlog explain broker {#FOLLOWER}. What to do: docs/runbooks/slow-broker.md#a-follower-stays-behind'
                  tags: [{tag: alert, value: WeirlogReplicationLag}]
        - uuid: 4f9a68800425456d8af592806cb327b3
          name: 'Topics'
          key: weirlog.topics
          type: DEPENDENT
          delay: '0'
          lifetime: 7d
          master_item: {key: weirlog.metrics}
          preprocessing:
            - {type: PROMETHEUS_TO_JSON, parameters: [weirlog_topic_size_bytes]}
          lld_macro_paths: [{lld_macro: '{#TOPIC}', path: '$.labels[''topic'']'}]
          filter:
            conditions: [{macro: '{#TOPIC}', value: '{$WEIRLOG.TOPIC.MATCHES}', formulaid: A}]
          item_prototypes:
            - uuid: 59bc81996c3447e9b987997dd4844e81
              name: 'Topic {#TOPIC}: size here'
              key: 'weirlog.topic.size[{#TOPIC}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              units: B
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_topic_size_bytes{topic="{#TOPIC}"}', value, '']
                  error_handler: DISCARD_VALUE
              tags: [{tag: component, value: topics}]
        - uuid: 3ca438e7686b4b978f4edae3071a4382
          name: 'Consumer groups'
          key: weirlog.groups
          type: DEPENDENT
          delay: '0'
          lifetime: 7d
          master_item: {key: weirlog.metrics}
          preprocessing:
            - {type: PROMETHEUS_TO_JSON, parameters: [weirlog_group_members]}
          lld_macro_paths: [{lld_macro: '{#GROUP}', path: '$.labels[''group'']'}]
          item_prototypes:
            - uuid: 0fc05022dbe2493387ba26812d7b1bdb
              name: 'Group {#GROUP}: members'
              key: 'weirlog.group.members[{#GROUP}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_group_members{group="{#GROUP}"}', value, '']
                  error_handler: DISCARD_VALUE
              tags: [{tag: component, value: groups}]
            - uuid: 221c73f1f03841b58fa57f7bfda96f8d
              name: 'Group {#GROUP}: records behind'
              key: 'weirlog.group.lag.records[{#GROUP}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_group_lag_records{group="{#GROUP}"}', function, 'sum']
                  error_handler: CUSTOM_VALUE
                  error_handler_params: '0'
              tags: [{tag: component, value: groups}]
            - uuid: 92a355a111cd449bbe1fe79844b3ec0f
              name: 'Group {#GROUP}: behind for'
              key: 'weirlog.group.lag.seconds[{#GROUP}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              units: s
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_group_lag_seconds{group="{#GROUP}"}', function, 'max']
                  error_handler: CUSTOM_VALUE
                  error_handler_params: '0'
              tags: [{tag: component, value: groups}]
              trigger_prototypes:
                - uuid: 04c45fcc95ee4cbbac63ec618a2b3841
                  name: 'Weirlog: group {#GROUP} leaves records unread for too long'
                  expression: 'min(/Weirlog by HTTP/weirlog.group.lag.seconds[{#GROUP}],15m)>{$WEIRLOG.GROUP.LAG.MAX}'
                  priority: WARNING
                  description: 'Its members are too slow, stuck or gone. To see the cause: weirlog explain group NAME. What to do: docs/runbooks/group-lags.md'
                  tags: [{tag: alert, value: WeirlogGroupLag}]
        - uuid: 0b2dff18c80846a68b75dcb2ea0ab870
          name: 'Queues'
          key: weirlog.queues
          type: DEPENDENT
          delay: '0'
          lifetime: 7d
          master_item: {key: weirlog.metrics}
          preprocessing:
            - {type: PROMETHEUS_TO_JSON, parameters: [weirlog_queue_full]}
          lld_macro_paths: [{lld_macro: '{#QUEUE}', path: '$.labels[''queue'']'}]
          item_prototypes:
            - uuid: 2224ce44342d4a81abfed729bfee7e72
              name: 'Queue {#QUEUE}: age of the oldest job in seconds'
              key: 'weirlog.queue.oldest[{#QUEUE}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_queue_oldest_seconds{queue="{#QUEUE}"}', value, '']
                  error_handler: CUSTOM_VALUE
                  error_handler_params: '0'
              tags: [{tag: component, value: queues}]
              trigger_prototypes:
                - uuid: 7aea94d1b657457b984a98f6ab28d3c0
                  name: 'Weirlog: queue {#QUEUE} leaves jobs unfinished for too long'
                  expression: 'min(/Weirlog by HTTP/weirlog.queue.oldest[{#QUEUE}],15m)>{$WEIRLOG.QUEUE.LAG.MAX}'
                  priority: WARNING
                  description: 'Its workers are too slow, stuck or gone. To see the cause: weirlog explain queue NAME. What to do: docs/runbooks/queue-stuck.md#jobs-wait'
                  tags: [{tag: alert, value: WeirlogQueueLag}]
            - uuid: ccd4ce45a92a49c783186d8b0b91d097
              name: 'Queue {#QUEUE}: full'
              key: 'weirlog.queue.full[{#QUEUE}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_queue_full{queue="{#QUEUE}"}', value, '']
                  error_handler: CUSTOM_VALUE
                  error_handler_params: '0'
              tags: [{tag: component, value: queues}]
              trigger_prototypes:
                - uuid: a9a9dbbd4418440c93ae429788ea1ed3
                  name: 'Weirlog: queue {#QUEUE} hands out no new jobs'
                  expression: 'min(/Weirlog by HTTP/weirlog.queue.full[{#QUEUE}],10m)>0'
                  priority: WARNING
                  description: 'Too many of its jobs are begun and unfinished. To see the cause: weirlog explain queue NAME. What to do: docs/runbooks/queue-stuck.md#the-queue-is-full'
                  tags: [{tag: alert, value: WeirlogQueueFull}]
            - uuid: ea4a3d810450462e96640c176410dce9
              name: 'Queue {#QUEUE}: dead jobs'
              key: 'weirlog.queue.dead[{#QUEUE}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_queue_outcomes{outcome="dead",queue="{#QUEUE}"}', value, '']
                  error_handler: DISCARD_VALUE
              tags: [{tag: component, value: queues}]
              trigger_prototypes:
                - uuid: b338f284fc8b456ebefde5c62a62ad6c
                  name: 'Weirlog: queue {#QUEUE} gives up jobs'
                  expression: 'last(/Weirlog by HTTP/weirlog.queue.dead[{#QUEUE}])>min(/Weirlog by HTTP/weirlog.queue.dead[{#QUEUE}],1h) and nodata(/Weirlog by HTTP/weirlog.queue.dead[{#QUEUE}],10m)=0'
                  priority: WARNING
                  description: 'Workers buried them, or their last attempt failed. To see the cause: weirlog explain queue NAME. What to do: docs/runbooks/queue-stuck.md#jobs-die'
                  tags: [{tag: alert, value: WeirlogQueueJobsDie}]
            - uuid: 391248d544954eea915cb4d04eebd9d8
              name: 'Queue {#QUEUE}: gone jobs'
              key: 'weirlog.queue.gone[{#QUEUE}]'
              type: DEPENDENT
              delay: '0'
              value_type: FLOAT
              master_item: {key: weirlog.metrics}
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['weirlog_queue_outcomes{outcome="gone",queue="{#QUEUE}"}', value, '']
                  error_handler: DISCARD_VALUE
              tags: [{tag: component, value: queues}]
              trigger_prototypes:
                - uuid: bfcc05605e66458ea6b08dfe3603c967
                  name: 'Weirlog: queue {#QUEUE} loses jobs'
                  expression: 'last(/Weirlog by HTTP/weirlog.queue.gone[{#QUEUE}])>min(/Weirlog by HTTP/weirlog.queue.gone[{#QUEUE}],1h) and nodata(/Weirlog by HTTP/weirlog.queue.gone[{#QUEUE}],10m)=0'
                  priority: HIGH
                  description: 'Their records were deleted before they were done. To see the cause: weirlog explain queue NAME. What to do: docs/runbooks/queue-stuck.md#jobs-are-gone'
                  tags: [{tag: alert, value: WeirlogQueueJobsGone}]
