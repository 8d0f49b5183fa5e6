# Sourced by clients.sh. Backs up PostgreSQL over HTTPS, deletes its data directory, restores it and compares the rows.
# The restore needs a full backup, an incremental backup and archived WAL.

# PostgreSQL refuses to run as root, and other users cannot enter the cluster's directory.
as_postgres() { (cd "$work" && setpriv --reuid=postgres --regid=postgres --clear-groups env HOME="$work" "$@"); }
sql() { as_postgres psql -XAtq -c "$1"; }
run_transactions() { as_postgres pgbench --no-vacuum --transactions=100 >/dev/null; }
is_recovered() { [ "$(sql 'select pg_is_in_recovery()')" = f ]; }
hash_rows() { sql 'select * from pgbench_accounts order by aid' | sha256sum; }

clean_up() {
  [ ! -e "$PGDATA/postmaster.pid" ] || as_postgres pg_ctl -s stop -m immediate || true
  [ -z "${role-}" ] || kill "$role" || true
  wait
  rm -rf "$work"
}

PATH=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$PATH
pgbackrest version
postgres --version
work=$(mktemp -d)
export PGDATA=$work/data PGHOST=$work PGCTLTIMEOUT=600 PGBACKREST_CONFIG=$work/pgbackrest.conf PGBACKREST_STANZA=main
trap clean_up EXIT

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout key.pem -out "$work/cert.pem" 2>/dev/null
invitation=$(OFFSHORE_TRACKER=$TRACKERS "$OFFSHORE" invite s3 s3-2 --json |
  node -p 'JSON.parse(fs.readFileSync(0)).invitation')
OFFSHORE_INVITE=$invitation "$OFFSHORE" join --data role --listen "127.0.0.1:$PORT" --log-level error \
  --certificate "$work/cert.pem" --certificate-key key.pem &
role=$!
wait_until $role curl -sf -o /dev/null --cacert "$work/cert.pem" "https://localhost:$PORT/readyz"
aws s3 mb s3://pgbackrest

cat >"$PGBACKREST_CONFIG" <<END
$RECIPE
repo1-storage-ca-file=$work/cert.pem
repo1-retention-full=1
lock-path=$work/lock
spool-path=$work/spool
log-level-file=off
archive-timeout=600
start-fast=y
process-max=4
[main]
pg1-path=$PGDATA
pg1-socket-path=$work
END
chown -R postgres: "$work"
as_postgres initdb --auth=peer --locale=C --data-checksums --no-sync >/dev/null
cat >>"$PGDATA/postgresql.conf" <<END
listen_addresses = ''
unix_socket_directories = '$work'
archive_mode = on
archive_command = 'pgbackrest archive-push %p'
END
as_postgres pg_ctl -s start -l postgres.log
as_postgres pgbackrest stanza-create
as_postgres pgbench --initialize --quiet 2>/dev/null
# Without compression, the largest table needs a multipart upload.
as_postgres pgbackrest backup --type=full --compress-type=none
run_transactions
as_postgres pgbackrest backup --type=incr --compress-type=none
run_transactions
expected=$(hash_rows)
# `check` switches to a new WAL segment, and waits until the previous one is archived.
as_postgres pgbackrest check

as_postgres pg_ctl -s stop -m immediate
rm -r "$PGDATA"
as_postgres pgbackrest restore
as_postgres pg_ctl -s start -l postgres.log
wait_until "$(head -n 1 "$PGDATA/postmaster.pid")" is_recovered
[ "$(hash_rows)" = "$expected" ]
[ "$(sql 'select count(*) from pgbench_history')" = 200 ]

# A new full backup expires both earlier backups.
as_postgres pgbackrest backup --type=full
[ "$(aws s3 ls --recursive s3://pgbackrest | grep -c '/pg_data/PG_VERSION')" = 1 ]
