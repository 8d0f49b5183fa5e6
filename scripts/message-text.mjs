// Formats the bodies and query parameters of routes for docs/http-api.md, from the schemas in src/protocol/. By default a
// route `list` has the request schema `listQuery` or `listRequest`, and the response schema `listAnswer`.

const widthMax = 150;

/** The request and response schemas of routes that do not use the default names. */
const schemaOverrides = {
  closeSession: ['closeSessionRequest', 'empty'],
  sessions: ['empty', 'sessionAnswer'],
  snapshots: ['', 'snapshotsAnswer'],
  retentions: ['retentionsQuery', 'retentionsAnswer'],
  quotas: ['maybePathQuery', 'quotasAnswer'],
  locks: ['maybePathQuery', 'locksAnswer'],
  openClass: ['openClassRequest', 'empty'],
  feed: ['feedQuery', 'feedPage'],
  live: ['liveQuery', 'liveListing'],
  strays: ['straysRequest', 'empty'],
  signOut: ['signOutRequest', 'empty'],
  changeSeeder: ['seederChangeRequest', 'seederChangeAnswer'],
  changeTrackers: ['changeRequest', 'changeAnswer'],
  transferLeader: ['transferRequest', 'transferAnswer'],
  compactLogs: ['compactRequest', 'compactAnswer'],
  changeSetting: ['settingChangeRequest', 'settingChangeAnswer'],
  collectNow: ['collectNowRequest', 'empty'],
  revokeShares: ['', 'empty'],
  status: ['statusQuery', 'clusterStatus'],
  startJob: ['startJobRequest', 'jobAnswer'],
  steerJob: ['steerJobRequest', 'jobAnswer'],
  beginBackup: ['empty', 'backupStart'],
  beginBackupRound: ['backupRoundRequest', 'backupRoundStart'],
  backupTargets: ['', 'backupOverview'],
  changeBackups: ['backupChangeRequest', 'empty'],
  backupAccess: ['backupAccessRequest', 'backupAccess'],
  backupPage: ['backupPageQuery', ''],
  endBackup: ['backupEndRequest', 'empty'],
  wake: ['empty', 'empty'],
  convertChunk: ['convertRequest', 'storedChunk'],
  putChunk: ['', 'storedChunk'],
  findHeld: ['findHeldRequest', 'heldAnswer'],
  changeUser: ['userChangeRequest', 'userChangeAnswer'],
  joinNode: ['joinRequest', 'joinAnswer'],
  rotateSecret: ['rotateRequest', 'secretAnswer'],
  doubt: ['doubtRequest', 'empty'],
  changeAccount: ['accountChangeRequest', 'empty'],
  claimAlarm: ['alarmClaimRequest', 'alarmClaimAnswer'],
  alarms: ['', 'alarmSettings'],
  setAlarms: ['alarmSettings', 'empty'],
  openId: ['', 'openIdConfiguration'],
  setOpenId: ['openIdConfiguration', 'setOpenIdAnswer'],
  path: ['inoPathQuery', 'inoPathAnswer'],
  linkToken: ['removeLinkRequest', 'linkTokenAnswer'],
};
/** Schemas that several messages share are printed once, under these names. */
const shared = ['nodeInfo', 'changeName', 'manifestEntry', 'seederInfo', 'upkeepReport', 'wireOperation'];
/** The operations that `together` accepts. */
const single = 'singleOperation';

/** `schemas`: everything that src/protocol/ exports, by name. Throws when a request or a response belongs to no route. */
export function messageText(routes, schemas) {
  const names = new Map([...shared, single].map((name) => [schemas[name], name]));
  const used = new Set();
  const rows = Object.entries(routes).flatMap(([route, { method, pattern }]) => {
    const defaultNames = [`${route}${method === 'GET' ? 'Query' : 'Request'}`, `${route}Answer`];
    const [request, response] = (schemaOverrides[route] ?? defaultNames).map((name) => {
      used.add(name);
      return schemas[name] === undefined ? undefined : write(schemas[name], names);
    });
    // Parameters of a query are all text.
    const requestText = method === 'GET' ? request?.replaceAll(': text', '') : request;
    const lines = [
      ...(requestText === undefined ? [] : [`  request ${requestText}`]),
      ...(response === undefined ? [] : [`  response ${response}`]),
    ];
    return lines.length === 0 ? [] : [`${method} ${pattern}`, ...lines];
  });
  const unused = Object.keys(schemas).filter((name) => /(?:Query|Request|Answer)$/.test(name) && !used.has(name));
  if (unused.length > 0) throw new Error(`scripts/message-text.mjs: no route uses ${unused.join(', ')}`);
  const parts = shared.flatMap((name) => {
    const { type, options } = unwrapped(schemas[name]);
    if (type !== 'variant') return [`${name} = ${write({ ...schemas[name] }, names)}`];
    return [`${name} =`, ...options.map((option) => `  | ${write(option, names)}`)];
  });
  return [...parts, '', ...rows].map(wrap).join('\n');
}

function write(schema, names) {
  const name = names.get(schema);
  if (name !== undefined) return name;
  switch (schema.type) {
    case 'object':
    case 'loose_object': {
      const fields = Object.entries(schema.entries).map(([key, field]) => writeField(key, field, names));
      return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
    }
    case 'array':
      return `[${write(schema.item, names)}]`;
    case 'lazy':
      return write(unwrapped(schema), names);
    case 'variant':
      return schema.options.map((option) => write(option, names)).join(' | ');
    case 'picklist':
      return schema.options.join(' | ');
    case 'literal':
      return String(schema.literal);
    default:
      return { string: 'text', boolean: 'true | false' }[schema.type] ?? schema.type;
  }
}

/** A schema of `kindsOf` is its variant for input without a kind. */
function unwrapped(schema) {
  return schema.type === 'lazy' ? schema.getter(undefined) : schema;
}

/** Most fields are numbers, so that type is omitted. */
function writeField(key, field, names) {
  const isOptional = field.type === 'optional' || field.type === 'exact_optional';
  const schema = isOptional ? field.wrapped : field;
  const omitsType = schema.type === 'number' || schema.type === 'unknown';
  return `${key}${isOptional ? '?' : ''}${omitsType ? '' : `: ${write(schema, names)}`}`;
}

/** Wraps a long line with a hanging indent. */
function wrap(line) {
  const lines = [''];
  for (const word of line.split(/(?<=[,|] )/)) {
    if (lines.at(-1).length + word.length > widthMax) lines.push('      ');
    lines.push(lines.pop() + word);
  }
  return lines.map((each) => each.trimEnd()).join('\n');
}
