// esbuild wraps each lazily loaded module in an object whose only key is the module's path. V8 makes a hidden class for
// each of these 1,400 keys at every start. This gives all wrappers the same key (docs/decisions/0097).

/** `code` must be minified. */
export function withPlainWrappers(code) {
  return code.replace(/=(__esm|__commonJS)\(\{"[^"]+"\(/g, '=$1({load(');
}
