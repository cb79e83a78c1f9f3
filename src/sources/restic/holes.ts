// Finds the holes that a restore fills. restic does not record holes, but stores each long run of zeros as the same chunk.
import type { TreeEntry, TreeNode } from './trees.ts';

/** In bytes: restic's smallest chunk. */
export const ZEROS = 512 * 1024;
/** The SHA-256 of so many zeros. */
const ZERO_CHUNK = '07854d2fef297a06ba81685e660c332de36d5d18d546927d30daad6d7fda1541';

export const hasZeros = ({ content }: TreeNode): boolean => content?.includes(ZERO_CHUNK) ?? false;

/** @returns true also if the trees can't be read, since nothing rules it out then */
export async function mayHaveHoles(entries: AsyncIterable<TreeEntry>): Promise<boolean> {
  try {
    for await (const { node } of entries) if (hasZeros(node)) return true;
    return false;
  } catch {
    return true;
  }
}

/** @param tool what writes the zeros */
export const describeFilledHoles = (tool: string): string =>
  `sparse files take their full size on disk: ${tool} writes long runs of zeros as data, not as holes`;
