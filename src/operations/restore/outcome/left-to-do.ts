// What people still have to do after a restore, with the commands for it.
import { releaseArguments, startConstraint, startLabel } from '../../../lab/swarm/service/hold.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { servicesOf } from '../../../pipeline/deploy/session.ts';
import { addedVolumes } from '../../../project/drill-file/targets.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { SERVICE_LABEL } from '../../../lab/swarm/service/containers.ts';
import { tiedServices } from '../../../restorer/deploy/stacks.ts';
import { typedCompose } from '../../../restorer/deploy/users-docker.ts';
import { dockerOn, type Machine } from '../../../restorer/machine/machine.ts';
import type { Archiver } from '../../../restorer/plan/archiving.ts';
import { hasService, type RestoreRequest, stackOf } from '../../../restorer/plan/request.ts';
import { replaceLostNodes, type Task } from '../../../restorer/plan/missing-nodes.ts';
import { homesOf } from '../../../restorer/plan/placement.ts';
import type { RestorePlan } from '../../../restorer/plan/plan.ts';
import { waitingServices } from '../../../restorer/plan/services.ts';
import { withoutAnySecret } from '../../../support/redaction/names.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Stopped } from '../../../restorer/machine/record.ts';
import { adviseOnArchiving, AFTER_TRIAL } from './archiving.ts';
import { adviseOlderBackup, type Outcome } from './outcome.ts';

const say = (text: string): Task => ({ text, commands: [] });
const withCommands = (text: string, commands: readonly string[]): Task[] =>
  commands.length === 0 ? [] : [{ text, commands }];

interface Observed {
  /** The containers that ran before the restore. */
  readonly ran: readonly Stopped[];
  /** In the order of the plan's machines, the images that services which wait still lack. */
  readonly missingImages: readonly (readonly string[])[];
  /** The restored servers that archive their log. */
  readonly archiving: readonly Archiver[];
}

export async function listLeftToDo(
  plan: RestorePlan,
  result: Outcome['result'],
  { ran, missingImages, archiving }: Observed,
): Promise<Task[]> {
  const { request, placement, survey } = plan;
  const [machine] = placement.machines;
  const isTrial = request.purpose === 'trial';
  const onNewMachine = (text: string): Task[] => (request.only || isTrial ? [] : [say(text)]);
  const inactive = ran.filter(
    ({ id, service }) => service === '' && survey.machines[0]?.containers.some(({ Id }) => Id === id),
  );
  return [
    ...onNewMachine(
      'If this is a new machine, make sure that the old machine is off, and stays off: two running copies of the application would both send mail and make backups.',
    ),
    ...adviseOnArchiving(request, archiving),
    ...(await ofExpectations(plan)),
    ...(isTrial ? AFTER_TRIAL : [say(adviseOnUse(request, result))]),
    ...plan.machines.flatMap(({ machine: { name } }, index) =>
      (missingImages[index] ?? []).map((image) =>
        say(
          `Pull, build or load the image ${image} on ${name}. The restore could not get it, and a service that waits needs it.`,
        ),
      ),
    ),
    ...(isTrial ? [] : await ofWaiting(plan, ran)),
    ...withCommands(
      'These containers belong to no active service, and were stopped. Start those that you need:',
      [...new Set(inactive.map(({ name }) => dockerOn(machine, 'start', name)))],
    ),
    ...onNewMachine(
      'Recreate anything that the compose files do not define, such as a cron job for backups.',
    ),
    ...nameAddedVolumes(plan),
    ...(orchestratorOf(request).hasNodes ? await ofSwarm(plan) : []),
  ];
}

function adviseOnUse(request: RestoreRequest, result: Outcome['result']): string {
  if (result === 'check-failed')
    return `Do not send users to the restored application yet. Fix the cause of the failed check. Then run the same command again. If the backup is at fault, ${adviseOlderBackup(request)}.`;
  if (result === 'unproven')
    return `Look into the check that is unproven before you send users to the restored application. If the backup lacks data, ${adviseOlderBackup(request)}.`;
  if (request.only)
    return 'Check the application. The restore targets that you did not select with --only are unchanged, so they may be newer than the restored data.';
  return `Check the application. Then point its DNS records to ${orchestratorOf(request).words.machines}.`;
}

