/**
 * Writes the events of entities to topics of Kafka, and sends the records of topics to entities as commands.
 *
 * <p><b>Out.</b> {@code EventPublisher} is an event consumer like those of users: the runtime delivers each event at least once, and the next
 * event of the entity only after Kafka has acknowledged the record. So each event is in its topic at least once, and the first records of the
 * events of an entity are in order. The header {@code ce_id} is the same in each repetition.
 *
 * <p><b>Exactly once out.</b> The position of a consumer is in Parvi's store, so a Kafka transaction cannot contain it. Instead, a worker first
 * takes over the transactional id of its predecessor, which can then write nothing more, and after that reads the position. What the predecessor
 * has written since is in the topic, after the offsets that were stored with the position ({@code WrittenEvents}). The worker reads these
 * records, and skips their events when it gets them again.
 *
 * <p><b>In.</b> The nodes are one consumer group. A {@code Membership} reads a batch of records from each partition, and the next batch when
 * all outcomes of this one are known and its offset is committed. The idempotency key of a command is derived from the record, and the entity
 * stores it with the events. So a record that is received again has no second effect.
 *
 * <p><b>Rejections.</b> A transaction writes the dead letters of a batch together with its offset, so each is written once. The entity stores
 * a rejection, so a record that is received again stays rejected. No command of a batch may run after another node has received the partition.
 * Commands therefore have a deadline and are only sent for some seconds after a commit, which proves that the node still owns the partition.
 *
 * <p><b>Gaps.</b> The store remembers the ids of each topic ({@code StoredTopic}), because Kafka forgets a deleted topic with its offsets. The
 * records of a topic that was created again get other keys. {@code GroupOffsets} stores each gap before it moves on.
 *
 * <p><b>Restores.</b> New events have greater revisions than the lost ones in a topic, so they are not skipped. A committed offset names the
 * generation of the store. In another one, its partition is read again from before the loss ({@code OffsetHistory}).
 *
 * <p><b>Failures.</b> Each client of Kafka is created by the work that retries, and is replaced after a failure: its constructor resolves names
 * and reads secrets, and some failures are permanent for it. Only the consumer stays during a rebalance, because leaving would cause the next.
 *
 * <p><b>Changes in Kafka.</b> The records of a topic that was created again are read as new, from the start. A record with a timestamp over a day in
 * the future can then be mistaken for an old one. With brokers older than 2.8, a node cannot detect such a topic. If Kafka has lost the end of a
 * partition, the node reads again from where the loss begins, or from where the consumer group began.
 *
 * <p>Nodes can switch to another Kafka cluster that mirrors the topics. The mirror must keep each record's topic, partition, offset and timestamp, or
 * the record can be applied again.
 *
 * <p><b>Rare cases</b> of records and topics:
 *
 * <ul>
 *   <li>Requests are validated as over HTTP. If a custom path binds the entity's id to a request field, the node fills that field. A record with
 *       another id in that field becomes a dead letter.
 *   <li>For protobuf, the header of Confluent's Schema Registry names the message by its position in the producer's {@code .proto}. The record
 *       becomes a dead letter if the request's own {@code .proto} has another message at that position, unless the position is the first.
 *   <li>If a dead letter is too large for its topic, its largest parts are left out, and {@code parvi-reason} names them.
 *   <li>If {@code dead-letters} names a record's own topic, the node writes no dead letter, and only logs the record's offset. If dead letters lead
 *       back through other topics, the node does the same for a record that is a dead letter already.
 *   <li>Without the permission {@code DescribeConfigs} on the Kafka cluster, a node only logs that an output or dead-letter topic is missing. It
 *       reports a failure when it has to write to that topic.
 *   <li>While Kafka does not respond, the metric {@code parvi_kafka_lag} keeps its last value.
 * </ul>
 */
@NullMarked
package dev.parvi.kafka;

import org.jspecify.annotations.NullMarked;
