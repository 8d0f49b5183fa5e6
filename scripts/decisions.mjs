// What `npm run changelog` writes into docs/decisions/README.md: the decisions by subject, each with its title. A new page appears by itself,
// at the end, until its number is given a subject here.

import { filesBelow, read } from './source-files.mjs';

const subjects = {
  'Trackers and their log': ['0007', '0010', '0011', '0111', '0130', '0271'],
  'Where chunks are, and repair': [
    '0002',
    '0035',
    '0038',
    '0039',
    '0041',
    '0042',
    '0043',
    '0044',
    '0045',
    '0049',
    '0131',
    '0167',
    '0168',
  ],
  'Storage classes and erasure coding': ['0030', '0031'],
  'The past': ['0050', '0051', '0052', '0053', '0054', '0112', '0113', '0220'],
  'Names, edits and locks': ['0060', '0061', '0062', '0116', '0145', '0174'],
  Transfers: ['0070', '0071', '0072', '0082', '0136', '0154', '0270'],
  'The shell and its commands': ['0005', '0036', '0080', '0081', '0083', '0084', '0137', '0140'],
  Mounts: ['0085', '0086', '0087', '0119', '0120', '0123', '0176', '0177'],
  'Links and browsers': ['0088', '0089', '0127', '0129', '0150'],
  'Users and their shares': ['0178', '0200', '0221', '0260'],
  'S3, WebDAV and the console': ['0179', '0180', '0210', '0230', '0240', '0250'],
  'Speed and disks': [
    '0003',
    '0006',
    '0096',
    '0097',
    '0098',
    '0165',
    '0166',
    '0169',
    '0170',
    '0171',
    '0172',
    '0280',
    '0281',
    '0282',
    '0283',
    '0284',
    '0285',
    '0286',
    '0287',
    '0288',
    '0289',
    '0293',
  ],
  'Code, packages and builds': ['0001', '0004', '0090', '0099', '0139', '0149', '0152', '0159'],
  Tests: ['0012', '0018', '0048', '0091', '0093'],
};

/** The whole page. */
export function decisions() {
  const pages = filesBelow('docs/decisions', ['.md']).filter((path) => !path.endsWith('/README.md'));
  const entries = pages.map((path) => {
    const file = path.split('/').at(-1);
    const [, title = file] = /^# \d{4}(?: ·)? (.+)$/m.exec(read(path)) ?? [];
    return { number: file.slice(0, 4), line: `- [${file.slice(0, 4)}](${file}) ${title}` };
  });
  const sorted = new Set(Object.values(subjects).flat());
  const groups = [
    ...Object.entries(subjects).map(([subject, numbers]) => ({
      subject,
      has: ({ number }) => numbers.includes(number),
    })),
    { subject: 'Others', has: ({ number }) => !sorted.has(number) },
  ];
  const sections = groups
    .map(({ subject, has }) => ({ subject, lines: entries.filter(has).map(({ line }) => line) }))
    .filter(({ lines }) => lines.length > 0)
    .map(({ subject, lines }) => `\n## ${subject}\n\n${lines.join('\n')}\n`);
  return `# Decisions

Choices whose reason a later engineer needs: what was decided, why, what it costs, and what was not chosen. Made by \`npm run changelog\`; subjects are in \`scripts/decisions.mjs\`.
${sections.join('')}`;
}
