// An engine drops the settings that it does not know, so a restore needs the version of the backup or a newer one.
import { expect, test } from 'vitest';
import type { Engine } from '../../../../src/lab/engine/engine.ts';
import { requireEngineVersion } from '../../../../src/swarm-backup/preflight/older-engine.ts';

const restoreOn = (ServerVersion: string): Promise<void> => {
  const engine = { info: async () => ({ ServerVersion }) } as unknown as Engine;
  return requireEngineVersion({ engine, name: 'this host' }, { engine: '26.1.5+dfsg1' });
};

test('refuses an older major version, and names the option that accepts it', () =>
  expect(restoreOn('20.10.24')).rejects.toMatchObject({
    code: 'older-engine',
    hint: expect.stringContaining('--allow-older-engine'),
  }));

test.for(['26.0.0', '26.1.5', '28.5.2', 'dev'])('accepts %s', (version) =>
  expect(restoreOn(version)).resolves.toBeUndefined(),
);
