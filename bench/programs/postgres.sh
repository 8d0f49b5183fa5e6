# Creates a PostgreSQL database and initializes the pgbench tables.
. "$PROJECT/test/programs/postgres.sh"

work() {
  mkdir data && chown postgres data && chmod 700 data
  as initdb -D "$PWD/data" -A trust > "$KIT/initdb.log" 2>&1 || { tail -5 "$KIT/initdb.log"; return 1; }
  # Stop the server even if the benchmark is interrupted: it runs outside our process group.
  trap 'as pg_ctl -s -w -D "$PWD/data" stop' EXIT
  start
  as pgbench -q -i postgres 2> "$KIT/pgbench.log" || { tail -5 "$KIT/pgbench.log"; return 1; }
}

check() { as pg_controldata "$PWD/data" | grep -q 'state: *shut down$'; }
