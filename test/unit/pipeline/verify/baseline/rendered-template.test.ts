import { expect, test } from 'vitest';
import {
  taskFacts,
  withoutTaskFacts,
} from '../../../../../src/pipeline/verify/baseline/rendered-template.ts';

const labels = (slot: string, id: string) => ({
  'com.docker.swarm.service.id': 'service-id',
  'com.docker.swarm.service.name': 'shop_web',
  'com.docker.swarm.node.id': 'node-id',
  'com.docker.swarm.task.id': id,
  'com.docker.swarm.task.name': `shop_web.${slot}.${id}`,
});
const HOSTS = ['db', 'node-2'];
const facts = taskFacts(labels('3', 'task-id'), HOSTS);

test('takes out what only the task knows, and leaves the parts of other words', () => {
  const other = taskFacts(labels('3', 'other-task'), HOSTS);
  const text = (host: string, task: string, more = ''): Buffer =>
    Buffer.from(`dbname=db1 at ${host}, task ${task}, on ${host}.example.org${more}`);
  expect(withoutTaskFacts(text('db', 'task-id'), facts)).toEqual(
    withoutTaskFacts(text('node-2', 'other-task'), other),
  );
  expect(withoutTaskFacts(text('db', 'task-id'), facts).toString()).toMatch(/^dbname=db1 at \{\{ node/);
  expect(withoutTaskFacts(text('db', 'task-id'), facts)).not.toEqual(
    withoutTaskFacts(text('node-2', 'other-task', ' changed'), other),
  );
});

test('finds no difference in a list of all nodes, whichever of them runs the task', () => {
  const text = (host: string): Buffer => Buffer.from(`${host} of db, node-2`);
  expect(withoutTaskFacts(text('db'), facts)).toEqual(withoutTaskFacts(text('node-2'), facts));
});
