// Ordinary layouts of projects, several projects at once, and `--only`.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sqliteWith } from '../../compose/support/projects.ts';
import { dumpOfTable } from '../../own-backup/support/dump.ts';
import { needs } from '../../support/needs.ts';
import { commandsAfter, Hoster, type NewMachine } from '../support/machines.ts';
import { sql } from '../support/shop.ts';
import {
  DB,
  drillWith,
  DUMP,
  FILES,
  layOut,
  leaveSwarm,
  rentWithImages,
  VOLUMES,
  webWith,
} from '../support/small-project.ts';

const COMMIT =
  'git init -q; git add -A; git -c user.name=test -c user.email=test@example.invalid commit -qm first';

describe('a restore', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const ok = (script: string) => machine.root.ok(`cd /srv/shop; ${script}`);
  const restore = (words: string) => machine.root.sh(`cd /srv/shop; swarm-drill restore --yes ${words}`);
  const restored = (words: string) => ok(`swarm-drill restore --yes ${words}`);
  const running = () => ok("docker ps --format '{{.Names}}' | sort | xargs");

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
    await hoster.write({ 'backup/app.db': await sqliteWith('notes', hoster.shared) });
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('fills data directories with committed files, and leaves a nested one that is in no backup', async () => {
    await layOut(machine, {
      'compose.yml': {
        services: {
          db: { ...DB, volumes: ['./db:/var/lib/postgresql/data'] },
          web: webWith('./data:/media', './data/app.conf:/app.conf:ro', './data/films:/films'),
        },
      },
      'db/.gitkeep': '',
      'data/app.conf': 'mounted',
      'data/themes/dark.css': 'committed',
      'data/2.txt': 'older than the backup',
      'drills/shop.drill.yml': drillWith({
        db: DUMP,
        './data': FILES,
        './data/app.conf': { project: 'settings' },
        './data/films': { empty: 'too large' },
      }),
    });
    await ok(`${COMMIT}; echo edited >>data/themes/dark.css`);
    expect((await restore('shop')).said).toContain('refused: /srv/shop/data: has data');
    await ok('git checkout .');
    await restored('shop');
    expect(await ok('git status --short --untracked-files=no; cat data/2.txt')).toBe(
      'M data/2.txt\npicture two',
    );

    await ok('echo film >data/films/a; echo new >data/new');
    const said = await restored('shop --set-aside');
    expect(await ok('docker exec shop-web-1 cat /films/a /app.conf; [ ! -e data/new ]')).toBe(
      'film\nmounted',
    );
    await ok(commandsAfter(said, 'old state back'));
    expect(await ok('cat data/films/a data/new')).toBe('film\nnew');
  });

  test('fills the directory of the project itself, and keeps its compose file', async () => {
    await layOut(machine, {
      'compose.yml': { services: { web: { ...webWith('.:/media'), env_file: '${STAGE}.env' } } },
      'live.env': 'A=1',
      settings: 'STAGE=live',
      '.gitignore': '*.env\nsettings',
      'README.md': 'committed',
      'drills/shop.drill.yml': drillWith({ './': FILES }),
      '../backup/files/compose.yml': 'of the backup',
    });
    await ok(`ln -s settings .env; ${COMMIT}; cp -r drills ../backup/files`);
    const said = await restored('shop');
    expect(said).toContain("kept this machine's compose.yml. ");
    expect(await ok(`cd ${/\S+(?= {2}# from the backup)/.exec(said)?.[0]}; grep -r .`)).toBe(
      'compose.yml:of the backup',
    );
    expect(await ok('git status --short | xargs')).toBe('?? 1.txt ?? 2.txt');
    await ok('echo newer >1.txt');
    await ok(commandsAfter(await restored('shop --set-aside'), 'old state back'));
    expect(await ok('docker exec shop-web-1 cat /media/1.txt')).toBe('newer');
  });

  test('puts files where Docker has created directories, and loads a directory with one dump for each table', async () => {
    await layOut(machine, {
      'compose.yml': {
        services: {
          db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] },
          web: webWith('./app.db:/app.db', './key.txt:/media/1.txt'),
        },
        volumes: { db: {} },
      },
      '../backup/tables/boxes.sql': dumpOfTable('boxes', 'rooms'),
      '../backup/tables/rooms.sql': dumpOfTable('rooms', 'boxes'),
      'drills/shop.drill.yml': drillWith({
        db: { postgres: '/tables' },
        web: { sqlite: '/app.db', at: '/app.db' },
        './key.txt': { files: '/files/1.txt' },
      }),
    });
    await ok('docker compose up --detach web; docker compose down');
    expect(await restored('shop')).toContain('1 table with 3 rows');
    expect(await ok('cat key.txt')).toBe('picture one');
    expect(
      await sql(machine.root, "select count(*) from pg_constraint, boxes, rooms where contype = 'f'"),
    ).toBe('2');
  });

  test('leaves a volume without an entry alone, is not proven, and names a service of an inactive profile', async () => {
    await layOut(machine, {
      'compose.yml': {
        services: {
          web: webWith('./uploads:/media', 'notes:/notes'),
          debug: { ...webWith(), profiles: ['debug'] },
        },
        volumes: { notes: {} },
      },
      'drills/shop.drill.yml': drillWith({ './uploads': FILES }),
    });
    await ok(`docker compose --profile debug up --detach; echo today >${VOLUMES}/shop_notes/_data/a`);
    const { exitCode, said } = await restore('shop --set-aside');
    expect(said).toMatch(/Restored, and not proven: .*notes was not restored/);
    expect(exitCode).toBe(2);
    expect(await ok('docker exec shop-web-1 cat /notes/a')).toBe('today');
    await ok(commandsAfter(said, 'belong to no active service, and were stopped'));
    expect(await running()).toBe('shop-debug-1 shop-web-1');
  });

  test('rolls back around other containers: stops only writers, and keeps an anonymous volume that they share', async () => {
    await layOut(machine, {
      'compose.yml': { services: { web: webWith('./data:/media', '/shared', '/own') } },
      'drills/shop.drill.yml': drillWith({
        './data': FILES,
        'web:/shared': { empty: 'cache' },
        'web:/own': { empty: 'cache' },
      }),
      'data/1.txt': 'old',
    });
    const said = await restored('shop --set-aside');
    await ok(`docker exec shop-web-1 sh -c 'echo shared >/shared/a; echo own >/own/own'
volume=$(docker inspect --format '{{range .Mounts}}{{if eq .Destination "/shared"}}{{.Name}}{{end}}{{end}}' shop-web-1)
start() { docker run --detach --init --network none --name "$1" "\${@:2}" python:3.13-slim sleep 600; }
start parent -v /srv/shop:/m; start file -v ./data/1.txt:/m:ro; start sharer -v $volume:/m
start monitor -v /:/host:ro -v /:/writable -v /srv:/parent:ro -v ./data:/m:ro -v ./data-2:/sibling`);
    const starts = async () =>
      (await ok("docker inspect --format '{{.Name}} {{.State.StartedAt}}' parent file sharer monitor")).split(
        '\n',
      );
    const before = await starts();
    const rolledBack = await ok(commandsAfter(said, 'old state back'));
    const restarted = (await starts()).filter((line) => !before.includes(line));
    expect.soft(restarted.map((line) => line.split(' ')[0])).toEqual(['/parent', '/file']);
    expect(await ok('docker exec sharer cat /m/a; docker exec file cat /m')).toBe('shared\nold');
    expect(rolledBack).toMatch(/left in place: volume \w+ \(mounted by sharer\)/);
    expect(await ok('cat /var/lib/docker/swarm-drill/shop/aside-*/*/own')).toBe('own');
    expect(await running()).toBe('file monitor parent sharer');
  });

  describe('of projects that share a network and a volume', () => {
    const layOutBoth = () =>
      layOut(machine, {
        'compose.yml': {
          services: {
            web: { ...webWith('media:/media'), networks: { proxy: { ipv4_address: '10.77.5.10' } } },
          },
          volumes: { media: { external: true } },
          networks: { proxy: { external: true } },
        },
        'traefik/compose.yml': {
          services: { web: { ...webWith('media:/media', './certs:/certs'), networks: ['front'] } },
          volumes: { media: { name: 'media' } },
          networks: { front: { name: 'proxy', ipam: { config: [{ subnet: '10.77.5.0/24' }] } } },
        },
        'drills/shop.drill.yml': drillWith({ media: FILES }),
        'drills/traefik.drill.yml': drillWith({ media: FILES, './certs': FILES }, { compose: '../traefik' }),
      });

    test('works in the wrong order, and stops the other project only to replace changed data', async () => {
      await layOutBoth();
      await restored('shop');
      expect(await restored('traefik')).toContain(
        'volume media: the restore of another project has filled it',
      );
      await ok(`printf 'picture new' >${VOLUMES}/media/_data/1.txt; docker compose down`);
      expect((await restore('shop')).said).toContain('refused: volume media: is in use by traefik-web-1');
      const startedAt = () => ok("docker inspect --format '{{.State.StartedAt}}' traefik-web-1");
      const before = await startedAt();
      const said = await restored('shop --set-aside');
      expect(await startedAt()).not.toBe(before);
      expect(await ok('docker exec traefik-web-1 cat /media/1.txt')).toBe('picture one');
      await ok(commandsAfter(said, 'old state back'));
      expect(await ok('docker exec traefik-web-1 cat /media/1.txt')).toBe('picture new');
    });

    test('still recognises the shared volume after --only has restored another target', async () => {
      await layOutBoth();
      await restored('traefik');
      await restored('traefik --only ./certs --set-aside');
      expect(await restored('shop --dry-run')).toContain(
        'volume media: the restore of another project has filled it',
      );
    });

    test('keeps a volume that the later one declares empty, and refuses two backups for it', async () => {
      await layOutBoth();
      const writeEntry = (media: object) =>
        ok(
          `echo '${JSON.stringify(drillWith({ media, './certs': FILES }, { compose: '../traefik' }))}' >drills/traefik.drill.yml`,
        );
      await ok('cp -r /srv/backup/files /srv/backup/other');
      await writeEntry({ files: '/other' });
      expect((await restore('--all')).said).toContain(
        'refused: volume media: the drills traefik and shop both restore to this location, with different data',
      );
      await writeEntry({ empty: 'shop restores it' });
      await restored('shop');
      await restored('traefik --set-aside');
      await ok(`diff -r /srv/backup/files ${VOLUMES}/media/_data`);
    });

    test('plans all of them first, restores them in dependency order, and goes on after a kill', async () => {
      await layOutBoth();
      await ok('docker create --name shop-web-1 python:3.13-slim true');
      expect((await restore('shop traefik')).exitCode).toBe(64);
      expect(await ok('docker rm shop-web-1 >/dev/null; docker volume ls -q')).toBe('');
      await ok(
        `swarm-drill restore --all --yes >/tmp/said 2>&1 & until grep -qs ^report: /tmp/said; do kill -0 $!; sleep 0.1; done; kill -KILL $!`,
      );
      const said = await restored('--all');
      expect(await ok('cat /tmp/said')).toContain('Order: traefik, shop');
      expect(said).toContain('skipped traefik: restored');
      expect(said.match(/^Restored: /gm)).toHaveLength(1);
      expect(await running()).toBe('shop-web-1 traefik-web-1');
    });
  });

  describe('with --only', () => {
    const deploy = { endpoint_mode: 'dnsrr', restart_policy: { delay: '0s' } };
    const inContainer = (service: string, script: string) =>
      ok(`docker exec "$(docker ps -qf name=shop.${service})" sh -c '${script}'`);
    const startOf = (service: string) =>
      ok(`docker inspect --format '{{.State.StartedAt}}' $(docker ps -qf name=shop.${service})`);

    test.for(['project', 'stack'])(
      'restores one target of a %s, and leaves the others as they are',
      async (kind, { onTestFinished }) => {
        await layOut(machine, {
          'compose.yml': {
            services: {
              db: { ...DB, volumes: ['db:/var/lib/postgresql/data'], deploy },
              web: { ...webWith('uploads:/media', 'cache:/cache'), deploy },
            },
            volumes: { db: {}, uploads: {}, cache: {} },
          },
          'drills/shop.drill.yml': drillWith(
            { db: DUMP, uploads: FILES, cache: { empty: 'rebuilt' } },
            kind === 'stack' ? { compose: undefined, stack: { shop: '../compose.yml' } } : {},
          ),
        });
        if (kind === 'stack') {
          await ok('docker swarm init');
          onTestFinished(() => leaveSwarm(machine));
        }
        await restored('shop');
        await sql(machine.root, 'delete from orders where id > 7');
        await inContainer('web', 'rm /media/1.txt; echo new | tee /media/new >/cache/new');
        const webStart = await startOf('web');
        await ok('mv /srv/backup/files /srv/files');
        const said = await restored('shop --only db --set-aside');
        expect(said).toMatch(/will be stopped.*shop.web/);
        expect(await startOf('web')).not.toBe(webStart);
        expect(await sql(machine.root, 'select count(*) from orders')).toBe('500');
        expect(await inContainer('web', 'echo /media/* /cache/*')).toBe('/media/2.txt /media/new /cache/new');
        await ok(commandsAfter(said, 'old state back'));
        expect(await sql(machine.root, 'select count(*) from orders')).toBe('7');

        const dbStart = await startOf('db');
        await ok('mv /srv/files /srv/backup/files');
        await restored('shop --only uploads --set-aside');
        expect(await inContainer('web', 'echo /media/* /cache/*')).toBe(
          '/media/1.txt /media/2.txt /cache/new',
        );
        expect(await startOf('db')).toBe(dbStart);
      },
    );

    test('starts nothing on the incomplete data of an earlier attempt, and restarts a reader of a subdirectory', async () => {
      await layOut(machine, {
        'compose.yml': {
          services: { web: webWith('./data:/media', 'notes:/notes') },
          volumes: { notes: {} },
        },
        'drills/shop.drill.yml': drillWith({ './data': FILES, notes: { files: '/notes.tar' } }),
        'data/public/a': 'old',
        '../backup/files/public/a': 'restored',
        '../backup/notes.tar': 'damaged',
      });
      await ok(
        'docker compose up -d; docker run -d --init --name proxy -v ./data/public:/p:ro python:3.13-slim sleep 600',
      );
      expect((await restore('shop --set-aside')).exitCode).toBe(1);
      expect(await restored('shop --only data')).toContain('shop_notes is still incomplete');
      expect(await running()).toBe('proxy');
      expect(await ok('docker exec proxy cat /p/a')).toBe('restored');
    });

    test('refuses a directory with the volume of another target, and SQLite beside other files', async () => {
      const inData = { driver_opts: { type: 'none', o: 'bind', device: '/srv/shop/data/inner' } };
      await layOut(machine, {
        'compose.yml': {
          services: { web: webWith('./data:/media', 'inner:/inner', 'app:/app') },
          volumes: { inner: inData, app: {} },
        },
        'drills/shop.drill.yml': drillWith({
          './data': FILES,
          inner: FILES,
          web: { sqlite: '/app.db', at: '/app/app.db' },
          app: { empty: 'not backed up' },
        }),
      });
      await ok(`docker volume create shop_app; echo a >${VOLUMES}/shop_app/_data/upload`);
      expect((await restore('shop --only ./data --set-aside')).said).toMatch(
        /refused: .*also has the data of inner/,
      );
      expect((await restore('shop --only web --set-aside')).said).toMatch(
        /refused: .*also has files other than app.db/,
      );
    });

    test('refuses a target that has other data, too, and an unknown one', async () => {
      await layOut(machine, {
        'compose.yml': { services: { web: webWith('data:/media') }, volumes: { data: {} } },
        'drills/shop.drill.yml': drillWith({ data: FILES, web: { sqlite: '/app.db', at: '/media/app.db' } }),
      });
      expect(await restore('shop --only web')).toMatchObject({
        exitCode: 64,
        said: expect.stringContaining(
          'refused: volume shop_data: also has the data of data, which is not selected',
        ),
      });
      expect((await restore('shop --only dta')).said).toContain('Name one of: data, web');
    });
  });
});
