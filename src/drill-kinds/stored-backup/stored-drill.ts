// The drill of a stored backup, as a plan for the runner: its phases in order, and the file that implements each.
import { dirname } from 'node:path';
import { declare } from '../../drill/drill.ts';
import { STORED_BACKUP } from '../../drill/failure-class.ts';
import type { Drill } from '../../drill/plan.ts';
import type { BackupPlan, LostBackupPlan } from '../../drill/stored-plan.ts';
import { hasNoApplication } from '../../pipeline/deploy/session.ts';
import { findManifests } from '../../pipeline/locate/find-manifests.ts';
import { sourcesOf, storesOf } from '../../pipeline/locate/find-stored.ts';
import { describeConditions, objectivesOf } from '../../pipeline/plan/conditions.ts';
import { findMachineNeeds } from '../../pipeline/plan/machine-needs.ts';
import { readDrill, type ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { scopeOf } from '../../pipeline/plan/scope.ts';
import { coverageOfStack } from '../../pipeline/verify/checks/coverage.ts';
import { recordNewestRecords } from '../../pipeline/verify/checks/newest-records.ts';
import type { RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import { selectChecks } from '../../pipeline/verify/checks/select.ts';
import { areServicesUp } from '../../pipeline/verify/checks/services-up.ts';
import { askRestored } from '../../pipeline/verify/expect/ask-restored.ts';
import { questionsOf } from '../../pipeline/verify/expect/questions-of-drill.ts';
import { reportProduction } from '../../pipeline/verify/production/report-production.ts';
import { type BackupDrill, isDumpAlone } from '../../project/drill-file/definition.ts';
import { isUpgrade, listReplaced } from '../../project/drill-file/other-images.ts';
import { checkUnfilledLines } from '../../project/drill-file/placeholders.ts';
import { isInParts } from '../../project/drill-file/targets.ts';
import { checkNumbers } from '../../project/drill-file/unclear-numbers.ts';
import { findBackup, findOptionsOf, listBackups, readExternals } from '../../restorer/find-backup.ts';
import type { FoundBackup } from '../../restorer/found-backup.ts';
import { prepareSwarm, restoreBackup } from '../../restorer/restore-backup.ts';
import { isRestorable, restorerOf } from '../../restorer/restorer.ts';
import { monotonic } from '../../support/clock.ts';
import { DrillError } from '../../support/errors.ts';
import { reportFact } from '../../support/trace.ts';
import { withServers } from './dump-alone.ts';
import { recordIntervals } from './intervals.ts';
import { checkNeeds } from './needs.ts';
import { leastSpace } from './room.ts';
import { recordMigration, restoreForUpgrade } from './upgrade.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';

/** @throws DrillError `usage` */
export async function declareStoredDrill(
  file: string,
  written: BackupDrill,
  overrides: Overrides,
): Promise<Drill> {
  // The first `check` reuses the backup sources that were opened to read the compose files. It takes them out
  // of this list, so that their listings can be garbage-collected afterwards.
  const opened = [storesOf(dirname(file))];
  const generateStack = isDumpAlone(written) ? withServers : undefined;
  const read = await readDrill(file, written, { open: opened[0], generateStack, overrides }).catch(
    (error: unknown) => {
      if (error instanceof DrillError && error.blame === 'finding') return error;
      throw error;
    },
  );
  if (read instanceof DrillError) return declareLost(file, written, read);
  const { drill, base } = read;
  const restorer = restorerOf(read);
  const runner = isDumpAlone(written) ? 'dump' : 'yaml';
  const upgrade = listReplaced(read.stacks);
  let upAt: number | undefined;
  const plan: BackupPlan<FoundBackup, RestoredStacks> = {
    kind: 'stored-backup',
    ...describeConditions(read),
    ...describePlan(read),
    ...(isUpgrade(read) ? { upgrade } : isRestorable(read) && { isRestorable: true }),
    scope: scopeOf(written),

    // Before any node starts.
    ofMachine: () => findMachineNeeds(written, base, read.stacks),
    check: async (onFound, room) => [
      ...(await checkNeeds({
        ...read,
        options: findOptionsOf(read, opened.pop()),
        readExternals: (swarm) => readExternals(read, restorer, swarm),
        onFound,
        room,
      })),
      ...(await restorer.check()),
      ...(await checkNumbers(file, drill)),
      ...(await checkUnfilledLines(file)),
    ],
    listBackups: ({ at }) => listBackups(read, at),
    async find(context) {
      const found = await findBackup(read, restorer, context);
      for (const source of sourcesOf(found.stored)) reportFact({ event: 'source', ...source });
      for (const { target, item } of found.stored)
        reportFact({ event: 'saved', of: target.name, savedAt: item.changedAt.toISOString() });
      const history = { drillFile: file, reports: context.reports };
      return {
        ...found,
        ordinaryRuns: context.ordinaryRuns,
        manifestSearch: findManifests(found.stored, {
          setting: drill.manifest,
          at: found.at,
          history,
          isSwarm: drill.stack !== undefined,
        }),
      };
    },

    leastSpace: ({ found }) => leastSpace(found.stored, read),

    // On an empty swarm.
    prepare: (empty) => prepareSwarm(read, restorer, empty),
    restore: (empty) => (isUpgrade(read) ? restoreForUpgrade : restoreBackup)(read, restorer, empty),
    differences: ({ restored }) => restored.data.differences,
    expecting: ({ restored }) => ({
      ...restored,
      drill,
      questions: questionsOf(read, restored.asked, restored.found.stored),
      answers: [],
      servers: new Map(),
    }),
    async answers({ restored, reports }) {
      const { session, questions, answers, startedAt, runbook, found } = restored;
      // A query must not see the data before the application has migrated it.
      if (
        isUpgrade(read) &&
        (runner === 'dump' || (await areServicesUp(restored, { drillFile: file, reports })))
      )
        upAt = monotonic();
      // The servers of a dump alone have already responded, because their rows were counted.
      if (questions.length === 0 && runner === 'dump') return { answered: true };
      // A manifest may prove the data without an expectation. The recovery then ends when the services run.
      if (questions.length === 0 && found.manifests?.usable[0])
        return { answered: await areServicesUp(restored, { drillFile: file, reports }) };
      const isByRunbook = runbook !== undefined;
      answers.push(...(await askRestored(session, questions, { rto: drill.rto, startedAt, isByRunbook })));
      return { answered: answers.length > 0 && answers.every(({ reply }) => reply.holds) };
    },

    verify: ({ restored, reports, ...age }) =>
      selectChecks(restored, { runner, stages: ['arrival', 'data'], drillFile: file, reports, ...age }),
    async recordFacts({ restored }) {
      const { asked, found } = restored;
      if (found.manifests) await reportProduction(asked, found.manifests);
      await recordNewestRecords(restored);
      await recordIntervals(found.stored);
      if (isUpgrade(read)) await recordMigration(restored, upAt);
    },
    controls: ({ restored, reports, spare }) =>
      selectChecks(restored, { runner, stages: ['controls'], drillFile: file, reports, spare }),
    coverage: ({ restored, results }) => coverageOfStack(restored, results),
  };
  const title = isUpgrade(read)
    ? `rehearsal of an upgrade to ${upgrade.map(({ to }) => to).join(' and ')}`
    : (drill.title ?? titleOf(read));
  const declared = declare(title, file, plan);
  readOfDrills.set(declared, read);
  return declared;
}

/**
 * The backup lacks the compose files, or the dump of a drill without them. That is a failed drill, not a
 * usage error.
 */
function declareLost(file: string, written: BackupDrill, lost: DrillError): Drill {
  const isAlone = isDumpAlone(written);
  const plan: LostBackupPlan = {
    kind: 'stored-backup',
    failure: STORED_BACKUP,
    topology: { managers: 1, workers: 0 },
    objectives: objectivesOf(written),
    ...(written.tags && { tags: written.tags }),
    ...(written.formerly !== undefined && { formerly: written.formerly }),
    ...(isAlone && { hasNoApplication: true }),
    scope: scopeOf(written),
    ofMachine: () => findMachineNeeds(written, dirname(file)),
    check: async () => [
      {
        subject: isAlone ? 'restore' : 'compose files',
        state: 'missing',
        detail: lost.message,
        fix: lost.hint,
      },
    ],
    listBackups: async () => [],
    find: () => Promise.reject(lost),
  };
  const title =
    written.title ?? (isAlone ? 'restore of a dump' : 'does the last backup have the compose files?');
  const declared = declare(title, file, plan);
  readOfDrills.set(declared, lost);
  return declared;
}

const readOfDrills = new WeakMap<Drill, ReadDrill | DrillError>();

/**
 * Returns the fields and files of a drill of a stored backup; undefined for any other drill.
 * @throws DrillError if the backup lacks them
 */
export function readOf(drill: Drill): ReadDrill | undefined {
  const read = readOfDrills.get(drill);
  if (read instanceof DrillError) throw read;
  return read;
}

/** Returns the properties of the plan that don't depend on the contents of the backup. */
const describePlan = ({ stacks, targets }: ReadDrill) => ({
  failure: STORED_BACKUP,
  ...(targets.some(isInParts) && { inParts: targets.filter(isInParts).map(({ name }) => name) }),
  ...(hasNoApplication({ stacks }) && { hasNoApplication: true as const, hasFilesInBackup: true as const }),
  ...(stacks.some(({ backedUp }) => backedUp) && { hasFilesInBackup: true as const }),
});

function titleOf({ stacks, runbook }: ReadDrill): string {
  if (hasNoApplication({ stacks })) {
    const images = stacks.flatMap(({ services }) =>
      services.flatMap((one) => (one.database ? one.image : [])),
    );
    return `restore of a dump${images.length === 0 ? '' : ` into ${[...new Set(images)].join(', ')}`}`;
  }
  const names = stacks.map(({ name }) => name).join(', ');
  return runbook
    ? `restore of ${names || 'everything'} with ${runbook.name}`
    : `restore of ${names} from its backup`;
}
