# Reads random 4 KiB blocks of a large file.
prepare() { head -c "${MIB}M" /dev/urandom > large; }

place() { cp "$KIT/large" .; }

work() {
  perl -e '
    my $count = shift; srand(1);
    open(my $file, "<:raw", "large") or die "large: $!\n"; my $blocks = int((-s $file) / 4096);
    for (1 .. $count) { sysseek($file, 4096 * int(rand($blocks)), 0); (sysread($file, my $bytes, 4096) // 0) == 4096 or die "a short read: $!\n" }' "$COUNT"
}

check() { cmp "$KIT/large" large; }
