// `/search/PATH`: names below a folder, shown as they are found.

import { countText, sizeText } from '../../../base/words.ts';
import { Icon } from '../parts/icon.tsx';
import { Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { go, href, nameOf, parentOf, place } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { endings, kindOf } from './kinds.ts';

const filters = [
  {
    name: 'kind',
    label: 'Kind',
    options: [
      ['', 'any'],
      ['picture', 'pictures'],
      ['film', 'films'],
      ['sound', 'sound'],
      ['text', 'text and PDF'],
    ],
  },
  {
    name: 'mb',
    label: 'Size',
    options: [
      ['', 'any'],
      ['1', 'over 1 MB'],
      ['100', 'over 100 MB'],
      ['1000', 'over 1 GB'],
    ],
  },
  {
    name: 'days',
    label: 'Changed',
    options: [
      ['', 'at any time'],
      ['1', 'in the last day'],
      ['7', 'in the last week'],
      ['30', 'in the last 30 days'],
      ['365', 'in the last year'],
    ],
  },
] as const;
const hourMs = 3_600_000;
/** The gateway returns at most this many results. */
const foundMax = 1000;

export function Search() {
  const { path, query } = place.value;
  const number = (name: string): number => Math.max(0, Math.floor(Number(query.get(name))) || 0);
  const sinceMs =
    number('days') === 0 ? 0 : Math.max(0, Math.floor(Date.now() / hourMs) * hourMs - number('days') * 24 * hourMs);
  const words = query.get('words') ?? '';
  const kinds = Object.entries(endings).find(([kind]) => kind === query.get('kind'))?.[1] ?? [];
  const found = useAnswer('search', { path, words, endings: kinds, bytesMin: number('mb') * 1_000_000, sinceMs });
  const asked = Object.fromEntries(query);
  const count = found.items.length;
  return (
    <Page
      title={words === '' ? 'Search' : `Search for “${words}”`}
      about={
        path !== '/' && (
          <>
            In <bdi>{nameOf(path)}</bdi>.{' '}
            <a class="inline" href={href('search', '/', asked)}>
              Search all files
            </a>
          </>
        )
      }
    >
      <div class="buttons filters">
        {filters.map(({ name, label, options }) => (
          <label key={name} class="field">
            {label}
            <select
              value={query.get(name) ?? ''}
              onChange={({ currentTarget }) =>
                go(href('search', path, { ...asked, [name]: currentTarget.value || undefined }), 'replace')
              }
            >
              {options.map(([value, text]) => (
                <option key={value} value={value}>
                  {text}
                </option>
              ))}
            </select>
          </label>
        ))}
      </div>
      <p class="soft" role="status">
        {count > 0 &&
          `${countText(count, 'name')} found${count >= foundMax ? '; there may be more' : found.isDone ? '' : ' so far'}.`}
      </p>
      <Table
        of={found}
        rows={found.items}
        empty="No name matches."
        columns={[
          {
            head: 'Name',
            kind: 'main',
            cell: (each) => (
              <a class="named" href={href('browse', each.path)}>
                <Icon name={kindOf(each)} />
                <bdi>{each.name}</bdi>
              </a>
            ),
          },
          {
            head: 'In',
            cell: (each) => (
              <a href={href('browse', parentOf(each.path))}>
                <bdi>{nameOf(parentOf(each.path))}</bdi>
              </a>
            ),
          },
          { head: 'Changed', cell: ({ mtimeMs }) => <Time ms={mtimeMs} /> },
          { head: 'Size', kind: 'number', cell: ({ bytes }) => sizeText(bytes) },
        ]}
      />
    </Page>
  );
}
