import { execFileSync } from 'node:child_process';
import { createPublicKey } from 'node:crypto';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { contentsFile, readContents, rememberContents } from '../../src/pipeline/verify/trends/remembered.ts';
import type { Contents } from '../../src/model/contents.ts';
import {
  fetchContents,
  fetchLedger,
  type LedgerBranch,
  pushLedger,
} from '../../src/records/nights/ci/ledger-branch.ts';
import { appendEntry } from '../../src/records/evidence/ledger/append.ts';
import { createKeyPair, parseSigningKey } from '../../src/records/evidence/format/keys.ts';
import { verifySignature } from '../../src/records/evidence/format/bundle.ts';
import { parseHead } from '../../src/records/evidence/format/ledger.ts';
import { parseLedger } from '../../src/records/evidence/verify/ledger.ts';

/** A repository with one commit, which each test has a copy of. */
let template: string;
let directory: string;
let origin: string;
beforeAll(async () => {
  template = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  const first = join(template, 'first');
  git(template, 'init', '--quiet', '--initial-branch=main', first);
  await writeFile(join(first, 'README'), 'shop\n');
  git(first, 'add', '.');
  git(first, '-c', 'user.name=a', '-c', 'user.email=a@b', 'commit', '--quiet', '-m', 'Start');
  git(template, 'clone', '--quiet', '--bare', first, 'origin.git');
});
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  origin = join(directory, 'origin.git');
  await cp(join(template, 'origin.git'), origin, { recursive: true });
});
afterEach(() => rm(directory, { recursive: true }));
afterAll(() => rm(template, { recursive: true }));

const git = (cwd: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });

const pair = createKeyPair();
const KEY = parseSigningKey(pair.privatePem, 'test');

/** A checkout as a CI job has it: shallow, with a detached head. */
async function checkout(name: string) {
  const repository = join(directory, name);
  git(directory, 'clone', '--quiet', '--depth=1', `file://${origin}`, repository);
  git(repository, 'checkout', '--quiet', '--detach');
  const reports = join(repository, 'reports');
  const where: LedgerBranch = { branch: 'swarm-drill-ledger', reports, repository, key: KEY };
  return {
    ...where,
    ledger: async () => namesIn(await readFile(join(reports, 'ledger.jsonl'), 'utf8')),
    /** Adds an entry, as the start and the end of a run do. */
    add: (run: string, at?: string) =>
      appendEntry(
        reports,
        { event: 'removed', run, directory: run, statement: null, reason: '', ...(at && { at }) },
        KEY,
      ),
  };
}

const namesIn = (text: string): string[] => parseLedger(Buffer.from(text)).entries.map(({ run }) => run);
const stored = (file = 'ledger.jsonl'): string => git(origin, 'show', `swarm-drill-ledger:${file}`);
const commits = (): string[] => git(origin, 'log', '--format=%s', 'swarm-drill-ledger').trim().split('\n');

/** What an auditor would see: the chain has no break, and its signed head is that of the last entry. */
function expectWhole(...runs: string[]): void {
  const { entries, hashes, problems } = parseLedger(Buffer.from(stored()));
  expect(problems).toEqual([]);
  expect(entries.map(({ run }) => run)).toEqual(runs);
  const head = parseHead(Buffer.from(stored('ledger.sigstore.json')));
  expect(head).toMatchObject({ entries: runs.length, head: hashes.at(-1) });
  expect(verifySignature(head.bundle, [{ id: pair.id, key: createPublicKey(pair.publicPem) }])).toBe('valid');
}

test('keeps the ledger and its signed head from one night to the next', async () => {
  const first = await checkout('monday');
  await fetchLedger(first);
  await first.add('start 1');
  await pushLedger(first, 'Start a run');
  await first.add('end 1');
  await pushLedger(first, 'End a run');
  expectWhole('start 1', 'end 1');

  const second = await checkout('tuesday');
  await fetchLedger(second);
  expect(await second.ledger()).toEqual(['start 1', 'end 1']);
  await second.add('start 2');
  await pushLedger(second, 'Start a run');
  expectWhole('start 1', 'end 1', 'start 2');
  expect(commits()).toEqual(['Start a run', 'End a run', 'Start a run']);
});

test('changes neither work tree, index nor branches of the checkout', async () => {
  const night = await checkout('monday');
  await writeFile(join(night.repository, 'README'), 'changed\n');
  await writeFile(join(night.repository, 'new'), '');
  git(night.repository, 'add', 'new');
  const branches = git(night.repository, 'branch', '--all');
  await night.add('start 1');
  const withReports = git(night.repository, 'status', '--porcelain=v2');
  await pushLedger(night, 'Start a run');
  await fetchLedger(night);
  expect(git(night.repository, 'status', '--porcelain=v2')).toBe(withReports);
  expect(git(night.repository, 'branch', '--all')).toBe(branches);
});

test('pushes no commit where there is nothing new', async () => {
  const night = await checkout('monday');
  await night.add('start 1');
  await pushLedger(night, 'Start a run');
  await pushLedger(night, 'Start a run');
  expect(commits()).toHaveLength(1);
});

