# Kills PostgreSQL under load. After recovery, committed transactions must be present and the pgbench balances
# consistent.
as() { setpriv --reuid=postgres --regid=postgres --clear-groups env HOME="$KIT" PGHOST="$KIT" PGUSER=postgres PATH="$bin:$PATH" "$@"; }
start() { as pg_ctl -s -w -t 600 -D "$PWD/data" -l "$KIT/server.log" -o "-c listen_addresses= -c unix_socket_directories=$KIT" start || { tail -20 "$KIT/server.log"; return 1; }; }
bin=$(ls -d /usr/lib/postgresql/*/bin | tail -1)

prepare() { chown postgres "$KIT" && chmod a+x "$KIT/.."; }

work() {
  mkdir data && chown postgres data && chmod 700 data
  as initdb -D "$PWD/data" -A trust > "$KIT/initdb.log" 2>&1 || { tail -5 "$KIT/initdb.log"; return 1; }
  start
  as pgbench -q -i -s 1 postgres 2> "$KIT/pgbench.log" || { tail -5 "$KIT/pgbench.log"; return 1; }
  as pgbench -c 4 -T "$SECONDS_LONG" postgres > "$KIT/pgbench.log" 2>&1 || { tail -5 "$KIT/pgbench.log"; return 1; }
  grep 'number of failed' "$KIT/pgbench.log"
  as pgbench -n -c 4 -T 20 postgres > "$KIT/pgbench.log" 2>&1 & load=$!
  sleep 10
  as psql -qAtc 'create table seen as select count(*) as n from pgbench_history' postgres
  server=$(head -1 data/postmaster.pid)
  kill -KILL "$server"
  wait "$load" || true
  # In a container without init, the killed server remains a zombie, which the new server would consider running.
  while grep -qs '^State:.[^Z]' "/proc/$server/status"; do sleep 0.1; done
  rm -f data/postmaster.pid "$KIT"/.s.PGSQL.*.lock
  # The old backends exit on their own. Retry until they have.
  until start > "$KIT/start.log"; do grep -q 'still in use\|still running' "$KIT/start.log" || { cat "$KIT/start.log"; return 1; }; sleep 1; done
  as psql -qAt postgres <<'SQL'
select (select count(*) from pgbench_history) >= (select n from seen) as committed;
select (select sum(abalance) from pgbench_accounts) = coalesce(sum(delta), 0), (select sum(tbalance) from pgbench_tellers) = coalesce(sum(delta), 0), (select sum(bbalance) from pgbench_branches) = coalesce(sum(delta), 0) from pgbench_history;
select count(*) from pgbench_accounts;
SQL
  as pg_ctl -s -w -t 600 -D "$PWD/data" stop
  as pg_ctl -D "$PWD/data" status || echo stopped
}
