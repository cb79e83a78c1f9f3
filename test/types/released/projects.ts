// Projects, parts, runbooks and stored backups, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
import {
  backupDrill,
  checks,
  composeProject,
  disasters,
  drill,
  methods,
  minutes,
  operator,
  type RunbookOptions,
  type StackWorkload,
  type StoredBackup,
  storedBackup,
  type StoredBackupSource,
  type StoredPart,
  type Swarm,
} from 'swarm-drill';
import type { Volume } from 'swarm-drill/workload';

export const inParts = backupDrill({
  formerly: 'pictures',
  compose: '../compose.yml',
  from: { archives: '../backup/photos' },
  restore: {
    db: { postgres: { photos: '/photos.sql', users: '/users.sql' } },
    crm: { mariadb: ['/crm.sql', '/mail.sql'] },
    library: { files: '/library', part: '30%', always: ['config'], 'read-only': true },
    videos: { files: '/videos', part: '20GB', always: 'index' },
    search: { load: '/search.archive', into: 'photos', with: ['load', '-'], stopped: true },
    archive: { pgbackrest: '/pgbackrest', stanza: 'main' },
    events: { barman: '/barman/events' },
    wiki: { 'mariadb-backup': '/wiki' },
    './conf': { project: 'settings' },
  },
  unused: { '/logs': 'nobody needs them' },
  expect: [{ count: '*', in: 'search', 'at-least': 1 }],
});
export const severalProjects = backupDrill({
  compose: { photos: ['../compose.yml', '../compose.production.yml'], proxy: '../proxy/compose.yml' },
});

export const byHand = backupDrill({
  from: { restic: '/backup', env: '../ops/backup.env' },
  restore: { '/srv/restic': { repository: '/srv' } },
  runbook: {
    run: '../ops/restore.md',
    section: 'Restore',
    place: { '/srv/photos': '..', '/root/password': { env: 'BACKUP_PASSWORD' } },
    pulls: ['alpine:3'],
    answers: ['yes', 1],
    arguments: ['latest'],
    values: { '<day>': '2026-12-26' },
    'starts-empty': true,
    packages: ['pigz'],
    'may-fail': 'docker rm',
  },
});

const source: StoredBackupSource = { archives: '../backup/photos' };
const night: StoredBackup = storedBackup(source);
const library: StoredPart<Volume> = night.files('/library');
const photos: StackWorkload = await composeProject('../compose.yml', {
  mounts: { './conf': { project: 'settings' }, './cache': { empty: 'rebuilt at start' } },
});

export const withProductionsData = drill('the photos come back after their machine is lost', {
  formerly: 'pictures',
  topology: photos.topology,
  images: photos.images,
  objectives: { rto: minutes(5) },
  seed: ({ swarm }) =>
    photos.restoreInto(swarm, {
      volumes: { library },
      databases: { db: night.dump('/photos.sql', { roles: '/roles.sql', database: 'photos' }) },
    }),
  baseline: ({ seeded }) => seeded.contents(),
  backup: async ({ swarm, vault, seeded }) => ({
    state: await vault.keep(methods.swarmState(), swarm),
    db: await vault.keep(methods.postgresDump(), await seeded.database('db')),
  }),
  drift: ({ write }) => write(5),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  restore: async ({ site, kept: { state, db } }) =>
    photos.restoreInto(await state.restoreInto(site), { databases: { db } }),
  verify: ({ restored, baseline }) => checks.mustDiffer(restored.checks(baseline), ['library: files match']),
});

export const runbook: RunbookOptions = { run: '../ops/restore.sh', place: { '/srv/library': library } };

export async function maintain(swarm: Swarm): Promise<void> {
  await operator.scaleService(swarm, 'shop_web', 0);
  await operator.pinService(swarm, 'shop_web', 'data==here');
  await operator.drainNode(swarm, 'worker-1');
  await operator.activateNode(swarm, 'worker-1');
}
