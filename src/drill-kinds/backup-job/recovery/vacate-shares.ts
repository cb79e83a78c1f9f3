// A restore never sets the data of a network share aside, since other hosts may use it. The operator moves it away first.
import type { Volume } from '../../../lab/containers/volume.ts';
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
  const all = await locateCopies(session, mounts);
  const filled = await Promise.all(all.map(hasData));
  const copies = all.filter((_, index) => filled[index]);
  if (copies.length === 0) return;
  const names = [...new Set(copies.map(({ name }) => name))];
  const users = servicesOf(session)
    .filter((service) => mountedBy(service, session.stacks).some((one) => names.includes(one)))
    .map(({ fullName }) => fullName);
  const vacate = async (): Promise<void> => {
    await withoutFacts(() => stopUsers(session, users));
    for (const { node, name } of copies) {
      const argv = ['sh', '-c', MOVE_AWAY, name];
      const volumes = { [name]: '/share', '/var/lib/docker/aside': '/aside' };
      await completedOutput(await node.startTool({ argv, volumes }), { argv, where: node.name });
    }
  };
  await step(`move the data off ${names.join(', ')}`, vacate, commands.vacate(names, users));
}

async function hasData({ node, name }: Volume): Promise<boolean> {
  const argv = ['find', '/share', '-mindepth', '1', '-printf', 'x', '-quit'];
  const running = await node.startTool({ argv, volumes: { [name]: '/share:ro' } });
  return (await completedOutput(running, { argv, where: node.name })) !== '';
}

async function stopUsers(session: Session, users: readonly string[]): Promise<void> {
  const others = servicesOf(session).flatMap(({ fullName }) => (users.includes(fullName) ? [] : fullName));
  if (orchestratorOf(session).hasNodes)
    return holdServices({ ...session, leftOut: new Set([...session.leftOut, ...others]) });
  const { engine } = nodeOfProjects(session.swarm);
  const running = (await listOwn(engine)).filter((one) => isAlive(one) && users.includes(serviceOf(one)));
  await Promise.all(running.map(({ Id }) => engine.containers.stop(Id)));
}
