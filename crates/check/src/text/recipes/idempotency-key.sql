-- Once:
-- CREATE TABLE request (key text PRIMARY KEY);

-- One statement stores the key and the payment together.
WITH new_request AS (
  INSERT INTO request (key) VALUES (:key)
  ON CONFLICT DO NOTHING
  RETURNING key
)
INSERT INTO payment (invoice, amount)
SELECT :invoice, :amount FROM new_request;
-- 0 rows means a duplicate request. Report success.
