// Lets one gateway at a time send an alarm, and tells the others what was sent. Every tracker and seeder offers this
// from memory, because alarms matter most when there is no quorum. Gateways restore the record after a restart.

import type { Hono } from 'hono';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { type AlarmClaimAnswer, alarmClaimRequest, newestSent, nothingSent } from '../../protocol/alarm-api.ts';
import { answerJson, frameOf, mount, readJson } from './exchange.ts';

export function mountAlarmArbiter(app: Hono, clock: Clock): void {
  let sent = nothingSent;
  let claim = { gateway: '', untilMs: 0 };
  mount(app, 'claimAlarm', async (c, signal) => {
    const request = await readJson(c, alarmClaimRequest, limits.jsonBodyBytesMax, signal);
    const [gateway, nowMs] = [frameOf(c).caller.peer?.name ?? '', clock.monotonicMs()];
    sent = newestSent(sent, request.sent);
    const isFree = claim.gateway === gateway || claim.untilMs <= nowMs;
    if (isFree) claim = { gateway, untilMs: request.claims ? nowMs + limits.alarmClaimMs : 0 };
    return answerJson(c, { sent, isGranted: isFree && request.claims } satisfies AlarmClaimAnswer);
  });
}
