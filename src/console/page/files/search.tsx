// `/search/PATH`: names below a folder, shown as they are found.

import { countText, sizeText } from '../../../base/human-format.ts';
import { FileIcon } from '../parts/icon.tsx';
import { Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { folderTitle } from '../state/people.ts';
import { navigate, href, nameOf, parentOf, route } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { extensions, kindOf } from './kinds.ts';

const filters = [
  {
    name: 'kind',
    label: 'Type',
    options: [
      ['', 'Any'],
      ['picture', 'Images'],
      ['film', 'Videos'],
      ['sound', 'Audio'],
      ['text', 'Text and PDF'],
    ],
  },
  {
    name: 'mb',
    label: 'Size',
    options: [
      ['', 'Any'],
      ['1', 'Over 1 MB'],
      ['100', 'Over 100 MB'],
      ['1000', 'Over 1 GB'],
    ],
  },
  {
    name: 'days',
    label: 'Modified',
    options: [
      ['', 'Any time'],
      ['1', 'Last 24 hours'],
      ['7', 'Last 7 days'],
      ['30', 'Last 30 days'],
      ['365', 'Last 12 months'],
    ],
  },
] as const;
const hourMs = 3_600_000;
/** The gateway returns at most this many results. */
const resultsMax = 1000;

export function Search() {
  const { path, query } = route.value;
  const number = (name: string): number => Math.max(0, Math.floor(Number(query.get(name))) || 0);
  const sinceMs =
    number('days') === 0 ? 0 : Math.max(0, Math.floor(Date.now() / hourMs) * hourMs - number('days') * 24 * hourMs);
  const words = query.get('words') ?? '';
  const selectedExtensions = Object.entries(extensions).find(([kind]) => kind === query.get('kind'))?.[1] ?? [];
  const results = useQuery('search', {
    path,
    words,
    endings: selectedExtensions,
    bytesMin: number('mb') * 1_000_000,
    sinceMs,
  });
  const params = Object.fromEntries(query);
  const count = results.items.length;
  return (
    <Page
      title={words === '' ? 'Search' : `Results for “${words}”`}
      description={
        path !== '/' && (
          <>
            In <bdi>{nameOf(path)}</bdi>.{' '}
            <a class="inline" href={href('search', '/', params)}>
              Search all files
            </a>
          </>
        )
      }
    >
      <div class="fields">
        {filters.map(({ name, label, options }) => (
          <label key={name} class="field">
            {label}
            <select
              value={query.get(name) ?? ''}
              onChange={({ currentTarget }) =>
                navigate(href('search', path, { ...params, [name]: currentTarget.value || undefined }), 'replace')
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
      <p class="muted" role="status">
        {count > 0 &&
          `${countText(count, 'result')} found${count >= resultsMax ? '; there may be more' : results.isDone ? '' : ' so far'}.`}
      </p>
      <Table
        query={results}
        rows={results.items}
        icon="search"
        empty="No results."
        columns={[
          {
            head: 'Name',
            kind: 'main',
            cell: (each) => (
              <a class="named" href={href('browse', each.path)}>
                <FileIcon kind={kindOf(each)} />
                <bdi>{each.name}</bdi>
              </a>
            ),
          },
          {
            head: 'Location',
            cell: (each) => (
              <a href={href('browse', parentOf(each.path))}>
                <bdi>{folderTitle(parentOf(each.path))}</bdi>
              </a>
            ),
          },
          { head: 'Modified', cell: ({ mtimeMs }) => <Time ms={mtimeMs} /> },
          { head: 'Size', kind: 'number', cell: ({ bytes }) => sizeText(bytes) },
        ]}
      />
    </Page>
  );
}
