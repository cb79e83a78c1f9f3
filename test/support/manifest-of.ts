// Writes the manifest of directories of this machine, for tests whose production has no engine.
import { createWriteStream, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FileEntry } from '../../src/pipeline/verify/production/manifest/format.ts';
import { type ManifestPart, writeManifest } from '../../src/pipeline/verify/production/manifest/write.ts';
import { sha256 } from '../../src/support/sha256.ts';

export const listDirectory = (directory: string): FileEntry[] =>
  ['', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })].map((path) => {
    const stat = lstatSync(join(directory, path));
    return [path, stat.isDirectory() ? null : stat.size, Math.floor(stat.mtimeMs / 1000)];
  });

/** @param volumes the directory of each volume, which the service `web` of the project `shop` mounts at `/<name>` */
export async function writeManifestOf(
  file: string,
  volumes: Readonly<Record<string, string>>,
  databases: readonly ManifestPart[] = [],
  { node = 'server', at = new Date() } = {},
): Promise<void> {
  const now = at.toISOString();
  const web = { project: 'shop', service: 'web' };
  const mounts = Object.entries(volumes).flatMap(([name, directory]): ManifestPart[] => {
    const entries = listDirectory(directory);
    const files = entries.filter(([, bytes]) => bytes !== null);
    return [
      {
        record: 'mount',
        kind: 'volume',
        source: `shop_${name}`,
        uses: [{ ...web, path: `/${name}` }],
        listedAt: now,
      },
      entries,
      {
        record: 'mount-end',
        files: files.length,
        bytes: files.reduce((sum, [, bytes]) => sum + (bytes ?? 0), 0),
        hashes: files.map(([path]) => [path, sha256(readFileSync(join(directory, path)))] as const),
      },
    ];
  });
  await writeManifest(
    createWriteStream(file),
    { 'swarm-drill-manifest': 1, version: '0.3.0', startedAt: now, node },
    [
      {
        record: 'service',
        ...web,
        image: 'registry.example.com/shop/web:1',
        imageId: `sha256:${'0'.repeat(64)}`,
        digests: [],
        isRunning: true,
      },
      ...mounts,
      ...databases,
      { record: 'end', endedAt: now },
    ],
  );
}
