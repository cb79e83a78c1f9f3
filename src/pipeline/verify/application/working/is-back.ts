// Whatever worked before the failure of a backup job drill has to work after it.
import { isAhead, recoveryDeadline } from '../../../../drill/rto.ts';
import type { Check } from '../../../../model/check.ts';
import { type Finding, joinMessages } from '../../../../model/finding.ts';
import { notChecked, observed } from '../../../../model/observation.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import { minutes, monotonic, seconds } from '../../../../support/clock.ts';
import { waitUntil } from '../../../../support/poll.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import { readLastError } from '../../../deploy/lives.ts';
import { explainMissing, findCrash } from '../../../deploy/running.ts';
import type { Session } from '../../../deploy/session.ts';
import { found as foundOfServices } from '../services/wording.ts';
import { portsOf } from '../../expect/proposal.ts';
import { runHealthcheck } from '../services/healthcheck.ts';
import { askFronts, findRunning, isAnswer, type Working } from './look.ts';
import { describeBack, found, IS_BACK } from './wording.ts';

interface Fault {
  readonly finding: Finding;
  /** Whether it looks like a slow start: a closed port, a gateway without its backend, a health check in its start period. */
  readonly isStarting: boolean;
}

/** How long anything may fail once the services run. A service that is still starting gets until the RTO. */
const PATIENCE = minutes(1);
const OF_GATEWAYS: readonly (number | null)[] = [502, 503, 504, null];

/** A page that was found must be found again. One that asked for a login, or was absent, must only not fail. */
const isAsGood = (before: number, status: number | null): boolean =>
  isAnswer(status) && (status < 400 || before >= 400);

async function findFaults(session: Session, { service, isHealthy, ports }: Working): Promise<Fault[]> {
  const subject = nameOf(service, session.stacks);
  const running = await findRunning(session, service);
  if (!running) {
    // Nothing is missing of a service that has exited with code 0, and is not restarted.
    const isStarting = (await explainMissing(session.swarm, service)) !== undefined;
    return [{ finding: found('service-not-back', { subject }), isStarting }];
  }
  const { container, listeners } = running;
  const pages = [...ports].flatMap(([port, before]) => (isAnswer(before) ? { port, before } : []));
  const [statuses, health] = await Promise.all([
    askFronts(
      running,
      pages.map(({ port }) => port),
      { startedAt: 0, before: () => 'fails' },
    ),
    isHealthy ? runHealthcheck(container) : undefined,
  ]);
  const closed = [...ports]
    .filter(([port, before]) => before !== null || portsOf(service).includes(port))
    .flatMap(([port]) => (listeners.some((one) => one.port === port) ? [] : port));
  const failing = pages
    .map((page) => ({ ...page, status: statuses.get(page.port) ?? null }))
    .filter(({ port, before, status }) => !closed.includes(port) && !isAsGood(before, status));
  const error = closed.length + failing.length > 0 ? await readLastError(container) : undefined;
  const { Status } = container.inspection.State.Health ?? {};
  const faults: Fault[] = [
    ...closed.map((port) => ({
      finding: found('port-not-back', { subject, port, error }),
      isStarting: Status !== 'unhealthy',
    })),
    ...failing.map((page) => ({
      finding: found('page-not-back', { subject, ...page, error }),
      isStarting: OF_GATEWAYS.includes(page.status),
    })),
  ];
  if (health?.passes !== false) return faults;
  const finding = found('health-not-back', { subject, output: health.output });
  return [...faults, { finding, isStarting: Status === 'starting' }];
}

/** Waits until everything works again, and returns what does not. */
export async function awaitBack(session: Session, working: readonly Working[]): Promise<Finding[]> {
  const usualEnd = monotonic() + scaled(PATIENCE);
  const deadline = recoveryDeadline(monotonic());
  const services = working.map(({ service }) => service);
  const isStillStarting = async (faults: readonly Fault[]): Promise<boolean> =>
    isAhead(deadline) &&
    faults.some(({ isStarting }) => isStarting) &&
    !(await findCrash(session.swarm, services));
  const look = async () => {
    const faults = (await Promise.all(working.map((one) => findFaults(session, one)))).flat();
    const [first] = faults;
    return first && (monotonic() < usualEnd || (await isStillStarting(faults)))
      ? { notYet: first.finding.text }
      : { done: faults.map(({ finding }) => finding) };
  };
  // This limit runs out only if the lab keeps failing.
  const limit = seconds(Math.max(usualEnd, deadline?.at ?? 0) - monotonic() + 60);
  return waitUntil('the application', look, { limit });
}

/** @param back returns what `awaitBack` has found @param hasWaited false if the services or the expectations were not back in time */
export const worksAsBefore = (
  working: readonly Working[],
  back: () => Promise<readonly Finding[]>,
  hasWaited: boolean,
): Check => ({
  kind: 'works-as-before',
  ...IS_BACK,
  ruleFiles: [
    'pipeline/verify/application/working/',
    'pipeline/verify/application/services/ask-pages.py',
    'pipeline/verify/application/services/healthcheck.ts',
  ],
  required: true,
  covers: [],
  async observe() {
    if (working.length === 0) return notChecked(foundOfServices('no-service-started', { isRestore: false }));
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
