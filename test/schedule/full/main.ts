// `.ci/full`: runs what has no result yet, one project after the other, and prints the summary.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { sha256 } from '../../../src/support/sha256.ts';
import { ROOT } from '../../support/program.ts';
import { PROJECTS } from '../projects.ts';
import { appendResult, latestOf, readResults } from './results.ts';
import { listParts, type Part, withoutDone } from './select.ts';
import { summarise } from './summary.ts';

const RESULTS = join(ROOT, 'reports/full-run.jsonl');

const USAGE = `Usage: .ci/full [--repair | --summary] [area...]

Runs every file of tests that has no result for this revision in reports/full-run.jsonl. Delete that file to start again.

  area       only files whose path or project contains one of these words, such as "restore"
  --repair   run only what has failed or has never run, whatever the revision
  --summary  only print the results so far`;

const FLAG = { type: 'boolean' } as const;
const {
  values: { repair, summary, help },
  positionals: areas,
} = parseArgs({ options: { repair: FLAG, summary: FLAG, help: FLAG }, allowPositionals: true });

async function readRevision(): Promise<string> {
  const git = async (...args: string[]): Promise<string> => (await execa('git', args, { cwd: ROOT })).stdout;
  const untracked = (await git('ls-files', '-z', '--others', '--exclude-standard'))
    .split('\0')
    .filter(Boolean);
  const changes = (await git('diff', 'HEAD', '--binary')) + (await git('hash-object', '--', ...untracked));
  return (
    (await git('rev-parse', '--short', 'HEAD')) + (changes === '' ? '' : `+${sha256(changes).slice(0, 8)}`)
  );
}

async function runPart({ project, names, commands }: Part, revision: string): Promise<void> {
  const began = performance.now();
  const before = readResults(RESULTS).length;
  const env = { FULL_RESULTS: RESULTS, FULL_REVISION: revision };
  const all = commands?.map((line) => line.split(' ')) ?? [
    ['npm', 'test', '--', '--project', project, ...names],
  ];
  let passed = true;
  for (const [file = '', ...args] of all)
    passed &&= !(await execa(file, args, { cwd: ROOT, env, stdio: 'inherit', reject: false })).failed;
  const recorded = latestOf(readResults(RESULTS).slice(before));
  const seconds = Math.round(performance.now() - began) / 1000;
  // vitest can fail without a failed file: in the set-up of a lab, or with an unhandled error.
  const isUnexplained = !passed && [...recorded.values()].every((one) => one.passed);
  for (const name of names)
    if (commands || isUnexplained || !recorded.has(name))
      appendResult(RESULTS, {
        name,
        revision,
        passed: passed && commands !== undefined,
        seconds: commands ? seconds : 0,
        skipped: [],
      });
}

const parts = listParts(PROJECTS, ROOT, areas);
if (help || parts.length === 0) {
  console.log(help ? USAGE : `.ci/full: no file or project matches ${areas.join(', ')}`);
  process.exit(help ? 0 : 64);
}
const revision = await readRevision();
const left = summary
  ? []
  : withoutDone(parts, { results: readResults(RESULTS), revision, repairs: repair === true });
for (const [index, part] of left.entries()) {
  console.log(`\n== ${part.project} (${index + 1} of ${left.length})`);
  await runPart(part, revision);
}
const { text, passed } = summarise(
  parts.flatMap(({ names }) => names),
  readResults(RESULTS),
  revision,
);
console.log(`\n${text}`);
process.exitCode = passed ? 0 : 1;
