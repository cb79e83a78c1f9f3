// Remembers which nodes had a manifest in the backup, so that a drill notices when one disappears. There is one file per drill.
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { withLock } from '../../../support/lock.mjs';
import { parseLoosely } from '../../../support/parse-loosely.ts';
import { writeAtomically } from '../../../support/write-file.ts';

/** The directory of these files, below the reports directory. */
export const MANIFEST_NODES = 'manifest-nodes';
export const manifestNodesFile = (reports: string, drill: string): string =>
  join(reports, MANIFEST_NODES, `${drill}.json`);

const ManifestNodes = z.object({
  writtenAt: z.iso.datetime(),
  /** The drill's field `manifest`. The list is only valid while that stays the same. */
  setting: z.union([z.string(), z.literal(false)]).optional(),
  nodes: z.array(z.string()),
});
type ManifestNodes = z.infer<typeof ManifestNodes>;

/** Returns undefined if the file is missing or damaged. */
export const readManifestNodes = async (file: string): Promise<ManifestNodes | undefined> =>
  ManifestNodes.safeParse(parseLoosely(await readFile(file, 'utf8').catch(() => ''))).data;

/** Replaces the file unless it is newer. */
export const rememberManifestNodes = (file: string, given: ManifestNodes | undefined): Promise<void> =>
  withLock(file, async () => {
    if (!given || given.writtenAt < ((await readManifestNodes(file))?.writtenAt ?? '')) return;
    await mkdir(dirname(file), { recursive: true });
    await writeAtomically(file, `${JSON.stringify(ManifestNodes.parse(given))}\n`);
  });
