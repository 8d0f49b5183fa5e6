// The entry point of the proxy process that carries all tracker traffic, as in a chaos run.

import '../chaos/network-process.ts';
