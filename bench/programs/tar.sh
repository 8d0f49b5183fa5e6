# Extracts an archive of many small files.
prepare() { tar cf tree.tar tree; }

work() { tar xf "$KIT/tree.tar"; }

check() { diff -r "$KIT/tree" tree; }
