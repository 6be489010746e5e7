-- Positions of entities in indexes over fields of their states. "list" is the number of an index, and "key" has the values of its fields. A
-- row counts only if the entity's current version in "list_version" has it. Deleted rows need not be remembered for long: one that returns is
-- ignored.
CREATE TABLE IF NOT EXISTS list_entry(
  list bigint,
  slice int,
  key blob,
  entity text,
  PRIMARY KEY((list, slice), key, entity)
) WITH gc_grace_seconds = 3600;

-- The entries of an entity after an append, written before its events. The current version is the last one whose event has the same writer.
-- An entry is the number of the index in 8 bytes, and its key. "time" is the timestamp of the rows in "list_entry".
CREATE TABLE IF NOT EXISTS list_version(
  entity text,
  revision bigint,
  writer text,
  time bigint,
  positions frozen<set<blob>>,
  PRIMARY KEY(entity, revision, writer)
) WITH CLUSTERING ORDER BY (revision DESC, writer ASC);
