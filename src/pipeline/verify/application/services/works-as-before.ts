// Whatever worked before the failure of a backup job drill has to work after it.
import { DEFAULT_LIMIT, isAhead, recoveryDeadline } from '../../../../drill/rto.ts';
import type { Check } from '../../../../model/check.ts';
import { type Finding, joinMessages } from '../../../../model/finding.ts';
import { notChecked, observed } from '../../../../model/observation.ts';
import { monotonic, seconds } from '../../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../../support/poll.ts';
import { findCrash } from '../../../deploy/running.ts';
import type { Session } from '../../../deploy/session.ts';
import { portsOf } from '../../expect/proposal.ts';
import { CLIENT_ERROR, type Probes, SERVER_ERROR } from './probes.ts';
import type { Before } from './seen.ts';
import { NO_DEADLINES } from './start-deadlines.ts';
import { type Visit, visitServices } from './visit.ts';
import { describeBack, found, IS_BACK } from './wording.ts';
import { isAnswer, type Working } from './working.ts';

const asProbes = ({ service, isHealthy, ports }: Working): Probes => ({
  ports: [...ports.keys()].filter((port) => ports.get(port) !== null || portsOf(service).includes(port)),
  needsHealth: isHealthy,
  failsFrom(port) {
    const status = ports.get(port);
    if (!isAnswer(status)) return undefined;
    // A page that was found must be found again. One that asked for a login, or was absent, must only not fail.
    return status < CLIENT_ERROR ? CLIENT_ERROR : SERVER_ERROR;
  },
});

/** Waits until everything works again, and returns what does not. */
export async function awaitBack(session: Session, working: readonly Working[]): Promise<Finding[]> {
  const startedAt = monotonic();
  const deadline = recoveryDeadline(startedAt);
  const all = working.map(({ service }) => service);
  const probes = new Map(working.map((one) => [one.service.fullName, asProbes(one)]));
  // A visit must end in time to notice a crash. Whether the services keep running is checked later, outside of the RTA.
  const usual = { before: (): Before => 'works', deadlines: NO_DEADLINES };
  const looking = { ...usual, session, startedAt, probes, answered: new Set(probes.keys()) };
  let pending = working;
  let wasStarting = true;
  const look = async (): Promise<Answer<Finding[]>> => {
    const services = pending.map(({ service }) => service);
    const visits = await visitServices(services, looking, { ...usual, withPages: false });
    const faults = pending.map((one, index) => listFaults(one, visits[index] as Visit));
    pending = pending.filter((_, index) => faults[index]?.length);
    const isStarting = isAhead(deadline) && visits.some(looksSlow) && !(await findCrash(session.swarm, all));
    // A service may have failed only because another one was still starting, so it gets one more visit after that.
    const goesOn = isStarting || wasStarting;
    wasStarting = isStarting;
    const [first] = faults.flat();
    return first && goesOn ? { notYet: first.text } : { done: faults.flat() };
  };
  // This limit runs out only if the lab keeps failing.
  const limit = seconds(Math.max(0, (deadline?.at ?? 0) - startedAt) + 2 * DEFAULT_LIMIT);
  return waitUntil('the application', look, { limit });
}

const OF_GATEWAYS: readonly (number | null)[] = [502, 503, 504, null];

/** Whether it looks like a slow start: no container yet, a closed port, a gateway without its backend, a health check in its start period. */
function looksSlow({ seen, container, health, fronts }: Visit): boolean {
  const { Status } = container?.inspection.State.Health ?? {};
  return (
    (seen.some(({ trouble }) => trouble) && Status !== 'unhealthy') ||
    (health?.trouble !== undefined && Status === 'starting') ||
    fronts.some((front) => typeof front !== 'string' && front.trouble && OF_GATEWAYS.includes(front.status))
  );
}

function listFaults(before: Working, { seen, container, health, fronts }: Visit): Finding[] {
  const [{ thing: subject }, ...ports] = seen;
  // This includes a service that has exited with code 0.
  if (!container) return [found('service-not-back', { subject })];
  const closed = asProbes(before).ports.flatMap((port) => {
    const trouble = ports.find(({ thing }) => thing === `${subject}:${port}`)?.trouble;
    return trouble ? found('port-not-back', { subject, port, error: trouble.error }) : [];
  });
  const failing = fronts.flatMap((front) => {
    if (typeof front === 'string' || !front.trouble) return [];
    const { address, status, error } = front;
    const was = before.ports.get(address.port);
    return isAnswer(was) ? found('page-not-back', { ...address, before: was, status, error }) : [];
  });
  const unhealthy = health?.trouble
    ? [found('health-not-back', { subject, output: health.trouble.error })]
    : [];
  return [...closed, ...failing, ...unhealthy];
}

/** @param back returns what `awaitBack` has found @param hasWaited false if the services or the expectations were not back in time */
export const worksAsBefore = (
  working: readonly Working[],
  back: () => Promise<readonly Finding[]>,
  hasWaited: boolean,
): Check => ({
  kind: 'works-as-before',
  ...IS_BACK,
  ruleFiles: ['pipeline/verify/application/services/'],
  required: true,
  covers: [],
  async observe() {
    if (working.length === 0) return notChecked(found('no-service-started', { isRestore: false }));
    if (!hasWaited && !recoveryDeadline(monotonic())) return notChecked(found('recovery-failed-already'));
    const differences = await back();
    const counts = {
      services: working.length,
      healthchecks: working.filter(({ isHealthy }) => isHealthy).length,
      pages: working.flatMap(({ ports }) => [...ports.values()].filter(isAnswer)).length,
    };
    const detail = differences.length > 0 ? joinMessages(differences) : describeBack(counts);
    const compared = Math.max(counts.services + counts.healthchecks + counts.pages, differences.length);
    return observed({ compared, differences, detail });
  },
});
