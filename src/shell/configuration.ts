// Options that the user of this machine keeps: the configuration file and the profile of it that holds for this shell.
// A file that cannot be understood is a problem to be told before anything runs, never a reason to take another cluster.

import { OffshoreError } from '../base/errors.ts';
import { MiB } from '../base/limits.ts';
import { notTextReason } from '../base/text-file.ts';
import { escapeControls } from './core/format.ts';
import { ownPath } from './core/own-folders.ts';
import { formatProfiles, parseProfiles, profileName, type Profile, type Profiles } from './core/profiles.ts';
import { resolveRemote } from './core/remote-path.ts';
import { toFailure } from './failure.ts';
import { readLocalText, replacePrivateText } from './files/local-files.ts';

/** Holds when neither `--profile` nor OFFSHORE_PROFILE names another one; it need not be there. */
const usualProfile = 'default';

export class Configuration {
  /** Absent where there is no home directory. */
  readonly path: string | undefined;
  readonly profile: string;
  /** Why the options cannot be trusted. */
  readonly problem: string | undefined;
  #profiles: Profiles;

  private constructor(path: string | undefined, profile: string, read: { readonly profiles: Profiles; readonly problem: string | undefined }) {
    this.path = path;
    this.profile = profile;
    this.#profiles = read.profiles;
    this.problem = read.problem;
  }

  static async load(env: Readonly<Record<string, string | undefined>>, named: string | undefined): Promise<Configuration> {
    const path = ownPath(env, 'config', 'config.json');
    const wanted = named ?? env['OFFSHORE_PROFILE'] ?? '';
    const profile = wanted === '' ? usualProfile : wanted;
    const read = await readProfiles(path);
    const isMissing = read.problem === undefined && profile !== usualProfile && !read.profiles.has(profile);
    const names = [...read.profiles.keys()].join(', ');
    return new Configuration(path, profile, isMissing ? { ...read, problem: `there is no profile '${escapeControls(profile)}'${names === '' ? '' : ` (available: ${names})`}` } : read);
  }

  get names(): readonly string[] {
    return [...this.#profiles.keys()];
  }

  /** Options of the profile that holds. */
  get options(): Profile {
    return this.#profiles.get(this.profile) ?? new Map();
  }

  /** Where a shell begins in the cluster. */
  firstDirectory(env: Readonly<Record<string, string | undefined>>): string {
    try {
      return resolveRemote('/', env['OFFSHORE_CWD'] ?? this.options.get('cwd') ?? '/');
    } catch {
      return '/';
    }
  }

  /** Writes one option of the profile, or removes it; a profile is made when it is missing. */
  async change(option: string, value: string | undefined): Promise<void> {
    if (this.path === undefined) throw new OffshoreError('not-found', {}, { message: 'Cannot locate the configuration file: HOME is not set' });
    if (!profileName.test(this.profile)) throw new OffshoreError('invalid-name', {}, { message: `Invalid profile name: '${this.profile}'` });
    const { profiles, problem } = await readProfiles(this.path);
    if (problem !== undefined) throw new OffshoreError('bad-option', {}, { message: problem });
    const changed = new Map(profiles.get(this.profile));
    if (value === undefined) changed.delete(option);
    else changed.set(option, value);
    this.#profiles = new Map([...profiles, [this.profile, changed]]);
    await replacePrivateText(this.path, formatProfiles(this.#profiles));
  }
}


async function readProfiles(path: string | undefined): Promise<{ readonly profiles: Profiles; readonly problem: string | undefined }> {
  const none: Profiles = new Map();
  if (path === undefined) return { profiles: none, problem: undefined };
  try {
    const text = await readLocalText(path, MiB);
    if (text === undefined) return { profiles: none, problem: undefined };
    if (text.includes('\uFFFD')) return { profiles: none, problem: escapeControls(`${path}: ${notTextReason}`) };
    const parsed = parseProfiles(text);
    return parsed.kind === 'ok' ? { profiles: parsed.profiles, problem: undefined } : { profiles: none, problem: escapeControls(`${path}: ${parsed.message}`) };
  } catch (error) {
    return { profiles: none, problem: escapeControls(`${path}: ${toFailure(error).text}`) };
  }
}
