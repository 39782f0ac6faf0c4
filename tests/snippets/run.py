"""Runs the code that the page recommends: on PostgreSQL, etcd and Redis, and the rest on emulators.

Each time there are two clients, of which one is late. `cargo xtask test` runs this.
"""

import os
import socket
import subprocess
import tempfile
import time
from glob import glob
from pathlib import Path

import boto3
import redis as client_of_redis
from botocore.exceptions import ClientError
from moto import mock_aws

SNIPPETS = Path(__file__).parents[2] / "src" / "tools" / "snippets"


def snippet(name):
    return (SNIPPETS / name).read_text()


def parts(name, comment):
    """What a snippet has before its first step, the two steps, without the last comment."""
    before, rest = snippet(name).split(f"{comment} 1.")
    read, write = rest.split(f"{comment} 2.")
    return before, comment + read, comment + write.split(f"\n\n{comment} ")[0]


def try_again(name, begin, stored):
    """While A works, B changes the data. So A has to begin again, and nothing is lost."""

    def client(work):
        names = {"work": work}
        exec(snippet(name), names)
        return lambda: exec(snippet("again.py"), names)

    begin()
    changes_of_b = [client(lambda body: body + ", then B")]

    def work_of_a(body):
        while changes_of_b:
            changes_of_b.pop()()
        return body + ", then A"

    client(work_of_a)()
    assert stored() == "empty, then B, then A", stored()
    print(f"{name}: a late client begins again")


def try_out(name, client, begin, stored, has_gap):
    """A client has `read` and `write`, which say whether they were accepted."""
    begin()
    a, b = client("A"), client("B")
    assert a.read() and b.read() and b.write(), name
    assert not a.write(), f"{name}: A is late, and is accepted"
    assert stored() == "from B", stored()
    if not has_gap:
        begin()
        a, b = client("A"), client("B")
        assert a.read() and b.read(), name
        assert not a.write(), f"{name}: A is accepted between B’s read and B’s write"
        assert b.write() and stored() == "from B", stored()
    print(f"{name}: a late client is refused")


class Python:
    """A client of a service that refuses by an error."""

    def __init__(self, name, **names):
        _, self.first, self.second = parts(name, "#")
        self.names = names

    def run(self, code):
        try:
            exec(code, self.names)
            return True
        except ClientError as error:
            code = error.response["Error"]["Code"]
            assert code in ("ConditionalCheckFailedException", "PreconditionFailed"), error
            return False

    def read(self):
        return self.run(self.first)

    def write(self):
        return self.run(self.second)


TOKENS = {"A": 33, "B": 34}


@mock_aws
def dynamo():
    os.environ["AWS_DEFAULT_REGION"] = "eu-west-1"
    table = boto3.resource("dynamodb").create_table(
        TableName="report",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )

    def begin():
        table.put_item(Item={"id": "report-7", "body": "empty", "version": 0})

    def stored():
        return table.get_item(Key={"id": "report-7"})["Item"]["body"]

    client = lambda who: Python("dynamo-token.py", table=table, token=TOKENS[who], body=f"from {who}")
    try_out("dynamo-token.py", client, begin, stored, False)
    try_again("dynamo-version.py", begin, stored)


@mock_aws
def s3():
    s3 = boto3.client("s3", region_name="us-east-1")
    s3.create_bucket(Bucket="reports")
    client = lambda who: Python("s3-version.py", s3=s3, work=lambda old: f"from {who}".encode())
    begin = lambda: s3.put_object(Bucket="reports", Key="7", Body=b"empty")
    stored = lambda: s3.get_object(Bucket="reports", Key="7")["Body"].read().decode()
    try_out("s3-version.py", client, begin, stored, True)


class Sql:
    """A client of PostgreSQL, which says how many rows it has changed."""

    def __init__(self, query, who):
        self.query = query
        _, self.first, self.second = parts("sql-token.sql", "--")
        self.values = {"token": TOKENS[who], "body": f"'from {who}'"}

    def run(self, code):
        # Drivers begin a transaction by themselves.
        return self.query("BEGIN;" + code, **self.values).splitlines()[1:]

    def read(self):
        return self.run(self.first)[0] == "empty"

    def write(self):
        return "UPDATE 1" in self.run(self.second)


