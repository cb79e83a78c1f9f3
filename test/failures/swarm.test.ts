// Each failure of a swarm is red for a mistake in the stack or the job, and names it first. What only looks like one stays green.
import { expect } from 'vitest';
import { changing, green, on, red, testVariants } from './support/variants.ts';

const TWO_NODES = { managers: 1, workers: 1 };
const UNPINNED = changing({ db: { deploy: undefined } });
const AT_DB = { service: 'db', at: expect.stringMatching(/stack\.yml, line 2$/) };

await testVariants({
  unpinned: {
    stack: UNPINNED,
    fields: { nodes: { managers: 3 }, disaster: ['node-cut-off', 'stack-removed', 'manager-lost'] },
    expected: {
      // The node of the uploads is cut off, and the database keeps running on the other one.
      '.node-cut-off': green(),
      '.stack-removed': red('may-start-on-empty-volume', AT_DB),
      '.manager-lost': green(),
    },
  },
  moved: {
    stack: changing({ db: { deploy: undefined }, web: { deploy: undefined }, backup: { deploy: undefined } }),
    fields: { nodes: { managers: 3 }, disaster: ['node-cut-off', 'data-node-lost'] },
    expected: {
      '.node-cut-off': red('started-on-empty-volume', { ...AT_DB, home: 'manager-1' }),
      '.data-node-lost.manager-1': {
        verdict: 'not-recovered',
        more: ({ reason }) => expect(reason).toMatch(/^\w+ has no placement constraint/),
      },
    },
  },
  // The lab drops this constraint, and must not blame the stack for that.
  'by-host-name': {
    stack: changing({ db: on('node.hostname == db1') }),
    fields: { nodes: { managers: 1, workers: 2 }, disaster: 'stack-removed' },
    expected: { '.stack-removed': green() },
  },
  'two-data-nodes': {
    stack: changing({ db: on('node.role == manager') }),
    fields: { nodes: TWO_NODES, disaster: 'data-node-lost' },
    expected: { '.data-node-lost.manager-1': green('db'), '.data-node-lost.worker-1': green('uploads') },
  },
  'no-restart': {
    stack: changing({ db: { deploy: { restart_policy: { condition: 'none' } } } }),
    fields: {
      disaster: [
        'power-cut',
        { name: 'typo', in: 'db', command: 'psql -U shop -c "DROP TABLE orders"', restore: 'db' },
      ],
    },
    expected: { '.power-cut': red('not-restarted', AT_DB), '.typo': green('db') },
  },
  anonymous: {
    stack: changing({ db: { volumes: ['/var/lib/postgresql/data'] } }),
    fields: { disaster: ['power-cut', 'stack-removed'] },
    expected: { '.power-cut': red('anonymous-volume-lost', AT_DB), '.stack-removed': green('db') },
  },
  'excluded-table': {
    script: (text) => text.replace('pg_dump', 'pg_dump --exclude-table-data=orders'),
    fields: { disaster: 'volume-removed' },
    expected: {
      '.volume-removed.db': red('rows-lost', { table: 'orders' }),
      '.volume-removed.uploads': green('uploads'),
    },
  },
  'job-elsewhere': {
    stack: changing({
      backup: on('node.role == manager'),
      web: on('node.role == worker'),
      db: on('node.role == manager'),
    }),
    script: (text) => text.replace('-C /uploads .', '-C /etc hostname'),
    fields: { nodes: TWO_NODES, disaster: 'total-loss' },
    expected: { '': red('job-on-other-node', { service: 'backup', node: 'worker-1', jobNode: 'manager-1' }) },
  },
});
