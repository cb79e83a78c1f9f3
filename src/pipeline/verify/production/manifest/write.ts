// Streams a manifest in the format of `format.ts`.
import type { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import type { FileEntry, Header, ManifestRecord } from './format.ts';

/** A record, or a batch of files. */
export type ManifestPart = ManifestRecord | readonly FileEntry[];
type Parts = Iterable<ManifestPart> | AsyncIterable<ManifestPart>;

/** With these buffers, one batch is compressed while the next one is parsed. */
const GZIP = { level: constants.Z_BEST_SPEED, chunkSize: 1 << 18, highWaterMark: 1 << 20 };

/** Ends `output`. The manifest is complete only if the last part is the `end` record. */
export const writeManifest = (output: Writable, header: Header, parts: Parts): Promise<void> =>
  pipeline(linesOf(header, parts), createGzip(GZIP), output);

async function* linesOf(header: Header, parts: Parts): AsyncIterable<string> {
  yield `[${JSON.stringify(header)}`;
  for await (const part of parts) {
    const elements: readonly unknown[] = 'record' in part ? [part] : part;
    yield elements.map((element) => `,\n${JSON.stringify(element)}`).join('');
  }
  yield ']\n';
}
