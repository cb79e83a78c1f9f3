// The settings of one run, as plain data that can be passed to the processes in which drills run.
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { RunOptions } from '../../drill/runtime.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';
import { runNameAt } from '../../support/clock.ts';
import { commandLine } from '../../support/program/shell.ts';
import { runCommand } from '../../support/project.ts';
import { ignoreReports } from '../ignore-reports.ts';

export interface RunSettings
  extends
    Pick<Overrides, 'at' | 'images'>,
    Pick<RunOptions, 'seed' | 'size' | 'keep' | 'objectives' | 'shard' | 'engineVersion' | 'ordinaryRuns'> {
  /** Names the run in its evidence: 16 hexadecimal digits. */
  readonly runId: string;
  /** The first half of `runId`. It is part of every Docker object's label and name. */
  readonly id: string;
  /** The run's report directory, absolute. */
  readonly directory: string;
  /** From `--engine`. Default: the engine is detected. */
  readonly engines?: readonly string[] | undefined;
  /** The command-line arguments for each dump that was given there, by the name of its drill. */
  readonly dumps?: Readonly<Record<string, readonly string[]>> | undefined;
}

type RequestedSettings = Partial<Omit<RunSettings, 'id' | 'runId' | 'directory'>> & {
  /** Where to write reports. */
  readonly reports: string;
  /**
   * Whether other machines write to the same ledger. Their runs may start in the same second, so the
   * directory gets a suffix.
   */
  readonly isShared?: boolean;
};

/** Fills in the defaults, and creates the run's report directory. */
export async function resolveSettings({
  reports,
  isShared = false,
  ...requested
}: RequestedSettings): Promise<RunSettings> {
  const runId = createRunId();
  const directory = await createRunDirectory(resolve(reports), isShared ? `-${runId.slice(0, 4)}` : '');
  return settingsIn(directory, requested, runId);
}

const createRunId = (): string => randomBytes(8).toString('hex');

/** Fills in the defaults for a run that writes to this directory. */
export function settingsIn(
  directory: string,
  {
    seed = randomBytes(4).toString('hex'),
    size = 'small',
    keep = false,
    objectives = {},
    engines,
    shard,
    engineVersion,
    at,
    dumps,
    images,
    ordinaryRuns,
  }: Omit<RequestedSettings, 'reports' | 'isShared'> = {},
  runId = createRunId(),
): RunSettings {
  const id = runId.slice(0, 8);
  return {
    runId,
    id,
    directory,
    seed,
    size,
    keep,
    objectives,
    engines,
    shard,
    engineVersion,
    at,
    dumps,
    images,
    ordinaryRuns,
  };
}

/** Creates a directory named after the current time (UTC); a second run in the same second gets `-2`. */
export async function createRunDirectory(reports: string, suffix = ''): Promise<string> {
  await ignoreReports(reports);
  const name = `${runNameAt()}${suffix}`;
  for (let turn = 1; ; turn++) {
    const directory = join(reports, turn === 1 ? name : `${name}-${turn}`);
    try {
      await mkdir(directory);
      return directory;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Returns the options of one drill of this run. */
export const drillOptions = (run: RunSettings, drill: string, alias = drill): RunOptions => ({
  ...run,
  dir: join(run.directory, drill),
  // No history is kept for a dump on the command line, because its name does not identify a database. A
  // rehearsal must not change the history.
  reports: (run.dumps?.[drill] ?? run.images) ? undefined : dirname(run.directory),
  isGivenDump: run.dumps?.[drill] !== undefined,
  rerunCommand: formatRerunCommand(alias, run),
  signal: new AbortController().signal,
});

/** Returns the command that runs `drill` again with the same seed, size, objectives, engine and engine version. */
export function formatRerunCommand(
  drill: string,
  { seed, size, objectives, engines = [], engineVersion, at, dumps, images = {} }: RunSettings,
): string {
  const options = [
    ...['--seed', seed, '--size', size],
    ...Object.entries(objectives).flatMap(([name, value]) => [`--${name}`, String(value)]),
    ...engines.flatMap((engine) => ['--engine', engine]),
    ...(engineVersion === undefined ? [] : ['--engine-version', engineVersion]),
    ...(at === undefined ? [] : ['--at', at]),
    ...Object.entries(images).flatMap((pair) => ['--image', pair.join('=')]),
  ];
  return `${runCommand()} ${commandLine([...(dumps?.[drill] ?? [drill]), ...options])}`;
}
