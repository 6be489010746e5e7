# Tests for promtool: each alert fires for its problem, and none in a healthy cluster.
rule_files:
  - alerts.yaml
evaluation_interval: 1m
tests:
  - name: ParviNodeDown
    interval: 1m
    input_series:
      - series: 'up{job="parvi",instance="a"}'
        values: '0x10'
      - series: 'up{job="parvi",instance="b"}'
        values: '1x10'
    alert_rule_test:
      - alertname: ParviNodeDown
        eval_time: 3m
        exp_alerts:
          - exp_labels:
              instance: a
              job: parvi
              severity: critical
            exp_annotations:
              summary: 'Node a is down'
              description: 'Prometheus cannot read its metrics. Its entities move to other nodes, if there are any.'
              runbook: docs/reference/alerts.md#parvinodedown
  - name: ParviNoNodes
    interval: 1m
    input_series:
      - series: 'up{job="parvi",namespace="shop",instance="shop"}'
        values: '1x10 stale'
      - series: 'up{job="parvi",namespace="bank",instance="bank"}'
        values: '1x60'
    alert_rule_test:
      - alertname: ParviNoNodes
        eval_time: 50m
        exp_alerts:
          - exp_labels:
              job: parvi
              namespace: shop
              severity: critical
            exp_annotations:
              summary: 'A cluster has no nodes'
              description: 'Prometheus finds none to read, so no other alert can fire.'
              runbook: docs/reference/alerts.md#parvinonodes
  - name: ParviNoNodes without any target
    interval: 1m
    input_series:
      - series: 'up{job="other"}'
        values: '1x10'
    alert_rule_test:
      - alertname: ParviNoNodes
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              job: parvi
              severity: critical
            exp_annotations:
              summary: 'A cluster has no nodes'
              description: 'Prometheus finds none to read, so no other alert can fire.'
              runbook: docs/reference/alerts.md#parvinonodes
  - name: ParviNodeNotReady
    interval: 1m
    input_series:
      - series: 'parvi_node_ready{instance="a"}'
        values: '0x10'
      - series: 'parvi_node_ready{instance="b"}'
        values: '1x10'
    alert_rule_test:
      - alertname: ParviNodeNotReady
        eval_time: 4m
        exp_alerts:
          - exp_labels:
              instance: a
              severity: critical
            exp_annotations:
              summary: 'Node a is not ready'
              description: 'It is not a member of the cluster, it is draining, or it cannot reach its entities.'
              runbook: docs/reference/alerts.md#parvinodenotready
  - name: ParviMembersUnreachable
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="silent-node",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="silent-node",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviMembersUnreachable
        eval_time: 3m
        exp_alerts:
          - exp_labels:
              name: silent-node
              subject: s
              severity: warning
            exp_annotations:
              summary: 'The node s does not respond'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#silent-node
  - name: ParviClusterDivided
    interval: 1m
    input_series:
      - series: 'parvi_members{status="up",instance="a"}'
        values: '3x10'
      - series: 'parvi_members{status="up",instance="b"}'
        values: '2x10'
    alert_rule_test:
      - alertname: ParviClusterDivided
        eval_time: 4m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: 'Nodes do not agree on the members of the cluster'
              description: 'Some nodes see more members than others for longer than a failover takes. Possible causes are a network partition or two clusters.'
              runbook: docs/reference/alerts.md#parviclusterdivided
  - name: ParviRequestsFail
    interval: 1m
    input_series:
      - series: 'parvi_requests_total{outcome="ok",instance="a"}'
        values: '0+90x30'
      - series: 'parvi_requests_total{outcome="not-serving",instance="a"}'
        values: '0+10x30'
    alert_rule_test:
      - alertname: ParviRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: '10% of the requests fail because of the cluster'
              description: 'Their entities are not available, the store does not respond, or the nodes are overloaded.'
              runbook: docs/reference/alerts.md#parvirequestsfail
  - name: ParviSlow
    interval: 1m
    input_series:
      - series: 'parvi_request_duration_seconds_bucket{type="account",le="1"}'
        values: '0+90x30'
      - series: 'parvi_request_duration_seconds_bucket{type="account",le="5"}'
        values: '0+100x30'
      - series: 'parvi_request_duration_seconds_bucket{type="account",le="+Inf"}'
        values: '0+100x30'
    alert_rule_test:
      - alertname: ParviSlow
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              severity: warning
              type: account
            exp_annotations:
              summary: '1 % of the requests for account take longer than a second'
              description: 'parvi_entity_stage_duration_seconds shows the slow stage.'
              runbook: docs/reference/alerts.md#parvislow
  - name: ParviStoreStalled
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="stalled-store",severity="critical",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="stalled-store",severity="critical",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviStoreStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels:
              name: stalled-store
              subject: s
              severity: critical
            exp_annotations:
              summary: 'The store does not answer the node s'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#stalled-store
  - name: ParviStoreFails
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="failing-writes",severity="critical",subject="s",instance="a"}'
        values: '1x20'
    alert_rule_test:
      - alertname: ParviStoreFails
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              subject: s
              severity: critical
            exp_annotations:
              summary: 'The writes of the node s fail'
              description: 'Commands fail with 503 or 504. Acknowledged commands are not lost.'
              runbook: docs/reference/alerts.md#parvistorefails
  - name: ParviFencesLost
    interval: 1m
    input_series:
      - series: 'parvi_store_append_duration_seconds_count{result="fenced",instance="a"}'
        values: '0+60x40'
    alert_rule_test:
      - alertname: ParviFencesLost
        eval_time: 25m
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: 'Nodes keep taking entities from each other'
              description: 'Two nodes append to the same entities. A few fenced appends are normal when shards move. This many indicate two clusters with one store, or a removed member that is still running.'
              runbook: docs/reference/alerts.md#parvifenceslost
  - name: ParviEntitiesQuarantined
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="quarantined-history",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="quarantined-history",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviEntitiesQuarantined
        eval_time: 3m
        exp_alerts:
          - exp_labels:
              name: quarantined-history
              subject: s
              severity: warning
            exp_annotations:
              summary: 'Entities of the type s are quarantined'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#quarantined-history
  - name: ParviConsumerBehind
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="consumer-behind",severity="notice",subject="s",instance="a"}'
        values: '1 1 0 0 1 1 0 0'
      - series: 'parvi_condition{name="stuck-consumer",severity="warning",subject="s",instance="a"}'
        values: '0 0 1 1 0 0 1 1'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviConsumerBehind
        eval_time: 7m
        exp_alerts:
          - exp_labels:
              subject: s
              severity: warning
            exp_annotations:
              summary: 'The consumer s is behind'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#consumer-behind
  - name: ParviConsumerFails
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="consumer-failed",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="consumer-failed",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviConsumerFails
        eval_time: 12m
        exp_alerts:
          - exp_labels:
              name: consumer-failed
              subject: s
              severity: warning
            exp_annotations:
              summary: 'Work of s fails, and waits'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#consumer-failed
  - name: ParviProcessStepFails
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="failing-steps",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="failing-steps",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviProcessStepFails
        eval_time: 17m
        exp_alerts:
          - exp_labels:
              name: failing-steps
              subject: s
              severity: warning
            exp_annotations:
              summary: 'Steps of s keep failing'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#failing-steps
  - name: ParviProcessEffectUnsettled
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="unsettled-effects",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="unsettled-effects",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviProcessEffectUnsettled
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              name: unsettled-effects
              subject: s
              severity: warning
            exp_annotations:
              summary: 'Processes of s have left unsettled effects'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#unsettled-effects
  - name: ParviLimitBehind
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="full-limit",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="full-limit",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviLimitBehind
        eval_time: 27m
        exp_alerts:
          - exp_labels:
              name: full-limit
              subject: s
              severity: warning
            exp_annotations:
              summary: 'A step has waited for the limit s for more than half an hour'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#full-limit
  - name: ParviProcessDoesNotEnd
    interval: 1m
    input_series:
      - series: 'parvi_processes_age_seconds{type="wire",instance="a"}'
        values: '700000+60x20'
      - series: 'parvi_processes_age_seconds{type="order",instance="a"}'
        values: '90000+60x20'
    alert_rule_test:
      - alertname: ParviProcessDoesNotEnd
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              type: wire
              severity: warning
            exp_annotations:
              summary: 'A process of the type wire has run for more than a week'
              description: 'Change the limit for a type whose processes are meant to wait longer.'
              runbook: docs/reference/alerts.md#parviprocessdoesnotend
  - name: ParviConsumerStopped
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="stopped-consumer",severity="critical",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="stopped-consumer",severity="critical",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviConsumerStopped
        eval_time: 4m
        exp_alerts:
          - exp_labels:
              name: stopped-consumer
              subject: s
              severity: critical
            exp_annotations:
              summary: 's waits until an operator resets it'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#stopped-consumer
  - name: ParviCommandsLate
    interval: 1m
    input_series:
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="mails",instance="a",le="5"}'
        values: '0+80x30'
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="mails",instance="a",le="10"}'
        values: '0+90x30'
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="mails",instance="a",le="+Inf"}'
        values: '0+100x30'
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="orders",instance="a",le="5"}'
        values: '0+95x30'
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="orders",instance="a",le="+Inf"}'
        values: '0+100x30'
    alert_rule_test:
      - alertname: ParviCommandsLate
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              consumer: mails
              severity: warning
            exp_annotations:
              summary: 'Scheduled commands of mails are late'
              description: 'One in ten is sent more than five seconds after its time.'
              runbook: docs/reference/alerts.md#parvicommandslate
  - name: ParviKafkaBehind
    interval: 1m
    input_series:
      - series: 'parvi_kafka_lag{topic="stuck",instance="a"}'
        values: '7x30'
      - series: 'parvi_kafka_lag{topic="busy",instance="a"}'
        values: '500x30'
      - series: 'parvi_kafka_records_total{topic="busy",outcome="handled",instance="b"}'
        values: '0+1000x30'
    alert_rule_test:
      - alertname: ParviKafkaBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              topic: stuck
              severity: warning
            exp_annotations:
              summary: '7 records of stuck wait'
              description: 'That is more than the cluster has handled in five minutes.'
              runbook: docs/reference/alerts.md#parvikafkabehind
  - name: ParviDeadLetters
    interval: 1m
    input_series:
      - series: 'parvi_kafka_records_total{topic="positions",outcome="dead-letter",instance="a"}'
        values: '0x5 1x20'
      - series: 'parvi_kafka_records_total{topic="orders",outcome="handled",instance="a"}'
        values: '0+10x30'
    alert_rule_test:
      - alertname: ParviDeadLetters
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              topic: positions
              severity: warning
            exp_annotations:
              summary: 'Records of positions have become dead letters'
              description: 'They have had no effect. The header parvi-reason of each says why.'
              runbook: docs/reference/alerts.md#parvideadletters
  - name: ParviKafkaGap
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="kafka-gap",severity="risk",instance="a"}'
        values: '1x20'
    alert_rule_test:
      - alertname: ParviKafkaGap
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: 'Kafka has removed records that may be unread'
              description: 'parvi check --risks names the partitions and offsets.'
              runbook: docs/reference/alerts.md#parvikafkagap
  - name: ParviCertificateExpires
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="certificates",severity="risk",instance="a"}'
        values: '1x20'
    alert_rule_test:
      - alertname: ParviCertificateExpires
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: 'A certificate is due for renewal, or is not valid'
              description: 'parvi check --risks names the file.'
              runbook: docs/reference/alerts.md#parvicertificateexpires
  - name: ParviCertificateExpired
    interval: 1m
    input_series:
      - series: 'parvi_certificate_expiry_timestamp_seconds{file="tls.crt",instance="a"}'
        values: '300x20'
      - series: 'parvi_certificate_expiry_timestamp_seconds{file="ca.crt",instance="a"}'
        values: '6000x20'
    alert_rule_test:
      - alertname: ParviCertificateExpired
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              file: tls.crt
              severity: critical
            exp_annotations:
              summary: 'tls.crt has expired'
              description: 'New connections fail, although the nodes are ready.'
              runbook: docs/reference/alerts.md#parvicertificateexpired
  - name: ParviTaskFails
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="failing-task",severity="warning",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="failing-task",severity="warning",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviTaskFails
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              name: failing-task
              subject: s
              severity: warning
            exp_annotations:
              summary: 'A background task of the node s fails'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#failing-task
  - name: ParviBackupBehind
    interval: 1m
    input_series:
      - series: 'parvi_backup_configured{instance="a"}'
        values: '1x20'
      - series: 'parvi_backup_configured{instance="b"}'
        values: '1x20'
      - series: 'parvi_backup_age_seconds{instance="a"}'
        values: '1+60x20'
    alert_rule_test:
      - alertname: ParviBackupBehind
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: 'The backup is behind'
              description: 'Its last cut is more than two minutes old, or no node writes it. Later commands could not be restored.'
              runbook: docs/reference/alerts.md#parvibackupbehind
  - name: ParviBackupBehind without a writer
    interval: 1m
    input_series:
      - series: 'parvi_backup_configured{instance="a"}'
        values: '1x20'
      - series: 'parvi_backup_configured{instance="b"}'
        values: '1x20'
      - series: 'parvi_backup_age_seconds{instance="a"}'
        values: '1x5 stale'
    alert_rule_test:
      - alertname: ParviBackupBehind
        eval_time: 7m
      - alertname: ParviBackupBehind
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: 'The backup is behind'
              description: 'Its last cut is more than two minutes old, or no node writes it. Later commands could not be restored.'
              runbook: docs/reference/alerts.md#parvibackupbehind
  - name: ParviStandbyBehind
    interval: 1m
    input_series:
      - series: 'parvi_standby_age_seconds{instance="a"}'
        values: '1+60x20'
    alert_rule_test:
      - alertname: ParviStandbyBehind
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: 'The standby is behind'
              description: 'Its last cut is more than a minute old. A forced promotion would lose the later commands.'
              runbook: docs/reference/alerts.md#parvistandbybehind
  - name: ParviRetentionBehind
    interval: 1m
    input_series:
      - series: 'parvi_retention_delay_seconds{instance="a",type="car"}'
        values: '21601+60x20'
    alert_rule_test:
      - alertname: ParviRetentionBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              type: car
            exp_annotations:
              summary: 'Old data of car is not removed'
              description: 'No pass has removed all of it for six hours. The store grows, and keeps data for longer than its type says.'
              runbook: docs/reference/alerts.md#parviretentionbehind
  - name: ParviOverloaded
    interval: 1m
    input_series:
      - series: 'parvi_http_refusals_total{reason="overloaded",instance="a"}'
        values: '0+600x30'
      - series: 'parvi_http_refusals_total{reason="idle",instance="b"}'
        values: '0+600x30'
    alert_rule_test:
      - alertname: ParviOverloaded
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              instance: a
              severity: warning
            exp_annotations:
              summary: 'a is overloaded and refuses requests'
              description: 'Add nodes, use a faster store, or reduce the request rate of clients.'
              runbook: docs/reference/alerts.md#parvioverloaded
  - name: ParviThreadsBusy
    interval: 1m
    input_series:
      - series: 'parvi_dispatcher_delay_seconds_bucket{instance="a",le="0.5"}'
        values: '0+50x30'
      - series: 'parvi_dispatcher_delay_seconds_bucket{instance="a",le="1"}'
        values: '0+60x30'
      - series: 'parvi_dispatcher_delay_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+60x30'
    alert_rule_test:
      - alertname: ParviThreadsBusy
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              instance: a
              severity: warning
            exp_annotations:
              summary: 'Tasks of a wait for a thread'
              description: 'The CPU is saturated. After some seconds, other nodes consider this one failed.'
              runbook: docs/reference/alerts.md#parvithreadsbusy
  - name: ParviHeapFull
    interval: 1m
    input_series:
      - series: 'parvi_jvm_memory_used_bytes{area="heap",instance="a"}'
        values: '98x40'
      - series: 'parvi_jvm_memory_max_bytes{area="heap",instance="a"}'
        values: '100x40'
      - series: 'parvi_jvm_memory_used_bytes{area="heap",instance="b"}'
        values: '50x40'
      - series: 'parvi_jvm_memory_max_bytes{area="heap",instance="b"}'
        values: '100x40'
    alert_rule_test:
      - alertname: ParviHeapFull
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              area: heap
              instance: a
              severity: warning
            exp_annotations:
              summary: 'The heap of a is full'
              description: 'Garbage collection slows the node down, and it will run out of memory. Look for a leak in your code, or increase the heap.'
              runbook: docs/reference/alerts.md#parviheapfull
  - name: ParviCommandsLost
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="restored-store",severity="risk",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="no-backup",severity="risk",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviCommandsLost
        eval_time: 35m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: 'The store lacks acknowledged commands'
              description: 'It was restored or has failed over under running nodes. Repeat the lost commands.'
              runbook: docs/reference/alerts.md#parvicommandslost
  - name: ParviRingUnrepaired
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="changed-ring",severity="risk",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="no-backup",severity="risk",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviRingUnrepaired
        eval_time: 35m
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: 'A change of the Cassandra ring waits for a repair'
              description: 'Until then, the loss of one more server can stop the service. Start the repair, and delay all maintenance.'
              runbook: docs/reference/alerts.md#parviringunrepaired
  - name: ParviRisk
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="server-down",severity="risk",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="changed-ring",severity="risk",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviRisk
        eval_time: 35m
        exp_alerts:
          - exp_labels:
              name: server-down
              severity: warning
            exp_annotations:
              summary: 'The cluster has the risk server-down'
              description: 'parvi check --risks says what could be lost, and what to change.'
              runbook: docs/reference/alerts.md#parvirisk
  - name: ParviCondition
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="unserved-type",severity="critical",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="unserved-type",severity="critical",subject="s",instance="b"}'
        values: '1x40'
      - series: 'parvi_condition{name="event-skipped",severity="notice",subject="s",instance="a"}'
        values: '1x40'
      - series: 'parvi_condition{name="failing-steps",severity="warning",subject="s",instance="a"}'
        values: '1x40'
    alert_rule_test:
      - alertname: ParviCondition
        eval_time: 12m
        exp_alerts:
          - exp_labels:
              name: unserved-type
              subject: s
              severity: critical
            exp_annotations:
              summary: 'The cluster has the problem unserved-type'
              description: 'parvi check has the cause and the remedy.'
              runbook: docs/reference/conditions.md#unserved-type
  - name: a healthy cluster hides no problem of another one
    interval: 1m
    input_series:
      - series: 'parvi_requests_total{outcome="not-serving",namespace="shop"}'
        values: '0+10x30'
      - series: 'parvi_requests_total{outcome="ok",namespace="bank"}'
        values: '0+100000x30'
      - series: 'parvi_backup_configured{namespace="shop"}'
        values: '1x30'
      - series: 'parvi_backup_configured{namespace="bank"}'
        values: '1x30'
      - series: 'parvi_backup_age_seconds{namespace="bank"}'
        values: '2x30'
    alert_rule_test:
      - alertname: ParviRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              namespace: shop
              severity: critical
            exp_annotations:
              summary: '100% of the requests fail because of the cluster'
              description: 'Their entities are not available, the store does not respond, or the nodes are overloaded.'
              runbook: docs/reference/alerts.md#parvirequestsfail
      - alertname: ParviBackupBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              namespace: shop
              severity: critical
            exp_annotations:
              summary: 'The backup is behind'
              description: 'Its last cut is more than two minutes old, or no node writes it. Later commands could not be restored.'
              runbook: docs/reference/alerts.md#parvibackupbehind
  - name: a healthy cluster
    interval: 1m
    input_series:
      - series: 'parvi_condition{name="failing-task",severity="warning",subject="s",instance="a"}'
        values: '0x48 1 1 0x10'
      - series: 'parvi_condition{name="command-rejected",severity="notice",subject="s",instance="a"}'
        values: '1x60'
      - series: 'parvi_condition{name="changed-ring",severity="risk",instance="a"}'
        values: '0x60'
      - series: 'parvi_condition{name="server-down",severity="risk",instance="a"}'
        values: '0x40 1x20'
      - series: 'up{job="parvi",instance="a"}'
        values: '1x60'
      - series: 'parvi_node_ready{instance="a"}'
        values: '1x60'
      - series: 'parvi_members{status="up",instance="a"}'
        values: '3x60'
      - series: 'parvi_members{status="up",instance="b"}'
        values: '3x60'
      - series: 'parvi_requests_total{outcome="ok",instance="a"}'
        values: '0+1000x60'
      - series: 'parvi_requests_total{outcome="not-serving",instance="a"}'
        values: '0+1x60'
      - series: 'parvi_requests_total{outcome="failed-precondition",instance="a"}'
        values: '0+500x60'
      - series: 'parvi_request_duration_seconds_bucket{type="account",le="1"}'
        values: '0+1000x60'
      - series: 'parvi_request_duration_seconds_bucket{type="account",le="+Inf"}'
        values: '0+1000x60'
      - series: 'parvi_store_append_duration_seconds_count{result="failed",instance="a"}'
        values: '0x60'
      - series: 'parvi_store_append_duration_seconds_count{result="fenced",instance="a"}'
        values: '0+1x60'
      - series: 'parvi_processes_age_seconds{type="wire",instance="a"}'
        values: '86400+60x60'
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="mails",instance="a",le="0.1"}'
        values: '0+100x60'
      - series: 'parvi_consumer_timer_lateness_seconds_bucket{consumer="mails",instance="a",le="+Inf"}'
        values: '0+100x60'
      - series: 'parvi_backup_configured{instance="a"}'
        values: '1x60'
      - series: 'parvi_backup_configured{instance="b"}'
        values: '1x60'
      - series: 'parvi_backup_age_seconds{instance="a"}'
        values: '2x60'
      - series: 'parvi_standby_age_seconds{instance="c"}'
        values: '2x60'
      - series: 'parvi_retention_delay_seconds{instance="a",type="car"}'
        values: '0+60x60'
      - series: 'parvi_http_refusals_total{reason="overloaded",instance="a"}'
        values: '0x60'
      - series: 'parvi_dispatcher_delay_seconds_bucket{instance="a",le="0.5"}'
        values: '0+60x60'
      - series: 'parvi_dispatcher_delay_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+60x60'
      - series: 'parvi_jvm_memory_used_bytes{area="heap",instance="a"}'
        values: '80x60'
      - series: 'parvi_jvm_memory_max_bytes{area="heap",instance="a"}'
        values: '100x60'
      - series: 'parvi_kafka_lag{topic="positions",instance="a"}'
        values: '20x60'
      - series: 'parvi_kafka_records_total{topic="positions",outcome="handled",instance="a"}'
        values: '0+600x60'
      - series: 'parvi_kafka_records_total{topic="positions",outcome="dead-letter",instance="a"}'
        values: '3x60'
      - series: 'parvi_certificate_start_timestamp_seconds{file="tls.crt",instance="a"}'
        values: '0x60'
      - series: 'parvi_certificate_expiry_timestamp_seconds{file="tls.crt",instance="a"}'
        values: '86400x60'
      # Other clusters in the same Prometheus have other sizes.
      - series: 'parvi_members{status="up",namespace="bank",instance="d"}'
        values: '1x60'
      - series: 'parvi_members{status="up",namespace="bank",service="cards",instance="e"}'
        values: '5x60'
    alert_rule_test:
      - alertname: ParviNodeDown
        eval_time: 50m
      - alertname: ParviNodeNotReady
        eval_time: 50m
      - alertname: ParviMembersUnreachable
        eval_time: 50m
      - alertname: ParviClusterDivided
        eval_time: 50m
      - alertname: ParviRequestsFail
        eval_time: 50m
      - alertname: ParviSlow
        eval_time: 50m
      - alertname: ParviStoreStalled
        eval_time: 50m
      - alertname: ParviStoreFails
        eval_time: 50m
      - alertname: ParviFencesLost
        eval_time: 50m
      - alertname: ParviEntitiesQuarantined
        eval_time: 50m
      - alertname: ParviConsumerBehind
        eval_time: 50m
      - alertname: ParviConsumerFails
        eval_time: 50m
      - alertname: ParviProcessStepFails
        eval_time: 50m
      - alertname: ParviProcessEffectUnsettled
        eval_time: 50m
      - alertname: ParviProcessDoesNotEnd
        eval_time: 50m
      - alertname: ParviConsumerStopped
        eval_time: 50m
      - alertname: ParviCommandsLate
        eval_time: 50m
      - alertname: ParviTaskFails
        eval_time: 50m
      - alertname: ParviBackupBehind
        eval_time: 50m
      - alertname: ParviStandbyBehind
        eval_time: 50m
      - alertname: ParviRetentionBehind
        eval_time: 50m
      - alertname: ParviOverloaded
        eval_time: 50m
      - alertname: ParviThreadsBusy
        eval_time: 50m
      - alertname: ParviHeapFull
        eval_time: 50m
      - alertname: ParviNoNodes
        eval_time: 50m
      - alertname: ParviKafkaBehind
        eval_time: 50m
      - alertname: ParviDeadLetters
        eval_time: 50m
      - alertname: ParviKafkaGap
        eval_time: 50m
      - alertname: ParviCertificateExpires
        eval_time: 50m
      - alertname: ParviCertificateExpired
        eval_time: 50m
      - alertname: ParviLimitBehind
        eval_time: 50m
      - alertname: ParviCommandsLost
        eval_time: 50m
      - alertname: ParviRingUnrepaired
        eval_time: 50m
      - alertname: ParviRisk
        eval_time: 50m
      - alertname: ParviCondition
        eval_time: 50m
