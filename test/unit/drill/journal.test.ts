import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { Journal } from '../../../src/drill/journal.ts';
import { parseJournal, selectEvents } from '../../../src/formats/journal/reader.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { commandLine } from '../../../src/support/program/shell.ts';
import { step, withTrace } from '../../../src/support/trace.ts';
import { createInMemorySwarm } from '../../support/in-memory-swarm.ts';

const directories: string[] = [];
afterEach(() => {
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true });
});

/** Returns the events that a journal has after `body` ran. */
async function eventsOf(body: () => Promise<unknown>): Promise<JournalEvent[]> {
  const directory = mkdtempSync(join(tmpdir(), 'swarm-drill-journal-'));
  directories.push(directory);
  using journal = new Journal(directory);
  await withTrace(journal, new AbortController().signal, body);
  return parseJournal(readFileSync(join(directory, 'journal.jsonl'), 'utf8')).events;
}
const journalOf = async (body: () => Promise<unknown>) => selectEvents(await eventsOf(body), 'step');

test('records the command of a step, and none where there is none', async () => {
  const command = { on: 'manager-1', line: 'docker swarm unlock' };
  const steps = await journalOf(async () => {
    await step('unlock', () => undefined, { command });
    await step('wait', () => undefined);
  });
  expect(steps).toMatchObject([{ name: 'unlock', command }, { name: 'wait' }]);
  expect(steps[1]).not.toHaveProperty('command');
});

test('records no password in the command of a step', async () => {
  const line =
    'docker service update --env-add DB_PASSWORD=hunter2 --env-add DB=postgres://shop:hunter3@db/shop web';
  const steps = await journalOf(() =>
    step('update', () => undefined, { command: { on: 'manager-1', line } }),
  );
  expect(steps[0]?.command?.line).toBe(
    'docker service update --env-add DB_PASSWORD=… --env-add DB=postgres://shop@db/shop web',
  );
});

test.for([
  ['done', { done: true }],
  ['given up', { giveUp: 'it is gone' }],
] as const)('records when a wait is %s', async ([, last]) => {
  const answers = [{ notYet: 'it starts' }, last];
  const events = await eventsOf(() =>
    step('restore', async () => {
      await waitUntil('the server', async () => answers.shift() ?? last).catch(() => undefined);
      await step('load', () => undefined);
    }),
  );
  const wait = { step: 1, because: 'the server: it starts' };
  expect(events.slice(1, 4)).toMatchObject([
    { event: 'wait', ...wait },
    { event: 'wait-end', ...wait },
    { event: 'step', name: 'load' },
  ]);
});

test('records what an operator types to label a node', async () => {
  const { swarm } = createInMemorySwarm({}, { workers: 1 });
  const steps = await journalOf(() => swarm.label('worker-1', { data: 'ledger', note: "it's here" }));
  expect(steps.map(({ command }) => command)).toEqual([
    {
      on: 'manager-1',
      line: `docker node update --label-add data=ledger --label-add 'note=it'\\''s here' worker-1`,
    },
  ]);
});

test.for([
  [['docker', 'node', 'rm', '--force', 'x2k'], 'docker node rm --force x2k'],
  [['tar', '--exclude=a b', '-C', '/var/lib'], "tar '--exclude=a b' -C /var/lib"],
  [['echo', '', '$HOME', '*'], "echo '' '$HOME' '*'"],
] as const)('quotes only the words of %j that need it', ([argv, line]) => {
  expect(commandLine(argv)).toBe(line);
});

test('ignores a step that ends after the drill: its file may be another one by then', () => {
  const directory = mkdtempSync(join(tmpdir(), 'swarm-drill-journal-'));
  directories.push(directory);
  const journal = new Journal(directory);
  journal.stepStarted(1, undefined, 'restore the files', {});
  journal[Symbol.dispose]();
  journal.stepEnded(1, undefined);
  expect(parseJournal(readFileSync(join(directory, 'journal.jsonl'), 'utf8')).events).toHaveLength(1);
});
