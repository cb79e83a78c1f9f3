// A production volume on this machine: the real recorder writes its manifest, a shell line backs it up, and the drill's code compares the two.
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { shellReader } from '../../../src/operations/manifest/files/shell-reader.ts';
import { localShell, type Shell } from '../../../src/operations/manifest/files/shell.ts';
import type { LiveContainer } from '../../../src/operations/manifest/live.ts';
import { recordMount } from '../../../src/operations/manifest/record-mount.ts';
import { findTarget, type StoredTarget, storesOf } from '../../../src/pipeline/locate/find-stored.ts';
import type { Judged, Usual } from '../../../src/pipeline/verify/application/findings.ts';
import { compareRestored } from '../../../src/pipeline/verify/production/compare-mount.ts';
import { judgeMounts } from '../../../src/pipeline/verify/production/judge-mount.ts';
import { FORMAT } from '../../../src/pipeline/verify/production/manifest/format.ts';
import { readManifest } from '../../../src/pipeline/verify/production/manifest/read.ts';
import { type ManifestPart, writeManifest } from '../../../src/pipeline/verify/production/manifest/write.ts';
import type { MatchedMount } from '../../../src/pipeline/verify/production/mounts.ts';
import { listRestored } from '../../../src/pipeline/verify/production/restored-files.ts';
import type { FilesTarget } from '../../../src/project/drill-file/targets.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import { seconds, utcNow } from '../../../src/support/clock.ts';

/** Where a job has put the volume. Relative paths start at the directory that has `live` and `backup`. */
export interface Stored {
  readonly from: StoreSource;
  readonly path: string;
}

export const COPY: Stored = { from: { directory: 'backup' }, path: '/data' };
export const PASSWORD = 'made-up';

const WEB = { project: 'shop', service: 'web' };
const CONTAINER = {
  ...WEB,
  environment: {},
  inspection: { Config: { Image: 'web:1', Labels: {} }, Mounts: [] },
};

/** @param files a shell line that fills the volume, in its directory */
export async function openVolume(files: string, programs: 'GNU' | 'BusyBox' = 'GNU') {
  const base = await mkdtemp(join(tmpdir(), 'swarm-drill-recorded-'));
  onTestFinished(() => rm(base, { recursive: true }));
  const [live, manifestFile] = [join(base, 'live'), join(base, 'backup/manifest.json.gz')];
  for (const name of ['live', 'backup', 'bin']) await mkdir(join(base, name));
  const run = (line: string) =>
    execa('bash', ['-ec', `umask 022; ${line}`], { cwd: base, env: { RESTIC_PASSWORD: PASSWORD } });
  await run(`cd live; ${files}`);
  if (programs === 'BusyBox') await run('busybox --install -s bin');
  const { signal } = new AbortController();
  const local = localShell(signal);
  const busyBox: Shell = (line, args, input) =>
    local('PATH=$1; shift; exec sh -c "$@"', [join(base, 'bin'), line, 'sh', ...args], input);
  const reader = shellReader('shop_data', programs === 'GNU' ? local : busyBox, live);
  let usual: Usual = {};

  async function* record(): AsyncIterable<ManifestPart> {
    const container = CONTAINER as unknown as LiveContainer;
    yield { record: 'service', ...WEB, image: 'web:1', imageId: 'sha256:0', digests: [], isRunning: true };
    yield* recordMount(
      { kind: 'volume', source: 'shop_data', hostPath: live, uses: [{ container, path: '/data' }] },
      {
        access: { open: async () => reader, release: async () => undefined },
        containers: [container],
        dockerRoot: '/var/lib/docker',
        budget: { counting: seconds(60), signal },
        hashes: true,
        owners: true,
        isOutput: () => false,
      },
    );
    yield { record: 'end', endedAt: utcNow() };
  }

  const read = () => readManifest(async () => createReadStream(manifestFile), manifestFile);

  return {
    base,
    run,
    read,
    record: () =>
      writeManifest(
        createWriteStream(manifestFile),
        { 'swarm-drill-manifest': FORMAT, version: '0.4.0', startedAt: utcNow(), node: 'web-1' },
        record(),
      ),
    /** Each comparison remembers the one before it. Contents are read only from a plain copy, which needs no restore. */
    async compare({ from, path }: Stored = COPY): Promise<Judged> {
      const manifest = await read();
      const target = { kind: 'files', name: 'data', source: 'shop_data', from, path } as FilesTarget;
      const entry = await findTarget(target, { base, rpo: undefined, open: storesOf(base) });
      const matched: MatchedMount = {
        manifest,
        mount: manifest.mounts[0] ?? expect.fail('the manifest has no mount'),
        name: 'data',
        source: 'shop_data',
        isDeclared: true,
        uses: [],
        entries: [entry as StoredTarget<FilesTarget>],
        except: [],
      };
      const onCopy = async (script: string, input: string): Promise<string> =>
        (await execa('python3', ['-c', script, join(base, 'backup/data')], { input })).stdout;
      const compared = await compareRestored(matched, {
        files: await listRestored(matched, undefined, { beganAt: Date.now(), isByRunbook: false }),
        run: from === COPY.from && path === COPY.path ? onCopy : undefined,
        targets: [target],
        rpo: undefined,
      });
      const judged = judgeMounts([compared], { usual, settle: (one) => one });
      usual = judged.usual;
      return judged;
    },
  };
}
