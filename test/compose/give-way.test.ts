// The embedded lab beside a real engine that is in use: what production keeps, and what becomes of a drill that gets too little.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { freemem } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { embeddedObstacle } from '../../src/lab/embedded.ts';
import { connect } from '../../src/lab/engine/connect.ts';
import { execInContainer } from '../../src/lab/engine/process.ts';
import { joinLab } from '../../src/lab/give-way.ts';
import { imageReference } from '../../src/lab/image/images.ts';
import type { Lab, LabLimits } from '../../src/lab/lab.ts';
import { openLab } from '../../src/lab/open.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';
import { outcome, type Project, WEB, writeProject } from './support/projects.ts';
import { BUILT_IN_PRODUCTION } from './support/single-service.ts';

/** Starts a container that keeps the first processor busy, and asks to be spared by the OOM killer as far as it may. */
async function startBusy(lab: Lab) {
  const { containers } = connect(lab.host);
  const id = await containers.create({
    Image: imageReference(lab, 'tools'),
    Entrypoint: ['sh', '-c', 'while :; do :; done'],
    HostConfig: { NetworkMode: 'none', CpusetCpus: '0', OomScoreAdj: 0 },
  });
  await containers.start(id);
  return { id, used: () => containers.cpuSeconds(id), [Symbol.asyncDispose]: () => containers.remove(id) };
}

/** Returns production's part of the processor time that both get. */
async function measureShare(production: Lab, lab: Lab): Promise<number> {
  await using ours = await startBusy(production);
  await using theirs = await startBusy(lab);
  const read = () => Promise.all([ours.used(), theirs.used()]);
  const before = await read();
  await sleep(6000);
  const after = await read();
  return (after[0] - before[0]) / (after[0] - before[0] + after[1] - before[1]);
}

async function listObjects({ host }: Lab): Promise<string[][]> {
  const { containers, volumes, networks, images } = connect(host);
  return [
    (await containers.list({ all: true })).map(({ Id, State }) => `${Id} ${State}`),
    (await volumes.list()).map(({ Name }) => Name).sort(),
    (await networks.list()).map(({ Name }) => Name).sort(),
    (await images.list()).map(({ Id }) => Id).sort(),
  ];
}

/** @param start a shell command before the web server @param more of the service */
const wiki = (drill: object, start = ':', more: object = {}): Project => ({
  files: {
    'compose.yml': {
      services: {
        web: {
          image: 'wiki-web',
          init: true,
          command: ['sh', '-c', `${start}; exec python3 -c "$$0"`, WEB],
          ports: ['8080:8080'],
          volumes: ['media:/media'],
          ...more,
        },
      },
      volumes: { media: null },
    },
  },
  backup: { 'media/1.jpg': 'picture 1' },
  drill: { restore: { media: { files: '/media' } }, expect: [{ http: ':8080/1.jpg' }], ...drill },
});

/** The amount is fixed, so that a lab without a limit does not exhaust the machine. The pause lets the score of the container be set. */
const allocate = (megabytes: number): string => `sleep 1; python3 -c 'b"x" * (${megabytes} << 20)'`;

