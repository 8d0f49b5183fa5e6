// Preloaded with `node --require`: the process takes itself for one on macOS, and sees a disk that folds case and Unicode
// form below a directory named `folding`. Test machines have no such file system.

const fs = require('node:fs');

const { readdirSync } = fs;
const fold = (name) => name.normalize('NFD').toLowerCase();

function onDisk(path) {
  const [, top, below] = (typeof path === 'string' && /^(\/.*\/folding)\/(.+)$/s.exec(path)) || [];
  if (top === undefined) return path;
  return below.split('/').reduce((directory, name) => {
    try {
      return `${directory}/${readdirSync(directory).find((each) => fold(each) === fold(name)) ?? name}`;
    } catch {
      return `${directory}/${name}`;
    }
  }, top);
}

for (const calls of [fs, fs.promises])
  for (const [name, call] of Object.entries(calls)) {
    if (
      !/^(?:l?stat|open|access|mkdir|readdir|readlink|rename|(?:sym|un)?link|rm|rmdir|chmod|lchown|lutimes)(?:Sync)?$/.test(
        name,
      )
    )
      continue;
    calls[name] = (...args) => call(...args.map(onDisk));
  }

Object.defineProperty(process, 'platform', { value: 'darwin' });
