// How a download shows how far it is, and when it is given up: on a clock of the test.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Arrived, watchArrivals } from '../../../../src/lab/image/arrivals.ts';
import { withProgress } from '../../../../src/lab/progress.mjs';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** Downloads with these reports, each at its second, and ends successfully. @returns what was printed, and the error */
async function download(reports: Readonly<Record<number, Arrived>>, ends: number) {
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  const error = await withProgress(print, async (): Promise<unknown> => {
    const end = Promise.withResolvers<undefined>();
    let report = (_: Arrived): void => {};
    const watched = watchArrivals('pulling web:1', (one) => {
      ({ report } = one);
      one.signal.addEventListener('abort', () => end.reject(one.signal.reason as Error));
      return end.promise;
    }).catch((reason: unknown) => reason);
    for (let second = 0; second < ends; second++) {
      const now = reports[second];
      if (now) report(now);
      await vi.advanceTimersByTimeAsync(1000);
    }
    end.resolve(undefined);
    return watched;
  });
  return { lines, error };
}

test('prints how much has arrived: soon at first, then every ten seconds', async () => {
  const { lines, error } = await download(
    {
      1: { bytes: 10e6 },
      5: { bytes: 50e6, total: 100e6 },
      13: { bytes: 70e6, total: 100e6 },
      20: { bytes: 100e6, total: 100e6, isUnpacking: true },
    },
    // Unpacking may take longer than a download may be silent.
    300,
  );
  expect(error).toBeUndefined();
  expect(lines).toEqual([
    'pulling web:1: 10 MB',
    'pulling web:1: 50 of 100 MB',
    'pulling web:1: 100 MB, unpacking',
    'pulling web:1: done, 100 MB in 5 min',
  ]);
});

test('says that nothing arrives, and gives up after three minutes of it', async () => {
  const { lines, error } = await download({ 1: { bytes: 10e6, total: 90e6 } }, 200);
  expect(lines.slice(0, 2)).toEqual([
    'pulling web:1: 10 of 90 MB',
    expect.stringMatching(/^pulling web:1: 10 of 90 MB; no data received for 3\d s$/),
  ]);
  expect(error).toMatchObject({
    code: 'stalled',
    blame: 'lab',
    message: 'pulling web:1: timed out, no data received for 3 min (10 of 90 MB)',
  });
});
