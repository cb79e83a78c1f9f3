// What is known of the checks: the faults that they found in controls, and what a run's statement repeats of them.
import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { dataChecks } from '../../../../fixtures/ledger/checks.ts';
import { Ledger } from '../../../../fixtures/ledger/ledger.ts';
import * as checks from '../../../../src/pipeline/verify/baseline/checks.ts';
import { vaultContentsEncrypted } from '../../../../src/pipeline/verify/baseline/vault/encryption.ts';
import { hashDefinition } from '../../../../src/drill/check-definition.ts';
import {
  earlySentinelPresent,
  lateSentinelAsExpected,
} from '../../../../src/drill/writes/acknowledged-writes.ts';
import { EvidencePredicate, type Fault } from '../../../../src/records/evidence/format/predicate.ts';
import { findCaught, readFaults } from '../../../../src/records/evidence/statement/faults.ts';
import { CHECKS } from '../../../../src/pipeline/verify/checks/table.ts';
import { CHECK_RULES } from '../../../../src/model/check-kinds.ts';
import type { Check } from '../../../../src/model/check.ts';
import { sha256 } from '../../../../src/support/sha256.ts';
import { SampleReports, withTriedCheck } from '../../../support/evidence/signed-run.ts';
import { addFault } from '../../../support/record-fault.ts';
import { recoveredSample } from '../../../support/report/samples.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const fault = (more: Partial<Fault> = {}): Fault => ({
  check: 'rows match',
  definition: sha256('present'),
  fault: 'a row is changed',
  caught: true,
  at: '2026-11-20T00:00:00.000Z',
  tool: 'swarm-drill 0.1.0',
  ...more,
});

test('counts only faults that the present definition of a check found', () => {
  const check = { name: 'rows match', definition: sha256('present') };
  expect(findCaught(check, [fault()])).toEqual({ caught: ['a row is changed'], faults: 'recorded' });
  const kind = 'rows-match';
  expect(findCaught({ ...check, kind, definition: sha256('later') }, [fault({ kind })])).toEqual({
    caught: null,
    faults: 'outdated',
  });
  expect(findCaught({ ...check, name: 'files match' }, [fault()])).toEqual({ caught: null, faults: 'none' });
});

test('credits no fault to an expectation, or to a user’s check with the name of a built-in one', () => {
  const none = { caught: null, faults: 'none' };
  const kind = 'expectation';
  expect(findCaught({ name: ':8080/1.png', kind, definition: sha256('present') }, [fault({ kind })])).toEqual(
    none,
  );
  expect(findCaught({ name: 'rows match', definition: sha256('own') }, [fault()])).toEqual(none);
});

test('repeats in the statement of a run what its checks found', async () => {
  const { events, faults } = await withTriedCheck(recoveredSample(), 'rows match');
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [events], key: null });
  const { predicate } = JSON.parse(await readFile(join(directory, 'evidence.json'), 'utf8')) as {
    predicate: unknown;
  };
  const { results } = EvidencePredicate.parse(predicate);
  expect(results.drills[0]?.checks.find(({ name }) => name === 'rows match')).toMatchObject({
    caught: faults.map(({ fault: text }) => text),
    faults: 'recorded',
  });
  expect(results.faults).toEqual(expect.arrayContaining([...faults]));
});

test('replaces what was recorded of the same fault, drops one that is no longer found, and reads a damaged record as an empty one', async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-faults-'));
  try {
    const file = join(home, 'faults.json');
    const [old, first, second] = [fault({ tool: 'an older one' }), fault({ check: 'files match' }), fault()];
    for (const one of [old, first, second]) await addFault(one, file);
    expect(await readFaults(file)).toEqual([first, second]);
    await addFault({ ...first, caught: false }, file);
    expect(await readFaults(file)).toEqual([second]);
    await writeFile(file, '{"faults": [');
    expect(await readFaults(file)).toEqual([]);
  } finally {
    await rm(home, { recursive: true });
  }
});

/** Stands for everything that a check is made with: a definition does not depend on it. */
const anything: never = new Proxy(() => undefined, {
  get: (_, name) => (name === Symbol.toPrimitive ? () => 'anything' : anything),
  apply: () => anything,
}) as never;

/** Returns the definitions that the checks have now, by name. */
function listDefinitions(): ReadonlyMap<string, string> {
  // The ledger has the checks of a database.
  const { databaseMatches: _, ...single } = checks;
  const made: Check[] = [
    ...Object.values(single).map((make) => (make as (...args: never[]) => Check)(anything, anything)),
    ...dataChecks(new Ledger(anything), anything, {}),
    earlySentinelPresent(anything, []),
    lateSentinelAsExpected(anything, '', 'backup'),
    vaultContentsEncrypted(anything, []),
  ];
  return new Map(made.map((check) => [check.name, hashDefinition(check)]));
}

test('the record is of the present checks, except for some that were changed since', async () => {
  const faults = await readFaults();
  const definitions = listDefinitions();
  const known = faults.filter(({ check }) => definitions.has(check));
  const outdated = known.filter(({ check, definition }) => definitions.get(check) !== definition);
  expect(known.length).toBeGreaterThan(0);
  // A run needs minutes and a lab, so one changed check does not demand it. Evidence credits it with no fault.
  expect(
    outdated.length,
    `run \`npm run controls\`: these checks were changed since: ${outdated.map(({ check }) => check).join(', ')}`,
  ).toBeLessThanOrEqual(known.length / 2);
});

test('every fault of the record is one of a control', async () => {
  const controls = globSync('test/{controls,vault,scenarios}/*.test.ts', { cwd: ROOT })
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join('');
  for (const { fault: text } of await readFaults())
    expect(controls, `remove it from faults.json: no control has it`).toContain(`'${text}'`);
});

test('each kind of check has found a fault', async () => {
  const tried = new Set((await readFaults()).map(({ kind }) => kind));
  // Only drills have evidence.
  const ofDrills = CHECKS.filter(({ except }) => !except?.yaml).map(({ kind }) => kind);
  expect([...Object.keys(CHECK_RULES), ...ofDrills].filter((kind) => !tried.has(kind))).toEqual([]);
});
