// The routes with which a whole machine joins or leaves a cluster: a tracker, a gateway and an S3 role that have the
// machine's name, and a seeder for each disk.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { machineNamePattern, machineNameRule, nodeRoles } from '../model/access.ts';
import { inviteRequest } from './access-api.ts';
import type { TypeOf } from './schema/typed.ts';
import { hex, validNodeName, whole } from './schema/values.ts';

const machineName = v.pipe(v.string(), v.regex(machineNamePattern, machineNameRule));

export const inviteMachineRequest = v.object({
  name: machineName,
  lastsMs: inviteRequest.entries.lastsMs,
  /** The machine that joins replaces the one of this name, even if that is running. */
  replaces: v.exactOptional(v.boolean()),
});
export type InviteMachineRequest = TypeOf<typeof inviteMachineRequest>;

/** `nodes`: those that need a key. `disks`: the incarnations of the machine's seeders that have data. */
export const joinMachineRequest = v.object({
  name: machineName,
  token: hex(64),
  nodes: v.pipe(
    v.array(v.object({ role: v.picklist(nodeRoles), name: validNodeName })),
    v.maxLength(limits.disksPerMachineMax + 3),
  ),
  disks: v.exactOptional(v.pipe(v.array(hex(32)), v.maxLength(limits.disksPerMachineMax))),
});
export type JoinMachineRequest = TypeOf<typeof joinMachineRequest>;

/** The tracker gets no invitation if the cluster has enough of them. `removedDisks` cannot be used again. */
export const joinMachineAnswer = v.object({
  invitations: v.array(v.string()),
  removedDisks: v.exactOptional(v.array(v.string())),
});

export const renameMachineRequest = v.object({ from: machineName, to: machineName });
export type RenameMachineRequest = TypeOf<typeof renameMachineRequest>;

export const removeMachineRequest = v.object({
  name: machineName,
  mode: v.picklist(['plan', 'run']),
  /** The disks that may be removed without moving their data, as the plan listed them. */
  lostDisks: v.pipe(v.array(validNodeName), v.maxLength(limits.disksPerMachineMax)),
  /** Proceeds even if data is lost, or does not fit. */
  force: v.boolean(),
  /** Its disks have been erased, so the secret need not be rotated. */
  erased: v.boolean(),
});
export type RemoveMachineRequest = TypeOf<typeof removeMachineRequest>;

export const removeMachineAnswer = v.object({
  /** `moving`: repeat the request. */
  state: v.picklist(['planned', 'moving', 'done']),
  /** Its disks that do not respond. */
  lostDisks: v.array(v.string()),
  remainingDisks: whole,
  rotatesSecret: v.boolean(),
  /** The partitions that still need its disks. */
  partitions: whole,
});
export type RemoveMachineAnswer = TypeOf<typeof removeMachineAnswer>;

/** Absent if the cluster has no gateway. */
export const gatewayUrlAnswer = v.object({ url: v.exactOptional(v.string()) });

/** `wallMs`: the caller's clock. */
export const confirmClockRequest = v.object({ wallMs: whole });

/** Trackers of this cluster with an id below `firstId` are superseded. `name` is a tracker that is not. */
export const lineageAnswer = v.object({ cluster: hex(64), firstId: whole, name: validNodeName });
export type Lineage = TypeOf<typeof lineageAnswer>;
