// Tells this process from another one that has the same keys. `/version` reports it.

import { randomUUID } from 'node:crypto';

export const processRun: string = randomUUID();
