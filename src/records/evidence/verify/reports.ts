// What is verified: one run, or a directory of runs with their ledger.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { usage } from '../../../support/errors.ts';
import {
  ATTESTATIONS,
  BUNDLE_FILE,
  LEDGER_FILE,
  LEDGER_HEAD_FILE,
  PLAN_FILE,
  STATEMENT_FILE,
} from '../format/files.ts';
import { isEnd } from '../format/ledger.ts';
import { readRun, type StoredRun } from '../format/run.ts';
import { withUnpushedEnds } from '../format/unpushed-ends.ts';
import { parseLedger } from './ledger.ts';

export type Reports = ReturnType<typeof readReports>;

/** @throws DrillError `usage` if `target` is neither a run nor a directory of runs */
export function readReports(target: string) {
  const directory = existsSync(target) ? realpathSync(target) : target;
  const single = isRun(directory);
  const home = single ? dirname(directory) : directory;
  const all = statSync(home, { throwIfNoEntry: false })?.isDirectory() ? listDirectories(home) : [];
  const folders = all.filter((name) => hasAnyEvidenceFile(join(home, name)));
  if (!single && folders.length === 0 && !existsSync(join(home, LEDGER_FILE)))
    throw usage(
      `"${target}" is neither the directory of a run nor a reports directory`,
      'Pass the directory of a run, e.g. reports/latest, or the reports directory that contains ledger.jsonl, e.g. reports. If you have the reports as a tar or zip file, unpack that file and pass the unpacked directory.',
    );
  const readIf = (name: string): Buffer | null =>
    existsSync(join(home, name)) ? readFileSync(join(home, name)) : null;
  const lines = readIf(LEDGER_FILE);
  const written = lines && parseLedger(lines);
  const known = new Set(written?.entries.map((entry) => entry.directory));
  const opened = new Map<string, StoredRun>();
  const open = (folder: string): StoredRun => {
    const run = opened.get(folder) ?? nameAsRecorded(readRun(join(home, folder)), known);
    opened.set(folder, run);
    return run;
  };
  // Of two folders with one run, the one with its name counts: it is before `latest`.
  const byName = new Map(
    folders.toReversed().map((folder) => [known.has(folder) ? folder : open(folder).name, folder]),
  );
  const find = (name: string): StoredRun | null => {
    const folder = byName.get(name);
    return folder === undefined ? null : open(folder);
  };
  const entries = withUnpushedEnds(written?.entries ?? [], find);
  const ledger = written && { ...written, entries, ends: entries.filter(isEnd) };
  return {
    path: home,
    /** Null if the runs have no ledger. */
    ledger,
    /** The signed head of the ledger. */
    head: readIf(LEDGER_HEAD_FILE),
    /** The runs that are verified, oldest first. */
    runs: (single ? [basename(directory)] : folders).map(open),
    /** Names of all runs next to the ledger, and those of runs that are older than evidence. */
    directories: [...byName.keys()],
    withoutEvidence: all.filter((name) => !folders.includes(name) && isRun(join(home, name))),
    /** Whether all runs are verified, not just one. */
    whole: !single,
    /** Reads another run of the directory; null if it is not there. */
    find,
  };
}

/** An archive may have a copy of the newest run instead of the link `latest`, and people rename folders. */
function nameAsRecorded(run: StoredRun, known: ReadonlySet<string>): StoredRun {
  const { name, statement, plan } = run;
  if (known.has(name)) return run;
  return { ...run, name: statement?.predicate.identity.directory ?? plan?.directory ?? name };
}

const hasAnyEvidenceFile = (directory: string): boolean =>
  [BUNDLE_FILE, STATEMENT_FILE, PLAN_FILE, ATTESTATIONS].some((name) => existsSync(join(directory, name)));

const isRun = (directory: string): boolean =>
  hasAnyEvidenceFile(directory) || existsSync(join(directory, 'run.json'));

/** Directories, not links: `latest` points at one that is listed anyway. */
const listDirectories = (home: string): string[] =>
  readdirSync(home, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
