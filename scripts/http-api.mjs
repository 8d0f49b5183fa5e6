// Generates docs/http-api.md for `npm run docs`, from the tables that the program itself uses: src/protocol/routes.ts and src/base/error-codes.ts.

import { loadTypeScript } from './load-typescript.mjs';
import { messageText } from './message-text.mjs';
import { filesBelow } from './source-files.mjs';

const groups = [
  { title: 'Every node', roles: 'tracker,seeder,gateway,s3' },
  { title: 'Trackers and seeders', roles: 'tracker,seeder' },
  { title: 'Trackers', roles: 'tracker' },
  { title: 'Seeders', roles: 'seeder' },
  { title: 'Gateways', roles: 'gateway' },
  { title: 'S3 roles', roles: 's3' },
];

const again = {
  never: 'no', later: 'on the same node, after a short delay', leader: 'on the leader, whose URL is in `details.leader`', 'other-copy': 'on another seeder',
  'fresh-layout': 'with the current layout',
};

/** The whole page. */
export async function httpApi() {
  const { routes, errorCodes, markdownTable, ...schemas } = await compiled();
  const ungrouped = Object.keys(routes).filter((name) => !groups.some(({ roles }) => roles === routes[name].roles.join()));
  if (ungrouped.length > 0) throw new Error(`scripts/http-api.mjs has no group for the roles of these routes: ${ungrouped.join(', ')}`);
  const requestsTo = (nodes) => Object.values(routes).filter(({ roles }) => roles.join() === nodes).map(({ method, pattern, who, always, about }) => [`\`${method} ${pattern}\``, `${who.join(', ')}${always ? '; always' : ''}`, about]);
  const errors = Object.entries(errorCodes).map(([code, { status, retry, text, hint = '' }]) => [`\`${code}\``, String(status), text, again[retry], hint]);
  return `# HTTP API

This page is generated from the program's route and error tables by \`npm run docs\`; do not edit it. It describes the
protocol between clients and nodes. For scripts, the [commands](commands.md) with \`--json\` are easier to use.

Bodies are JSON, except for chunk data. The JSON fields are listed [below](#fields), and the binary formats in
[formats](formats.md). A request may name its cluster (\`offshore-cluster\`) and protocol version (\`offshore-protocol\`);
a node that does not match rejects it. A tracker that is not the leader responds to leader-only requests with
\`not-leader\` and the leader's address.

The column *Callers* says who is authorized to use a route in a closed cluster (see [security](security.md)). Routes
marked *always* are restricted in an open cluster too. Root has the rights of an operator, and an operator has the
rights of a user. Users authenticate to trackers with their key over TLS (\`authorization: Bearer ID.SECRET\`), and to
seeders with a ticket. Nodes authenticate with their certificates.

A closed cluster requires its CA certificate and a bearer token. Every node's certificate has the host name \`offshore\`.
The first request is not authenticated, so run it on a tracker's own machine:

\`\`\`
curl -s http://127.0.0.1:7001/v1/authority | jq -r .certificate > offshore-ca.pem
(umask 077; echo "authorization: Bearer $(offshore key add curl --rights metrics)" > offshore.header)
curl -fsS --cacert offshore-ca.pem --resolve offshore:7001:127.0.0.1 -H @offshore.header https://offshore:7001/metrics
\`\`\`

An open cluster accepts plain HTTP:

\`\`\`
curl -s 'http://127.0.0.1:7001/v1/list?path=/&limit=10'
\`\`\`
${groups.map(({ title, roles }) => `\n## ${title}\n\n${markdownTable(['Request', 'Callers', 'Description'], requestsTo(roles))}`).join('')}
## Fields

This section lists the fields of each request (JSON body or query parameters) and of its response. \`?\` marks an
optional field. Query parameters are text. A JSON field without a type is a number, except for \`value\` and \`error\` in
\`results\`, which are objects. The schemas in \`src/protocol/\` give the meaning and limits of
each field. Responses may contain additional fields. \`singleOperation\` is any operation except \`together\`. A seeder's
response to \`/v1/status\` describes only that seeder, and has different fields.

\`\`\`
${messageText(routes, schemas)}
\`\`\`

## Errors

An error response has the HTTP status listed for its code, and a body like this:

\`\`\`
{"error":{"code":"not-found","message":"No such file or directory","details":{"path":"/x"}}}
\`\`\`

A \`retry-after\` header means that the same request may succeed later.

${markdownTable(['Code', 'Status', 'Message', 'Retry', 'What to do'], errors)}`;
}

/** What is written in TypeScript, as values. */
function compiled() {
  const messages = [...filesBelow('src/protocol', ['-api.ts']), 'src/protocol/schema/node-info.ts', 'src/protocol/schema/values.ts'];
  const contents = `
    ${messages.map((path) => `export * from './${path}';`).join('\n')}
    export { routes } from './src/protocol/routes.ts';
    export { errorCodes } from './src/base/error-codes.ts';
    export { markdownTable } from './test/support/page-table.ts';`;
  return loadTypeScript(contents);
}
