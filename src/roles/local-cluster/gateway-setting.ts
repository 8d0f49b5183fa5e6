// After a local cluster drops some gateways, points new `share` links at a remaining gateway, or resets the setting.

import { ClusterSettings } from '../../client/admin/settings-admin.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { ClusterFile } from './cluster-file.ts';
import { secretOf } from './node-keys.ts';
import { gatewayUrlOf } from './plan.ts';

interface GatewayChange {
  /** URLs of the gateways that were stopped. A `gateway` setting that points elsewhere is left unchanged. */
  readonly from: readonly string[];
  readonly to: string | undefined;
}

export async function updateGatewaySetting(
  { from, to }: GatewayChange,
  trackers: TrackerClient,
  signal: AbortSignal,
): Promise<void> {
  const settings = new ClusterSettings({ trackers });
  const gateway = (await settings.list(signal)).find(({ name }) => name === 'gateway');
  if (gateway === undefined || !from.includes(gateway.value)) return;
  await settings.change({ name: 'gateway', value: to ?? gateway.usual, mode: 'run' }, signal);
}

export function consoleUrlOf(file: ClusterFile): string | undefined {
  const gateway = file.nodes.find(({ role }) => role === 'gateway');
  return gateway && gatewayUrlOf(gateway, file, secretOf(file.nodes) === undefined ? 'keyless' : 'with-keys');
}
