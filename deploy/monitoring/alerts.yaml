# Alert rules for Prometheus. alerts-test.yaml tests each rule.
# Rules with parvi_condition only say how long a condition of docs/conditions.md may last. docs/runbook.md describes the other rules.
# The labels job, namespace and service tell clusters apart, as far as they exist.
groups:
  - name: parvi
    rules:
      - alert: ParviNodeDown
        expr: 'up{job="parvi"} == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} is down'
          description: 'Prometheus cannot read its metrics. Its entities move to other nodes, if there are any.'
          runbook: docs/runbook.md#parvinodedown
      - alert: ParviNoNodes
        expr: '(count by (job, namespace, service) (present_over_time(up{job="parvi"}[1d])) * 0 unless count by (job, namespace, service) (up{job="parvi"})) or on () absent(up{job="parvi"})'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'A cluster has no nodes'
          description: 'Prometheus finds none to read, so no other alert can fire.'
          runbook: docs/runbook.md#parvinonodes
      - alert: ParviNodeNotReady
        expr: 'parvi_node_ready == 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} is not ready'
          description: 'It is not a member of the cluster, it is draining, or it cannot reach its entities.'
          runbook: docs/runbook.md#parvinodenotready
      - alert: ParviMembersUnreachable
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="silent-node"}) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The node {{ $labels.subject }} does not respond'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviClusterDivided
        expr: 'max by (job, namespace, service) (parvi_members{status="up"}) != min by (job, namespace, service) (parvi_members{status="up"})'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Nodes do not agree on the members of the cluster'
          description: 'Some nodes see more members than others for longer than a failover takes. Possible causes are a network partition or two clusters.'
          runbook: docs/runbook.md#parviclusterdivided
      - alert: ParviRequestsFail
        expr: 'sum by (job, namespace, service) (rate(parvi_requests_total{outcome=~"not-serving|overloaded|outcome-unknown|internal"}[5m])) / sum by (job, namespace, service) (rate(parvi_requests_total[5m])) > 0.01'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests fail because of the cluster'
          description: 'Their entities are not available, the store does not respond, or the nodes are overloaded.'
          runbook: docs/runbook.md#parvirequestsfail
      - alert: ParviSlow
        expr: 'histogram_quantile(0.99, sum by (job, namespace, service, le, type) (rate(parvi_request_duration_seconds_bucket[5m]))) > 1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '1 % of the requests for {{ $labels.type }} take longer than a second'
          description: 'parvi_entity_stage_duration_seconds shows the slow stage.'
          runbook: docs/runbook.md#parvislow
      - alert: ParviStoreStalled
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"stalled-store|store-silent"}) > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The store does not answer the node {{ $labels.subject }}'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviStoreFails
        expr: 'sum by (job, namespace, service, instance) (rate(parvi_store_append_duration_seconds_count{result="failed"}[5m])) > 0.1'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Appends of {{ $labels.instance }} fail'
          description: 'Commands fail with 503 or 504. Acknowledged commands are not lost.'
          runbook: docs/runbook.md#parvistorefails
      - alert: ParviFencesLost
        expr: 'sum by (job, namespace, service) (rate(parvi_store_append_duration_seconds_count{result="fenced"}[10m])) > 0.2'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Nodes keep taking entities from each other'
          description: 'Two nodes append to the same entities. A few fenced appends are normal when shards move. This many indicate two clusters with one store, or a removed member that is still running.'
          runbook: docs/runbook.md#parvifenceslost
      - alert: ParviEntitiesQuarantined
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"quarantined-history|quarantined-code"}) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Entities of the type {{ $labels.subject }} are quarantined'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviConsumerBehind
        expr: 'max by (job, namespace, service, subject) (parvi_condition{name=~"consumer-behind|stuck-consumer"}) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The consumer {{ $labels.subject }} is behind'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#consumer-behind'
      - alert: ParviConsumerFails
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"consumer-failed|held-processes|held-purges|failing-alarms"}) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Work of {{ $labels.subject }} fails, and waits'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviProcessStepFails
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="failing-steps"}) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Steps of {{ $labels.subject }} keep failing'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviProcessEffectUnsettled
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="unsettled-effects"}) > 0'
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Processes of {{ $labels.subject }} have left unsettled effects'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviLimitBehind
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="full-limit"}) > 0'
        for: 25m
        labels:
          severity: warning
        annotations:
          summary: 'A step has waited for the limit {{ $labels.subject }} for more than half an hour'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviProcessDoesNotEnd
        expr: 'max by (job, namespace, service, type) (parvi_processes_age_seconds) > 7 * 24 * 3600'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A process of the type {{ $labels.type }} has run for more than a week'
          description: 'Change the limit for a type whose processes are meant to wait longer.'
          runbook: docs/runbook.md#parviprocessdoesnotend
      - alert: ParviConsumerStopped
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"stopped-consumer|waiting-alarms"}) > 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.subject }} waits until an operator resets it'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviCommandsLate
        expr: 'histogram_quantile(0.9, sum by (job, namespace, service, le, consumer) (rate(parvi_consumer_timer_lateness_seconds_bucket[5m]))) > 5'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Scheduled commands of {{ $labels.consumer }} are late'
          description: 'One in ten is sent more than five seconds after its time.'
          runbook: docs/runbook.md#parvicommandslate
      - alert: ParviKafkaBehind
        expr: 'max by (job, namespace, service, topic) (parvi_kafka_lag) > 0 unless max by (job, namespace, service, topic) (parvi_kafka_lag) < sum by (job, namespace, service, topic) (increase(parvi_kafka_records_total[5m]))'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} records of {{ $labels.topic }} wait'
          description: 'That is more than the cluster has handled in five minutes.'
          runbook: docs/runbook.md#parvikafkabehind
      - alert: ParviDeadLetters
        expr: 'sum by (job, namespace, service, topic) (increase(parvi_kafka_records_total{outcome="dead-letter"}[15m]) > 0 or (parvi_kafka_records_total{outcome="dead-letter"} > 0 unless parvi_kafka_records_total{outcome="dead-letter"} offset 15m)) > 0'
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Records of {{ $labels.topic }} have become dead letters'
          description: 'They have had no effect. The header parvi-reason of each says why.'
          runbook: docs/runbook.md#parvideadletters
      - alert: ParviKafkaGap
        expr: 'sum by (job, namespace, service, topic) (increase(parvi_kafka_gaps_total[1h]) > 0 or (parvi_kafka_gaps_total > 0 unless parvi_kafka_gaps_total offset 1h)) > 0'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'Kafka has removed records of {{ $labels.topic }} that may be unread'
          description: 'The risk kafka-gap names the partitions and offsets.'
          runbook: docs/runbook.md#parvikafkagap
      - alert: ParviCertificateExpires
        expr: 'min by (job, namespace, service, file) (parvi_certificate_expiry_timestamp_seconds - time() < (parvi_certificate_expiry_timestamp_seconds - parvi_certificate_start_timestamp_seconds) / 5 < 14 * 86400) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.file }} expires in {{ $value | humanizeDuration }}'
          description: 'It should have been renewed by now.'
          runbook: docs/runbook.md#parvicertificateexpires
      - alert: ParviCertificateExpired
        expr: 'min by (job, namespace, service, file) (parvi_certificate_expiry_timestamp_seconds) <= time()'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.file }} has expired'
          description: 'New connections fail, although the nodes are ready.'
          runbook: docs/runbook.md#parvicertificateexpired
      - alert: ParviTaskFails
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="failing-task"}) > 0'
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: 'A background task of the node {{ $labels.subject }} fails'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
      - alert: ParviBackupBehind
        expr: 'max by (job, namespace, service) (parvi_backup_age_seconds) > 120 or (max by (job, namespace, service) (parvi_backup_configured) > 0 unless max by (job, namespace, service) (parvi_backup_age_seconds))'
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: 'The backup is behind'
          description: 'Its last cut is more than two minutes old, or no node writes it. Later commands could not be restored.'
          runbook: docs/runbook.md#parvibackupbehind
      - alert: ParviStandbyBehind
        expr: 'max by (job, namespace, service) (parvi_standby_age_seconds) > 60'
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: 'The standby is behind'
          description: 'Its last cut is more than a minute old. A forced promotion would lose the later commands.'
          runbook: docs/runbook.md#parvistandbybehind
      - alert: ParviRetentionBehind
        expr: 'max by (job, namespace, service, type) (parvi_retention_delay_seconds) > 6 * 3600'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Old data of {{ $labels.type }} is not removed'
          description: 'No pass has removed all of it for six hours. The store grows, and keeps data for longer than its type says.'
          runbook: docs/runbook.md#parviretentionbehind
      - alert: ParviOverloaded
        expr: 'sum by (job, namespace, service, instance) (rate(parvi_http_refusals_total{reason="overloaded"}[5m])) > 1'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is overloaded and refuses requests'
          description: 'Add nodes, use a faster store, or reduce the request rate of clients.'
          runbook: docs/runbook.md#parvioverloaded
      - alert: ParviThreadsBusy
        expr: 'histogram_quantile(0.99, sum by (job, namespace, service, le, instance) (rate(parvi_dispatcher_delay_seconds_bucket[5m]))) > 0.5'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Tasks of {{ $labels.instance }} wait for a thread'
          description: 'The CPU is saturated. After some seconds, other nodes consider this one failed.'
          runbook: docs/runbook.md#parvithreadsbusy
      - alert: ParviHeapFull
        expr: 'parvi_jvm_memory_used_bytes{area="heap"} / parvi_jvm_memory_max_bytes{area="heap"} > 0.95'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The heap of {{ $labels.instance }} is full'
          description: 'Garbage collection slows the node down, and it will run out of memory. Look for a leak in your code, or increase the heap.'
          runbook: docs/runbook.md#parviheapfull
      - alert: ParviCommandsLost
        expr: 'max by (job, namespace, service) (parvi_condition{name="restored-store"}) > 0'
        labels:
          severity: critical
        annotations:
          summary: 'The store lacks acknowledged commands'
          description: 'It was restored or has failed over under running nodes. Repeat the lost commands.'
          runbook: docs/runbook.md#parvicommandslost
      - alert: ParviRingUnrepaired
        expr: 'max by (job, namespace, service) (parvi_condition{name="changed-ring"}) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A change of the Cassandra ring waits for a repair'
          description: 'Until then, the loss of one more server can stop the service. Start the repair, and delay all maintenance.'
          runbook: docs/runbook.md#parviringunrepaired
      - alert: ParviRisk
        expr: 'max by (job, namespace, service, name) (parvi_condition{severity="risk",name!~"restored-store|changed-ring|backup-behind|certificates|kafka-gap|slow-retention"}) > 0'
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster has the risk {{ $labels.name }}'
          description: 'parvi check --risks says what could be lost, and what to change.'
          runbook: docs/runbook.md#parvirisk
      - alert: ParviCondition
        expr: 'max by (job, namespace, service, name, severity, subject) (parvi_condition{severity=~"critical|warning",name!~"silent-node|stalled-store|store-silent|quarantined-history|quarantined-code|consumer-failed|held-processes|held-purges|failing-alarms|consumer-behind|stuck-consumer|failing-steps|unsettled-effects|full-limit|stopped-consumer|waiting-alarms|failing-task|unready-node|failing-writes"}) > 0'
        for: 10m
        annotations:
          summary: 'The cluster has the problem {{ $labels.name }}'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/conditions.md#{{ $labels.name }}'
