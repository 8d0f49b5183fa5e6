import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { ConditionTimer } from './condition.ts';
import { webhookRequest } from './deliver.ts';

/** Observes every ten seconds for half an hour, and returns the messages with their times in seconds. */
function alarmsOf(conditionAt: (seconds: number) => string): readonly string[] {
  const [timer, sent] = [new ConditionTimer(), [] as string[]];
  for (let seconds = 0, reported = 'OK'; seconds < 1800; seconds += 10) {
    timer.record(conditionAt(seconds), seconds * 1000);
    if (!timer.isDue({ reported, delayMs: limits.alarmDelayMsDefault, nowMs: seconds * 1000 })) continue;
    reported = conditionAt(seconds);
    sent.push(`${seconds} ${reported}`);
  }
  return sent;
}

test('restarts of ten seconds send nothing, however many there are', () => {
  assert.equal(
    alarmsOf((seconds) => (seconds % 60 <= 10 ? 'NO LEADER' : 'OK')),
    [],
  );
});

test('lasting trouble is reported once, and once more when it is over', () => {
  assert.equal(
    alarmsOf((seconds) => (seconds >= 100 && seconds < 1000 ? 'FULL' : 'OK')),
    ['280 FULL', '1180 OK'],
  );
});

test('trouble that keeps changing is reported once', () => {
  assert.equal(
    alarmsOf((seconds) => (seconds % 20 === 0 ? 'FULL' : 'NO LEADER')),
    ['540 FULL'],
  );
});

test('a name cannot become a mention, a link or a header', () => {
  const url = 'https://chat.test/';
  const message = { severity: 'warning', title: 'a\r\nClick: b', text: '<!channel> @everyone [a](b)' } as const;

  assert.equal(JSON.parse(webhookRequest({ url, format: 'slack' }, message).body), {
    text: 'a\r\nClick: b\n&lt;!channel&gt; @everyone [a](b)',
    mrkdwn: false,
  });
  const mattermost = { url: 'https://chat.example.org/hooks/abc', format: 'slack' } as const;
  assert.equal(JSON.parse(webhookRequest(mattermost, message).body), {
    text: 'a\r\nClick: b\n\\<!channel\\> \\@\u200beveryone \\[a\\](b)',
  });
  assert.equal(JSON.parse(webhookRequest({ url, format: 'discord' }, message).body), {
    content: 'a\r\nClick: b\n\\<!channel\\> \\@everyone \\[a\\](b)',
    allowed_mentions: { parse: [] },
  });
  assert.is(webhookRequest({ url, format: 'ntfy' }, message).headers['title'], '=?UTF-8?B?YQ0KQ2xpY2s6IGI=?=');
});

test.run();
