// Gitea as its owner runs it: each night, restic backs up the folder of its data and a dump of Postgres.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { initRestic } from '../../support/restic.ts';
import type { Application } from '../support/application.ts';
import { plainTime } from '../support/production.ts';
import { GITEA_IMAGE, POSTGRES_IMAGE } from './image.ts';

const PASSWORD = 'backup-secret';

/** Runs with mounts of its own, so that the snapshot has the paths of production. */
const JOB = `
  mount --types tmpfs --options mode=755 tmpfs /srv
  mkdir --parents /srv/gitea/dumps
  cp --archive "$FILES" /srv/gitea/gitea
  cp --archive "$DUMP" /srv/gitea/dumps/gitea.sql
  restic --no-cache backup --host forge --time "$TIME" /srv/gitea/gitea /srv/gitea/dumps`;

export const GITEA: Application = {
  name: 'gitea',
  images: [GITEA_IMAGE, POSTGRES_IMAGE],
  store: ['--from', '../backup', '--env', '../backup.env'],
  fillIn: { 'TODO-path': '/srv/gitea/gitea' },
  prepare: (project) =>
    writeFile(join(project, '../backup.env'), `RESTIC_PASSWORD=${PASSWORD}\n`, { mode: 0o600 }),
  async backUp({ files, dump, time }, store) {
    if (!existsSync(join(store, 'config'))) await initRestic(store, PASSWORD);
    const restic = { RESTIC_REPOSITORY: store, RESTIC_PASSWORD: PASSWORD, TZ: 'UTC' };
    const env = { ...restic, FILES: files, DUMP: dump, TIME: plainTime(time) };
    await execa('unshare', ['--mount', 'sh', '-ec', JOB], { env });
  },
};
