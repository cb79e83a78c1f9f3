// `swarm-drill restore --check-only`: the checks at the end of a restore that need no backup, on an application that already runs.
import { patientLimit } from '../../drill/rto.ts';
import { findImage, toolsRecipe } from '../../lab/image/images.ts';
import type { ImageFact } from '../../lab/lab.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { type Filled, newRestored } from '../../pipeline/verify/checks/restored.ts';
import type { Expectation } from '../../project/drill-file/definition.ts';
import { findPath, usersOf } from '../../project/mounts/lookup.ts';
import { readLocal } from '../../project/sidecars/mounted-files.ts';
import { sessionOn } from '../../restorer/found-backup.ts';
import { requireAlone } from '../../restorer/machine/helper.ts';
import type { Machine } from '../../restorer/machine/machine.ts';
import { readOnMachines, startProbe } from '../../restorer/machine/probe.ts';
import { type MachineContainer, RealSwarm } from '../../restorer/machine/real-swarm.ts';
import type { Placement } from '../../restorer/plan/placement.ts';
import { findSidecars } from '../../restorer/plan/sidecars.ts';
import { bringTools } from '../../restorer/restore-targets.ts';
import { step } from '../../support/trace.ts';
import { requireRestorable } from './find-request.ts';
import { type Verdict, verdictOf } from './outcome/outcome.ts';
import { type Invocation, openMachines, requireSwarmForNodes } from './restore.ts';
import { checkDeployed, locateServices } from './running-services.ts';
import { checkRunning, selectQuestions } from './start-and-check.ts';

export interface CheckOnlyResult extends Verdict {
  readonly remarks: readonly string[];
}

const KINDS = ['expectation', 'services-run', 'application-answers'];
const NO_BACKUP = { stored: [], externals: [], swarm: undefined, ofProject: [], missingEntries: [] };

/** @param invocation has one drill @throws DrillError `usage`, `no-engine` and `busy`, as a restore does */
export async function checkOnly(invocation: Invocation): Promise<CheckOnlyResult> {
  const [name = '', drill] = [...invocation.drills][0] ?? [];
  // The checks do not depend on who has restored the application.
  const read = requireRestorable(name, drill && { ...drill, runbook: undefined });
  requireSwarmForNodes(invocation, [read]);
  await using opened = new AsyncDisposableStack();
  return await invocation.follow(name, async () => {
    const { machines, silent } = await openMachines(invocation, read, opened);
    await Promise.all(machines.map(keepImages));
    await Promise.all(machines.map(requireAlone));
    const remarks = silent.map(({ detail }) => detail);
    const { used, homes, unreached } = await locateServices(read, machines);
    if (unreached.length > 0) {
      const options = unreached.map((node) => `--node ssh://<user>@${node}`).join(' ');
      const reason = `some tasks are on other nodes. Run the command again with ${options}`;
      return { result: 'unproven', reason, checks: [], remarks };
    }
    const session = await openSession({ ...read, nodes: { ...read.nodes, homes } }, used, opened);
    const onRemark = (remark: string): void => void remarks.push(remark);
    const failed = await checkDeployed(read, session);
    const checks = failed ? [failed] : await checkApplication(read, session, invocation.reports, onRemark);
    return { ...verdictOf(checks, 'the services run'), remarks };
  });
}

/** A rollback or a retry may need the tools that a restore has left. */
async function keepImages({ engine, images }: Machine): Promise<void> {
  images.areNeeded = true;
  images.areNeeded = (await findImage(engine, toolsRecipe, 'registry')) !== undefined;
}

/** Leaves out the services that a restore holds back. */
async function openSession(
  read: ReadDrill,
  machines: Placement['machines'],
  opened: InstanceType<typeof AsyncDisposableStack>,
): Promise<Session> {
  const images = await step('get the tools', () => bringTools(machines, []));
  const { reference } = images.find(({ role }) => role === 'tools') as ImageFact;
  const probes: MachineContainer[] = [];
  for (const machine of machines) probes.push(opened.use(await startProbe(machine, reference)));
  const sidecars = await findSidecars(
    read,
    NO_BACKUP,
    async (path) => (await readOnMachines(probes, path)) ?? readLocal(path),
  );
  return {
    ...sessionOn(read, { swarm: new RealSwarm(probes, images), found: NO_BACKUP }),
    leftOut: new Set([...read.leftOut, ...sidecars.keys()]),
  };
}

function checkApplication(
  written: ReadDrill,
  session: Session,
  reports: string,
  onRemark: (remark: string) => void,
): ReturnType<typeof checkRunning> {
  // `not-older-than` counts from the backup. The RTO may be hours, and nobody waits that long for a check.
  const expect = written.drill.expect.map(withoutAge);
  const read = { ...written, drill: { ...written.drill, expect, rto: undefined } };
  const { drill, targets } = read;
  const data = { entries: new Map(), differences: [] };
  const filled: Filled = { session, drill, targets, found: NO_BACKUP, data, seconds: 0 };
  const options = { limit: patientLimit(), reports, onRemark, kinds: KINDS };
  const questions = selectQuestions(read, filled, options).filter(({ services, about: [mount], claim }) => {
    if (services.length > 0 || mount === undefined || isInUse(mount, session)) return true;
    onRemark(`not checked, because no running service mounts ${mount}: ${claim}`);
    return false;
  });
  return checkRunning(read, { ...newRestored(filled), questions }, options);
}

function withoutAge(expectation: Expectation): Expectation {
  if (!('not-older-than' in expectation)) return expectation;
  const { 'not-older-than': _, ...others } = expectation;
  return others;
}

/** Otherwise the volume may be missing, and Docker would create it for the check. */
function isInUse(mount: string, session: Session): boolean {
  const { stacks, leftOut, nodes } = session;
  return usersOf(findPath(mount, stacks), stacks).some(
    (user) => !leftOut.has(user) && (nodes.homes.has(user) || !orchestratorOf(session).hasNodes),
  );
}
