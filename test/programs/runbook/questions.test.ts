// A script that asks more than the drill can answer is stopped, in the terminal that a drill gives it.
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { followHere } from '../../support/follow-here.ts';

test('names the line with a question that nobody answers', async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'swarm-drill-questions-'));
  const script = '#!/bin/bash\nset -e\nread -rp "This replaces all pages. Go on? " sure\n[ "$sure" = yes ]\n';
  expect(await followHere(home.path, script)).toMatchObject({
    isComplete: false,
    trouble: [
      {
        code: 'runbook-waits-for-input',
        params: { line: 3, command: expect.stringMatching(/^read /) },
        isOfLab: false,
      },
    ],
  });
});
