#!/usr/bin/env bash
# One client of main.ts, in an empty folder. It stores $TREE, fetches it again, and fails when anything differs.
set -euo pipefail
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR
set -E

try_aws() {
  aws() { /usr/bin/aws --endpoint-url "$ENDPOINT" "$@"; }
  aws --version
  aws s3 mb s3://aws
  aws s3 sync --quiet "$TREE" s3://aws/tree
  [ -z "$(aws s3 sync "$TREE" s3://aws/tree)" ]
  aws s3api head-object --bucket aws --key tree/large | grep -q -- '-6\\"'
  aws s3 cp --quiet s3://aws/tree/large s3://aws/copy
  aws s3 sync --quiet s3://aws/tree back
  diff -r "$TREE" back
  curl -sSf "$(aws s3 presign s3://aws/copy)" | cmp - "$TREE/large"
  aws s3 rb --force s3://aws >/dev/null
}

try_rclone() {
  export RCLONE_CONFIG=/dev/null RCLONE_CONFIG_O_TYPE=s3 RCLONE_CONFIG_O_PROVIDER=Other RCLONE_CONFIG_O_ENV_AUTH=true RCLONE_CONFIG_O_ENDPOINT=$ENDPOINT
  rclone version | sed -n 1p
  rclone sync --s3-upload-cutoff 10M "$TREE" o:rclone/tree
  rclone check -q "$TREE" o:rclone/tree
  mkdir point
  rclone mount --daemon o:rclone point
  trap 'fusermount3 -uz point' EXIT
  diff -r "$TREE" point/tree
  cp "$TREE/deep/er/file" point/written
  mv point/written point/moved
  rclone cat o:rclone/moved | cmp - "$TREE/deep/er/file"
  rclone purge o:rclone
}

try_s3cmd() {
  s3cmd() { command s3cmd -c /dev/null --no-ssl --host "${ENDPOINT#http://}" --host-bucket "${ENDPOINT#http://}" "$@"; }
  s3cmd --version
  s3cmd -q mb s3://s3cmd
  s3cmd -q sync "$TREE/" s3://s3cmd/
  s3cmd -q cp s3://s3cmd/large s3://s3cmd/copy
  s3cmd -q setacl --acl-public s3://s3cmd/copy
  s3cmd info s3://s3cmd/copy | grep -q 'anon.*READ'
  curl -sSf "$(s3cmd signurl s3://s3cmd/copy +60)" | cmp - "$TREE/large"
  s3cmd -q del s3://s3cmd/copy
  mkdir back
  s3cmd -q sync s3://s3cmd/ back/
  diff -r "$TREE" back
  s3cmd -q rb --recursive --force s3://s3cmd
}

try_restic() {
  export RESTIC_REPOSITORY=s3:$ENDPOINT/restic RESTIC_PASSWORD=password
  restic version
  restic -q init
  cp -r "$TREE" tree
  head -c 200M /dev/urandom >tree/random
  restic -q backup --limit-upload 20000 tree &
  local backup=$!
  sleep 4
  kill -0 $backup
  "$OFFSHORE" cluster kill "$LEADER" seeder-2 --dir "$DISKS"
  wait $backup
  restic -q check --read-data
  restic -q restore latest --target back
  diff -r tree back/tree
  "$OFFSHORE" cluster start "$LEADER" seeder-2 --dir "$DISKS" >/dev/null
}

try_s3fs() {
  s3fs --version | sed -n 1p
  /usr/bin/aws --endpoint-url "$ENDPOINT" s3 mb s3://s3fs
  mkdir point
  mounted() { AWSACCESSKEYID=$AWS_ACCESS_KEY_ID AWSSECRETACCESSKEY=$AWS_SECRET_ACCESS_KEY s3fs s3fs point -o "url=$ENDPOINT,use_path_request_style"; }
  mounted
  trap 'fusermount3 -uz point' EXIT
  rsync -a --exclude many "$TREE/" point/tree
  mkdir point/empty
  ln -s tree/large point/link
  chmod 604 point/tree/large
  mv point/tree point/moved
  fusermount3 -u point
  mounted
  diff -r -x many "$TREE" point/moved
  [ "$(stat -c %a point/moved/large) $(readlink point/link)" = '604 tree/large' ]
  rm -r point/*
  [ -z "$(ls point)" ]
}

try_boto3() { "$PYTHON" "$SCRIPTS/with-boto3.py"; }

try_javascript() {
  npm install --silent --no-audit --no-fund --prefix . @aws-sdk/{client-s3,lib-storage,s3-request-presigner,s3-presigned-post}
  cp "$SCRIPTS/with-javascript.mjs" .
  node --no-warnings with-javascript.mjs
}

"try_$1"
