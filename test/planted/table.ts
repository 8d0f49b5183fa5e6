// Every planted bug, in the order in which they are tried and shown.

import { chunkBugs } from './bugs/chunks.ts';
import { collectionBugs } from './bugs/collection.ts';
import { electionBugs } from './bugs/elections.ts';
import { volumeBugs } from './bugs/volumes.ts';
import { encryptionBugs } from './bugs/encryption.ts';
import { erasureBugs } from './bugs/erasure.ts';
import { grantBugs } from './bugs/grants.ts';
import { idlingBugs } from './bugs/idling.ts';
import { interfaceBugs } from './bugs/interfaces.ts';
import { journalBugs } from './bugs/journal.ts';
import { leaseBugs } from './bugs/leases.ts';
import { membershipBugs } from './bugs/membership.ts';
import { openFileBugs } from './bugs/open-files.ts';
import { placementBugs } from './bugs/placement.ts';
import { readBugs } from './bugs/reads.ts';
import { recoveryBugs } from './bugs/recovery.ts';
import { replicationBugs } from './bugs/replication.ts';
import { snapshotBugs } from './bugs/snapshots.ts';
import { stateBugs } from './bugs/state.ts';
import { storageBugs } from './bugs/storage.ts';
import { timeTravelBugs } from './bugs/time-travel.ts';
import type { PlantedBug } from './planted-bug.ts';
import { shortPathBugs } from './bugs/short-paths.ts';

export const bugs: readonly PlantedBug[] = [...electionBugs, ...replicationBugs, ...readBugs, ...shortPathBugs, ...storageBugs, ...stateBugs, ...snapshotBugs, ...membershipBugs, ...placementBugs, ...chunkBugs, ...erasureBugs, ...collectionBugs, ...timeTravelBugs, ...leaseBugs, ...journalBugs, ...idlingBugs, ...interfaceBugs, ...grantBugs, ...encryptionBugs, ...volumeBugs, ...openFileBugs, ...recoveryBugs];
