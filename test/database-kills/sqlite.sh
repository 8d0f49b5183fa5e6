# SQLite with journal mode $MODE. Each commit inserts a row of $ROW_BYTES bytes and increments a counter table.
# Deleting a rollback journal is the commit point, and only synchronous = EXTRA syncs that deletion.
# The timeout is long because the lock of a killed mount takes 30 s to expire.
sql() { stdbuf -oL sqlite3 -bail -cmd '.timeout 600000' -cmd 'pragma synchronous = extra' "$DATA/db" "$@"; }

create() {
  sql "pragma journal_mode = $MODE; create table lines (n integer primary key, line blob); create table total (n); insert into total values (0)" > /dev/null
}

# Prints the number of commits.
recover() {
  [ "$(sql 'pragma integrity_check')" = ok ]
  sql 'select n from total where n = (select count(*) from lines) and n = (select coalesce(max(n), 0) from lines)'
}

# Prints the number of each commit once it is acknowledged.
load() {
  seq "$FIRST" 10000000 | sed "s/.*/begin; insert into lines values (&, randomblob($ROW_BYTES)); update total set n = n + 1; commit; select &;/" | sql
}
