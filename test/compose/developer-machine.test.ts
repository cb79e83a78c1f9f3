// A developer's machine has many Docker networks, and whichever Compose its package manager offers. `doctor` and `run` must agree on both.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { embeddedObstacle } from '../../src/lab/embedded.ts';
import { connect } from '../../src/lab/engine/connect.ts';
import { openLab } from '../../src/lab/open.ts';
import { folderOf } from '../support/conda-forge.ts';
import { DrillRun } from '../support/drill-run.ts';
import { needs } from '../support/needs.ts';
import { MAIN, swarmDrill, swarmDrillWith } from '../support/program.ts';

test('Compose 5 from conda-forge, which calls its version "dev", reads a project', async (context) => {
  const bin = await folderOf(context, 'docker-compose', '5');
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-compose-5-'));
  onTestFinished(() => rm(home, { recursive: true }));
  // A docker CLI without the plugin, whatever this machine has.
  await writeFile(join(home, 'docker'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const env = { PATH: [home, bin, process.env['PATH']].join(delimiter) };

  const doctor = await swarmDrillWith(env, 'doctor');
  expect(doctor.stdout).toMatch(/ok +Docker Compose: docker-compose, version (dev|v?5\.)/);

  // Debian's Compose, the fallback for root, rejects `label_file`.
  await writeFile(join(home, 'labels'), 'team=shop\n');
  await writeFile(
    join(home, 'compose.yml'),
    "services: { web: { image: 'python:3.11-slim', label_file: labels, volumes: ['data:/data'] } }\nvolumes: { data: {} }\n",
  );
  await mkdir(join(home, 'backup/data'), { recursive: true });
  await writeFile(join(home, 'backup/data/a.txt'), 'one\n');
  await mkdir(join(home, 'drills'));
  await writeFile(
    join(home, 'drills/app.drill.yml'),
    'compose: ../compose.yml\nfrom: { directory: ../backup }\nrestore: { data: { files: /data } }\nrto: 1h\n',
  );
  const { stdout, stderr } = await execa(process.execPath, [MAIN, 'validate'], {
    cwd: home,
    env,
    reject: false,
  });
  expect(stdout, stderr).toMatch(/ok +.*\/data/);
});

test(
  'an engine with 14 networks runs a drill, and `doctor` reports when no subnet is left',
  needs({ 'the embedded lab': embeddedObstacle() === undefined }),
  async () => {
    await using laptop = await openLab({ engine: 'embedded', images: [] });
    const { networks } = connect(laptop.host);
    const take = (Name: string, Subnet: string) =>
      networks.create({ Name, IPAM: { Driver: 'default', Config: [{ Subnet }] } });
    // Docker gives this range to its 14th network.
    await take('project-14', '172.31.0.0/16');
    await using run = await DrillRun.start({}, 'single-manager', '--engine', laptop.host);
    const { exitCode, stdout } = await run.program;
    expect(exitCode, stdout).toBe(0);
    expect((await swarmDrill('doctor', '--engine', laptop.host)).stdout).not.toContain('no subnet');

    await take('vpn', '198.18.0.0/15');
    expect(await swarmDrill('doctor', '--engine', laptop.host)).toMatchObject({
      exitCode: 2,
      stdout: expect.stringMatching(
        /no subnet is free for a drill\s+what to do: Remove Docker networks/,
      ) as string,
    });
  },
);
