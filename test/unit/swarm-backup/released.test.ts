// Swarm files of released versions: read, compared and unpacked as a restore does it. test/methods/swarm-restore/released.test.ts
// restores them.
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { localDataRoot } from '../../../src/swarm-backup/engine/local-data-root.ts';
import type { Manager } from '../../../src/swarm-backup/engine/manager.ts';
import { missingParts } from '../../../src/swarm-backup/file/manifest.ts';
import { readSwarmFile } from '../../../src/swarm-backup/file/read.ts';
import type { OpeningKey } from '../../../src/swarm-backup/file/seal.ts';
import { fileSource } from '../../../src/swarm-backup/file/target.ts';
import { unpackToStaging } from '../../../src/swarm-backup/replace.ts';
import { released, WITH_SWARM_FILE } from '../../support/released.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-released-'));
});
afterEach(() => rm(home, { recursive: true }));

const secret = async (file: string): Promise<string> => (await readFile(released(file), 'utf8')).trim();
const byIdentity = async (): Promise<OpeningKey> => ({ identities: [await secret('identity.txt')] });

describe.for(WITH_SWARM_FILE)('a swarm file of %s', (commit) => {
  test('is unpacked, and has all that an engine needs', async () => {
    const manager = { root: localDataRoot(home) } as unknown as Manager;
    const file = { source: fileSource(released(`${commit}/swarm.age`)), openWith: await byIdentity() };
    await unpackToStaging(manager, file, 'staging', { by: 'unlock key', unlockKey: '' });
    const unpacked = await readdir(join(home, 'staging'), { recursive: true });
    expect(missingParts(unpacked.map((path) => ({ path: `swarm/${path}` })))).toEqual([]);
  });

  test('is refused when a bit of it has flipped', async () => {
    const bytes = await readFile(released(`${commit}/swarm.age`));
    const middle = bytes.length >> 1;
    bytes.writeUInt8(bytes.readUInt8(middle) ^ 4, middle);
    const damaged = join(home, 'damaged.age');
    await writeFile(damaged, bytes);
    await expect(readSwarmFile(fileSource(damaged), await byIdentity())).rejects.toMatchObject({
      code: 'file-damaged',
    });
  });
});

// One is enough: deriving a key from a passphrase is slow by design.
test('a swarm file of f6ad09a is read with its passphrase', async () => {
  const source = fileSource(released('f6ad09a/swarm-passphrase.age'));
  expect(await readSwarmFile(source, { passphrase: await secret('passphrase.txt') })).toMatchObject({
    node: { name: 'manager-1', address: '172.30.77.11' },
    objects: { services: [{ name: 'web' }], secrets: [{ name: 'shop-password' }] },
  });
});
