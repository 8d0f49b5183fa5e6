# Copies a large file onto the disk, and syncs it.
prepare() { head -c "${MIB}M" /dev/urandom > large; }

work() { cp "$KIT/large" . && sync large; }

check() { cmp "$KIT/large" large; }