describe(
  'beside an engine in use',
  needs({ 'the embedded lab': embeddedObstacle() === undefined }, 'docker'),
  () => {
    let shop: Shop;
    let production: Lab;

    beforeAll(async () => {
      shop = await Shop.open();
      production = await openLab({ engine: 'embedded', images: [] });
      const docker = (...args: string[]) =>
        execa('docker', args, { env: { DOCKER_CONFIG: join(shop.path, 'docker'), DOCKER_HOST: '' } });
      await docker('context', 'create', 'production', '--docker', `host=${production.host}`);
      await docker('context', 'use', 'production');
      await docker('tag', imageReference(production, 'tools'), 'wiki-web');
      // A drill of the project `wiki` uses the same names.
      const names = ['--name', 'wiki-web-1', '--volume', 'wiki_media:/media'];
      await docker('run', '--detach', '--network', 'none', ...names, 'wiki-web', 'sleep', 'infinity');
    }, 300_000);
    beforeEach(() => {
      vi.stubEnv('DOCKER_CONFIG', join(shop.path, 'docker'));
      vi.stubEnv('DOCKER_HOST', '');
    });
    afterAll(async () => {
      await production[Symbol.asyncDispose]();
      await shop[Symbol.asyncDispose]();
    }, 60_000);

    test('the lab leaves the processor to production, and is the first to be killed', async () => {
      const left = spawn('sleep', ['infinity']);
      onTestFinished(() => void left.kill());
      let limits: LabLimits;
      {
        await using lab = await openLab({ engine: 'embedded', images: [] });
        limits = lab.limits as LabLimits;
        expect(limits.memoryBytes).toBeLessThan(freemem());
        const share = await measureShare(production, lab);
        expect(share).toBeGreaterThan(0.8);

        await using busy = await startBusy(lab);
        const ask = () =>
          execInContainer(connect(lab.host), busy.id, ['sh', '-c', 'cat /proc/1/oom_score_adj; ionice -p 1']);
        await expect.poll(ask, { timeout: 20_000 }).toMatch(/^1000\nbest-effort: prio 7/);

        joinLab(limits, left.pid ?? 0);
        expect(await readFile(`/proc/${left.pid}/cgroup`, 'utf8')).toContain(limits.cgroup);
      }
      // A daemon that a drill has started survives the lab, and does not keep its cgroup.
      expect(await readFile(`/proc/${left.pid}/cgroup`, 'utf8')).not.toContain(limits.cgroup);
      expect(
        ['', 'cpu', 'memory'].filter((one) => existsSync(join('/sys/fs/cgroup', one, limits.cgroup))),
      ).toEqual([]);
    });

    test('drills only read production, and are inconclusive if they lack memory or time, but not data', async () => {
      const projects = {
        wiki: BUILT_IN_PRODUCTION,
        'own-limit': wiki({}, allocate(200), { mem_limit: '60m', memswap_limit: '60m' }),
        greedy: wiki({}, allocate(1500)),
        'not-up': wiki({ rto: '8s' }, 'sleep 600'),
        // An answer counts as wrong once it has been the same for 20 s.
        lossy: wiki({ rto: '60s', expect: [{ http: ':8080/2.jpg' }] }),
      };
      for (const [name, project] of Object.entries(projects)) await writeProject(shop, name, project);
      const meminfo = await readFile('/proc/meminfo', 'utf8');
      await shop.write('meminfo', meminfo.replace(/^MemAvailable:.*/m, 'MemAvailable:    1300000 kB'));
      const swarmDrill = (...args: string[]) =>
        execa(
          'unshare',
          [
            '--mount',
            'sh',
            '-c',
            'mount --bind meminfo /proc/meminfo && exec "$@"',
            'sh',
            process.execPath,
            MAIN,
            ...args,
          ],
          { cwd: shop.path, env: { NO_COLOR: '1' }, reject: false, all: true },
        );
      const before = await listObjects(production);
      const { all } = await swarmDrill('run', '--no-check');
      const report = async (name: string) =>
        JSON.parse(await readFile(join(shop.path, 'reports/latest', name, 'report.json'), 'utf8')) as Report;

      expect(all).toMatch(/at low priority, with at most 998\.4 MB of memory/);
      expect((await report('wiki')).environment?.isLowPriority).toBe(true);
      expect(JSON.stringify((await report('wiki')).environment)).toContain('the engine of this machine');
      expect(outcome(await report('wiki'))).toMatch(/^recovered/);
      expect(outcome(await report('own-limit'))).toMatch(/^recovered/);
      expect(await report('greedy')).toMatchObject({
        verdict: 'inconclusive',
        failure: { code: 'killed-for-memory' },
      });
      expect(await report('not-up')).toMatchObject({
        verdict: 'inconclusive',
        failure: { code: 'late-at-low-priority' },
      });
      expect(outcome(await report('lossy'))).toMatch(/^not-recovered/);
      expect(await listObjects(production)).toEqual(before);
    });
  },
);
