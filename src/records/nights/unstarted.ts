// A night that started nothing: a mistake on the command line or in a file, another run that was active, no disk. It has no report, so
// everyone is informed who can be found, and the ledger has it if there is one.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { FACTS_FILE } from '../evidence/load-facts.ts';
import { appendEntry } from '../evidence/ledger/append.ts';
import { LEDGER_FILE } from '../evidence/format/files.ts';
import type { NewEntry } from '../evidence/format/ledger.ts';
import { readSigningKey } from '../evidence/read-key.ts';
import { NOTHING_STARTED } from '../../formats/released-words.ts';
import { salvageRecipients } from './notify/load.ts';
import { failedMessage } from './notify/message.ts';
import { runNameAt } from '../../support/clock.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import { sendMessage } from './messages.ts';
import { detectTrigger, isWatched } from './trigger.ts';

/**
 * Informs people of a run that ended before it began, unless a person sees that, and records it.
 * @param args of `run`: they may be what is wrong, so only what is needed here is read from them
 */
export async function reportUnstarted(
  args: readonly string[],
  error: unknown,
  exitCode: number,
): Promise<void> {
  const isOfPerson = !(error instanceof DrillError) || ['usage', 'stopped'].includes(error.code);
  if (isOfPerson && isWatched()) return;
  const given = optionsIn(args);
  // An upgrade rehearsal is no night.
  if (given['image'] !== undefined) return;
  const reports = resolve(given['reports'] ?? DEFAULT_REPORTS);
  const reason = reasonOf(error).replace(/^error: /, '');
  const print = (text: string): void => console.error(text);
  await record(reports, reason, given).catch((failure: unknown) =>
    print(
      `warning: no drill ran, and this failure could not be recorded in the ledger${reasonOf(failure) === reason ? ', for the same reason' : `: ${reasonOf(failure)}`}`,
    ),
  );
  const { system, ...recipients } = await salvageRecipients([
    given['notify'],
    given['evidence'] ?? FACTS_FILE,
  ]);
  const facts = { system, link: detectTrigger().url };
  await sendMessage(failedMessage(facts, reason, exitCode), recipients, reports, print);
}

/** Returns the value of each option that was given, without those that are empty. */
function optionsIn(args: readonly string[]): Readonly<Record<string, string | undefined>> {
  const names = ['reports', 'notify', 'evidence', 'signing-key', 'ledger-branch', 'image'];
  const options = Object.fromEntries(names.map((name) => [name, { type: 'string' as const }]));
  const { values } = parseArgs({ args: [...args], options, strict: false });
  const given = Object.entries(values).filter(([, value]) => typeof value === 'string' && value !== '');
  return Object.fromEntries(given) as Readonly<Record<string, string>>;
}

/** Enters the night into the ledger, if there is one. */
async function record(reports: string, reason: string, given: ReturnType<typeof optionsIn>): Promise<void> {
  const branch = given['ledger-branch'];
  const hasLedger = (): boolean => existsSync(join(reports, LEDGER_FILE));
  if (branch === undefined && !hasLedger()) return;
  // They take as long to load as all that came before.
  const { fetchLedger, pushLedger } = await import('./ci/ledger-branch.ts');
  const { updateHistory } = await import('./overview/update.ts');
  // The key may be what is wrong.
  const signing = await readSigningKey({ file: given['signing-key'] }).catch(() => undefined);
  const place = { reports, repository: process.cwd(), key: signing?.key };
  const stored = branch === undefined ? undefined : { ...place, branch };
  if (stored) await fetchLedger(stored);
  if (!hasLedger()) return;
  await appendEntry(reports, notStartedEntry(runNameAt(), reason), signing?.key);
  await updateHistory({ reports, evidence: given['evidence'] });
  if (stored) await pushLedger(stored, 'Record a run that did not start [skip ci]');
}

/** @param name what the directory of the run would have been called */
export const notStartedEntry = (name: string, reason: string): NewEntry => ({
  event: 'removed',
  run: randomBytes(8).toString('hex'),
  directory: `${name}-not-started`,
  statement: null,
  reason: `${NOTHING_STARTED}${reason}`,
});
