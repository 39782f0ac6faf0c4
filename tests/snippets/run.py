"""Runs every answer of the chooser as a whole program. `cargo xtask test` runs this.

Each line of answers.txt names the files of one answer. tests/it/text/chooser.rs keeps it complete.
"""

import functools
import json
import os
import re
import select
import signal
import subprocess
import sys
import unittest
from base64 import b64decode, b64encode
from contextlib import ExitStack
from pathlib import Path
from urllib.request import urlopen

import boto3
import psycopg2
import redis
from kazoo.client import KazooClient

sys.dont_write_bytecode = True
import servers
from servers import HOST, eventually

HERE = Path(__file__).parent
SNIPPETS = HERE.parents[1] / "src" / "text" / "chooser" / "snippets"
ANSWERS = (HERE / "answers.txt").read_text().splitlines()
JDBC = f"jdbc:postgresql://{HOST}:{servers.POSTGRES}/reports?user=me"
CALLS = {
    "again.py": "report.change_report(work)",
    "etcd-dynamo.go": "Change(ctx, cli, dynamo, work)",
    "etcd-sql.go": "Change(ctx, cli, db, work)",
    "etcd-try.go": 'Make(ctx, cli, func() { work("") })',
    "etcd-txn.go": "Change(ctx, cli, work)",
    "idempotent.py": f'print(report.pay("http://{HOST}:{servers.AWS}/payments", 4711, b"9").decode())',
    "postgres-sql.py": "report.change_report(work)",
    "postgres-try.py": "report.make_report(work)",
    "redis-try.py": "report.make_report(work)",
    "redis-wait.py": "report.change_report(work)",
    "zookeeper-dynamo.py": "report.change_report(work)",
    "zookeeper-sql.java": f'Report.change("{JDBC}", Main::work)',
    "zookeeper-try.java": 'Report.make(() -> work(""))',
}
LOCKS, TOKENS = "etcd|redis|zookeeper", "(etcd|postgres|zookeeper)-(?!try)"
REFUSED = "no rows|stale token|the lock is gone|ConditionalCheckFailedException|idle-in-transaction|closed"


def setUpModule():
    global aws, r, redis_server, s3, sql, table, zk
    aws, redis_server = servers.Aws(), servers.start_redis()
    servers.start_etcd()
    servers.start_zookeeper()
    servers.start_postgres()
    eventually(lambda: etcd("lease/leases"))
    r, zk = redis.Redis(HOST, servers.REDIS), KazooClient(f"{HOST}:{servers.ZOOKEEPER}")
    zk.start(60)
    unittest.addModuleCleanup(zk.stop)
    sql = psycopg2.connect("dbname=reports").cursor()
    sql.connection.autocommit = True
    s3 = boto3.resource("s3").create_bucket(Bucket="reports").Object("7")
    table = boto3.resource("dynamodb").create_table(
        TableName="report",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )


def etcd(path, **fields):
    body = json.dumps(fields, default=lambda raw: b64encode(raw).decode())
    with urlopen(f"{os.environ['ETCD']}/v3/{path}", body.encode(), 60) as response:
        return json.load(response)


def source(answer):
    return "\n".join((SNIPPETS / name).read_text() for name in answer.split())


@functools.cache
def build(answer):
    """Returns the command that runs an answer, and its folder."""
    code, language, folder = source(answer), answer.split(".")[-1], Path(servers.folder())
    lease = "Main.lease" if language == "java" else "lease"
    for old, new in {
        "LEASE_SECONDS": lease,
        "LEASE_MILLIS": f"{lease} * 1000",
        '"localhost", 6379': f'"{HOST}", {servers.REDIS}',
        "localhost:2181": f"{HOST}:{servers.ZOOKEEPER}",
        "package report": "package main",
        # Debian has the client of etcd 3.4, under its older path.
        "etcd/client/v3": "etcd/clientv3",
    }.items():
        code = code.replace(old, new)
    main, report = f"main.{language}", f"report.{language}"
    (folder / report).write_text(code)
    (folder / main).write_text((HERE / main).read_text().replace("CALL", CALLS[answer.split()[-1]]))
    compiler, command = {
        "go": (["env", "GO111MODULE=off", "GOPATH=/usr/share/gocode", "go", "build"], ["./main"]),
        "java": (["javac", "-cp", servers.CLASSPATH], [*servers.JAVA, "Main"]),
        "py": ([sys.executable, "-m", "py_compile"], [sys.executable, "-u", main]),
    }[language]
    subprocess.check_call([*compiler, main, report], cwd=folder)
    return command, folder


