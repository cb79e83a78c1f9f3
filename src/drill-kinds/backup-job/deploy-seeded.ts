// Simulates production: deploys the stacks beside the lab's backup servers, and loads the fixtures.
import { tmpdir } from 'node:os';
import type { SharedSeed } from '../../drill/shared-seed.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { showFixtures } from '../../support/redaction/fixtures.ts';
import type { Scope } from '../../support/scope.ts';
import { reportFact } from '../../support/trace.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { Before } from '../../pipeline/verify/application/services/seen.ts';
import { listScriptsIn } from '../../pipeline/backup/job/project-files.ts';
import { copyFiles } from '../../pipeline/deploy/host-files.ts';
import { provideSleep } from '../../pipeline/backup/job/loop.ts';
import type { Ping } from '../../pipeline/backup/storage/pings.ts';
import { withSystemTrust } from '../../pipeline/restore/runbook/servers/reach.ts';
import { putFoldersOnDisk } from '../../pipeline/deploy/folders-on-disk.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import { addedVolumes } from '../../project/drill-file/targets.ts';
import { Calendar } from './nights/calendar.ts';
import type { JobDrill } from './read-job.ts';
import { type SeededApp, startAndSeed } from './seeding/first-start.ts';
import { seedOnce } from './seeding/seed-once.ts';
import { type OpenStorage, openStorage } from '../../pipeline/backup/storage/open-storage.ts';

export interface Seeded extends Omit<SeededApp, 'started' | 'deployedAt'> {
  readonly session: Session;
  readonly storage: OpenStorage;
  readonly calendar: Calendar;
  /** What the job has sent to its monitors on each night so far. */
  readonly pings: (readonly Ping[])[];
  /** A private directory of this machine, for the copy of the backup. */
  readonly directory: string;
  /** Whether a service or a port has started on empty volumes. */
  readonly canStart: (key: string) => Before;
}

/**
 * @param shared set if other failures of the drill file are in the run
 * @throws DrillError never a finding: no backup exists yet
 */
export async function deploySeeded(
  drill: JobDrill,
  swarm: Swarm,
  scope: Scope,
  shared?: SharedSeed,
): Promise<Seeded> {
  const { stacks, env, leftOut, allowed, nodes, targets } = drill.read;
  const folder = await createPrivateFolder({ at: tmpdir() });
  scope.defer('remove the backup and the baseline', async () => {
    showFixtures(false);
    await folder[Symbol.asyncDispose]();
  });
  showFixtures(true);
  const { ofProject } = drill;
  const ofStacks = { stacks, env, leftOut, allowed, nodes };
  const plain = { ...ofStacks, swarm, ofProject, addedVolumes: addedVolumes(targets) };
  await putFoldersOnDisk(plain);
  const storage = await openStorage(plain, drill.storage);
  const scripts = await listScriptsIn(drill.storage.paths, drill.read.base);
  if (scripts.length > 0) await Promise.all(swarm.nodes.map((node) => copyFiles(node, scripts)));
  reportFact({ event: 'adapted', differences: storage.differences });
  const { services, loops } = drill.job;
  const reach = withSystemTrust(drill.storage.pings.length > 0 ? services : [], storage.reach);
  const session = { ...plain, reach: await provideSleep(swarm, reach, loops) };
  const { started, ...app } = await (shared
    ? seedOnce({ drill, session, storage, shared })
    : startAndSeed(drill, session));
  const canStart = (key: string): Before => (started.includes(key) ? 'works' : 'fails');
  const calendar = new Calendar(drill, session, storage);
  return { ...app, session, storage, calendar, directory: folder.path, canStart, pings: [] };
}
