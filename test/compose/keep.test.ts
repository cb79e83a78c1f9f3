// `run --keep` of a project, a stack and a runbook, whose application wants a token; then `open`, as the run prints it.
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { hostOfLab } from '../../src/lab/embedded-homes.ts';
import { embeddedObstacle } from '../../src/lab/embedded.ts';
import { connect, connectInside } from '../../src/lab/engine/connect.ts';
import { DRILL_LABEL, ROLE_LABEL, TOOL_LABEL } from '../../src/lab/labels.ts';
import { findLabelled } from '../../src/lab/sweep.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { DrillRun } from '../support/drill-run.ts';
import { MAIN, swarmDrill } from '../support/program.ts';
import { KEPT, TOKENS } from './support/keep.ts';
import { outcome, writeProject } from './support/projects.ts';
import { needs } from '../support/needs.ts';
import { expectVerdict } from '../support/expected-finding.ts';
import { REPLIES } from '../../src/pipeline/verify/expect/wording/replies.ts';

const writeDrills = (shop: Shop): Promise<string[]> =>
  Promise.all(Object.entries(KEPT).map(([name, project]) => writeProject(shop, name, project)));

describe('after run --keep', needs({ 'the embedded lab': embeddedObstacle() === undefined }), () => {
  let shop: Shop;
  let run: DrillRun;
  let printed: string;
  let lab: string;
  beforeAll(async () => {
    shop = await Shop.open();
    const env = { RIGHT: TOKENS.right, WRONG: TOKENS.wrong };
    run = await DrillRun.start(env, ...(await writeDrills(shop)), '--keep', '--engine', 'embedded');
    const { stdout, stderr } = await run.program;
    printed = stdout + stderr;
    lab = /clean --lab (\S+)/.exec(printed)?.[1] ?? expect.fail(printed);
  });
  afterAll(async () => {
    await swarmDrill('clean', '--lab', lab, '--engine', 'embedded');
    await run[Symbol.asyncDispose]();
    await shop[Symbol.asyncDispose]();
  });

  /** Starts `open`, and waits until it has printed its addresses. */
  async function open(...args: readonly string[]) {
    const program = execa(process.execPath, [MAIN, 'open', ...args], { reject: false });
    const [said] = await Promise.race([
      once(program.stdout, 'data') as Promise<[Buffer]>,
      program.then(({ stderr }) => [stderr]),
    ]);
    const text = String(said);
    const urlOf = (name: string): string =>
      new RegExp(`${name} +(\\S+)`).exec(text)?.[1] ?? expect.fail(text);
    return {
      program,
      text,
      urlOf,
      read: async (name: string) => (await fetch(`${urlOf(name)}1.txt`)).text(),
      async [Symbol.asyncDispose]() {
        program.kill('SIGINT');
        await program;
      },
    };
  }

  /** Returns the containers of tools that the nodes have. */
  async function listTools(): Promise<unknown[]> {
    const outer = connect(hostOfLab(lab));
    const nodes = await outer.containers.list({ filters: { label: [ROLE_LABEL] } });
    const tools = { all: true, filters: { label: [TOOL_LABEL] } };
    const lists = await Promise.all(nodes.map(({ Id }) => connectInside(outer, Id).containers.list(tools)));
    return lists.flat().filter(({ Command }) => Command.includes('relay.ts'));
  }

  test.for(['project', 'by-hand'])('%s is proven, and still has its data', async (name) => {
    const report = await run.report(name);
    expect(outcome(report)).toMatch(/^recovered/);
    expect(report.checks).toContainEqual(
      expect.objectContaining({ name: 'the expectations depend on the restored data', result: 'pass' }),
    );
    expect(printed).toContain(`open ${name} --lab ${lab}\n`);
    await using opened = await open(name, '--lab', lab);
    expect(opened.text).not.toContain('other users');
    expect(await opened.read(`${name}_web:8080`)).toBe('note 1');
  });

  test('no second swarm is left, and the report has the runbook once', async () => {
    const left = await findLabelled(connect(hostOfLab(lab)), DRILL_LABEL);
    expect(Object.values(left).flat().join()).not.toContain('spare');
    expect(left.networks).toHaveLength(3);
    expect((await run.report('by-hand')).runbooks).toHaveLength(1);
  });

  test('a wrong token is red, and no token is in what was written or printed', async () => {
    expectVerdict(await run.report('stack'), 'not-recovered', {
      code: 'expectation-not-met',
      params: {
        claim: expect.stringContaining('asked with Authorization'),
        result: expect.stringContaining(REPLIES.status(401)),
      },
    });
    const folders = [run.reports, join(shop.path, 'drills')];
    const entries = await Promise.all(
      folders.map((one) => readdir(one, { recursive: true, withFileTypes: true })),
    );
    const files = entries.flat().filter((one) => one.isFile());
    const texts = await Promise.all(files.map((one) => readFile(join(one.parentPath, one.name), 'utf8')));
    expect(files.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['project.proof.json', 'plan.json']),
    );
    for (const token of Object.values(TOKENS)) expect([printed, ...texts].join()).not.toContain(token);
  });

  test('open reaches a service behind a proxy and one that is named, and takes another port for one that is taken', async () => {
    await using first = await open('stack', '--lab', lab);
    await using second = await open('project', 'inner:8080', '--lab', lab);
    expect(second.urlOf('project_web:8080')).not.toBe(first.urlOf('stack_web:8080'));
    expect(await first.read('stack_web:8080')).toBe('note 1');
    for (const service of ['web', 'admin', 'inner'])
      expect(await second.read(`project_${service}:8080`)).toBe('note 1');
    expect(await swarmDrill('open', 'project', 'iner:8080', '--lab', lab)).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('project_inner') as string,
    });
    expect((await swarmDrill('open', '--lab', lab)).stderr).toContain(
      'several drills were left running with --keep: by-hand, project,',
    );
  });

  test.for(['SIGINT', 'SIGKILL'] as const)(
    'open finds it in an engine, and leaves nothing after %s',
    async (signal) => {
      await using opened = await open('project', '--engine', hostOfLab(lab));
      expect(await opened.read('project_admin:8080')).toBe('note 1');
      expect(await listTools()).not.toEqual([]);
      opened.program.kill(signal);
      expect((await opened.program).exitCode).toBe(signal === 'SIGINT' ? 0 : undefined);
      await expect(opened.read('project_web:8080')).rejects.toThrow();
      await vi.waitFor(async () => expect(await listTools()).toEqual([]), 30_000);
    },
  );

  test('open ends when the lab is removed', async () => {
    await using opened = await open('stack', '--lab', lab);
    await swarmDrill('clean', '--lab', lab, '--engine', 'embedded');
    expect(await opened.program).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(`the lab "${lab}" was removed`) as string,
    });
  });
});
