// Drills keep off a real engine that is in use, however they come to it, and a stopped preparation leaves nothing on a free one.
import { existsSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { findCompose } from '../../src/lab/compose-program.ts';
import { ensureImage, toolsRecipe } from '../../src/lab/image/images.ts';
import { cacheDirectory } from '../../src/support/cache-directory.mjs';
import { seconds } from '../../src/support/clock.ts';
import { waitUntil } from '../../src/support/poll.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { DockerHost, USER } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';
import { ROOT as CLONE } from '../support/program.ts';

/** Only the engine has this image. */
const WEB = 'shop/web:local';
const SERVICES = { web: { image: WEB, command: ['sleep', 'infinity'], volumes: ['files:/files'] } };
const STORED = {
  from: { directory: '../backup' },
  restore: { files: { files: '/files' } },
  expect: [{ command: 'ls /files | wc -l', in: 'web', 'at-least': 1 }],
};
const FILES = {
  'shop.sql': dumpOfShop(),
  'backup/files/a.txt': 'one\n',
  'shop.yml': stringify({ services: SERVICES, volumes: { files: {} } }),
  'drills/stack.drill.yml': stringify({ stack: { shop: '../shop.yml' }, ...STORED }),
  'drills/project.drill.yml': stringify({ compose: '../shop.yml', ...STORED }),
};
const KINDS = ['shop.sql', 'stack', 'project', 'example', 'example-typescript'];
const ROOT = {
  isRoot: true,
  programs: process.env['PATH'] ?? '',
  env: { SWARM_DRILL_CACHE: cacheDirectory(), SWARM_DRILL_OFFLINE: '1' },
};
type Way = 'a socket' | 'a context' | 'DOCKER_HOST' | 'DOCKER_CONTEXT';

interface Use {
  readonly state: 'runs a project' | 'manages a swarm';
  readonly setUp: string;
  readonly refused: readonly (readonly ['a user' | 'root', Way])[];
  /** How root comes to the engine, and the drills that the embedded lab then runs. */
  readonly embedded: { readonly way: Way; readonly kinds: readonly string[] };
}

/** The ways and the kinds of drill are spread over these. test/unit/lab/choose-engine.test.ts has more combinations. */
const USES: readonly Use[] = [
  {
    state: 'runs a project',
    setUp: `docker run -d --name shop-web-1 -l com.docker.compose.project=shop -v shop_files:/files ${WEB} sleep infinity`,
    refused: [
      ['a user', 'a socket'],
      ['a user', 'DOCKER_CONTEXT'],
      ['root', 'DOCKER_HOST'],
    ],
    embedded: { way: 'a context', kinds: ['project', 'shop.sql'] },
  },
  {
    state: 'manages a swarm',
    setUp:
      'docker rm -f shop-web-1; docker swarm init --advertise-addr 10.0.2.100; until docker network inspect docker_gwbridge; do sleep 0.2; done; sleep 2',
    refused: [
      ['a user', 'a context'],
      ['a user', 'DOCKER_HOST'],
      ['root', 'DOCKER_CONTEXT'],
    ],
    embedded: { way: 'a socket', kinds: ['stack', 'example-typescript'] },
  },
];

describe(
  'a machine with Docker',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  () => {
    let host: DockerHost;

    beforeAll(async () => {
      host = await DockerHost.start();
      const { reference } = await ensureImage(host.engine, toolsRecipe, 'debian');
      await host.engine.images.tag(reference, WEB);
      for (const [name, text] of Object.entries(FILES)) {
        await mkdir(dirname(join(host.home, name)), { recursive: true });
        await writeFile(join(host.home, name), text);
      }
      const docker = ['--config', join(host.home, 'with-context'), 'context'];
      await execa('docker', [...docker, 'create', 'shop', '--docker', `host=${host.address}`]);
      await execa('docker', [...docker, 'use', 'shop']);
      const [compose] = await findCompose();
      if (compose !== 'docker')
        await execa('install', ['-D', compose, join(host.home, 'bin/docker-compose')]);
      await execa('chown', ['--recursive', `${USER}:${USER}`, host.home]);
      expect(await host.swarmDrill(['init', '--example'])).toMatchObject({ exitCode: 0 });
    }, 180_000);
    afterAll(() => host[Symbol.asyncDispose](), 60_000);

    const settingsOf = (way: Way, isRoot: boolean) => {
      const DOCKER_CONFIG = join(host.home, 'with-context');
      const env = {
        'a socket': {},
        'a context': { DOCKER_CONFIG },
        DOCKER_HOST: { DOCKER_HOST: host.address },
        DOCKER_CONTEXT: { DOCKER_CONFIG, DOCKER_CONTEXT: 'shop' },
      }[way];
      return {
        programs: `${host.home}/bin:/usr/bin:/bin`,
        ...(isRoot && ROOT),
        env: { ...(isRoot && ROOT.env), CI: 'true', ...env },
      };
    };
    const reportsOf = (isRoot: boolean) => ['--reports', isRoot ? 'reports-of-root' : 'reports'];

    const onHost = (script: string) =>
      host.succeed(`export DOCKER_HOST=unix:///run/lab/docker.sock; ${script}`);

    /** Also fails if something was created and removed again. */
    async function expectUnchanged(work: () => Promise<void>): Promise<void> {
      const [before, since] = [await host.contents(), Date.now() / 1000];
      await work();
      expect(await host.contents()).toEqual(before);
      const events = await onHost(
        `docker events --since ${since} --until ${Date.now() / 1000} --format '{{.Action}}'`,
      );
      // `docker save` only reads.
      expect(events.split('\n').filter((action) => !['', 'save'].includes(action))).toEqual([]);
    }

    test.for([['run'], ['watch']])(
      '%s removes what it has begun after Ctrl-C in the preparation',
      async ([command = '']) => {
        const program = host.start([command, 'stack', ...reportsOf(true)], ROOT);
        await waitUntil(
          'the container that unpacks the images',
          async () =>
            (await host.engine.containers.list()).length > 0 ? { done: true } : { notYet: 'none runs' },
          { limit: seconds(180) },
        );
        program.kill('SIGINT');
        const { exitCode, stderr } = await program;
        expect([exitCode, stderr]).toEqual([2, expect.stringContaining('stopped before a drill started')]);
        const { containers, volumes = [] } = await host.contents();
        expect([containers, volumes.filter((name) => name.includes('template'))]).toEqual([[], []]);
      },
    );

    test('does not count the container that it runs in, even without a label', async () => {
      const docker = (...args: string[]) => execa('docker', ['--host', host.address, ...args]);
      const socket = ['--volume', '/run/lab/docker.sock:/var/run/docker.sock'];
      await docker('run', '--detach', '--name', 'job', ...socket, WEB, 'sleep', 'infinity');
      onTestFinished(async () => {
        await docker('rm', '--force', 'job');
      });
      await docker('cp', '--follow-link', process.execPath, 'job:/node');
      const { sharedObjects } = process.report.getReport() as { sharedObjects: string[] };
      for (const library of sharedObjects.filter((path) => path.includes('libatomic')))
        await docker('cp', '--follow-link', library, `job:${library.replace(/^\/lib/, '/usr/lib')}`);
      for (const name of ['package.json', 'src', 'node_modules'])
        await docker('cp', join(CLONE, name), 'job:/opt');
      const inside = await docker(
        'exec',
        'job',
        'sh',
        '-c',
        '/node /opt/src/cli/main.ts doctor --offline || true',
      );
      expect(inside.stdout).toMatch(/ok +Docker engine: [^\n]* at unix:\/\/\/var\/run\/docker.sock\n/);
      expect((await host.swarmDrill(['doctor'])).stdout).toContain('it has the container "job"');
    });

    describe.for(USES)('whose engine $state', ({ state, setUp, refused, embedded }) => {
      beforeAll(async () => {
        await onHost(setUp);
      }, 60_000);

      test.for(refused)('stops %s who comes to it through %s', ([who, way]) =>
        expectUnchanged(async () => {
          const reports = reportsOf(who === 'root');
          const run = ['run', ...KINDS, '--no-check', ...reports];
          for (const args of [run, ['watch', 'example', ...reports], ['doctor']]) {
            const { exitCode, stdout, stderr } = await host.swarmDrill(args, settingsOf(way, who === 'root'));
            expect([exitCode, stdout + stderr]).toEqual([
              2,
              expect.stringMatching(/is in use[^]*SWARM_DRILL_ALLOW_ENGINE=/),
            ]);
            // A drill with a mistake would never have come to the engine.
            expect(stdout).not.toContain(": can't start: ");
          }
        }),
      );

      test(`gives root the embedded lab, and its own images, through ${embedded.way}`, () =>
        expectUnchanged(async () => {
          const settings = settingsOf(embedded.way, true);
          expect((await host.swarmDrill(['doctor'], settings)).stdout).toContain('uses the embedded lab');
          const { exitCode, stdout } = await host.swarmDrill(
            ['run', ...embedded.kinds, '--no-check', ...reportsOf(true)],
            settings,
          );
          expect(exitCode, stdout).toBe(0);
          expect(stdout.match(/^recovered: /gm)).toHaveLength(embedded.kinds.length);

          const watching = host.start(['watch', 'stack', ...reportsOf(true)], settings);
          await host.printed(watching, "so the drills run in the embedded lab, swarm-drill's own engine");
          watching.kill('SIGINT');
          await watching;
          const labs = await readdir(join(cacheDirectory(), 'running'));
          expect(labs.filter((name) => name.startsWith(`${watching.pid}-`))).toEqual([]);
        }));

      test('asks a user at a terminal once, unless it is in a swarm', async () => {
        // Without a registry, a run that may use the engine ends at the images that a user can't build.
        const run = ['run', 'example', '--offline'];
        const first = await host.swarmDrill(run, { typed: 'yes\n' });
        const second = await host.swarmDrill(run);
        const isSwarm = state === 'manages a swarm';
        expect(first.stdout.includes('Allow drills on this engine')).toBe(!isSwarm);
        for (const { stdout, stderr } of [first, second])
          expect(stdout + stderr).toContain(isSwarm ? 'it is part of a swarm' : 'disables registry access');
      });
    });
  },
);
