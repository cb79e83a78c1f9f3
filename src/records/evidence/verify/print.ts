// Prints a verification: one line for each point, then what failed, what is unproven, and what no such check can prove.
import { NOTHING_STARTED } from '../../../formats/released-words.ts';
import { EVIDENCE_LIMITS } from '../format/limits.ts';
import { count } from '../../../support/count.ts';
import type { Problem } from '../format/json.ts';
import { shortId } from '../format/keys.ts';
import type { Outcome, PointNumber, PointResult } from './result.ts';
import { describeStoredReason } from '../../../formats/stored-reason.ts';
import type { Verification } from './verify.ts';

const ORDER: readonly Outcome[] = ['failed', 'not shown', 'passed', 'not applicable'];
/** Lines of each kind that a person reads; `--json` has all. */
const SHOWN = 20;

export function renderVerification(verification: Verification): string {
  const { runs, drills, files, path, points, essential, undecided, exitCode, red, circumstances } =
    verification;
  return [
    `${path}: ${count(runs, 'run')}, ${count(drills, 'drill result')}, ${count(files, 'file')}`,
    ...renderList(
      'Did not recover:',
      red.map(({ run, drill, reason, outcome }) =>
        [`  ${run}/${drill}`, ...describeStoredReason(reason), `state: ${outcome}`].join('\n      '),
      ),
    ),
    ...renderList(
      'What to know about these results:',
      circumstances.map(({ run, text }) => `  ${run}: ${text}`),
    ),
    ...renderList('Runs:', renderRuns(verification)),
    '',
    LEGEND,
    ...Object.entries(CLAIMS).flatMap(([number, title]) =>
      renderPoint(
        number,
        title,
        points.filter(({ point }) => String(point) === number),
        essential.some((point) => String(point) === number),
      ),
    ),
    '',
    ...renderAbsent(verification),
    'What these checks can never prove:',
    ...EVIDENCE_LIMITS.map((limit) => `  - ${limit}`),
    '',
    // The last line says so if point 7 is unproven.
    ...(exitCode === 2 && undecided.includes(7) ? [] : [describeHidden(verification)]),
    ...conclude(verification),
  ].join('\n');
}

/** The last line is the result. */
function conclude({ exitCode, points, undecided }: Verification): string[] {
  if (exitCode === 0)
    return [
      'what to conclude: These are the results as they were signed, including drills that did not recover.',
      'passed: nothing failed',
    ];
  const failed = points.flatMap(({ point, outcome }) => (outcome === 'failed' ? point : []));
  if (exitCode === 1)
    return [
      `what to do: Ask whoever keeps these reports to explain each problem under ${namePoints(failed)} before you rely on this evidence.`,
      `failed: ${count(points.flatMap(({ problems }) => problems).length, 'problem')}`,
    ];
  const names = namePoints(undecided);
  return [
    `what to do: Resolve what is listed under ${names}, and verify again. Optional points may stay unproven.`,
    `not decided: the evidence could not be fully verified. No point failed, but the essential ${names} ${undecided.length === 1 ? 'is' : 'are'} unproven`,
  ];
}

function namePoints(points: readonly number[]): string {
  const numbers = [...new Set(points)].toSorted((a, b) => a - b).map(String);
  return `${numbers.length === 1 ? 'point' : 'points'} ${new Intl.ListFormat('en-GB').format(numbers)}`;
}

const LEGEND =
  'The evidence was checked on these points. "Unproven" means that the evidence is not enough to decide.';

const CLAIMS: Readonly<Record<PointNumber, string>> = {
  1: 'all runs, reviews and other statements are signed with a key that you trust (except runs that are older than the first signed run)',
  2: 'each run has time-stamps from an authority that you trust (--tsa-chain)',
  3: 'each run was time-stamped before its first step and after its last step',
  4: 'the files of each run are complete and unchanged, and none was added',
  5: 'the reports match the journal files of the drills',
  6: 'the verdicts match the results of the checks',
  7: 'the ledger (the list of runs) is intact, and no run in it has disappeared without a record',
  8: 'the drills ran as often as required (a drill must meet every rule in evidence.yml that applies to it)',
  9: 'each kind of data and configuration, such as volumes and secrets, was checked or excluded on purpose',
  10: 'each failed drill was fixed, or has a signed exception that has not expired',
  11: 'each run was reviewed by someone other than the person who ran it, and each person who signed was authorised',
  12: 'the archives and dumps that you pass with --artifact are those that the drills restored',
};

