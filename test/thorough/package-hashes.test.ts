// A clone runs its sources, and a package runs compiled files. A check must have the same hash in both.
import { globSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { execa } from 'execa';
import { parseAst } from 'vitest/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { codeOfFunction, hashRule } from '../../src/drill/rule-digests.ts';
import { CHECK_RULES, NAMED_RULES } from '../../src/model/check-kinds.ts';
import { CHECKS } from '../../src/pipeline/verify/checks/table.ts';
import { InstalledPackage } from '../support/installed-package.ts';
import { ROOT } from '../support/program.ts';

let project: InstalledPackage;
let dist: string;
beforeAll(async () => {
  project = await InstalledPackage.inEmptyDirectory('tarball');
  dist = join(project.home, 'node_modules/swarm-drill/dist');
});
afterAll(() => project[Symbol.asyncDispose]());

test('each rule has the same hash in the package', async () => {
  const rules = [
    ...CHECKS.map(({ rule }) => rule),
    ...Object.values(CHECK_RULES),
    ...Object.values(NAMED_RULES),
  ];
  const script = `const { hashRule } = await import(process.argv[1]);
    console.log(${JSON.stringify(rules)}.map(hashRule).join())`;
  const { stdout } = await execa(process.execPath, ['-e', script, join(dist, 'drill/rule-digests.js')]);
  expect(stdout.split(',')).toEqual(rules.map(hashRule));
});

/** Returns what a check's hash would take from each function of the module. */
function listFunctions(code: string): string[] {
  const visit = (node: unknown): string[] => {
    if (typeof node !== 'object' || node === null) return [];
    const { type, start, end } = node as { type?: unknown; start: number; end: number };
    const own = String(type).includes('Function') ? [codeOfFunction(code.slice(start, end))] : [];
    return [...own, ...Object.values(node).flatMap(visit)];
  };
  // oxlint-disable-next-line typescript/no-deprecated -- vitest exports no other parser
  return visit(parseAst(code));
}

test('each function that a check can observe with counts the same in the package', () => {
  const files = globSync('{drill,drill-kinds,pipeline}/**/*.ts', { cwd: join(ROOT, 'src') });
  expect(files.length).toBeGreaterThan(500);
  for (const file of files)
    expect(listFunctions(readFileSync(join(dist, file.replace(/ts$/, 'js')), 'utf8')), file).toEqual(
      listFunctions(stripTypeScriptTypes(readFileSync(join(ROOT, 'src', file), 'utf8'))),
    );
});
