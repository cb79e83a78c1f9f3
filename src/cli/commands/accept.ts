// swarm-drill accept: says that what a drill has found is no fault of the backup.
import { userInfo } from 'node:os';
import { relative, resolve } from 'node:path';
import { Command } from 'commander';
import {
  acceptedFile,
  matchesPattern,
  readAccepted,
  writeAccepted,
} from '../../pipeline/verify/trends/accepted.ts';
import { findingOfChange } from '../../pipeline/verify/trends/change-finding.ts';
import { isSameName, revealName, storedName } from '../../pipeline/verify/trends/directory-names.ts';
import { lossOf } from '../../pipeline/verify/trends/gone.ts';
import {
  asLoss,
  type CheckNight,
  type Memory,
  readMemories,
} from '../../pipeline/verify/trends/check-nights.ts';
import { contentsFile } from '../../pipeline/verify/trends/remembered.ts';
import { lossOfOlder } from '../../pipeline/verify/trends/retention.ts';
import type { Accepted, Contents } from '../../model/contents.ts';
import { fetchContents } from '../../records/nights/ci/ledger-branch.ts';
import { utcNow } from '../../support/clock.ts';
import { reasonOf, usage } from '../../support/errors.ts';
import { suggestNames } from '../../support/nearest-name.ts';
import { runProgram } from '../../support/program/command.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import { selectDrills } from '../../runner/select/drill-files.ts';
import { recallDirectories } from '../../support/redaction/kept-directories.ts';
import { audienceOf } from '../../terminal/audience.ts';

interface Options {
  readonly because: string;
  readonly recurring?: true;
  readonly by?: string;
  readonly reports: string;
  readonly ledgerBranch: string;
}

const examples = `
Examples:
  swarm-drill accept shop db/order_items --because "moved to the archive"
  swarm-drill accept shop uploads/2024 --because "deleted after two years"
  swarm-drill accept shop 'db/events_*' --recurring --because "old partitions are dropped each month"
  swarm-drill accept shop web:80 --because "needs single sign-on, which the lab can't reach"`;

export const acceptSubcommand = new Command('accept')
  .description(
    'accept a finding: the data was deleted on purpose, production has the same problem, or the problem occurs only in the lab',
  )
  .argument('<drill>', 'name of the drill that reported the finding')
  .argument(
    '<thing...>',
    'table, directory, definition, column or service, as in the `accept` command that the report suggests; `*` stands for any text',
  )
  .requiredOption('--because <reason>', 'the reason; it is recorded in the signed plans of later runs')
  .option('--recurring', 'also accept later losses of the names that match (default: only this loss)')
  .option('--by <name>', 'who accepts the finding (default: your git user.name)')
  .option('--reports <directory>', 'directory of the reports', DEFAULT_REPORTS)
  .option('--ledger-branch <branch>', 'branch on origin that holds the CI ledger', 'swarm-drill-ledger')
  .addHelpText('after', examples)
  .action(async (name: string, things: string[], options: Options) => {
    const [drill] = await selectDrills([name]);
    if (!drill) return;
    const reports = resolve(options.reports);
    const file = contentsFile(reports, drill.name);
    // A laptop has no reports of CI.
    const failure = await fetchContents({
      branch: options.ledgerBranch,
      reports,
      repository: process.cwd(),
    }).then(() => undefined, reasonOf);
    await recallDirectories();
    const known = await readMemories(file);
    const found = findLosses(known);
    const hasResults = Object.keys(known).length > 0;
    if (found.length === 0)
      throw usage(
        hasResults
          ? `${name}: there is nothing to accept, because no missing data or other problem is recorded in ${relative(process.cwd(), file)}`
          : `${name}: there is nothing to accept, because no results of this drill were found in ${relative(process.cwd(), file)}`,
        hasResults
          ? 'Use `accept` only after a drill has reported a finding, e.g. to confirm that a missing table was deleted on purpose. A failed expectation cannot be accepted: edit the expectation under `expect` in the drill file.'
          : adviseOnNoRecords(failure),
      );
    const by = options.by ?? (await ownName());
    const accepted = things.flatMap((thing) => {
      const meant = select(found, thing, options.recurring);
      if (meant.length > 0) return meant;
      const names = found.map((one) => storedName(one, one.name));
      throw usage(
        `${name}: no loss of "${thing}" is recorded, so there is nothing to accept`,
        suggestNames(thing, names),
      );
    });
    const added = accepted.map((one) => ({ ...one, because: options.because, by, at: utcNow() }));
    await writeAccepted(drill.file, [...(await readAccepted(drill.file)), ...added]);
    for (const one of added)
      console.log(audienceOf(process.stdout).show(`accepted: ${describeLoss(one, known[one.of])}`));
    console.log(
      options.recurring
        ? `Later losses of ${things.join(', ')} are accepted too.`
        : 'A larger or later loss is reported again. To accept those too, repeat the command with --recurring.',
    );
    console.log(
      `Commit ${relative(process.cwd(), acceptedFile(drill.file))}: later runs of the drill ${name} read the accepted findings from this file.`,
    );
  });

