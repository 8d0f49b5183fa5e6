# boto3 assumes a role as an Iceberg catalogue does, and PyIceberg writes and reads a table with the result.

import json, os, subprocess, time

import boto3, botocore.config, botocore.exceptions, pyarrow
from pyiceberg.catalog.sql import SqlCatalog

endpoint = os.environ['ENDPOINT']
# boto3 would refuse a duration below 15 minutes.
options = dict(endpoint_url=endpoint, region_name='us-east-1', config=botocore.config.Config(parameter_validation=False))
policy = json.dumps({'Version': '2012-10-17', 'Statement': [
    {'Effect': 'Allow', 'Action': ['s3:GetObject', 's3:PutObject', 's3:DeleteObject', 's3:AbortMultipartUpload'],
     'Resource': 'arn:aws:s3:::roles/warehouse/*'},
    {'Effect': 'Allow', 'Action': 's3:ListBucket', 'Resource': 'arn:aws:s3:::roles',
     'Condition': {'StringLike': {'s3:prefix': 'warehouse/*'}}},
]})


def offshore(*words):
    return subprocess.check_output([os.environ['OFFSHORE'], '--tracker', os.environ['TRACKERS'], *words])


parent = json.loads(offshore('key', 'add', 'catalogue', '--s3', '--user', 'ann', '--json'))
sts = boto3.client('sts', aws_access_key_id=parent['id'], aws_secret_access_key=parent['secret'], **options)


def assume(seconds):
    key = sts.assume_role(RoleArn='arn:aws:iam:::role/any', RoleSessionName='test', Policy=policy, DurationSeconds=seconds)
    return [key['Credentials'][name] for name in ('AccessKeyId', 'SecretAccessKey', 'SessionToken')]


def must_refuse(key, name, code):
    client = boto3.client('s3', aws_access_key_id=key[0], aws_secret_access_key=key[1], aws_session_token=key[2], **options)
    try:
        client.put_object(Bucket='roles', Key=name, Body=b'')
    except botocore.exceptions.ClientError as error:
        assert error.response['Error']['Code'] == code, error
        return print(f'{name}: {code}')
    raise AssertionError(f'{name} was written')


boto3.client('s3', **options).create_bucket(Bucket='roles')
key = assume(900)
catalog = SqlCatalog('test', uri='sqlite:///catalog.db', warehouse='s3://roles/warehouse', **{
    's3.endpoint': endpoint, 's3.region': 'us-east-1',
    's3.access-key-id': key[0], 's3.secret-access-key': key[1], 's3.session-token': key[2],
})
rows = pyarrow.table({'number': list(range(100_000))})
catalog.create_namespace('sales')
catalog.create_table('sales.orders', rows.schema).append(rows)
assert catalog.load_table('sales.orders').scan().to_arrow().equals(rows)
print(f'PyIceberg wrote and read {rows.num_rows} rows')
try:
    catalog.create_table('sales.outside', rows.schema, location='s3://roles/outside')
    raise AssertionError('a table was created outside the prefix')
except OSError as error:
    assert 'ACCESS_DENIED' in str(error) or isinstance(error, PermissionError), error

must_refuse(key, 'outside/a', 'AccessDenied')
brief = assume(1)
time.sleep(1)
must_refuse(brief, 'warehouse/late', 'ExpiredToken')
offshore('key', 'remove', parent['id'])
must_refuse(key, 'warehouse/revoked', 'InvalidAccessKeyId')
