// The formats of a release, as the release itself wrote them into its fixture. Its levels are closed from then on.

import { errorCodes } from '../../src/base/error-codes.ts';
import { decodeCommand } from '../../src/storage/meta/core/codec/command-codec.ts';
import type { Command } from '../../src/storage/meta/core/command.ts';
import { levelOf } from '../../src/storage/meta/core/levels.ts';
import { tableNumbers } from '../../src/storage/meta/core/records/tables.ts';
import {
  configNames,
  defaultSettings,
  levelOfSetting,
  settingRows,
  settingText,
} from '../../src/storage/meta/core/settings.ts';
import { rewordings } from '../../src/storage/meta/core/stored-texts.ts';
import { explore, featuresOf, type Form } from './explore.ts';

export const pinsFile = 'formats.json.br';

export interface Pins {
  /** The release's newest level. */
  readonly level: number;
  readonly commands: readonly (readonly [hex: string, json: string, level: number])[];
  /** By the names in `tables.ts`. */
  readonly rows: Readonly<Record<string, readonly (readonly [hex: string, json: string])[]>>;
  readonly settings: readonly string[];
  readonly names: readonly string[];
  /** Entries in base64, and what `replay` returns at each level. */
  readonly logs: readonly {
    readonly entries: readonly string[];
    readonly results: readonly (readonly [hash: string, steps: string])[];
  }[];
}

export const toHex = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('hex');

/** Independent of the order of fields. */
export function toJson(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, name, field) {
    const original = this[name];
    if (original instanceof Uint8Array) return `0x${toHex(original)}`;
    if (!(field instanceof Object) || Array.isArray(field)) return field;
    return Object.fromEntries(Object.entries(field).sort(([left], [right]) => (left < right ? -1 : 1)));
  });
}

/** The commands in which each tag, field and word first appears at each level. */
export function commandForms(): readonly Form<Command>[] {
  return formsOf(decodeCommand, levelOf);
}

export function formsOf<Value>(
  decode: (bytes: Uint8Array) => Value,
  groupOf: (value: Value) => number = () => 0,
): readonly Form<Value>[] {
  const [forms, seen] = [[] as Form<Value>[], new Set<string>()];
  explore(decode, (form) => {
    const [before, group] = [seen.size, groupOf(form.value)];
    for (const feature of featuresOf(form.value)) seen.add(`${group} ${feature}`);
    if (seen.size === before) return 'known';
    forms.push(form);
    return 'new';
  });
  return forms;
}

/** Each setting of the levels up to `level`, with the values that it accepts and its default. */
export function settingsUpTo(level: number): readonly string[] {
  return configNames
    .filter((name) => levelOfSetting(name) <= level)
    .map((name) => toJson([name, levelOfSetting(name), settingRows[name].form, settingText(defaultSettings, name)]));
}

/** Names and texts that a state can contain. A later version may only add to them. */
export function storedNames(): readonly string[] {
  return [
    ...Object.values(tableNumbers).map((number) => `table ${number}`),
    ...Object.keys(errorCodes).map((code) => `error ${code}`),
    ...rewordings.map(([stored]) => `text ${stored}`),
  ];
}
