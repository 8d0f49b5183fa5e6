// Names of users and groups, from the text of passwd(5) and group(5). The cluster stores numbers; names are those of the machine that asks.

/** Numbers by name, and the first name of each number. */
export interface Names {
  readonly ids: ReadonlyMap<string, number>;
  readonly names: ReadonlyMap<number, string>;
}

export interface Accounts {
  readonly users: Names;
  readonly groups: Names;
  /** Group that a user's files get when only the user is named, as `chown ann:`. */
  readonly ownGroups: ReadonlyMap<string, number>;
}

export function parseAccounts(passwd: string, group: string): Accounts {
  const lines = fieldsOf(passwd);
  const ownGroups = new Map(lines.flatMap(([name = '', , , gid = '']) => (isId(gid) ? [[name, Number(gid)] as const] : [])));
  return { users: namesIn(lines), groups: namesIn(fieldsOf(group)), ownGroups };
}

/** A name or number that the cluster has means what the cluster says. */
export function withClusterNames(local: Accounts, cluster: { readonly users: readonly { readonly name: string; readonly uid: number }[]; readonly groups: readonly { readonly name: string; readonly gid: number }[] }): Accounts {
  const users = cluster.users.map(({ name, uid }) => [name, uid] as const);
  const over = ({ ids, names }: Names, own: readonly (readonly [string, number])[]): Names =>
    ({ ids: new Map([...ids, ...own]), names: new Map([...names, ...own.map(([name, id]) => [id, name] as const)]) });
  return { users: over(local.users, users), groups: over(local.groups, cluster.groups.map(({ name, gid }) => [name, gid] as const)), ownGroups: new Map([...local.ownGroups, ...users]) };
}

export function nameOf(names: Names, id: number): string {
  return names.names.get(id) ?? String(id);
}

/** A name there is, or any number; a name that is all digits wins over the number, as POSIX wants it. */
export function idOf(names: Names, text: string): number | undefined {
  return names.ids.get(text) ?? (isId(text) ? Number(text) : undefined);
}

export interface Owner {
  readonly uid?: number;
  readonly gid?: number;
}

/** `ann`, `1000:100`, `:staff`, `ann:`; undefined when somebody in it is unknown. */
export function parseOwner(text: string, accounts: Accounts): Owner | undefined {
  const [user = '', group, ...rest] = text.split(':');
  if (rest.length > 0 || (user === '' && (group ?? '') === '')) return undefined;
  const uid = user === '' ? undefined : idOf(accounts.users, user);
  const gid = group === undefined ? undefined : group === '' ? accounts.ownGroups.get(user) : idOf(accounts.groups, group);
  if ((user !== '' && uid === undefined) || (group !== undefined && gid === undefined)) return undefined;
  return { ...(uid === undefined ? {} : { uid }), ...(gid === undefined ? {} : { gid }) };
}

function fieldsOf(text: string): string[][] {
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#')).map((line) => line.split(':'));
}

function namesIn(lines: readonly (readonly string[])[]): Names {
  const ids = new Map<string, number>();
  const names = new Map<number, string>();
  for (const [name = '', , id = ''] of lines) {
    if (name === '' || !isId(id)) continue;
    if (!ids.has(name)) ids.set(name, Number(id));
    if (!names.has(Number(id))) names.set(Number(id), name);
  }
  return { ids, names };
}

function isId(text: string): boolean {
  return /^\d{1,10}$/.test(text) && Number(text) <= 0xffff_ffff;
}
