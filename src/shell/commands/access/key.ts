// key: manages keys for programs and additional machines. The shell generates the secret and prints it once. Trackers
// receive only its hash, except with --s3, because verifying S3 signatures requires the secret.

import { limits } from '../../../base/limits.ts';
import { type Right, rights } from '../../../model/access.ts';
import { keyIdForm, keyString } from '../../../model/access-strings.ts';
import type { KeyInfo } from '../../../protocol/access-api.ts';
import { Option } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';
import { AccessCommand } from './access-command.ts';
import { mustName } from './user.ts';

export class Key extends AccessCommand {
  static override readonly names = ['key', 'keys'];
  static readonly help = {
    category: 'Access',
    description: 'List, make and end keys for programs and machines',
    details: `key [ls]        lists your keys, with their last use
key add [NAME]  makes a key and prints it, once. A program finds it in OFFSHORE_KEY, or in the file that OFFSHORE_KEY_FILE names
key remove ID   revokes a key with its links and invitations: at trackers at once, at seeders within 15 minutes. Keys that it created keep working, and are listed
A key can only narrow what its user may. --rights takes read, list, write and remove; or metrics alone, which prints the bearer token for Prometheus.`,
    examples: [
      ['for a backup program', 'key add backup --path /backups --rights list,write'],
      ['for restic, rclone or aws', 'key add restic --s3'],
      ['for Finder or a phone', 'key add finder --webdav --path /photos'],
      ['to look at photos for a month', 'key add --path /photos --rights read,list --expires 30d'],
      ['the keys of another user, as root', 'key ls --user alice'],
    ],
  } as const;

  pathOptions = Option.Array('--path', [], {
    description: 'add: only this directory and what is below it; may be given several times',
  });
  rights = Option.String('--rights', { description: 'add: what the key may do (read,list,write,remove)' });
  expires = Option.String('--expires', { description: 'add: how long it works, such as 30d (for ever)' });
  user = Option.String('--user', { description: 'ls, add: of this user; for root' });

  s3 = Option.Boolean('--s3', false, { description: 'add: for S3 programs; prints the two variables that they read' });
  webdav = Option.Boolean('--webdav', false, {
    description: 'add: for WebDAV programs; prints the user name and password that they ask for',
  });

  execute(): Promise<number> {
    if (this.words[0] !== 'add' && (this.pathOptions.length > 0 || (this.rights ?? this.expires) !== undefined))
      throw new UsageProblem('--path, --rights and --expires apply only to key add');
    return this.runVerb([
      { form: 'ls', run: () => this.#list() },
      { form: 'add [NAME]', run: (name = 'program') => this.#add(name) },
      { form: 'remove ID', run: (id) => this.#remove(id) },
    ]);
  }

  async #list(): Promise<void> {
    const keys = await (await this.access()).keys(this.#user, this.signal);
    await this.table('key', keys, ['ID', 'NAME', 'MADE', 'ENDS', 'LAST USED', 'MAY'], (key) => [
      key.id,
      key.name,
      this.timeText(key.madeMs),
      this.timeOrDash(key.endsMs),
      this.timeOrDash(key.usedMs),
      reachOf(key) + (key.s3 === true ? ', also by S3' : ''),
    ]);
  }

  async #add(name: string): Promise<void> {
    const use = this.rights === 'metrics' ? 'metrics' : 'files';
    if (use === 'metrics' && this.pathOptions.length > 0) throw new UsageProblem('a key for metrics takes no --path');
    if (use === 'metrics' && (this.s3 || this.webdav))
      throw new UsageProblem('a key for metrics is not for S3 or WebDAV');
    const given = use === 'metrics' || this.rights === undefined ? undefined : rightsIn(this.rights);
    const paths =
      this.pathOptions.length === 0 && given !== undefined
        ? ['/']
        : this.pathOptions.map((path) => this.remotePath(this.literal(path)));
    const lasts =
      this.expires === undefined ? {} : { lastsMs: this.mustTime('--expires', this.expires, limits.keyMsMax) };
    const { id, secret, hash } = await this.session.deps.logins.drawKey();
    const owner = this.#user === undefined ? {} : { user: this.#user };
    const scopes = paths.map((path) => ({ path, rights: given ?? rights }));
    const { user, authority, trackers, endsMs } = await (await this.access()).addKey(
      { key: { id, hash }, ...owner, name, use, scopes, ...lasts, ...(this.s3 ? { s3Secret: secret } : {}) },
      this.signal,
    );
    const key = use === 'metrics' ? `${id}.${secret}` : keyString.format({ id, secret, trackers, authority });
    if (this.json)
      return this.jsonLine({ type: 'key', id, user, name, key, ...(this.s3 || this.webdav ? { secret } : {}), endsMs });
    const pair = this.s3
      ? [`AWS_ACCESS_KEY_ID=${id}`, `AWS_SECRET_ACCESS_KEY=${secret}`]
      : [`user name: ${id}`, `password: ${secret}`];
    for (const line of this.s3 || this.webdav ? pair : [key]) await this.line(line);
    await this.note(
      `Key ${id} of ${user}${endsMs === undefined ? '' : `, until ${this.timeText(endsMs)}`}. It is shown only this once.`,
    );
  }

  async #remove(id: string): Promise<void> {
    if (!keyIdForm.test(id)) throw new UsageProblem('a key is named by its id of 20 characters: see key ls');
    const answer = await (await this.access()).removeKey(id, this.signal);
    await this.done({ type: 'key-removed', id, ...answer }, `Key ${id} has ended`);
    for (const key of this.json ? [] : (answer.made ?? []))
      await this.note(
        this.safe(
          `It created the key "${key.name}" of ${key.user}, which still works. To revoke it: key remove ${key.id}`,
        ),
      );
  }

  get #user(): string | undefined {
    return this.user === undefined ? undefined : mustName(this.user);
  }
}

function rightsIn(text: string): readonly Right[] {
  const words = text.split(',').map((word) => word.trim());
  const known = rights.filter((right) => words.includes(right));
  if (known.length !== new Set(words).size)
    throw new UsageProblem(`--rights takes ${rights.join(', ')} with commas between them, or metrics alone`);
  return known;
}

export function reachOf({ use, scopes }: Pick<KeyInfo, 'use' | 'scopes'>): string {
  if (use === 'metrics') return 'metrics';
  return scopes.length === 0
    ? 'all that the user may'
    : scopes.map(({ path = '(removed)', rights: given }) => `${given.join(',')} in ${path}`).join('; ');
}
