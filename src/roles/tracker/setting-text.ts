// Settings as people write them: `history-age 7d` stands for the stored `history-age-ms 604800000`, and both are taken.

import { OffshoreError } from '../../base/errors.ts';
import { exactMillis, parseMillis } from '../../base/units.ts';
import type { Setting } from '../../protocol/settings-api.ts';
import type { ConfigSetting } from '../../storage/meta/core/command.ts';
import { type ConfigName, configNames, defaultSettings, isConfigName, isSettingValue, type SettingForm, settingRows, type Settings, settingText } from '../../storage/meta/core/settings.ts';

const timeEnding = '-ms';

export function describeSettings(settings: Settings): readonly Setting[] {
  return configNames.map((name) => describeSetting(settings, name));
}

export function describeSetting(settings: Settings, name: ConfigName): Setting {
  const shown = (text: string): string => (isTime(name) ? exactMillis(Number(text)) : text);
  return { name: shownName(name), value: shown(settingText(settings, name)), usual: shown(settingText(defaultSettings, name)), takes: whatFits(name), about: settingRows[name].about };
}

/** The setting as it is stored. Throws `not-found` for a name and `bad-option` for a value that is none, with a sentence that says what is. */
export function parseSetting(typed: string, text: string): ConfigSetting {
  const name = [typed, `${typed}${timeEnding}`].find(isConfigName);
  if (name === undefined) {
    throw new OffshoreError('not-found', { setting: typed }, { message: `Unknown setting ${typed}. Valid settings are ${configNames.map(shownName).join(', ')}` });
  }
  // Who writes the unit into the name means a bare number so.
  const ms = isTime(name) && !(typed === name && /^\d+$/.test(text)) ? parseMillis(text) : undefined;
  const value = ms === undefined ? storedForm(name, text) : String(ms);
  if (!isSettingValue(name, value)) throw new OffshoreError('bad-option', { setting: typed, value: text }, { message: `${typed} must be ${whatFits(name)}` });
  return { name, value };
}

/** `1w/1d` is stored as `7d/1d`, which trackers of every release understand. Origins are stored as browsers send them. */
function storedForm(name: ConfigName, text: string): string {
  if (settingRows[name].form.kind === 'origins') return text.toLowerCase().split(/[\s,]+/).filter(Boolean).map((each) => each.replace(/(?:(?<=^https:.*):443|(?<=^http:.*):80)?\/?$/, '')).join();
  if (settingRows[name].form.kind !== 'thinning' || isSettingValue(name, text)) return text;
  return text.replace(/[^,/]+/g, (part) => {
    const ms = parseMillis(part);
    return ms === undefined ? part : exactMillis(ms);
  });
}

function isTime(name: ConfigName): boolean {
  return name.endsWith(timeEnding);
}

function shownName(name: ConfigName): string {
  return isTime(name) ? name.slice(0, -timeEnding.length) : name;
}

function whatFits(name: ConfigName): string {
  const { form }: { readonly form: SettingForm } = settingRows[name];
  switch (form.kind) {
    case 'thinning': return 'increasing AGE/INTERVAL pairs such as 10m/1m,1h/1h (one version per minute after 10 minutes, one per hour after an hour), or off';
    case 'class': return 'a storage class such as copies=3 or ec=4+2';
    case 'origins': return "origins such as https://app.example.org,https://*.example.org, '*' for all, or none";
    case 'url': return 'a base URL such as https://files.example.org, or none';
    case 'words': return form.words.join(' or ');
    case 'number': return isTime(name) ? `a duration from ${exactMillis(form.low)} to ${exactMillis(form.high)}, such as 90s or 7d` : `an integer from ${form.low} to ${form.high}`;
    default: return form satisfies never;
  }
}
