# Tests boto3 with its default checksums and its default signature for presigned URLs.
import io
import os
import urllib.request

import boto3

print('boto3', boto3.__version__)
s3 = boto3.client('s3', endpoint_url=os.environ['ENDPOINT'])
large = open(os.environ['TREE'] + '/large', 'rb').read()
s3.create_bucket(Bucket='boto3')

assert 'ChecksumCRC32' in s3.put_object(Bucket='boto3', Key='ä b+', Body=b'text', Metadata={'a': 'b'})
small = s3.get_object(Bucket='boto3', Key='ä b+')
assert (small['Body'].read(), small['Metadata'], 'ChecksumCRC32' in small) == (b'text', {'a': 'b'}, True)

s3.upload_fileobj(io.BytesIO(large), 'boto3', 'large')
s3.copy({'Bucket': 'boto3', 'Key': 'large'}, 'boto3', 'copy')
downloaded = io.BytesIO()
s3.download_fileobj('boto3', 'copy', downloaded)
assert downloaded.getvalue() == large

url = s3.generate_presigned_url('get_object', {'Bucket': 'boto3', 'Key': 'ä b+'})
assert urllib.request.urlopen(url).read() == b'text'
assert [each['Key'] for each in s3.list_objects_v2(Bucket='boto3')['Contents']] == ['copy', 'large', 'ä b+']
boto3.resource('s3', endpoint_url=os.environ['ENDPOINT']).Bucket('boto3').objects.delete()
s3.delete_bucket(Bucket='boto3')
