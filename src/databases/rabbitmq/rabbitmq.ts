// RabbitMQ, from its exported definitions. They have no messages.
import type { DataStore } from '../data-store.ts';
import { called } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

const IMPORT: Tool = {
  name: 'rabbitmqctl',
  needs: 'running',
  async restore({ copy, run }) {
    await copy();
    await run({ command: 'rabbitmqctl -q await_startup && rabbitmqctl import_definitions "$BACKUP"' });
  },
};

/** One call for all: each takes seconds. */
const COUNT = `[io_lib:format("~b ~ts~n", [length(rabbit_amqqueue:list(V)), V]) || V <- rabbit_vhost:list_names()]`;

/** Of the node itself, and of its port mapper: they are open before it takes definitions. */
const OF_ERLANG = [4369, 25_672];

export const RABBITMQ: DataStore = {
  name: 'RabbitMQ',
  images: /^rabbitmq$/,
  data: /rabbitmq/,
  findBackups: called(/(?:definitions|rabbit)[^/]*\.json$/i),
  writtenBy: 'rabbitmqctl export_definitions',
  stopsInProcess: true,
  dependsOnHostname: true,
  tool: () => IMPORT,
  // A client that comes first writes the cookie as root, and the server can't start then.
  isSetUp: ({ ports }) => ports.some((port) => !OF_ERLANG.includes(port)),
  notReady: /nodedown|app to be running|unable to perform an operation on node/i,
  count: {
    command: ['rabbitmqctl', 'eval', `io:put_chars(${COUNT}).`],
    kind: 'tables',
    part: 'vhost',
    unit: 'queues',
  },
};
