-- Once:
-- ALTER TABLE report ADD token bigint NOT NULL DEFAULT 0;

-- Record your token as you read, so that earlier holders
-- can no longer write.
UPDATE report SET token = GREATEST(token, :token)
 WHERE id = :id RETURNING body;

-- Compute the new body. Pass the same token.
UPDATE report SET body = :body, token = :token
 WHERE id = :id AND token <= :token;
-- 0 rows means a newer holder. Acquire the lock again.
