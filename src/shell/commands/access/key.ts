// key: manages keys for programs and additional machines. The shell generates the secret and prints it once. Trackers
// receive only its hash, except with --s3, because verifying S3 signatures requires the secret.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { type Right, rights } from '../../../model/access.ts';
import { keyIdPattern, keyString } from '../../../model/access-strings.ts';
import { importedKey, type KeyInfo } from '../../../protocol/access-api.ts';
import { mustBeValid } from '../../../protocol/schema/typed.ts';
import { Option } from '../../framework/base-command.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { AccessCommand } from './access-command.ts';
import { mustName } from './user.ts';

export class Key extends AccessCommand {
  static override readonly names = ['key', 'keys'];
  static readonly help = {
    category: 'Access',
    description: 'List, create and revoke keys for programs and machines',
    details: `key [ls]        list your keys and when each was last used
key add [NAME]  create a key and print it; it cannot be shown again
key remove ID   revoke a key, including its links and invitations
Pass a key to a program in OFFSHORE_KEY, or in the file named by OFFSHORE_KEY_FILE.
A key never has more permissions than its user. --rights accepts a comma-separated list of read, list, write and remove. \`--rights metrics\` creates a bearer token for Prometheus instead.
Revocation takes effect immediately on trackers, and within 15 minutes on seeders. Keys that were created with the revoked key remain valid; \`key remove\` lists them.`,
    examples: [
      ['for a backup program', 'key add backup --path /backups --rights list,write'],
      ['for restic, rclone or aws', 'key add restic --s3'],
      ['keep a key from MinIO, as root', 'key add --access-key nextcloud --user alice < secret.txt'],
      ['for Finder or a phone', 'key add finder --webdav --path /photos'],
      ['read-only access for a month', 'key add --path /photos --rights read,list --expires 30d'],
      ["list another user's keys, as root", 'key ls --user alice'],
    ],
  } as const;

  pathOptions = Option.Array('--path', [], {
    description: 'add: restrict the key to this directory tree; can be repeated',
  });
  rights = Option.String('--rights', { description: 'add: rights to grant (default: read,list,write,remove)' });
  expires = Option.String('--expires', { description: 'add: lifetime of the key, such as 30d (default: unlimited)' });
  user = Option.String('--user', { description: 'ls, add: manage the keys of this user (root only)' });

  s3 = Option.Boolean('--s3', false, {
    description: 'add: create an S3 key and print it as AWS environment variables',
  });
  accessKey = Option.String('--access-key', {
    description: 'add: import this S3 key; its secret is read from standard input (root only)',
  });
  webdav = Option.Boolean('--webdav', false, {
    description: 'add: print the key as a user name and password for WebDAV clients',
  });

