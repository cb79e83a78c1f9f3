// Partial restores in a swarm bring back what is lost, on its node, and leave the rest alone.
import { expect } from 'vitest';
import { changing, green, on, red, testVariants } from './support/variants.ts';

const TWO_NODES = { managers: 1, workers: 1 };
const AT_DB = { service: 'db', at: expect.stringMatching(/stack\.yml, line 2$/) };
const NO_RESTART = changing({ db: { deploy: { restart_policy: { condition: 'none' } } } });
const TYPO = { name: 'typo', in: 'db', command: 'psql -U shop -c "DROP TABLE orders"', restore: 'db' };
const WITH_LEDGER = `${TYPO.command} && createdb -U shop ledger && psql -U shop ledger -c "CREATE TABLE entries AS SELECT 1"`;

await testVariants({
  'two-data-nodes': {
    stack: changing({ db: on('node.role == manager') }),
    fields: { nodes: TWO_NODES, disaster: 'data-node-lost' },
    expected: { '.data-node-lost.manager-1': green('db'), '.data-node-lost.worker-1': green('uploads') },
  },
  redeployed: {
    stack: changing({
      db: { volumes: ['/var/lib/postgresql/data'] },
      // The lab drops these constraints, and must not blame the stack for that.
      web: on('node.hostname == web1'),
      backup: on('node.hostname == web1'),
      // The volume of its image stays empty, so nothing is lost with it.
      tools: { image: 'postgres:17', entrypoint: ['sleep', 'infinity'], init: true },
    }),
    fields: { nodes: TWO_NODES, disaster: 'stack-removed' },
    expected: { '.stack-removed': green('db') },
  },
  'no-restart': {
    stack: NO_RESTART,
    fields: { disaster: 'power-cut' },
    expected: { '.power-cut': red('not-restarted', AT_DB) },
  },
  refused: {
    fields: { disaster: { ...TYPO, command: WITH_LEDGER } },
    expected: {
      '.typo': {
        verdict: 'inconclusive',
        more: ({ reason }) =>
          expect(reason).toMatch(/^`swarm-drill restore` would refuse: db: also has 1 database \(ledger\)/),
      },
    },
  },
  // The same database, but nobody needs it. The restore also starts a server that Swarm would not restart.
  disposable: {
    stack: NO_RESTART,
    fields: {
      restore: {
        db: { postgres: '/shop-*.sql' },
        'db/ledger': { empty: 'test data' },
        uploads: { files: '/uploads-*.tar.gz' },
      },
      disaster: { ...TYPO, command: WITH_LEDGER },
    },
    expected: { '.typo': green('db') },
  },
  'excluded-table': {
    script: (text) => text.replace('pg_dump', 'pg_dump --exclude-table-data=orders'),
    fields: { disaster: TYPO },
    expected: { '.typo': red('rows-lost', { table: 'orders' }) },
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
