# Removes many small files.
prepare() { tar cf tree.tar tree; }

place() { tar xf "$KIT/tree.tar"; }

work() { rm -rf tree; }

check() { [ -z "$(ls -A)" ]; }
