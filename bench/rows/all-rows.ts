// The rows in the order in which they run.

import { atRestRows } from './at-rest.ts';
import { library } from './library.ts';
import { backupToDirectory, backupToMinio } from './backup.ts';
import { ec } from './ec.ts';
import { failover } from './failover.ts';
import { getLarge } from './get-large.ts';
import { idleUsed } from './idle-used.ts';
import { meta } from './meta.ts';
import { mountedPrograms } from './mounted-programs.ts';
import { glusterfs, moosefs } from './mounted-systems.ts';
import { frozenSeeder, objectStores } from './object-stores.ts';
import { putLarge } from './put-large.ts';
import { repair } from './repair.ts';
import type { Row } from './row.ts';
import { serve } from './serve.ts';
import { moreSeeders } from './scale.ts';
import { scale } from './more-files.ts';
import { threeLinks } from './three-links.ts';
import { tls } from './tls.ts';
import { s3 } from './s3.ts';
import { volumeRow } from './volume.ts';
import { threeMachines } from './three-machines.ts';

export const rows: readonly Row[] = [putLarge, getLarge, threeMachines, objectStores, serve, backupToDirectory, backupToMinio, frozenSeeder, threeLinks, tls, volumeRow, ...atRestRows, library, s3, meta, ec, repair, failover, idleUsed, moosefs, glusterfs, ...mountedPrograms, moreSeeders, scale];
