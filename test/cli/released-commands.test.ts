// The commands of 0.5.0 are still there, with their arguments and flags.
import { readFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { type CommandShape, readCommands } from '../support/commands.ts';
import { swarmDrill } from '../support/program.ts';
import { released } from '../support/released.ts';

type Commands = Readonly<Record<string, CommandShape>>;

async function readReleased(): Promise<Commands> {
  // Only the plugin for vitest of the same version calls this one.
  const { 'run-for-vitest': _own, ...others } = JSON.parse(
    await readFile(released('1405a5f3/commands.json'), 'utf8'),
  ) as Commands;
  return others;
}

let now: Commands;
/** What `--help` lists. */
let listed: ReadonlySet<string | undefined>;
beforeAll(async () => {
  now = await readCommands();
  const { stdout } = await swarmDrill('--help');
  listed = new Set([...stdout.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name));
}, 60_000);

/** A flag, and whether it takes a value: its placeholder may change. */
const kindOf = (flag: string): string => flag.replace(/<.+>/, '<value>');

/** Returns what a call of the old command could meet in the new one. */
function broken(old: CommandShape, today: CommandShape | undefined): string[] {
  if (!today) return ['the command is gone'];
  const flags = new Set(today.flags.map(kindOf));
  const required = ({ arguments: all }: CommandShape): number =>
    all.filter((one) => one.startsWith('<')).length;
  const most = ({ arguments: all }: CommandShape): number =>
    all.at(-1)?.includes('...') ? Infinity : all.length;
  // A line of a description may begin with the name of another flag, where the help was wrapped.
  const isMention = (flag: string): boolean => old.flags.some((one) => one.startsWith(`${flag} <`));
  return [
    ...old.flags
      .filter((flag) => !flags.has(kindOf(flag)) && !isMention(flag))
      .map((flag) => `${flag} is gone`),
    ...today.mandatory.filter((flag) => !old.mandatory.includes(flag)).map((flag) => `${flag} must be given`),
    ...(required(today) > required(old) ? ['it needs more arguments'] : []),
    ...(most(today) < most(old) ? ['it takes fewer arguments'] : []),
  ];
}

test('every command takes what it took', async () => {
  const before = await readReleased();
  const all = Object.entries(before).map(([words, old]) => [words, broken(old, now[words])]);
  expect(Object.fromEntries(all)).toEqual(
    Object.fromEntries(Object.keys(before).map((words) => [words, []])),
  );
  expect(Object.keys(before).length).toBeGreaterThan(20);
});

test('the program lists every command', async () => {
  const before = Object.keys(await readReleased());
  expect(before.filter((words) => !words.includes(' ') && !listed.has(words))).toEqual([]);
});

test('the comparison names what is gone, and what must be given now', () => {
  const old = { arguments: ['[drill...]'], flags: ['--tag <tag>', '--keep'], mandatory: [] };
  const today = { arguments: ['<drill>'], flags: ['--tag', '--keep', '--to <file>'], mandatory: ['--to'] };
  expect(broken(old, today)).toEqual([
    '--tag <tag> is gone',
    '--to must be given',
    'it needs more arguments',
    'it takes fewer arguments',
  ]);
  expect(broken(old, undefined)).toEqual(['the command is gone']);
  expect(broken(old, { ...old, flags: ['--keep', '--new', '--tag <label>'] })).toEqual([]);
});
