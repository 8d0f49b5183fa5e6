// The request of `offshore login URL`, from the fragment of `/connect#port=…&state=…&name=…`. It is kept for this tab,
// because logging in clears the fragment, and may lead through an OpenID provider.

import { signal } from '@preact/signals';

export interface ApprovalRequest {
  /** The name of the machine. Any site can link here, so it is only a claim. */
  readonly name: string;
  readonly state: string;
  /** Where the command listens on 127.0.0.1. Absent if it runs on another machine. */
  readonly port: number | undefined;
}

const storageKey = 'approval';

export const approvalRequest = signal(parse(stored()));
takeFragment();
addEventListener('hashchange', takeFragment);

/** A reload no longer shows the request. */
export function forgetApprovalRequest(): void {
  stored('');
  history.replaceState(null, '', location.pathname);
}

function takeFragment(): void {
  const request = parse(location.hash.slice(1));
  if (request === undefined) return;
  stored(location.hash.slice(1));
  approvalRequest.value = request;
}

function parse(fragment: string): ApprovalRequest | undefined {
  const { name = '', state = '', port = '' } = Object.fromEntries(new URLSearchParams(fragment));
  if (name === '' || !/^[\w-]{16,64}$/.test(state)) return undefined;
  const isPort = /^[1-9]\d{0,4}$/.test(port) && Number(port) < 2 ** 16;
  return { name: name.slice(0, 64), state, port: isPort ? Number(port) : undefined };
}

/** Browsers may refuse storage. */
function stored(fragment?: string): string {
  try {
    if (fragment !== undefined) sessionStorage.setItem(storageKey, fragment);
    return sessionStorage.getItem(storageKey) ?? '';
  } catch {
    return '';
  }
}
