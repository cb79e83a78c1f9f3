// Makes the acknowledged writes of a drill through the workload's own client, and records each in the journal as soon as it is
// acknowledged. RPA and lost writes are counted from these.
import { randomBytes } from 'node:crypto';
import { finding } from '../../support/errors.ts';
import type { Journal } from '../journal.ts';
import type { Application } from '../plan.ts';

export type Writer = ReturnType<typeof writerTo>;

export function writerTo(journal: Pick<Journal, 'write'>) {
  const acknowledged: string[] = [];
  /** @returns the id of the write: its `kind` and a random suffix */
  const write = async (app: Pick<Application, 'write'>, kind: string): Promise<string> => {
    const id = `${kind}-${randomBytes(8).toString('hex')}`;
    await app.write(id);
    acknowledged.push(id);
    journal.write({ event: 'written', ids: [id] });
    return id;
  };
  return {
    acknowledged: acknowledged as readonly string[],
    write,
    async writeMany(app: Pick<Application, 'write'>, kind: string, count: number): Promise<void> {
      for (let index = 0; index < count; index++) await write(app, kind);
    },
    /** Checks that the workload has every acknowledged write: otherwise nothing could be measured. @throws DrillError `lost-acknowledged-write` */
    async confirm(app: Application): Promise<void> {
      const missing = acknowledged.length - new Set(await app.present(acknowledged)).size;
      if (missing > 0)
        throw finding(
          `${missing} of ${acknowledged.length} acknowledged writes are missing from the workload before any disaster`,
          { code: 'lost-acknowledged-write' },
        );
    },
  };
}