/** Names each run with its date and its key, the newest first. */
function renderRuns({ verified }: Verification): string[] {
  return verified
    .toReversed()
    .map(
      ({ run, startedAt, verdict, key }) =>
        `  ${run}: ${verdict ?? 'no result'}, started ${startedAt ?? 'at an unknown time'}, ${key === null ? 'unsigned' : `key ${shortId(key)}`}`,
    );
}

const renderList = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...limit(lines)];

function renderAbsent({ absent }: Verification): string[] {
  if (absent.length === 0) return [];
  const lines = absent.map(({ run, verdict, startedAt, findings, state, files }) => {
    if (verdict === 'did not end' && files.startsWith(NOTHING_STARTED)) return `  ${run}: ${state}: ${files}`;
    const drills = findings.length > 0 ? ` (${findings.join(', ')})` : '';
    const where =
      state === 'hidden'
        ? 'hidden: the ledger gives no reason why its files are missing'
        : `${state}: ${files}`;
    return `  ${run}: ${verdict}${drills}, started ${startedAt}, ${where}`;
  });
  return ['Runs in the ledger whose files are not here:', ...limit(lines), ''];
}

/** Answers in one line what an auditor asks first. */
function describeHidden({ absent, points, recorded }: Verification): string {
  const of = (wanted: string): string[] =>
    absent.filter(({ state }) => state === wanted).map(({ run }) => run);
  const hidden = of('hidden');
  if (hidden.length > 0) return `hidden runs (${hidden.length}): ${limit(hidden).join(', ')}`;
  if (points.find(({ point }) => point === 7)?.outcome !== 'passed')
    return 'hidden runs: not ruled out, because point 7 did not pass';
  if (recorded > 0 && absent.length === 0)
    return `hidden runs: none. The ledger lists ${count(recorded, 'run')}, and no run is missing from the reports directory`;
  const places = [
    [recorded - absent.length, 'in the reports directory'],
    [of('removed').length, 'removed on purpose'],
    [of('elsewhere').length, 'stored elsewhere'],
  ] as const;
  const where = places.flatMap(([runs, place]) => (runs > 0 ? `${runs} ${place}` : []));
  return `hidden runs: none. The ledger lists ${count(recorded, 'run')}${where.length > 0 ? `, and ${recorded === 1 ? 'it is' : 'each is'} accounted for: ${where.join(', ')}` : ''}`;
}

function renderPoint(
  number: string,
  title: string,
  results: readonly PointResult[],
  isEssential: boolean,
): string[] {
  const outcome = ORDER.find((one) => results.some((result) => result.outcome === one)) ?? 'not applicable';
  const several = new Set(results.map(({ run }) => run)).size > 1;
  const lines = (pick: (result: PointResult) => readonly string[]): string[] => {
    const all = results.flatMap((result) => pick(result).map((line) => ({ line, run: result.run })));
    // A line that is the same for many nights is printed once.
    return [...Map.groupBy(all, ({ line }) => line)].map(([line, same]) => {
      const [first, last] = [same[0]?.run, same.at(-1)?.run];
      const place = same.length > 1 ? `${same.length} runs, ${first} to ${last}` : first;
      return several && first !== null ? `${place}: ${line}` : line;
    });
  };
  const problems = lines((result) => result.problems.map(renderProblem));
  const open = lines(({ notShown }) => notShown);
  const details = withoutRepeatedAdvice([...limit(problems), ...limit(open)]);
  const seen = several || details.length > 0 ? [] : lines((result) => result.seen).slice(0, 3);
  const label = outcome === 'not shown' ? 'unproven' : outcome;
  const weight = isEssential ? ' [essential]' : ' [optional]';
  return [
    `${number.padStart(2)}  ${label.padEnd(14)}  ${title}${outcome === 'not shown' ? weight : ''}`,
    ...[...details, ...seen].map(
      (line) => `${' '.repeat(20)}${line.replaceAll('\n', `\n${' '.repeat(22)}`)}`,
    ),
  ];
}

/** Of several lines in a row with the same advice, only the last one keeps it. */
const withoutRepeatedAdvice = (lines: readonly string[]): string[] =>
  lines.map((line, index) => {
    const [advice] = /\nwhat to do: .*$/.exec(line) ?? [];
    return advice !== undefined && lines[index + 1]?.endsWith(advice) ? line.slice(0, -advice.length) : line;
  });

function limit(lines: readonly string[]): string[] {
  const more = lines.length - SHOWN;
  return more > 0 ? [...lines.slice(0, SHOWN), `and ${more} more; --json lists all`] : [...lines];
}

const renderProblem = ({ where, what, expected, got, advice }: Problem): string =>
  [
    `${where}: ${what}`,
    expected && `expected ${expected}`,
    got && `got ${got}`,
    advice && `what to do: ${advice}`,
  ]
    .filter(Boolean)
    .join('\n');
