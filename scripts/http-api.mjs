// `npm run http-api`: writes docs/http-api.md from the tables that the program itself works by, src/protocol/routes.ts and src/base/error-codes.ts.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as esbuild from 'esbuild';
import { messageText } from './message-text.mjs';
import { filesBelow, root } from './source-files.mjs';

const groups = [
  { title: 'Every node', roles: 'tracker,seeder,gateway' },
  { title: 'Trackers and seeders', roles: 'tracker,seeder' },
  { title: 'Trackers', roles: 'tracker' },
  { title: 'Seeders', roles: 'seeder' },
  { title: 'Gateways', roles: 'gateway' },
];

const again = {
  never: 'no', later: 'the same node, a moment later', leader: 'the leader: `details.leader` is its URL', 'other-copy': 'another seeder that holds the chunk',
  'fresh-layout': 'with the layout as it is now',
};

/** The whole page. */
export async function httpApi() {
  const { routes, errorCodes, markdownTable, ...schemas } = await compiled();
  const requestsTo = (nodes) => Object.values(routes).filter(({ roles }) => roles.join() === nodes).map(({ method, pattern, who, always, about }) => [`\`${method} ${pattern}\``, `${who.join(', ')}${always ? '; always' : ''}`, about]);
  const errors = Object.entries(errorCodes).map(([code, { status, retry, text, hint = '' }]) => [`\`${code}\``, String(status), text, again[retry], hint]);
  return `# HTTP between the parts

Made from the tables of the program by \`npm run http-api\`; write there, not here. People and scripts have commands for all of this, with \`--json\` (\`commands.md\`).

Bodies are JSON, and bytes where a chunk travels; their fields are below, \`formats.md\` has those that are not JSON. A request may name the cluster (\`offshore-cluster\`) and the version of the protocol
(\`offshore-protocol\`) that it means, and is refused by any other. A tracker that does not lead names the one that does (\`not-leader\`).

*Who* may call a route counts in a closed cluster ([security](security.md)); with *always*, in an open one too. Root counts as an operator, and an operator as a user. Users show trackers their key over TLS (\`authorization: Bearer ID.SECRET\`),
and seeders a ticket; nodes show their certificates. An open cluster answers plain HTTP:

\`\`\`
curl -s 'http://127.0.0.1:7001/v1/list?path=/&limit=10'
\`\`\`
${groups.map(({ title, roles }) => `\n## ${title}\n\n${markdownTable(['request', 'who', ''], requestsTo(roles))}`).join('')}
## Fields

What each request takes, as JSON or in its query, and what it is answered with. \`?\` marks what may be absent; a field without a type is a number. \`src/protocol/\` says what each means, and its bounds.
Answers may have further fields. \`singleOperation\` is any operation but \`together\`. A seeder answers \`/v1/status\` for itself alone, with other fields.

\`\`\`
${messageText(routes, schemas)}
\`\`\`

## Errors

\`{"error":{"code":"not-found","message":"No such file or directory","details":{"path":"/x"}}}\`, with the status of the code. \`retry-after\` says that the same request may work later.

${markdownTable(['code', 'status', '', 'ask again?', 'what to do'], errors)}`;
}

/** What is written in TypeScript, as values. */
async function compiled() {
  const messages = [...filesBelow('src/protocol', ['-api.ts']), 'src/protocol/schema/node-info.ts', 'src/protocol/schema/values.ts'];
  const contents = `
    ${messages.map((path) => `export * from './${path}';`).join('\n')}
    export { routes } from './src/protocol/routes.ts';
    export { errorCodes } from './src/base/error-codes.ts';
    export { markdownTable } from './test/support/page-table.ts';`;
  const { outputFiles: [{ text }] } = await esbuild.build({ stdin: { contents, resolveDir: root }, bundle: true, write: false, format: 'esm', platform: 'node', logLevel: 'silent' });
  return import(`data:text/javascript;base64,${Buffer.from(text).toString('base64')}`);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) writeFileSync(join(root, 'docs/http-api.md'), await httpApi());
