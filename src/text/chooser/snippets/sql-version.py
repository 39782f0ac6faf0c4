import psycopg2

# Once: ALTER TABLE report ADD version bigint NOT NULL DEFAULT 0;
db = psycopg2.connect("dbname=reports")
db.autocommit = True

def try_change(work):
    with db.cursor() as sql:
        sql.execute("SELECT body, version FROM report WHERE id = 7")
        body, version = sql.fetchone()
        # Write, if it is still the version that you read.
        sql.execute("""
            UPDATE report SET body = %s, version = version + 1
             WHERE id = 7 AND version = %s""", (work(body), version))
        return sql.rowcount == 1
