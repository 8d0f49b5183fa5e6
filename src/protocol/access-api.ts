// The routes for users, keys, invitations, nodes, tickets and the secret. A client generates the secret of a new key
// itself and sends only its hash, so a request whose response was lost can be retried.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import {
  type Authority,
  nodeRoles,
  rights,
  type Trust,
  type TrustedNode,
  userNamePattern,
  userNameRule,
} from '../model/access.ts';
import { accessKeyPattern, inviteeRoles, keyIdPattern } from '../model/access-strings.ts';
import { type FolderReport, folderStates } from '../model/synced-folder.ts';
import { encryptionSchema } from './encryption-api.ts';
import { queryNumber } from './schema/query.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import {
  baseUrl,
  clusterAge,
  flag,
  hex,
  logIndex,
  path,
  printable,
  text,
  validNodeName,
  wallMs,
  whole,
} from './schema/values.ts';

/** Empty to remove it. */
export const displayName = v.union([v.literal(''), printable(64)], 'must have at most 64 printable characters');
export const userName = v.pipe(v.string(), v.regex(userNamePattern, userNameRule));
/** The leader stores it in lower case. */
const mixedCaseName = v.pipe(v.string(), v.regex(/^[A-Za-z_][\w-]{0,31}$/, userNameRule));
const groupNames = v.pipe(v.array(mixedCaseName), v.maxLength(limits.groupsPerUserMax));
const keyId = v.pipe(v.string(), v.regex(keyIdPattern, 'must be 20 upper-case letters and digits'));
const keyLabel = v.pipe(text, v.regex(/^[^\p{C}]{1,64}$/u, 'must be 1 to 64 printable characters'));
const hashedKey = v.object({ id: keyId, hash: hex(64) });
const durationUpTo = (msMax: number) => v.pipe(whole, v.minValue(1), v.maxValue(msMax));
const accessState = v.picklist(['open', 'closed']);
const chunkTransport = v.picklist(['tls', 'local']);
const nodeRole = v.picklist(nodeRoles);
const inviteeRole = v.picklist(inviteeRoles);
const grantedRights = v.pipe(v.array(v.picklist(rights)), v.minLength(1), v.maxLength(rights.length));
const linkId = hex(16);

export const authority = objectOf<Authority>({ number: whole, key: hex(66) });

export const trustedNode = objectOf<TrustedNode>({
  key: hex(64),
  role: nodeRole,
  name: v.string(),
  incarnation: v.string(),
  url: v.string(),
  state: v.picklist(['joined', 'seated', 'erased', 'removed']),
});

export const trust = objectOf<Trust>({
  changed: logIndex,
  access: accessState,
  chunks: chunkTransport,
  authority,
  nodes: v.array(trustedNode),
  encryption: v.exactOptional(encryptionSchema),
});

/** Both are absent while the trackers have no secret. `certificate`: PEM, for programs such as Prometheus; the host name in the nodes' certificates is `offshore`. */
export const authorityAnswer = v.object({
  authority: v.exactOptional(authority),
  certificate: v.exactOptional(v.string()),
  /** The CA that devices install to trust gateways and S3 roles, in PEM, with its SHA-256. */
  devices: v.exactOptional(v.object({ certificate: v.string(), fingerprint: v.string() })),
});
export type AuthorityAnswer = TypeOf<typeof authorityAnswer>;

const scopeInfo = v.object({ path: v.exactOptional(v.string()), rights: v.array(v.picklist(rights)) });

/** `user` is absent for a client without a key in an open cluster. */
export const meAnswer = v.object({
  user: v.exactOptional(
    v.object({
      name: v.string(),
      uid: whole,
      gid: whole,
      groups: v.array(whole),
      key: v.string(),
      scopes: v.array(scopeInfo),
      /** This key is derived from the cluster secret, so rotating the secret revokes it. */
      isFirstKey: flag,
      /** The user is an administrator, and this key may administer. */
      isAdmin: v.exactOptional(flag),
      clusterAccess: v.exactOptional(accessState),
    }),
  ),
});
export type MeAnswer = TypeOf<typeof meAnswer>;

