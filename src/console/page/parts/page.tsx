// The common parts of pages: a heading, a table, and the loading, empty and error states.

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Failure } from '../state/api.ts';
import { failureText } from '../state/notice.ts';
import { focusAfterMove } from '../state/place.ts';
import type { Answer } from '../state/use-answer.ts';

export function Title({ text }: { readonly text: string }) {
  const head = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${text} · OFFSHORE`;
    if (!document.activeElement?.closest('[data-keeps-focus]')) focusAfterMove(head.current);
  }, [text]);
  return (
    <h1 ref={head} tabIndex={-1}>
      <bdi>{text}</bdi>
    </h1>
  );
}

export function Page({
  title,
  about,
  actions,
  children,
}: {
  readonly title: string;
  readonly about?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}) {
  return (
    <>
      <div class="head">
        <Title text={title} />
        {actions && <div class="buttons">{actions}</div>}
      </div>
      {about && <p class="muted about">{about}</p>}
      {children}
    </>
  );
}

export function Trouble({ failure }: { readonly failure: Failure | undefined }) {
  return failure === undefined ? null : (
    <p class="error" role="alert">
      {failureText(failure)}
    </p>
  );
}

export interface Column<Row> {
  readonly head: string;
  /** `main` takes the remaining width. `actions` has a header only for screen readers. */
  readonly kind?: 'main' | 'number' | 'actions';
  readonly cell: (row: Row) => ComponentChildren;
}

export function Table<Row>({
  of,
  rows,
  columns,
  empty,
}: {
  readonly of: Pick<Answer<unknown>, 'isDone' | 'failure'>;
  readonly rows: readonly Row[] | undefined;
  readonly columns: readonly Column<Row>[];
  readonly empty: string;
}) {
  if (rows === undefined || rows.length === 0)
    return of.failure ? <Trouble failure={of.failure} /> : of.isDone ? <p class="empty">{empty}</p> : <Loading />;
  return (
    <table>
      <thead>
        <tr>
          {columns.map(({ head, kind }) => (
            <th key={head} class={kind} scope="col">
              <span class={kind === 'actions' ? 'sr-only' : undefined}>{head}</span>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, at) => (
          <tr key={at}>
            {columns.map(({ head, kind, cell }) => (
              <td key={head} class={kind} data-head={kind === 'main' || kind === 'actions' ? undefined : head}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Fades in after a delay, so that a fast response causes no flicker. */
export function Loading() {
  return <p class="empty loading">Loading…</p>;
}

export function Button({
  does,
  children,
  look,
  isOff,
  label,
}: {
  readonly does: () => unknown;
  readonly children: ComponentChildren;
  readonly look?: 'primary' | 'quiet';
  readonly isOff?: boolean;
  readonly label?: string;
}) {
  return (
    <button type="button" class={look} disabled={isOff} aria-label={label} title={label} onClick={() => void does()}>
      {children}
    </button>
  );
}
