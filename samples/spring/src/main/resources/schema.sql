CREATE TABLE IF NOT EXISTS sale (
  ticket   TEXT PRIMARY KEY,
  concert  TEXT NOT NULL,
  buyer    TEXT NOT NULL,
  cents    BIGINT NOT NULL,
  refunded BOOLEAN NOT NULL,
  revision BIGINT NOT NULL
);

CREATE INDEX IF NOT EXISTS sale_by_buyer ON sale (buyer);
