// PROPFIND and PROPPATCH. Dead properties are one extended attribute of the node, so they move and are copied with it.

import type { WallMillis } from '../base/ids.ts';
import { isOffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { toWindowsName } from '../base/windows-names.ts';
import { spaceAt } from '../client/admin/usable-space.ts';
import { mediaTypeOf } from '../http/core/media-type.ts';
import { formatHttpDate, parseHttpDate } from '../http/http-date.ts';
import { batchText } from '../http/download.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpRequest } from '../http/request.ts';
import type { EditLock } from '../model/edit-lock.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { GroupedOperation } from '../model/operation.ts';
import { attributeText, toAttribute } from '../model/s3.ts';
import { checksumReader, ownCloudNamespace } from './checksums.ts';
import { isExplorer } from './core/names.ts';
import {
  type DavElement,
  davChild,
  davNamespace,
  childElements,
  escapeXml,
  parseElements,
  textContent,
  withLanguage,
  writeXml,
  xmlDeclaration,
} from './core/xml.ts';
import { type DavCall, mustRetry, mustSucceed, representationOf } from './dav-call.ts';
import { DavError, xmlType } from './dav-error.ts';
import { lockDiscovery, supportedLocks } from './locks.ts';
import { readXml } from './read-xml.ts';

interface DavEntry {
  readonly path: string;
  readonly node: NodeInfo;
}

interface PropfindContext {
  readonly call: DavCall;
  readonly locks: readonly EditLock[];
  readonly space: { readonly usedBytes: number; readonly freeBytes: number } | undefined;
}

export const deadAttribute = 'offshore.dav';
export const multistatusHead = `${xmlDeclaration}<D:multistatus xmlns:D="DAV:">\n`;
export const multistatusEnd = '</D:multistatus>\n';

/** The range of years that an HTTP date can represent. Some clients drop an entry without a time. */
const [earliestMs, latestMs] = [Date.parse('0001-01-01T00:00:00Z'), Date.parse('9999-12-31T23:59:59Z')];

/** The live properties. Each returns XML, or undefined if the node lacks the property. */
const liveProperties = new Map<string, (found: DavEntry, context: PropfindContext) => string | undefined>([
  ['resourcetype', ({ node }) => (node.kind === 'directory' ? '<D:collection/>' : '')],
  ['getcontentlength', ({ node }) => (node.kind === 'directory' ? undefined : String(node.bytes))],
  ['getlastmodified', ({ node }) => formatHttpDate(Math.min(Math.max(node.mtimeMs, earliestMs), latestMs))],
  [
    'creationdate',
    ({ node }) => new Date(Math.max(0, Math.min(node.mtimeMs, node.ctimeMs))).toISOString().replace(/\.\d+/, ''),
  ],
  ['getetag', ({ node }) => representationOf(node).tag],
  ['getcontenttype', ({ path, node }) => (node.kind === 'directory' ? undefined : mediaTypeOf(path).type)],
  [
    'displayname',
    ({ path }, { call }) =>
      escapeXml(isExplorer(call.request.header('user-agent')) ? toWindowsName(baseName(path)) : baseName(path)),
  ],
  ['supportedlock', () => supportedLocks],
  ['lockdiscovery', ({ path }, { call, locks }) => lockDiscovery(call, locks, path)],
  ['quota-used-bytes', (_, { space }) => space && String(space.usedBytes)],
  ['quota-available-bytes', (_, { space }) => space && String(space.freeBytes)],
]);

const isQuota = ({ name }: Pick<DavElement, 'name'>): boolean => name.startsWith('quota-');
const davProperty = (name: string): DavElement => ({ space: davNamespace, name, children: [] });
const isSame = (left: DavElement, right: DavElement): boolean => left.space === right.space && left.name === right.name;
const nameOnly = ({ space, name }: DavElement): string => writeXml({ space, name, children: [] });
const isChecksums = ({ space, name }: DavElement): boolean => space === ownCloudNamespace && name === 'checksums';
const isMtimeProperty = ({ space, name }: DavElement): boolean =>
  name === 'Win32LastModifiedTime' || (space === davNamespace && name === 'lastmodified');
const deadPropertiesOf = (node: NodeInfo): readonly DavElement[] =>
  parseElements(attributeText(node, deadAttribute), limits.davXmlDepthMax);

export async function propfind(call: DavCall): Promise<HttpReply> {
  const {
    request,
    deps: { files },
  } = call;
  const depth = request.header('depth')?.toLowerCase().split(',')[0] ?? 'infinity';
  if (!['0', '1', 'infinity'].includes(depth)) throw new DavError(400, 'Depth must be 0, 1 or infinity');
  const document = await readXml(request, 'propfind');
  const [listed, namesOnly] = [davChild(document, 'prop'), davChild(document, 'propname')];
  if (document !== undefined && (listed ?? namesOnly ?? davChild(document, 'allprop')) === undefined)
    throw new DavError(400, 'PROPFIND requires a prop, allprop or propname element');
  const target = await call.mustFind();
  await call.checkIfHeader(target);
  if (depth === 'infinity' && (target.node.treeInodes ?? 0) > limits.davTreeNodesMax)
    throw new DavError(403, `Cannot list more than ${limits.davTreeNodesMax} entries recursively. Use Depth: 1`, {
      condition: 'propfind-finite-depth',
    });
  // Explorer accepts a listing of at most 1 MB, and shows four properties.
  const isShort = listed === undefined && depth !== '0' && isExplorer(request.header('user-agent'));
  const defaults = [...liveProperties.keys()]
    .slice(0, isShort ? 4 : undefined)
    .map(davProperty)
    .filter((each) => !isQuota(each));
  const requested =
    listed === undefined ? [...defaults, ...childElements(davChild(document, 'include'))] : childElements(listed);
  checkPropertyLimits(requested);
  // Keyed by XML name, so that a property that is requested twice is sent once.
  const byName = new Map(requested.map((each) => [nameOnly(each), each]));
  const distinct = [...byName.values()];
  const checksumsOf = distinct.some(isChecksums) ? checksumReader(call) : undefined;
  const context: PropfindContext = {
    call,
    locks: distinct.some(({ name }) => name === 'lockdiscovery') ? await call.relatedLocks(target.path) : [],
    space: distinct.some(isQuota) ? await spaceAt(files, target.path, request.signal) : undefined,
  };
  const describe = async (found: DavEntry): Promise<string> => {
    const dead = new Map(deadPropertiesOf(found.node).map((each) => [nameOnly(each), each]));
    const checksums = await checksumsOf?.(found.path, found.node);
    const asXml = (property: DavElement, stored: DavElement | undefined): string | undefined => {
      if (isChecksums(property) && checksums !== undefined)
        return `<oc:checksums xmlns:oc="${ownCloudNamespace}"><oc:checksum>${checksums}</oc:checksum></oc:checksums>`;
      if (stored !== undefined) return writeXml(stored);
      const value = property.space === davNamespace ? liveProperties.get(property.name)?.(found, context) : undefined;
      return value === undefined ? undefined : `<D:${property.name}>${value}</D:${property.name}>`;
    };
    const [present, missing]: [string[], string[]] = [[], []];
    const all = listed !== undefined || isShort || dead.size === 0 ? byName : new Map([...byName, ...dead]);
    for (const [emptyElement, property] of all) {
      const xml = asXml(property, dead.get(emptyElement));
      if (xml === undefined) missing.push(emptyElement);
      else present.push(namesOnly === undefined ? xml : emptyElement);
    }
    return responseElement(call.hrefOf(found.path, found.node.kind), [
      ['200 OK', present],
      ['404 Not Found', listed === undefined ? [] : missing],
    ]);
  };
  async function* texts(): AsyncGenerator<string, void, undefined> {
    yield multistatusHead + (await describe(target));
    if (depth !== '0' && target.node.kind === 'directory')
      for await (const found of listEntries(call, target.path, depth === '1' ? 0 : limits.directoryDepthMax))
        yield await describe(found);
    yield multistatusEnd;
  }
  return { status: 207, headers: xmlType, body: batchText(texts()) };
}

export async function proppatch(call: DavCall): Promise<HttpReply> {
  const update = await readXml(call.request, 'propertyupdate');
  if (update === undefined) throw new DavError(400, 'PROPPATCH requires a body');
  for (let tries = 1; ; tries += 1) {
    const { path, node } = await call.mustFind();
    const guards = await call.guards({ path, node });
    const plan = planProperties(call, update, path, node);
    const operations = [...guards, call.checkLocks(path, 'node'), ...plan.operations];
    const outcome = await call.run(operations, call.deps.recent.operationId('add', path));
    if (mustRetry(outcome, tries)) continue;
    // Only the owner may set a time. Explorer tries after each save, and treats a 403 for the whole request as a failed
    // save.
    const isTimeRefused =
      !outcome.ok &&
      outcome.code === 'permission-denied' &&
      operations[Number(outcome.details['refused'])]?.kind === 'set-attributes';
    if (!isTimeRefused) mustSucceed(outcome);
    const propstats = isTimeRefused
      ? failurePropstats(plan.properties, isMtimeProperty, '403 Forbidden')
      : plan.propstats;
    return {
      status: 207,
      headers: xmlType,
      body: multistatusHead + responseElement(call.hrefOf(path, node.kind), propstats) + multistatusEnd,
    };
  }
}

type Propstats = readonly (readonly [status: string, properties: readonly string[]])[];

/** A request's changes are atomic. `node` is undefined for a directory that the same transaction creates. */
export function planProperties(
  { request }: DavCall,
  update: DavElement,
  path: string,
  node: NodeInfo | undefined,
): {
  readonly operations: readonly GroupedOperation[];
  readonly properties: readonly DavElement[];
  readonly propstats: Propstats;
} {
  const changes = childElements(update)
    .filter(({ space, name }) => space === davNamespace && (name === 'set' || name === 'remove'))
    .flatMap((each) => {
      const prop = davChild(each, 'prop');
      return childElements(prop).map((element) => ({
        how: each.name,
        property: withLanguage(element, [prop, each, update]),
      }));
    });
  const properties = changes.map(({ property }) => property);
  checkPropertyLimits(properties);
  const isLive = ({ space, name }: DavElement): boolean =>
    space === davNamespace && liveProperties.has(name) && name !== 'displayname';
  const isPlainCollection = (property: DavElement): boolean =>
    node === undefined &&
    property.name === 'resourcetype' &&
    childElements(property).every(({ name }) => name === 'collection');
  const isProtected = (property: DavElement): boolean =>
    isChecksums(property) || (isLive(property) && !isPlainCollection(property));
  if (properties.some(isProtected))
    return { operations: [], properties, propstats: failurePropstats(properties, isProtected, '403 Forbidden') };
  const before = node === undefined ? [] : deadPropertiesOf(node);
  let [dead, mtimeMs]: [readonly DavElement[], number | undefined] = [before, undefined];
  for (const { how, property } of changes) {
    if (isMtimeProperty(property) && how === 'set') {
      mtimeMs = parseMtime(textContent(property), request.atMs);
      if (mtimeMs === undefined)
        return { operations: [], properties, propstats: failurePropstats(properties, isMtimeProperty, '409 Conflict') };
    } else if (!isLive(property))
      dead = [...dead.filter((each) => !isSame(each, property)), ...(how === 'set' ? [property] : [])];
  }
  const follow = 'final-symlink';
  const expect = node === undefined ? {} : ({ expect: { kind: 'version', version: node.version } } as const);
  const operations: GroupedOperation[] =
    JSON.stringify(dead) === JSON.stringify(before)
      ? []
      : [{ kind: 'set-extended', path, ...toAttribute(deadAttribute, JSON.stringify(dead)), follow, ...expect }];
  if (mtimeMs !== undefined)
    operations.push({ kind: 'set-attributes', path, change: { mtimeMs: mtimeMs as WallMillis }, follow });
  return { operations, properties, propstats: [['200 OK', properties.map(nameOnly)]] };
}

function failurePropstats(
  properties: readonly DavElement[],
  isRefused: (each: DavElement) => boolean,
  status: string,
): Propstats {
  return [
    [status, properties.filter(isRefused).map(nameOnly)],
    ['424 Failed Dependency', properties.filter((each) => !isRefused(each)).map(nameOnly)],
  ];
}

function checkPropertyLimits(properties: readonly DavElement[]): void {
  if (properties.length > limits.davPropertiesMax)
    throw new DavError(400, `A request cannot name more than ${limits.davPropertiesMax} properties`);
  if (properties.reduce((sum, each) => sum + nameOnly(each).length, 0) > limits.davPropertyNamesCharsMax)
    throw new DavError(
      400,
      `The names and namespaces of the properties must not exceed ${limits.davPropertyNamesCharsMax} characters`,
    );
}

/** The time in `X-OC-Mtime`, if the request has one. */
export function requestedMtime({ header, atMs }: HttpRequest): WallMillis | undefined {
  const text = header('x-oc-mtime');
  const mtimeMs = text === undefined ? undefined : parseMtime(text, atMs);
  if (text !== undefined && mtimeMs === undefined)
    throw new DavError(400, 'X-OC-Mtime must be a Unix timestamp in seconds');
  return mtimeMs;
}

/** Parses seconds since 1970, which may be negative, or an HTTP date. */
function parseMtime(text: string, nowMs: number): WallMillis | undefined {
  return (/^-?\d{1,12}(?:\.\d+)?$/.test(text) ? Math.round(1000 * Number(text)) : parseHttpDate(text, nowMs)) as
    | WallMillis
    | undefined;
}

export function responseElement(href: string, propstats: Propstats): string {
  const groups = propstats.filter(
    ([, properties], at) => properties.length > 0 || (at === 0 && propstats.every(([, each]) => each.length === 0)),
  );
  const stats = groups.map(
    ([status, properties]) =>
      `<D:propstat><D:prop>${properties.join('')}</D:prop><D:status>HTTP/1.1 ${status}</D:status></D:propstat>`,
  );
  return `<D:response><D:href>${escapeXml(href)}</D:href>${stats.join('')}</D:response>\n`;
}

/**
 * Lists only entries that a request for their URL would find. A symbolic link appears as its target, and is not
 * descended into.
 */
export async function* listEntries(
  call: DavCall,
  directory: string,
  levels: number,
): AsyncGenerator<DavEntry, void, undefined> {
  const {
    deps: { files },
    request: { signal, header },
  } = call;
  const maybeStat = (path: string): Promise<NodeInfo | undefined> =>
    files.stat(path, 'final-symlink', signal).catch(ignoreClientError);
  for await (const entry of files.list(directory, signal)) {
    const path = joinPath(directory, entry.name);
    const displayName = isExplorer(header('user-agent')) ? toWindowsName(entry.name) : entry.name;
    // Another file really has the name that Explorer would get for this one.
    if (displayName !== entry.name && (await maybeStat(joinPath(directory, displayName))) !== undefined) continue;
    const node = entry.node.kind === 'symlink' ? await maybeStat(path) : entry.node;
    if (node !== undefined) yield { path, node };
    try {
      if (levels > 0 && (entry.node.children ?? 0) > 0) yield* listEntries(call, path, levels - 1);
    } catch (error) {
      // A subdirectory that the user cannot access, or that was just removed, must not truncate the response.
      ignoreClientError(error);
    }
  }
}

function ignoreClientError(error: unknown): undefined {
  if (!isOffshoreError(error) || error.row.status === 401 || error.row.status >= 429) throw error;
  return undefined;
}