export const usersAnswer = v.object({
  users: v.array(
    v.object({
      name: v.string(),
      uid: whole,
      groups: v.array(v.string()),
      state: v.picklist(['on', 'off']),
      keys: whole,
      displayName: v.exactOptional(v.string()),
      role: v.exactOptional(v.literal('admin')),
      /** The remaining fields are only for the user and for operators. `usedBytes` is absent until it is counted. */
      usedBytes: v.exactOptional(whole),
      quotaBytes: v.exactOptional(whole),
      mayPurge: v.exactOptional(flag),
      hasPassword: v.exactOptional(flag),
      /** Present if the user has a second factor. */
      recoveryCodesLeft: v.exactOptional(whole),
      /** The OpenID provider that the user is connected to. */
      issuer: v.exactOptional(v.string()),
    }),
  ),
  groups: v.array(v.object({ name: v.string(), gid: whole })),
});
export type UsersAnswer = TypeOf<typeof usersAnswer>;

/** `add` also creates `/home/NAME` if it does not exist. */
export const userChangeRequest = v.variant('kind', [
  v.object({
    kind: v.literal('add'),
    name: mixedCaseName,
    uid: v.exactOptional(v.pipe(whole, v.minValue(1), v.maxValue(0xffff_fffe))),
    groups: groupNames,
    /** The user is the removed user of this name, and gets what that user left. */
    returning: v.exactOptional(v.boolean()),
  }),
  v.object({ kind: v.literal('state'), name: mixedCaseName, state: v.picklist(['on', 'off']) }),
  v.object({ kind: v.literal('groups'), name: mixedCaseName, groups: groupNames }),
  /** Absent fields are unchanged, and a quota of 0 removes the quota. This and the following kinds require format level 5. */
  v.object({
    kind: v.literal('profile'),
    name: mixedCaseName,
    displayName: v.exactOptional(displayName),
    quotaBytes: v.exactOptional(whole),
    purge: v.exactOptional(v.picklist(['allowed', 'denied'])),
  }),
  /** Requires format level 6. */
  v.object({ kind: v.literal('role'), name: mixedCaseName, role: v.picklist(['admin', 'user']) }),
  /** Removes the user's password, second factor and OpenID connection. */
  v.object({ kind: v.literal('reset'), name: mixedCaseName }),
  /** `heir`: the user who got the files. `movedTo`: the home's new path. Both are ignored below format level 6. */
  v.object({
    kind: v.literal('remove'),
    name: mixedCaseName,
    heir: v.exactOptional(userName),
    movedTo: v.exactOptional(path),
  }),
]);
export type UserChangeRequest = TypeOf<typeof userChangeRequest>;

/** `note`: the existing files that a new user got. `warning`: a new user has no home, or a removal broke links. */
export const userChangeAnswer = v.object({ note: v.exactOptional(v.string()), warning: v.exactOptional(v.string()) });
export type UserChangeAnswer = TypeOf<typeof userChangeAnswer>;

/** Without `user`, lists the caller's own keys. */
export const keysQuery = v.object({ user: v.optional(userName) });

const keyInfo = v.object({
  id: v.string(),
  user: v.string(),
  name: v.string(),
  use: v.picklist(['files', 'metrics', 'browser']),
  s3: v.exactOptional(flag),
  scopes: v.array(scopeInfo),
  madeMs: wallMs,
  endsMs: v.exactOptional(wallMs),
  usedMs: v.exactOptional(wallMs),
  /** The folders that its device syncs. Only for its own user. */
  synced: v.exactOptional(
    objectOf<FolderReport>({
      wallMs: whole,
      folders: v.array(
        v.object({
          local: v.string(),
          remote: v.string(),
          state: v.picklist(folderStates),
          upToDateMs: v.exactOptional(whole),
        }),
      ),
    }),
  ),
});
export type KeyInfo = TypeOf<typeof keyInfo>;

export const keysAnswer = v.object({ keys: v.array(keyInfo) });
export type KeysAnswer = TypeOf<typeof keysAnswer>;

