def make_report(work):
    with try_lock("lock:report") as may_work:
        if may_work:
            work()
