import boto3
from botocore.config import Config

# A retry of a successful write would look like a conflict.
once = Config(retries={"total_max_attempts": 1})
s3 = boto3.client("s3", config=once)

old = s3.get_object(Bucket="reports", Key="7")
body = change(old["Body"].read())  # Your own function.

# 412 or 409 means a concurrent write. Read again and retry.
s3.put_object(Bucket="reports", Key="7", Body=body,
              IfMatch=old["ETag"])
