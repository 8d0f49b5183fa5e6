// The API through which the model test uses one interface as one account. Paths are absolute cluster paths. A rejected
// request throws `Refused`. Any other error, such as a 5xx status or EIO, fails the run.

export type InterfaceName = 'shell' | 'mount' | 's3' | 'dav' | 'console';

export class Refused extends Error {}

export interface Upload {
  readonly content: string;
  /** Supported only by the shell, mounts and S3 (as an ACL). */
  readonly mode: number | undefined;
  /** Not supported by S3 or links. */
  readonly mtimeMs: number | undefined;
}

export interface TrashEntry {
  readonly ino: number;
  readonly path: string;
  /** The log index of the removal. */
  readonly index: number;
}

/** A client omits the optional methods that its protocol does not support. */
export interface Client {
  readonly name: InterfaceName;
  read(path: string): Promise<string>;
  list(path: string): Promise<readonly string[]>;
  write(path: string, upload: Upload): Promise<void>;
  remove(path: string): Promise<void>;
  readAt?(path: string, index: number): Promise<string>;
  mkdir?(path: string): Promise<void>;
  rename?(from: string, to: string): Promise<void>;
  copy?(from: string, to: string): Promise<void>;
  symlink?(target: string, path: string): Promise<void>;
  chmod?(path: string, mode: number): Promise<void>;
  touch?(path: string, mtimeMs: number): Promise<void>;
  link?(from: string, to: string): Promise<void>;
  /** Without `to`, restores in place. */
  restore?(path: string, index: number, to?: string): Promise<void>;
  putBack?(entry: TrashEntry, to: string): Promise<void>;
  purge?(entry: TrashEntry): Promise<void>;
  undo?(operation: string): Promise<void>;
  /** Without `level`, revokes the grant. */
  grant?(path: string, name: string, level: 'view' | 'edit' | undefined): Promise<void>;
  /** Returns the URL of a new link. */
  share?(path: string, kind: 'read' | 'add'): Promise<string>;
}

/** Returns a 2xx response. Throws `Refused` for 4xx and for 507 (quota exceeded), and an `Error` otherwise. */
export function mustSucceed<Response extends { readonly status: number; readonly text: string }>(
  response: Response,
): Response {
  const { status, text } = response;
  if (status >= 200 && status < 300) return response;
  const message = `${status} ${text.replace(/\s+/g, ' ').slice(0, 300)}`;
  throw (status >= 400 && status < 500) || status === 507 ? new Refused(message) : new Error(message);
}

export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
