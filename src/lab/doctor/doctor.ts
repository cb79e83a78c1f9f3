// Checks whether drills can run on this machine, and says how to fix problems. Downloads and keeps nothing.
import { platform } from 'node:os';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { judgeEngine } from '../choose-engine.ts';
import { namedEngine, isEmbedded } from '../engine/contexts.ts';
import { findEngine } from '../engine/endpoint.ts';
import { explainRefusal } from '../engine/errors.ts';
import { isForbidden } from '../engine/reach.ts';
import { checkEmbeddedLab } from './embedded-rows.ts';
import { checkEngine, refusedRow, replacedRow } from './engine-rows.ts';
import { checkKernelOf, checkThisKernel, OTHER_KERNEL } from './kernel-rows.ts';
import { checkCompose } from './compose-row.ts';
import { type DoctorRow, impossible, ok } from './row.ts';

/** @param engine as given with --engine. Default: what a run would choose @returns `lab`: whether drills can run here */
export async function runDoctor(engine?: string): Promise<{ observed: DoctorRow[]; lab: boolean }> {
  const { others = [], deciding, kernel } = await checkLab(engine);
  const observed = [
    ok('Node.js', `${process.version} on ${platform()} ${process.arch}`),
    ...others,
    ...deciding,
    await checkCompose(),
    ...kernel,
  ];
  return { observed, lab: deciding.every(({ state }) => state !== "can't") };
}

interface LabRows {
  /** Of an engine that a run would not use. */
  readonly others?: readonly DoctorRow[];
  readonly deciding: readonly DoctorRow[];
  readonly kernel: readonly DoctorRow[];
}

async function checkLab(option: string | undefined): Promise<LabRows> {
  const named = namedEngine(option);
  const thisKernel = platform() === 'linux' ? checkThisKernel() : [OTHER_KERNEL];
  const embedded = async (others: readonly DoctorRow[]): Promise<LabRows> => ({
    others,
    deciding: await checkEmbeddedLab(),
    kernel: thisKernel,
  });
  if (isEmbedded(named)) return embedded([]);
  const found = await findEngine(named);
  if (found.host === undefined) {
    const rows = await checkEngine(found, named);
    if (named !== undefined) return { deciding: rows, kernel: [OTHER_KERNEL] };
    // Who may not ask an engine is not root, and has no use for the embedded lab.
    return found.tried.some(isForbidden) ? { deciding: rows, kernel: thisKernel } : embedded(rows);
  }
  try {
    const choice = await judgeEngine(found.host, option);
    if (choice.kind === 'embedded')
      return await embedded(choice.insteadOf ? [replacedRow(choice.insteadOf)] : []);
    // The check of another machine's kernel would start a container there.
    if (choice.kind === 'refused') return { deciding: [refusedRow(choice)], kernel: [] };
    return { deciding: await checkEngine(found, named), kernel: await checkKernelOf(found.host) };
  } catch (thrown) {
    const error = explainRefusal(thrown, found.host);
    if (!(error instanceof DrillError) || error.code !== 'engine-refuses') throw error;
    return { deciding: [impossible('Docker engine', reasonOf(error), error.hint ?? '')], kernel: [] };
  }
}
