// What a restore knows because it has started the services, and `--check-only` has to find out: whether they are deployed, and where.
import { observeOwn, runCheck } from '../../drill/run-check.ts';
import type { Member } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { CheckResult } from '../../model/check.ts';
import { joinMessages } from '../../model/finding.ts';
import { observed } from '../../model/observation.ts';
import { listOwn } from '../../pipeline/deploy/containers.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { nodeOfProjects } from '../../pipeline/deploy/project/run-compose.ts';
import { servicesOf, servicesToStart, type Session } from '../../pipeline/deploy/session.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { asDown, listTrouble } from '../../pipeline/verify/application/services/look-at-service.ts';
import { SERVICES_ARE_UP } from '../../pipeline/verify/application/wording/checks.ts';
import { portsOf } from '../../pipeline/verify/expect/proposal.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { nameOf } from '../../project/compose/names.ts';
import { isReady, type Placement } from '../../restorer/plan/placement.ts';
import { listApplication } from '../../restorer/plan/sidecars.ts';

interface Locations {
  /** The first machine, and each other one that is a node of its swarm, once. */
  readonly used: Placement['machines'];
  /** By the full name of a service, the name of a machine with one of its tasks. */
  readonly homes: Map<string, string>;
  /** Host names of the nodes that have a task, and are not among the machines. */
  readonly unreached: readonly string[];
}

export async function locateServices(read: ReadDrill, machines: Placement['machines']): Promise<Locations> {
  const [first] = machines;
  const homes = new Map<string, string>();
  if (!orchestratorOf(read).hasNodes || !first.info.Swarm.ControlAvailable)
    return { used: [first], homes, unreached: [] };
  const { engine } = first;
  const [services, tasks, members] = await Promise.all([
    engine.services.list(),
    engine.tasks.list({ 'desired-state': ['running'] }),
    engine.nodes.list(),
  ]);
  const names = servicesOf(read).map(({ fullName }) => fullName);
  const machineOf = ({ ID }: Member) => machines.find(({ info }) => info.Swarm.NodeID === ID);
  const others = members.flatMap((member) => machineOf(member) ?? []).filter((one) => one !== first);
  const unreached = new Set<string>();
  for (const { ServiceID, NodeID } of tasks) {
    const name = services.find(({ ID }) => ID === ServiceID)?.Spec.Name ?? '';
    const member = members.find((one) => one.ID === NodeID && isReady(one));
    if (!member || !names.includes(name)) continue;
    const machine = machineOf(member);
    if (machine) homes.set(name, machine.name);
    else unreached.add(member.Description.Hostname);
  }
  return { used: [first, ...others], homes, unreached: [...unreached] };
}

/**
 * Finds the services that were removed, scaled to 0 or stopped. The checks of a restore would take them for finished jobs.
 * @returns the failed check; undefined if there is no such service
 */
export async function checkDeployed(read: ReadDrill, session: Session): Promise<CheckResult | undefined> {
  const services = servicesToStart(session);
  const application = listApplication(read);
  const reasons = await Promise.all(
    services.map((service) =>
      service.inProject ? explainStopped(session, service, application) : explainRemoved(session, service),
    ),
  );
  const differences = services.flatMap((service, index) => {
    const reason = reasons[index];
    const thing = nameOf(service, session.stacks);
    return reason === undefined
      ? []
      : listTrouble(asDown({ key: service.fullName, thing, service }, `${thing} ${reason}`));
  });
  if (differences.length === 0) return undefined;
  const observe = async () =>
    observed({ compared: services.length, differences, detail: joinMessages(differences) });
  return runCheck(
    { kind: 'services-run', ...SERVICES_ARE_UP, required: true, covers: [], observe },
    false,
    observeOwn,
  );
}

async function explainRemoved({ swarm }: Session, service: ServiceFacts): Promise<string | undefined> {
  const { engine } = await swarm.manager();
  const deployed = (await engine.services.list()).find(({ Spec }) => Spec.Name === service.fullName);
  if (!deployed) return 'is not deployed';
  return service.replicas > 0 && deployed.Spec.Mode?.Replicated?.Replicas === 0
    ? 'is scaled to 0'
    : undefined;
}

/** Docker does not say whether a container that exited with code 0 was stopped, so only its definition tells a server from a job. */
async function explainStopped(
  { swarm }: Session,
  service: ServiceFacts,
  application: readonly string[],
): Promise<string | undefined> {
  const { engine } = nodeOfProjects(swarm);
  const containers = await listOwn(engine, service.fullName);
  if (containers.length === 0) return 'has no container';
  const isServer = portsOf(service).length > 0 || application.includes(service.fullName);
  for (const { Id } of containers) {
    const { State, HostConfig } = (await ignoreNotFound(engine.containers.inspect(Id))) ?? {};
    if (State?.Status === 'paused') return 'is paused';
    const restarts = ['always', 'unless-stopped'].includes(HostConfig?.RestartPolicy?.Name ?? '');
    if (State?.Status === 'exited' && State.ExitCode === 0 && (isServer || restarts)) return 'is stopped';
  }
  return undefined;
}
