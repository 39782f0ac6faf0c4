import boto3
from botocore.config import Config

# A retry of a successful write would look like a conflict.
once = Config(retries={"total_max_attempts": 1})
s3 = boto3.client("s3", config=once)

def try_change(work):
    old = s3.get_object(Bucket="reports", Key="7")
    body = work(old["Body"].read().decode())
    try:
        # Write, if it is still the object that you read.
        s3.put_object(Bucket="reports", Key="7", Body=body,
                      IfMatch=old["ETag"])
        return True
    except s3.exceptions.ClientError as error:
        status = error.response["ResponseMetadata"]["HTTPStatusCode"]
        if status in (409, 412):
            return False
        raise
