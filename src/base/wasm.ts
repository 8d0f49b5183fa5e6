// Starts the WebAssembly kernels that come with the program.

/** What is used of the global, which the types of Node leave out. */
declare const WebAssembly:
  | undefined
  | {
      readonly Module: new (bytes: Uint8Array) => object;
      readonly Instance: new (module: object) => { readonly exports: unknown };
      validate(bytes: Uint8Array): boolean;
    };

/** The module's exports. Undefined where the processor, or an option of the process, does not allow it. */
export function instantiate<Exports>(wasm: Uint8Array): Exports | undefined {
  if (typeof WebAssembly === 'undefined' || !WebAssembly.validate(wasm)) return undefined;
  return new WebAssembly.Instance(new WebAssembly.Module(wasm)).exports as Exports;
}
