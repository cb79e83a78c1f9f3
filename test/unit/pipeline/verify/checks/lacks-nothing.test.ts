import { expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { NOTHING_IN_BACKUP } from '../../../../../src/formats/released-words.ts';
import { lacksNothing } from '../../../../../src/pipeline/verify/checks/lacks-nothing.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { reasonsOf } from '../../../../support/findings.ts';

function checkEmptyVolume(reason: string) {
  const restored = {
    drill: {},
    targets: [{ kind: 'empty', name: 'cache', reason }],
    found: { stored: [], unused: [], manifests: { usable: [], problems: [] } },
    data: { entries: new Map() },
    session: { stacks: [] },
    asked: { stacks: [] },
  } as unknown as RestoredStacks;
  return Promise.all(lacksNothing(restored).map((check) => runCheck(check)));
}

test('leaves a volume unproven that init has declared empty', async () => {
  const [check] = await checkEmptyVolume(NOTHING_IN_BACKUP);
  expect(check?.result).toBe('unproven');
  expect(reasonsOf(check)).toMatchObject([{ code: 'empty-volume-unconfirmed', subject: 'cache' }]);
});

test('accepts an empty volume with a reason from the user', async () => {
  expect(await checkEmptyVolume('the application rebuilds it')).toEqual([]);
});
