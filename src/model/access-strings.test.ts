import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasAccessString, type Invitation, invitationString, secretString } from './access-strings.ts';

const invitation: Invitation = {
  role: 'user',
  name: 'anna',
  trackers: [{ name: 'pc1', url: 'http://127.0.0.1:7001' }],
  authority: { number: 1, key: `02${'fb'.repeat(32)}` },
  token: 'ff'.repeat(32),
};
const line = invitationString.format(invitation);
const wrapped = (width: number, gap: string): string => line.replace(new RegExp(`.{${width}}`, 'g'), `$&${gap}`);

test('an invitation is found inside a sentence, and after a mail client has wrapped or quoted it', () => {
  const texts = [
    `Hi Anna, here it is: ${line}. See you`,
    `"${line}"`,
    `<${line}>`,
    `OFFSHORE_INVITE=${line}`,
    `It begins with OFSJ1. and is:\r\n\r\n${wrapped(72, '\r\n')}\r\nRegards\r\nBen`,
    `> ${wrapped(70, '\n> ')}\n> Regards`,
    `>> ${wrapped(40, ' \r\n> > ')}`,
    wrapped(75, '=\r\n'),
    wrapped(20, '\u200b'),
    wrapped(3, '\n'),
    `${line}\n\nYou wrote:\n> ${wrapped(60, '\n> ')}`,
  ];
  for (const text of texts) assert.equal(invitationString.parse(text), invitation, text);
});

test('parsing rejects a truncated or extended string, and a text with two different invitations', () => {
  const other = invitationString.format({ ...invitation, name: 'ben' });
  for (const text of [line.slice(0, -4), `${line}AAAA`, `${line} ${other}`, secretString.format('00'.repeat(32)), '']) {
    assert.is(invitationString.parse(text), undefined, text);
  }
  assert.equal(
    invitationString.parseAll(`${line},${other}`).map((each) => each?.name),
    ['anna', 'ben'],
  );
  assert.equal([line.slice(0, 72), line].map(hasAccessString), [false, true]);
});

test.run();
