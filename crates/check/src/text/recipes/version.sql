-- Once:
-- ALTER TABLE report ADD version bigint NOT NULL DEFAULT 0;

SELECT body, version FROM report WHERE id = :id;

-- Compute the new body. Pass the version that you read.
UPDATE report SET body = :body, version = version + 1
 WHERE id = :id AND version = :version;
-- 0 rows means a concurrent write. Read again and retry.
