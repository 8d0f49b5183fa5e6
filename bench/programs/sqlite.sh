# Inserts rows into SQLite, one per transaction. Each commit needs a journal file and several fsyncs.
place() { sqlite3 lines.db 'create table lines (n integer primary key, line text)'; }

work() { seq "$COUNT" | sed "s/.*/insert into lines values (&, 'this is line &');/" | sqlite3 -bail lines.db; }

check() { [ "$(sqlite3 lines.db 'select count(*) from lines')" = "$COUNT" ]; }
