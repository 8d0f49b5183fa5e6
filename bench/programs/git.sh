# Clones a repository with the pack protocol, as from a remote server.
export GIT_AUTHOR_NAME=a GIT_AUTHOR_EMAIL=a@localhost GIT_COMMITTER_NAME=a GIT_COMMITTER_EMAIL=a@localhost
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null

prepare() {
  mv tree origin && cd origin
  git init -q -b main && git add . && git -c gc.auto=0 commit -qm first
  # Pack it as a server would. Delta compression is useless on random bytes.
  git -c pack.window=0 repack -adq
}

work() { git clone -q --no-local "$KIT/origin" clone; }

check() { [ -z "$(git -C clone status --porcelain)" ]; }