  execute(): Promise<number> {
    if (this.words[0] !== 'add' && (this.pathOptions.length > 0 || (this.rights ?? this.expires) !== undefined))
      throw new UsageProblem('--path, --rights and --expires apply only to key add');
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'add [NAME]', run: (name = this.accessKey?.slice(0, 64) ?? 'program') => this.#add(name) },
      { form: 'remove ID', run: (id) => this.#remove(id) },
    ]);
  }

  async #list(): Promise<void> {
    const keys = await (await this.access()).keys(this.#user, this.signal);
    await this.table('key', keys, ['ID', 'NAME', 'CREATED', 'EXPIRES', 'LAST USED', 'RIGHTS'], (key) => [
      key.id,
      key.name,
      this.timeText(key.madeMs),
      this.timeOrDash(key.endsMs),
      this.timeOrDash(key.usedMs),
      rightsText(key) + (key.s3 === true ? ', S3 enabled' : ''),
    ]);
  }

  async #add(name: string): Promise<void> {
    const use = this.rights === 'metrics' ? 'metrics' : 'files';
    if (use === 'metrics' && this.pathOptions.length > 0)
      throw new UsageProblem('--rights metrics cannot be combined with --path');
    if (use === 'metrics' && (this.s3 || this.webdav))
      throw new UsageProblem('--rights metrics cannot be combined with --s3 or --webdav');
    const granted = use === 'metrics' || this.rights === undefined ? undefined : parseRights(this.rights);
    const paths =
      this.pathOptions.length === 0 && granted !== undefined
        ? ['/']
        : this.pathOptions.map((path) => this.remotePath(this.literal(path)));
    const lifetime =
      this.expires === undefined ? {} : { lastsMs: this.mustDuration('--expires', this.expires, limits.keyMsMax) };
    const { accessKey } = this;
    if (accessKey !== undefined && (use === 'metrics' || this.webdav))
      throw new UsageProblem('an imported key is valid only for S3');
    const imported =
      accessKey === undefined
        ? undefined
        : mustBeValid(importedKey, { accessKey, secretKey: await this.readLine('Secret key') });
    const { id, secret, hash } = await this.session.deps.logins.generateKey(accessKey);
    const s3 = imported === undefined ? this.s3 && { s3Secret: secret } : { importedSecret: imported.secretKey };
    const owner = this.#user === undefined ? {} : { user: this.#user };
    const scopes = paths.map((path) => ({ path, rights: granted ?? rights }));
    const { user, authority, trackers, endsMs } = await (await this.access())
      .addKey({ key: { id, hash }, ...owner, name, use, scopes, ...lifetime, ...s3 }, this.signal)
      .catch((error: unknown) => {
        if (imported === undefined || !isOffshoreError(error, 'exists')) throw withScopePath(error, paths);
        throw new OffshoreError(
          'exists',
          { hint: `To replace it, first run: key remove ${id}` },
          { message: `The access key ${accessKey} already exists` },
        );
      });
    if (imported !== undefined) {
      if (imported.secretKey.length < 16)
        await this.warn('this secret key is short enough to be guessed. Replace it when you can');
      return this.reportSuccess(
        { type: 'key-imported', id, accessKey, user, name, endsMs },
        `Imported the S3 key ${accessKey} for ${user}, as key ${id}`,
      );
    }
    const key = use === 'metrics' ? `${id}.${secret}` : keyString.format({ id, secret, trackers, authority });
    if (this.json)
      return this.jsonLine({ type: 'key', id, user, name, key, ...(this.s3 || this.webdav ? { secret } : {}), endsMs });
    const credentialLines = this.s3
      ? [`AWS_ACCESS_KEY_ID=${id}`, `AWS_SECRET_ACCESS_KEY=${secret}`]
      : [`user name: ${id}`, `password: ${secret}`];
    for (const line of this.s3 || this.webdav ? credentialLines : [key]) await this.line(line);
    await this.note(
      `Created key ${id} for ${user}${endsMs === undefined ? '' : `, valid until ${this.timeText(endsMs)}`}. Save it now: it cannot be shown again.`,
    );
  }

  async #remove(id: string): Promise<void> {
    if (!keyIdPattern.test(id)) throw new UsageProblem('invalid key ID: use the 20-character ID shown by key ls');
    const response = await (await this.access()).removeKey(id, this.signal);
    await this.reportSuccess({ type: 'key-removed', id, ...response }, `Revoked key ${id}`);
    for (const key of this.json ? [] : (response.made ?? []))
      await this.note(
        this.safe(
          `It was used to create the key "${key.name}" for ${key.user}, which is still valid. To revoke it: key remove ${key.id}`,
        ),
      );
  }

  get #user(): string | undefined {
    return this.user === undefined ? undefined : mustName(this.user);
  }
}

/** Names the --path that an error is about. */
function withScopePath(error: unknown, paths: readonly string[]): unknown {
  if (!isOffshoreError(error)) return error;
  const { code, details, message } = error;
  const path = paths.find((each) => each === details['path']);
  if (path === undefined) return error;
  return new OffshoreError(code, details, { cause: error, message: `cannot access ${quoteName(path)}: ${message}` });
}

function parseRights(text: string): readonly Right[] {
  const words = text.split(',').map((word) => word.trim());
  const known = rights.filter((right) => words.includes(right));
  if (known.length !== new Set(words).size)
    throw new UsageProblem(`--rights must be either metrics or a comma-separated list of ${rights.join(', ')}`);
  return known;
}

export function rightsText({ use, scopes }: Pick<KeyInfo, 'use' | 'scopes'>): string {
  if (use === 'metrics') return 'metrics';
  return scopes.length === 0
    ? 'all rights of the user'
    : scopes.map(({ path = '(removed)', rights: granted }) => `${granted.join(',')} in ${path}`).join('; ');
}
