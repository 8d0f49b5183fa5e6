// The former place of the cache that users share.
// Import it from `base/` instead.

export { FairCache } from '../base/fair-cache.ts';
