// Which nodes a local cluster has: names, ports, folders and the arguments each is started with. Pure; starts nothing.

import { OffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { publicUrlOf, toBaseUrl } from '../../config/core/address.ts';
import { isFrontendRole } from '../../model/access.ts';

export interface ClusterShape {
  /** Absent: 127.0.0.1. */
  readonly address?: string;
  readonly domain?: string;
  readonly certificate?: { readonly chain: string; readonly key: string };
  readonly basePort: number;
  readonly trackers: number;
  readonly seeders: number;
  /** Absent where there is none yet: the next start begins one. */
  readonly gateways?: number;
  /** The same for the S3 role, of which there is one at most. */
  readonly s3?: number;
  /** Of each seeder; the whole disk when absent. */
  readonly capacityBytes?: number;
}

export interface PlannedNode {
  readonly name: NodeName;
  readonly role: 'tracker' | 'seeder' | 'gateway' | 's3';
  readonly port: number;
  readonly url: string;
  readonly data: string;
  readonly log: string;
  readonly capacityBytes?: number;
  /** `later`: a tracker that was not there when the cluster was founded. `gone`: one that the cluster removed; it is not started again. */
  readonly fate?: 'later' | 'gone';
}

export const defaultShape: ClusterShape = { basePort: 7000, trackers: 3, seeders: 3, gateways: 1, s3: 1 };

/** How far above the first port each role listens. */
const portOffsets = { tracker: 0, seeder: 100, gateway: 200, s3: 99 } as const;
const loopback = '127.0.0.1';

/**
 * The shape to run: what is there, with what was asked for now. Founding trackers and ports are part of what the nodes stored, so
 * they never change; seeders may be added; gateways store nothing and may come and go. Throws `bad-option`.
 */
export function settleShape(existing: ClusterShape | undefined, asked: Partial<ClusterShape>): ClusterShape {
  const shape = { ...defaultShape, ...existing, ...asked };
  const { gateways = 0 } = asked;
  if (shape.basePort + portOffsets.gateway + gateways > 65_535) throw refuse('--base-port', 'is too high: the ports of all nodes must be below 65536');
  if (existing === undefined) return shape;
  if (shape.basePort !== existing.basePort) throw refuse('--base-port', `is ${existing.basePort} for this cluster and cannot be changed; use another --dir`);
  if ((shape.address ?? loopback) !== (existing.address ?? loopback)) throw refuse('--address', `is ${existing.address ?? loopback} for this cluster and cannot be changed; use another --dir, or "offshore serve", whose address can change`);
  if (shape.trackers !== existing.trackers) throw refuse('--trackers', `is ${existing.trackers} for this cluster and cannot be changed; use another --dir`);
  if (shape.seeders < existing.seeders) throw refuse('--seeders', `is ${existing.seeders} for this cluster and cannot be reduced`);
  return shape;
}

function refuse(option: string, problem: string): OffshoreError {
  return new OffshoreError('bad-option', { option }, { message: `${option} ${problem}` });
}

/**
 * `by-default`: nobody asked for a gateway. The first one then listens right below those that were asked for, so that clusters whose base ports are 200
 * apart never meet.
 */
export function planNodes(shape: ClusterShape, dir: string, gateways: 'asked-for' | 'by-default' = 'asked-for'): PlannedNode[] {
  const offset = portOffsets.gateway - (gateways === 'by-default' ? 1 : 0);
  return [
    ...Array.from({ length: shape.trackers }, (_, i) => planNode('tracker', i + 1, shape, dir)),
    ...Array.from({ length: shape.seeders }, (_, i) => planNode('seeder', i + 1, shape, dir)),
    ...Array.from({ length: shape.gateways ?? 0 }, (_, i) => planNode('gateway', i + 1, shape, dir, offset)),
    ...Array.from({ length: shape.s3 ?? 0 }, (_, i) => planNode('s3', i + 1, shape, dir)),
  ];
}

/** A node that begins empty in a cluster that is there. Throws `bad-option` for a name that has no place in the plan. */
export function planLaterNode(name: string, shape: ClusterShape, dir: string): PlannedNode {
  const [, role, digits] = /^(tracker|seeder)-([1-9]\d?)$/.exec(name) ?? [];
  if (role === 'seeder') return planNode('seeder', Number(digits), shape, dir);
  if (role !== 'tracker') throw refuse('--join', `requires a name of the form tracker-N or seeder-N, with N from 1 to ${portOffsets.seeder - 1}, not "${name}"`);
  return { ...planNode('tracker', Number(digits), shape, dir), fate: 'later' };
}

function planNode(role: PlannedNode['role'], number: number, { basePort, capacityBytes, address = loopback }: ClusterShape, dir: string, offset: number = portOffsets[role]): PlannedNode {
  const name = `${role}-${number}` as NodeName;
  const port = basePort + offset + number;
  // The log is not in the data folder: a node knows by an empty folder that it is new.
  const capacity = role !== 'seeder' || capacityBytes === undefined ? {} : { capacityBytes };
  return { name, role, port, url: toBaseUrl({ host: address, port }), data: `${dir}/${name}`, log: `${dir}/logs/${name}.log`, ...capacity };
}

/** `again`: with the data that is there, if any. `join`: empty, to be let in. `restore`: trackers begin with a backup. */
export type StartMode = { readonly kind: 'again' | 'join' } | { readonly kind: 'restore'; readonly file: string; readonly keys?: 'all' | 'root' };

/** Arguments after the program's name. Every seeder says it is a machine of its own, so that copies are spread as in a real cluster. */
export function argumentsOf(node: PlannedNode, all: readonly PlannedNode[], how: StartMode = { kind: 'again' }, keys: 'with-keys' | 'keyless' = 'keyless'): string[] {
  const trackers = all.filter((each) => each.role === 'tracker');
  const address = [`--role=${node.role}`, `--id=${node.name}`, `--listen=${node.url.slice('http://'.length)}`];
  if (isFrontendRole(node.role)) return [...address, `--trackers=${urlsOf(trackers).join(',')}`, ...(keys === 'keyless' ? [] : [`--data=${node.data}`])];
  const common = [...address, `--data=${node.data}`];
  if (node.role === 'seeder') return [...common, `--trackers=${urlsOf(trackers).join(',')}`, `--host=${node.name}`, ...(node.capacityBytes === undefined ? [] : [`--capacity=${node.capacityBytes}`])];
  const joins = how.kind === 'join' || node.fate === 'later';
  // Founders list each other for ever: what they list must be the same on all of them.
  const listed = joins ? trackers.filter((each) => each.fate !== 'gone' && each.name !== node.name) : trackers.filter((each) => each.fate !== 'later');
  return [...common, `--peers=${listed.map((each) => `${each.name}=${each.url}`).join(',')}`, ...(joins ? ['--join'] : []), ...(how.kind === 'restore' ? [`--restore=${how.file}`, ...(how.keys === 'root' ? ['--keys=root'] : [])] : []),
    ...(keys === 'keyless' ? [] : ['--chunks=local'])];
}

/** The base URL of a gateway for people. An open cluster has no certificate of its own. */
export function gatewayUrlOf({ port }: PlannedNode, shape: ClusterShape, keys: 'with-keys' | 'keyless'): string {
  const address = { host: shape.domain ?? shape.address ?? loopback, port };
  return keys === 'keyless' && shape.certificate === undefined ? toBaseUrl(address) : publicUrlOf(address, shape);
}

export function httpsArgumentsOf(node: PlannedNode, shape: ClusterShape, keys: 'with-keys' | 'keyless'): string[] {
  const { certificate, domain } = shape;
  return [
    ...(isFrontendRole(node.role) && certificate !== undefined ? [`--certificate=${certificate.chain}`, `--certificate-key=${certificate.key}`] : []),
    ...(node.role === 's3' && domain !== undefined ? [`--domain=${domain}`] : []),
    ...(node.role === 'gateway' && gatewayUrlOf(node, shape, keys) !== node.url ? [`--public-url=${gatewayUrlOf(node, shape, keys)}`] : []),
  ];
}

/** Of the trackers that take part. */
export function urlsOf(nodes: readonly PlannedNode[]): string[] {
  return nodes.filter((each) => each.role === 'tracker' && each.fate !== 'gone').map((each) => each.url);
}
