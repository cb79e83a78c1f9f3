// Restores the stored parts that a drill has wrapped in objects of its own. The restore sequence can't look
// them up in advance.
import { hideNamesIn } from '../../pipeline/verify/baseline/files/without-names.ts';
import type { Volume } from '../../lab/containers/volume.ts';
import { newRestored } from '../../pipeline/verify/checks/restored.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { DumpTarget } from '../../project/drill-file/targets.ts';
import { type StoredTarget, withRecord } from '../../pipeline/locate/find-stored.ts';
import { findService } from '../../project/mounts/lookup.ts';
import { putFiles } from '../../pipeline/restore/bring-files.ts';
import { loadDump } from '../../pipeline/restore/load-dumps.ts';
import type { RestoredEntry } from '../../pipeline/restore/restored-data.ts';
import type { DatabaseTarget } from '../../pipeline/verify/baseline/stack/stack-database.ts';
import { requireArrived } from './stored-arrival.ts';
import { recordArtifacts } from './stored-artifacts.ts';
import { listParts, type RestoredPart } from './stored-names.ts';
import { findNewAccounts, type FindPart, type RestoreSession, type ScenarioSession } from './stored-part.ts';

export class WrappedParts implements RestoreSession {
  /** The parts that have arrived so far. They get the same checks as any other. */
  readonly restored: RestoredPart[] = [];
  readonly #session: ScenarioSession;
  readonly #drillFile: string;

  constructor(session: ScenarioSession, drillFile: string) {
    this.#session = session;
    this.#drillFile = drillFile;
  }

  /** @throws as `requireArrived`, so that the wrapper can fall back to another backup */
  async restorePart(find: FindPart, into: Volume | DatabaseTarget): Promise<void> {
    const session = this.#session;
    const { stacks } = session;
    const one = await find(
      'node' in into ? into.name : findService(into.service, stacks, 'service'),
      session,
    );
    const stored = [one];
    const data = await recordArtifacts(stored, async (onArtifact) => ({
      entries: new Map([[one.target.name, await restoreOne(session, withRecord(one, onArtifact))]]),
      differences: [],
    }));
    const found = { stored, externals: [], swarm: undefined };
    const filled = { session, drill: { restore: {} }, targets: [one.target], found, data, seconds: 0 };
    await requireArrived(newRestored(filled), this.#drillFile);
    for (const server of await findNewAccounts(stored)) session.newAccounts?.add(server);
    this.restored.push(...listParts(stored, data));
  }
}

async function restoreOne(session: Session, one: StoredTarget): Promise<RestoredEntry> {
  const { target } = one;
  if (target.kind !== 'files')
    return { ...(await loadDump(session, one as StoredTarget<DumpTarget>)), kind: 'dump' };
  hideNamesIn(target.source);
  return { ...(await putFiles(session, { ...one, target })), kind: 'files' };
}
