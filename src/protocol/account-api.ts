// The routes for grants, accounts, passwords and OpenID Connect. All require format level 5.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { syncLimits } from '../base/limits/sync.ts';
import { grantLevels, type SharedDirectoryInfo, type SharedDirectoryPage } from '../model/grant.ts';
import { folderStates } from '../model/synced-folder.ts';
import { displayName, loginRequest, type LoginRequest, userName } from './access-api.ts';
import { queryNumber } from './schema/query.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { flag, ino, path, printable, text, webUrl, whole } from './schema/values.ts';

export const password = v.pipe(
  text,
  v.minLength(limits.passwordLengthMin, `must have at least ${limits.passwordLengthMin} characters`),
  v.maxLength(limits.passwordLengthMax, `cannot have more than ${limits.passwordLengthMax} characters`),
);
const shortText = v.pipe(text, v.maxLength(limits.passwordLengthMax));
const grantLevel = v.picklist(grantLevels);

export const grantsQuery = v.object({ after: v.optional(queryNumber) });

export const grantsAnswer = objectOf<SharedDirectoryPage>({
  directories: v.array(
    objectOf<SharedDirectoryInfo>({
      path: v.string(),
      owner: v.string(),
      grants: v.array(v.object({ to: v.picklist(['user', 'group']), name: v.string(), level: grantLevel })),
      level: v.exactOptional(grantLevel),
    }),
  ),
  next: v.exactOptional(ino),
});

/** Without `level`, revokes the grant. */
export const setGrantRequest = v.object({ path, name: userName, level: v.exactOptional(grantLevel) });
export type SetGrantRequest = TypeOf<typeof setGrantRequest>;

/** A change to the caller's own account. `password` without a value removes it. Only root can name another `user`. */
export const accountChangeRequest = v.variant('kind', [
  v.object({ kind: v.literal('name'), displayName }),
  v.object({ kind: v.literal('password'), password: v.exactOptional(password), user: v.exactOptional(userName) }),
  v.object({ kind: v.literal('disconnect') }),
  /** The client generates `secret` and `recoveryCodes`, so that it can retry. Both kinds require format level 6. */
  v.object({
    kind: v.literal('second-factor-on'),
    secret: v.pipe(text, v.regex(/^[A-Z2-7]{32}$/, 'must be 32 characters of base32')),
    recoveryCodes: v.pipe(
      v.array(v.pipe(text, v.regex(/^[a-z2-7]{5}-[a-z2-7]{5}$/, 'must be two groups of five characters of base32'))),
      v.length(limits.recoveryCodes, `must be ${limits.recoveryCodes}`),
    ),
    code: shortText,
  }),
  v.object({ kind: v.literal('second-factor-off'), code: shortText }),
  /** The folders that the caller's device syncs. Any key may send it. Format level 6. */
  v.object({
    kind: v.literal('folders'),
    folders: v.pipe(
      v.array(
        v.object({
          local: printable(syncLimits.reportedPathMax),
          remote: printable(syncLimits.reportedPathMax),
          state: v.picklist(folderStates),
          /** An age, because the device's clock may be wrong. */
          upToDateAgoMs: v.exactOptional(whole),
        }),
      ),
      v.maxLength(syncLimits.foldersMax),
    ),
  }),
]);
export type AccountChangeRequest = TypeOf<typeof accountChangeRequest>;

export const purgeRequest = v.object({ ino });

const newKey = v.omit(loginRequest, ['user', 'token']).entries;
export type NewLoginKey = Omit<LoginRequest, 'user' | 'token'>;

/** `address`: the client's, for throttling. `code`: of the second factor, or a recovery code. */
export const passwordLoginRequest = v.object({
  ...newKey,
  user: shortText,
  password: shortText,
  code: v.exactOptional(shortText),
  address: shortText,
});

export const unlockLinkRequest = v.object({ token: shortText, password: shortText, address: shortText });
/** A token that needs no password. */
export const unlockLinkAnswer = v.object({ token: v.string() });

export const openIdSettings = v.object({
  /** The provider's name on the login button. */
  label: printable(64),
  issuer: webUrl,
  clientId: printable(256),
  /** Absent in responses. When absent in a request, the stored secret is kept. */
  clientSecret: v.exactOptional(printable(1024)),
  /** Without it, the provider does not assign groups. */
  groupsClaim: v.exactOptional(printable(256)),
  /** Whether every account of the provider may log in, and gets a user at its first login. */
  createsUsers: flag,
});
export type OpenIdSettings = TypeOf<typeof openIdSettings>;

const formerIssuer = v.object({ issuer: text, users: v.array(text) });
export type FormerIssuer = TypeOf<typeof formerIssuer>;

/** `move`: the provider has a new address, and the same accounts. */
const formerIssuerChoice = v.object({ issuer: text, action: v.picklist(['move', 'disconnect']) });
export type FormerIssuerChoice = TypeOf<typeof formerIssuerChoice>;

export const openIdConfiguration = v.object({
  /** Without them, OpenID Connect is off. */
  settings: v.exactOptional(openIdSettings),
  /** In responses: the other issuers that users are connected to. */
  formerIssuers: v.exactOptional(v.array(formerIssuer)),
  /** In requests: what becomes of the users of one of those. */
  settle: v.exactOptional(formerIssuerChoice),
});
export const setOpenIdAnswer = v.object({ warning: v.exactOptional(text) });
export type SetOpenIdAnswer = TypeOf<typeof setOpenIdAnswer>;
export type OpenIdConfiguration = TypeOf<typeof openIdConfiguration>;

export const beginOpenIdRequest = v.object({ redirectUri: webUrl });

/** The browser keeps `flow`, which is encrypted, while it visits `url`. */
export const beginOpenIdAnswer = v.object({ url: v.string(), flow: v.string() });
export type BeginOpenIdAnswer = TypeOf<typeof beginOpenIdAnswer>;

/** `query`: the query string with which the provider redirected the browser. */
export const finishOpenIdRequest = v.object({ ...newKey, flow: text, query: text });

/** `connected`: the account was linked to a user who is logged in already, and no key was created. */
export const finishOpenIdAnswer = v.object({ outcome: v.picklist(['logged-in', 'connected']) });
