// The process of one drill, started by drill-process.ts. It runs the drill that the first message names, and exits.
import { runDrill } from '../../drill/run.ts';
import type { OtherDrills } from '../../drill/runtime.ts';
import { NOT_SHARED, type ReasonToSeed, SharedSeed } from '../../drill/shared-seed.ts';
import { readStoredText } from '../../model/stored-text.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { writeDrillReport } from '../../pipeline/report/write.ts';
import { DrillError } from '../../support/errors.ts';
import { removePrivateFolders } from '../../support/private-folder.ts';
import { shareSecretKey } from '../../support/sha256.ts';
import { endWithProgram } from './lifeline.ts';
import { createRuntime } from './runtime.ts';
import { findSlowAttempt } from './slow-attempt.ts';
import { drillOptions } from './settings.ts';
import { forecastRestore } from '../restore-forecast.ts';
import { loadDrills } from '../select/drill-files.ts';
import { diedOf, type DrillEnd, type Start, type ToDrill, forwardRedactedText } from './messages.ts';
import { watchUnhandled } from './unhandled.ts';
import { FOR_STORED } from './idle-process.ts';

endWithProgram();
forwardRedactedText();
const unhandled = watchUnhandled();
// The first process of a run starts early, so it can load these modules while the lab opens.
if (process.argv.includes(FOR_STORED)) void import('../../drill-kinds/backup-drill.ts');
process.once('message', (message) => void serve(message as Start));

async function serve(start: Start): Promise<void> {
  const stopping = new AbortController();
  let names: readonly string[] = [];
  let announce: ((names: readonly string[]) => void) | undefined;
  const others: OtherDrills = {
    subscribe(listener) {
      announce = listener;
      listener(names);
      return { [Symbol.dispose]: () => (announce = undefined) };
    },
  };
  process.on('message', (message) => {
    const sent = message as ToDrill;
    if (sent.type === 'stop') {
      const { reason, hint } = sent;
      stopping.abort(new DrillError(reason, { code: 'stopped', hint }));
    }
    if (sent.type === 'others') {
      names = sent.names;
      announce?.(names);
    }
  });
  const end = await run(start, others, stopping.signal).catch(diedOf);
  await removePrivateFolders();
  process.send?.(end, () => process.exit(0));
}

async function run(
  { drill: { name, file }, lab, run: settings, firstAttempt, seedFolder }: Start,
  others: OtherDrills,
  signal: AbortSignal,
): Promise<DrillEnd> {
  if (seedFolder) shareSecretKey(seedFolder.key);
  const sharedSeed = seedFolder && new SharedSeed(seedFolder);
  const drill = (await loadDrills({ name, file }, settings)).find((one) => one.name === name);
  if (!drill) throw new DrillError(`${file} declares no drill "${name}" any more`, { code: 'no-drill' });
  const runtime = createRuntime({ lab, run: settings.id, images: drill.plan.images, keep: settings.keep });
  const options = {
    ...drillOptions(settings, name, drill.plan.alias),
    signal,
    others,
    firstAttempt,
    sharedSeed,
    unhandled,
    forecastRestore,
  };
  await runDrill(drill, runtime, options);
  const report = await writeDrillReport(options.dir);
  const reasonToSeed = sharedSeed?.isInvolved ? findReasonToSeed(report) : undefined;
  return { kind: 'reported', verdict: report.verdict, slow: findSlowAttempt(report), reasonToSeed };
}

/** Quotes the first attempt, so that the report of the second does not hide an intermittent fault. */
function findReasonToSeed({ verdict, reason, failure }: Report): ReasonToSeed | undefined {
  if (failure?.code === NOT_SHARED) return { text: failure.reason, isSilentFault: false };
  if (verdict === 'recovered') return undefined;
  return {
    text: `it did not recover with the shared seed (${readStoredText(reason).text})`,
    isSilentFault: verdict === 'not-recovered' && failure?.code !== 'backup-job-failed',
  };
}
