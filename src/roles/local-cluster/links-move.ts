// Where new links of `share` lead after a local cluster left out some of its gateways: to one that stays, else nowhere.

import { ClusterSettings } from '../../client/admin/settings-admin.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

interface Move {
  /** URLs of gateways that ended. Links that an administrator has lead elsewhere stay as they are. */
  readonly from: readonly string[];
  readonly to: string | undefined;
}

export async function moveLinks({ from, to }: Move, trackers: TrackerClient, signal: AbortSignal): Promise<void> {
  const settings = new ClusterSettings({ trackers });
  const gateway = (await settings.list(signal)).find(({ name }) => name === 'gateway');
  if (gateway === undefined || !from.includes(gateway.value)) return;
  await settings.change({ name: 'gateway', value: to ?? gateway.usual, mode: 'run' }, signal);
}
