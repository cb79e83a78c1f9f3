// The checks that a restored application can live with its data. They need no line in the drill, and know no application by name.
import type { TablesByDatabase } from '../../../databases/list-tables.ts';
import { found as foundByRun } from '../../../drill/wording.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { notChecked, unproven } from '../../../model/observation.ts';
import { DrillError, reasonOf } from '../../../support/errors.ts';
import { once } from '../../../support/once.ts';
import { currentSignal, reportFact, step } from '../../../support/trace.ts';
import type { RestoredApplication } from './application.ts';
import { checkLogins } from './database-logins.ts';
import { excusing, type Judged, notCheckedFor, type Past, readPast, type Remembering } from './findings.ts';
import { judgeFolders, thingOf } from './folders-in-use.ts';
import { checkFiles } from './judge-files.ts';
import { checkDatabases } from './new-databases.ts';
import { checkRows } from './rows/rows-find-files.ts';
import { judgeAnswers, judgeServices } from './services/judge-services.ts';
import { awaitStartUp, lookWithData, lookWithoutData } from './services/look.ts';
import type { Seen } from './services/seen.ts';
import { describePossibleCause } from './services/wording.ts';
import { surveyFolders } from './survey.ts';
import {
  APPLICATION_ANSWERS,
  FILES_WHOLE,
  FOLDERS_IN_USE,
  found,
  NO_NEW_DATABASE,
  ROWS_FIND_FILES,
  SERVICES_RUN,
} from './wording/checks.ts';
import { DATABASE_LOGINS } from './wording/logins.ts';

/** The checks of rows and files, which only read. The first of them starts all three, side by side. */
export function checksOfData(application: RestoredApplication, memory: Remembering): Check[] {
  if (!application.findFolders) return [];
  const observe = async (subject: string, judge: (past: Past) => Promise<Judged>): Promise<Observation> => {
    const past = await readPast(subject, memory);
    return judge(past)
      .then((judged) => explainNoFiles(judged, application))
      .then(past.conclude, notMade);
  };
  const all = onceAsStep('read the restored files and rows', async () => {
    const survey = surveyFolders(application);
    // Each check reports that for itself.
    survey.catch(() => undefined);
    const [files, rows, folders] = await Promise.all([
      observe('/files', (past) => checkFiles(application, past)),
      observe('/rows', async (past) => {
        // A row's file could belong in any of the folders.
        const { isAll } = await findComplete(application);
        return checkRows(
          application,
          survey,
          excusing(past, () => isAll),
        );
      }),
      observe('/folders', async (past) => {
        const things = (await findComplete(application)).folders.map(thingOf);
        return judgeFolders(
          (await survey).folders,
          excusing(past, ({ thing }) => things.includes(thing)),
        );
      }),
    ]);
    const surveyed = await survey.catch(() => undefined);
    return { files, rows, folders, surveyed: surveyed?.folders ?? [] };
  });
  const files: Check = {
    kind: 'files-whole',
    ...FILES_WHOLE,
    required: true,
    covers: [],
    observe: async () => (await all()).files,
  };
  const rows: Check = {
    kind: 'rows-find-files',
    ...ROWS_FIND_FILES,
    required: true,
    covers: [],
    observe: async () => (await all()).rows,
  };
  const folders: Check = {
    kind: 'folders-in-use',
    ...FOLDERS_IN_USE,
    required: true,
    covers: [],
    async observe() {
      const { surveyed, folders: observation } = await all();
      for (const { entry, newest } of surveyed)
        if (entry !== undefined && newest !== undefined)
          reportFact({ event: 'newest-file', of: entry, changedAt: new Date(newest).toISOString() });
      return observation;
    },
  };
  return [files, rows, folders];
}

/** If the summary lists restored files, "no files" needs a reason. */
async function explainNoFiles(judged: Judged, { findSkipped }: RestoredApplication): Promise<Judged> {
  if (judged.whyNotChecked?.[0]?.code !== 'no-application-files') return judged;
  const skipped = ((await findSkipped?.()) ?? []).map(({ name, service }) => ({ volume: name, service }));
  return { ...judged, ...notCheckedFor([found('no-application-files', { skipped })]) };
}

/** Returns the folders that have all of production's files. That excuses absent files, but not broken ones: only a sample is hashed. */
async function findComplete({ findFolders, isAsInProduction }: RestoredApplication) {
  const all = (await findFolders?.()) ?? [];
  const matches = await Promise.all(all.map(async (folder) => isAsInProduction?.(folder)));
  const folders = all.filter((_, index) => matches[index] === true);
  return { folders, isAll: all.length > 0 && folders.length === all.length };
}

