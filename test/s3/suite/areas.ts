// Classifies the tests of ceph/s3-tests by name. The first matching pattern wins.

const patterns = [
  ['logging', /logging/],
  ['cloud tiers', /cloud|restore_|read_through/],
  ['ownership', /ownership|owner_(enforced|preferred)|object_writer/],
  ['encryption', /encrypt|sse_|_enc\b|_enc_|_noenc|_kms/],
  ['object lock', /object_lock/],
  ['public access block', /public_block|block_public|ignore_public/],
  ['lifecycle', /lifecycle|delete_marker_expiration/],
  ['policy', /policy(?!_(condition|specified))(?<!expired_policy)|_(tags_acl|tags_obj)_public/],
  ['POST form', /post_object/],
  ['CORS', /cors/],
  ['conditions', /if_?(none?_?)?match|ifnonmatch|if(un)?modified|conditional/],
  ['versioning', /version|delete_marker/],
  ['checksums', /checksum|cksum/],
  ['tagging', /tag(s|ging)/],
  ['multipart', /multipart|upload_part/],
  ['copy', /copy/],
  ['listing', /bucket_list|key_count|bucketv2_notexist/],
  ['anonymous, presigned', /anon|presigned|object_raw_(get(?!.*_acl)|put)/],
  ['ACL', /acl|access_bucket/],
  ['buckets', /^test_(list_|head_|expected_)?bucket|account/],
  ['objects', /./],
] as const;

export const areas = patterns.map(([area]) => area).reverse();

export function areaOf(test: string): string {
  return patterns.find(([, pattern]) => pattern.test(test))?.[0] ?? 'objects';
}
