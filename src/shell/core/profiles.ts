// The text of the configuration file: options of this machine's user by profile, `{ "profiles": { "default": { "tracker": "…" } } }`.
// Strict, because a word that is not understood could mean another cluster than the one that is then changed.

export type Profile = ReadonlyMap<string, string>;
export type Profiles = ReadonlyMap<string, Profile>;

export type ProfilesParse = { readonly kind: 'ok'; readonly profiles: Profiles } | { readonly kind: 'wrong'; readonly message: string };

export const profileName = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;
const optionName = /^(?:[a-z][a-z0-9-]*\.)?[a-z][a-z0-9-]*$/;

export function parseProfiles(text: string): ProfilesParse {
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch (error) {
    return { kind: 'wrong', message: error instanceof Error ? error.message : 'invalid JSON' };
  }
  if (!isTable(file) || Object.keys(file).some((key) => key !== 'profiles') || !isTable(file['profiles'])) return { kind: 'wrong', message: 'it must look like { "profiles": { "default": { … } } }' };
  const profiles = new Map<string, Profile>();
  for (const [name, options] of Object.entries(file['profiles'])) {
    if (!profileName.test(name) || !isTable(options)) return { kind: 'wrong', message: `profile ${JSON.stringify(name)} must be an object with options` };
    const profile = new Map<string, string>();
    for (const [option, value] of Object.entries(options)) {
      if (!optionName.test(option) || !['string', 'number', 'boolean'].includes(typeof value)) return { kind: 'wrong', message: `${JSON.stringify(option)} in profile ${name} must be a string, a number, true or false` };
      profile.set(option, String(value));
    }
    profiles.set(name, profile);
  }
  return { kind: 'ok', profiles };
}

export function formatProfiles(profiles: Profiles): string {
  const table = Object.fromEntries([...profiles].map(([name, profile]) => [name, Object.fromEntries(profile)]));
  return `${JSON.stringify({ profiles: table }, undefined, 2)}\n`;
}

function isTable(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