class Client(subprocess.Popen):
    """A process that runs an answer, with a lease in seconds.

    Its work prints "working", reads a line and appends it to the report, or throws on "fail". At the
    end it prints "done" or the error. It stays alive, so that its exit cannot release a lock.
    """

    def __init__(self, answer, lease):
        (command, folder), pipe = build(answer), subprocess.PIPE
        env = os.environ | {"LEASE": str(lease)}
        super().__init__(command, cwd=folder, env=env, stdin=pipe, stdout=pipe, bufsize=0)

    def read(self, timeout=60):
        is_ready = select.select([self.stdout], [], [], timeout)[0]
        return self.stdout.readline().decode().strip() if is_ready else None

    def finish(self, line):
        self.stdin.write(f"{line}\n".encode())
        return self.read()


def reset(answer):
    sql.execute("DROP TABLE IF EXISTS report; CREATE TABLE report AS SELECT 7 AS id, '>' AS body")
    for migration in re.findall("Once: (.*)", source(answer)):
        sql.execute(migration)
    table.put_item(Item={"id": "7", "body": ">"})
    s3.put(Body=">")
    etcd("kv/put", key=b"report/7", value=b">")
    etcd("kv/deleterange", key=b"/locks/", range_end=b"/locks0")
    zk.delete("/locks", recursive=True)
    r.flushall()


def stored(answer):
    if "sql" in answer:
        sql.execute("SELECT body FROM report")
        return sql.fetchone()[0]
    if "dynamo" in answer:
        return table.get_item(Key={"id": "7"})["Item"]["body"]
    if "s3" in answer:
        return s3.get()["Body"].read().decode()
    return b64decode(etcd("kv/range", key=b"report/7")["kvs"][0]["value"]).decode()


def leases(answer):
    """The lease of each lock at the server, in seconds. Redis tells only how much of it is left."""
    if "postgres" in answer:
        # One session cannot see the timeout of another.
        sql.execute("SELECT NULL FROM pg_locks WHERE locktype = 'advisory'")
        return sql.fetchall()
    if "etcd" in answer:
        keys = etcd("kv/range", key=b"/locks/", range_end=b"/locks0").get("kvs", [])
        return [int(etcd("lease/timetolive", ID=key["lease"])["grantedTTL"]) for key in keys]
    if "zookeeper" in answer:
        path = re.search('"(/locks/.*?)"', source(answer))[1]
        nodes = zk.get_children(path) if zk.exists(path) else []
        sessions = [zk.exists(f"{path}/{node}").ephemeralOwner for node in nodes]
        return [int(re.search(rf"sid={it:#x},.*?to=(\d+)", zk.command(b"cons"))[1]) / 1000 for it in sessions]
    return [r.ttl(key) for key in r.keys()]


def each(pattern):
    """Runs a test for every answer whose file names match."""

    def decorate(test):
        def run(self):
            answers = [answer for answer in ANSWERS if re.search(pattern, answer)]
            self.assertTrue(answers)
            for answer in answers:
                with self.subTest(answer), ExitStack() as self.cleanup:
                    reset(answer)
                    test(self, answer)

        return run

    return decorate