/** An S3 key that programs already have. */
export const importedKey = v.object({
  accessKey: v.pipe(
    v.string(),
    v.regex(accessKeyPattern, 'must be 3 to 128 ASCII characters, without spaces, "/", ",", ":" or "="'),
  ),
  secretKey: v.pipe(printable(256), v.minLength(8, 'must have at least 8 characters')),
});
export type ImportedKey = TypeOf<typeof importedKey>;

export const addKeyRequest = v.object({
  key: hashedKey,
  user: v.exactOptional(userName),
  name: keyLabel,
  use: v.picklist(['files', 'metrics']),
  scopes: v.pipe(v.array(v.object({ path, rights: grantedRights })), v.maxLength(limits.scopesPerKeyMax)),
  lastsMs: v.exactOptional(durationUpTo(limits.keyMsMax)),
  /** Sent only for an S3 key, because S3 signatures cannot be verified with a hash of the secret. */
  s3Secret: v.exactOptional(v.pipe(v.string(), v.regex(/^[\w-]{40}$/, 'must be 40 base64url characters'))),
  /** For root: the secret of an imported key. It may be a weak password, so it is valid only for S3, and `key.hash` is unrelated. */
  importedSecret: v.exactOptional(importedKey.entries.secretKey),
});
export type AddKeyRequest = TypeOf<typeof addKeyRequest>;

/** What a client needs besides its key. */
export const addKeyAnswer = v.object({
  user: v.string(),
  authority,
  trackers: v.array(v.string()),
  endsMs: v.exactOptional(wallMs),
});
export type AddKeyAnswer = TypeOf<typeof addKeyAnswer>;

export const removeKeyRequest = v.object({ id: keyId });

/** `made`: keys that the removed key created, directly or by an invitation. They still work. */
export const removeKeyAnswer = v.object({
  made: v.exactOptional(v.array(v.object({ id: v.string(), user: v.string(), name: v.string() }))),
});
export type RemoveKeyAnswer = TypeOf<typeof removeKeyAnswer>;

export const noteUseRequest = v.variant('kind', [
  v.object({ kind: v.literal('key'), id: keyId }),
  v.object({ kind: v.literal('link'), id: linkId }),
  v.object({ kind: v.literal('backup'), id: keyId }),
]);

export const inviteRequest = v.object({
  role: inviteeRole,
  name: validNodeName,
  lastsMs: durationUpTo(limits.invitationMsMax),
});
export type InviteRequest = {
  readonly role: TypeOf<typeof inviteeRole>;
  readonly name: string;
  readonly lastsMs: number;
};

export const inviteAnswer = v.object({ invitation: v.string(), endsMs: wallMs });
export type InviteAnswer = TypeOf<typeof inviteAnswer>;

export const invitationsAnswer = v.object({
  invitations: v.array(v.object({ role: inviteeRole, name: v.string(), endsMs: wallMs })),
});
export type InvitationsAnswer = TypeOf<typeof invitationsAnswer>;

export const withdrawRequest = v.object({ name: validNodeName });

/** The response is the same as for a new key. */
export const loginRequest = v.object({
  user: userName,
  token: hex(64),
  key: hashedKey,
  name: keyLabel,
  browser: v.exactOptional(v.picklist(['day', 'in-use'])),
});
export type LoginRequest = TypeOf<typeof loginRequest>;

/** The node's key is taken from its TLS connection. A tracker that holds the secret needs no token. */
export const joinRequest = v.object({
  role: nodeRole,
  name: validNodeName,
  incarnation: v.pipe(v.string(), v.regex(/^(?:[0-9a-f]{32})?$/)),
  url: baseUrl,
  token: v.exactOptional(hex(64)),
});
export type JoinRequest = TypeOf<typeof joinRequest>;

export const joinAnswer = v.object({ trust });
export type JoinAnswer = TypeOf<typeof joinAnswer>;

export const nodesAnswer = v.object({ nodes: v.array(trustedNode) });
export type NodesAnswer = TypeOf<typeof nodesAnswer>;

