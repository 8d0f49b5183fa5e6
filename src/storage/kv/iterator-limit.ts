// A LevelDB iterator skips a block that it cannot read, and reports that only at its end. Seeking there blocks the event
// loop while it passes every overwritten version of the last key. A read past the iterator's limit is a cheaper end,
// but `abstract-level` never passes one on.

interface NativeIterator {
  _nextv(size: number, options: object): Promise<readonly unknown[]>;
}

/** The caller must ask `nextv` for all the entries that remain until the limit. */
export function reportErrorsAtLimit(iterator: object): void {
  const native = iterator as NativeIterator;
  const read = native._nextv.bind(native);
  native._nextv = async (size, options) => {
    const step = await read(size + 1, options);
    // Resolves at once, unless the step ended for its bytes.
    if (step.length === size) await read(1, options);
    return step;
  };
}
