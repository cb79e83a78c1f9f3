// A sealed run as those read it who sign a statement about it or export it: it must have everything, and nothing may be damaged.
import { existsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Run } from '../../pipeline/report/schema.ts';
import { parseLedger, readLedger } from '../history/ledger.ts';
import { DrillError, usage } from '../../support/errors.ts';
import { parseFile } from '../../support/parse-file.ts';
import { upgradeRun } from '../../formats/journal/upgrade.ts';
import { filterRun } from '../older-runs/secrets.ts';
import { BUNDLE_FILE, PLAN_FILE, STATEMENT_FILE } from './format/files.ts';
import { isEnd } from './format/ledger.ts';
import { digestsOf, readRun, requireReadable } from './format/run.ts';
import { findIn, withUnpushedEnds } from './format/unpushed-ends.ts';
import { hashFiles } from './seal-run.ts';

const RUN_FILE = 'run.json';

export type SealedRun = Awaited<ReturnType<typeof readUnchangedRun>>;

/**
 * Reads a run to sign a statement about it, or to show it elsewhere: what was sealed is what is shown. Signatures are the business of
 * `swarm-drill verify`.
 * @param ledger the directory that has it. Default: that of the run
 * @throws DrillError `usage` for a run that is not sealed, or damaged; a finding if it was changed since
 */
export async function readUnchangedRun(directory: string, ledger?: string) {
  const hint = 'Pass the directory of a finished run, e.g. reports/latest.';
  if (!existsSync(directory)) throw usage(`${directory}: no such directory`, hint);
  if (!statSync(directory).isDirectory()) throw usage(`${directory}: not a directory`, hint);
  const run = readRun(directory);
  requireReadable(run);
  const { path, files, statement, attestations } = run;
  if (!statement) {
    if (![PLAN_FILE, RUN_FILE].some((name) => files.includes(name)))
      throw usage(`${directory}: not a run: it has neither ${PLAN_FILE} nor ${RUN_FILE}`, hint);
    throw usage(
      `${directory}: the run has not written its evidence (it has neither ${BUNDLE_FILE} nor ${STATEMENT_FILE})`,
      `If the run is still in progress, wait until it ends. If the run was killed, run \`swarm-drill report ${directory}\`, which writes the missing reports and evidence.`,
    );
  }
  const file = join(directory, RUN_FILE);
  const text = await readFile(file, 'utf8');
  const report = parseFile(file, () => upgradeRun(Run.parse(JSON.parse(text))));
  const expected = digestsOf(statement, attestations);
  const present = new Map(hashFiles(path).map(({ name, digest }) => [name, digest.sha256]));
  const changed = [...new Set([...expected.keys(), ...present.keys()])].filter(
    (name) => expected.get(name) !== present.get(name),
  );
  const id = statement.predicate.identity.run;
  const { entries } = await readLedger(ledger ?? dirname(path)).catch(() => parseLedger(''));
  const ends = withUnpushedEnds(entries, findIn(dirname(path))).filter(isEnd);
  const end = ends.findLast((entry) => entry.run === id);
  if (end && end.statement !== statement.digest)
    changed.push('its statement, which differs from the one in the ledger');
  if (changed.length === 0) return { ...run, statement, report, ends };
  throw new DrillError(
    `parts of the run ${path} have changed since its evidence was recorded: ${changed.sort().join(', ')}`,
    {
      code: 'run-changed',
      blame: 'finding',
      hint: `Do not use this run as evidence: it was modified after it ended. For details, run \`swarm-drill verify ${path}\`.`,
    },
  );
}

/** Returns the report of a run as it may be shown: without the passwords and rows that its journals may have. */
export const readShownReport = ({ path, report }: SealedRun): Run => filterRun(path, report) ?? report;
