// Instantiates the WebAssembly kernels that are bundled with the program.

/** The subset of this global that is used here. Node's type definitions omit it. */
declare const WebAssembly:
  | undefined
  | {
      readonly Module: new (bytes: Uint8Array) => object;
      readonly Instance: new (module: object) => { readonly exports: unknown };
      validate(bytes: Uint8Array): boolean;
    };

/** The module's exports. Undefined if the processor does not support the module, or a process option disables it. */
export function instantiate<Exports>(wasm: Uint8Array): Exports | undefined {
  if (typeof WebAssembly === 'undefined' || !WebAssembly.validate(wasm)) return undefined;
  return new WebAssembly.Instance(new WebAssembly.Module(wasm)).exports as Exports;
}
