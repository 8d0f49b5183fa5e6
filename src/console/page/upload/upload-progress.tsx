// The progress bar at the bottom during an upload. It stays while the user navigates.

import { useEffect } from 'preact/hooks';
import { countText, durationText, numberText, sizeText } from '../../../base/human-format.ts';
import { Button } from '../parts/page.tsx';
import { notice } from '../state/notice.ts';
import { saveLocal, loadLocal } from '../state/session.ts';
import { type ActiveUpload, activeUpload } from './upload.tsx';

export function UploadProgressBar() {
  useEffect(() => {
    const folder = loadLocal('unfinished');
    if (folder !== undefined)
      notice.value = {
        text: `The upload to “${folder}” was interrupted. Drop the same files again to resume it.`,
      };
    saveLocal('unfinished', undefined);
    const warn = (event: Event): void => void (activeUpload.peek() && event.preventDefault());
    addEventListener('beforeunload', warn);
    return () => removeEventListener('beforeunload', warn);
  }, []);
  const current = activeUpload.value;
  return current === undefined ? null : (
    <div class="line">
      <progress aria-label="Upload progress" max={Math.max(1, current.bytes)} value={current.bytesSent} />
      <span>{progressText(current)}</span>
      <Button onClick={current.stop}>Stop</Button>
    </div>
  );
}

function progressText({ files, bytes, filesSent, bytesSent, startedMs, retryCause }: ActiveUpload): string {
  const done =
    startedMs === undefined
      ? 'Preparing upload'
      : `${numberText(filesSent)} of ${countText(files, 'file')} · ${sizeText(bytesSent)} of ${sizeText(bytes)}`;
  if (retryCause !== undefined)
    return `${done} · waiting for ${retryCause.problem.status === 401 ? 'you to log in' : retryCause.problem.status === 0 ? 'the gateway' : 'the cluster'}`;
  return startedMs === undefined || bytesSent === 0
    ? done
    : `${done} · ${durationText(((Date.now() - startedMs) * (bytes - bytesSent)) / bytesSent)} left`;
}
