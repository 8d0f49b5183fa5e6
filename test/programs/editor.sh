# Covers both ways in which editors save: overwriting in place, and replacing the file with a new one.
prepare() { seq 1000 > "$KIT/text"; }

work() {
  state() { ls -A | LC_ALL=C sort | xargs -d '\n' stat -c '%n %s %a %h %F' --; sha256sum -- *; }
  cp "$KIT/text" into && cp "$KIT/text" renamed && cp "$KIT/text" linked && ln linked other && ln -s into link && chmod 640 into renamed
  vim -Nu NONE -es -c 'set backupcopy=yes' -c '%s/7/seven/g' -c wq into
  vim -Nu NONE -es -c 'set backupcopy=no' -c '%s/7/seven/g' -c wq renamed
  vim -Nu NONE -es -c '%s/8/eight/g' -c wq linked
  vim -Nu NONE -es -c '%s/9/nine/g' -c wq link
  vim -Nu NONE -es -c 'set backup' -c 'normal dd' -c wq renamed
  state
  sed -i 's/1/one/' renamed
  perl -e 'open(my $f, ">", ".new") or die; print $f "saved\n"; $f->flush; open(my $d, "<", "."); rename(".new", "into") or die; print -s "into", "\n"'
  # A killed editor must leave the same files behind as on a local disk.
  (vim -Nu NONE -es -c 'normal ix' -c 'preserve' -c 'silent !kill -9 $PPID' renamed || true) 2> /dev/null
  ls -A | LC_ALL=C sort
  state
}
