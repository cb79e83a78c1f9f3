import { expect, test } from 'vitest';
import { readRunbook } from '../../../../src/stack/runbook/read-runbook.ts';

const PAGE = `# The shop is gone

Take a breath.

## 1. Start the swarm

\`\`\`sh
docker swarm init
\`\`\`

## 2. Get the backup
1. As root:
   ~~~bash may-fail
   restic restore latest \\
     --target /
   ~~~
2. You see:
   \`\`\`console
   $ ls /srv \\
   > /opt
   uploads
   $ date
   \`\`\`

\`\`\`yaml
no: command
\`\`\`
`;

test('the blocks of a page are steps named after their headings, and commands keep their lines', () => {
  const { script, steps } = readRunbook('restore.md', PAGE);
  expect(steps).toEqual([
    { name: '1. Start the swarm', first: 8, last: 8, mayFail: false },
    { name: '2. Get the backup', first: 14, last: 15, mayFail: true },
    { name: '2. Get the backup', first: 19, last: 22, mayFail: false },
  ]);
  const commands = script.split('\n').flatMap((line, index) => (line === '' ? [] : [[index + 1, line]]));
  expect(commands).toEqual([
    [8, 'docker swarm init'],
    [14, 'restic restore latest \\'],
    [15, '  --target /'],
    [19, 'ls /srv \\'],
    [20, '/opt'],
    [22, 'date'],
  ]);
});

test('a page that Windows saved has the same commands', () => {
  expect(readRunbook('restore.md', PAGE.replaceAll('\n', '\r\n')).script).toBe(
    readRunbook('restore.md', PAGE).script,
  );
});

test('a page without commands is refused', () => {
  expect(() => readRunbook('restore.md', '# Call Anna\n')).toThrow('has no block of commands');
});

test('a script runs as it is', () => {
  const script = '#!/bin/bash\n# ```sh\ntrue\n';
  expect(readRunbook('restore.sh', script)).toMatchObject({ script, steps: [] });
});
