// `swarm-drill manifest` on a real engine. The tests share one machine.
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { FileEntry, Manifest } from '../../src/pipeline/verify/production/manifest/format.ts';
import { Hoster, INVENTORY, type NewMachine } from '../restore/support/machines.ts';
import { writeBundle } from '../support/bundle.ts';
import { needs } from '../support/needs.ts';
import { PSQL, startProduction, until, UPLOADS } from './support/production.ts';
import { readRecorded } from './support/recorded.ts';

const OUTPUT = '/srv/dumps/manifest.json.gz';
const RECORD = `swarm-drill manifest --output ${OUTPUT}`;
const HELPERS = 'docker ps --all --quiet --filter label=swarm-drill.manifest';
const STATE = `${INVENTORY}
find ${UPLOADS} /srv/{shop,archive,tiny} -printf '%p %s %T@ %C@\\n'; ${PSQL} -c 'select sum(id) from orders'`;
const TIME = 1_700_000_000;
const OF_ROOT = [0, 0, 0o644];
const OF_WEB = [33, 0, 0o644];
const NOTES = [{ name: 'notes', rows: 2 }];

const mountAt = ({ mounts }: Manifest, path: string) =>
  mounts.find(({ uses }) => uses.some((use) => use.path === path)) ?? expect.fail(`no mount at ${path}`);

async function filesAt(manifest: Manifest, path: string): Promise<FileEntry[]> {
  const files: FileEntry[] = [];
  for await (const batch of manifest.entries(mountAt(manifest, path))) files.push(...batch);
  return files.filter(([, bytes]) => bytes !== null).sort();
}

