// Small manifests, as the real writer produces them.
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { type FileEntry, FORMAT, type Header } from '../../src/pipeline/verify/production/manifest/format.ts';
import { type ManifestPart, writeManifest } from '../../src/pipeline/verify/production/manifest/write.ts';

export async function manifestBytes(
  time: Date,
  header: Partial<Header> = {},
  parts: readonly ManifestPart[] = [],
): Promise<Buffer> {
  const startedAt = time.toISOString();
  const output = new PassThrough();
  const [bytes] = await Promise.all([
    buffer(output),
    writeManifest(
      output,
      { 'swarm-drill-manifest': FORMAT, version: '1.0.0', startedAt, node: 'web-1', ...header },
      [...parts, { record: 'end', endedAt: startedAt }],
    ),
  ]);
  return bytes;
}

/** A volume of the service `web` in the project `shop`. */
export const volumeParts = (source: string, files: readonly FileEntry[]): ManifestPart[] => [
  {
    record: 'mount',
    kind: 'volume',
    source,
    uses: [{ project: 'shop', service: 'web', path: '/data' }],
    listedAt: new Date().toISOString(),
  },
  files,
  { record: 'mount-end', files: files.length, bytes: 0, hashes: [] },
];
