# Kills a writer in mid-transaction, then runs three writers and a reader concurrently, in rollback and WAL modes.
prepare() { :; }

work() {
  for mode in delete truncate persist wal; do
    sqlite3 "$mode.db" "pragma journal_mode = $mode; create table t (w integer, n integer, x blob); create index i on t (x);"
    writer() { for n in $(seq 15); do sqlite3 -cmd '.timeout 300000' "$mode.db" "begin immediate; insert into t values ($1, $n, randomblob(3000)); commit;" || echo "writer $1 failed"; done; }
    (echo 'begin immediate;'; for n in $(seq 2000); do echo "insert into t values (9, $n, randomblob(3000));"; done; sleep 3) | sqlite3 -cmd '.timeout 300000' -cmd 'pragma cache_size = 10' "$mode.db" & doomed=$!
    sleep 1; kill -KILL "$doomed" 2> /dev/null; wait "$doomed" 2> /dev/null || true
    writer 1 & one=$!; writer 2 & two=$!; writer 3 & three=$!
    for n in $(seq 5); do sqlite3 -cmd '.timeout 300000' "$mode.db" 'pragma quick_check'; done
    wait "$one" "$two" "$three"
    sqlite3 "$mode.db" 'pragma integrity_check; select w, count(*), sum(n) from t group by w;'
  done
}
