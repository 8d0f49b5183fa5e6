# PostgreSQL with the tables of sqlite.sh, page checksums, and a checkpoint every 50 commits.
bin=$(ls -d /usr/lib/postgresql/*/bin | tail -1)
as() { setpriv --reuid=postgres --regid=postgres --clear-groups env HOME=/ PGHOST="$KIT" PGUSER=postgres PATH="$bin:$PATH" "$@"; }
sql() { as psql -qAt -v ON_ERROR_STOP=1 postgres "$@"; }

start() {
  rm -f "$DATA/db/postmaster.pid" "$KIT"/.s.PGSQL.*
  as pg_ctl -s -w -t 900 -D "$DATA/db" -l "$KIT/server.log" start -o "-c listen_addresses= -c unix_socket_directories=$KIT \
    -c restart_after_crash=off -c recovery_init_sync_method=syncfs -c shared_buffers=8MB" > /dev/null || { tail -20 "$KIT/server.log" >&2; return 1; }
}

create() {
  mkdir -m 700 "$DATA/db" && chown postgres "$DATA/db" "$KIT"
  as initdb -D "$DATA/db" -A trust --data-checksums > /dev/null
  start
  sql -c 'create extension amcheck; create table lines (n integer primary key, line text); create table total as select 0 as n'
  as pg_ctl -s -w -t 900 -D "$DATA/db" stop
}

recover() {
  start
  sql -c "select bt_index_parent_check('lines_pkey', true)" > /dev/null
  sql -c 'select n from total where n = (select count(*) from lines) and n = (select coalesce(max(n), 0) from lines)'
}

load() {
  seq "$FIRST" 10000000 | sed "s/.*/begin; insert into lines values (&, repeat('x', $ROW_BYTES)); update total set n = n + 1; commit; select &;/; 0~50s/$/ checkpoint;/" | sql
}