type Loss = Omit<Accepted, 'because' | 'by' | 'at'>;

/** Returns the losses that a name, an id or a pattern stands for, with or without its service or volume. A private directory gets its id. */
function select(found: readonly Loss[], thing: string, isRecurring = false): Loss[] {
  const matching = (matches: (written: string, loss: Loss) => boolean): Loss[] =>
    found.flatMap((one) => {
      const patterns = thing.startsWith(`${one.of}/`) ? [thing.slice(one.of.length + 1), thing] : [thing];
      const pattern = patterns.find((written) => matches(written, one));
      if (pattern === undefined) return [];
      const name = storedName(one, one.name);
      const recurring = isSameName(one, pattern, name) ? name : pattern;
      return { ...one, name, ...(isRecurring ? { recurring } : { once: true as const }) };
    });
  // A name may contain a `*` itself.
  const exact = matching((written, one) => isSameName(one, written, one.name));
  return exact.length > 0
    ? exact
    : matching((written, one) => matchesPattern(written, revealName(one, one.name)));
}

const findLosses = (known: Readonly<Record<string, Memory>>): Loss[] =>
  Object.entries(known).flatMap(([of, memory]) =>
    memory.kind === 'check' ? lossesOfCheck(of, memory.nights) : lossesOfBackups(of, memory.nights),
  );

/** What a check of the application found in the last drill. */
const lossesOfCheck = (of: string, nights: readonly CheckNight[]): Loss[] =>
  nights
    .slice(-1)
    .flatMap(({ open, checkedAt }) => open.map((one) => ({ ...asLoss(one), of, takenAt: checkedAt })));

/** What the last drill of a database or volume found missing, in the backup or in its store. */
function lossesOfBackups(of: string, nights: readonly Contents[]): Loss[] {
  const last = nights.findLast(({ isGone }) => !isGone);
  const losses = (last?.losses ?? []).map(({ isDoubt: _, ...one }) => ({
    ...one,
    of,
    takenAt: last?.takenAt ?? '',
  }));
  const gone = nights.slice(-1).filter(({ isGone }) => isGone);
  const lost = last?.retained?.lost;
  const older = lost ? [{ ...lossOfOlder(lost), of, takenAt: lost.until }] : [];
  return [...older, ...gone.map((one) => ({ ...lossOf(one), of, takenAt: one.takenAt })), ...losses];
}

function describeLoss(one: Loss, memory: Memory | undefined): string {
  if (memory?.kind !== 'backups') return one.name;
  const since = one.ofProduction ? one.takenAt : (memory.nights.at(-2)?.takenAt ?? '');
  const night = { ...memory.nights.at(-1), takenAt: one.takenAt };
  return findingOfChange(one.of, { ...one, since }, night).text;
}

const ownName = async (): Promise<string> =>
  (await runProgram('git', ['config', 'user.name']).catch(() => '')).trim() || userInfo().username;

/** @param failure why the records of CI could not be fetched */
const adviseOnNoRecords = (failure: string | undefined): string =>
  failure === undefined
    ? 'Run the drill first, so that its findings are recorded. If the drill ran in CI, pass --ledger-branch with the Git branch on which CI records its runs.'
    : `If the drill has not run yet, run it first. If it has run in CI, its results are stored in Git: make sure that \`git fetch origin\` works in this directory, and repeat this command.\nnote: only local results were searched, because ${failure}`;
