// The progress line at the bottom during an upload. It stays while the user navigates.

import { useEffect } from 'preact/hooks';
import { countText, durationText, numberText, sizeText } from '../../../base/words.ts';
import { Button } from '../parts/page.tsx';
import { notice } from '../state/notice.ts';
import { remember, remembered } from '../state/session.ts';
import { type Running, running } from './upload.tsx';

export function UploadLine() {
  useEffect(() => {
    const folder = remembered('unfinished');
    if (folder !== undefined)
      notice.value = {
        text: `The upload to “${folder}” was interrupted. Drop the same files again to resume it.`,
      };
    remember('unfinished', undefined);
    const warn = (event: Event): void => void (running.peek() && event.preventDefault());
    addEventListener('beforeunload', warn);
    return () => removeEventListener('beforeunload', warn);
  }, []);
  const now = running.value;
  return now === undefined ? null : (
    <div class="line">
      <progress aria-label="Upload progress" max={Math.max(1, now.bytes)} value={now.bytesSent} />
      <span>{progressText(now)}</span>
      <Button does={now.stop}>Stop</Button>
    </div>
  );
}

function progressText({ files, bytes, filesSent, bytesSent, beganMs, waits }: Running): string {
  const done =
    beganMs === undefined
      ? 'Preparing upload'
      : `${numberText(filesSent)} of ${countText(files, 'file')} · ${sizeText(bytesSent)} of ${sizeText(bytes)}`;
  if (waits !== undefined)
    return `${done} · waiting for ${waits.problem.status === 401 ? 'you to log in' : waits.problem.status === 0 ? 'the gateway' : 'the cluster'}`;
  return beganMs === undefined || bytesSent === 0
    ? done
    : `${done} · ${durationText(((Date.now() - beganMs) * (bytes - bytesSent)) / bytesSent)} left`;
}
