// folder: keeps local directories and directories of the cluster equal. The commands change the settings, and ask the
// process that syncs; this file decides nothing about files.

import { mustExist } from '../../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { joinPath } from '../../../base/fs-path.ts';
import { countText, sizeText } from '../../../base/human-format.ts';
import type { Ino } from '../../../base/ids.ts';
import { syncLimits as limits } from '../../../base/limits/sync.ts';
import { randomId } from '../../../base/random-id.ts';
import { parseBytes } from '../../../base/units.ts';
import { reportFolders } from '../../../client/admin/report-folders.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import { emptyStatus, type FolderSettings, folderStateTexts, type FolderStatus } from '../../../model/synced-folder.ts';
import type { FolderRequest, SyncedFolders } from '../../cluster/synced-folders.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { findLocal, makeLocalDirectory, realLocal } from '../../files/local-files.ts';
import { AccessCommand } from '../access/access-command.ts';

const notRunning = 'To sync now and after every login: offshore folder service';

export class Folder extends AccessCommand {
  static override readonly names = ['folder'];
  static readonly help = {
    category: 'Transfer',
    description: 'Keep a local folder and a folder in the cluster equal',
    details: `folder [status] [DIR]     show whether the folders are up to date, and what needs attention
folder add DIR PATH       sync the local DIR with PATH in the cluster; files on both sides are merged
folder service [off]      sync in the background, now and after every login, or no longer
folder run                sync in the foreground, until Ctrl-C
folder sync [DIR]         sync now, and wait until that is done
folder confirm [DIR]      carry out the deletions that wait for confirmation
folder keep [DIR]         get those files back instead
folder pause [DIR]        stop syncing until \`folder resume\`
folder resume [DIR]       sync again
folder limit RATE [DIR]   limit transfers to RATE bytes a second, such as 2M, or none
folder exclude SUBDIR     keep this directory in the cluster only
folder include SUBDIR     sync it again
folder remove DIR         stop syncing; the files stay on both sides

Without DIR, a subcommand applies to all folders. Files that sync replaces or deletes stay in
DIR/.offshore-sync/trash for 30 days. Patterns in DIR/.offshoreignore are not synced.

Exit status: 1 if a folder is not up to date, for status, sync, confirm and keep.`,
    examples: [
      ['sync your documents', 'folder add ~/Documents /home/anna/Documents'],
      ['keep them in sync from now on', 'folder service'],
      ['save space on this computer', 'folder exclude ~/Documents/Archive'],
    ],
  } as const;

  #loaded: SyncedFolders | undefined;

  /** It runs for as long as there is something to sync. */
  override get timeLimit(): undefined {
    return undefined;
  }

