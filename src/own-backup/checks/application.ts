// Hands what a drill file has restored to the checks of the application.
import type { Check } from '../../model/check.ts';
import type { RestoredApplication } from '../application/application.ts';
import { checksOfData, checksOfServices } from '../application/checks.ts';
import type { Remembering } from '../application/findings.ts';
import { describeStored } from '../application/stored.ts';
import type { Memory } from './changes.ts';
import { startEmpty } from './empty-stacks.ts';
import type { RestoredStacks } from './restored.ts';

/** A watched drill asks the same restored stacks again after each change of an expectation, which changes nothing of what these checks see. */
const madeOf = { data: new WeakMap<object, Check[]>(), services: new WeakMap<object, Check[]>() };

/** Returns the checks of rows and files; none if only databases came back. */
export function dataCanBeUsed(restored: RestoredStacks, memory: Memory): Check[] {
  const checks =
    madeOf.data.get(restored.data) ?? checksOfData(applicationOf(restored), remembering(restored, memory));
  madeOf.data.set(restored.data, checks);
  return checks;
}

/** Returns the checks of services and pages. If an expectation is not met, the drill has its result: no empty volumes are needed then. */
export function servicesWork(restored: RestoredStacks, memory: Memory): Check[] {
  const { spare = async () => restored } = memory;
  const application = applicationOf(restored);
  if (restored.answers.some(({ reply }) => !reply.holds))
    return checksOfServices(application, remembering(restored, memory));
  const withEmpty = { ...application, startEmpty: async () => startEmpty(await spare()) };
  const checks =
    madeOf.services.get(restored.data) ?? checksOfServices(withEmpty, remembering(restored, memory));
  madeOf.services.set(restored.data, checks);
  return checks;
}

const remembering = ({ found }: RestoredStacks, { drillFile, reports }: Memory): Remembering => ({
  drillFile,
  reports,
  isAside: found.at !== undefined,
});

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
  answered: new Set(answers.flatMap(({ question }) => question.services.map(({ fullName }) => fullName))),
  startEmpty: undefined,
});