async function ofWaiting(
  { request, placement, survey }: RestorePlan,
  ran: readonly Stopped[],
): Promise<Task[]> {
  const waiting = waitingServices(request).filter(({ fullName }) =>
    request.only && orchestratorOf(request).reusesContainers
      ? ran.some(({ service }) => service === fullName)
      : survey.scope.stopped.has(fullName),
  );
  return withCommands(
    'Start the services that wait, once you trust the data. Backups of a bad restore can push good backups out of the retention period:',
    await typeStarts(request, placement.machines[0], waiting),
  );
}

async function ofExpectations(plan: RestorePlan): Promise<Task[]> {
  const text = 'These expectations may change data, so they were not run. Run them if they are harmless:';
  const published = commandsOf(plan.request).map(
    ({ in: name }) => `# the \`command\` for ${name} in the drill file`,
  );
  return withCommands(text, await typeExpectations(plan)).map((task) => ({ ...task, published }));
}

const commandsOf = ({ drill }: Pick<RestoreRequest, 'drill'>) =>
  drill.expect.flatMap((one) =>
    'command' in one
      ? { in: one.in, argv: typeof one.command === 'string' ? ['sh', '-c', one.command] : one.command }
      : [],
  );

const typeExpectations = ({ request, placement: { machines, allowed } }: RestorePlan): Promise<string[]> =>
  Promise.all(
    commandsOf(request).map(async ({ in: name, argv: written }) => {
      const argv = written.map(withoutAnySecret);
      const service = findService(name, request.stacks, 'expect');
      const machine = allowed.get(service.fullName)?.[0] ?? machines[0];
      if (service.inProject)
        return typedCompose({ request, machine, stack: stackOf(service, request) }, [
          'exec',
          '-T',
          service.name,
          ...argv,
        ]);
      const label = `${SERVICE_LABEL}=${service.fullName}`;
      const running = await Promise.all(
        machines.map(({ engine }) => engine.containers.list({ filters: { label: [label] } })),
      );
      const node = machines[running.findIndex((all) => all.length > 0)] ?? machine;
      return `${dockerOn(node, 'exec')} "$(${dockerOn(node, 'ps', '-q', '-f', `label=${label}`)} | head -n 1)" ${commandLine(argv)}`;
    }),
  );

const typeStarts = (
  request: RestoreRequest,
  machine: Machine,
  services: readonly ServiceFacts[],
): Promise<string[]> =>
  Promise.all(
    services.map(async (service) =>
      service.inProject
        ? typedCompose({ request, machine, stack: stackOf(service, request) }, [
            'up',
            '--detach',
            '--no-recreate',
            service.name,
          ])
        : dockerOn(machine, ...releaseArguments(service.fullName)),
    ),
  );

const nameAddedVolumes = ({ request, places }: RestorePlan): Task[] =>
  servicesOf(request).flatMap(({ name, fullName }) =>
    [...(addedVolumes(request.targets).get(fullName) ?? [])]
      .filter(([volume]) => places.some(({ source, entries }) => source === volume && entries.length > 0))
      .map(([volume, path]) =>
        say(
          `The restore put the data of service ${name} into the volume ${volume}, because the compose file mounts no named volume at ${path}. Add the external volume ${volume} to service ${name} in the compose file, at that path. Otherwise, a new container would start without the restored data.`,
        ),
      ),
  );

async function ofSwarm(plan: RestorePlan): Promise<Task[]> {
  const { request, placement } = plan;
  const [manager] = placement.machines;
  const held = (await manager.engine.services.list())
    .filter(({ Spec }) => Spec.TaskTemplate.Placement?.Constraints?.includes(startConstraint(Spec.Name)))
    .map(({ Spec }) => Spec.Name)
    .filter((name) => !hasService(request, name))
    .filter((name) => !placement.members.some(({ Spec }) => Spec.Labels?.[startLabel(name)] === 'yes'));
  return [
    ...tiedServices(plan).map(({ name, fullName }) =>
      say(
        `The data of service ${name} is on node ${homesOf(placement).get(fullName)}, and the service is pinned to that node only until your next \`docker stack deploy\`. Add a placement constraint for that node to the compose file.`,
      ),
    ),
    ...withCommands(
      'Other services of the swarm are held back. Restore them with their own drills or, if they need no data, start them:',
      held.sort().map((name) => dockerOn(manager, ...releaseArguments(name))),
    ),
    ...replaceLostNodes(placement),
  ];
}
