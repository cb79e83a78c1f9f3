// Hands the restored stacks to the checks of the application.
import type { Check } from '../../../model/check.ts';
import type { RestoredApplication } from '../application/application.ts';
import { checkOfDatabases, checksOfData, checksOfServices } from '../application/checks.ts';
import { describeStored } from '../application/stored.ts';
import { servicesToStart } from '../../deploy/session.ts';
import { startEmpty } from './empty-stacks.ts';
import { isAsInProduction } from './matches-production.ts';
import { answeringServices, type CheckContext, remembering, type RestoredStacks } from './restored.ts';

/** A watched drill asks the same restored stacks again after each change of an expectation, which changes nothing of what these checks see. */
const madeOf = {
  data: new WeakMap<object, Check[]>(),
  databases: new WeakMap<object, Check[]>(),
  services: new WeakMap<object, Check[]>(),
};

/** Returns the checks of rows and files; none if only databases came back. */
export function dataCanBeUsed(restored: RestoredStacks, context: CheckContext): Check[] {
  const application: RestoredApplication = {
    ...applicationOf(restored),
    startedAt: restored.releasedAt ?? restored.startedAt,
    isAsInProduction: ({ volume }) => isAsInProduction(restored, volume.name),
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

/** Returns the checks of services and pages. If an expectation is not met, the drill has its result: no empty volumes are needed then. */
export function servicesWork(restored: RestoredStacks, context: CheckContext): Check[] {
  const { spare = async () => restored, mayDestroy = true } = context;
  const application = applicationOf(restored);
  if (!mayDestroy || restored.answers.some(({ reply }) => !reply.holds))
    return checksOfServices(application, remembering(restored, context));
  const withEmpty = { ...application, startEmpty: async () => startEmpty(await spare()) };
  const checks =
    madeOf.services.get(restored.data) ?? checksOfServices(withEmpty, remembering(restored, context));
  madeOf.services.set(restored.data, checks);
  return checks;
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
