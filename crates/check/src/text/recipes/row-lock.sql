BEGIN;
-- A paused client loses the row lock and cannot commit.
SET LOCAL idle_in_transaction_session_timeout = '30s';

-- Other writers wait here until you commit.
SELECT body FROM report WHERE id = :id FOR UPDATE;

-- Compute the new body. Write it on the same connection.
UPDATE report SET body = :body WHERE id = :id;
COMMIT;
