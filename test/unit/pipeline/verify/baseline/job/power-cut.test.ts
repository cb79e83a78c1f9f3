// What a power cut may lose of a server's writes, with and without an RPO.
import { expect, test } from 'vitest';
import { runCheck } from '../../../../../../src/drill/run-check.ts';
import type { Check } from '../../../../../../src/model/check.ts';
import { commitsSurvive } from '../../../../../../src/pipeline/verify/baseline/job/commits-survive.ts';
import { savesInTime } from '../../../../../../src/pipeline/verify/baseline/job/periodic-saves.ts';
import type { ServiceFacts } from '../../../../../../src/project/compose/facts.ts';
import { seconds } from '../../../../../../src/support/clock.ts';
import { codesOf } from '../../../../../support/findings.ts';
import { readFiles } from '../../../../project/compose/files.ts';

const { services } = await readFiles({ 'shop.yml': 'services: { db: { image: a } }' });
const service = services[0] as ServiceFacts;
const UNSAFE = [{ name: 'synchronous_commit', value: 'off', safe: 'on' }];

async function judge(check: Check): Promise<string> {
  const result = await runCheck(check);
  return [result.result, ...codesOf(result)].join(' ');
}

test.for([
  ['keeps all commits', [], undefined, 0, 'pass'],
  ['keeps all commits by chance', UNSAFE, undefined, 0, 'unproven commits-kept-by-chance'],
  ['keeps all commits, although its RPO allows a loss', UNSAFE, seconds(1), 0, 'pass'],
  ['loses commits', UNSAFE, undefined, 3, 'fail commits-lost'],
  ['loses commits with safe settings', [], undefined, 3, 'fail commits-lost'],
  ['loses commits within its RPO', UNSAFE, seconds(1), 3, 'pass commits-lost-within-rpo'],
  ['loses commits beyond its RPO', UNSAFE, seconds(0.4), 3, 'fail commits-lost-beyond-rpo'],
] as const)('an SQL server that %s', async ([, settings, rpo, lost, expected]) => {
  const findLost = async () => ({ lost, seconds: lost > 0 ? 0.5 : 0 });
  expect(await judge(commitsSurvive({ service, settings, rpo, total: 20, findLost }))).toBe(expected);
});

test.for([
  ['logs each write', 0, undefined, 'pass'],
  ['saves within its RPO', 60, seconds(300), 'pass'],
  ['saves less often than its RPO', 3600, seconds(300), 'fail saves-too-rarely'],
  ['saves periodically, and has no RPO', 3600, undefined, 'pass saves-periodically'],
  ['never saves', Infinity, undefined, 'fail never-saves'],
] as const)('a store that %s', async ([, interval, rpo, expected]) => {
  expect(await judge(savesInTime({ service, interval }, rpo))).toBe(expected);
});
