// console: prints the URL of the web console, with a code that logs in one browser.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { invitationString } from '../../../model/access-strings.ts';
import { toLoginCode } from '../../../model/console.ts';
import { reachOfLink } from '../../../client/reach-of-link.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { reachNotes } from '../../reports/link-notes.ts';
import { AccessCommand } from './access-command.ts';

export class Console extends AccessCommand {
  static override readonly names = ['console'];
  static readonly help = {
    category: 'Access',
    description: 'Print a link that logs your browser in to the web console',
    details:
      'The link can be used once and expires after 5 minutes. The browser stays logged in until it has been inactive for 30 days. Its key is listed by `key ls`.',
    examples: [['log in on a phone', 'console --qr']],
  } as const;

  override words = Option.Rest({ name: '' });
  qr = Option.Boolean('--qr', false, { description: 'Also show the link as a QR code' });

  async execute(): Promise<number> {
    if (this.words.length > 0) throw new UsageProblem('console takes no arguments');
    const files = await this.remote();
    const isClosed = (await files.status(this.signal)).access === 'closed';
    const invited = isClosed ? await files.access.inviteSelf(this.signal) : undefined;
    const url = await consoleUrl(files, invited?.invitation, this.signal);
    if (url === undefined) throw new OffshoreError('no-gateway');
    const reach = await reachOfLink(url, this.session.deps.lookUpHost);
    if (this.json) await this.jsonLine({ type: 'console', url, endsMs: invited?.endsMs, reach });
    else await this.line(url);
    if (this.qr && !this.json) await this.print(`${(await import('uqr')).renderUnicodeCompact(url)}\n`);
    if (!this.json)
      await this.note(
        isClosed
          ? 'Open this link in a browser. It can be used once and expires in 5 minutes.'
          : 'This cluster is open, so its gateway serves the console only if started with --serve all.',
      );
    for (const note of this.json ? [] : reachNotes(reach)) await this.note(note);
    return exitStatus.ok;
  }
}

/** Returns undefined if the cluster has no known gateway. The code is in the URL fragment, which no server logs. */
export async function consoleUrl(
  files: Pick<RemoteFiles, 'settings' | 'accounts'>,
  invitation: string | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  const gateway = (await files.settings.list(signal)).find(({ name }) => name === 'gateway');
  const parsed = invitationString.parse(invitation ?? '');
  if (gateway === undefined || gateway.value === gateway.usual) return undefined;
  // Older trackers lack the route.
  const available =
    parsed &&
    (await files.accounts
      .gatewayUrl(signal)
      .catch((error: unknown) => (isOffshoreError(error, 'no-such-route') ? undefined : Promise.reject(error))));
  return `${available ?? gateway.value}/${parsed === undefined ? '' : `#${toLoginCode(parsed)}`}`;
}
