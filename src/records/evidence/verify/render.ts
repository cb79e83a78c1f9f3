// The reports of a run, built again from its journals, and compared with those that are there: verdicts, codes, numbers and all that the
// journals say. Point 4 covers the sentences that a report adds, by the hash of its file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { buildReport } from '../../../pipeline/report/build.ts';
import { parseJournal, selectEvents } from '../../../formats/journal/reader.ts';
import { buildReadableReport } from '../../../pipeline/report/readable-report.ts';
import { buildRun } from '../../../pipeline/report/run.ts';
import type { Report, Run } from '../../../pipeline/report/schema.ts';
import { VERDICT_SIGNS } from '../../../pipeline/report/view/verdict-view.ts';
import { digestOfFile } from '../../../support/redaction/shown-text.ts';
import { parseLoosely } from '../../../support/parse-loosely.ts';
import type { Problem } from '../format/json.ts';
import type { StoredRun } from '../format/run.ts';
import { mayHaveSecrets, withoutSecrets } from '../../../formats/journal/secrets.ts';
import { expectReport, expectRun } from '../../../formats/journal/stored-reports.ts';
import { findUnreadableVersion, READABLE_VERSIONS } from '../../../formats/journal/versions.ts';

export type Rendered = ReturnType<typeof render>;
export type RenderedDrill = Rendered['drills'][number];

/** @param program this one, as `describeProgram` names it */
export function render(stored: StoredRun, program: string) {
  const rebuilt = rebuildIntact(stored) ?? rebuildAsWritten(stored);
  return {
    ...rebuilt,
    /** Why the differences decide nothing: another version wrote the run, and builds other reports from the same journals. Null if they do. */
    undecided: describeOtherVersion(stored, rebuilt.drills, rebuilt.differences, program),
  };
}

type Rebuilt = ReturnType<typeof rebuild>;

/** Returns undefined unless the files match. This is the fast way: it trusts that the events have their types. */
function rebuildIntact(stored: StoredRun): Rebuilt | undefined {
  try {
    const rebuilt = rebuild(stored, buildReport);
    return rebuilt.differences.length === 0 ? rebuilt : undefined;
  } catch {
    return undefined;
  }
}

/** Builds the reports as the program writes them: without damaged events, and after the run without passwords and rows. */
function rebuildAsWritten(stored: StoredRun): Rebuilt {
  const whole = rebuild(stored, buildReadableReport);
  const filtered = rebuild(stored, buildReadableReport, withoutSecrets);
  return filtered.differences.length < whole.differences.length ? filtered : whole;
}

type Build = typeof buildReadableReport;

/** @param filter returns the text to build a report from */
function rebuild(stored: StoredRun, build: Build, filter = (journal: string): string => journal) {
  const drills = stored.files.flatMap((file) => {
    const directory = /^([^/]+)\/journal\.jsonl$/.exec(file)?.[1];
    return directory === undefined
      ? []
      : [renderDrill(stored, directory, filter(readText(stored, file)), build)];
  });
  const run = expectRun(buildRun(drills.map(({ report }) => report)), readJson<Run>(stored, 'run.json'));
  const differences = [
    ...drills.flatMap(({ directory, report, isSecret }) =>
      compareJson(stored, `${directory}/report.json`, report, isSecret ? ['verdict'] : ['verdict', 'reason']),
    ),
    ...compareJson(stored, 'run.json', run, ['verdict', 'exitCode']),
    ...comparePage(stored, 'index.html', run.verdict),
    ...drills.flatMap(({ directory, report }) =>
      comparePage(stored, `${directory}/report.html`, report.verdict),
    ),
  ];
  return {
    drills,
    run,
    /** Where the files of the run are not what the journals say. */
    differences,
  };
}

