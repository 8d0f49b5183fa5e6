// The build substitutes this class for `AbortController` inside the library. The client puts many listeners on one
// signal, and the library must not raise Node's global limit as the executable does.

import { setMaxListeners } from 'node:events';

export class AbortController extends globalThis.AbortController {
  constructor() {
    super();
    setMaxListeners(0, this.signal);
  }
}
