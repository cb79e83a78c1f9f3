// Drills and a real restore on a kernel with IPVS, in a slow guest. IPVS_ENGINE names another throwaway engine with IPVS instead.
import { appendFile, cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/lab/engine/connect.ts';
import { findImage, toolsRecipe } from '../../src/lab/image/images.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { bootGuest, type Guest } from '../support/guest/guest.ts';
import { needs } from '../support/needs.ts';
import { MAIN, ROOT } from '../support/program.ts';

const env = { NO_COLOR: '1', SWARM_DRILL_TIMEOUT_SCALE: '5' };

describe(
  'a kernel with IPVS',
  needs('root', 'ip', 'mke2fs', 'socat', { 'x86-64': process.arch === 'x64' }),
  () => {
    let guest: Guest | undefined;
    let engine: string;
    let cwd: string;

    beforeAll(async () => {
      engine = process.env['IPVS_ENGINE'] ?? (guest = await bootGuest()).address;
      cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-ipvs-'));
      await cp(join(import.meta.dirname, 'site'), cwd, { recursive: true });
    });
    afterAll(async () => {
      await guest?.[Symbol.asyncDispose]();
      await rm(cwd, { recursive: true, force: true });
    });

    const swarmDrill = (args: string[], project = cwd) =>
      execa(process.execPath, [MAIN, ...args], { cwd: project, env, reject: false, all: true });

    /** @param project the directory that has the drills */
    async function expectRecovered(files: readonly string[], project = cwd): Promise<void> {
      const options = ['--engine', engine, '--jobs', '1', '--rto', '30m', '--no-check'];
      const { exitCode, all } = await swarmDrill(
        ['run', ...files, ...options, '--reports', join(cwd, 'reports')],
        project,
      );
      expect(exitCode, all).toBe(0);
    }

    const readReport = async (name: string): Promise<Report> =>
      JSON.parse(await readFile(join(cwd, 'reports/latest', name, 'report.json'), 'utf8')) as Report;

    // The first drill of the guest: nothing has loaded the module yet.
    test('the routing mesh of two restored nodes answers, and a node without its rule does not', async () => {
      await expectRecovered(['test/ipvs/mesh.drill.ts'], ROOT);
      const { checks } = await readReport('mesh');
      const named = (name: string) => checks.find((check) => check.name.startsWith(name));
      expect(named('routing mesh answers')).toMatchObject({ result: 'pass', compared: 2 });
      expect(named('readers reach notes')).toMatchObject({ result: 'pass', compared: 2 });
      expect(named('broken mesh')?.detail).toMatch(/^1 of 2 differ.* an answer from manager-1/);
    });

    test("doctor describes the engine's kernel, and not this machine's", async () => {
      const { KernelVersion } = await connect(engine).info();
      const { stdout } = await swarmDrill(['doctor', '--engine', engine, '--json']);
      expect((JSON.parse(stdout) as { observed: unknown }).observed).toContainEqual({
        subject: 'kernel: ip_vs',
        state: 'ok',
        detail: `available in kernel ${KernelVersion}`,
      });
    });

    // In one run, the guest unpacks their images once.
    test('the example recovers, and a runbook restores a stack that keeps its virtual IP and both tasks', async () => {
      await swarmDrill(['init', '--example']);
      await appendFile(join(cwd, 'drills/example.drill.yml'), 'nights: 1\n');
      await expectRecovered(['drills/example.drill.yml', 'drills/runbook.drill.yml']);
      expect((await readReport('example')).verdict).toBe('recovered');
      expect(JSON.stringify(await readReport('runbook'))).not.toContain('IPVS');
    });

    test('a real restore starts a stack that answers through the mesh', async () => {
      const docker = async (...args: string[]) => (await execa('docker', ['--host', engine, ...args])).stdout;
      const { reference = '' } = (await findImage(connect(engine), toolsRecipe, 'registry')) ?? {};
      await docker('tag', reference, 'python:3.13-slim');
      await docker('swarm', 'init');
      onTestFinished(async () => {
        await docker('swarm', 'leave', '--force');
      });
      const { exitCode, all } = await swarmDrill(['restore', 'site', '--engine', engine, '--yes']);
      expect(exitCode, all).toBe(0);
      const ask = 'import urllib.request as r; print(r.urlopen("http://127.0.0.1:8080/").read())';
      expect(await docker('run', '--rm', '--network', 'host', reference, 'python3', '-c', ask)).toContain(
        'Welcome',
      );
    });
  },
);
