// Reloads a drill after each change.
import { declaredDrills } from '../../drill/drill.ts';
import type { DrillFile } from '../../drill/file-name.ts';
import type { Drill } from '../../drill/plan.ts';
import { forgetWorkloads } from '../../drill/workload-defaults.ts';
import { usage } from '../../support/errors.ts';
import { onTextRead } from '../../support/read-text.ts';
import { loadDrills } from '../select/drill-files.ts';
import { forgetProjectModules, takeProjectModules } from './project-modules.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';

export interface Loaded {
  readonly drill: Drill;
  /** Every file of the project that says what the drill does: its own, modules, compose files, a runbook. */
  readonly files: readonly string[];
}

let files = new Set<string>();

/** Returns the files that the last attempt has read, also if it failed. */
export function filesOfDrill(): readonly string[] {
  for (const file of takeProjectModules()) files.add(file);
  return [...files];
}

/** @throws DrillError `usage` with the line of a mistake */
export async function loadAnew({ name, file }: DrillFile, overrides: Overrides): Promise<Loaded> {
  forgetProjectModules();
  forgetWorkloads();
  files = new Set([file]);
  const before = declaredDrills().length;
  using _reading = onTextRead((path) => files.add(path));
  await loadDrills({ name, file }, overrides);
  const drill = declaredDrills()
    .slice(before)
    .find((one) => one.file === file && one.name === name);
  if (!drill)
    throw usage(
      `${file} no longer declares the drill "${name}"`,
      'Give the drill its previous name again, or press q to quit.',
    );
  if (drill.plan.runbook) files.add(drill.plan.runbook.file);
  return { drill, files: filesOfDrill() };
}
