// The slider through a folder's history. It steps from change to change, so the user can stop just before a harmful
// one.

import { useEffect, useRef, useState } from 'preact/hooks';
import type { FolderEntry } from '../../api/file-calls.ts';
import { durationText } from '../../../base/human-format.ts';
import { Button, ErrorMessage } from '../parts/page.tsx';
import { exactText, timeText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { runChange } from '../state/notice.ts';
import { focusAfterNavigation, navigate, href, nameOf } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { describeOperation } from './describe-operation.ts';

export function TimeMachine({
  path,
  at,
  entry,
}: {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: FolderEntry | undefined;
}) {
  const log = useQuery('log', { path });
  const historyInfo = useQuery('past', { path }).item;
  const isIndex = at === undefined || /^\d+$/.test(at);
  const moment = useQuery('moment', isIndex ? undefined : { at });
  const [dragged, setDragged] = useState<number | undefined>(undefined);
  const slider = useRef<HTMLInputElement>(null);
  useEffect(() => focusAfterNavigation(slider.current), []);
  const steps = [
    ...log.items.map((each) => ({
      index: each.index as number,
      wallMs: each.wallMs as number,
      size: each.changes ?? 1,
      description: describeOperation(each),
    })),
    ...(historyInfo?.snapshots ?? []).map(({ index, wallMs, name, user }) => ({
      index,
      wallMs,
      size: 1,
      description: `${user} created the snapshot “${name}”`,
    })),
  ].sort((one, other) => one.index - other.index);
  const index = at === undefined ? Number.POSITIVE_INFINITY : isIndex ? Number(at) : (moment.item ?? 0);
  const last = Math.max(0, steps.length - 1);
  const position =
    dragged ??
    Math.max(
      0,
      steps.findLastIndex((step) => step.index <= index),
    );
  const [step, next] = [steps[position], steps[position + 1]];
  const show = (to: string | undefined): void =>
    navigate(href('browse', path, to === undefined ? { time: '' } : { at: to }), 'replace');
  const goToStep = (to: number): void => {
    setDragged(undefined);
    show(to >= last ? undefined : String(steps[Math.max(0, to)]?.index));
  };
  const restore = async (moment: string): Promise<void> => {
    const isDone = await runChange(
      'Could not restore the folder',
      () => call('copy', { pairs: [[path, path]], at: moment }),
      () => `Restored “${nameOf(path)}”.`,
    );
    if (isDone) navigate(href('browse', path));
  };
  const requestedMs = isIndex || dragged !== undefined ? Number.NaN : Date.parse(at);
  const when =
    next === undefined && Number.isNaN(requestedMs)
      ? 'Now'
      : exactText(Number.isNaN(requestedMs) ? (step?.wallMs ?? requestedMs) : requestedMs);
  const tallest = Math.log(2 + Math.max(...steps.map(({ size }) => size), 1));
  return (
    <section class="time-machine" aria-label="Time machine" data-keeps-focus>
      <div class="head">
        <strong>{log.isDone || step ? when : 'Loading history…'}</strong>
        <a class="button" href={href('browse', path)}>
          View current files
        </a>
      </div>
      <svg class="bars" viewBox={`0 0 ${Math.max(1, last)} 1`} preserveAspectRatio="none" aria-hidden="true">
        <path d={steps.map(({ size }, x) => `M${x} 1v${-Math.log(1 + size) / tallest}`).join('')} />
      </svg>
      <input
        ref={slider}
        type="range"
        min={0}
        max={last}
        value={position}
        aria-label="Point in time"
        aria-valuetext={step && `${timeText(step.wallMs)}, after ${step.description}`}
        onInput={({ currentTarget }) => setDragged(currentTarget.valueAsNumber)}
        onChange={({ currentTarget }) => goToStep(currentTarget.valueAsNumber)}
      />
      <p>
        {step !== undefined && step.index <= index && (
          <>
            After <bdi>{step.description}</bdi>.{' '}
          </>
        )}
        {next !== undefined && (
          <span>
            Next change: <bdi>{next.description}</bdi>.{' '}
          </span>
        )}
        {position === 0 && log.isDone && historyInfo !== undefined && (
          <span class="muted">
            No earlier changes to show. This folder’s history is kept for {durationText(historyInfo.keptMs)}.
          </span>
        )}
      </p>
      <ErrorMessage failure={log.failure} />
      <div class="buttons">
        <Button onClick={() => goToStep(position - 1)}>‹ Earlier</Button>
        <Button onClick={() => goToStep(position + 1)}>Later ›</Button>
        <label class="buttons muted">
          Go to
          <input
            type="datetime-local"
            onChange={({ currentTarget: { value } }) => /^2\d{3}-/.test(value) && show(new Date(value).toISOString())}
          />
        </label>
        {at !== undefined && entry !== undefined && path !== '/' && (
          <Button variant="primary" onClick={() => restore(at)}>
            Restore this folder
          </Button>
        )}
      </div>
    </section>
  );
}
