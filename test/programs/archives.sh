# Creates and extracts tar and zip archives, and checks both content and metadata.
prepare() {
  mkdir -p "$KIT/tree/a/b" && cd "$KIT/tree"
  for n in $(seq 300); do seq "$n" $((n * 10)) > "a/f$n"; done
  ln -s f1 a/link && ln a/f1 a/b/hard && chmod 4755 a/f2 && chown 7:8 a/f3 && touch -d '1999-12-31 23:59:58 UTC' a/f4 && truncate -s 20M a/sparse && : > 'a/ä ö'
  tar -C "$KIT" -czf "$KIT/tree.tar.gz" tree
}

work() {
  state() { find "$1" ! -type d -printf '%P %y %m %n %U %G %s %TY-%Tm-%Td %TH:%TM:%.2TS %l\n' | LC_ALL=C sort | sha256sum; }
  tar xzf "$KIT/tree.tar.gz" && state tree && diff -r "$KIT/tree" tree
  tar cf again.tar tree && tar df again.tar && tar rf again.tar --transform s/tree/second/ tree && tar tf again.tar | wc -l
  zip -qry tree.zip tree && unzip -q tree.zip -d zipped && diff -r tree zipped/tree && unzip -tq tree.zip
  rm -r tree zipped && ls
}
