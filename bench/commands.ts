// Times every command on a small and a large project, here and at the commit `AGAINST`, and prints a table.
// It fails if a command is slower by more than half a second or a tenth, whichever is more. `ONLY=list,validate` selects commands.
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';
import { backUpMachine, writeSmallProjects } from '../test/restore/support/lost-machine.ts';
import { daysAfter, drillResult, night, reportsWith } from '../test/support/history/ledger.ts';
import { withCommit } from './other-commit.ts';

const { AGAINST = '1405a5f3', ONLY, TURNS = '2' } = process.env;

/** Four drills and their signed runs, in a format that both commits read. */
const SAMPLE = join(PACKAGE, 'test/fixtures/released/1405a5f3/project.tar.gz');
/** These commands end where they would connect, so their row shows the time to start. */
const NO_ENGINE = '--engine unix://$PWD/no.sock';

/** A command may write to `out`, which is removed before each turn. */
const SMALL = [
  '--help',
  'list',
  'validate example',
  'validate example-typescript',
  'run example --reports out',
  `watch example ${NO_ENGINE}`,
  `open ${NO_ENGINE}`,
  'accept shop uploads --because test',
  'ci init github --force',
  'notify test',
  'status',
  'history',
  'report --merge reports/latest --reports out',
  'keys show night.pub.pem',
  'attest reports/latest --as reviewer --name Ada --signing-key reviewer.pem',
  'verify reports --key night.pub.pem',
  'export reports/latest --format page --output out',
  `manifest --output out ${NO_ENGINE}`,
  `restore shop --dry-run ${NO_ENGINE}`,
  `swarm backup --output out --passphrase-file night.pem ${NO_ENGINE}`,
  `swarm restore --input night.pem --passphrase-file night.pem ${NO_ENGINE}`,
  'swarm bundle --output out',
  `doctor ${NO_ENGINE}`,
  `clean ${NO_ENGINE}`,
  // Last, since it adds a drill.
  'init compose.yml --name other --force',
];

/** The commands whose work grows with the number of drills or nights. */
const LARGE = [
  'init --from ../restic --env backup.env --force',
  'list',
  'validate',
  `run --reports out ${NO_ENGINE}`,
  `restore site-0 --dry-run ${NO_ENGINE}`,
  'status',
  'history',
  'history --page',
  'verify reports',
  'clean --old-runs --keep 400d --dry-run',
];

/** In seconds; `processor` includes child processes. */
interface Measured {
  readonly elapsed: number;
  readonly processor: number;
  readonly exitCode: number | undefined;
}

interface Side {
  readonly tree: string;
  readonly cwd: string;
}

export async function commands(): Promise<void> {
  await withCommit(AGAINST, async (other, home) => {
    // The first start installs and compiles.
    for (const tree of [PACKAGE, other]) await runProgram(process.execPath, [startOf(tree), '--version']);
    console.log(
      `| project | command | ${AGAINST} | now | ratio | CPU at ${AGAINST} | CPU now | exit codes |`,
    );
    console.log(`|${' --- |'.repeat(8)}`);
    for (const [size, write, lines] of [
      ['small', writeSmall, SMALL],
      ['large', writeLarge, LARGE],
    ] as const) {
      const project = await write(join(home, size));
      const [before, now] = [
        { tree: other, cwd: `${project}-before` },
        { tree: PACKAGE, cwd: `${project}-now` },
      ];
      for (const { cwd } of [before, now])
        await cp(project, cwd, { recursive: true, verbatimSymlinks: true });
      for (const line of lines)
        if (ONLY?.split(',').includes(line.split(' ')[0] ?? '') ?? true)
          await compare(size, line, before, now);
    }
  });
}

const startOf = (tree: string): string => join(tree, 'src/cli/start.mjs');

async function writeSmall(home: string): Promise<string> {
  await mkdir(home);
  await runProgram('tar', ['--extract', '--file', SAMPLE], { cwd: home });
  return home;
}

/** 20 drills of a restic repository, 20 in TypeScript, and a ledger of 1,000 nights. */
async function writeLarge(home: string): Promise<string> {
  const names = Array.from({ length: 20 }, (_, index) => `site-${index}`);
  await writeSmallProjects(home, names, (name) => names.indexOf(name) % 3 === 0);
  await backUpMachine(home);
  const cwd = join(home, 'empty');
  await mkdir(join(cwd, 'drills'));
  for (const args of ['--from ../restic --env backup.env', '--example'])
    await runProgram(process.execPath, [startOf(PACKAGE), 'init', ...args.split(' ')], { cwd });
  const example = await readFile(join(cwd, 'drills/example-typescript.drill.ts'));
  for (const name of names.slice(1)) await writeFile(join(cwd, `drills/own-${name}.drill.ts`), example);
  const results = names.map((drill) => drillResult({ drill }));
  const today = new Date().toISOString();
  await using reports = await reportsWith(
    Array.from({ length: 1000 }, (_, day) => night(daysAfter(today, day - 1000), results)).flat(),
  );
  await cp(reports.path, join(cwd, 'reports'), { recursive: true });
  return cwd;
}

/** Prints the fastest turn of each side: the first one fills caches, and other programs can only add time. */
async function compare(size: string, line: string, theirs: Side, ours: Side): Promise<void> {
  const seen: [Measured[], Measured[]] = [[], []];
  for (let turn = 0; turn < Number(TURNS); turn++) {
    seen[0].push(await measure(theirs, line));
    seen[1].push(await measure(ours, line));
  }
  const [before, now] = [fastest(seen[0]), fastest(seen[1])];
  const isSlower = now.elapsed - before.elapsed > Math.max(0.5, before.elapsed / 10);
  if (isSlower) process.exitCode = 1;
  const cells = [
    size,
    `\`${line.replace(/ --(?!help|page|old-runs|from).*/, '')}\`${line.includes(NO_ENGINE) ? ', without an engine' : ''}`,
    ...[before, now].map(({ elapsed }) => `${elapsed.toFixed(2)} s`),
    `${(now.elapsed / before.elapsed).toFixed(2)}${isSlower ? ', too slow' : ''}`,
    ...[before, now].map(({ processor }) => `${processor.toFixed(2)} s`),
    `${before.exitCode}, ${now.exitCode}`,
  ];
  console.log(`| ${cells.join(' | ')} |`);
}

const fastest = (turns: readonly Measured[]): Measured => ({
  elapsed: Math.min(...turns.map(({ elapsed }) => elapsed)),
  processor: Math.min(...turns.map(({ processor }) => processor)),
  exitCode: turns.at(-1)?.exitCode,
});

async function measure({ tree, cwd }: Side, line: string): Promise<Measured> {
  await rm(join(cwd, 'out'), { recursive: true, force: true });
  const args = line.split(' ').map((word) => word.replace('$PWD', cwd));
  const command = ['--format=\n%e %U %S', process.execPath, startOf(tree), ...args];
  const { stderr, exitCode } = await execa('time', command, { cwd, stdin: 'ignore', reject: false });
  const [elapsed = NaN, user = NaN, system = NaN] = (stderr.split('\n').at(-1) ?? '').split(' ').map(Number);
  return { elapsed, processor: user + system, exitCode };
}
