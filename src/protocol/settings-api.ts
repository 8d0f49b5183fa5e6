// The routes about the settings of the cluster. Values travel as people write them: `7d`, `on`, `copies=3`.

import * as v from 'valibot';
import { historyLoss } from './history-api.ts';
import type { TypeOf } from './schema/typed.ts';
import { logIndex, text } from './schema/values.ts';

const setting = v.object({
  name: v.string(),
  value: v.string(),
  /** Its value until an administrator changes it. */
  usual: v.string(),
  /** For people: `a time from 0s to 29d`. */
  takes: v.string(),
  about: v.string(),
});
export type Setting = TypeOf<typeof setting>;

export const settingsAnswer = v.object({ index: logIndex, settings: v.array(setting) });
export type SettingsAnswer = TypeOf<typeof settingsAnswer>;

/** `plan` changes nothing: it answers what would be. */
export const settingChangeRequest = v.object({ name: text, value: text, mode: v.picklist(['run', 'plan']) });
export type SettingChangeRequest = TypeOf<typeof settingChangeRequest>;

export const settingChangeAnswer = v.object({
  before: setting,
  after: setting,
  /** Of a plan that keeps less than before. */
  expires: v.exactOptional(historyLoss),
});
export type SettingChangeAnswer = TypeOf<typeof settingChangeAnswer>;
