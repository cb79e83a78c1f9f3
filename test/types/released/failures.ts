// Failures of a backup job drill, and dumps alone, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
import { backupDrill, disasters, type DrilledApp, seconds } from 'swarm-drill';
import { scaled } from 'swarm-drill/workload';

const job = {
  stack: { shop: '../stack.yml' },
  seed: [{ in: 'db', sql: '../fixtures/shop.sql' }],
  backup: { in: 'backup', command: 'sh /backup.sh' },
  from: { directory: '/mnt/backups' },
  restore: { db: { postgres: '/shop-*.sql' }, uploads: { files: '/uploads-*.tar.gz' } },
};

export const named = backupDrill({
  ...job,
  loses: ['extended attributes', 'ACLs'],
  disaster: [
    'power-cut',
    { name: 'total-loss', rto: '10m', rpo: '1h' },
    { name: 'orders-deleted', in: 'db', command: 'psql -c "DELETE FROM orders"', restore: 'db' },
  ],
});

export const ownRecovery = backupDrill({
  ...job,
  disaster: 'power-cut',
  recover: async (_app, { undo }) => undo?.(),
});

async function replaceAndRestore(app: DrilledApp): Promise<void> {
  await app.replaceNodes();
  await app.restore(app.targetsOn(app.nodeOf('db')));
}

export const lostNode = backupDrill({
  ...job,
  nodes: { managers: 1, workers: 1, limitedDisks: { 'worker-1': { part: 'all', bytes: 2e9 } } },
  disaster: (app) => disasters.destroyNodes(app.swarm, app.nodeOf('db')),
  recover: replaceAndRestore,
});

export const removed = backupDrill({
  ...job,
  seed: (app) => app.run('web', 'bin/seed'),
  disaster: async (app) => disasters.combine(await app.removeStacks(), await app.removeData('uploads')),
  recover: (app) => app.restore(),
});

export const dumpsAlone = backupDrill({
  from: { directory: '/srv/dumps' },
  restore: { db: { postgres: '/shop-*.dump', image: 'postgres:18' }, notes: { sqlite: '/notes.db' } },
});

export const limit = scaled(seconds(45));
