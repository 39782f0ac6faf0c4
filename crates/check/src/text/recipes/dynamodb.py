import boto3
from botocore.config import Config

# A retry of a successful write would look like a conflict.
once = Config(retries={"total_max_attempts": 1})
table = boto3.resource("dynamodb", config=once).Table("report")

key = {"id": "7"}  # Create each item with version = 0.
old = table.get_item(Key=key, ConsistentRead=True)["Item"]
body = change(old["body"])  # Your own function.
# On ConditionalCheckFailedException, read again and retry.
table.update_item(
    Key=key, ConditionExpression="version = :v",
    UpdateExpression="SET body = :b, version = :next",
    ExpressionAttributeValues={":b": body,
        ":v": old["version"], ":next": old["version"] + 1})
