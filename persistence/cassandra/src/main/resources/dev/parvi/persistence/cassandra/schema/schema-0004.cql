-- Commands of consumers that are due at a time. "owner" is the entity under which a worker of the consumer stores its position, and "entity"
-- the one whose event with this revision has set the timer. The timestamp of a write grows with that revision, so an earlier event never
-- replaces what a later one has changed.
CREATE TABLE IF NOT EXISTS timer(
  owner text,
  entity text,
  name text,
  revision bigint,
  time bigint,
  command blob,
  PRIMARY KEY((owner, entity), name)
);

-- The timers of an owner by time. A row counts only if "timer" has the same revision. Frequent reads begin at "done", because they would
-- have to skip too many deleted rows otherwise, and only a rare sweep reads the rows before it. The timestamp of a write is the time of the
-- row: Cassandra forgets deleted rows only if all that is written later has a greater timestamp.
CREATE TABLE IF NOT EXISTS timer_time(
  owner text,
  time bigint,
  entity text,
  name text,
  revision bigint,
  done bigint static,
  PRIMARY KEY(owner, time, entity, name, revision)
) WITH gc_grace_seconds = 3600;
