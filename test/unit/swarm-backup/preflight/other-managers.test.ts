// Before a restore, every manager is probed that the file or the directory names; the one that was backed up only where it may run elsewhere.
import { expect, test } from 'vitest';
import type { Manager } from '../../../../src/swarm-backup/engine/manager.ts';
import { requireOtherManagersGone } from '../../../../src/swarm-backup/preflight/other-managers.ts';
import { sampleManifest } from '../../../support/swarm-manifest.ts';

async function warningsOf(
  addressIsOwn: boolean,
  own = [sampleManifest.node.address],
): Promise<{ dialled: string[]; warnings: string[] }> {
  const dialled: string[] = [];
  const manager = {
    root: { read: async () => undefined },
    addresses: async () => own,
    async dial(address: string, port: number) {
      dialled.push(`${address}:${port}`);
      throw new Error('connection refused');
    },
  } as unknown as Manager;
  const manifest = { ...sampleManifest, node: { ...sampleManifest.node, addressIsOwn } };
  const { warnings } = await requireOtherManagersGone(manager, manifest, undefined);
  return { warnings, dialled };
}

test('does not probe the manager that this machine replaces', async () => {
  expect(await warningsOf(true)).toEqual({ dialled: [], warnings: [] });
});

test('probes the manager of the backup when its address was translated: it may run on another machine', async () => {
  const address = sampleManifest.init.AdvertiseAddr;
  expect(await warningsOf(false)).toEqual({
    dialled: [address],
    warnings: [expect.stringContaining(`these managers did not answer: ${address} (connection refused)`)],
  });
});

test('probes the manager of the backup from a machine that does not have its address', async () => {
  expect((await warningsOf(true, ['192.0.2.9'])).dialled).toEqual([sampleManifest.init.AdvertiseAddr]);
});
