// The common parts of pages: a heading, a table, and the loading, empty and error states.

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { ApiError } from '../state/api.ts';
import { failureText } from '../state/notice.ts';
import { focusAfterNavigation } from '../state/router.ts';
import type { QueryState } from '../state/use-query.ts';
import { Icon, type IconName } from './icon.tsx';

export function Title({ text }: { readonly text: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${text} · OFFSHORE`;
    if (!document.activeElement?.closest('[data-keeps-focus]')) focusAfterNavigation(heading.current);
  }, [text]);
  return (
    <h1 ref={heading} tabIndex={-1}>
      <bdi>{text}</bdi>
    </h1>
  );
}

export function Page({
  title,
  description,
  actions,
  children,
}: {
  readonly title: string;
  readonly description?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}) {
  return (
    <>
      <div class="head">
        <Title text={title} />
        {actions && <div class="buttons">{actions}</div>}
      </div>
      {description && <p class="muted about">{description}</p>}
      {children}
    </>
  );
}

export function ErrorMessage({ failure }: { readonly failure: ApiError | undefined }) {
  return failure === undefined ? null : (
    <p class="error" role="alert">
      {failureText(failure)}
    </p>
  );
}

export interface Column<Row> {
  readonly head: string;
  /** `main` takes the remaining width. `actions` and `check` have a header only for screen readers. */
  readonly kind?: 'main' | 'number' | 'actions' | 'check';
  /** Shown in the header, such as a checkbox that selects all rows. */
  readonly control?: ComponentChildren;
  readonly cell: (row: Row) => ComponentChildren;
}

export function Table<Row>({
  query,
  rows,
  columns,
  empty,
  icon,
}: {
  readonly icon?: IconName;
  readonly query: Pick<QueryState<unknown>, 'isDone' | 'failure'>;
  readonly rows: readonly Row[] | undefined;
  readonly columns: readonly Column<Row>[];
  readonly empty: string;
}) {
  if (rows === undefined || rows.length === 0)
    return query.failure ? (
      <ErrorMessage failure={query.failure} />
    ) : query.isDone ? (
      <Empty icon={icon}>{empty}</Empty>
    ) : (
      <Loading />
    );
  return (
    <table>
      <thead>
        <tr>
          {columns.map(({ head, kind, control }) => (
            <th key={head} class={kind} scope="col">
              {control}
              <span class={kind === 'actions' || kind === 'check' ? 'sr-only' : undefined}>{head}</span>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, index) => (
          <tr key={index}>
            {columns.map(({ head, kind, cell }) => (
              <td key={head} class={kind} data-head={kind === undefined || kind === 'number' ? head : undefined}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Empty({
  icon,
  children,
}: {
  readonly icon?: IconName | undefined;
  readonly children: ComponentChildren;
}) {
  return (
    <p class="empty">
      {icon && <Icon name={icon} />}
      {children}
    </p>
  );
}

export function Card({
  title,
  description,
  actions,
  children,
}: {
  readonly title: string;
  readonly description?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children?: ComponentChildren;
}) {
  return (
    <section class="card">
      <div class="head">
        <div>
          <h2>{title}</h2>
          {description && <p class="muted">{description}</p>}
        </div>
        {actions && <div class="buttons">{actions}</div>}
      </div>
      {children}
    </section>
  );
}

/** A capacity bar, which turns amber when it is nearly full. */
export function Meter({
  label,
  used,
  total,
}: {
  readonly label: string;
  readonly used: number;
  readonly total: number;
}) {
  return (
    <progress
      class={used > 0.9 * total ? 'meter is-high' : 'meter'}
      aria-label={label}
      max={total || 1}
      value={used && Math.max(used, total / 100)}
    />
  );
}

/** Fades in after a delay, so that a fast response causes no flicker. */
export function Loading() {
  return <p class="empty loading">Loading…</p>;
}

export function Button({
  onClick,
  children,
  variant,
  isDisabled,
  label,
}: {
  readonly onClick: () => unknown;
  readonly children: ComponentChildren;
  readonly variant?: 'primary' | 'quiet';
  readonly isDisabled?: boolean;
  readonly label?: string;
}) {
  return (
    <button
      type="button"
      class={variant}
      disabled={isDisabled}
      aria-label={label}
      title={label}
      onClick={() => void onClick()}
    >
      {children}
    </button>
  );
}
