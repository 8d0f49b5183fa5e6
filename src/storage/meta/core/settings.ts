// Cluster-wide settings kept in the state, because apply may depend on nothing else. `found` gives first values, `set-config` changes them.
// A name, once released, keeps its meaning; a value is stored as its text.

import { limits, minute, second, day } from '../../../base/limits.ts';
import { defaultClass, formatStorageClass, parseStorageClass } from '../../../model/storage-class.ts';
import { parseThinning } from '../../../model/thinning.ts';
import { refusal } from './context.ts';

export interface Settings {
  /** Storage class of new files where no directory above says another. */
  readonly defaultClass: string;
  readonly inlineBytes: number;
  /** How long replaced and removed files are kept. */
  readonly historyAgeMs: number;
  /** Versions of a file that are kept at most, the present one among them. */
  readonly historyVersions: number;
  /** What stays of versions that a program makes within moments, by their age (`model/thinning.ts`). */
  readonly historyThinning: string;
  /** How long a chunk that nobody references is kept, and an upload that nobody published. */
  readonly collectGraceMs: number;
  /** How long a seeder keeps what it deleted, unless its disk fills up. */
  readonly quarantineMs: number;
  /** Silence after which a seeder is replaced. */
  readonly downMs: number;
  /** The same for one that stopped cleanly. */
  readonly maintenanceMs: number;
  /** Time in which a seeder reads everything it holds once. */
  readonly scrubMs: number;
  /** Repair, scrub and compaction rest so many times as long as a step took. */
  readonly restFactor: number;
  /** Whether chunks move for balance alone. */
  readonly balance: 'on' | 'off';
  /** Where links to files lead: the base URL that people reach a gateway by, or `none`. */
  readonly gateway: string;
  /** Whether S3 requests without a signature are the user `nobody` in every bucket. */
  readonly s3Public: 'on' | 'off';
  /** The web origins that may use buckets without CORS rules: a list with commas, `*` or `none`. */
  readonly s3Cors: string;
  /** Whether browsers and WebDAV clients on other machines may send their keys without TLS. */
  readonly consoleHttp: 'on' | 'off';
  readonly thumbnails: 'on' | 'off';
  readonly compression: 'on' | 'off';
  /** Whether a cluster of two disks stores files on one while the other is absent. */
  readonly degradedWrites: 'on' | 'off';
  /** Whether gateways relay connections to trackers and seeders. A new cluster is founded with it on. */
  readonly tunnels: 'on' | 'off';
}

/** Stands for the missing address, so that every setting has a word. */
export const noGateway = 'none';
export const noOrigins = 'none';

export const defaultSettings: Settings = {
  defaultClass: formatStorageClass(defaultClass),
  inlineBytes: limits.inlineBytesMax,
  historyAgeMs: limits.historyAgeMsDefault,
  historyVersions: limits.historyVersionsDefault,
  historyThinning: limits.historyThinningDefault,
  collectGraceMs: limits.collectGraceMs,
  quarantineMs: limits.quarantineMs,
  downMs: limits.downMs,
  maintenanceMs: limits.maintenanceMs,
  scrubMs: limits.scrubMs,
  restFactor: limits.restFactor,
  balance: 'on',
  gateway: noGateway,
  s3Public: 'off',
  s3Cors: noOrigins,
  consoleHttp: 'off',
  thumbnails: 'on',
  compression: 'off',
  degradedWrites: 'off',
  tunnels: 'off',
};

/** What a setting takes: a whole number between two bounds, one of some words, a storage class, or a base URL that may be missing. */
export type SettingForm =
  | { readonly kind: 'number'; readonly low: number; readonly high: number }
  | { readonly kind: 'words'; readonly words: readonly string[] }
  | { readonly kind: 'class' }
  | { readonly kind: 'thinning' }
  | { readonly kind: 'origins' }
  | { readonly kind: 'url' };

interface SettingRow {
  readonly field: keyof Settings;
  readonly form: SettingForm;
  /** For people: what it does. */
  readonly about: string;
  /** The format level that it came with; absent for the first. */
  readonly level?: number;
}

const number = (low: number, high: number): SettingForm => ({ kind: 'number', low, high });
const longestMs = 100 * 365 * day;

