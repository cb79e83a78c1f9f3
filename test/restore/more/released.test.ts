// A real earlier release begins a restore over the user's data and is killed. Today's program finishes it, and can roll back both.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { withCommit } from '../../../bench/other-commit.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import { needs, skipWithout } from '../../support/needs.ts';
import { ROOT } from '../../support/program.ts';
import { commandsAfter, Hoster, type NewMachine } from '../support/machines.ts';
import { sql } from '../support/shop.ts';
import { DB, drillWith, DUMP, FILES, layOut, rentWithImages, webWith } from '../support/small-project.ts';

const hasRelease = (commit: string): boolean =>
  spawnSync('git', ['cat-file', '-e', commit], { cwd: ROOT }).status === 0;

/** Builds it at /mnt/released/<commit>. */
const installRelease = (hoster: Hoster, commit: string): Promise<void> =>
  withCommit(commit, async (tree) => {
    await execa(process.execPath, ['src/cli/start.mjs', '--version'], {
      cwd: tree,
      env: { NODE_OPTIONS: '' },
    });
    for (const name of ['package.json', 'dist', 'node_modules'])
      await hoster.link(join(tree, name), `released/${commit}/${name}`);
  });

const killDuringLoad = (
  commit: string,
): string => `sed -i '0,/^CREATE TABLE/s//SELECT pg_catalog.pg_sleep(600);\\n&/' /srv/backup/shop.sql
/mnt/node /mnt/released/${commit}/dist/cli/main.js restore shop --yes --set-aside &
until docker exec shop-db-1 psql -U shop -Atc 'select wait_event from pg_stat_activity' 2>&1 | grep PgSleep; do kill -0 $!; sleep 1; done
kill -KILL $!; cp /mnt/backup/shop.sql /srv/backup`;

const USER_FILES = '/media/1.txt /bills/mine /sessions/mine';

describe('after an upgrade, the restore', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test.for(['ad511642', 'e35e4509', '5554c7c5', '1405a5f3'])(
    'finishes a killed restore of %s, and rolls back to the data from before it',
    async (commit, context) => {
      skipWithout(context, { [`commit ${commit}`]: hasRelease(commit) });
      await installRelease(hoster, commit);
      const { root } = machine;
      const ok = (script: string): Promise<string> => root.ok(`cd /srv/shop; ${script}`);
      await layOut(machine, {
        'compose.yml': {
          services: {
            db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] },
            web: webWith('uploads:/media', './bills:/bills', '/sessions'),
          },
          volumes: { db: {}, uploads: {} },
        },
        'drills/shop.drill.yml': drillWith({
          db: DUMP,
          uploads: FILES,
          './bills': FILES,
          'web:/sessions': { empty: 'users sign in again' },
        }),
      });
      await ok(
        `docker compose up --detach; docker exec shop-web-1 sh -c 'echo mine | tee ${USER_FILES} /opt/notes'`,
      );
      await sql(root, 'create table orders as select generate_series(1, 777) id');
      await ok(killDuringLoad(commit));

      const said = await ok('swarm-drill restore shop --yes --set-aside');
      expect(await sql(root, 'select count(*) from orders')).toBe('500');
      // Earlier releases saved a container's own files as an image, or not at all.
      if (commit === '1405a5f3')
        expect(await ok(`tar -xOf ${/\S+\/shop-web-1\.tar/.exec(said)?.[0]} opt/notes`)).toBe('mine');
      await ok('diff -r /srv/backup/files bills; docker exec shop-web-1 diff -r /bills /media');
      const { checks } = JSON.parse(await ok('cat reports/restores/*/report.json')) as {
        checks: CheckResult[];
      };
      expect(said).toContain(`and ${checks.filter(({ result }) => result === 'pass').length} checks passed`);

      await ok(`docker volume prune --force; ${commandsAfter(said, 'old state back')}`);
      expect(await sql(root, 'select count(*) from orders')).toBe('777');
      expect(await ok(`docker exec shop-web-1 cat ${USER_FILES}`)).toBe('mine\nmine\nmine');
      expect(await ok('docker exec shop-web-1 find /media /bills /sessions -type f | xargs')).toBe(
        USER_FILES,
      );
    },
  );
});