  async execute(): Promise<number> {
    this.#loaded = await this.session.deps.syncedFolders();
    const asking = (action: FolderRequest['action']) => ({
      form: `${action} [DIR]`,
      run: (dir?: string) => this.#ask(action, dir),
    });
    return this.runSubcommand([
      asking('status'),
      { form: 'add DIR PATH', run: (dir, path) => this.#add(dir, path) },
      { form: 'service [off]', run: (state?: string) => this.#setService(state) },
      { form: 'run', run: () => this.#folders.run((text) => void this.note(text).catch(() => undefined), this.signal) },
      asking('sync'),
      asking('confirm'),
      asking('keep'),
      { form: 'pause [DIR]', run: (dir?: string) => this.#change(dir, { isPaused: true }, 'Paused') },
      { form: 'resume [DIR]', run: (dir?: string) => this.#change(dir, { isPaused: false }, 'Resumed') },
      { form: 'limit RATE [DIR]', run: (rate, dir?: string) => this.#limit(rate, dir) },
      { form: 'exclude SUBDIR', run: (dir) => this.#select(dir, 'exclude') },
      { form: 'include SUBDIR', run: (dir) => this.#select(dir, 'include') },
      { form: 'remove DIR', run: (dir) => this.#remove(dir) },
    ]);
  }

  get #folders(): SyncedFolders {
    return mustExist(this.#loaded, '`execute` loads it');
  }

  async #ask(action: FolderRequest['action'], dir: string | undefined): Promise<number> {
    const folders = await this.#chosen(dir);
    const statuses = await this.#folders.request({ action, ids: folders.map(({ id }) => id) }, this.signal);
    const stateOf = ({ id, isPaused }: FolderSettings) =>
      statuses?.[id] ?? emptyStatus(isPaused ? 'paused' : 'not-running');
    for (const folder of folders) await this.#show(folder, stateOf(folder));
    if (!this.json && folders.length === 0)
      await this.note('There are no synced folders. To add one: offshore folder add DIR PATH');
    else if (!this.json && statuses === undefined) await this.note(notRunning);
    return folders.every((folder) => stateOf(folder).state === 'up-to-date') ? exitStatus.ok : exitStatus.failed;
  }

  async #show({ local, remote, excluded, bytesPerSecond }: FolderSettings, status: FolderStatus): Promise<void> {
    const { state, problem, files, changes, bytes, upToDateMs, operation, notes, moreNotes } = status;
    const paths = excluded.map(({ path }) => path);
    if (this.json) return this.jsonLine({ type: 'folder', local, remote, excluded: paths, bytesPerSecond, ...status });
    const facts = [
      folderStateTexts[state],
      state === 'up-to-date' && countText(files, 'file'),
      state === 'syncing' &&
        changes > 0 &&
        `${countText(changes, 'change')} left${bytes > 0 ? `, ${sizeText(bytes)}` : ''}`,
      state !== 'up-to-date' && upToDateMs !== undefined && `last up to date ${this.timeText(upToDateMs)}`,
    ];
    const lines = [
      `${local} ⇄ ${remote}: ${facts.filter(Boolean).join(', ')}`,
      problem && `  ${problem.text}. ${problem.remedy}`,
      ...notes.flatMap(({ kind, path, text, remedy }) => [`  ${kind}${path && ` ${path}`}: ${text}`, `    ${remedy}`]),
      moreNotes > 0 && `  and ${moreNotes} more`,
      paths.length > 0 && `  in the cluster only: ${paths.join(', ')}`,
      bytesPerSecond !== undefined && `  limited to ${sizeText(bytesPerSecond)}/s`,
      operation !== undefined && `  to take back the latest changes from here: offshore undo ${operation}`,
    ];
    for (const line of lines) if (line) await this.line(this.safe(line));
  }

  async #add(dir: string, typed: string): Promise<void> {
    const [files, remote, others] = [await this.remote(), this.remotePath(typed), this.#folders.list()];
    if ((await files.formatLevel(this.signal)) < 6) {
      const hint = 'Upgrade all nodes, then run as root: offshore config set format-level 6';
      throw new OffshoreError('version-unsupported', { hint }, { message: 'Synced folders require format level 6' });
    }
    if (others.length >= limits.foldersMax)
      throw new OffshoreError('too-many', {}, { message: `At most ${limits.foldersMax} folders can be synced` });
    const local = await this.#realPath(dir);
    const overlapping = others.find((each) => isWithin(local, each.local) || isWithin(each.local, local));
    if (overlapping !== undefined)
      throw new UsageProblem(`${local} cannot be added, because ${overlapping.local} is already synced`);
    if (isWithin(await this.#realPath(this.#folders.privateDirectory), local))
      throw new UsageProblem(
        `${local} cannot be synced, because it contains your keys. Add the directories in it instead`,
      );
    const here = await findLocal(local, 'never');
    if (here !== undefined && here.kind !== 'directory') throw new UsageProblem(`${local} must be a directory`);

    const ino = await this.#prepareRemote(remote).catch((error: unknown) => {
      if (!isOffshoreError(error) || error.code === 'aborted') throw error;
      throw new OffshoreError(error.code, error.details, { message: `${remote} cannot be synced: ${error.message}` });
    });
    if (here === undefined) await makeLocalDirectory(local);
    const [id, trackers] = [randomId(this.session.deps.rng), await this.session.trackers()];
    const cluster = mustExist(files.cluster, 'a tracker has responded');
    const isRunning = await this.#folders.save(
      [...others, { id, local, remote, trackers, cluster, ino, excluded: [], isPaused: false }],
      this.signal,
    );
    await this.reportSuccess(
      { type: 'folder-added', local, remote },
      `Added ${local}.${isRunning ? ' It is being synced' : ` ${notRunning}`}`,
    );
  }

  /** Creates the directory if it is missing, and checks that it can be listed. */
  async #prepareRemote(remote: string): Promise<Ino> {
    const files = await this.remote();
    if ((await statIfThere(files, remote, 'none', this.signal)) === undefined) {
      const make = {
        kind: 'make-directory',
        path: remote,
        mode: 0o755,
        parents: 'make',
        inherit: 'group',
        follow: 'none',
      } as const;
      const [outcome] = await files.run([make], { signal: this.signal, operationId: this.run.operationId });
      if (outcome?.ok === false) throw new OffshoreError(outcome.code, { path: remote, ...outcome.details });
    }
    const { kind, ino } = await files.stat(remote, 'none', this.signal);
    if (kind !== 'directory')
      throw new UsageProblem(`${remote} must be a directory, not a ${kind === 'file' ? kind : 'symbolic link'}`);
    for await (const _ of files.list(remote, this.signal)) break;
    return ino;
  }

  async #remove(dir: string): Promise<void> {
    const { id, local, cluster, trackers } = await this.#folderAt(dir, 'top');
    const others = this.#folders.list().filter((each) => each.id !== id);
    await this.#folders.save(others, this.signal);
    await this.reportSuccess(
      { type: 'folder-removed', local },
      `${local} is no longer synced. Its files stay here and in the cluster`,
    );
    // Otherwise the next report of another folder replaces the list.
    if (others.some((each) => each.cluster === cluster)) return;
    const files = await this.session.deps.connect(trackers, {});
    await reportFolders(files, [], this.session.deps.clock).finally(() => files.close());
  }

  async #change(dir: string | undefined, change: Partial<FolderSettings>, done: string): Promise<void> {
    const chosen = await this.#chosen(dir);
    if (chosen.length === 0) throw new UsageProblem('there are no synced folders');
    const isChosen = ({ id }: FolderSettings): boolean => chosen.some((each) => each.id === id);
    await this.#folders.save(
      this.#folders.list().map((each) => (isChosen(each) ? { ...each, ...change } : each)),
      this.signal,
    );
    for (const { local } of chosen)
      await this.reportSuccess({ type: 'folder-changed', local, ...change }, `${done} ${local}`);
  }

  async #limit(rate: string, dir: string | undefined): Promise<void> {
    const bytesPerSecond = rate === 'none' ? undefined : parseBytes(rate);
    if (rate !== 'none' && !(bytesPerSecond !== undefined && bytesPerSecond >= limits.bytesPerSecondMin))
      throw new UsageProblem(
        `the rate must be at least ${sizeText(limits.bytesPerSecondMin)} a second, such as 2M, or none`,
      );
    await this.#change(dir, { bytesPerSecond }, rate === 'none' ? 'Removed the limit of' : 'Limited');
  }

  async #select(dir: string, verb: 'exclude' | 'include'): Promise<void> {
    const folder = await this.#folderAt(dir, 'below');
    const path = (await this.#realPath(dir)).slice(folder.local.length + 1).normalize();
    const files = await this.session.deps.connect(folder.trackers, {});
    const node = await statIfThere(files, joinPath(folder.remote, path), 'none', this.signal).finally(() =>
      files.close(),
    );
    const others = folder.excluded.filter((each) => each.path !== path && each.ino !== node?.ino);
    if (verb === 'include' && others.length === folder.excluded.length)
      throw new UsageProblem(`${path} is not excluded`);
    if (verb === 'include') return this.#change(folder.local, { excluded: others }, `${path} is synced again in`);
    if (node?.kind !== 'directory')
      throw new UsageProblem(
        `${path} must be a directory that the cluster has. To leave out local files, use .offshoreignore`,
      );
    await this.#change(
      folder.local,
      { excluded: [...others, { path, ino: node.ino }] },
      `${path} stays in the cluster. Its synced files move to the trash of`,
    );
  }

