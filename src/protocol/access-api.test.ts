import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as api from './access-api.ts';
import { fits } from './schema/fits.ts';

// `fits` knows fewer kinds of bounds than valibot, and finds that out only with the first answer.
for (const [name, schema] of Object.entries(api).filter(([each]) => each.endsWith('Answer'))) {
  test(`a client can check ${name}`, () => {
    assert.is(fits('text', schema), false);
  });
}

test.run();
