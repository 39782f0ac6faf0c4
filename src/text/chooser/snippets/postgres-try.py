import psycopg2
from contextlib import closing

def make_report(work):
    # Closing ends the transaction, and that frees the lock.
    with closing(psycopg2.connect("dbname=reports")) as db:
        sql = db.cursor()
        # Without this, a frozen client keeps the lock for ever.
        sql.execute("SET LOCAL idle_in_transaction_session_timeout = %s",
                    (LEASE_MILLIS,))
        sql.execute("SELECT pg_try_advisory_xact_lock(7)")
        if sql.fetchone()[0]:
            work()
