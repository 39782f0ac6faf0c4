import time

def change_report(work):
    while True:
        with try_lock("lock:report:7") as may_work:
            if may_work and try_change(work):
                return
        time.sleep(0.2)  # Another client is at work, or was faster.
