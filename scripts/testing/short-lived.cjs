// Preloaded into the processes of test clusters, which live for seconds. A run starts about 500 of them, and each would
// compile the same functions, and collect garbage to free memory that it is about to free anyway.

const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { basename, join } = require('node:path');
const v8 = require('node:v8');
const vm = require('node:vm');

/** By then a process has started and served its first requests. */
const warmMs = 8000;
const flags = [
  '--always-sparkplug',
  '--semi-space-growth-factor=8',
  '--heap-growing-percent=500',
  '--no-parallel-scavenge',
  '--no-flush-bytecode',
];

const [, role] = / (?:--role[= ]|(?=mount |serve ))([\w,]+)/.exec(process.argv.join(' ')) ?? [];
const { Script, runInNewContext } = vm;
const { setFlagsFromString } = v8;

/** The first process of a role that lives long enough saves its compiled code, and later ones start from that. */
class CachedScript extends Script {
  constructor(source, { filename }) {
    const file = join(process.env.TEST_CODE_CACHE, `${basename(filename)}.${role}`);
    const cachedData = existsSync(file) ? readFileSync(file) : undefined;
    super(source, { filename, cachedData });
    // V8 rejects code that was saved after a flag changed.
    v8.setFlagsFromString = cachedData === undefined ? () => undefined : setCompilerFlag;
    if (cachedData === undefined) setTimeout(() => this.#save(file), warmMs).unref();
  }

  #save(file) {
    writeFileSync(`${file}.${process.pid}`, this.createCachedData());
    renameSync(`${file}.${process.pid}`, file);
  }
}

/** Sets `flags` along with the program's first flag. Any earlier, V8 would reject the cached code of Node's modules. */
function setCompilerFlag(flag) {
  if (!/inlined|budget/.test(flag)) return;
  for (const each of [flag, ...flags.splice(0)]) setFlagsFromString(each);
}

if (role !== undefined && basename(process.argv[1]) === 'offshore') {
  vm.Script = CachedScript;
  // See src/platform/memory/garbage.ts.
  vm.runInNewContext = (code, ...rest) => (code === 'gc' ? () => undefined : runInNewContext(code, ...rest));
}
