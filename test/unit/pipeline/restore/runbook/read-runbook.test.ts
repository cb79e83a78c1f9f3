import { expect, test } from 'vitest';
import { parseRunbook } from '../../../../../src/project/drill-file/definition.ts';
import { checkTyped } from '../../../../../src/pipeline/restore/runbook/check-typed.ts';
import { readRunbook } from '../../../../../src/pipeline/restore/runbook/read-runbook.ts';
import { findPlaceholders, findRestoreSections } from '../../../../../src/pipeline/restore/runbook/typed.ts';
import { findNeedOfRunning } from '../../../../../src/pipeline/restore/runbook/service-states.ts';
import { findArguments } from '../../../../../src/pipeline/restore/runbook/arguments.ts';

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
  expect(() => readRunbook('restore.md', '# Call Anna\n')).toThrow('has no shell code block');
});

test('a script runs as it is', () => {
  const script = '#!/bin/bash\n# ```sh\ntrue\n';
  expect(readRunbook('restore.sh', script)).toMatchObject({ script, steps: [] });
});

const THREE = `# Backup and restore

## Back up

\`\`\`sh
pg_dump shop >dump.sql
\`\`\`

## 2. Restore

\`\`\`
cd /opt/shop
\`\`\`

### Load it

\`\`\`sh
docker exec -i <container> psql <dump.sql
\`\`\`

It prints:

\`\`\`
COPY 200
\`\`\`

Then:

    docker compose up -d

## Upgrade

\`\`\`sh
docker compose pull
\`\`\`
`;
const commandsOf = (...given: Parameters<typeof readRunbook>) =>
  readRunbook(...given)
    .script.split('\n')
    .filter(Boolean);

test('a section has the blocks below its heading, also those without a language, with values for placeholders', () => {
  const chosen = { section: 'restore', values: { '<container>': 'db $&' } };
  expect(commandsOf('a.mdx', THREE, chosen)).toEqual([
    'cd /opt/shop',
    'docker exec -i db $& psql <dump.sql',
    'docker compose up -d',
  ]);
  expect(readRunbook('a.md', THREE, chosen).skipped).toEqual(
    [6, 24, 34].map((line) => ({ line, because: line === 24 ? 'no command' : 'another section' })),
  );
});

test('without a section, blocks that name no language are named, and do not run', () => {
  expect(commandsOf('a.md', THREE)).toHaveLength(3);
  expect(readRunbook('a.md', THREE).skipped).toEqual(
    [12, 24, 29].map((line) => ({ line, because: line === 24 ? 'no command' : 'no language' })),
  );
});

test('a section or placeholder that the page lacks is refused', () => {
  expect(() => readRunbook('a.md', THREE, { section: 'Recover' })).toThrow(
    'no section "Recover" that contains commands',
  );
  expect(() => readRunbook('a.md', THREE, { values: { '<name>': 'db' } })).toThrow(
    'no command in a.md contains the placeholder <name>',
  );
});

test('a page in reStructuredText has blocks and sections, too', () => {
  const page =
    'Back up\n=======\n\nType::\n\n   pg_dump shop\n\nRestore\n=======\n\n.. code-block:: bash\n   :caption: As root\n\n   cd /opt\n\n   ls\n\nDone.\n';
  expect(commandsOf('a.rst', page, { section: 'Restore' })).toEqual(['cd /opt', 'ls']);
});

test('validate says what the page leaves to people', () => {
  const fields = parseRunbook({ run: 'a.md' });
  const needs = checkTyped({
    ...readRunbook('a.md', THREE),
    fields,
    name: 'a.md',
    file: '',
    path: '',
    localFolder: '/srv/shop',
    argv: [],
  });
  expect(needs.map(({ subject, detail }) => `${subject}: ${detail}`)).toEqual([
    'a.md, line 18: has the placeholder <container>',
    'a.md: contains other procedures besides the restore, and all of them would run',
    'a.md, line 18: needs a running service, but no earlier line starts it',
    'a.md, line 12: this block is skipped: it has no language tag',
    'a.md, line 24: this block is skipped: swarm-drill recognises no command in it',
    'a.md, line 29: this block is skipped: it has no language tag',
  ]);
});

test.for([
  ['dump="${1:-}"\nname=$2', ['$1', '$2']],
  ['day=${1:-today}', []],
  ['say() { echo "$1"; }\nload() {\n  cat $1\n}\nls | awk \'{ print $1 }\' # $2', []],
  ['main() {\n  cat "$1"\n}\nmain "$@"', ['$1']],
  ['[[ $1 =~ a|b ]]\nload() {\n  while (( $# )); do shift; done\n}', ['$1']],
  ['[[ $1 == save && -z $2 ]] && exit', ['$1']],
  ['while (( $# )); do\n  cat "$1"; shift\ndone', []],
  [
    'import argparse\np.add_argument("--env")\np.add_argument("dump")\np.add_argument("a", nargs="?")',
    ['$1'],
  ],
  ['import sys\nprint(sys.argv[1], sys.argv[1], sys.argv[2])', ['$1', '$2']],
  ['up:\n\tls\nrestore: up\n\tls', ['$1']],
  ['restore:\n\tls', []],
] as const)('the arguments that %j needs', ([script, needed]) => {
  const found = findArguments({ script, steps: [] }).filter(({ isOptional }) => !isOptional);
  expect(found.map(({ text }) => text)).toEqual(needed);
});

test('the title of a block is a section, where one heading has the backup and the restore', () => {
  const page = `# Restore by hand\n\`\`\`sh title='Backup'\nsave\n\`\`\`\n\`\`\`sh title="Restore it"\nload\n\`\`\`\n`;
  expect(findRestoreSections('a.md', page.split('\n'))).toEqual(['Restore it']);
  expect(commandsOf('a.md', page, { section: 'Restore it' })).toEqual(['load']);
});

test('the backup of a certain day is a placeholder', () => {
  const page = readRunbook('a.md', '```sh\nload /srv/dump_2020_01_02T03_04.sql.gz\n```');
  expect(findPlaceholders(page)).toEqual([{ line: 2, text: 'dump_2020_01_02T03_04.sql.gz' }]);
});

test.for([
  ['docker run --rm --name tar busybox\ndocker start web', 2],
  ['import subprocess\nsubprocess.run(["docker", "compose",\n"exec", "db"])', 3],
  ['import subprocess\nsubprocess.run(["docker", "compose", "up"])\nrun(["docker", "exec"])', undefined],
] as const)('the line of %j that needs a service', ([script, line]) => {
  expect(findNeedOfRunning({ script })).toBe(line);
});
