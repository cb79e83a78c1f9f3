// Random sequences of restores, failures and actions of the owner, on a real engine. By default, one runs on the containerd image store.
// `SEQUENCES=30` runs that many on each store, `SEED=n` repeats a run, and `IMAGE_STORE=containerd` selects one store.
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { CHOSEN_STORE, Hoster, IMAGE_STORES, type NewMachine } from '../support/machines.ts';
import { rentWithImages } from '../support/small-project.ts';
import { type Action, anyAction, move, rebuild, restore, setUp, tally, up, write } from './actions.ts';

const SEQUENCES = Number(process.env['SEQUENCES'] ?? 1);
const SEED = Number(process.env['SEED'] ?? Math.floor(Date.now() / 1000));
const STORES = (process.env['SEQUENCES'] ?? process.env['SEED']) ? IMAGE_STORES : (['containerd'] as const);

/** How a sequence begins: on an empty machine, in production, or in production with a new image that is not deployed yet. */
const anyStart = fc.constantFrom<Action[]>([], [up, write('adds')], [up, write('adds'), rebuild]);

describe.for(CHOSEN_STORE ? [CHOSEN_STORE] : STORES)(
  'on the %s image store, no write is lost, and exit code 0 means that the backup is live',
  needs('root'),
  (store) => {
    let hoster: Hoster;
    let machine: NewMachine;

    beforeAll(async () => {
      hoster = await Hoster.open();
      machine = await rentWithImages(hoster, store);
    });
    afterAll(async () => {
      console.log(store, Object.fromEntries(tally));
      tally.clear();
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
          fc.property(
            fc.boolean(),
            anyStart,
            fc.array(anyAction, { minLength: 7, maxLength: 10 }),
            (hasDatabase, start, actions) => play(hasDatabase, [...start, ...actions]),
          ),
          // Shrinking would take hours.
          { seed, numRuns: 1, plugins: [fc.unbiased()], endOnFailure: true },
        ),
    );
  },
);
