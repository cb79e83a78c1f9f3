// Most jobs expect a repository that somebody has initialised by hand.
import { buffer } from 'node:stream/consumers';
import { runSidecar } from '../../../lab/containers/sidecar.ts';
import { toShellExports } from '../methods/stack/git-stack/values.ts';
import { step } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { requireSuccess } from './directories.ts';
import type { PlannedStore } from './plan-storage.ts';

const INIT: Readonly<Record<string, string>> = {
  restic: 'restic init --no-cache --repo /repository',
  borg: 'mode=${BORG_PASSPHRASE:+repokey}; borg init --encryption "${mode:-none}" /repository',
};

/** Returns the tar of a new repository that every user may write to; undefined for a store that is no repository. */
export async function createEmptyRepository(
  swarm: Swarm,
  { field, env }: PlannedStore,
): Promise<Buffer | undefined> {
  const init = INIT[field];
  if (init === undefined) return undefined;
  const script = `eval "$(cat)"; ${init} >&2; tar --create --mode=a+rwX --directory=/repository .`;
  const spec = {
    image: swarm.imageOf('tools'),
    user: '0:0',
    argv: ['sh', '-ec', script],
    input: toShellExports(env),
  };
  return step(`initialise a ${field} repository`, async () =>
    requireSuccess(await runSidecar(swarm.nodes[0] as Node, spec, buffer)),
  );
}
