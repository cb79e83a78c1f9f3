// swarm-drill clean, without --old-runs: removes what runs left in the engine, and embedded labs.
import { sweepEmbedded } from '../../lab/embedded-homes.ts';
import { connect } from '../../lab/engine/connect.ts';
import { namedEngine, isEmbedded } from '../../lab/engine/contexts.ts';
import { findEngine, openEndpoint, requireAnswer } from '../../lab/engine/endpoint.ts';
import { howToReach, isForbidden } from '../../lab/engine/reach.ts';
import { sweep, sweepKept } from '../../lab/sweep.ts';
import { sweepStoreCaches } from '../../sources/cache.ts';
import { DrillError } from '../../support/errors.ts';
import { sweepPrivateFolders } from '../../support/private-folder.ts';
import { endTimers } from '../../runner/kept-timers.ts';

export interface CleanEngineOptions {
  readonly engine?: string | undefined;
  /** Default false. */
  readonly all?: boolean | undefined;
  /** Ends only this lab, which `run --keep` left. */
  readonly lab?: string | undefined;
}

export async function cleanEngine({ engine, all = false, lab }: CleanEngineOptions): Promise<void> {
  // First: an engine that does not answer must not keep them.
  const secrets = lab === undefined ? await sweepPrivateFolders() : undefined;
  const named = namedEngine(engine);
  const { host: address, tried } =
    named === undefined ? await findEngine() : { host: isEmbedded(named) ? undefined : named, tried: [] };
  const inEngine = address === undefined ? undefined : await cleanAt(address, all, lab);
  const labs = await sweepEmbedded({ all, lab });
  if ((inEngine?.skipped ?? []).length === 0) await endTimers({ lab, all, engine: address });
  const removed = {
    ...inEngine?.removed,
    'embedded labs': labs.removed.length,
    ...(lab === undefined && { 'caches of backup repositories': await sweepStoreCaches() }),
    ...(secrets !== undefined && { 'folders with secrets': secrets }),
  };
  console.log(`engine: ${address ?? 'none, only embedded labs'}`);
  for (const [kind, number] of Object.entries(removed)) console.log(`removed ${kind}: ${number}`);
  for (const reason of inEngine?.skipped ?? []) console.log(`skipped: ${reason}`);
  for (const name of labs.active) console.log(`skipped: embedded lab ${name}: its run is still active`);
  for (const name of labs.kept)
    console.log(`kept: embedded lab ${name}: remove it with --lab ${name}, or all with --all`);
  if (address === undefined) requireAsked(tried);
}

async function cleanAt(address: string, all: boolean, lab: string | undefined) {
  await using endpoint = await openEndpoint(address);
  await requireAnswer(address, endpoint.host);
  const engine = connect(endpoint.host);
  return lab === undefined ? await sweep(engine, { all }) : await sweepKept(engine, lab);
}

/** An engine that is there and refuses to answer may have leftovers. @param tried as `findEngine` returns it @throws DrillError `no-engine` */
function requireAsked(tried: readonly string[]): void {
  const reasons = tried.join('; ');
  if (!isForbidden(reasons)) return;
  throw new DrillError(`could not list the leftovers on an engine: ${reasons}`, {
    code: 'no-engine',
    hint: howToReach(reasons),
  });
}
