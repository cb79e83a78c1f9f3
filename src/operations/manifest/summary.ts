// Sums up a manifest while it is written, for the log of the backup job. It names no file.
import { count } from '../../support/count.ts';
import {
  type ManifestRecord,
  type Table,
  SQLITE_RECORD,
} from '../../pipeline/verify/production/manifest/format.ts';

export class Summary {
  /** One for each thing that the manifest lacks. */
  readonly warnings: string[] = [];
  readonly #numbers = { service: 0, mount: 0, file: 0, database: 0, table: 0 };
  #estimated = 0;
  #mount = '';

  add(record: ManifestRecord): void {
    switch (record.record) {
      case 'service':
        this.#numbers.service++;
        break;
      case 'mount':
        this.#numbers.mount++;
        this.#mount = `${record.kind === 'bind' ? 'bind mount' : 'volume'} ${record.source}`;
        break;
      case 'mount-end':
        this.#numbers.file += record.files;
        this.#warn(this.#mount, record.unknown);
        break;
      case SQLITE_RECORD:
        this.#addDatabase(`a SQLite database in ${this.#mount}`, record.tables, record.unknown);
        break;
      case 'server':
        this.#warn(`service ${record.project}_${record.service}`, record.unknown);
        for (const { name, tables, unknown } of record.databases)
          this.#addDatabase(`database ${name} of ${record.project}_${record.service}`, tables, unknown);
    }
  }

  describe(): string {
    const numbers = Object.entries(this.#numbers).map(([noun, number]) => count(number, noun));
    return numbers.join(', ') + (this.#estimated > 0 ? ` (${this.#estimated} estimated)` : '');
  }

  #addDatabase(name: string, tables: readonly Table[], unknown: string | undefined): void {
    this.#numbers.database++;
    this.#numbers.table += tables.length;
    this.#estimated += tables.filter(
      ({ rows, estimated }) => rows !== null && estimated !== undefined,
    ).length;
    const uncounted = tables.filter(({ rows }) => rows === null).length;
    this.#warn(
      name,
      unknown ?? (uncounted > 0 ? `no row count for ${count(uncounted, 'table')}` : undefined),
    );
  }

  #warn(name: string, unknown: string | undefined): void {
    if (unknown !== undefined) this.warnings.push(`${name} is not fully recorded: ${unknown}`);
  }
}
