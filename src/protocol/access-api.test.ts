import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as api from './access-api.ts';
import { matchesSchema } from './schema/matches-schema.ts';

// `matchesSchema` supports fewer constraints than valibot, and an unsupported constraint would only be noticed on the first
// response.
for (const [name, schema] of Object.entries(api).filter(([each]) => each.endsWith('Answer'))) {
  test(`a client can validate ${name}`, () => {
    assert.is(matchesSchema('text', schema), false);
  });
}

test.run();
