// A QR code as one SVG path. It is black on white in dark mode too: not every camera reads inverted codes.

import { useEffect, useState } from 'preact/hooks';

export function QrCode({ text }: { readonly text: string }) {
  const [rows, setRows] = useState<readonly (readonly boolean[])[]>([[false]]);
  useEffect(() => {
    // A text that is too long gets no code; the link beside it still works.
    import('uqr').then(({ encode }) => setRows(encode(text, { border: 3 }).data)).catch(() => undefined);
  }, [text]);
  const path = rows.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ''))).join('');
  return (
    <svg class="qr" role="img" aria-label="QR code for this link" viewBox={`0 0 ${rows.length} ${rows.length}`}>
      <path d={path} />
    </svg>
  );
}
