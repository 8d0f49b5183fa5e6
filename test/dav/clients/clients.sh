#!/usr/bin/env bash
# One client of main.ts, in an empty folder. It stores files of $TREE at $URL, fetches them again, and fails when anything differs.
set -Eeuo pipefail
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR

try_curl() {
  dav() { curl -sSf -u "$KEY_ID:$KEY_SECRET" "$@"; }
  curl --version | sed -n 1p | cut -d' ' -f1,2
  dav -X MKCOL "$URL/curl"
  dav -T "$TREE/large" "$URL/curl/"
  dav -T - "$URL/curl/piped" < "$TREE/large"
  dav -X MOVE -H "Destination: $URL/curl/large" "$URL/curl/piped"
  dav "$URL/curl/large" | cmp - "$TREE/large"
  dav -r 5000000-5000099 "$URL/curl/large" | cmp - <(head -c 5000100 "$TREE/large" | tail -c 100)
}

try_cadaver() {
  cadaver --version | sed -n 1p || true
  echo "machine 127.0.0.1 login $KEY_ID password $KEY_SECRET" > .netrc
  printf '%s\n' 'mkcol cadaver' 'cd cadaver' "put $TREE/large a" 'lock a' 'propset a colour blue' 'copy a b' 'unlock a' 'move b c' 'propget c colour' 'get c back' 'delete a' ls |
    HOME=$PWD cadaver "$URL/" > said
  if grep -i failed said; then return 1; fi
  grep -q blue said
  cmp back "$TREE/large"
}

try_rclone() {
  rclone version | sed -n 1p
  for vendor in other owncloud; do
    rclone() { command rclone -q --config rclone.conf "$@"; }
    rclone config create "$vendor" webdav vendor="$vendor" url="$URL" user="$KEY_ID" pass="$KEY_SECRET" --obscure > /dev/null
    rclone sync "$TREE" "$vendor:$vendor"
    rclone sync "$vendor:$vendor" "$vendor"
    diff -r "$TREE" "$vendor"
    rm "$vendor/empty"
    echo new > "$vendor/a b.txt"
    rclone sync "$vendor" "$vendor:$vendor"
    rclone check -q --download "$vendor" "$vendor:$vendor"
  done
  [ "$(stat -c %Y "$TREE/large")" = "$(stat -c %Y owncloud/large)" ]
  # The same size and time: only the checksum differs.
  cp -p 'owncloud/a b.txt' before
  echo NEW > 'owncloud/a b.txt'
  touch -r before 'owncloud/a b.txt'
  rclone sync --checksum owncloud owncloud:owncloud
  [ "$(rclone cat 'owncloud:owncloud/a b.txt')" = NEW ]
}

try_gvfs() {
  HOME=$PWD XDG_RUNTIME_DIR=$PWD GVFS_DISABLE_FUSE=1 dbus-run-session -- bash "$0" gio 2> noise || { cat noise >&2; return 1; }
}

try_gio() {
  echo "gio $(gio version)"
  local place=${URL/http/dav}
  printf '%s\n' "$KEY_ID" "$KEY_SECRET" | gio mount "$place" > /dev/null
  gio mkdir "$place/gvfs"
  gio copy "$TREE/large" "$TREE/a b.txt" "$place/gvfs/"
  gio rename "$place/gvfs/large" 'ä b' > /dev/null
  [ "$(gio list "$place/gvfs" | LC_ALL=C sort | tr '\n' /)" = 'a b.txt/ä b/' ]
  gio cat "$place/gvfs/%C3%A4%20b" | cmp - "$TREE/large"
  gio remove "$place/gvfs/a%20b.txt"
  gio mount -u "$place"
}

try_webdav() {
  npm install --silent --prefix . webdav@5.11.0
  cp "$SCRIPTS/with-webdav.mjs" .
  node with-webdav.mjs
}

"try_$1"
