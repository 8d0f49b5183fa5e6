# Clones a large repository that includes this project, then runs status, merge, gc, npm ci and a build. The clone runs
# on a terminal, because git's progress timer then interrupts system calls with signals.
export GIT_AUTHOR_NAME=a GIT_AUTHOR_EMAIL=a@localhost GIT_COMMITTER_NAME=a GIT_COMMITTER_EMAIL=a@localhost
# Disable automatic gc, which would conflict with the explicit one.
export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=gc.auto GIT_CONFIG_VALUE_0=0
export GIT_AUTHOR_DATE='1700000000 +0000' GIT_COMMITTER_DATE='1700000000 +0000' GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null

prepare() {
  git init -q -b main "$KIT/origin"
  cd "$KIT/origin"
  tar -C "$PROJECT" --exclude=./node_modules --exclude=./.build --exclude=./dist --exclude=./.git --exclude=./.disks -cf - . | tar xf -
  perl -e 'for my $n (1 .. $ARGV[0]) { my $d = "d" . int($n / 100); mkdir $d; open(my $f, ">", "$d/f$n"); print $f "line $_ of $n\n" for 1 .. 1 + $n % 50 }' "$FILES"
  git add . && git commit -qm first
  git checkout -qb side && echo side > d0/side && echo more >> d0/f1 && git add . && git commit -qm side
  git checkout -q main && echo main > d0/main && git add . && git commit -qm main
}

work() {
  # With a URL, git transfers packs and reports progress as over a network. With a path, it would copy each object.
  script -qec "git clone --progress 'file://$KIT/origin' clone" /dev/null > terminal.log || { tail -5 terminal.log; return 1; }
  grep -a -c 'error\|fatal\|warning' terminal.log || true
  cd clone
  git status --porcelain | wc -l
  git merge -q -m merged origin/side && git rev-parse 'HEAD^{tree}'
  git gc -q && git fsck --full 2>&1 | grep -v '^dangling' || true
  git status --porcelain | wc -l
  git ls-files -z | xargs -0 cat | sha256sum
  npm ci --no-audit --no-fund --loglevel=error | sed 's/ in [0-9a-z ]*$//'
  npm run -s build && node dist/offshore help | sha256sum
  git status --porcelain | wc -l
}
