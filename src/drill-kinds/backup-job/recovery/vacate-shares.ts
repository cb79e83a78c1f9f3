// A restore never sets the data of a network share aside, since other hosts may use it. The operator moves it away first.
import { completedOutput } from '../../../lab/engine/process.ts';
import { serviceOf } from '../../../lab/swarm/service/containers.ts';
import { isAlive, listOwn } from '../../../pipeline/deploy/containers.ts';
import { holdServices } from '../../../pipeline/deploy/deploy.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { nodeOfProjects } from '../../../pipeline/deploy/project/run-compose.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { locateCopies } from '../../../pipeline/verify/baseline/stack/locate-mount.ts';
import { mountedBy } from '../../../project/drill-file/early-services.ts';
import { isShare } from '../../../restorer/plan/places.ts';
import { step, withoutFacts } from '../../../support/trace.ts';
import type { TargetGroup } from '../layout.ts';
import { type Commands, MOVE_AWAY } from './commands.ts';

export async function vacateShares(session: Session, group: TargetGroup, commands: Commands): Promise<void> {
  const mounts = group.mounts.filter(({ source }) => isShare(source, session.stacks));
  const names = [...new Set(mounts.map(({ source }) => source))];
  if (names.length === 0) return;
  const users = servicesOf(session)
    .filter((service) => mountedBy(service, session.stacks).some((one) => names.includes(one)))
    .map(({ fullName }) => fullName);
  const vacate = async (): Promise<void> => {
    // Also if the share is empty now: a service that restarts would write to it.
    await withoutFacts(() => stopUsers(session, users));
    for (const { node, name } of await locateCopies(session, mounts)) {
      const argv = ['sh', '-c', MOVE_AWAY, name];
      const volumes = { [name]: '/share', '/var/lib/docker/aside': '/aside' };
      await completedOutput(await node.startTool({ argv, volumes }), { argv, where: node.name });
    }
  };
  await step(`move the data off ${names.join(', ')}`, vacate, commands.vacate(names, users));
}

async function stopUsers(session: Session, users: readonly string[]): Promise<void> {
  const others = servicesOf(session).flatMap(({ fullName }) => (users.includes(fullName) ? [] : fullName));
  if (orchestratorOf(session).hasNodes)
    return holdServices({ ...session, leftOut: new Set([...session.leftOut, ...others]) });
  const { engine } = nodeOfProjects(session.swarm);
  const running = (await listOwn(engine)).filter((one) => isAlive(one) && users.includes(serviceOf(one)));
  await Promise.all(running.map(({ Id }) => engine.containers.stop(Id)));
}
