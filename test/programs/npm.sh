# Installs the dependencies of this project and builds it.
prepare() {
  tar -C "$PROJECT" --exclude=./node_modules --exclude=./.build --exclude=./dist --exclude=./.git --exclude=./.disks -cf "$KIT/project.tar" .
}

work() {
  mkdir project && cd project && tar xf "$KIT/project.tar"
  npm ci --no-audit --no-fund --loglevel=error | sed 's/ in [0-9a-z ]*$//'
  find node_modules -type f ! -name '.package-lock.json' | LC_ALL=C sort | sha256sum
  npm run -s build
  node dist/offshore help | sha256sum
}
