// The path at which a proxy serves the gateway: '' or, for example, '/files'. Every URL of the page begins with it.

/** The scripts are in `BASE/assets/`. */
export const base = new URL('..', import.meta.url).pathname.slice(0, -1);
