// Reruns one drill whenever its author saves it. It opens the lab, starts the drill's process, and forwards
// key presses.
import { spawn } from 'node:child_process';
import { join, relative, resolve } from 'node:path';
import type { Drill } from '../../drill/plan.ts';
import type { RunOptions } from '../../drill/runtime.ts';
import { chooseEngines } from '../../lab/choose-engine.ts';
import { openLabs } from '../../lab/open.ts';
import { usage } from '../../support/errors.ts';
import { takeLock } from '../../support/lock.mjs';
import { siblingModule } from '../../support/project.ts';
import { startDrillProcess } from '../jobs/drill-process.ts';
import { copyHistory } from '../jobs/copy-history.ts';
import { type RunSettings, settingsIn } from '../jobs/settings.ts';
import { findOwner } from '../../terminal/confirm.ts';
import { Interruption, onInterrupt } from '../../terminal/interrupt.ts';
import { LineView } from '../../terminal/line-view.ts';
import { removeLeftovers } from '../leftovers.ts';
import { requiredEngineVersions, versionNotices } from '../version-selection.ts';
import { selectDrills } from '../select/drill-files.ts';
import { followKeys } from './keys.ts';
import { audienceOf } from '../../terminal/audience.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';

const MAIN = siblingModule(import.meta, 'watch-main');

/** As given on the command line; src/cli/commands/watch.ts describes them. */
export interface WatchRequest extends Partial<Pick<RunOptions, 'engineVersion' | 'seed' | 'size' | 'at'>> {
  readonly engine?: string;
  readonly reports: string;
}

/** Runs until the user quits. @throws DrillError `usage` unless the name selects exactly one drill */
export async function watchDrill(name: string, request: WatchRequest): Promise<void> {
  let drill = await findOne(name, request);
  // Two watchers would overwrite each other's journal. The lock ends with this process.
  await takeLock(join(request.reports, 'watch', drill.name), {
    waiting: () => console.log(`another process is watching ${drill.name}: waiting until it ends`),
  });
  for (;;) {
    const next = await watchInLab(drill, request);
    if (!next) break;
    console.log(`${drill.name}: the images have changed; reopening the lab`);
    const { loadAnew } = await import('./reload.ts');
    drill = (await loadAnew(drill, request)).drill;
  }
  console.log('ended. These results are not in the history. To record a result, use `swarm-drill run`.');
}

async function findOne(name: string, overrides: Overrides): Promise<Drill> {
  const [drill, ...others] = await selectDrills([name], overrides);
  if (drill && others.length === 0) return drill;
  const names = [drill, ...others].map((one) => one?.plan.alias ?? one?.name).join(', ');
  throw usage(
    `"${name}" matches several drills: ${names}`,
    '`swarm-drill watch` runs only one drill. Pass one of these names.',
  );
}

/** @returns whether the lab has to be opened again, for other images */
async function watchInLab(drill: Drill, request: WatchRequest): Promise<boolean> {
  const { engine, reports: given, ...requested } = request;
  const reports = resolve(given);
  const engines = engine === undefined ? [] : [engine];
  const run = settingsIn(join(reports, 'watch'), { ...requested, engines });
  await copyHistory(reports, run.directory, drill.name);
  const print = (line: string): void => console.log(audienceOf(process.stdout).show(line, drill.name));
  await using opened = await openLabFor(drill, run, print);
  const [lab] = opened.labs;
  if (!lab) return false;
  for (const notice of versionNotices([drill], run.engineVersion, lab)) print(notice);
  let reopen = false;
  const watched = startDrillProcess({
    drill,
    lab,
    run,
    print,
    main: MAIN,
    onMessage(message) {
      if (message.kind === 'reopen') reopen = true;
      else keys.openShell(message.command);
    },
  });
  const stop = (): void =>
    watched.stop({
      reason: 'the drill was stopped',
      hint: 'This result says nothing about the backup. To continue, start `swarm-drill watch` again.',
    });
  const keys = followKeys({
    r: { what: 'check again', press: () => watched.ask('again') },
    a: { what: 'start over', press: () => watched.ask('over') },
    s: { what: 'open a shell on a manager', press: () => watched.ask('shell') },
    o: { what: 'open the report', press: () => openPage(join(run.directory, drill.name, 'report.html')) },
    q: { what: 'end', press: stop },
  });
  using _listening = onInterrupt({ stopGracefully: stop, stopImmediately: () => watched.kill() });
  const end = await watched.ended;
  keys[Symbol.dispose]();
  if (end.kind === 'died') console.error(`${drill.name}: ${end.reason}`);
  await removeLeftovers(opened.labs, run.id, print);
  return reopen;
}

/** Ctrl-C stops the preparation, with cleanup. */
async function openLabFor(
  drill: Drill,
  { engines = [], engineVersion }: RunSettings,
  print: (line: string) => void,
): ReturnType<typeof openLabs> {
  const interruption = new Interruption(new LineView(print));
  using _listening = onInterrupt(interruption);
  const { signal } = interruption;
  return await openLabs(await interruption.orStopped(chooseEngines(engines, findOwner(signal))), {
    signal,
    images: drill.plan.images ?? [],
    engineVersions: requiredEngineVersions([drill], engineVersion),
    progress: (doing) => print(`lab: ${doing}`),
  });
}

function openPage(path: string): void {
  console.log(`report: ${relative(process.cwd(), path)}`);
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(opener, [path], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}
