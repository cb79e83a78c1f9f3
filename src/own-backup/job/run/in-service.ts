// Runs a step of a backup job in a service: in its running containers, or else in new ones.
import { retryUnstarted } from '../../../lab/engine/process.ts';
import { sendInput } from '../../../lab/engine/start-process.ts';
import { asSettings, type TypedCommand } from '../../../support/program/typed-command.ts';
import { listOfService } from '../../../swarm/service/containers.ts';
import type { ServiceFacts } from '../../compose/facts.ts';
import type { Session } from '../../deploy/session.ts';
import { runOneShot } from './one-shot.ts';
import type { JobOutput } from './output.ts';

/** @param command undefined for the service's own @throws DrillError `backup-job-failed`, a finding */
export async function runInService(
  session: Session,
  service: ServiceFacts,
  command: TypedCommand | undefined,
  output: JobOutput,
): Promise<void> {
  const onNodes = session.swarm.nodes.map(async (node) => {
    const running = (await listOfService(node.engine, service.fullName)).find(
      ({ State }) => State === 'running',
    );
    return running ? [{ node, id: running.Id }] : [];
  });
  const tasks = (await Promise.all(onNodes)).flat();
  if (!command || tasks.length === 0 || service.mode.endsWith('job'))
    return runOneShot(session, service, command, output);
  // In turn: pruning needs an exclusive lock on the repository.
  for (const { node, id } of service.mode === 'global' ? tasks : tasks.slice(0, 1))
    await retryUnstarted(async () => {
      const running = await node.engine.containers.startProcess(id, command.argv, {
        env: asSettings(command.env),
      });
      const [exitCode] = await Promise.all([output.follow(node.name, running), sendInput(running)]);
      output.requireSuccess(exitCode);
    });
}
