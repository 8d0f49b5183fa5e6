#!/usr/bin/env bash
# Tests one client for main.ts, in an empty directory: uploads data, downloads it again, and fails on any difference.
# $RECIPE is the client's recipe from docs/s3.md, for a bucket that is named after the client.
set -Eeuo pipefail
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO failed: $BASH_COMMAND" >&2' ERR

aws() { /usr/bin/aws --endpoint-url "$ENDPOINT" "$@"; }

# `set -e` ignores a command that is negated with `!`.
must_fail() { if "$@"; then return 1; fi; }

# wait_until PID COMMAND…: polls until the command succeeds, and fails if the process exits first.
wait_until() {
  until "${@:2}"; do
    kill -0 "$1"
    sleep 0.2
  done
}

test_aws() {
  aws --version
  aws s3 mb s3://aws
  aws s3 sync --quiet "$TREE" s3://aws/tree
  [ -z "$(aws s3 sync "$TREE" s3://aws/tree)" ]
  aws s3api head-object --bucket aws --key tree/large | grep -q -- '-6\\"'
  aws s3 cp --quiet s3://aws/tree/large s3://aws/copy
  aws s3 sync --quiet s3://aws/tree downloaded
  diff -r "$TREE" downloaded
  curl -sSf "$(aws s3 presign s3://aws/copy)" | cmp - "$TREE/large"
  aws s3 rb --force s3://aws >/dev/null
}

test_rclone() {
  export RCLONE_CONFIG=$PWD/rclone.conf
  touch "$RCLONE_CONFIG"
  eval "$RECIPE" >/dev/null
  rclone version | sed -n 1p
  rclone sync --s3-upload-cutoff 10M "$TREE" offshore:rclone/tree
  rclone check -q "$TREE" offshore:rclone/tree
  mkdir mountpoint
  rclone mount --daemon offshore:rclone mountpoint
  trap 'fusermount3 -uz mountpoint' EXIT
  diff -r "$TREE" mountpoint/tree
  cp "$TREE/deep/er/file" mountpoint/written
  mv mountpoint/written mountpoint/moved
  rclone cat offshore:rclone/moved | cmp - "$TREE/deep/er/file"
  rclone purge offshore:rclone
}

test_s3cmd() {
  s3cmd() { command ${RECIPE% ls} --no-ssl "$@"; }
  s3cmd --version
  s3cmd -q mb s3://s3cmd
  [[ $(s3cmd ls) == *s3://s3cmd* ]]
  s3cmd -q sync "$TREE/" s3://s3cmd/
  s3cmd -q cp s3://s3cmd/large s3://s3cmd/copy
  s3cmd -q setacl --acl-public s3://s3cmd/copy
  s3cmd info s3://s3cmd/copy | grep -q 'anon.*READ'
  curl -sSf "$(s3cmd signurl s3://s3cmd/copy +60)" | cmp - "$TREE/large"
  s3cmd -q del s3://s3cmd/copy
  mkdir downloaded
  s3cmd -q sync s3://s3cmd/ downloaded/
  diff -r "$TREE" downloaded
  s3cmd -q rb --recursive --force s3://s3cmd
}

test_restic() {
  export RESTIC_REPOSITORY=s3:$ENDPOINT/restic RESTIC_PASSWORD=password
  restic version
  eval "$RECIPE" >/dev/null
  cp -r "$TREE" tree
  head -c 200M /dev/urandom >tree/random
  restic -q backup --limit-upload 20000 tree &
  local backup=$!
  sleep 4
  kill -0 $backup
  "$OFFSHORE" cluster kill "$LEADER" seeder-2 --dir "$DISKS"
  wait $backup
  restic -q check --read-data
  restic -q restore latest --target downloaded
  diff -r tree downloaded/tree
  "$OFFSHORE" cluster start "$LEADER" seeder-2 --dir "$DISKS" >/dev/null
}

test_s3fs() {
  s3fs --version | sed -n 1p
  aws s3 mb s3://s3fs
  mkdir mountpoint
  eval "$RECIPE"
  trap 'fusermount3 -uz mountpoint' EXIT
  rsync -a --exclude many "$TREE/" mountpoint/tree
  mkdir mountpoint/empty
  ln -s tree/large mountpoint/link
  chmod 604 mountpoint/tree/large
  mv mountpoint/tree mountpoint/moved
  fusermount3 -u mountpoint
  eval "$RECIPE"
  diff -r -x many "$TREE" mountpoint/moved
  [ "$(stat -c %a mountpoint/moved/large) $(readlink mountpoint/link)" = '604 tree/large' ]
  rm -r mountpoint/*
  [ -z "$(ls mountpoint)" ]
}

test_boto3() { "$PYTHON" "$SCRIPTS/with-boto3.py"; }

test_javascript() {
  npm install --silent --no-audit --no-fund --prefix . @aws-sdk/{client-s3,lib-storage,s3-request-presigner,s3-presigned-post}
  cp "$SCRIPTS/with-javascript.mjs" .
  node --no-warnings with-javascript.mjs
}

test_roles() {
  "$PYTHON" "$SCRIPTS/with-roles.py"
  npm install --silent --no-audit --no-fund --prefix . @aws-sdk/{client-s3,client-sts}
  node --no-warnings "$SCRIPTS/with-roles.mjs"
}

test_opentofu() { source "$SCRIPTS/with-opentofu.sh"; }

test_pgbackrest() { source "$SCRIPTS/with-pgbackrest.sh"; }

"test_$1"
