-- Facts about the keyspace itself, such as the version of its schema.
CREATE TABLE IF NOT EXISTS meta(
  name text PRIMARY KEY,
  value text
);

-- The events of an entity, in partitions that are numbered from 0 and bounded. Every write to it is a lightweight transaction on one
-- partition, under the condition that "head" is what the writer has seen. The columns that are static:
--   head     the revision of the partition's last event; null means that the partition does not exist yet
--   first    the revision of its first event
--   bytes    what its events weigh, so that a writer knows when to begin the next partition
--   sealed   nothing is added any more: the next partition goes on after "head"
--   deleted  events up to this revision were removed on purpose; true in the last partition for the whole entity
-- A row of kind 0 is an event: "number" is its revision, and "revision" is 0. A row of kind 1 finds an event by its idempotency key:
-- "number" is the first 8 bytes of the SHA-256 of the key's UTF-8 bytes, big-endian and signed, and "revision" is the event's.
CREATE TABLE IF NOT EXISTS event(
  entity text,
  bucket bigint,
  kind tinyint,
  number bigint,
  revision bigint,
  head bigint static,
  first bigint static,
  bytes bigint static,
  sealed boolean static,
  deleted bigint static,
  writer text,
  record blob,
  checksum bigint,
  PRIMARY KEY((entity, bucket), kind, number, revision)
);

-- Snapshots only shorten a replay: a snapshot is valid only if the journal contains its last event. The writer, if any,
-- is part of the key, so snapshots of different writers do not replace each other.
CREATE TABLE IF NOT EXISTS snapshot(
  entity text,
  revision bigint,
  writer text,
  time bigint,
  record blob,
  checksum bigint,
  PRIMARY KEY(entity, revision, writer)
) WITH CLUSTERING ORDER BY (revision DESC, writer ASC);
