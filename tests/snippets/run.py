"""Tests the recipes that the page shows. Run with `cargo xtask test --only snippets`.

Each test class names its file in `recipe`. The report starts as ">", and each writer appends its name.
"""

import os
import re
import socket
import subprocess
import sys
import unittest
from base64 import b64decode
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPResponse
from pathlib import Path
from typing import ClassVar

import boto3
import psycopg2
from botocore.exceptions import ClientError
from werkzeug import Request, Response

sys.dont_write_bytecode = True
import servers
from servers import HOST, eventually

RECIPES = Path(__file__).resolve().parents[2] / "crates" / "check" / "src" / "text" / "recipes"


def setUpModule():
    global aws
    aws = servers.Aws()
    servers.start_etcd()
    servers.start_postgres()


def read(recipe):
    return (RECIPES / recipe).read_text()


def statements(recipe):
    """Returns the statements of an SQL recipe, with parameters in psycopg2 syntax."""
    code = re.sub(r":(\w+)", r"%(\1)s", re.sub("--.*", "", read(recipe)))
    return [statement for statement in code.split(";") if statement.strip()]


def connect():
    connection = psycopg2.connect("")
    connection.autocommit = True
    return closing(connection)


def query(statement, parameters=None):
    with connect() as connection, connection.cursor() as sql:
        sql.execute(statement, parameters)
        return sql.fetchall() if sql.description else None


def reset_database(recipe):
    query("""
        DROP TABLE IF EXISTS report, payment, request;
        CREATE TABLE report AS SELECT 7 AS id, '>' AS body;
        CREATE TABLE payment (invoice int, amount int CHECK (amount > 0))""")
    for migration in re.findall("-- Once:\n-- (.*)", read(recipe)):
        query(migration)


def wait_until_blocked():
    """Waits until a PostgreSQL session is blocked on a lock."""
    eventually(lambda: query("SELECT pid FROM pg_locks WHERE NOT granted")[0])


class Writer:
    """Tests for a recipe that updates the report.

    `write(change)` runs the recipe and returns whether storage accepted the write. The recipe calls
    `change` between its read and its write. `stored()` returns the stored report.
    """

    def test_sequential_writes_succeed(self):
        self.assertTrue(self.write(lambda body: body + "A"))
        self.assertTrue(self.write(lambda body: body + "B"))
        self.assertEqual(self.stored(), ">AB")


class VersionCheck(Writer):
    def test_stale_write_is_rejected_and_retry_succeeds(self):
        def let_b_write_first(body):
            self.assertTrue(self.write(lambda body: body + "B"))
            return body + "A"

        self.assertFalse(self.write(let_b_write_first))
        self.assertEqual(self.stored(), ">B")
        self.assertTrue(self.write(lambda body: body + "A"))
        self.assertEqual(self.stored(), ">BA")


class SqlWriter:
    def setUp(self):
        reset_database(self.recipe)

    def write(self, change, timeout="30s", token=33):
        parameters = {"id": 7, "token": token}
        with connect() as connection, connection.cursor() as sql:
            for statement in statements(self.recipe):
                sql.execute(statement.replace("30s", timeout), parameters)
                if sql.description:
                    parameters.update(zip([it.name for it in sql.description], sql.fetchone()))
                    parameters["body"] = change(parameters["body"])
                if sql.statusmessage == "UPDATE 0":
                    return False
        return True

    def stored(self):
        return query("SELECT body FROM report")[0][0]


class SqlVersion(SqlWriter, VersionCheck, unittest.TestCase):
    recipe = "version.sql"


class SqlFencing(SqlWriter, Writer, unittest.TestCase):
    recipe = "fencing.sql"

    def test_stale_token_is_rejected_once_the_next_holder_has_read(self):
        def let_a_write_first(body):
            self.assertFalse(self.write(lambda body: body + "A", token=33))
            return body + "B"

        self.assertTrue(self.write(let_a_write_first, token=34))
        self.assertFalse(self.write(lambda body: body + "A", token=33))
        self.assertEqual(self.stored(), ">B")


class RowLock(SqlWriter, Writer, unittest.TestCase):
    recipe = "row-lock.sql"

    def test_second_writer_blocks_and_no_update_is_lost(self):
        def start_concurrent_writer(body):
            pool.submit(self.write, lambda body: body + "B")
            wait_until_blocked()
            return body + "A"

        with ThreadPoolExecutor() as pool:
            self.write(start_concurrent_writer)
        self.assertEqual(self.stored(), ">AB")

    def test_paused_writer_loses_row_lock_and_cannot_commit(self):
        def pause_until_b_has_written(body):
            self.write(lambda body: body + "B")
            return body + "A"

        with self.assertRaises(psycopg2.Error):
            self.write(pause_until_b_has_written, timeout="1s")
        self.assertEqual(self.stored(), ">B")


