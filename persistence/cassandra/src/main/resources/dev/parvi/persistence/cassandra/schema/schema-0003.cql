-- Appends without a transaction: the store that made the last conditional write to a partition may append to it
-- plainly, until another store writes a fence.

-- The term: the number of conditional writes to the partition.
ALTER TABLE event ADD IF NOT EXISTS turn bigint static;

-- The store that made the last of them.
ALTER TABLE event ADD IF NOT EXISTS owner uuid static;

-- The state after the owner's plain appends: their term, then the current "head", "bytes", "last_epoch" and
-- "last_from". It is ignored if the term is not that of the partition. Timestamps of plain writes are not times: they
-- grow with term and revision.
ALTER TABLE event ADD IF NOT EXISTS plain frozen<list<bigint>> static;

-- The term in which the latest takeover began. Written plainly, before the new owner reads the last append. Whether
-- that append is kept is undecided until the term has ended.
ALTER TABLE event ADD IF NOT EXISTS taken bigint static;

-- The hash of the event's idempotency key, as in the rows of kind 1. Null if there is no key.
ALTER TABLE event ADD IF NOT EXISTS key bigint;

-- Fences, addressed to an owner: how many entities the other store has taken over, and the latest of them. They are
-- written and read at quorum. Reads must be monotonic, so read repair is blocking.
CREATE TABLE IF NOT EXISTS fence(
  owner uuid,
  taker uuid,
  number bigint,
  entities frozen<list<text>>,
  PRIMARY KEY(owner, taker)
) WITH read_repair = 'BLOCKING' AND speculative_retry = 'MIN(99p,250ms)';

-- Appends wait for these reads. An unresponsive replica must not delay them for longer, however slow the cluster was
-- recently.
ALTER TABLE event WITH speculative_retry = 'MIN(99p,250ms)';

ALTER TABLE feed_epoch WITH speculative_retry = 'MIN(99p,250ms)';
