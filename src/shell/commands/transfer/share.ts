// share: a link by which somebody without this program gets a file, or gives one, for a while.

import { OffshoreError } from '../../../base/errors.ts';
import { baseName } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import { exactMillis } from '../../../base/units.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import { reachOfLink } from '../../../client/reach-of-link.ts';
import type { Share } from '../../../model/share.ts';
import { shareUrl } from '../../../protocol/share-api.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { isBareNumber, parseDuration, toTable } from '../../core/format.ts';
import { parentOf } from '../../core/remote-path.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { reachNotes } from '../../reports/link-notes.ts';

export class ShareCommand extends ShellCommand {
  static override readonly names = ['share'];
  static readonly help = {
    category: 'Transfer',
    description: 'Create, list or revoke download and upload links',
    details: `Anyone who has the link can use it with a browser or curl until it expires or is revoked, so share it only with people you trust.
A GET link allows downloading a file, or browsing a directory tree. A PUT link allows uploading a file once (curl -T FILE LINK), or adding new files to a directory.
Links require a gateway (offshore --role=gateway).`,
    examples: [
      ['share a file for an hour', 'share /report.pdf'],
      ['share a directory for a week', 'share /photos --expires 7d'],
      ['let someone upload a file', 'share --method PUT /inbox/x.zip'],
      ['share only the current version', 'share --pin /release.tar'],
      ['revoke one link', 'share --revoke 6c0e42a1b37d9f58'],
      ['revoke all links', 'share --revoke-all'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  expires = Option.String('--expires', {
    description: `Lifetime of the link, such as 10m or 2d (default: ${exactMillis(limits.shareMsDefault)})`,
  });
  password = Option.Boolean('--password', false, {
    description: 'Protect the link with a password, which is read from standard input',
  });
  method = Option.String('--method', 'GET', { description: 'GET for downloads (default), or PUT for uploads' });
  pin = Option.Boolean('--pin', false, { description: 'Invalidate the link when the file changes (GET only)' });
  revokeAll = Option.Boolean('--revoke-all', false, { description: 'Revoke all links of all users' });
  list = Option.Boolean('--list', false, {
    description: 'List your links with their expiry and last use; root sees all links',
  });
  revoke = Option.String('--revoke', { description: 'Revoke the link with this id' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not prompt for --revoke-all (required in scripts)' });

  async execute(): Promise<number> {
    if (this.revokeAll) return this.#revokeAll();
    if ((this.list || this.revoke !== undefined) && this.operands.length > 0)
      throw new UsageProblem('--list and --revoke cannot be used with a path');
    if (this.list) return this.#list();
    if (this.revoke !== undefined) return this.#revoke(this.revoke);
    if (this.operands.length === 0) throw new UsageProblem('share requires a path, --list, --revoke or --revoke-all');
    const lastsMs = this.expires === undefined ? limits.shareMsDefault : parseDuration(this.expires);
    // Days are meant as often as hours: a link that ends after seven seconds serves nobody.
    if (this.expires !== undefined && isBareNumber(this.expires))
      throw new UsageProblem(
        `--expires ${this.expires}: add a unit, such as ${this.expires}m, ${this.expires}h or ${this.expires}d`,
      );
    if (lastsMs === undefined || lastsMs < 1 || lastsMs > limits.shareMsMax)
      throw new UsageProblem(
        `--expires must be a duration of at most ${exactMillis(limits.shareMsMax)}, such as 10m or 2d`,
      );
    const method = this.method.toUpperCase();
    if (method !== 'GET' && method !== 'PUT') throw new UsageProblem('--method must be GET or PUT');
    if (this.pin && method === 'PUT')
      throw new UsageProblem(
        '--pin cannot be used with --method PUT. An upload link never overwrites a version that is newer than the link',
      );
    const stdin = this.run.stdin.isTerminal ? this.session.options.stdin : this.run.stdin;
    const password = this.password
      ? ((await stdin.nextLine({ prompt: 'Password for the link: ', echo: 'off', signal: this.signal })) ?? '')
      : undefined;
    if (password !== undefined && password.length < limits.passwordLengthMin)
      throw new UsageProblem(`the password must have at least ${limits.passwordLengthMin} characters`);
    return this.each(await this.remoteOperands(this.operands), 'cannot share', async ({ path }) => {
      const { shares } = await this.remote();
      const { share, name } = method === 'GET' ? await this.#toRead(path) : await this.#toWrite(path);
      const { gateway, token, id, endsMs } = await shares.make(share, lastsMs, this.signal, password);
      if (gateway === undefined) throw new OffshoreError('no-gateway');
      const url = shareUrl({ gateway, token }, name);
      const reach = await reachOfLink(url, this.session.deps.lookUpHost);
      if (this.json)
        return this.jsonLine({ type: 'share', path, method, url, id, ends: new Date(endsMs).toISOString(), reach });
      await this.line(url);
      // Beside the link, which is the output alone.
      for (const note of [`The link is valid until ${this.timeText(endsMs)}`, ...reachNotes(reach)])
        await this.note(note);
    });
  }

  async #toRead(path: string): Promise<{ readonly share: Share; readonly name: string }> {
    const node = await (await this.remote()).stat(path, 'final-symlink', this.signal);
    if (node.kind === 'directory' && this.pin)
      throw new OffshoreError('is-a-directory', { path, hint: '--pin can only be used with a file.' });
    return {
      share: { kind: 'read', path, ...(this.pin && node.contentId !== undefined ? { contentId: node.contentId } : {}) },
      name: node.kind === 'directory' ? '' : baseName(path),
    };
  }

  async #toWrite(path: string): Promise<{ readonly share: Share; readonly name: string }> {
    const remote = await this.remote();
    const node = await statIfThere(remote, path, 'never', this.signal);
    if (node?.kind === 'directory') return { share: { kind: 'add', path }, name: '' };
    if (node?.kind === 'symlink') throw new OffshoreError('not-a-file', { path });
    // Better said now than to whoever sends the file.
    if (node === undefined && (await remote.stat(parentOf(path), 'final-symlink', this.signal)).kind !== 'directory')
      throw new OffshoreError('not-a-directory', { path: parentOf(path) });
    return {
      share: { kind: 'write', path, ...(node === undefined ? {} : { replaces: node.version }) },
      name: baseName(path),
    };
  }

  async #list(): Promise<number> {
    const rows = [['ID', 'USER', 'METHOD', 'EXPIRES', 'LAST USED', 'PATH']];
    for await (const link of (await this.remote()).access.links(this.signal)) {
      const { id, user, kind, endsMs, usedMs, path } = link;
      if (this.json) await this.jsonLine({ type: 'link', ...link });
      else
        rows.push([
          id,
          user,
          kind === 'read' ? 'GET' : 'PUT',
          this.timeText(endsMs),
          usedMs === undefined ? '-' : this.timeText(usedMs),
          path,
        ]);
    }
    if (rows.length > 1)
      for (const line of toTable(rows, ['left', 'left', 'left', 'left', 'left', 'left']))
        await this.line(this.safe(line));
    else if (!this.json)
      await this.note(
        (await this.#isOpen())
          ? 'There are no links to list: an open cluster does not record its links'
          : 'There are no links',
      );
    return exitStatus.ok;
  }

  async #isOpen(): Promise<boolean> {
    const me = await (await this.remote()).access.me(this.signal);
    return me === undefined || me.clusterAccess === 'open';
  }

  async #revoke(id: string): Promise<number> {
    if (!/^[0-9a-f]{16}$/.test(id)) throw new UsageProblem('--revoke requires a link id: see share --list');
    await (await this.remote()).access.removeLink(id, this.signal);
    if (this.json) await this.jsonLine({ type: 'share-revoked', id });
    else await this.note('Revoked the link');
    return exitStatus.ok;
  }

  async #revokeAll(): Promise<number> {
    if (this.operands.length > 0) throw new UsageProblem('--revoke-all cannot be used with a path');
    if (!this.yes) {
      if (!this.session.options.stdin.isTerminal) throw new UsageProblem('--revoke-all requires --yes in a script');
      if (!(await this.confirm('Revoke all links of all users? (y/N)'))) return exitStatus.failed;
    }
    await (await this.remote()).shares.revokeAll(this.signal);
    if (this.json) await this.jsonLine({ type: 'shares-revoked' });
    else await this.note('Revoked all links');
    return exitStatus.ok;
  }
}
