// PROPFIND and PROPPATCH. Dead properties are one extended attribute of the node, so they move and are copied with it.

import type { WallMillis } from '../base/ids.ts';
import { isOffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { spaceAt } from '../client/admin/usable-space.ts';
import { mediaTypeOf } from '../http/core/media-type.ts';
import { formatHttpDate, parseHttpDate } from '../http/http-date.ts';
import { inPieces } from '../gateway/shared-reads.ts';
import type { HttpReply } from '../http/reply.ts';
import type { EditLock } from '../model/edit-lock.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { GroupedOperation } from '../model/operation.ts';
import { attributeText, toAttribute } from '../model/s3.ts';
import { forExplorer, isExplorer } from './core/names.ts';
import {
  type DavElement,
  davChild,
  davSpace,
  elementsIn,
  escapeXml,
  parseElements,
  textIn,
  writeXml,
  xmlHead,
} from './core/xml.ts';
import { type DavCall, mustSucceed, representationOf } from './dav-call.ts';
import { DavError, xmlType } from './dav-error.ts';
import { lockDiscovery, supportedLocks } from './locks.ts';
import { readXml } from './read-xml.ts';

interface Found {
  readonly path: string;
  readonly node: NodeInfo;
}

interface Asked {
  readonly call: DavCall;
  readonly locks: readonly EditLock[];
  readonly space: { readonly usedBytes: number; readonly freeBytes: number } | undefined;
}

export const deadAttribute = 'offshore.dav';
export const multistatusHead = `${xmlHead}<D:multistatus xmlns:D="DAV:">\n`;
export const multistatusEnd = '</D:multistatus>\n';

/** As XML; undefined where the node has none. */
const live = new Map<string, (found: Found, asked: Asked) => string | undefined>([
  ['resourcetype', ({ node }) => (node.kind === 'directory' ? '<D:collection/>' : '')],
  ['getcontentlength', ({ node }) => (node.kind === 'directory' ? undefined : String(node.bytes))],
  ['getlastmodified', ({ node }) => formatHttpDate(node.mtimeMs)],
  [
    'creationdate',
    ({ node }) => new Date(Math.max(0, Math.min(node.mtimeMs, node.ctimeMs))).toISOString().replace(/\.\d+/, ''),
  ],
  ['getetag', ({ node }) => representationOf(node).tag],
  ['getcontenttype', ({ path, node }) => (node.kind === 'directory' ? undefined : mediaTypeOf(path).type)],
  [
    'displayname',
    ({ path }, { call }) =>
      escapeXml(isExplorer(call.request.header('user-agent')) ? forExplorer(baseName(path)) : baseName(path)),
  ],
  ['supportedlock', () => supportedLocks],
  ['lockdiscovery', ({ path }, { call, locks }) => lockDiscovery(call, locks, path)],
  ['quota-used-bytes', (_, { space }) => space && String(space.usedBytes)],
  ['quota-available-bytes', (_, { space }) => space && String(space.freeBytes)],
]);

const isQuota = ({ name }: Pick<DavElement, 'name'>): boolean => name.startsWith('quota-');
const named = (name: string): DavElement => ({ space: davSpace, name, children: [] });
const isSame = (left: DavElement, right: DavElement): boolean => left.space === right.space && left.name === right.name;
const deadOf = (node: NodeInfo): readonly DavElement[] =>
  parseElements(attributeText(node, deadAttribute), limits.davXmlDepthMax);

export async function propfind(call: DavCall): Promise<HttpReply> {
  const {
    request,
    deps: { files },
  } = call;
  const depth = request.header('depth')?.toLowerCase().split(',')[0] ?? 'infinity';
  if (!['0', '1', 'infinity'].includes(depth)) throw new DavError(400, 'Depth is 0, 1 or infinity');
  const wish = await readXml(request, 'propfind');
  const [listed, namesOnly] = [davChild(wish, 'prop'), davChild(wish, 'propname')];
  if (wish !== undefined && (listed ?? namesOnly ?? davChild(wish, 'allprop')) === undefined)
    throw new DavError(400, 'A propfind has prop, allprop or propname');
  const top = await call.mustFind();
  if (depth === 'infinity' && (top.node.treeInodes ?? 0) > limits.davTreeNodesMax)
    throw new DavError(403, `This folder has more than ${limits.davTreeNodesMax} entries`, {
      condition: 'propfind-finite-depth',
    });
  // Explorer takes a list of 1 MB at most, and shows four properties.
  const isShort = listed === undefined && depth !== '0' && isExplorer(request.header('user-agent'));
  const usual = [...live.keys()]
    .slice(0, isShort ? 4 : undefined)
    .map(named)
    .filter((each) => !isQuota(each));
  const wanted = listed === undefined ? [...usual, ...elementsIn(davChild(wish, 'include'))] : elementsIn(listed);
  if (wanted.length > limits.davPropertiesMax)
    throw new DavError(400, `A request names at most ${limits.davPropertiesMax} properties`);
  const asked: Asked = {
    call,
    locks: wanted.some(({ name }) => name === 'lockdiscovery') ? await call.locksAround(top.path) : [],
    space: wanted.some(isQuota) ? await spaceAt(files, top.path, request.signal) : undefined,
  };
  const describe = (found: Found): string => {
    const dead = deadOf(found.node);
    const [there, missing]: [string[], string[]] = [[], []];
    for (const property of listed !== undefined || isShort
      ? wanted
      : [...wanted.filter((each) => !dead.some((other) => isSame(each, other))), ...dead]) {
      const [stored, empty] = [
        dead.find((each) => isSame(each, property)),
        writeXml({ space: property.space, name: property.name, children: [] }),
      ];
      const value = property.space === davSpace ? live.get(property.name)?.(found, asked) : undefined;
      if (stored === undefined && value === undefined) missing.push(empty);
      else
        there.push(
          namesOnly !== undefined
            ? empty
            : stored === undefined
              ? `<D:${property.name}>${value}</D:${property.name}>`
              : writeXml(stored),
        );
    }
    return response(call.hrefOf(found.path, found.node.kind), [
      ['200 OK', there],
      ['404 Not Found', listed === undefined ? [] : missing],
    ]);
  };
  async function* texts(): AsyncGenerator<string, void, undefined> {
    yield multistatusHead + describe(top);
    if (depth !== '0' && top.node.kind === 'directory')
      for await (const found of below(call, top.path, depth === '1' ? 0 : limits.directoryDepthMax))
        yield describe(found);
    yield multistatusEnd;
  }
  return { status: 207, headers: xmlType, body: inPieces(texts()) };
}

export async function proppatch(call: DavCall): Promise<HttpReply> {
  const update = await readXml(call.request, 'propertyupdate');
  if (update === undefined) throw new DavError(400, 'A PROPPATCH has a body');
  for (let tries = 1; ; tries += 1) {
    const { path, node } = await call.mustFind();
    await call.mustHold({ path, node });
    const { operations, told } = planProperties(call, update, path, node);
    const outcome = await call.run([call.heed(path, 'node'), ...operations], call.deps.operationId('add', path));
    if (!outcome.ok && outcome.code === 'precondition-failed' && tries < limits.retriesDefault) continue;
    mustSucceed(outcome);
    return {
      status: 207,
      headers: xmlType,
      body: multistatusHead + response(call.hrefOf(path, node.kind), told) + multistatusEnd,
    };
  }
}

type Told = readonly (readonly [status: string, properties: readonly string[]])[];

/** All changes of a request happen, or none. `node` is absent for a folder that the same step makes. */
export function planProperties(
  { request }: DavCall,
  update: DavElement,
  path: string,
  node: NodeInfo | undefined,
): { readonly operations: readonly GroupedOperation[]; readonly told: Told } {
  const changes = elementsIn(update).flatMap((each) =>
    each.space === davSpace ? elementsIn(davChild(each, 'prop')).map((property) => ({ how: each.name, property })) : [],
  );
  if (changes.length > limits.davPropertiesMax)
    throw new DavError(400, `A request names at most ${limits.davPropertiesMax} properties`);
  const before = node === undefined ? [] : deadOf(node);
  let [dead, mtimeMs]: [readonly DavElement[], number | undefined] = [before, undefined];
  const [taken, refused]: [string[], string[]] = [[], []];
  for (const { how, property } of changes) {
    const { space, name } = property;
    const isLive = space === davSpace && live.has(name) && name !== 'displayname';
    (isLive && !(node === undefined && name === 'resourcetype') ? refused : taken).push(
      writeXml({ space, name, children: [] }),
    );
    if (name === 'Win32LastModifiedTime' || (space === davSpace && name === 'lastmodified'))
      mtimeMs = timeIn(textIn(property), request.atMs);
    else if (!isLive) dead = [...dead.filter((each) => !isSame(each, property)), ...(how === 'set' ? [property] : [])];
  }
  if (refused.length > 0)
    return {
      operations: [],
      told: [
        ['403 Forbidden', refused],
        ['424 Failed Dependency', taken],
      ],
    };
  const follow = 'final-symlink';
  const expect = node === undefined ? {} : ({ expect: { kind: 'version', version: node.version } } as const);
  const operations: GroupedOperation[] =
    JSON.stringify(dead) === JSON.stringify(before)
      ? []
      : [{ kind: 'set-extended', path, ...toAttribute(deadAttribute, JSON.stringify(dead)), follow, ...expect }];
  if (mtimeMs !== undefined)
    operations.push({ kind: 'set-attributes', path, change: { mtimeMs: mtimeMs as WallMillis }, follow });
  return { operations, told: [['200 OK', taken]] };
}

/** Seconds since 1970, or a date of HTTP. */
export function timeIn(text: string | undefined, nowMs: number): WallMillis | undefined {
  return (
    /^\d{1,11}(?:\.\d+)?$/.test(text ?? '') ? Math.round(1000 * Number(text)) : parseHttpDate(text ?? '', nowMs)
  ) as WallMillis | undefined;
}

export function response(href: string, told: Told): string {
  const groups = told.filter(
    ([, properties], at) => properties.length > 0 || (at === 0 && told.every(([, each]) => each.length === 0)),
  );
  const stats = groups.map(
    ([status, properties]) =>
      `<D:propstat><D:prop>${properties.join('')}</D:prop><D:status>HTTP/1.1 ${status}</D:status></D:propstat>`,
  );
  return `<D:response><D:href>${escapeXml(href)}</D:href>${stats.join('')}</D:response>\n`;
}

/** A symbolic link appears as what it leads to, and is not walked into. */
async function* below(call: DavCall, directory: string, levels: number): AsyncGenerator<Found, void, undefined> {
  const {
    deps: { files },
    request: { signal },
  } = call;
  for await (const entry of files.list(directory, signal)) {
    const path = joinPath(directory, entry.name);
    const node =
      entry.node.kind !== 'symlink'
        ? entry.node
        : await files
            .stat(path, 'final-symlink', signal)
            .catch((error: unknown) =>
              isOffshoreError(error) && error.row.status < 499 ? undefined : Promise.reject(error),
            );
    if (node !== undefined) yield { path, node };
    if (levels > 0 && (entry.node.children ?? 0) > 0) yield* below(call, path, levels - 1);
  }
}
