// Scripts that are loaded into a server one after the other, each to its end whatever fails in it, and what of them it did not take.
import type { Readable } from 'node:stream';
import { type DrillError, finding } from '../../../support/errors.ts';
import { type DumpFiles, loadEach } from '../../common/dump-files.ts';
import type { Dump } from '../../common/dump-format.ts';
import { listRefused } from '../../common/refused.ts';
import { type Warned, warnOf } from '../../dumps.ts';
import type { PostgresServer } from '../server.ts';
import { asSql, versionIn } from './archive.ts';
import { explainRefusal } from './hints.ts';
import { LATE_PARTS, LateStatements } from './late-statements.ts';
import { Problems } from './problems.ts';
import { DumpScript, type ScriptOptions } from './script.ts';
import { ENDS_IN_STATEMENT, runScript } from './session.ts';

/** What the server says of a script that is truncated. */
const UNFINISHED = /at end of input|unterminated/;
/** psql ends at a `\connect` to a database that the server refused to create. That refusal is the cause. */
const NO_DATABASE = /database .* does not exist/;

const PADDED =
  'spaces were added at the ends of the lines of the dump, so psql does not see where the rows of a table end';

export class Loading {
  readonly #server: PostgresServer;
  readonly #options: ScriptOptions;
  readonly #problems = new Problems();
  /** Why a script was not run to its end. */
  readonly #endedBy: string[] = [];
  /** What is wrong with a dump itself: no server loads it. */
  readonly #flaws: string[] = [];
  /** By reason, the file in which it first came up, if there are several. */
  readonly #files = new Map<string, string>();
  #damage: DrillError | undefined;
  #dumpedVersion: string | undefined;

  constructor(server: PostgresServer, options: ScriptOptions = {}) {
    this.#options = options;
    this.#server = server;
  }

  /** @throws DrillError as `runScript`; what breaks the script */
  async run(database: string, sql: Readable): Promise<DumpScript> {
    const script = new DumpScript(sql, this.#options);
    const endedBy = await runScript(this.#server, database, script, this.#problems);
    if (endedBy !== undefined) (endedBy === ENDS_IN_STATEMENT ? this.#flaws : this.#endedBy).push(endedBy);
    return script;
  }

  /** The same with a dump in any format. @param late takes the statements that have to wait for other dumps */
  async load(database: string, dump: Dump, late?: LateStatements): Promise<DumpScript> {
    const { script, failure } = await asSql(this.#server, dump, (sql) =>
      this.run(database, late?.holdBack(sql) ?? sql),
    );
    this.#dumpedVersion = script.version ?? versionIn(dump.head);
    // Nothing is known about the part that psql did not read.
    if (this.#endedBy.length > 0) return script;
    if (failure !== undefined) this.#flaws.push(failure);
    if (script.hasPaddedRows) this.#flaws.push(PADDED);
    if (!script.isComplete) this.#flaws.push('the dump ends too early: its last lines are missing');
    return script;
  }

  /** The same with one dump for each table: first the tables and rows of all, then what links them. */
  async loadFiles(database: string, dumps: DumpFiles): Promise<DumpScript[]> {
    const { results, damages } = await loadEach(dumps, async (dump, path) => {
      const late = new LateStatements();
      return { path, late, script: await this.#inFile(path, this.load(database, dump, late)) };
    });
    [this.#damage] = damages;
    for (const part of LATE_PARTS)
      for (const { path, late } of results) {
        const sql = late.toScript(part);
        if (sql) await this.#inFile(path, this.run(database, sql));
      }
    return results.map(({ script }) => script);
  }

  async #inFile(path: string, loading: Promise<DumpScript>): Promise<DumpScript> {
    const script = await loading;
    for (const reason of this.#listReasons()) if (!this.#files.has(reason)) this.#files.set(reason, path);
    return script;
  }

  #listReasons(): string[] {
    const first = [...this.#endedBy.filter((one) => !NO_DATABASE.test(one)), ...this.#flaws];
    return [...new Set([...first, ...this.#problems.list({ isHarmless: false }), ...this.#endedBy])];
  }

  /** What the server did not take, and nothing depends on. */
  get warned(): Warned {
    return warnOf(this.#problems.listWarnings());
  }

  /**
   * @param loaded what there is now, for the output
   * @param code default: as `explainRefusal`
   * @throws DrillError with the first error of the server, if it did not take everything; all others are its output
   */
  requireAll(loaded: string, code?: string): void {
    if (this.#damage) throw this.#damage;
    const reasons = this.#listReasons();
    const [reason] = reasons;
    if (reason === undefined) return;
    const { service, task, version } = this.#server;
    const explained = explainRefusal(reason, this.#dumpedVersion, version);
    const inFile = (one: string): string => [this.#files.get(one) ?? [], one].flat().join(': ');
    throw finding(`service ${service.service}: ${inFile(reason)}`, {
      code: code ?? explained.code,
      refused: this.#flaws.length === 0 && !UNFINISHED.test(reason),
      node: task.node.name,
      output: listRefused(loaded, reasons.map(inFile)),
      isOwnOutput: true,
      hint: explained.hint,
    });
  }
}