  async #setService(word: string | undefined): Promise<void> {
    if (word !== undefined && word !== 'off') throw new UsageProblem('usage: folder service [off]');
    if (word === undefined && this.session.lookup('OFFSHORE_KEY'))
      throw new UsageProblem('the service cannot use OFFSHORE_KEY. Save the key first: offshore login');
    const [state, name] = [word ?? 'on', await this.#folders.setService(word ?? 'on')];
    await this.reportSuccess(
      { type: 'folder-service', name, state },
      word ? `Removed ${name}` : `Started ${name}. It also starts at every login`,
    );
  }

  async #chosen(dir: string | undefined): Promise<readonly FolderSettings[]> {
    return dir === undefined ? this.#folders.list() : [await this.#folderAt(dir, 'top')];
  }

  async #folderAt(dir: string, where: 'top' | 'below'): Promise<FolderSettings> {
    const path = await this.#realPath(dir);
    const folder = this.#folders
      .list()
      .find(({ local }) => isWithin(path, local) && (path === local) === (where === 'top'));
    if (folder !== undefined) return folder;
    const message = `${path} is not ${where === 'top' ? '' : 'inside '}a synced folder`;
    throw new OffshoreError('not-found', { hint: 'To list them: offshore folder' }, { message });
  }

  /** Its last names need not exist. */
  async #realPath(typed: string): Promise<string> {
    const path = this.localPath(typed).replace(/(?<=.)\/+$/, '');
    if ((await findLocal(path, 'final-symlink')) !== undefined) return realLocal(path);
    const cut = path.lastIndexOf('/');
    return cut < 0
      ? path
      : joinPath((await this.#realPath(path.slice(0, cut) || '/')).replace(/(?<=.)\/$/, ''), path.slice(cut + 1));
  }
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}