/** Returns the `observe` of a check that needs the services to have started. @param subject as for `readPast` */
const afterStartUp = (
  application: RestoredApplication,
  memory: Remembering,
  subject: string,
  judge: (past: Past) => Promise<Judged>,
): Check['observe'] =>
  once(async () => {
    const past = await readPast(subject, memory);
    return awaitServices(application, memory)
      .then(() => judge(past))
      .then(past.conclude, notMade);
  });

/** @param loaded what each server had before the application started */
export const checkOfDatabases = (
  application: RestoredApplication,
  loaded: ReadonlyMap<string, TablesByDatabase>,
  memory: Remembering,
): Check => ({
  kind: 'no-new-database',
  ...NO_NEW_DATABASE,
  required: true,
  covers: [],
  observe: afterStartUp(application, memory, '/databases', (past) =>
    checkDatabases(application.session, loaded, past),
  ),
});

export const checkOfLogins = (application: RestoredApplication, memory: Remembering): Check => ({
  kind: 'database-logins',
  ...DATABASE_LOGINS,
  required: true,
  covers: [],
  observe: afterStartUp(application, memory, '/logins', (past) => checkLogins(application, past)),
});

/** Waits until the services have finished starting, as far as they can. */
export const awaitServices = async (application: RestoredApplication, memory: Remembering): Promise<void> =>
  awaitStartUp(application, (await readPast('/services', memory)).usual);

/** What the drill itself can't do is never the fault of the backup. Only a server's refusal leaves the verdict as it is. */
function notMade(error: unknown): Observation {
  currentSignal().throwIfAborted();
  if (!(error instanceof DrillError) || error.blame !== 'finding') return failedItself(error);
  const reason = found('check-could-not-run', { error: reasonOf(error) });
  return notChecked(reason, { findings: [{ ...reason, is: 'remark' }] });
}

function failedItself(error: unknown): Observation {
  currentSignal().throwIfAborted();
  return unproven(foundByRun('check-crashed', { error: reasonOf(error), isTimeout: false }));
}

const onceAsStep = <T>(name: string, work: () => Promise<T>): (() => Promise<T>) =>
  once(() => step(name, work));

/**
 * The checks of services and pages. They come after all that reads the data: a request may change it, and a doubt empties the volumes.
 * @param findCause returns what is wrong with the drill, and may keep a service from working
 * @returns also `look`, which has to be called before anything else empties the volumes
 */
export function checksOfServices(
  restored: RestoredApplication,
  memory: Remembering,
  findCause: () => Promise<string | undefined>,
): { readonly checks: Check[]; readonly look: () => Promise<unknown> } {
  const look = onceAsStep('look at the services and their pages', async () => {
    const [ofServices, ofPages] = await Promise.all([
      readPast('/services', memory),
      readPast('/pages', memory),
    ]);
    const cause = await findCause();
    const looked = await lookWithData(restored, { services: ofServices.usual, pages: ofPages.usual });
    return { ofServices, ofPages, cause, looked };
  });
  // Not repeated if it fails: the volumes are empty by then.
  let last: ReturnType<typeof look> | undefined;
  const judgeBoth = async () => {
    const { ofServices, ofPages, cause, looked } = await (last ?? look());
    const application = {
      ...restored,
      whatMayLack: (service: string) =>
        (cause && describePossibleCause(cause)) ?? restored.whatMayLack(service),
    };
    const lookAtEmpty = (doubtful: readonly Seen[]) =>
      lookWithoutData(application, [...new Set(doubtful.map(({ service }) => service))]);
    const services = await judgeServices(looked, { application, past: ofServices, lookAtEmpty });
    const answers = await judgeAnswers(looked, { application, past: ofPages, lookAtEmpty });
    return { services: await ofServices.conclude(services), answers: await ofPages.conclude(answers) };
  };
  const all = once(() =>
    judgeBoth().catch((error: unknown) => ({ services: failedItself(error), answers: failedItself(error) })),
  );
  const run: Check = {
    kind: 'services-run',
    ...SERVICES_RUN,
    required: true,
    covers: ['services', 'tasks'],
    observe: async () => (await all()).services,
  };
  const answer: Check = {
    kind: 'application-answers',
    ...APPLICATION_ANSWERS,
    required: true,
    covers: [],
    observe: async () => (await all()).answers,
  };
  // The checks report its error.
  return { checks: [run, answer], look: () => (last ??= look()).catch(() => undefined) };
}
