// What must end a backup or a restore, tried in one drill: a vault that can't be reached, damaged artifacts, lost keys, and in the end a
// restore without the data, which must never be reported as recovered.
import { beforeAll, expect, test } from 'vitest';
import { ledger } from '../../fixtures/ledger/ledger.ts';
import { seconds, type Swarm } from '../../src/index.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { describeError } from '../../src/support/errors.ts';
import { outcome, small } from '../support/control.ts';

const FLIP = `python3 -c 'import sys
with open(sys.argv[1], "r+b") as file:
    file.seek(1000); byte = file.read(1)[0]; file.seek(1000); file.write(bytes([byte ^ 1]))'`;
const nothing = { name: 'nothing', restoreInto: () => Promise.resolve() };

type Ending = 'vault unreachable' | 'bit flipped' | 'truncated' | 'key lost';

let report: Report;
const errors = new Map<Ending, unknown>();

beforeAll(async () => {
  const failing = (ending: Ending, attempt: Promise<unknown> | undefined): Promise<unknown> =>
    Promise.resolve(attempt).then(
      () => errors.set(ending, 'it succeeded'),
      (error: unknown) => errors.set(ending, error),
    );
  let loseKeys = (): void => undefined;
  report = await outcome((inVault) => ({
    ...small,
    firstResponseLimit: seconds(5),
    async backup(context) {
      const { vault } = context;
      loseKeys = () => vault.keys.lose();
      await vault.host.disconnect();
      await failing('vault unreachable', small.backup(context));
      await vault.host.reconnect();
      return small.backup(context);
    },
    async restore({ site, kept }) {
      const restoreDump = async (): Promise<unknown> =>
        kept['dump']?.restoreInto('nowhere: it must not come to that');
      const file = `${kept['dump']?.name}/database.dump.zst`;
      await inVault(`${FLIP} ${file}`);
      await failing('bit flipped', restoreDump());
      await inVault(`${FLIP} ${file}; cp ${file} whole; truncate --size 1000 ${file}`);
      await failing('truncated', restoreDump());
      await inVault(`cat whole >${file}; rm whole`);
      const swarm = (await kept['state']?.restoreInto(site)) as Swarm;
      loseKeys();
      await failing('key lost', restoreDump());
      const shop = await ledger.restoreInto(swarm, { dump: nothing, files: nothing });
      return { swarm, shop, app: shop };
    },
  }));
});

test.for<[Ending, RegExp]>([
  ['vault unreachable', /^send \S+ to the vault: /],
  ['bit flipped', /is damaged: SHA-256 differs/],
  ['truncated', /is damaged: expected \d+ bytes, got 1000/],
  ['key lost', /the private key of the vault is lost/],
])('ends with a finding: %s', ([ending, reason]) => {
  expect(errors.get(ending), report.reason).toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(reason),
  });
});

test('names the program that could not reach the vault, and its reason', () => {
  expect(describeError(errors.get('vault unreachable'))).toMatch(/ssh|connect|resolve/i);
});

test('does not recover when only swarm state is restored, without data', () => {
  expect(report).toMatchObject({ verdict: 'not-recovered', failure: { phase: 'first-response' } });
});
