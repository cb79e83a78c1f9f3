// Destroys the application's data in place, while it keeps running: files get random contents, and tables lose their rows.
import { Readable } from 'node:stream';
import { EMBEDDED_DATABASES } from '../../../databases/all.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { runAsRoot } from '../../../lab/containers/volume.ts';
import { SINGLE_FILE } from '../../../pipeline/verify/baseline/files/entry.ts';
import { MARKER_PREFIX } from '../../../pipeline/verify/baseline/files/manifest.ts';
import { withServer } from '../../../pipeline/verify/baseline/job/connect.ts';
import type { Mount } from '../../../pipeline/verify/baseline/job/data-set.ts';
import { locateCopies } from '../../../pipeline/verify/baseline/stack/locate-mount.ts';
import { commandLine } from '../../../support/program/shell.ts';
import type { Night } from './later-night.ts';

/** Only what the baseline has: a mount may also hold the backup, or the job's script. */
export async function ruinData(night: Night): Promise<void> {
  const { session, data } = night.seeded;
  await Promise.all([
    ...data.mounts.map((mount) => ruinMount(night, mount)),
    ...data.servers.map(async ({ service, databases }) => {
      if (!runsSql(service)) return;
      await withServer(session.swarm, service, 'delete the rows', async (source) => {
        for (const { name } of databases) await source.deleteRows(name);
      });
    }),
  ]);
}

/** A database file stays readable, or the job would fail before it replaces anything. */
async function ruinMount({ seeded, backup }: Night, mount: Mount): Promise<void> {
  for (const volume of await locateCopies(seeded.session, [mount], { inUse: true })) {
    const copy = backup.after.copies.find(
      ({ source, node }) => source === mount.source && node === volume.node.name,
    );
    const [plain, databases] = [[`/volume/${MARKER_PREFIX}${volume.node.name}`], [] as string[]];
    for await (const { path, type, role } of copy?.files ?? [])
      if (type === '-' && role !== 'auxiliary')
        (role ? databases : plain).push(path === SINGLE_FILE ? '/volume' : `/volume/${path}`);
    const run = async (argv: readonly string[], paths: readonly string[]): Promise<unknown> =>
      // Files may have vanished meanwhile, so the exit code says nothing.
      paths.length > 0 &&
      runAsRoot(volume, '/volume', ['sh', '-c', `xargs -0 ${commandLine(argv)}`], {
        input: Readable.from([Buffer.from(paths.join('\0'), 'latin1')]),
      });
    await run(['shred', '--iterations=1', '--exact', '--'], plain);
    for (const one of EMBEDDED_DATABASES)
      await run(['python3', '-I', '-c', one.changeProgram(), 'delete-rows'], databases);
  }
}
