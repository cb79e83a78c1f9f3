// Checks whether drills can run on this machine, and says how to fix problems. Downloads and keeps nothing.
import { platform } from 'node:os';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { judgeEngine } from '../choose-engine.ts';
import { namedEngine, isEmbedded } from '../engine/contexts.ts';
import { findEngine } from '../engine/endpoint.ts';
import { explainRefusal } from '../engine/errors.ts';
import { isForbidden } from '../engine/reach.ts';
import type { KernelFeature } from '../lab.ts';
import { checkEmbeddedLab } from './embedded-rows.ts';
import { checkEngine, refusedRow, replacedRow } from './engine-rows.ts';
import { checkKernelOf, checkThisKernel, OTHER_KERNEL } from './kernel-rows.ts';
import { checkCompose } from './compose-row.ts';
import { type DoctorRow, impossible, ok } from './row.ts';

/** @param engine as given with --engine. Default: what a run would choose @returns `lab`: whether drills can run here */
export async function runDoctor(engine?: string): Promise<{ observed: DoctorRow[]; lab: boolean }> {
  const observed = [
    ok('Node.js', `${process.version} on ${platform()} ${process.arch}`),
    ...(await checkLab(engine)),
    await checkCompose(),
  ];
  return { observed, lab: allowsDrills(observed) };
}

const allowsDrills = (rows: readonly DoctorRow[]): boolean => rows.every(({ state }) => state !== "can't");

const checkLocalKernel = (required?: KernelFeature): DoctorRow[] =>
  platform() === 'linux' ? checkThisKernel(required) : [OTHER_KERNEL];

/** Its own root file system is an overlay. */
const checkEmbedded = async (): Promise<DoctorRow[]> => [
  ...(await checkEmbeddedLab()),
  ...checkLocalKernel('overlay'),
];

const NO_ENGINE = ok('Docker engine', 'none found, so `run` uses the embedded lab');

async function checkLab(option: string | undefined): Promise<DoctorRow[]> {
  const named = namedEngine(option);
  if (isEmbedded(named)) return checkEmbedded();
  const found = await findEngine(named);
  if (found.host === undefined) {
    const missing = await checkEngine(found, named);
    if (named !== undefined) return [...missing, OTHER_KERNEL];
    // Who may not ask an engine is not root, and has no use for the embedded lab.
    if (found.tried.some(isForbidden)) return [...missing, ...checkLocalKernel()];
    const embedded = await checkEmbedded();
    return [...(allowsDrills(embedded) ? [NO_ENGINE] : missing), ...embedded];
  }
  try {
    const choice = await judgeEngine(found.host, option);
    if (choice.kind === 'embedded')
      return [...(choice.insteadOf ? [replacedRow(choice.insteadOf)] : []), ...(await checkEmbedded())];
    // The check of another machine's kernel would start a container there.
    if (choice.kind === 'refused') return [refusedRow(choice)];
    return [...(await checkEngine(found, named)), ...(await checkKernelOf(found.host))];
  } catch (thrown) {
    const error = explainRefusal(thrown, found.host);
    if (!(error instanceof DrillError) || error.code !== 'engine-refuses') throw error;
    return [impossible('Docker engine', reasonOf(error), error.hint ?? '')];
  }
}
