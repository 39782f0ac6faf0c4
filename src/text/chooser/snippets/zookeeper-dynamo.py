import boto3
from kazoo.client import KazooClient

table = boto3.resource("dynamodb").Table("report")

def change_report(work):
    # By default, the server keeps this timeout within 4 to 40 s.
    zk = KazooClient("localhost:2181", timeout=LEASE_SECONDS)
    try:
        zk.start()
        lock = zk.Lock("/locks/report-7")
        if not lock.acquire():
            raise ConnectionError("cannot take the lock")
        _, node = zk.get(f"{lock.path}/{lock.node}")
        save(node.czxid, work)  # The token is higher for each holder.
    finally:
        zk.stop()  # Ending the session releases the lock.
        zk.close()

# Raises ConditionalCheckFailedException if a newer holder has come.
def save(token, work):
    # 1. Leave your token, and read.
    item = table.update_item(
        Key={"id": "7"},
        UpdateExpression="SET fence = :t",
        ConditionExpression="attribute_not_exists(fence) OR fence <= :t",
        ExpressionAttributeValues={":t": token},
        ReturnValues="ALL_NEW",
    )["Attributes"]
    # 2. Write, if your token is still there.
    table.update_item(
        Key={"id": "7"},
        UpdateExpression="SET body = :b",
        ConditionExpression="fence = :t",
        ExpressionAttributeValues={":b": work(item["body"]), ":t": token},
    )
