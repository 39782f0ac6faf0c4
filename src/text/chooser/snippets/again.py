def change_report(work):
    while not try_change(work):
        pass  # Another client was faster: begin again.
