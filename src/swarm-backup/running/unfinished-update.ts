// Services whose update has not ended. Any other change of such a service goes on with that update, and makes Swarm forget what to roll back to.
import type { ServiceInspection } from '../../lab/engine/api.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { Missing } from './containers.ts';

export const hasUnfinishedUpdate = ({ UpdateStatus }: ServiceInspection): boolean =>
  ['paused', 'updating'].includes(UpdateStatus?.State ?? '');

/** Returns the advice with a rollback before each change of the service. */
export function afterRollback(missing: Missing, service: ServiceInspection): Missing {
  if (!hasUnfinishedUpdate(service)) return missing;
  const { Name } = service.Spec;
  const how = service.UpdateStatus?.State === 'paused' ? 'has failed and is paused' : 'has not ended';
  const reason = `${missing.reason}; its last update ${how}`;
  const at = missing.commands.findIndex((command) => /^docker service (?:update|scale) /.test(command));
  if (at < 0) return { ...missing, reason };
  // Without waiting: the service may need the next command before it can run.
  const rollback = commandLine(['docker', 'service', 'rollback', '--detach', Name]);
  return { ...missing, reason, commands: missing.commands.toSpliced(at, 0, rollback) };
}