class Etcd(VersionCheck, unittest.TestCase):
    recipe = "etcd.sh"

    def setUp(self):
        subprocess.check_output(["etcdctl", "put", "report/7", ">"])

    def write(self, change):
        # The script's `change` function sends the old text to this test and waits for the new text.
        script = "exec 3<&0 4>&1; change() { base64 -w0 >&4; echo >&4; cat <&3; }\n" + read(self.recipe)
        pipe = subprocess.PIPE
        with subprocess.Popen(["bash", "-c", script], stdin=pipe, stdout=pipe, text=True) as bash:
            old = b64decode(bash.stdout.readline()).decode()
            output, _ = bash.communicate(change(old), timeout=60)
        self.assertIn((output.split()[0], bash.returncode), [("SUCCESS", 0), ("FAILURE", 1)])
        return bash.returncode == 0

    def stored(self):
        get = ["etcdctl", "get", "report/7", "--print-value-only"]
        return subprocess.check_output(get, text=True).removesuffix("\n")

    def test_special_characters_and_empty_text_are_preserved(self):
        for text in ["""-x "a" 'b' \\n $HOME %s é\t\n\ndel report/7""", ""]:
            self.assertTrue(self.write(lambda _, text=text: text))
            self.assertTrue(self.write(lambda body: body))
            self.assertEqual(self.stored(), text)


class AwsWriter(VersionCheck):
    def write(self, change):
        try:
            exec(read(self.recipe), {"change": change})
        except ClientError as error:
            if error.response["Error"]["Code"] != self.conflict:
                raise
            return False
        return True

    def test_lost_response_is_not_mistaken_for_conflict(self):
        def drop_response(body):
            aws.drop_next_response = True
            return body + "A"

        with self.assertRaisesRegex(ClientError, "500"):
            self.write(drop_response)
        self.assertEqual(self.stored(), ">A")


class DynamoDb(AwsWriter, unittest.TestCase):
    recipe, conflict = "dynamodb.py", "ConditionalCheckFailedException"

    def setUp(self):
        self.table = boto3.resource("dynamodb").create_table(
            TableName="report",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        self.addCleanup(self.table.delete)
        self.table.put_item(Item={"id": "7", "body": ">", "version": 0})

    def stored(self):
        return self.table.get_item(Key={"id": "7"})["Item"]["body"]


class S3(AwsWriter, unittest.TestCase):
    recipe, conflict = "s3.py", "PreconditionFailed"

    def setUp(self):
        self.report = boto3.resource("s3").create_bucket(Bucket="reports").put_object(Key="7", Body=">")

    def write(self, change):
        return super().write(lambda body: change(body.decode()).encode())

    def stored(self):
        return self.report.get()["Body"].read().decode()


class IdempotentReceiver(unittest.TestCase):
    recipe = "idempotency-key.sql"
    payment: ClassVar = {"key": "invoice-4711", "invoice": 4711, "amount": 900}

    def setUp(self):
        reset_database(self.recipe)
        [self.pay] = statements(self.recipe)

    def test_each_key_pays_once(self):
        for invoice in [1, 2, 1]:
            query(self.pay, {"key": f"invoice-{invoice}", "invoice": invoice, "amount": 900})
        self.assertEqual(query("SELECT invoice FROM payment ORDER BY 1"), [(1,), (2,)])

    def test_concurrent_requests_pay_once(self):
        with ThreadPoolExecutor() as pool, connect() as connection, connection.cursor() as first:
            first.execute("BEGIN;" + self.pay, self.payment)
            second = pool.submit(query, self.pay, self.payment)
            wait_until_blocked()
            first.execute("COMMIT")
            second.result()
        self.assertEqual(query("TABLE payment"), [(4711, 900)])

    def test_failed_payment_does_not_consume_key(self):
        with self.assertRaises(psycopg2.IntegrityError):
            query(self.pay, self.payment | {"amount": 0})
        query(self.pay, self.payment)
        self.assertEqual(query("TABLE payment"), [(4711, 900)])


class IdempotentRequest(unittest.TestCase):
    recipe = "idempotency-key.http"

    def test_duplicate_request_pays_once(self):
        @Request.application
        def receiver(request):
            [pay] = statements(IdempotentReceiver.recipe)
            query(pay, request.json | {"key": request.headers["Idempotency-Key"]})
            return Response()

        reset_database(IdempotentReceiver.recipe)
        port = servers.start_http(receiver)
        for _ in range(2):
            with socket.create_connection((HOST, port), 60) as client, HTTPResponse(client) as response:
                client.sendall(read(self.recipe).encode())
                response.begin()
                self.assertEqual(response.status, 200)
            self.assertEqual(query("TABLE payment"), [(4711, 900)])


class RecipeFiles(unittest.TestCase):
    def test_every_recipe_has_a_test(self):
        tested = [case.recipe for case in unittest.TestCase.__subclasses__() if hasattr(case, "recipe")]
        self.assertCountEqual(os.listdir(RECIPES), tested)

    def test_every_line_fits_in_64_columns(self):
        lines = [line for recipe in os.listdir(RECIPES) for line in read(recipe).splitlines()]
        self.assertEqual([line for line in lines if len(line) > 64], [])


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")
