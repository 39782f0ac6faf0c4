import psycopg2
from contextlib import closing

def change_report(work):
    # One transaction. Its end frees the lock.
    with closing(psycopg2.connect("dbname=reports")) as db, db:
        sql = db.cursor()
        # Without this, a frozen client keeps the lock for ever.
        sql.execute("SET LOCAL idle_in_transaction_session_timeout = %s",
                    (LEASE_MILLIS,))
        sql.execute("SELECT pg_advisory_xact_lock(7)")
        sql.execute("SELECT body FROM report WHERE id = 7")
        body = work(sql.fetchone()[0])
        sql.execute("UPDATE report SET body = %s WHERE id = 7", (body,))
