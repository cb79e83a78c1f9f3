// Later nights of a backup job, the recovery plan, and the baseline of one database, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
import { backupDrill, baselines, checks, type Swarm } from 'swarm-drill';
import type { DatabaseBaseline, SqlDatabase } from 'swarm-drill/workload';

const job = {
  stack: { shop: '../stack.yml' },
  backup: { in: 'backup', command: 'sh /backup.sh' },
  from: { directory: '/mnt/backups' },
  restore: { db: { postgres: '/shop-*.sql' } },
};

export const twoNights = backupDrill({
  ...job,
  seed: [{ in: 'web', run: '../seed.py', arguments: ['small'] }],
  rewrites: ['db/sessions', 'uploads/queues'],
  'copied-away': 'the NAS fetches it every hour',
  disaster: [
    'backup-fails',
    { name: 'noticed-late', symptom: 'customers miss old orders' },
    { name: 'power-cut', skip: 'the rack has a UPS' },
  ],
  plan: { contacts: ['on call', 'the hoster'], keys: 'in the safe', bandwidth: '40MB/s' },
});

export const oneNight = backupDrill({ ...job, nights: 1 });

const ordersOn = (swarm: Swarm): SqlDatabase => ({
  swarm,
  service: 'shop_db',
  kind: 'postgres',
  database: 'shop',
});

export const record = (swarm: Swarm): Promise<DatabaseBaseline> =>
  baselines.database(ordersOn(swarm), { own: /swarm_drill/ });

export const compare = (swarm: Swarm, baseline: DatabaseBaseline) =>
  checks.databaseMatches(ordersOn(swarm), baseline, { own: /swarm_drill/, loses: [] });
