// What a runbook has started, as the facts of stacks: a drill without `stack` asks this.
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ObjectFacts, Position, StackFacts } from '../../../project/compose/facts.ts';
import { describeServices } from '../../../project/compose/service.ts';
import type { Stacks } from '../../deploy/session.ts';
import { listServices, type Started } from './running-services.ts';

/** @param position of the runbook: no compose file is known */
export async function readStarted(
  swarm: Pick<Swarm, 'manager' | 'nodes'>,
  position: Position,
): Promise<StackFacts[]> {
  const byStack = Map.groupBy(await listServices(swarm), ({ stack }) => stack);
  return [...byStack].map(([stack, started]) => describeStack(stack, started, position));
}

function describeStack(name: string, started: readonly Started[], position: Position): StackFacts {
  /** `db` for `shop_db`, as its compose file has it. */
  const short = (fullName: string): string =>
    name !== '' && fullName.startsWith(`${name}_`) ? fullName.slice(name.length + 1) : fullName;
  const objects = (names: readonly string[]): ObjectFacts[] =>
    [...new Set(names)].map((fullName) => ({
      name: short(fullName),
      fullName,
      position,
      fields: {},
      driverOptions: {},
      isExternal: false,
      file: undefined,
      driver: undefined,
    }));
  const services = new Map(
    started.map(({ fullName, service }) => {
      const mounts = service.mounts.map((one) =>
        one.kind === 'volume' ? { ...one, source: short(one.source) } : one,
      );
      const own = { secrets: service.secrets.map(short), configs: service.configs.map(short) };
      return [short(fullName), { ...service, ...own, mounts }];
    }),
  );
  const all = started.map(({ service }) => service);
  const volumes = all.flatMap(({ mounts }) =>
    mounts.flatMap(({ kind, source }) => (kind === 'volume' ? source : [])),
  );
  return {
    name,
    files: [],
    envFiles: [],
    version: undefined,
    networks: [],
    variables: [],
    problems: [],
    services: describeServices(name, services, () => position).map((one) => ({
      ...one,
      fullName: started.find(({ fullName }) => short(fullName) === one.name)?.fullName ?? one.name,
    })),
    volumes: objects(volumes),
    secrets: objects(all.flatMap(({ secrets }) => secrets)),
    configs: objects(all.flatMap(({ configs }) => configs)),
  };
}

interface Seen<S> {
  readonly session: S;
  /** Also knows services of the compose files that were not started: a question about one of them is no mistake in the drill. */
  readonly forQuestions: S;
}

/**
 * Puts what the runbook has started in the place of the stacks that the drill does not name.
 * @param brought the compose files that it should have started, as far as they are known
 */
export async function seeStarted<S extends Stacks & { readonly swarm: Swarm }>(
  session: S,
  { brought, position }: { readonly brought: readonly StackFacts[]; readonly position: Position },
): Promise<Seen<S>> {
  const stacks = await readStarted(session.swarm, position);
  const services = stacks.flatMap((stack) => stack.services);
  const leftOut = services.filter((one) =>
    [one.name, one.fullName].some((name) => session.leftOut.has(name)),
  );
  const seen = { ...session, stacks, leftOut: new Set(leftOut.map(({ fullName }) => fullName)) };
  const names = new Set(services.map(({ name }) => name));
  const others = brought.map((stack) => ({
    ...stack,
    services: stack.services.filter(({ name }) => !names.has(name)),
    volumes: [],
  }));
  return { session: seen, forQuestions: { ...seen, stacks: [...stacks, ...others] } };
}
