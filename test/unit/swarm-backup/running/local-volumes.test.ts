// Whether a restored service may start on a volume of this machine.
import { expect, test } from 'vitest';
import { lookAtVolume } from '../../../../src/swarm-backup/running/local-volumes.ts';

type Arguments = Parameters<typeof lookAtVolume>;
const [OLDER, BACKUP, NEWER] = ['2027-01-01T00:00:00Z', '2027-01-02T00:00:00Z', '2027-01-03T00:00:00Z'];

test.for([
  ['was empty at the time of the backup', OLDER, [], 'there'],
  ['was filled on the new machine', NEWER, ['PG_VERSION'], 'there'],
  ['was created empty on the new machine', NEWER, [], 'missing'],
] as const)('a volume that %s', async ([, CreatedAt, files, expected]) => {
  const manager = {
    engine: { volumes: { inspect: async () => ({ Driver: 'local', CreatedAt }) } },
    root: { list: async () => files },
  } as unknown as Arguments[0];
  const here = { before: ['db'], manifest: { createdAt: BACKUP } } as unknown as Arguments[2];
  expect(await lookAtVolume(manager, 'db', here)).toBe(expected);
});
