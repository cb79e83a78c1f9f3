// What `backup` returns reaches `restore` and `verify` in parts.
import { expect, test } from 'vitest';
import { drill } from '../../../src/drill/drill.ts';
import type { Kept } from '../../../src/lab/vault/vault.ts';
import { InMemoryApplication, outagePlan, runInMemory } from '../../support/in-memory-drill.ts';

test('a state that is recorded between two backups reaches the checks, and not the restore', async () => {
  const app = new InMemoryApplication();
  const { topology, objectives, drift, disaster, restore } = outagePlan(app);
  let uploads = 'tulip.jpg';
  const archive = (text: string): Kept<void, string> => ({ name: 'archive', restoreInto: async () => text });
  const seen: unknown[] = [];
  const report = await runInMemory(
    drill('database of yesterday, files of today', {
      topology,
      objectives,
      drift,
      disaster,
      recoveryPoint: 'latest',
      seed: async () => ({ app }),
      baseline: async () => ({ uploads }),
      async backup() {
        const database = archive('orders');
        uploads = 'tulip.jpg, rose.jpg';
        return { database, today: { uploads }, files: archive(uploads) };
      },
      async restore({ site, kept }) {
        seen.push(Object.keys(kept));
        const restored = await restore({ site, kept, survivors: undefined });
        return { ...restored, uploads: await kept.files.restoreInto() };
      },
      verify({ restored, baseline, recorded }) {
        seen.push(Object.keys(recorded), baseline.uploads, recorded.today.uploads === restored.uploads);
        return [];
      },
    }).plan,
  );
  expect(report.verdict, report.reason).toBe('recovered');
  expect(seen).toEqual([['database', 'files'], ['today'], 'tulip.jpg', true]);
});

test('a drill that returns no backups still runs without a check of its types', async () => {
  const plan = outagePlan(new InMemoryApplication());
  const report = await runInMemory({
    ...plan,
    recoveryPoint: 'latest',
    backup: async () => undefined as never,
  });
  expect(report.verdict, report.reason).toBe('recovered');
});
