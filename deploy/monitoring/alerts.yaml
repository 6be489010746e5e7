# Alert rules for Prometheus. alerts-test.yaml tests each rule.
# Rules with parvi_condition only say how long a condition may last. The comments of the rules are the text of docs/reference/alerts.md.
# The labels job, namespace and service tell clusters apart, as far as they exist.
groups:
  - name: parvi
    rules:
      # Prometheus cannot read the metrics of a node.
      #
      # 1. If the node's JVM has ended, its [exit code](../troubleshooting.md#exit-codes) says why.
      # 2. If `curl $NODE/alive` does not answer, the machine is out of processor time or memory.
      # 3. If `/alive` answers, Prometheus has the wrong address, or a firewall blocks it.
      - alert: ParviNodeDown
        expr: 'up{job="parvi"} == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} is down'
          description: 'Prometheus cannot read its metrics. Its entities move to other nodes, if there are any.'
          runbook: docs/reference/alerts.md#parvinodedown
      # Prometheus finds no node of a cluster.
      #
      # 1. Check with `kubectl get statefulset,pods` that the pods exist.
      # 2. If the pods run, check that the Prometheus job is named `parvi`, and that the selector of the ServiceMonitor matches.
      # 3. After you have removed a cluster on purpose, silence the alert for a day.
      - alert: ParviNoNodes
        expr: '(count by (job, namespace, service) (present_over_time(up{job="parvi"}[1d])) * 0 unless count by (job, namespace, service) (up{job="parvi"})) or on () absent(up{job="parvi"})'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'A cluster has no nodes'
          description: 'Prometheus finds none to read, so no other alert can fire.'
          runbook: docs/reference/alerts.md#parvinonodes
      # `curl $NODE/ready` returns the reason:
      #
      # - `not yet a member`: the node does not find the other nodes, or one of them does not respond. Compare `parvi.persistence` and `parvi.node.formation` on all nodes, then see [`silent-node`](conditions.md#silent-node). If the log says `Another cluster was found`, this node [uses a different store](../cluster.md#one-cluster-has-one-store) from the others.
      # - `warming up`: this ends after [`parvi.node.warm-up`](../cluster.md#slow-starts).
      # - `draining`: the node is stopping. Kill it if it takes longer than the times in `parvi.node.drain`.
      # - `no shard coordinator answers`: the oldest node, which assigns entities to nodes, is waiting for a slow node, and logs `updating-state-timeout`. Give the slow node more CPU, stop it, or raise `parvi.node.failure.acceptable-pause`.
      # - `the standby has not finished its first copy`: let `parvi follow` run.
      # - `entities do not answer`: see [`stalled-store`](conditions.md#stalled-store), then [`silent-node`](conditions.md#silent-node).
      - alert: ParviNodeNotReady
        expr: 'parvi_node_ready == 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} is not ready'
          description: 'It is not a member of the cluster, it is draining, or it cannot reach its entities.'
          runbook: docs/reference/alerts.md#parvinodenotready
      - alert: ParviMembersUnreachable
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="silent-node"}) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The node {{ $labels.subject }} does not respond'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      # The nodes disagree about the number of members in the cluster. Compare `/status` of all nodes:
      #
      # - If `cluster` or the `url` of the store differs, give all nodes the same settings.
      # - If the status of a node contains `other-members`, that node [may no longer write](../cluster.md#one-cluster-and-one-owner). If it does not exit by itself, kill it.
      - alert: ParviClusterDivided
        expr: 'max by (job, namespace, service) (parvi_members{status="up"}) != min by (job, namespace, service) (parvi_members{status="up"})'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Nodes do not agree on the members of the cluster'
          description: 'Some nodes see more members than others for longer than a failover takes. Possible causes are a network partition or two clusters.'
          runbook: docs/reference/alerts.md#parviclusterdivided
      # The label `outcome` of `parvi_requests_total` says why requests fail:
      #
      # - `not-serving`: some entities currently have no node that serves them. See ParviNodeNotReady and ParviStoreFails. If `/status` shows `blocked-log`, repair the collector of [the log](../monitoring.md#a-log-that-blocks).
      # - `outcome-unknown`: an answer from the store or from a node was lost. Clients should repeat the command with the same idempotency key.
      # - `overloaded`: see ParviOverloaded.
      # - `internal`: a fault of Parvi. Please report it, with the log.
      - alert: ParviRequestsFail
        expr: 'sum by (job, namespace, service) (rate(parvi_requests_total{outcome=~"not-serving|overloaded|outcome-unknown|internal"}[5m])) / sum by (job, namespace, service) (rate(parvi_requests_total[5m])) > 0.01'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests fail because of the cluster'
          description: 'Their entities are not available, the store does not respond, or the nodes are overloaded.'
          runbook: docs/reference/alerts.md#parvirequestsfail
      # The dashboard *Entities* shows in which stage commands spend their time:
      #
      # - `append`: the store is slow; see [`stalled-store`](conditions.md#stalled-store).
      # - `decide`: your entity's code is slow. `parvi top` and the `slow:` lines in the log name the entity.
      # - `mailbox`: one entity gets more commands than it can handle, or is reloaded repeatedly. See `parvi top` and [`parvi explain`](../troubleshooting.md).
      # - None of them: the node was overloaded, or waited for another node.
      - alert: ParviSlow
        expr: 'histogram_quantile(0.99, sum by (job, namespace, service, le, type) (rate(parvi_request_duration_seconds_bucket[5m]))) > 1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '1 % of the requests for {{ $labels.type }} take longer than a second'
          description: 'parvi_entity_stage_duration_seconds shows the slow stage.'
          runbook: docs/reference/alerts.md#parvislow
      - alert: ParviStoreStalled
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"stalled-store|store-silent"}) > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The store does not answer the node {{ $labels.subject }}'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      - alert: ParviStoreFails
        expr: 'max by (job, namespace, service, subject) (parvi_condition{name="failing-writes"}) > 0'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The writes of the node {{ $labels.subject }} fail'
          description: 'Commands fail with 503 or 504. Acknowledged commands are not lost.'
          runbook: docs/reference/alerts.md#parvistorefails
      # Two nodes write to the same entities. The store refuses the writes of the outdated node, so no data is lost, but clients get 503. Look for nodes of a release that is [too old](../upgrade.md#prepare), and for other programs that write to the tables.
      #
      # If the log says `another attempt of the delivery`, the cause is harmless: a consumer was slow or ran on two nodes, and handled one event twice at the same time. Its commands still take effect once.
      - alert: ParviFencesLost
        expr: 'sum by (job, namespace, service) (rate(parvi_store_append_duration_seconds_count{result="fenced"}[10m])) > 0.2'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Nodes keep taking entities from each other'
          description: 'Two nodes append to the same entities. A few fenced appends are normal when shards move. This many indicate two clusters with one store, or a removed member that is still running.'
          runbook: docs/reference/alerts.md#parvifenceslost
      - alert: ParviEntitiesQuarantined
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"quarantined-history|quarantined-code"}) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Entities of the type {{ $labels.subject }} are quarantined'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      - alert: ParviConsumerBehind
        expr: 'max by (job, namespace, service, subject) (parvi_condition{name=~"consumer-behind|stuck-consumer"}) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The consumer {{ $labels.subject }} is behind'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#consumer-behind'
      - alert: ParviConsumerFails
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"consumer-failed|held-processes|held-purges|failing-alarms"}) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Work of {{ $labels.subject }} fails, and waits'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      - alert: ParviProcessStepFails
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="failing-steps"}) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Steps of {{ $labels.subject }} keep failing'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      - alert: ParviProcessEffectUnsettled
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="unsettled-effects"}) > 0'
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Processes of {{ $labels.subject }} have left unsettled effects'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      - alert: ParviLimitBehind
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="full-limit"}) > 0'
        for: 25m
        labels:
          severity: warning
        annotations:
          summary: 'A step has waited for the limit {{ $labels.subject }} for more than half an hour'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      # A process has run for more than a week. `parvi processes --older-than 7d --node $NODE` says what each such process waits for, or why it is [held](../process-details.md#held-processes).
      - alert: ParviProcessDoesNotEnd
        expr: 'max by (job, namespace, service, type) (parvi_processes_age_seconds) > 7 * 24 * 3600'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A process of the type {{ $labels.type }} has run for more than a week'
          description: 'Change the limit for a type whose processes are meant to wait longer.'
          runbook: docs/reference/alerts.md#parviprocessdoesnotend
      - alert: ParviConsumerStopped
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name=~"stopped-consumer|waiting-alarms"}) > 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.subject }} waits until an operator resets it'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      # [Scheduled commands](../consumers.md#commands-at-a-time) or [alarms](../entities.md#an-alarm) are too late. Nothing is lost.
      #
      # - After an outage, many commands are due at once. The delay decreases by itself.
      # - If the log says `again later`, the receiving entities are unavailable.
      # - If a consumer [fails on an event](conditions.md#consumer-failed), the scheduled commands of that event's entity wait too.
      # - If more commands are due than can be sent, spread their times. More nodes help if the receiving entities are the bottleneck. A consumer sends from at most [four nodes by default](../consumers.md#more-nodes).
      - alert: ParviCommandsLate
        expr: 'histogram_quantile(0.9, sum by (job, namespace, service, le, consumer) (rate(parvi_consumer_timer_lateness_seconds_bucket[5m]))) > 5'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Scheduled commands of {{ $labels.consumer }} are late'
          description: 'One in ten is sent more than five seconds after its time.'
          runbook: docs/reference/alerts.md#parvicommandslate
      # Records wait in a [Kafka topic](../kafka.md#records-to-commands). The console's page *Kafka* shows whether a background task fails.
      #
      # - If the task `kafka` or `kafka-in` fails, see [when Kafka fails](../kafka.md#when-kafka-fails).
      # - If no task fails, records arrive faster than they are handled. The records for one entity are handled one after the other, and only one node reads each partition.
      # - If no task fails and no record is handled at all, a producer has left a transaction open. Find that producer with `kafka-transactions.sh describe-producers`.
      - alert: ParviKafkaBehind
        expr: 'max by (job, namespace, service, topic) (parvi_kafka_lag) > 0 unless max by (job, namespace, service, topic) (parvi_kafka_lag) < sum by (job, namespace, service, topic) (increase(parvi_kafka_records_total[5m]))'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} records of {{ $labels.topic }} wait'
          description: 'That is more than the cluster has handled in five minutes.'
          runbook: docs/reference/alerts.md#parvikafkabehind
      # Some Kafka records could not be read, or entities have rejected the commands in them.
      #
      # 1. Read the dead-letter topic. The header `parvi-reason` of each record says why.
      # 2. Correct the sender or your code, and write the records to their original topic again. Parvi treats them as new records.
      - alert: ParviDeadLetters
        expr: 'sum by (job, namespace, service, topic) (increase(parvi_kafka_records_total{outcome="dead-letter"}[15m]) > 0 or (parvi_kafka_records_total{outcome="dead-letter"} > 0 unless parvi_kafka_records_total{outcome="dead-letter"} offset 15m)) > 0'
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Records of {{ $labels.topic }} have become dead letters'
          description: 'They have had no effect. The header parvi-reason of each says why.'
          runbook: docs/reference/alerts.md#parvideadletters
      # Kafka has removed records that the nodes may not have handled. `parvi check --risks` and the log name the [gaps](../kafka.md#gaps).
      #
      # - Find the missing records in the data of the producer, and send again only those that had no effect: Parvi treats them as new. After a restore, nodes read again from well before the restored moment, so the older records of the gap have usually had their effect.
      # - Give the topic a retention that is longer than any outage of the nodes.
      - alert: ParviKafkaGap
        expr: 'max by (job, namespace, service) (parvi_condition{name="kafka-gap"}) > 0'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'Kafka has removed records that may be unread'
          description: 'parvi check --risks names the partitions and offsets.'
          runbook: docs/reference/alerts.md#parvikafkagap
      # A certificate, or the certificate of its authority, expires within 14 days and has less than a fifth of its lifetime left. Renew it; no restart is needed. If cert-manager should have done so, `kubectl describe certificate` says why it has not. If a node refuses the new files, its [background task](../monitoring.md#background-tasks) `certificates` says why.
      - alert: ParviCertificateExpires
        expr: 'max by (job, namespace, service) (parvi_condition{name="certificates"}) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A certificate is due for renewal, or is not valid'
          description: 'parvi check --risks names the file.'
          runbook: docs/reference/alerts.md#parvicertificateexpires
      # Clients and newly started nodes cannot connect, although running nodes stay ready. `failingTasks` in `curl -k https://$NODE/status` names the expired files. Replace them; no restart is needed.
      - alert: ParviCertificateExpired
        expr: 'min by (job, namespace, service, file) (parvi_certificate_expiry_timestamp_seconds) <= time()'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.file }} has expired'
          description: 'New connections fail, although the nodes are ready.'
          runbook: docs/reference/alerts.md#parvicertificateexpired
      - alert: ParviTaskFails
        expr: 'max by (job, namespace, service, name, subject) (parvi_condition{name="failing-task"}) > 0'
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: 'A background task of the node {{ $labels.subject }} fails'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
      # The [backup](../backup.md) lacks the commands of the last minutes. It catches up by itself when the cause is corrected.
      #
      # 1. Find the node that writes the backup: its `curl $NODE/status` has `"writtenHere":true`. If there is none, no member of the cluster has the setting `parvi.backup.to`.
      # 2. `failingTasks` of that node has the reason. If the backup location is full, run [`parvi backup prune`](../backup.md#set-up-a-backup).
      # 3. If no task fails and `/status` has no `lastCut`, the node is copying the whole store. Wait for it. If the log says that a file of the backup was lost, find out what removed the file.
      # 4. Otherwise, the store or the backup location is slow or hangs. On PostgreSQL, look for a [long transaction](../storage.md#other-programs).
      - alert: ParviBackupBehind
        expr: 'max by (job, namespace, service) (parvi_backup_age_seconds) > 120 or (max by (job, namespace, service) (parvi_backup_configured) > 0 unless max by (job, namespace, service) (parvi_backup_age_seconds))'
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: 'The backup is behind'
          description: 'Its last cut is more than two minutes old, or no node writes it. Later commands could not be restored.'
          runbook: docs/reference/alerts.md#parvibackupbehind
      # The [standby](../backup.md) lacks the commands of the last minutes, and its nodes answer with old states.
      #
      # 1. If `parvi follow` has ended, its last message says why. Start it again; it continues where it stopped.
      # 2. If `parvi follow` is running, its output names the store that fails, or shows the progress of the first copy.
      # 3. If the output keeps reporting *cuts* (completed rounds of copying), a wrong clock may cause the alert. Compare the clock of the machine that runs `parvi follow` with the clocks of the nodes.
      - alert: ParviStandbyBehind
        expr: 'max by (job, namespace, service) (parvi_standby_age_seconds) > 60'
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: 'The standby is behind'
          description: 'Its last cut is more than a minute old. A forced promotion would lose the later commands.'
          runbook: docs/reference/alerts.md#parvistandbybehind
      # An entity type has data that is older than its [retention](../retention.md) allows. `parvi retention` names the first affected entities, and why their data is not removed.
      #
      # 1. If the removal waits for a consumer, see `parvi consumers`. Retry or skip the consumer's held event. If the consumer no longer exists, declare it as [removed](../changing-entities.md#consumers).
      # 2. If the removal waits for a backup or a standby, start that backup or standby again. To stop waiting for it, run `parvi retention --release`.
      # 3. If a client has sent an idempotency key that contains a future time, the removal waits for at most a day.
      # 4. If no reason is shown, finish any rolling update: removal waits until all nodes have the same retention options. If no update is under way, the store is overloaded.
      - alert: ParviRetentionBehind
        expr: 'max by (job, namespace, service, type) (parvi_retention_delay_seconds) > 6 * 3600'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Old data of {{ $labels.type }} is not removed'
          description: 'No pass has removed all of it for six hours. The store grows, and keeps data for longer than its type says.'
          runbook: docs/reference/alerts.md#parviretentionbehind
      # The node refuses requests because it would answer them too late.
      #
      # - If most requests go to one entity, limit the commands per entity with `parvi.http.rates.entity-max`.
      # - If they go to many entities, add nodes. If the [stage `append`](#parvislow) is slow, make the store faster instead.
      - alert: ParviOverloaded
        expr: 'sum by (job, namespace, service, instance) (rate(parvi_http_refusals_total{reason="overloaded"}[5m])) > 1'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is overloaded and refuses requests'
          description: 'Add nodes, use a faster store, or reduce the request rate of clients.'
          runbook: docs/reference/alerts.md#parvioverloaded
      # Tasks wait for a thread, because the processor is busy or throttled. Check the CPU limit of the container. Also look for entities whose code never returns: `parvi_entity_code_running_seconds` and the `slow:` lines in the log name them.
      - alert: ParviThreadsBusy
        expr: 'histogram_quantile(0.99, sum by (job, namespace, service, le, instance) (rate(parvi_dispatcher_delay_seconds_bucket[5m]))) > 0.5'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Tasks of {{ $labels.instance }} wait for a thread'
          description: 'The CPU is saturated. After some seconds, other nodes consider this one failed.'
          runbook: docs/reference/alerts.md#parvithreadsbusy
      # `parvi quarantine --node $NODE` shows whether the code of one entity fills the heap. Idle entities [leave by themselves](../deployment.md#sizing), so otherwise look for a cache or a leak in your code with `jcmd PID GC.class_histogram`, or enlarge the heap.
      - alert: ParviHeapFull
        expr: 'parvi_jvm_memory_used_bytes{area="heap"} / parvi_jvm_memory_max_bytes{area="heap"} > 0.95'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The heap of {{ $labels.instance }} is full'
          description: 'Garbage collection slows the node down, and it will run out of memory. Look for a leak in your code, or increase the heap.'
          runbook: docs/reference/alerts.md#parviheapfull
      # The database has returned to an earlier state while nodes were running. The nodes continue from that state, in a new generation; on Cassandra, they exit first. [Repeat what is lost](../restore.md#a-loss-under-running-nodes). The alert ends when you have restarted the nodes, one after the other.
      - alert: ParviCommandsLost
        expr: 'max by (job, namespace, service) (parvi_condition{name="restored-store"}) > 0'
        labels:
          severity: critical
        annotations:
          summary: 'The store lacks acknowledged commands'
          description: 'It was restored or has failed over under running nodes. Repeat the lost commands.'
          runbook: docs/reference/alerts.md#parvicommandslost
      # The [Cassandra ring has changed](../cassandra.md#changing-the-ring), for example because a lost server was replaced. `parvi check --risks --node $NODE` says which repair to run. Do not restart any Cassandra server until the alert has ended.
      #
      # If a second server fails before the repair has finished, some data cannot be read, and no repair can finish. Error responses and the log name that server. You then have three options:
      #
      # 1. If you can, start the second server again with its disk. The service continues by itself. Then run the repair.
      # 2. Otherwise, **acknowledged events that only the two lost servers had are gone.** Stop all nodes, [replace the server](../cassandra.md#changing-the-ring), and run `nodetool repair --full -pr KEYSPACE` on every server. Then [restore a backup](../restore.md), which gives a consistent state.
      # 3. If you have no backup, you can accept the loss. With all nodes stopped, run `parvi promote --force` and `parvi store resume`. Then start the nodes, and run `parvi verify`. It names each entity that [lacks an event](../restore.md#mistakes-and-damage) in the middle of its history. An entity that lacks only its last events shows an older state, and no tool can detect that.
      #
      # Option 3 needs readable data, so replace and repair first, as in option 2. If you cannot wait for that, [tell Parvi that the repair is done](../cassandra.md#repairs), although it has not run. That makes the data readable. Afterwards, never start the failed server with its old disk. Replace that server and run the repair as soon as you can.
      - alert: ParviRingUnrepaired
        expr: 'max by (job, namespace, service) (parvi_condition{name="changed-ring"}) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A change of the Cassandra ring waits for a repair'
          description: 'Until then, the loss of one more server can stop the service. Start the repair, and delay all maintenance.'
          runbook: docs/reference/alerts.md#parviringunrepaired
      # The cluster has a [risk](conditions.md#risks), such as a Cassandra server that is down. `parvi check --risks --node $NODE` names the remedy. Accepting the risk also ends the alert.
      - alert: ParviRisk
        expr: 'max by (job, namespace, service, name) (parvi_condition{severity="risk",name!~"restored-store|changed-ring|backup-behind|certificates|kafka-gap|slow-retention"}) > 0'
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster has the risk {{ $labels.name }}'
          description: 'parvi check --risks says what could be lost, and what to change.'
          runbook: docs/reference/alerts.md#parvirisk
      # The cluster has had a [problem](conditions.md) for ten minutes that has no alert of its own.
      - alert: ParviCondition
        expr: 'max by (job, namespace, service, name, severity, subject) (parvi_condition{severity=~"critical|warning",name!~"silent-node|stalled-store|store-silent|quarantined-history|quarantined-code|consumer-failed|held-processes|held-purges|failing-alarms|consumer-behind|stuck-consumer|failing-steps|unsettled-effects|full-limit|stopped-consumer|waiting-alarms|failing-task|unready-node|failing-writes"}) > 0'
        for: 10m
        annotations:
          summary: 'The cluster has the problem {{ $labels.name }}'
          description: 'parvi check has the cause and the remedy.'
          runbook: 'docs/reference/conditions.md#{{ $labels.name }}'
