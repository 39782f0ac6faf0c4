"""Calls an answer in Python. `Client` in run.py describes the protocol."""

import os

import report


def work(body=""):
    print("working")
    line = input()
    assert line != "fail", "the work failed"
    return body + line


report.lease = int(os.environ["LEASE"])
try:
    CALL
    print("done")
except Exception as error:
    print(repr(error))
input()
