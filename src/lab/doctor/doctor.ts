// Checks whether drills can run on this machine, and says how to fix problems. Downloads and keeps nothing.
import { platform } from 'node:os';
import { namedEngine, isEmbedded } from '../engine/contexts.ts';
import { findEngine } from '../engine/endpoint.ts';
import { isForbidden } from '../engine/reach.ts';
import { checkEmbeddedLab } from './embedded-rows.ts';
import { checkEngine } from './engine-rows.ts';
import { checkKernelOf, checkThisKernel, OTHER_KERNEL } from './kernel-rows.ts';
import { checkProjects } from './project-rows.ts';
import { type DoctorRow, ok } from './row.ts';

/** @param engine as given with --engine. Default: found as for a run, or else the embedded lab @returns `lab`: whether drills can run here */
export async function runDoctor(engine?: string) {
  const wantsEmbedded = isEmbedded(engine);
  const named = wantsEmbedded ? undefined : namedEngine(engine);
  const found = await findEngine(named);
  // A run only uses the embedded lab if it finds no engine. Who may not ask one has no use for the other.
  const isRefused = found.tried.some(isForbidden);
  const usesEmbedded = wantsEmbedded || (found.host === undefined && named === undefined && !isRefused);
  const [engineRows, labRows] = await Promise.all([
    wantsEmbedded ? [] : checkEngine(found, named),
    usesEmbedded ? checkEmbeddedLab() : [],
  ]);
  const deciding = usesEmbedded ? labRows : engineRows;
  const withoutEngine = named === undefined && platform() === 'linux' ? checkThisKernel() : [OTHER_KERNEL];
  const observed: DoctorRow[] = [
    ok('Node.js', `${process.version} on ${platform()} ${process.arch}`),
    ...engineRows,
    ...labRows,
    ...(await checkProjects(engine)),
    ...(usesEmbedded || found.host === undefined ? withoutEngine : await checkKernelOf(found.host)),
  ];
  return { observed, lab: deciding.every(({ state }) => state !== "can't") };
}
