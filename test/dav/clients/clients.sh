#!/usr/bin/env bash
# Tests one client for main.ts, in an empty directory: uploads files of $TREE to $URL, downloads them again, and fails
# on any difference. $RECIPE is the client's recipe from docs/webdav.md.
set -Eeuo pipefail
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR

test_curl() {
  dav() { curl -sSf -u "$KEY_ID:$KEY_SECRET" "$@"; }
  curl --version | sed -n 1p | cut -d' ' -f1,2
  dav -X MKCOL "$URL/curl"
  dav -T "$TREE/large" "$URL/curl/"
  dav -T - "$URL/curl/piped" < "$TREE/large"
  dav -X MOVE -H "Destination: $URL/curl/large" "$URL/curl/piped"
  dav "$URL/curl/large" | cmp - "$TREE/large"
  dav -r 5000000-5000099 "$URL/curl/large" | cmp - <(head -c 5000100 "$TREE/large" | tail -c 100)
}

test_cadaver() {
  cadaver --version | sed -n 1p || true
  echo "machine 127.0.0.1 login $KEY_ID password $KEY_SECRET" > .netrc
  printf '%s\n' 'mkcol cadaver' 'cd cadaver' "put $TREE/large a" 'lock a' 'propset a colour blue' 'copy a b' 'unlock a' 'move b c' 'propget c colour' 'get c downloaded' 'delete a' ls |
    HOME=$PWD $RECIPE > output.log
  if grep -i failed output.log; then return 1; fi
  grep -q blue output.log
  cmp downloaded "$TREE/large"
}

test_rclone() {
  rclone version | sed -n 1p
  rclone() { command rclone -q --config rclone.conf "$@"; }
  eval "$RECIPE" > /dev/null
  rclone config create generic webdav vendor=other url="$URL" user="$KEY_ID" pass="$KEY_SECRET" --obscure > /dev/null
  for remote in generic offshore; do
    rclone sync "$TREE" "$remote:$remote"
    rclone sync "$remote:$remote" "$remote"
    diff -r "$TREE" "$remote"
    rm "$remote/empty"
    echo new > "$remote/a b.txt"
    rclone sync "$remote" "$remote:$remote"
    rclone check -q --download "$remote" "$remote:$remote"
  done
  [ "$(stat -c %Y "$TREE/large")" = "$(stat -c %Y offshore/large)" ]
  # This change preserves the size and the modification time, so only the checksum reveals it.
  cp -p 'offshore/a b.txt' before
  echo NEW > 'offshore/a b.txt'
  touch -r before 'offshore/a b.txt'
  rclone sync --checksum offshore offshore:offshore
  [ "$(rclone cat 'offshore:offshore/a b.txt')" = NEW ]
}

test_gvfs() {
  HOME=$PWD XDG_RUNTIME_DIR=$PWD GVFS_DISABLE_FUSE=1 dbus-run-session -- bash "$0" gio 2> errors.log || { cat errors.log >&2; return 1; }
}

test_gio() {
  echo "gio $(gio version)"
  local location=${URL/http/dav}
  printf '%s\n' "$KEY_ID" "$KEY_SECRET" | gio mount "$location" > /dev/null
  gio mkdir "$location/gvfs"
  gio copy "$TREE/large" "$TREE/a b.txt" "$location/gvfs/"
  gio rename "$location/gvfs/large" 'ä b' > /dev/null
  [ "$(gio list "$location/gvfs" | LC_ALL=C sort | tr '\n' /)" = 'a b.txt/ä b/' ]
  gio cat "$location/gvfs/%C3%A4%20b" | cmp - "$TREE/large"
  gio remove "$location/gvfs/a%20b.txt"
  gio mount -u "$location"
}

test_webdav() {
  npm install --silent --prefix . webdav@5.11.0
  cp "$SCRIPTS/with-webdav.mjs" .
  node with-webdav.mjs
}

"test_$1"
