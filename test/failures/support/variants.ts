// Copies of the example of `init --example`, each with a change and a failure, drilled in one run.
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { writeExample } from '../../../src/operations/init/example/write-example.ts';
import type { Verdict } from '../../../src/drill/verdict/verdict.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { drillAll, projectsDirectory, type Run } from '../../backup-jobs/real/support/drill.ts';
import { type ExpectedFinding, expectFinding } from '../../support/expected-finding.ts';
import { reasonsOf } from '../../support/findings.ts';
import { ROOT } from '../../support/program.ts';

type Fields = Record<string, unknown>;

export interface Stack {
  services: Record<string, Fields>;
  volumes: Fields;
}

export interface Variant {
  /** Changes the compose file. */
  readonly stack?: (stack: Stack) => void;
  /** Changes the text of backup.sh. */
  readonly script?: (text: string) => string;
  /** They replace the fields of the example's drill. The job runs for one night, unless they set `nights`. */
  readonly fields: Fields;
  /** Further options of `backupDrill`, as code: the drill is then written in TypeScript. */
  readonly code?: string;
  /** What each drill of the file has to report, by what follows the file's name in its name. */
  readonly expected: Readonly<Record<string, Expected>>;
}

export interface Expected {
  readonly verdict: Verdict;
  /** The first finding. The reason has to begin with its text. */
  readonly finding?: { readonly code: string; readonly subject?: unknown; readonly params: Fields };
  /** Further findings, in any order. */
  readonly others?: readonly ExpectedFinding[];
  readonly more?: (report: Report) => unknown;
}

export const red = (code: string, { subject, ...params }: Fields = {}): Expected => ({
  verdict: 'not-recovered',
  finding: { code, params, ...(subject !== undefined && { subject }) },
});

/** @param restored the targets that it reads from the backup. Only then are the writes after the backup lost */
export const green = (...restored: string[]): Expected => ({
  verdict: 'recovered',
  more({ artifacts, actual }) {
    expect(artifacts.map(({ name }) => name.split(': ')[0]).toSorted()).toEqual(restored);
    expect(actual.lostWrites).toBe(restored.length > 0 ? 2 : 0);
  },
});

/** Call it at the top of a test file. It drills only the variants whose tests are selected, as with `-t`. */
export async function testVariants(all: Readonly<Record<string, Variant>>): Promise<void> {
  const directory = await projectsDirectory();
  const variants = Object.entries(all);
  let run: Run;
  // vitest reads the names of fixtures from the first parameter, so it has to be a pattern.
  beforeAll(async ({}, { tasks }) => {
    const selected = tasks.filter(({ mode }) => mode === 'run').map(({ name }) => name.split(/[. ]/)[0]);
    const drilled = variants.filter(([name]) => selected.includes(name));
    await mkdir(join(directory, 'node_modules'));
    await symlink(ROOT, join(directory, 'node_modules/swarm-drill'));
    await writeFile(join(directory, 'package.json'), '{ "type": "module" }');
    run = await drillAll(
      directory,
      await Promise.all(drilled.map(([name, one]) => write(directory, name, one))),
    );
  });
  for (const [name, { expected }] of variants)
    for (const [suffix, { verdict, finding, others = [], more }] of Object.entries(expected))
      test(`${name}${suffix} is ${verdict}`, async () => {
        const report = await run.readReport(name + suffix);
        expect(report.verdict, report.reason).toBe(verdict);
        const [first] = reasonsOf(report).filter(({ is }) => is === 'fault');
        if (finding) expect(first, report.reason).toMatchObject(finding);
        if (finding) expect(report.reason.slice(0, first?.text.length)).toBe(first?.text);
        for (const other of others) expectFinding(reasonsOf(report), other, report.reason);
        await more?.(report);
      });
}

async function write(parent: string, name: string, { stack, script, fields, code }: Variant) {
  const path = join(parent, name);
  await writeExample(path);
  const edit = async (file: string, change: (text: string) => string): Promise<void> =>
    writeFile(join(path, file), change(await readFile(join(path, file), 'utf8')));
  await edit('example/stack.yml', (text) => {
    // Without the anchors, so that each service can be changed alone.
    const own = JSON.parse(JSON.stringify(parse(text))) as Stack;
    stack?.(own);
    return stringify(own);
  });
  if (script) await edit('example/backup.sh', script);
  const drill = {
    ...(parse(await readFile(join(path, 'drills/example.drill.yml'), 'utf8')) as Fields),
    nights: 1,
    ...fields,
  };
  await rm(join(path, 'drills'), { recursive: true });
  await mkdir(join(path, 'drills'));
  const drillFile = join(path, `drills/${name}.drill.${code === undefined ? 'yml' : 'ts'}`);
  const module = `import * as lib from 'swarm-drill';\nexport default lib.backupDrill({ ${JSON.stringify(drill).slice(1, -1)}, ${code} });\n`;
  await writeFile(drillFile, code === undefined ? stringify(drill) : module);
  return { name, path, drillFile };
}

/** Returns a change of the compose file that merges fields into services. */
export const changing =
  (services: Record<string, Fields>) =>
  (stack: Stack): void => {
    for (const [name, fields] of Object.entries(services))
      stack.services[name] = { ...stack.services[name], ...fields };
  };

export const on = (...constraints: string[]): Fields => ({ deploy: { placement: { constraints } } });

export const AS_PROJECT = { stack: undefined, compose: { shop: '../example/stack.yml' } };
