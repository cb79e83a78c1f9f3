// A service that Swarm may move is blamed only if the failure has replaced its task.
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { runCheck } from '../../../../../../../src/drill/run-check.ts';
import { planNodes } from '../../../../../../../src/pipeline/deploy/nodes.ts';
import type { Session } from '../../../../../../../src/pipeline/deploy/session.ts';
import { findPlacement } from '../../../../../../../src/pipeline/verify/baseline/job/placement/movable.ts';
import { placementChecks } from '../../../../../../../src/pipeline/verify/baseline/job/placement/stay-with-data.ts';
import { listDataMounts } from '../../../../../../../src/pipeline/verify/baseline/stack/data-mounts.ts';
import type { StackContainer } from '../../../../../../../src/pipeline/verify/baseline/stack/service-containers.ts';
import { codesOf } from '../../../../../../support/findings.ts';
import { createInMemorySwarm } from '../../../../../../support/in-memory-swarm.ts';
import { readFiles } from '../../../../../project/compose/files.ts';

/** What has become of the service's task. A total loss leaves no container to look at. */
type Fate = 'survives' | 'is replaced' | 'is moved' | 'is lost with all nodes';

async function judge(fate: Fate, directories: readonly string[]): Promise<string[]> {
  const web = { image: 'a', volumes: ['uploads:/uploads', ...directories] };
  const stack = await readFiles({ 'shop.yml': stringify({ services: { web }, volumes: { uploads: {} } }) });
  const stacks = [stack];
  const nodes = planNodes(stack.services, { managers: 1, workers: 1 }, undefined, stacks);
  const read = { stacks, leftOut: new Set<string>(), nodes };
  const placement = findPlacement(read, listDataMounts(read, { targets: [], storagePaths: [] }), []);
  const { swarm } = createInMemorySwarm({}, { workers: 1 });

  const container = (Id: string, isAtHome = true) =>
    ({
      service: stack.services[0],
      node: swarm.nodes.find(({ name }) => (name === nodes.homes.get('shop_web')) === isAtHome),
      inspection: { Id, State: { Running: true } },
    }) as StackContainer;
  const later = container(fate === 'survives' ? 'old' : 'new', fate !== 'is moved');
  const moves =
    fate === 'is lost with all nodes' ? undefined : { before: [container('old')], beforeRestore: [later] };
  const [check] = placementChecks({ ...read, swarm } as unknown as Session, placement, moves);
  const result = check && (await runCheck(check));
  return [result?.result ?? 'no check', ...new Set(codesOf(result))];
}

const DIRECTORY = ['/srv/notes:/notes'];

test.for<[Fate, string[], string[]]>([
  ['survives', [], ['pass']],
  ['is replaced', [], ['fail', 'may-start-on-empty-volume']],
  ['is moved', [], ['fail', 'started-on-empty-volume']],
  ['is lost with all nodes', [], ['fail', 'may-start-on-empty-volume']],
  ['survives', DIRECTORY, ['pass']],
  ['is replaced', DIRECTORY, ['unproven', 'pinned-only-by-directory']],
])('a task without a constraint that %s, with the bind mounts %j', async ([fate, directories, expected]) => {
  expect(await judge(fate, directories)).toEqual(expected);
});
