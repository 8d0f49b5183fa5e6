// Port for grants, accounts, machines, and the settings of alarms, webhooks, the domain and OpenID Connect, and
// its implementation.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { DomainStatus } from '../../model/domain.ts';
import type { SharedDirectoryInfo, SharedDirectoryPage } from '../../model/grant.ts';
import { type InviteAnswer, inviteAnswer, linkTokenAnswer } from '../../protocol/access-api.ts';
import {
  type AccountChangeRequest,
  type BeginOpenIdAnswer,
  beginOpenIdAnswer,
  grantsAnswer,
  openIdConfiguration,
  type OpenIdConfiguration,
  type SetGrantRequest,
  type SetOpenIdAnswer,
  setOpenIdAnswer,
} from '../../protocol/account-api.ts';
import { alarmSettings, type AlarmSettings } from '../../protocol/alarm-api.ts';
import { domainAnswer, type SetDomainRequest } from '../../protocol/domain-api.ts';
import {
  gatewayUrlAnswer,
  type InviteMachineRequest,
  type RenameMachineRequest,
  type RemoveMachineRequest,
  type RemoveMachineAnswer,
  removeMachineAnswer,
} from '../../protocol/machine-api.ts';
import type { RouteName } from '../../protocol/routes.ts';
import { empty } from '../../protocol/schema/values.ts';
import { type SetWebhookRequest, type WebhookInfo, webhooksAnswer } from '../../protocol/webhook-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface AccountAdmin {
  /** The shared directories that the caller can list. */
  sharedDirectories(signal: AbortSignal): AsyncIterable<SharedDirectoryInfo>;
  setGrant(request: SetGrantRequest, signal: AbortSignal): Promise<void>;
  changeAccount(request: AccountChangeRequest, signal: AbortSignal): Promise<void>;
  /** Starts counting `usedBytes` for all users. */
  countUsage(signal: AbortSignal): Promise<void>;
  inviteMachine(request: InviteMachineRequest, signal: AbortSignal): Promise<InviteAnswer>;
  renameMachine(request: RenameMachineRequest, signal: AbortSignal): Promise<void>;
  /** Must be repeated while the response is `moving`. */
  removeMachine(request: RemoveMachineRequest, signal: AbortSignal): Promise<RemoveMachineAnswer>;
  confirmClock(request: { readonly wallMs: number }, signal: AbortSignal): Promise<void>;
  /** The base URL for links, of a gateway that is up if possible. */
  gatewayUrl(signal: AbortSignal): Promise<string | undefined>;
  /** Permanently deletes an entry of the trash. */
  purge(ino: Ino, signal: AbortSignal): Promise<void>;
  linkToken(id: string, signal: AbortSignal): Promise<string | undefined>;
  openId(signal: AbortSignal): Promise<OpenIdConfiguration>;
  setOpenId(configuration: OpenIdConfiguration, signal: AbortSignal): Promise<SetOpenIdAnswer>;
  beginOpenId(redirectUri: string, signal: AbortSignal): Promise<BeginOpenIdAnswer>;
  alarms(signal: AbortSignal): Promise<AlarmSettings>;
  setAlarms(settings: AlarmSettings, signal: AbortSignal): Promise<void>;
  domain(signal: AbortSignal): Promise<DomainStatus | undefined>;
  setDomain(request: SetDomainRequest, signal: AbortSignal): Promise<void>;
  webhooks(signal: AbortSignal): Promise<readonly WebhookInfo[]>;
  setWebhook(request: SetWebhookRequest, signal: AbortSignal): Promise<void>;
}

export function clusterAccounts(trackers: TrackerClient): AccountAdmin {
  const change = (route: RouteName) => async (body: unknown, signal: AbortSignal) => {
    await trackers.mutate(route, body, empty, signal).catch(explainOldLeader);
  };
  return {
    async *sharedDirectories(signal) {
      let after: Ino | undefined;
      do {
        const page = await trackers
          .read('grants', { after }, grantsAnswer, signal)
          .catch((error: unknown): SharedDirectoryPage => {
            // A cluster with an older tracker cannot have grants.
            if (isOffshoreError(error, 'no-such-route')) return { directories: [] };
            throw error;
          });
        yield* page.directories;
        after = page.next;
      } while (after !== undefined);
    },
    setGrant: change('setGrant'),
    changeAccount: change('changeAccount'),
    countUsage: (signal) => change('countUsage')({}, signal),
    inviteMachine: (request, signal) =>
      trackers.ask('inviteMachine', request, inviteAnswer, signal).catch(explainOldLeader),
    confirmClock: change('confirmClock'),
    renameMachine: change('renameMachine'),
    removeMachine: (request, signal) =>
      trackers
        .ask('removeMachine', request, removeMachineAnswer, signal, limits.changeStepMsMax)
        .catch(explainOldLeader),
    gatewayUrl: async (signal) => (await trackers.read('gatewayUrl', {}, gatewayUrlAnswer, signal)).url,
    purge: (ino, signal) => change('purge')({ ino }, signal),
    linkToken: async (id, signal) => (await trackers.ask('linkToken', { id }, linkTokenAnswer, signal)).token,
    openId: (signal) => trackers.read('openId', {}, openIdConfiguration, signal),
    setOpenId: (configuration, signal) =>
      trackers.ask('setOpenId', configuration, setOpenIdAnswer, signal, limits.outboundMsMax),
    beginOpenId: (redirectUri, signal) =>
      trackers.ask('beginOpenId', { redirectUri }, beginOpenIdAnswer, signal, limits.outboundMsMax),
    alarms: (signal) => trackers.read('alarms', {}, alarmSettings, signal, 'lead'),
    setAlarms: change('setAlarms'),
    domain: async (signal) =>
      (await trackers.read('domain', {}, domainAnswer, signal, 'lead').catch(explainOldLeader)).domain,
    async setDomain(request, signal) {
      await trackers.ask('setDomain', request, empty, signal, limits.outboundMsMax).catch(explainOldLeader);
    },
    webhooks: async (signal) =>
      (await trackers.read('webhooks', {}, webhooksAnswer, signal, 'lead').catch(explainOldLeader)).webhooks,
    setWebhook: change('setWebhook'),
  };
}

export function explainOldLeader(cause: unknown): never {
  if (!isOffshoreError(cause, 'no-such-route')) throw cause;
  throw new OffshoreError(
    'version-unsupported',
    { hint: 'Upgrade all trackers.' },
    { cause, message: 'The leader runs an older version, which does not support this' },
  );
}