export const removeNodeRequest = v.object({ name: validNodeName, role: v.exactOptional(nodeRole) });

/**
 * `known`: the version of the caller's node list. `certified`: the number of the secret under which its certificate was
 * issued.
 */
export const passRequest = v.object({ known: logIndex, certified: v.exactOptional(whole) });
export type PassRequest = TypeOf<typeof passRequest>;

export const passAnswer = v.object({
  /** Absent if the caller's list is current. */
  trust: v.exactOptional(trust),
  ticket: v.string(),
  /** One proof for each node that the caller may present the ticket to, identified by the node's key. */
  proofs: v.array(v.object({ node: v.string(), proof: v.string() })),
  /** The `gateway` setting, if clients can tunnel through it. */
  gateway: v.exactOptional(v.string()),
  /**
   * For seeders and gateways: the data to verify tickets and metrics keys, and a new certificate if the secret was
   * rotated.
   */
  own: v.exactOptional(
    v.object({
      age: clusterAge,
      ticketKeys: v.array(v.object({ day: whole, key: hex(64) })),
      metricsKeys: v.array(v.object({ id: v.string(), hash: hex(64) })),
      certificate: v.exactOptional(v.object({ number: whole, pem: v.string() })),
    }),
  ),
});
export type PassAnswer = TypeOf<typeof passAnswer>;

export const accessAnswer = v.object({
  access: accessState,
  /** Absent until all trackers have the secret. */
  secret: v.exactOptional(whole),
  /** `keyless`: a node without a key keeps the cluster from closing. `secretFile`: where such a tracker reads its secret. */
  nodes: v.array(
    v.object({
      role: nodeRole,
      name: v.string(),
      identity: v.picklist(['listed', 'has-secret', 'keyless']),
      secretFile: v.exactOptional(v.string()),
    }),
  ),
  /** The number of addresses from which this tracker has had unauthenticated requests within the last hour. */
  keylessClients: whole,
});
export type AccessAnswer = TypeOf<typeof accessAnswer>;

export const setAccessRequest = v.object({ access: accessState });

const numberedSecret = v.object({ number: whole, secret: v.string() });

export const secretAnswer = numberedSecret;
export type SecretAnswer = TypeOf<typeof secretAnswer>;

/** The public key of the authority derived from the owner's copy. The secret itself is not sent. */
export const checkSecretRequest = v.object({ key: hex(66) });

/** `replaces`: the number of the secret that the caller knows, so that a retried request rotates only once. */
export const rotateRequest = v.object({ replaces: whole, why: v.picklist(['planned', 'stolen']) });
export type RotateRequest = TypeOf<typeof rotateRequest>;

export const secretsAnswer = v.object({ secrets: v.array(numberedSecret) });
export type SecretsAnswer = TypeOf<typeof secretsAnswer>;

export const deedsQuery = v.object({ before: v.optional(queryNumber) });

/** Audit records, newest first. For older records, pass the last number as `before`. */
export const deedsAnswer = v.object({
  deeds: v.array(v.object({ number: whole, wallMs, user: v.string(), key: v.string(), what: v.string() })),
});
export type DeedsAnswer = TypeOf<typeof deedsAnswer>;

export const linksQuery = v.object({ after: v.optional(linkId) });

const linkInfo = v.object({
  id: v.string(),
  user: v.string(),
  kind: v.picklist(['read', 'write', 'add']),
  path: v.string(),
  madeMs: wallMs,
  endsMs: wallMs,
  hasPassword: v.exactOptional(flag),
  usedMs: v.exactOptional(wallMs),
});
export type LinkInfo = TypeOf<typeof linkInfo>;

export const linksAnswer = v.object({ links: v.array(linkInfo), next: v.exactOptional(v.string()) });
export type LinksAnswer = TypeOf<typeof linksAnswer>;

export const removeLinkRequest = v.object({ id: linkId });

/** `token` is absent for a link that was created below format level 5. */
export const linkTokenAnswer = v.object({ token: v.exactOptional(v.string()) });