def sql():
    programs = sorted(glob("/usr/lib/postgresql/*/bin"))[-1]
    # PostgreSQL refuses to run as root.
    user = "postgres" if os.getuid() == 0 else None
    with tempfile.TemporaryDirectory() as folder:
        if user:
            os.chmod(folder, 0o777)

        def run(program, *arguments, text=None):
            command = [f"{programs}/{program}", *arguments]
            done = subprocess.run(command, input=text, text=True, stdout=subprocess.PIPE, user=user, cwd=folder)
            assert done.returncode == 0, command
            return done.stdout

        def query(text, **values):
            given = [f"--set={name}={value}" for name, value in values.items()]
            options = ["--no-psqlrc", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1"]
            return run("psql", *options, *given, "-d", "reports", text=text)

        run("initdb", "-D", "data", "--auth=trust", "-U", "me")
        run("pg_ctl", "start", "-w", "-D", "data", "-l", "log", "-o", f"-k {folder} -c listen_addresses=''")
        os.environ.update(PGHOST=folder, PGUSER="me", PGOPTIONS="--client-min-messages=warning")
        try:
            run("createdb", "reports")

            def begin(column):
                query("DROP TABLE IF EXISTS report; CREATE TABLE report (id int PRIMARY KEY, body text);")
                query("INSERT INTO report VALUES (7, 'empty');" + column)

            stored = lambda: query("SELECT body FROM report WHERE id = 7;").strip()
            once, _, _ = parts("sql-token.sql", "--")
            try_out("sql-token.sql", lambda who: Sql(query, who), lambda: begin(once), stored, False)
            version = once.replace("token", "version")
            try_again("sql-version.py", lambda: begin(version), stored)
            begin(once)
            etcd(f"host={folder} user=me dbname=reports sslmode=disable")
        finally:
            run("pg_ctl", "stop", "-D", "data", "-m", "immediate")


def free_address():
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{listener.getsockname()[1]}"


def etcd(database):
    """Runs the code in Go, with the client and the driver that Debian has as packages."""
    program = (Path(__file__).parent / "main.go").read_text()
    for name in ["etcd-wait.go", "etcd-sql.go", "etcd-token.go"]:
        program = program.replace(f"// HERE: {name}", snippet(name))
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "main.go").write_text(program)
        address, peers = free_address(), free_address()
        options = ["--data-dir", f"{folder}/data", "--listen-client-urls", address]
        options += ["--advertise-client-urls", address, "--listen-peer-urls", peers]
        server = subprocess.Popen(["etcd", *options], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            sources = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
            command = ["go", "run", f"{folder}/main.go", address, database]
            subprocess.run(command, check=True, env=os.environ | sources)
        finally:
            server.kill()
            server.wait()
    print("etcd-wait.go, etcd-sql.go, etcd-token.go: a late client is refused")


def redis():
    with tempfile.TemporaryDirectory() as folder:
        address = f"{folder}/redis"
        options = ["--port", "0", "--unixsocket", address, "--save", ""]
        server = subprocess.Popen(["redis-server", *options], stdout=subprocess.DEVNULL)
        try:
            while not os.path.exists(address):
                assert server.poll() is None, "redis-server has ended"
                time.sleep(0.01)
            r = client_of_redis.Redis(unix_socket_path=address)
            client_of_redis.Redis = lambda: r
            waits = snippet("redis-lock.py")

            def change_report():
                assert not r.set("lock:report:7", "B", nx=True), "two clients have the lock"
                if is_late:
                    r.set("lock:report:7", "B")
                results.append(len(results) == 1)
                return results[-1] or is_late

            for is_late, left in [(True, b"B"), (False, None)]:
                results = []
                r.delete("lock:report:7")
                exec(waits, {"change_report": change_report})
                assert r.get("lock:report:7") == left, "A gives back its own lock, and no other"
            assert results == [False, True], "A has to take the lock again after a refusal"

            reports = []
            once = snippet("redis-try.py")
            exec(once, {"make_report": lambda: (reports.append(1), exec(once, {"make_report": None}))})
            assert reports == [1] and r.get("lock:report") is None, reports
        finally:
            server.kill()
            server.wait()
    print("redis-lock.py, redis-try.py: a client gives back only its own lock")


if __name__ == "__main__":
    dynamo()
    s3()
    redis()
    sql()