/** Returns a drill as its journal says. */
function renderDrill(run: StoredRun, directory: string, journal: string, build: Build) {
  const { events, damagedLines } = parseJournal(journal);
  const plan = selectEvents(events, 'plan')[0];
  const otherVersion = findUnreadableVersion(events);
  const readable = otherVersion === undefined ? events : [];
  const written = readJson<Report>(run, `${directory}/report.json`);
  const rebuilt = build(readable, {
    name: directory,
    damagedLines,
    // A journal that was cut before its first date does not say when it began. Point 4 has the digest of the report.
    ...(!events.some((event) => 'at' in event) && { at: StartOrEpoch.parse(written?.startedAt) }),
  });
  return {
    directory,
    report: expectReport(rebuilt, readable, written),
    /** SHA-256 of the drill's file as it was when it started. */
    text: typeof plan?.text === 'string' && otherVersion === undefined ? digestOfFile(plan.text) : null,
    /** Whether its reason may contain a password or a row, so that no problem may quote it. */
    isSecret: mayHaveSecrets(events),
    /** Version of a journal that this program can't read: its report is that of an empty one. */
    otherVersion: otherVersion ?? null,
  };
}

const StartOrEpoch = z.iso.datetime().catch(new Date(0).toISOString());

/** Nothing about the result is checked: the file may have any JSON. */
const readJson = <T>(run: StoredRun, file: string) =>
  (run.files.includes(file) ? parseLoosely(readText(run, file)) : undefined) as Partial<T> | null | undefined;

const readText = ({ path }: StoredRun, file: string): string => readFileSync(join(path, file), 'utf8');

/** Compares a file with the text that the program writes for `value`; names the fields that people look at first. */
function compareJson<T extends object>(
  run: StoredRun,
  file: string,
  value: T,
  fields: readonly (keyof T & string)[],
): Problem[] {
  if (!run.files.includes(file))
    return [{ where: file, what: 'is missing', expected: 'as the journal says', got: 'no file' }];
  const text = readText(run, file);
  if (text === `${JSON.stringify(value, null, 2)}\n`) return [];
  const written = (parseLoosely(text) ?? {}) as Record<string, unknown>;
  const field = fields.find((name) => written[name] !== value[name]);
  const [other] =
    Object.entries(value).find(([name, is]) => JSON.stringify(written[name]) !== JSON.stringify(is)) ?? [];
  return [
    {
      where: file,
      what: 'is not what the journal says',
      expected: field ? `${field}: ${String(value[field])}` : 'the same bytes',
      got: field
        ? `${field}: ${String(written[field])}`
        : other
          ? `another ${other}`
          : 'other bytes with the same content',
    },
  ];
}

/** The verdict in a page's title, and in its first screen after the sign. */
const SHOWN = [/<title>([^:<]*):/, /<p class="word">[^]*?<\/svg>([^<]*)<\/p>/];

/** Compares only the verdict: the other text of a page changes with the version of the program, and with attestations. */
function comparePage(run: StoredRun, file: string, verdict: Report['verdict']): Problem[] {
  if (!run.files.includes(file)) return [];
  const html = readText(run, file);
  const { word } = VERDICT_SIGNS[verdict];
  const shown = SHOWN.map((pattern) => pattern.exec(html)?.[1]?.trim() ?? 'none');
  return shown
    .filter((got) => got !== word)
    .map((got) => ({
      where: file,
      what: 'the verdict on the page does not match the journals',
      expected: word,
      got,
    }));
}

function describeOtherVersion(
  { statement }: StoredRun,
  drills: readonly ReturnType<typeof renderDrill>[],
  [difference]: readonly Problem[],
  program: string,
): string | null {
  const writer = statement?.predicate.identity.writtenBy;
  if (!difference || writer === undefined || writer === program) return null;
  const foreign = drills.find(({ otherVersion }) => otherVersion !== null);
  const reason = foreign
    ? `it reads journals of versions ${READABLE_VERSIONS}, but ${foreign.directory} has one of version ${foreign.otherVersion}`
    : `it builds different reports from the same journals (${difference.where}: ${difference.got ?? difference.what})`;
  const commit = /commit ([0-9a-f]{7,40})$/.exec(writer)?.[1];
  return (
    `the run was written by ${writer}\n` +
    `this is ${program}: ${reason}, so it can't decide\n` +
    'Only the version that wrote it can show that its reports were not changed.\n' +
    `what to do: Run the same command with that version of swarm-drill${commit === undefined ? '' : ` (in a clone: git checkout ${commit})`}.`
  );
}
