#!/usr/bin/env bash
# Changes files on the laptop and in the cluster for main.ts, which passes the page's commands as $recipe_NAME.
set -Eeuo pipefail
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2; tail -n 25 rclone.log >&2' ERR
export RCLONE_CA_CERT=$PWD/offshore-ca.pem RCLONE_LOG_FILE=$PWD/rclone.log

put() { echo "$2" | offshore put -q -f - "/home/anna/$1"; }
holds() { [ "$(cat "OFFSHORE/$1")" = "$2" ]; }
synchronize() {
  eval "$recipe_sync"
  offshore diff offshore:/home/anna local:OFFSHORE
}

eval "$recipe_certificate"
rclone version | sed -n 1p
for name in here there both gone-here gone-there kept-here kept-there; do put $name "first $name"; done
eval "$recipe_setup" > /dev/null
holds both 'first both'

sleep 2 # WebDAV reports times in whole seconds.
mkdir OFFSHORE/{empty,'Größe & more'}
head -c 9000000 /dev/urandom > 'OFFSHORE/Größe & more/film #1.mp4'
echo 'edited' > OFFSHORE/here
put there 'later there'
put new new
synchronize
holds here edited; holds there 'later there'; holds new new
grep -q 'first there' OFFSHORE-replaced/there
echo 'edits on both sides arrive'

if [[ $recipe_sync == *--download-hash* ]]; then
  cp -p OFFSHORE/here before; echo EDITED > OFFSHORE/here; touch -r before OFFSHORE/here
  synchronize
  holds here EDITED
  echo 'an edit that keeps the size and the time arrives'
fi

# The two versions have the same size. rclone uploaded `here`, and has never written `both`.
for name in both here; do echo 'by laptop' > OFFSHORE/$name; put $name 'by others'; done
synchronize
for name in both here; do holds $name.conflict1 'by laptop'; holds $name.conflict2 'by others'; done
echo 'a conflict keeps both versions on both sides'

rm OFFSHORE/{gone-here,kept-there}
offshore rm /home/anna/{gone-there,kept-here}
echo changed > OFFSHORE/kept-here
put kept-there changed
synchronize
[ ! -e OFFSHORE/gone-here ]; [ ! -e OFFSHORE/gone-there ]
grep -q 'first gone-there' OFFSHORE-replaced/gone-there
holds kept-here changed; holds kept-there changed
offshore trash restore /home/anna/gone-here > /dev/null
synchronize
holds gone-here 'first gone-here'
echo 'deletions arrive and can be restored, and an edit wins over a deletion'

cp -a OFFSHORE saved
for pattern in RCLONE_TEST '[a-z]*'; do
  rm -r OFFSHORE/$pattern
  if bash -c "$recipe_sync"; then false; fi
  offshore diff offshore:/home/anna local:saved
  cp -a saved/. OFFSHORE
done
synchronize
echo 'an emptied laptop folder deletes nothing in the cluster'
echo 'all checks passed'
