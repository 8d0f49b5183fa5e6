// Memoizes the last result of a pure function that hot code calls with the same argument, such as the time in seconds.

export function memoizeLast<Argument, Result>(compute: (argument: Argument) => Result): (argument: Argument) => Result {
  let last: { readonly argument: Argument; readonly result: Result } | undefined;
  return (argument) => {
    if (last === undefined || last.argument !== argument) last = { argument, result: compute(argument) };
    return last.result;
  };
}

/** The same for three arguments. For a map key that is joined from parts, it also saves hashing the key again. */
export function memoizeLast3<A, B, C, Result>(compute: (a: A, b: B, c: C) => Result): (a: A, b: B, c: C) => Result {
  let last: { readonly a: A; readonly b: B; readonly c: C; readonly result: Result } | undefined;
  return (a, b, c) => {
    if (last === undefined || last.a !== a || last.b !== b || last.c !== c)
      last = { a, b, c, result: compute(a, b, c) };
    return last.result;
  };
}
