// The disasters that need to know the application: they remove the data of restore targets, or its stacks.
import { inspectVolume } from '../../lab/containers/volume.ts';
import type { Aftermath } from '../../model/disaster.ts';
import { listOwn } from '../../pipeline/deploy/containers.ts';
import { nodeOfProjects, runCompose } from '../../pipeline/deploy/project/run-compose.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import { causeFailure } from '../../pipeline/destroy/cause.ts';
import { emptyDirectories } from '../../pipeline/destroy/directories.ts';
import { removeStack } from '../../pipeline/destroy/objects.ts';
import { removeVolumes } from '../../pipeline/destroy/volumes.ts';
import { locateCopies } from '../../pipeline/verify/baseline/stack/locate-mount.ts';
import type { DataMount } from '../../pipeline/verify/baseline/stack/data-mounts.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { labFailure } from '../../support/errors.ts';
import { lastLine } from '../../support/program/command-reason.ts';

type Done = Aftermath<unknown>;

const joined = (all: readonly Done[]): Done => ({
  proof: all.flatMap(({ proof }) => proof),
  survivors: undefined,
});

export async function removeData(session: Session, mounts: readonly DataMount[]): Promise<Done> {
  const done: Done[] = [];
  for (const { swarm, node, name } of await locateCopies(session, mounts, { inUse: true }))
    done.push(
      await (name.startsWith('/') ? emptyDirectories(swarm, node, [name]) : removeVolumes(swarm, node, name)),
    );
  return joined(done);
}

export async function removeStacks(session: Session): Promise<Done> {
  const { swarm, stacks, addedVolumes = new Map<string, Map<string, string>>() } = session;
  const done: Done[] = [];
  // A later stack may use a network of an earlier one.
  for (const stack of stacks.toReversed())
    done.push(await (stack.project ? removeProject(session, stack) : removeStack(swarm, stack.name)));
  // These volumes have a name only in the lab. In production they are anonymous, so a new container would not get them.
  for (const name of [...addedVolumes.values()].flatMap((added) => [...added.keys()]))
    for (const node of swarm.nodes)
      if (await inspectVolume({ node, name })) done.push(await removeVolumes(swarm, node, name));
  return joined(done);
}

function removeProject({ swarm }: Session, stack: StackFacts): Promise<Done> {
  const { engine } = nodeOfProjects(swarm);
  const look = async () => {
    const all = await Promise.all(stack.services.map(({ fullName }) => listOwn(engine, fullName)));
    return { state: all.flat().length > 0 ? 'present' : 'gone' };
  };
  return causeFailure({
    name: `remove the project ${stack.name}`,
    survivors: undefined,
    witnesses: [{ what: `containers of ${stack.name}`, id: stack.name, look }],
    async cause() {
      const output = await runCompose(swarm, stack, ['down']);
      if (output !== undefined)
        throw labFailure(`docker compose down: ${lastLine(output) ?? 'it failed'}`, {
          code: 'compose-failed',
          output,
        });
    },
  });
}
