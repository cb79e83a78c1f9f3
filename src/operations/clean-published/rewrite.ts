// Writes runs that nothing covers again, without what they should not show. Plans, statements and the ledger name files and each other by their
// hashes, so these follow. Only the hash of what is changed here is replaced: what somebody else has changed still fails `verify`.
import { existsSync, globSync } from 'node:fs';
import { cp, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { LEDGER_FILE, PLAN_FILE, STATEMENT_FILE } from '../../records/evidence/format/files.ts';
import { canonicalJson } from '../../records/evidence/format/json.ts';
import { isEnd } from '../../records/evidence/format/ledger.ts';
import { hashFiles } from '../../records/evidence/seal-run.ts';
import { parseEntry, readLedgerText } from '../../records/history/ledger.ts';
import { reportOf } from '../../records/older-runs/secrets.ts';
import { type Replacements, replacing, withTexts } from '../../formats/journal/secret-texts.ts';
import { JOURNAL_FILE, writeRunReport } from '../../pipeline/report/write.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { harmlessLog } from '../../support/redaction/sentence.ts';
import { sha256 } from '../../support/sha256.ts';
import type { PublishedRun } from './find.ts';

/** Everything is written beside the runs first, and takes their place at the end. The caller holds the lock of the ledger. */
export async function rewriteRuns(reports: string, runs: readonly PublishedRun[]): Promise<void> {
  await using folder = await createPrivateFolder({ at: reports });
  const draft = new Draft(reports, folder.path);
  const texts = new Map<string, Replacements>();
  for (const run of runs) texts.set(run.directory, await draft.cleanRun(run));
  const ledger = await readLedgerText(reports);
  const lines: string[] = [];
  for (const line of ledger.split('\n')) lines.push(await draft.followEntry(line, texts));
  // Those that the ledger does not have.
  for (const [directory, own] of texts) await draft.followStatements(directory, own);
  if (ledger !== '') await draft.write(LEDGER_FILE, lines.join('\n'));
  await draft.putInPlace();
}

/** The files of a directory of runs as they are going to be. */
class Draft {
  readonly #reports: string;
  readonly #folder: string;
  /** Of each file and entry that has changed. */
  readonly #hashes: Replacements = new Map();
  /** Paths in the directory of runs, in the order in which they change. */
  readonly #changed = new Set<string>();
  readonly #followed = new Set<string>();

  constructor(reports: string, folder: string) {
    this.#reports = reports;
    this.#folder = folder;
  }

  /** Writes journals, logs and reports of the run. @returns the texts of its reports that have changed */
  async cleanRun({ directory, journals, reasons }: PublishedRun): Promise<Replacements> {
    if (journals.size === 0) return reasons;
    const [earlier, now] = [join(this.#reports, directory), join(this.#folder, directory)];
    await cp(earlier, now, { recursive: true, preserveTimestamps: true });
    const texts: [earlier: string, now: string][] = [];
    for (const [drill, { text }] of journals) {
      const stored = await readFile(join(earlier, drill, JOURNAL_FILE), 'utf8');
      texts.push(...differingTexts(reportOf(stored, drill), reportOf(text, drill)));
      await writeFile(join(now, drill, JOURNAL_FILE), text);
      for (const log of globSync('logs/*.log', { cwd: join(now, drill) }))
        await writeFile(join(now, drill, log), harmlessLog(await readFile(join(now, drill, log), 'utf8')));
    }
    const approval = { signed: null, time: null, inLedger: true };
    await writeRunReport(now, existsSync(join(now, STATEMENT_FILE)) ? approval : undefined);
    const hashes = new Map(hashFiles(earlier).map(({ name, digest }) => [name, digest.sha256]));
    for (const { name, digest } of hashFiles(now)) {
      const before = hashes.get(name);
      // A page that an older release did not have is not in its statement.
      if (before === undefined || before === digest.sha256) continue;
      this.#hashes.set(before, digest.sha256);
      this.#changed.add(join(directory, name));
    }
    return new Map([...texts, ...reasons]);
  }

  /** Returns the line of the ledger as it is going to be, after the files that it names. @param texts by directory */
  async followEntry(line: string, texts: ReadonlyMap<string, Replacements>): Promise<string> {
    const entry = parseEntry(line);
    if (!entry) return line;
    const own = texts.get(entry.directory);
    if (entry.event === 'start') await this.#followFile(join(entry.directory, PLAN_FILE), new Map());
    if (isEnd(entry)) await this.followStatements(entry.directory, own ?? new Map());
    const marked = entry.event === 'start' && own ? { ...entry, onlyHarmless: true } : entry;
    return this.#follow(line, marked, own ?? new Map());
  }

  /** A merged run has the plans and statements of its parts, which come first. */
  async followStatements(directory: string, texts: Replacements): Promise<void> {
    const depthOf = (path: string): number => path.split('/').length;
    for (const name of [PLAN_FILE, STATEMENT_FILE]) {
      const files = globSync([name, `**/${name}`], { cwd: join(this.#reports, directory) });
      for (const file of files.sort((a, b) => depthOf(b) - depthOf(a)))
        await this.#followFile(join(directory, file), name === PLAN_FILE ? new Map() : texts);
    }
  }

  async #followFile(path: string, texts: Replacements): Promise<void> {
    if (this.#followed.has(path) || !existsSync(join(this.#reports, path))) return;
    this.#followed.add(path);
    const earlier = await readFile(join(this.#reports, path), 'utf8');
    const value = parseLoosely(earlier);
    const now = value === undefined ? earlier : this.#follow(earlier, value, texts);
    if (now !== earlier) await this.write(path, now);
  }

  /** @param earlier canonical JSON @param value what it says */
  #follow(earlier: string, value: unknown, texts: Replacements): string {
    const replace = replacing(texts);
    const now = canonicalJson(withTexts(value, (text) => this.#hashes.get(text) ?? replace(text)));
    if (now === canonicalJson(JSON.parse(earlier))) return earlier;
    this.#hashes.set(sha256(earlier), sha256(now));
    return now;
  }

  async write(path: string, text: string): Promise<void> {
    await mkdir(dirname(join(this.#folder, path)), { recursive: true });
    await writeFile(join(this.#folder, path), text);
    this.#changed.add(path);
  }

  async putInPlace(): Promise<void> {
    for (const path of this.#changed) await rename(join(this.#folder, path), join(this.#reports, path));
  }
}

/** Returns the texts in which two values of the same shape differ. */
function differingTexts(earlier: unknown, now: unknown): [earlier: string, now: string][] {
  if (typeof earlier === 'string') return typeof now === 'string' && now !== earlier ? [[earlier, now]] : [];
  if (typeof earlier !== 'object' || earlier === null) return [];
  const fields = (now ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(earlier).flatMap(([name, one]) => differingTexts(one, fields[name]));
}
