// docker cp: what comes back and what does not, and what is refused. What needs no engine is tested in test/unit/.
import { readFile, writeFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { dockerCp } from '../../../src/pipeline/backup/methods/volume/docker-cp.ts';
import { volumeArchive } from '../../../src/pipeline/backup/methods/volume/volume-archive.ts';
import { useMethodLab } from '../../support/method-lab.ts';
import {
  createTinyVolume,
  destroy,
  entryOf,
  expectedLosses,
  findingOf,
  inVolume,
  lostAspects,
  readManifest,
  seed,
  startUser,
  stateOf,
} from '../../support/volumes.ts';

const live = dockerCp();
const archive = volumeArchive();
const FILE = 'volume.tar.zst';

const site = useMethodLab('docker-cp', async ({ volume }) => {
  const before = await seed(volume('files'));
  await startUser(volume('files'), 'web');
  return { before };
});

describe('what comes back', () => {
  test('loses exactly the declared aspects, and does not touch the running service', async () => {
    const service = await stateOf(site.swarm, 'web');
    const taken = await live.backup(site.volume('files'), site.kept.writer);
    await live.restore(site.kept.reader(taken), site.volume('live'));
    const after = await readManifest(site.volume('live'));
    expect(await lostAspects(site.prepared.before, after)).toEqual(
      await expectedLosses(live, site.prepared.before),
    );
    // File capabilities are the only attribute that the engine keeps.
    expect(await entryOf(after, 'attributes/capability')).toHaveProperty([
      'attributes',
      'security.capability',
    ]);
    expect(await entryOf(after, 'attributes/user')).not.toHaveProperty('attributes');
    expect(await stateOf(site.swarm, 'web')).toEqual(service);
  });
});

describe('refuses', () => {
  test('a file that shrinks while it is read, which the engine does not report', async () => {
    const volume = site.volume('shrinking');
    await seed(volume, { files: 0, largeMiB: 96 });
    const torn = live.backup(volume, {
      ...site.kept.writer,
      put: async (_file, content) => {
        for await (const _chunk of content) {
          await inVolume(volume, ['truncate', '--size=1M', '/data/large']);
          await buffer(content);
        }
      },
    });
    expect(await findingOf(torn)).toMatchObject({ code: 'torn-archive' });
  });

  test('an artifact that is truncated between two files', async () => {
    const taken = await live.backup(site.volume('files'), site.kept.writer);
    await writeFile(site.kept.path(FILE), (await readFile(site.kept.path(FILE))).subarray(0, 512));
    const found = await findingOf(live.restore(site.kept.reader(taken), site.volume('damaged')));
    expect(found.code).toBe('torn-archive');
    // No service may start on half a restore.
    expect(await inVolume(site.volume('damaged'), ['ls', '-A', '/data'])).toBe('');
  });

  test.for([live, archive])('a target without room: $name', async (method) => {
    const taken = await method.backup(site.volume('files'), site.kept.writer);
    await createTinyVolume(site.volume('tiny'));
    onTestFinished(() => destroy(site.volume('tiny')));
    const full = await findingOf(method.restore(site.kept.reader(taken), site.volume('tiny')));
    expect(`${String(full.cause)} ${full.output}`).toMatch(/no space left on device/i);
  });
});
