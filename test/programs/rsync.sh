# Copies a tree with rsync, then updates the copy in place.
prepare() {
  mkdir -p "$KIT/tree/a/b" && cd "$KIT/tree"
  for n in $(seq 300); do seq "$n" $((n * 20)) > "a/f$n"; done
  seq 3000000 > a/b/large && ln -s ../f1 a/b/link && ln a/f1 a/b/hard && chmod 600 a/f2 && touch -d '2001-02-03 04:05:06' a/f3
  # Backdate the file, because rsync skips a file whose size and mtime, in seconds, are unchanged.
  touch -d '1 hour ago' a/b/large
}

work() {
  copy() { rsync -aH --inplace --stats "$1/" copy | grep 'files transferred\|files: '; }
  copy "$KIT/tree" && copy "$KIT/tree"
  cp -a "$KIT/tree" changed && echo more >> changed/a/f9 && printf PATCH | dd of=changed/a/b/large bs=1 seek=9000000 conv=notrunc status=none && rm changed/a/f10
  rsync -aH --inplace --no-whole-file --delete changed/ copy
  rsync -aHnci --delete changed/ copy
  diff -r changed copy && find copy ! -type d -printf '%P %y %m %n %l\n' | LC_ALL=C sort | sha256sum
}
