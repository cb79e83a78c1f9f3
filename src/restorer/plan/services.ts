// What the plan says of the compose files: what starts, what it may do to the machine, and what only a lab can run.
import { dirname } from 'node:path';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { nameOf } from '../../project/compose/names.ts';
import { fieldsOf, textOf } from '../../project/compose/raw.ts';
import { externalNetworksOf, listExternalValues } from '../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { servicesOf } from '../../pipeline/deploy/session.ts';
import { loadingServers } from '../../project/drill-file/early-services.ts';
import { copiesOf } from '../../project/drill-file/targets.ts';
import { isPerTask } from '../../project/mounts/data.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { isInNetworkOf } from '../../project/sidecars/of-stacks.ts';
import { allServices, holdingSidecars, type RestoreRequest } from './request.ts';
import type { Place } from './places.ts';
import { note, ok, type Row, stop } from './row.ts';
import { describeSourceWriters } from './source-writers.ts';
import { judgeVariables } from './variables.ts';
import { powersOf } from '../../project/compose/powers.ts';

/** The subject of the row that names the sidecars which a drill starts, and a restore does not. */
export const SIDECARS = 'may make backups, and will wait for you';

/** Returns the services that the restore starts. One in `leave-out` is among them if another needs its network. The users of a sidecar's network wait with it. */
export function startedServices(request: RestoreRequest): ServiceFacts[] {
  const started = servicesOf(holdingSidecars(request));
  return allServices(request).filter(
    (service) => started.includes(service) || started.some((other) => isInNetworkOf(other, service)),
  );
}

export const waitingServices = (request: RestoreRequest): ServiceFacts[] =>
  allServices(request).filter((one) => !startedServices(request).includes(one));

export async function describeServices(request: RestoreRequest, places: readonly Place[]): Promise<Row[]> {
  const { stacks } = request;
  const list = (services: readonly ServiceFacts[]): string =>
    services.map((one) => nameOf(one, stacks)).join(', ');
  const outside = places.filter(
    ({ source, entries }) =>
      entries.length > 0 &&
      source.startsWith('/') &&
      !stacks.some(({ files: [file = ''] }) => isWithin(source, dirname(file))),
  );
  const sidecars = waitingServices(request).filter(
    ({ fullName }) => request.sidecars.has(fullName) && !request.leftOut.has(fullName),
  );
  const unset = stacks.flatMap(({ variables }) =>
    variables.filter(({ isSet }) => !isSet).map(({ name }) => name),
  );
  return [
    ...stacks.map(({ name, project, files }) =>
      ok(`${project ? 'project' : 'stack'} ${name}`, files.join(', ')),
    ),
    ok('will start', list(startedServices(request))),
    note(
      'will wait for you',
      request.only ? '' : list(waitingServices(request).filter((one) => !sidecars.includes(one))),
    ),
    note(
      SIDECARS,
      sidecars.map((one) => `${nameOf(one, stacks)} (${request.sidecars.get(one.fullName)})`).join(', '),
    ),
    describeSourceWriters(request, startedServices(request)),
    ...findWaitingServers(request),
    ok('external networks, created if missing', externalNetworksOf(stacks).join(', ')),
    ...stacks.flatMap((stack) =>
      stack.services.map((one) => note(nameOf(one, stacks), describePowers(one, stack).join('; '))),
    ),
    note('filled outside of the project', outside.map(({ source }) => source).join(', ')),
    note(
      'variables without a value',
      [...new Set(unset)].join(', '),
      'Add them to `env:` in the drill file, or the services get empty values.',
    ),
    ...(await judgeVariables(request)),
    ...(request.files.areProvidedFor ? [] : findImpossible(request, places)),
  ].filter(({ detail }) => detail !== '');
}

/** A server that loads a backup waits only if it shares the network of a sidecar. */
const findWaitingServers = ({ targets, sidecars, stacks }: RestoreRequest): Row[] =>
  [...new Set(loadingServers(targets))]
    .filter(({ fullName }) => sidecars.has(fullName))
    .map((server) =>
      stop(
        nameOf(server, stacks),
        `${sidecars.get(server.fullName)}, so it cannot load its backup without starting a backup job`,
        `In the compose file, remove \`network_mode\` from ${server.name}, and let the sidecar use \`network_mode: service:${server.name}\` instead.`,
      ),
    );

const describePowers = (service: ServiceFacts, { project }: StackFacts): string[] => [
  ...powersOf(service, fieldsOf(fieldsOf(project?.config.services)[service.name])),
  ...(service.inProject?.networkMode === 'host' ? ['uses the host network'] : []),
];

function findImpossible(request: RestoreRequest, places: readonly Place[]): Row[] {
  const isFilled = (volume: string): boolean =>
    places.some(({ source, entries }) => source === volume && entries.length > 0) ||
    // `validate` does not look into a backup that has to be fetched first.
    request.targets.flatMap(copiesOf).includes(volume);
  const volumes = request.stacks.flatMap(({ volumes, services }) =>
    volumes
      .filter(({ fullName }) => isFilled(fullName))
      .flatMap(({ name, fields }) => {
        const isOfCluster = services.some(({ mounts }) =>
          mounts.some((one) => one.source === name && one.isOfCluster),
        );
        if (isOfCluster || isPerTask(textOf(fields.name).replaceAll(/\{\{\s*\.Task\.Slot\s*\}\}/g, '')))
          return stop(
            `volume ${name}`,
            `${isOfCluster ? 'is a cluster volume' : 'has a template in its name'}, so it is not available before a task starts, and \`swarm-drill restore\` cannot fill it`,
            'Use an ordinary volume with a fixed name. Or set the restore target of the volume to { empty: <why> } in the drill file, and restore the data yourself.',
          );
        return isPerTask(textOf(fields.name))
          ? note(
              `volume ${name}`,
              'each task has its own volume, and only the volume of the first task is restored',
            )
          : [];
      }),
  );
  const values = (orchestratorOf(request).storesSecrets ? [] : listExternalValues(request.stacks)).map(
    ({ kind, name }) =>
      stop(
        `${kind} "${name}"`,
        `the compose file declares it as \`external\`, but \`docker compose\` does not support external ${kind}s`,
        `In the compose file, read the ${kind} from a file with \`file:\`. Then, in the drill file, remove "${name}" from \`${kind}s:\`.`,
      ),
  );
  return [...volumes, ...values];
}