class Answers(unittest.TestCase):
    def start(self, answer, lease=33, says="working"):
        client = self.cleanup.enter_context(Client(answer, lease))
        self.cleanup.callback(client.kill)
        self.assertEqual(client.read(60 if says else 2), says)
        return client

    def overtake(self, answer):
        """A freezes in its work until its lease is over. It wakes when B is at work too."""
        a = self.start(answer, lease=2)
        a.send_signal(signal.SIGSTOP)
        eventually(lambda: self.assertEqual(leases(answer), []))
        b = self.start(answer)
        a.send_signal(signal.SIGCONT)
        return a, b

    def assert_released(self, answer):
        if "postgres" in answer:
            # The server ends a session a moment after its client has closed it.
            sql.execute("SET LOCAL lock_timeout = '10s'; SELECT pg_advisory_xact_lock(7)")
        self.assertEqual(leases(answer), [])

    @each("postgres")
    def test_an_advisory_lock_is_released_when_the_work_throws(self, answer):
        self.assertIn("the work failed", self.start(answer).finish("fail"))
        self.assert_released(answer)

    @each(LOCKS)
    def test_the_lock_has_the_lease_and_is_released_when_the_work_throws(self, answer):
        a = self.start(answer)
        self.assertAlmostEqual(leases(answer)[0], 33, delta=5 if "redis" in answer else 0)
        self.assertIn("the work failed", a.finish("fail"))
        self.assertEqual(leases(answer), [])

    @each("zookeeper")
    def test_zookeeper_grants_4_to_40_seconds(self, answer):
        for asked, granted in [(3, 4), (120, 40)]:
            a = self.start(answer, asked)
            self.assertEqual(leases(answer), [granted])
            self.assertEqual(a.finish("A"), "done")

    @each(f"{TOKENS}|wait")
    def test_a_second_client_waits_for_the_lock(self, answer):
        a, b = self.start(answer), self.start(answer, says=None)
        self.assertEqual([a.finish("A"), b.read(), b.finish("B")], ["done", "working", "done"])
        self.assertEqual((stored(answer), leases(answer)), (">AB", []))

    @each("try")
    def test_an_expired_holder_leaves_the_new_lock_alone_and_others_skip_the_work(self, answer):
        a, b = self.overtake(answer)
        self.assertEqual(a.finish("A"), "done")
        self.start(answer, says="done")
        self.assertEqual(b.finish("B"), "done")
        self.assert_released(answer)

    @each(TOKENS)
    def test_an_expired_holder_is_refused_even_before_the_new_one_writes(self, answer):
        a, b = self.overtake(answer)
        self.assertRegex(a.finish("A"), REFUSED)
        self.assertEqual((stored(answer), len(leases(answer))), (">", 1))
        self.assertEqual((b.finish("B"), stored(answer)), ("done", ">B"))

    @each("etcd-(sql|dynamo)")
    def test_a_waiter_whose_key_has_expired_gets_no_token(self, answer):
        self.start(answer)
        b = self.start(answer, says=None)
        eventually(lambda: self.assertEqual(len(leases(answer)), 2))
        etcd("kv/deleterange", key=b"/locks/", range_end=b"/locks0")
        self.assertEqual(b.read(), "the lock is gone")

    @each("version")
    def test_a_client_with_an_old_version_begins_again(self, answer):
        a, b = self.overtake(answer)
        self.assertEqual([b.finish("B"), a.finish("A"), a.finish("A")], ["done", "working", "done"])
        self.assertEqual(stored(answer), ">BA")

    @each("(dynamo|s3)-version")
    def test_a_write_whose_answer_is_lost_is_not_applied_twice(self, answer):
        a = self.start(answer)
        aws.loses_next_answer = True
        self.assertIn("500", a.finish("A"))
        self.assertEqual(stored(answer), ">A")

    @each("redis")
    def test_the_work_goes_on_if_redis_hangs_or_is_down(self, answer):
        def restart():
            global redis_server
            redis_server.kill()
            redis_server.wait()
            redis_server = servers.start_redis()

        self.cleanup.callback(restart)
        a = self.start(answer)
        for fault in [signal.SIGSTOP, signal.SIGKILL]:
            redis_server.send_signal(fault)
            self.assertEqual(a.finish("A"), "done")
            a = self.start(answer)
        self.assertEqual(a.finish("A"), "done")
        if "version" in answer:
            self.assertEqual(stored(answer), ">AAA")

    @each("idempotent")
    def test_two_clients_send_the_same_idempotency_key(self, answer):
        for _ in "AB":
            self.start(answer, says="invoice-4711")


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")
