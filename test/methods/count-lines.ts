// Runs the lines that `init` prints for a backup job, as that job does: they write down what the drill then compares with.
import type { DatabaseKind } from '../../src/databases/all.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';
import { countLines } from '../../src/operations/init/count-lines.ts';
import { parseCounts } from '../../src/pipeline/verify/trends/counts-file.ts';
import type { ServiceFacts, StackFacts } from '../../src/project/compose/facts.ts';
import { textsOf } from '../../src/project/compose/raw.ts';

/** Returns the lines for a stack with the service `db`. */
export const linesFor = (
  name: string,
  database: DatabaseKind,
  volumes: readonly string[] = [],
  environment = {},
): string[] => {
  const stack = {
    name,
    files: [],
    services: [{ name: 'db', fullName: `${name}_db`, database, environment } as ServiceFacts],
    volumes: [],
  };
  return countLines(stack as Partial<StackFacts> as StackFacts, {
    db: {},
    ...Object.fromEntries(volumes.map((one) => [one, { files: '/' }])),
  });
};

const file = '/run/shop.dump.counts';

/** Returns what the lines count on the swarm's manager. */
export async function runCountLines(swarm: Swarm, name: string, database: DatabaseKind) {
  const node = await swarm.manager();
  const { Spec } = await node.engine.services.inspect(`${name}_db`);
  const environment = textsOf(Spec.TaskTemplate.ContainerSpec?.Env);
  await node.exec([
    'sh',
    '-ec',
    ['dump=/run/shop.dump', ...linesFor(name, database, [], environment)].join('\n'),
  ]);
  return parseCounts(await node.exec(['cat', file]), { file, service: 'db', volumes: [] }).counted;
}