test('keeps every entry of nights that overlap, with its time, and the start of each before its end', async () => {
  const [first, second] = [await checkout('one'), await checkout('two')];
  await first.add('before');
  await pushLedger(first, 'Start a run');
  await fetchLedger(second);
  const time = '2026-11-23T02:00:00.000Z';
  await first.add('start 1');
  await second.add('start 2', time);
  await pushLedger(first, 'Start a run');
  await pushLedger(second, 'Start a run');
  expectWhole('before', 'start 1', 'start 2');
  expect(parseLedger(Buffer.from(stored())).entries[2]?.at).toBe(time);
  await first.add('end 1');
  await second.add('end 2');
  await Promise.all([pushLedger(first, 'End a run'), pushLedger(second, 'End a run')]);
  const ends = namesIn(stored()).slice(3);
  expect(ends.toSorted()).toEqual(['end 1', 'end 2']);
  expectWhole('before', 'start 1', 'start 2', ...ends);
  // The next night of each finds the same ledger.
  for (const night of [first, second]) {
    expect(await fetchLedger(night)).toBe(false);
    expect(await night.ledger()).toEqual(namesIn(stored()));
  }
});

test('loses no entry when three machines push at the same time', async () => {
  const names = ['1', '2', '3'];
  const machines = await Promise.all(names.map(checkout));
  await Promise.all(machines.map((machine, index) => machine.add(`start ${index + 1}`)));
  await Promise.all(machines.map((machine) => pushLedger(machine, 'Start a run')));
  const runs = namesIn(stored());
  expect(runs.toSorted()).toEqual(names.map((name) => `start ${name}`));
  expectWhole(...runs);
});

test('gives the branch what it lacks after it was set back, and what a machine could not push', async () => {
  const [night, other] = [await checkout('monday'), await checkout('other')];
  await night.add('start 1');
  await pushLedger(night, 'Start a run');
  const before = git(origin, 'rev-parse', 'swarm-drill-ledger').trim();
  await night.add('end 1');
  await pushLedger(night, 'End a run');
  git(origin, 'update-ref', 'refs/heads/swarm-drill-ledger', before);
  await fetchLedger(other);
  await other.add('start 2');
  await pushLedger(other, 'Start a run');
  expect(await fetchLedger(night)).toBe(true);
  await pushLedger(night, 'Add earlier runs');
  expectWhole('start 1', 'start 2', 'end 1');
});

test('refuses a branch that was cut behind its signed head, also where this machine has more', async () => {
  const [night, other] = [await checkout('monday'), await checkout('other')];
  for (const run of ['start 1', 'end 1']) await night.add(run);
  await pushLedger(night, 'End a run');
  await other.add('start 2');
  git(night.repository, 'fetch', '--quiet', 'origin', 'swarm-drill-ledger');
  git(night.repository, 'checkout', '--quiet', 'FETCH_HEAD');
  const [line = ''] = stored().split('\n');
  await writeFile(join(night.repository, 'ledger.jsonl'), `${line}\n`);
  const identity = ['-c', 'user.name=m', '-c', 'user.email=m@b'];
  git(night.repository, ...identity, 'commit', '--quiet', '--all', '-m', 'Hide a run');
  git(night.repository, 'push', '--quiet', 'origin', 'HEAD:swarm-drill-ledger');
  await expect(fetchLedger(other)).rejects.toMatchObject({
    code: 'ledger-fork',
    message: expect.stringContaining('truncated or modified') as string,
  });
  expect(await other.ledger()).toEqual(['start 2']);
});

test('says what to do when the branch can’t be fetched or pushed', async () => {
  const night = await checkout('monday');
  await night.add('start 1');
  await writeFile(join(origin, 'hooks', 'pre-receive'), '#!/bin/sh\necho "protected branch" >&2\nexit 1\n', {
    mode: 0o755,
  });
  await expect(pushLedger(night, 'Start a run')).rejects.toMatchObject({
    code: 'ledger-branch',
    message: expect.stringContaining(
      "swarm-drill-ledger, which stores the results of CI runs, can't be pushed to",
    ) as string,
    hint: expect.stringContaining('the token of the CI job') as string,
  });
  await rm(origin, { recursive: true });
  await expect(fetchLedger(night)).rejects.toMatchObject({ code: 'ledger-branch', blame: 'lab' });
});

test('keeps what the backups contained, and brings that alone to a laptop', async () => {
  const contents = (day: number): Contents => ({
    takenAt: `2026-12-0${day}T02:00:00.000Z`,
    backup: `snapshot ${day}`,
    release: 'abc',
    amounts: { tables: { orders: day } },
    flaws: {},
  });
  const nights = async ({ reports }: LedgerBranch) =>
    (await readContents(contentsFile(reports, 'shop')))['db']?.map(({ backup }) => backup);
  const [monday, tuesday, laptop] = [
    await checkout('monday'),
    await checkout('tuesday'),
    await checkout('laptop'),
  ];
  await monday.add('end 1');
  await rememberContents(contentsFile(monday.reports, 'shop'), { db: [contents(1)] });
  await pushLedger(monday, 'End a run');

  await fetchLedger(tuesday);
  expect(await nights(tuesday)).toEqual(['snapshot 1']);
  await rememberContents(contentsFile(tuesday.reports, 'shop'), { db: [contents(2)] });
  await pushLedger(tuesday, 'End a run');
  expect(commits()).toHaveLength(2);
  await pushLedger(tuesday, 'Nothing new');
  expect(commits()).toHaveLength(2);

  await fetchContents(laptop);
  expect(await nights(laptop)).toEqual(['snapshot 1', 'snapshot 2']);
  await expect(laptop.ledger()).rejects.toThrow('ENOENT');
});
