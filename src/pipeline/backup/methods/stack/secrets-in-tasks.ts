// Reads the values of secrets from running tasks, which have them as files: for when no sealed file was kept.
import { bytesOf } from '../../../../lab/engine/process.ts';
import { finding } from '../../../../support/errors.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import type { SecretValues } from './sealed-secrets.ts';

/**
 * Returns the value of every secret that a running task has mounted. Other secrets are missing; a restore then refuses with their names.
 * So are secrets with a template: a task has the rendered text, and no template.
 * @throws DrillError `secret-unreadable` when the file can't be read in the task (its image needs `cat`)
 */
export async function readSecretsInTasks(swarm: Swarm): Promise<SecretValues> {
  const { engine } = await swarm.manager();
  const values = new Map<string, Buffer>();
  const secrets = await engine.secrets.list();
  const templates = new Set(secrets.filter(({ Spec }) => Spec.Templating).map(({ ID }) => ID));
  for (const { Spec } of await engine.services.list()) {
    const mounted = (Spec.TaskTemplate.ContainerSpec?.Secrets ?? []).filter(
      ({ SecretID, SecretName }) => !values.has(SecretName) && !templates.has(SecretID),
    );
    const task = mounted.length > 0 && (await swarm.taskContainer(Spec.Name).catch(() => undefined));
    if (!task) continue;
    for (const { SecretName, File } of mounted) {
      const file = File?.Name ?? SecretName;
      const path = file.startsWith('/') ? file : `/run/secrets/${file}`;
      const { bytes, exitCode, stderr } = await bytesOf(
        await task.node.engine.containers.startProcess(task.id, ['cat', path], { user: '0' }),
      );
      if (exitCode !== 0)
        throw finding(`cannot read secret ${SecretName} in a task of ${Spec.Name}`, {
          code: 'secret-unreadable',
          node: task.node.name,
          output: stderr,
        });
      values.set(SecretName, bytes);
    }
  }
  return values;
}
