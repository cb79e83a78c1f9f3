// Random sequences of restores, failures and actions of the owner, on a real engine. `SEQUENCES=100` runs more, and `SEED=n` repeats a run.
import fc from 'fast-check';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { rentWithImages } from '../support/small-project.ts';
import { type Action, anyAction, move, restore, setUp, tally, write } from './actions.ts';

const SEQUENCES = Number(process.env['SEQUENCES'] ?? 4);
const SEED = Number(process.env['SEED'] ?? Math.floor(Date.now() / 1000));

describe('no write is lost, and exit code 0 means that the backup is live', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
  });
  afterAll(async () => {
    console.log(tally);
    await hoster[Symbol.asyncDispose]();
  });

  async function play(hasDatabase: boolean, actions: Action[]): Promise<void> {
    const model = await setUp(machine, hasDatabase);
    await fc.asyncModelRun(() => ({ model, real: machine }), actions);
    if (model.isUnfinished) await restore({ setsAside: !model.isResumable }).run(model, machine);
  }

  test('when a directory is moved back after a failed restore', () =>
    play(false, [write('adds'), move, restore({ setsAside: false, trouble: 'damage' }), move]));

  test.for(Array.from({ length: SEQUENCES }, (_, index) => SEED + index))(
    'in the sequence with SEED=%i',
    (seed) =>
      fc.assert(
        fc.asyncProperty(fc.boolean(), fc.array(anyAction, { minLength: 7, maxLength: 10 }), play),
        // Shrinking would take hours.
        { seed, numRuns: 1, unbiased: true, endOnFailure: true },
      ),
  );
});
