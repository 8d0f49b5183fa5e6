# The cluster, files and users that the manual's examples mention. It is sourced before every command, on a disposable
# machine (test/three-pcs/home-network.ts). Never source it elsewhere: it writes to /etc and empties ~/tour.

export OFFSHORE_DISKS=~/disks NO_COLOR=1 TERM=xterm SHELL=/bin/bash AWS_EC2_METADATA_DISABLED=true

# The commands run as root, so sudo need not be installed.
sudo() { "$@"; }
export -f sudo

# Runs each argument as a line of the OFFSHORE shell.
remote() { printf '%s\n' "$@" | offshore shell -e; }
cluster() { offshore cluster "$@" --dir "$OFFSHORE_DISKS"; }
# The first value of a field in JSON lines.
field() { grep -oP "\"$1\":\"?\K[^\",}]+" | sed -n 1p; }

prepare_machine() {
  ln -sf "$REPOSITORY/dist/offshore" /usr/local/bin/offshore
  mkdir -p /mnt/cluster /media/stick /backups /run/systemd/system ~/tour
  groupadd -f staff
  id ann || useradd ann
  new_cluster
}

# It has six seeders because ec=4+2 requires them.
new_cluster() {
  if [ -d "$OFFSHORE_DISKS" ]; then cluster down; fi
  rm -rf "$OFFSHORE_DISKS" ~/.config/offshore
  cluster up --detach --seeders 6 --capacity 2G --timeout 5m
  local_files
  mkdir tree
  (
    cd tree
    mkdir -p archive attic backups important inbox mine public releases/{7,8} scratch tmp
    for path in 1 2 a b log x.log report report.pdf release.tar d/a data/big old/a projects/a/b \
      etc/{old.conf,new.conf,passwd} logs/{x.old,2025/december.log}; do
      install -D -m 644 ../notes.txt "$path"
    done
    echo 'timeout 5' >> etc/new.conf
    touch tmp/empty dog.jpg
    mkdir backup
    cp -a ../project backup
    cp -a ../photos .
    tar cf all.tar photos
    cp all.tar backup/db.tar
    cp all.tar archive
    sha256sum a > SHA256SUMS
  )
  remote 'put -r tree/. /' 'snapshot create fixture'
}

# Creates the cluster and its files at the time $1, and restarts it in the present with all of its history.
new_cluster_at() {
  local shift_seconds=$(($(date -d "$1" +%s) - $(date +%s)))
  echo "const { now } = Date; Date.now = () => now() + $shift_seconds * 1000;" > ~/clock.cjs
  (
    export NODE_OPTIONS=--require=$HOME/clock.cjs
    new_cluster
    offshore config set history-age $((7 - shift_seconds / 86400))d
    cluster down
  )
  cluster up --detach --timeout 5m
}

local_files() {
  find ~/tour -mindepth 1 -delete
  cd ~/tour
  mkdir photos project notes
  seq 200 | tee notes.txt today.log a x project/a > notes/a
  seq 50000 | tee photo.jpg > photos/dog.jpg
  echo 'ls /' | tee nightly.ofs > script.ofs
  ln -s "$REPOSITORY/dist" dist
}

reset_files() {
  local_files
  offshore snapshot restore fixture
}

retry() {
  for _ in {1..10}; do "$@" > ~/output && return; done
}

# Runs $1 until the condition $2 holds, and then stops it. Fails if the command fails by itself.
run_until() {
  bash -c "exec $1" &
  until eval "$2"; do
    kill -0 $! || return
    sleep 0.5
  done
  kill $! || true
  wait $! || [ $? = 143 ]
}
