import boto3
from botocore.config import Config

# A retry of a successful write would look like a conflict.
once = Config(retries={"total_max_attempts": 1})
table = boto3.resource("dynamodb", config=once).Table("report")
errors = table.meta.client.exceptions

def try_change(work):
    item = table.get_item(Key={"id": "7"}, ConsistentRead=True)["Item"]
    body, version = work(item["body"]), item.get("version", 0)
    try:
        # Write, if it is still the version that you read.
        table.update_item(
            Key={"id": "7"},
            UpdateExpression="SET body = :b, version = :next",
            ConditionExpression="attribute_exists(id) AND "
                "(attribute_not_exists(version) OR version = :read)",
            ExpressionAttributeValues={
                ":b": body, ":read": version, ":next": version + 1},
        )
        return True
    except errors.ConditionalCheckFailedException:
        return False
