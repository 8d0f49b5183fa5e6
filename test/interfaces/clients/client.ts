// One account's client of one interface, as the model drives it. Paths are absolute paths of the cluster.
// A method that the interface refuses throws `Refused`. Any other error, such as a 5xx or EIO, fails the run.

export type InterfaceName = 'shell' | 'mount' | 's3' | 'dav' | 'console';

export class Refused extends Error {}

export interface Upload {
  readonly content: string;
  /** Only the shell, the mount and S3 (as an ACL) can send one. */
  readonly mode: number | undefined;
  /** S3 and links cannot send one. */
  readonly mtimeMs: number | undefined;
}

/** An interface has only the methods that its protocol offers. */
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
  restore?(path: string, index: number): Promise<void>;
  /** Returns the URL of a new link. */
  share?(path: string, kind: 'read' | 'add'): Promise<string>;
}

/** Returns a response with a 2xx status. 507 is a refusal by a quota. */
export function mustSucceed<Response extends { readonly status: number; readonly text: string }>(
  response: Response,
): Response {
  const { status, text } = response;
  if (status >= 200 && status < 300) return response;
  const message = `${status} ${text.replace(/\s+/g, ' ').slice(0, 300)}`;
  throw (status >= 400 && status < 500) || status === 507 ? new Refused(message) : new Error(message);
}

export function inUrl(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
