// The table of all runs, newest first.
import { type Circumstance, toSentence } from '../../../evidence/format/circumstances.ts';
import { capitalize, formatTime } from '../../../../pipeline/report/view/format.ts';
import { VERDICT_SIGNS } from '../../../../pipeline/report/view/verdict-view.ts';
import type { PastRun } from '../../../history/past-run.ts';

/** Returns a run, with the address of a page in its directory; null if there is none: it did not end, or its files were removed. */
const linkTo = (directory: string, runs: readonly PastRun[], page: string) => {
  const run = runs.find((one) => one.directory === directory);
  const isThere = run?.removed === null && run.state === 'ended';
  return { directory, link: isThere ? `${encodeURIComponent(directory)}/${page}` : null };
};

export const linkToRun = (directory: string, runs: readonly PastRun[]) =>
  linkTo(directory, runs, 'index.html');

export function linkToDrill(directory: string, drill: string, runs: readonly PastRun[]) {
  const results = runs.find((one) => one.directory === directory)?.drills ?? [];
  const { then = drill } = results.find((result) => result.drill === drill) ?? {};
  return linkTo(directory, runs, `${encodeURIComponent(then)}/report.html`);
}

export function buildRunRow(run: PastRun, circumstances: readonly Circumstance[]) {
  const { directory, state, startedAt, endedAt, verdict, drills, planned, commit } = run;
  const recovered = drills.filter((drill) => drill.verdict === 'recovered').length;
  const slowest = Math.max(...drills.flatMap(({ rta }) => rta ?? []));
  return {
    ...linkToRun(directory, [run]),
    tone: verdict === null ? 'open' : VERDICT_SIGNS[verdict].tone,
    word: verdict === null ? capitalize(state) : VERDICT_SIGNS[verdict].word,
    startedAt,
    drills: state === 'ended' ? `${recovered} of ${drills.length}` : `0 of ${planned.length}`,
    slowest: Number.isFinite(slowest) ? formatTime(slowest) : '–',
    took: endedAt === null ? '–' : formatTime((Date.parse(endedAt) - Date.parse(startedAt)) / 1000),
    commit: commit.slice(0, 12),
    notes: [...circumstances.map(toSentence), describeNotes(run)].filter(Boolean).join('; '),
  };
}

function describeNotes({ inLedger, statement, attested, removed, mergedInto }: PastRun): string {
  return [
    ...(inLedger ? [] : ['not in the ledger']),
    ...(attested.includes('approver') ? ['approved'] : []),
    ...(attested.includes('reviewer') ? ['reviewed'] : statement === null ? [] : ['not reviewed']),
    ...(attested.includes('exception') ? ['with an exception'] : []),
    ...(attested.includes('closed-by') ? ['finding closed'] : []),
    ...(mergedInto === null ? [] : [`merged into ${mergedInto}`]),
    ...(removed === null ? [] : ['files removed']),
  ].join(', ');
}
