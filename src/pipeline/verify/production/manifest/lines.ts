// Splits a manifest into the elements of its JSON array, and enforces the limits on its size.
import type { Readable } from 'node:stream';
import { finding } from '../../../../support/errors.ts';
import { decompressorFor, readStart } from '../../../../support/program/decompress.ts';
import { formatSize } from '../../../../support/size.ts';

/** In bytes, after decompression. */
export const LIMITS = {
  /** About 20 million files. */
  total: 2e9,
  /** One line lists all tables of a server. */
  line: 32e6,
  /** Everything except the file lists: these stay in memory as objects. */
  records: 128e6,
};
export type Limits = typeof LIMITS;

export const NO_MANIFEST = 'no-manifest';
const KEY = '"swarm-drill-manifest"';

export const tooLarge = (name: string, what: string, limit: number): Error =>
  finding(`${name} is too large: the limit for ${what} is ${formatSize(limit)}`, {
    code: 'manifest-refused',
    hint: 'Make the manifest smaller: in the backup job, name only the projects that this drill restores, as in `swarm-drill manifest <project> --output <file>`.',
  });

/** Yields batches of JSON texts. @throws DrillError `no-manifest` if the file begins like something else */
export async function* readElements(
  stored: Readable,
  name: string,
  limits: Limits,
): AsyncGenerator<string[]> {
  const raw = await readStart(stored);
  const decompress = decompressorFor(raw.head.toString('latin1'));
  const { head, from } = decompress ? await readStart(decompress(raw.from(0))) : raw;
  const start = head.toString('latin1').replaceAll(/\s/g, '');
  if (!(start.startsWith('[{') && start.includes(`${KEY}:`)) && !`[{${KEY}`.startsWith(start))
    throw finding(`${name} is not a swarm-drill manifest`, {
      code: NO_MANIFEST,
      hint: 'Set `manifest` in the drill to the file that `swarm-drill manifest` wrote.',
    });
  let pending: Buffer[] = [];
  let [total, lineLength] = [0, 0];
  for await (const chunk of from(head.indexOf('[') + 1) as AsyncIterable<Buffer>) {
    if ((total += chunk.length) > limits.total) throw tooLarge(name, 'its uncompressed size', limits.total);
    const end = chunk.lastIndexOf('\n') + 1;
    lineLength += end === 0 ? chunk.length : chunk.indexOf('\n');
    if (lineLength > limits.line) throw tooLarge(name, 'one line', limits.line);
    if (end > 0) {
      yield split([...pending, chunk.subarray(0, end)]);
      [pending, lineLength] = [[], chunk.length - end];
    }
    pending.push(chunk.subarray(end));
  }
  yield split(pending);
}

const split = (chunks: readonly Buffer[]): string[] =>
  Buffer.concat(chunks).toString().split('\n').map(withoutPunctuation).filter(Boolean);

function withoutPunctuation(line: string): string {
  const text = line.trim();
  const hasSuffix = text.endsWith(',') || text.endsWith('}]') || text === ']';
  return text.slice(text.startsWith(',') ? 1 : 0, hasSuffix ? -1 : undefined);
}