describe('swarm-drill manifest', needs('root', 'busybox', 'sqlite3'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  const recorded = (): Promise<Manifest> => readRecorded(machine, OUTPUT);

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await startProduction(hoster);
    await using bundle = await writeBundle();
    await hoster.link(bundle.file, 'bundle.mjs');
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test.for([
    [
      'as root, from the bundle',
      'root',
      `/mnt/node /mnt/bundle.mjs manifest shop --strict --output ${OUTPUT}`,
    ],
    ['as a member of the docker group', 'ann', `${RECORD} shop --strict`],
    [
      'over ssh, into a file on that host',
      'ann',
      `swarm-drill manifest shop --strict --engine ssh://ann@web-1 --output - | ssh ann@web-1 'umask 077; cat >${OUTPUT}'`,
    ],
  ] as const)('records a project and changes nothing: %s', async ([, user, command]) => {
    const before = await machine.root.ok(`rm -f ${OUTPUT}; ${STATE}`);
    await machine[user].ok(`set -o pipefail; ${command}`);
    const manifest = await recorded();

    expect(manifest.node).toBe('web-1');
    expect(manifest.services).toMatchObject([
      { project: 'shop', service: 'db', image: 'postgres:17', isRunning: true },
      { service: 'web', isRunning: true },
      { service: 'stopped', isRunning: false },
    ]);
    expect(manifest.mounts.map(({ kind, source }) => (kind === 'anonymous' ? kind : source)).sort()).toEqual([
      ...[
        '/srv/dumps',
        '/srv/shop/motd',
        'anonymous',
        'shared/web',
        'shop_archive',
        'shop_db',
        'shop_uploads',
      ],
    ]);
    expect(await filesAt(manifest, '/uploads')).toEqual([
      ['.env', 5, TIME, OF_WEB],
      ['latin\uFFFD', 2, TIME, OF_WEB],
      ['line\nbreak', 2, TIME, OF_WEB],
      ['link', 4, TIME, 'symlink'],
      ['login', 6, TIME, OF_WEB],
      ['private/1.jpg', 8, TIME, OF_WEB],
      ['private/state', 8192, TIME, OF_WEB],
      ['signing.key', 6, TIME, OF_WEB],
    ]);
    expect(await filesAt(manifest, '/motd')).toEqual([['', 6, TIME, OF_ROOT]]);
    expect(await filesAt(manifest, '/part')).toEqual([['part.txt', 5, TIME, OF_ROOT]]);
    expect(await filesAt(manifest, '/archive')).toEqual([['2020.txt', 4, TIME, OF_ROOT]]);
    expect(await filesAt(manifest, '/dumps')).toEqual([['shop.sql', 5, TIME, OF_ROOT]]);
    expect(Object.fromEntries(mountAt(manifest, '/uploads').hashes)).toEqual({
      link: createHash('sha256').update('/etc\n').digest('hex'),
    });
    expect(mountAt(manifest, '/uploads').checksums?.toSorted()).toEqual([
      ['line\nbreak', createHash('sha256').update('a\n').digest('hex').slice(0, 2)],
      ['private/1.jpg', createHash('sha256').update('picture\n').digest('hex').slice(0, 2)],
    ]);
    expect(mountAt(manifest, '/uploads').nonZero?.toSorted()).toEqual([
      '.env',
      'login',
      'private/state',
      'signing.key',
    ]);
    expect(mountAt(manifest, '/var/lib/postgresql/data').hashes).toEqual([]);
    expect(manifest.sqlite).toMatchObject([{ mount: 'shop_uploads', path: 'private/state', tables: NOTES }]);
    expect(manifest.servers[0]?.databases.find(({ name }) => name === 'shop')?.tables).toMatchObject([
      { name: 'public.orders', rows: 300 },
    ]);
    expect(await machine.root.ok(`stat --format %a ${OUTPUT}`)).toBe('600');
    expect(await machine.root.ok(STATE)).toBe(before);
  });

  test('reads a project in which no image has a shell', async () => {
    await machine.ann.ok(`${RECORD} tiny --strict`);
    const manifest = await recorded();
    expect(await filesAt(manifest, '/data')).toEqual([
      ['link', 3, TIME, 'symlink'],
      ['state', 8192, TIME, OF_ROOT],
      ['sub/one', 4, TIME, OF_WEB],
      ['two', 4, TIME, OF_WEB],
      ['unused.key', 9, TIME, OF_ROOT],
    ]);
    expect(mountAt(manifest, '/data').nonZero?.toSorted()).toEqual(['state', 'sub/one', 'two']);
    expect(manifest.sqlite).toMatchObject([{ path: 'state', tables: NOTES }]);
    expect(await machine.root.ok(HELPERS)).toBe('');
  });

  test('takes no hashes with --no-hashes, and warns about a project that is not there', async () => {
    expect(await machine.root.ok(`${RECORD} tiny shpo --no-hashes`)).toContain(
      'web-1 has no container of a project or stack named shpo',
    );
    expect((await recorded()).mounts).toMatchObject([{ files: 4, hashes: [] }]);
  });

  test.for(['root', 'ann'] as const)(
    'records a missing directory as unknown, and does not create it: %s',
    async (user) => {
      await machine.root.ok('mv /srv/tiny /srv/moved');
      const { exitCode, said } = await machine[user].sh(`${RECORD} tiny --strict`);
      await machine.root.ok('[ ! -e /srv/tiny ]; mv /srv/moved /srv/tiny');
      expect(said).toContain('bind mount /srv/tiny is not fully recorded');
      expect(exitCode).toBe(2);
      expect((await recorded()).mounts).toMatchObject([{ files: 0, unknown: expect.any(String) }]);
    },
  );

  test.for([
    ['running', 'shop', `${HELPERS} --filter status=running`],
    ['not started', 'tiny', `${HELPERS} --filter status=created`],
  ])(
    'after SIGKILL with a helper that is %s, the data is unchanged and the next run cleans up',
    async ([, project, helpers]) => {
      const before = await machine.root.ok(STATE);
      // It only runs in short bursts, so the helper can't be gone again before the kill.
      await machine.ann.ok(`${RECORD} ${project} &
until kill -STOP $! || exit; [ -n "$(${helpers})" ] && [ -n "$(sleep 1; ${helpers})" ]; do kill -CONT $!; sleep 0.1; done
kill -KILL $!; wait; ls ${OUTPUT}.*.tmp`);
      await expect(recorded()).rejects.toThrow(/truncated/);
      await until(machine, `[ -z "$(${HELPERS} --filter status=running)" ]`);

      await machine.root.ok(`${RECORD} tiny --strict`);
      expect(await machine.root.ok('ls -A /srv/dumps | xargs')).toBe('manifest.json.gz shop.sql');
      expect(await machine.root.ok(STATE)).toBe(before);
    },
  );

  test('completes the manifest at the timeout, with a hung server as unknown', async () => {
    const said = await machine.root.ok(`server=$(docker inspect --format '{{.State.Pid}}' shop-db-1)
trap 'kill -CONT $server' EXIT; kill -STOP $server; ${RECORD} shop --timeout 5s`);
    expect(said).toContain('service shop_db is not fully recorded');
    expect((await recorded()).servers).toMatchObject([{ unknown: expect.any(String) }]);
  });

  test('lets the backup run under set -e while the engine hangs, and invalidates the previous manifest', async () => {
    const said = await machine.root
      .ok(`${RECORD} tiny; engine=$(systemctl show --value --property MainPID docker)
trap 'kill -CONT $engine' EXIT; kill -STOP $engine; ${RECORD} --timeout 2s; echo the backup runs`);
    expect(said).toMatch(/does not answer: recording the manifest timed out after 2 s.*the backup runs$/s);
    await expect(recorded()).rejects.toThrow(/truncated/);
  });

  test('records the running tasks of a stack next to the projects, without dead tasks', async () => {
    const tasks = 'docker ps --quiet --filter name=wiki_';
    await machine.root.ok(`docker swarm init --advertise-addr 172.31.250.10
docker stack deploy --resolve-image never --compose-file /mnt/stack.yml wiki`);
    await until(machine, `[ $(${tasks} | wc -l) = 2 ]`);
    await machine.root.ok(`docker kill $(${tasks} | head -1)`);
    await until(machine, `[ $(${tasks} --all | wc -l) = 3 ]; [ $(${tasks} | wc -l) = 2 ]`);

    await machine.root.ok(`${RECORD} --strict`);
    const { swarmNodes, services, mounts } = await recorded();
    expect(swarmNodes).toEqual(['web-1']);
    expect(services.map(({ project }) => project).sort()).toEqual(['shop', 'shop', 'shop', 'tiny', 'wiki']);
    expect(mounts.find(({ source }) => source === 'wiki_pages')?.uses).toEqual([
      { project: 'wiki', service: 'front_end', path: '/pages' },
    ]);
    expect(mounts.filter(({ uses }) => uses[0]?.path === '/scratch')).toHaveLength(2);
    expect(mounts.map(({ source }) => source)).not.toContain('loose');
  });
});
