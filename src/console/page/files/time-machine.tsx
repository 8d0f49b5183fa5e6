// The slider through a folder's history. It steps from change to change, so the user can stop just before a harmful
// one.

import { useEffect, useRef, useState } from 'preact/hooks';
import type { Entry } from '../../api/file-calls.ts';
import { durationText } from '../../../base/words.ts';
import { Button, Trouble } from '../parts/page.tsx';
import { exactText, timeText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { change } from '../state/notice.ts';
import { focusAfterMove, go, href, nameOf } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { deedWords } from './deed-words.ts';

export function TimeMachine({
  path,
  at,
  entry,
}: {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: Entry | undefined;
}) {
  const log = useAnswer('log', { path });
  const past = useAnswer('past', { path }).item;
  const isIndex = at === undefined || /^\d+$/.test(at);
  const moment = useAnswer('moment', isIndex ? undefined : { at });
  const [dragged, setDragged] = useState<number | undefined>(undefined);
  const slider = useRef<HTMLInputElement>(null);
  useEffect(() => focusAfterMove(slider.current), []);
  const steps = [
    ...log.items.map((each) => ({
      index: each.index as number,
      wallMs: each.wallMs as number,
      size: each.changes ?? 1,
      description: deedWords(each),
    })),
    ...(past?.snapshots ?? []).map(({ index, wallMs, name, user }) => ({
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
    go(href('browse', path, to === undefined ? { time: '' } : { at: to }), 'replace');
  const stop = (to: number): void => {
    setDragged(undefined);
    show(to >= last ? undefined : String(steps[Math.max(0, to)]?.index));
  };
  const restore = async (moment: string): Promise<void> => {
    const isDone = await change(
      'Could not restore the folder',
      () => call('copy', { pairs: [[path, path]], at: moment }),
      () => `Restored “${nameOf(path)}”.`,
    );
    if (isDone) go(href('browse', path));
  };
  const askedMs = isIndex || dragged !== undefined ? Number.NaN : Date.parse(at);
  const when =
    next === undefined && Number.isNaN(askedMs)
      ? 'Now'
      : exactText(Number.isNaN(askedMs) ? (step?.wallMs ?? askedMs) : askedMs);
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
        onChange={({ currentTarget }) => stop(currentTarget.valueAsNumber)}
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
        {position === 0 && log.isDone && past !== undefined && (
          <span class="muted">
            No earlier changes to show. This folder’s history is kept for {durationText(past.keptMs)}.
          </span>
        )}
      </p>
      <Trouble failure={log.failure} />
      <div class="buttons">
        <Button does={() => stop(position - 1)}>‹ Earlier</Button>
        <Button does={() => stop(position + 1)}>Later ›</Button>
        <label class="buttons muted">
          Go to
          <input
            type="datetime-local"
            onChange={({ currentTarget: { value } }) => /^2\d{3}-/.test(value) && show(new Date(value).toISOString())}
          />
        </label>
        {at !== undefined && entry !== undefined && path !== '/' && (
          <Button look="primary" does={() => restore(at)}>
            Restore this folder
          </Button>
        )}
      </div>
    </section>
  );
}
