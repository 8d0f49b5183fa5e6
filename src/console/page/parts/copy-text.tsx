// A text with a Copy button, and a link with its QR code.

import { useSignal } from '@preact/signals';
import { useRef } from 'preact/hooks';
import { isLocalUrl } from '../../../model/access.ts';
import { Button } from './page.tsx';
import { QrCode } from './qr-code.tsx';
import { ReachNote } from './reach-note.tsx';

export function CopyText({ label, text }: { readonly label: string; readonly text: string }) {
  const [element, isCopied] = [useRef<HTMLPreElement>(null), useSignal(false)];
  // `navigator.clipboard` is not available on pages served over plain HTTP.
  const copy = (): void => {
    if (element.current !== null) getSelection()?.selectAllChildren(element.current);
    isCopied.value = document.execCommand('copy');
  };
  return (
    <div class="copy">
      <span class="muted">{label}</span>
      <pre ref={element}>{text}</pre>
      <Button onClick={copy}>
        {isCopied.value ? 'Copied' : 'Copy'}
        <span class="sr-only"> {label}</span>
      </Button>
    </div>
  );
}

export function CopyLink({ url }: { readonly url: string }) {
  return (
    <>
      <CopyText label="Link" text={url} />
      <ReachNote url={url} />
      {!isLocalUrl(url) && <QrCode text={url} />}
    </>
  );
}
