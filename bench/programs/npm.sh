# Installs this project's packages from npm's cache.
install() { npm ci --cache "$KIT/cache" --ignore-scripts --no-audit --no-fund --loglevel=error "$@"; }

prepare() {
  cp "$PROJECT/package.json" "$PROJECT/package-lock.json" .
  # Fills the cache. This is the only step that contacts the registry.
  install
}

place() { cp "$KIT/package.json" "$KIT/package-lock.json" .; }

work() { install --offline; }

check() { diff -r --no-dereference "$KIT/node_modules" node_modules; }
