// Secrets and configs with `template_driver: golang`: the engine renders one for each task, with what only that task knows, so two good
// copies differ by design. What is the same in every task is compared instead.
import type { Labels } from '../../../lab/engine/api.ts';

export type TaskFacts = Readonly<ReturnType<typeof taskFacts>>;

/**
 * Returns what a template can insert: https://docs.docker.com/reference/cli/docker/service/create/#create-services-using-templates
 * @param labels of the task's container
 * @param hosts names of all nodes: a file may name others than that of the task
 */
export function taskFacts(labels: Labels, hosts: readonly string[]) {
  const label = (name: string): string => labels[`com.docker.swarm.${name}`] ?? '';
  const service = label('service.name');
  const id = label('task.id');
  const task = label('task.name');
  return {
    'Service.ID': label('service.id'),
    'Service.Name': service,
    'Node.ID': label('node.id'),
    hosts,
    'Task.ID': id,
    'Task.Name': task,
    // `<service>.<slot>.<id>`; a task of a global service has the id of its node for a slot.
    'Task.Slot': task.slice(service.length + 1, -id.length - 1),
  };
}

/** Returns the bytes with names in place of what only the task knows. */
export function withoutTaskFacts(rendered: Buffer, facts: TaskFacts): Buffer {
  const names = ['Task.Name', 'Task.ID', 'Service.ID', 'Node.ID'] as const;
  const text = names.reduce(
    (rest, name) => rest.replaceAll(asWord(facts[name]), `{{ .${name} }}`),
    rendered.toString('latin1'),
  );
  const withoutHosts = facts.hosts.reduce((rest, host) => rest.replaceAll(asWord(host), '{{ node }}'), text);
  return Buffer.from(withoutHosts, 'latin1');
}

/** A host name may be a part of any other word. */
const asWord = (value: string): RegExp =>
  value === '' ? /(?!)/g : new RegExp(`(?<![\\w-])${value.replaceAll(/\W/g, '\\$&')}(?![\\w-])`, 'g');