/** Names ending in `-ms` are times; the shell takes and shows them as `7d`. */
export const settingRows = {
  'default-class': { field: 'defaultClass', form: { kind: 'class' }, about: 'storage class of new files, unless a directory overrides it' },
  'inline-bytes': { field: 'inlineBytes', form: number(0, limits.inlineBytesMax), about: 'maximum size of files stored on the trackers (fixed)' },
  'history-age-ms': { field: 'historyAgeMs', form: number(0, longestMs), about: 'how long replaced and removed files are kept' },
  'history-versions': { field: 'historyVersions', form: number(1, limits.historyVersionsMax), about: 'maximum number of versions kept per file' },
  'collect-grace-ms': { field: 'collectGraceMs', form: number(0, limits.stampHorizonMs - limits.uploadLeaseMs), about: 'how long unreferenced chunks are kept, including chunks of uploads in progress' },
  'quarantine-ms': { field: 'quarantineMs', form: number(0, longestMs), about: 'how long seeders keep deleted chunks, space permitting' },
  'down-ms': { field: 'downMs', form: number(2 * limits.suspectMs, day), about: 'how long a seeder can be unreachable before it is replaced' },
  'maintenance-ms': { field: 'maintenanceMs', form: number(minute / 2, 30 * day), about: 'how long a seeder can be in maintenance before it is replaced' },
  'scrub-ms': { field: 'scrubMs', form: number(10 * second, longestMs), about: 'how often each seeder verifies all of its data' },
  'rest-factor': { field: 'restFactor', form: number(0, 1000), about: 'pause after each background step, as a multiple of its duration' },
  'balance': { field: 'balance', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether chunks are rebalanced automatically' },
  'gateway': { field: 'gateway', form: { kind: 'url' }, about: 'base URL of share links' },
  'history-thinning': { field: 'historyThinning', form: { kind: 'thinning' }, about: 'keep one version per INTERVAL after AGE: AGE/INTERVAL, …', level: 2 },
  's3-public': { field: 's3Public', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether unsigned S3 requests are accepted for all buckets', level: 4 },
  'console-http': { field: 'consoleHttp', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether the console and WebDAV accept keys without TLS', level: 4 },
  'thumbnails': { field: 'thumbnails', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether the console stores thumbnails', level: 4 },
  'compression': { field: 'compression', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether seeders compress new data', level: 5 },
  'degraded-writes': { field: 'degradedWrites', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether a cluster of two disks stores one copy while the other disk is down', level: 6 },
  's3-cors': { field: 's3Cors', form: { kind: 'origins' }, about: 'web origins that may use S3 buckets without CORS rules of their own', level: 6 },
  'tunnels': { field: 'tunnels', form: { kind: 'words', words: ['on', 'off'] }, about: 'whether the shell, the library and mounts can connect through a gateway', level: 6 },
} as const satisfies Record<string, SettingRow>;

export type ConfigName = keyof typeof settingRows;
export const configNames = Object.keys(settingRows) as readonly ConfigName[];

/** The format level that a state must have before the setting can be changed. */
export function levelOfSetting(name: ConfigName): number {
  const { level = 1 }: SettingRow = settingRows[name];
  return level;
}

/**
 * Settings that a state stores. One that came with a later level is stored where it was changed, so that the row of an older level keeps its bytes: its
 * usual value must never change.
 */
export function storedNames(settings: Settings): readonly ConfigName[] {
  return configNames.filter((name) => levelOfSetting(name) === 1 || settingText(settings, name) !== settingText(defaultSettings, name));
}

export function isConfigName(text: string): text is ConfigName {
  return Object.hasOwn(settingRows, text);
}

/** Whether `set-config` would take the value. */
export function isSettingValue(name: ConfigName, value: string): boolean {
  return fits(settingRows[name].form, value);
}

export function settingText(settings: Settings, name: ConfigName): string {
  return String(settings[settingRows[name].field]);
}

/** The settings with one changed; throws `bad-option` on a value that does not fit. */
export function withSetting(settings: Settings, name: ConfigName, value: string): Settings {
  // The name may come from a log written by a newer level.
  if (!isConfigName(name)) throw refusal('bad-option', { name: String(name) });
  const { field, form }: SettingRow = settingRows[name];
  if (!fits(form, value)) throw refusal('bad-option', { name, value });
  return { ...settings, [field]: form.kind === 'number' ? Number(value) : value };
}

/** Of a server, or of a folder on it; without a slash at the end, a query or a name and password. */
const urlPattern = /^https?:\/\/(?:\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+)(?::\d{1,5})?(?:\/[A-Za-z0-9._~-]+)*$/;

/** As a browser sends it: in lower case, and without a path. */
const originPattern = /^[a-z][a-z0-9+.-]*:\/\/(?:\[[0-9a-f:.]+\]|(?:\*\.)?[a-z0-9._-]+)(?::\d{1,5})?$/;

function fits(form: SettingForm, value: string): boolean {
  switch (form.kind) {
    case 'class': return parseStorageClass(value) !== undefined;
    case 'thinning': return parseThinning(value) !== undefined;
    case 'words': return form.words.includes(value);
    case 'url': return value === noGateway || (value.length <= limits.urlBytesMax && urlPattern.test(value));
    case 'origins': return value === noOrigins || value === '*' || (value.length <= limits.urlBytesMax && value.split(',').every((each) => originPattern.test(each)));
    case 'number': return /^\d{1,16}$/.test(value) && Number(value) >= form.low && Number(value) <= form.high;
    default: return form satisfies never;
  }
}
