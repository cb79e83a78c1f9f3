// Hands the restored stacks to the checks of the application.
import type { Check } from '../../../model/check.ts';
import type { RestoredApplication } from '../application/application.ts';
import {
  awaitServices,
  checkOfDatabases,
  checkOfLogins,
  checksOfData,
  checksOfServices,
} from '../application/checks.ts';
import { listServersWithClients } from '../application/database-logins.ts';
import { describeStored } from '../application/stored.ts';
import { servicesToStart } from '../../deploy/session.ts';
import { beforeEmptying, startEmpty } from './empty-stacks.ts';
import { isAsInProduction } from './matches-production.ts';
import { answeringServices, type CheckContext, remembering, type RestoredStacks } from './restored.ts';

/** A watched drill asks the same restored stacks again after each change of an expectation, which changes nothing of what these checks see. */
const madeOf = {
  data: new WeakMap<object, Check[]>(),
  databases: new WeakMap<object, Check[]>(),
  logins: new WeakMap<object, Check[]>(),
  services: new WeakMap<object, ReturnType<typeof checksOfServices>>(),
};

/** Returns the checks of rows and files; none if only databases came back. */
export function dataCanBeUsed(restored: RestoredStacks, context: CheckContext): Check[] {
  const application: RestoredApplication = {
    ...applicationOf(restored),
    startedAt: restored.releasedAt ?? restored.startedAt,
    isAsInProduction: ({ volume }) => isAsInProduction(restored, volume.name),
    atRestIn({ entry = '' }) {
      const arrived = restored.data.entries.get(entry);
      const { atRest = [] } = arrived?.kind === 'files' ? arrived : {};
      if (atRest instanceof Error) throw atRest;
      return atRest;
    },
  };
  const checks = madeOf.data.get(restored.data) ?? checksOfData(application, remembering(restored, context));
  madeOf.data.set(restored.data, checks);
  return checks;
}

/** Returns no check unless an SQL server was loaded, and another service started afterwards. */
export function noDatabaseIsNew(restored: RestoredStacks, context: CheckContext): Check[] {
  const { data, session } = restored;
  const { tables } = data;
  if (!tables?.size || servicesToStart(session).every(({ fullName }) => tables.has(fullName))) return [];
  const checks = madeOf.databases.get(data) ?? [
    checkOfDatabases(applicationOf(restored), tables, remembering(restored, context)),
  ];
  madeOf.databases.set(data, checks);
  return checks;
}

/** Returns no check unless a service names an account of an SQL server. */
export function passwordsAreRight(restored: RestoredStacks, context: CheckContext): Check[] {
  // A job drill compares the passwords with its baseline.
  if (restored.drill.backup || listServersWithClients(restored.session).length === 0) return [];
  const checks = madeOf.logins.get(restored.data) ?? [
    checkOfLogins(applicationOf(restored), remembering(restored, context)),
  ];
  madeOf.logins.set(restored.data, checks);
  return checks;
}

/** Returns the sentence about a wrong password that nobody has accepted. A service that fails then says nothing about the backup. */
export async function findWrongPassword(
  restored: RestoredStacks,
  context: CheckContext,
): Promise<string | undefined> {
  const seen = await passwordsAreRight(restored, context)[0]?.observe();
  return seen?.reasons?.find(({ code, is }) => code === 'database-password-refused' && is === 'doubt')?.text;
}

export const awaitStarted = (restored: RestoredStacks, context: CheckContext): Promise<void> =>
  awaitServices(applicationOf(restored), remembering(restored, context));

/** Returns the checks of services and pages. If an expectation is not met, the drill has its result: no empty volumes are needed then. */
export function servicesWork(restored: RestoredStacks, context: CheckContext): Check[] {
  const { spare = async () => restored, mayDestroy = true } = context;
  const application = applicationOf(restored);
  const make = (one: RestoredApplication) =>
    checksOfServices(one, remembering(restored, context), () => findWrongPassword(restored, context));
  const needsEmpty = mayDestroy && restored.answers.every(({ reply }) => reply.holds);
  const made = needsEmpty
    ? (madeOf.services.get(restored.data) ??
      make({ ...application, startEmpty: async () => startEmpty(await spare()) }))
    : make(application);
  if (needsEmpty) madeOf.services.set(restored.data, made);
  beforeEmptying(restored, made.look);
  return made.checks;
}

const applicationOf = ({
  session,
  drill,
  found,
  runbook,
  seconds,
  startedAt,
  answers,
}: RestoredStacks): RestoredApplication => ({
  ...describeStored(session, found.stored, { isByRunbook: runbook !== undefined }),
  startedAt,
  seconds,
  rpo: drill.rpo,
  rto: drill.rto,
  meantEmpty: Object.entries(drill.restore).flatMap(([name, entry]) => ('empty' in entry ? name : [])),
  answered: answeringServices({ answers }),
  startEmpty: undefined,
});
