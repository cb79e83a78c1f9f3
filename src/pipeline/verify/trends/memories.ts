// All that drills remember from one night to the next, in the directory of all runs.
import { constants } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { partsFile } from './parts/memory.ts';
import { contentsFile } from './remembered.ts';
import { manifestNodesFile } from './manifest-nodes.ts';

/** Each returns the file of a drill. */
export const MEMORIES = [contentsFile, partsFile, manifestNodesFile];

/** Gives a drill what it has remembered under another name, unless it has something newer. */
export async function inheritMemories(reports: string, drill: string, formerly: string): Promise<void> {
  for (const fileOf of MEMORIES)
    await copyFile(fileOf(reports, formerly), fileOf(reports, drill), constants.COPYFILE_EXCL).catch(
      () => undefined,
    );
}
