// For every check of the small drill: one thing broken in the restored swarm, and the check that must see it. All of them are tried in
// one drill, a group after the other, repaired before the next, and no other check may turn red. The vault's faults come before the
// restore and can't be repaired: in the end its two checks are red, and all others pass.
import { beforeAll, describe, expect, inject, test } from 'vitest';
import type { Plan } from '../../src/drill/plan.ts';
import { earlySentinelPresent, lateSentinelAsExpected } from '../../src/drill/writes/acknowledged-writes.ts';
import { connect } from '../../src/lab/engine/connect.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { seconds } from '../../src/support/clock.ts';
import { waitUntil } from '../../src/support/poll.ts';
import type { Vault } from '../../src/lab/vault/vault.ts';
import {
  docker,
  type Fault,
  inFiles,
  outcomeOfFaults,
  resultOf,
  small,
  sql,
  type RestoredLedger,
} from '../support/control.ts';
import { type ExpectedFinding, expectFinding, hasFinding } from '../support/expected-finding.ts';
import { codesOf, reasonsOf } from '../support/findings.ts';
import { recordFault } from '../support/record-fault.ts';

interface Control extends Fault {
  readonly check: string;
  readonly broken: string;
  /** What the check says of it: a pattern for a text without a code. */
  readonly sees: readonly (ExpectedFinding | RegExp)[];
  /** Other checks that must see it, too. */
  readonly also?: readonly string[];
}

const inDatabase = (harm: string, repair: string): Fault => ({
  harm: (restored) => sql(restored, harm),
  repair: (restored) => sql(restored, repair),
});

/** Waits for the services, and for the web service to listen. */
async function settled({ swarm, shop }: RestoredLedger): Promise<void> {
  await swarm.converged();
  await waitUntil('the web service', async () => ({ done: await shop.http('GET', '/database') }));
}

async function rollBack(restored: RestoredLedger, service: string): Promise<void> {
  await docker(restored, 'service', 'rollback', '--detach', service);
  await settled(restored);
}

const UPDATE = ['service', 'update', '--detach'];
const NOWHERE = 'node.labels.nowhere==1';

/** A service with other settings, which are then rolled back. */
const inService = (service: string, ...settings: string[]): Fault => ({
  harm: (restored) => docker(restored, ...UPDATE, ...settings, service),
  repair: (restored) => rollBack(restored, service),
});

const LATE = 'after-the-backup';

/** Faults of a group are there at the same time: no two of them turn the same check red, except where `also` says so. */
const groups: readonly (readonly Control[])[] = [
  [
    {
      check: 'rows match',
      broken: 'one note of one receipt is changed',
      sees: [{ code: 'rows-changed', params: { table: 'receipts', rows: 1 } }],
      ...inDatabase(
        "UPDATE receipts SET note = note || '!' WHERE number = 1500",
        'UPDATE receipts SET note = left(note, -1) WHERE number = 1500',
      ),
    },
    {
      check: 'sequences continue',
      broken: 'the sequence of receipt numbers starts again at 1',
      sees: [{ code: 'counter-lower', params: { name: 'sequence receipt_numbers' } }],
      also: ['next receipt number is unused'],
      ...inDatabase(
        "SELECT setval('receipt_numbers', 1)",
        "SELECT setval('receipt_numbers', (SELECT max(number) FROM receipts))",
      ),
    },
    {
      check: 'schema matches',
      broken: 'an index is gone',
      sees: [/postings_by_receipt/],
      ...inDatabase(
        'DROP INDEX postings_by_receipt',
        'CREATE INDEX postings_by_receipt ON postings (receipt_id, account_id)',
      ),
    },
    {
      check: 'schema matches',
      broken: 'a function runs with the rights of its owner',
      sees: [/function receipt_balances\(\) .*\(prosecdef was false, is true\)/],
      ...inDatabase(
        'ALTER FUNCTION receipt_balances() SECURITY DEFINER',
        'ALTER FUNCTION receipt_balances() SECURITY INVOKER',
      ),
    },
    {
      check: 'roles and grants match',
      broken: 'everyone may create schemas in the database',
      sees: [/the CREATE privilege of all roles \(PUBLIC\) on database ledger/],
      ...inDatabase('GRANT ALL ON DATABASE ledger TO PUBLIC', 'REVOKE CREATE ON DATABASE ledger FROM PUBLIC'),
    },
    {
      check: 'roles and grants match',
      broken: 'the application may delete',
      sees: [/the DELETE privilege of role ledger_app on table receipts/],
      also: ['forbidden statements are refused'],
      ...inDatabase(
        'GRANT DELETE ON receipts, postings TO ledger_app',
        'REVOKE DELETE ON receipts, postings FROM ledger_app',
      ),
    },
    {
      check: 'files match',
      broken: 'contents, owners, modes, times and links of single files are changed',
      sees: [
        /^modes\/0600: .*content changed from 100 bytes .* to 101 bytes/m,
        /^modes\/4755: .*set-uid mode changed from 4000 to 0000/m,
        /^modes\/0640: .*owner changed from/m,
        /^links\/relative: .*mtime changed from/m,
        /^links\/absolute: .*target changed from/m,
        /^links\/hard-0: .*number of names changed from 4 .* to 1/m,
        /^attributes\/user: .*attributes changed from/m,
        /^sparse: .*sparse changed from true to false/m,
        /^empty\/deep\/down is missing/m,
        /^unexpected file or directory: "extra"/m,
        /^the top-level directory: .*mode changed from/m,
      ],
      harm: (restored) =>
        inFiles(
          restored,
          `cp -a . ../intact
         printf x >>modes/0600; touch -d 2001-01-01 modes/0600
         chmod u-s modes/4755
         chown 7:7 modes/0640
         touch -h -d 2001-01-01 links/relative
         ln -sfn elsewhere links/absolute
         cp -p links/hard-0 links/copy && mv links/copy links/hard-0
         cp -a --no-preserve=xattr attributes/user attributes/bare && mv attributes/bare attributes/user
         cp --sparse=never -p sparse full && mv full sparse
         rm -r empty/deep/down
         touch extra
         chmod 700 .`,
        ),
      repair: (restored) =>
        inFiles(restored, 'find . -mindepth 1 -delete; cp -a ../intact/. .; rm -r ../intact'),
    },
  ],
  [
    {
      check: 'ledger balances',
      broken: 'one posting is a cent too high',
      sees: [/^1 receipts do not add up/],
      also: ['rows match'],
      ...inDatabase(
        'SET session_replication_role = replica; UPDATE postings SET amount = amount + 1 WHERE id = 7',
        'SET session_replication_role = replica; UPDATE postings SET amount = amount - 1 WHERE id = 7',
      ),
    },
    {
      check: 'tables and indexes sound',
      broken: 'an index holds other values than its table',
      sees: [/receipts_shifted/],
      also: ['schema matches'],
      ...inDatabase(
        `CREATE FUNCTION shift(t text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT t';
       CREATE INDEX receipts_shifted ON receipts (shift(id));
       CREATE OR REPLACE FUNCTION shift(t text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT reverse(t)'`,
        'DROP INDEX receipts_shifted; DROP FUNCTION shift(text)',
      ),
    },
    {
      check: 'application accepts writes',
      broken: 'the upload directory belongs to root',
      sees: [/probe/],
      harm: (restored) => inFiles(restored, 'chown 0:0 uploads/probes; chmod 755 uploads/probes'),
      repair: (restored) => inFiles(restored, 'chown 1000:1000 uploads/probes'),
    },
    {
      check: 'sentinel from before the backup present',
      broken: 'the write from before the backup is deleted',
      sees: [{ code: 'acknowledged-write-missing', params: { id: expect.stringMatching(/^before-/) } }],
      // The rows are kept as a table, which the schema did not have.
      also: ['rows match', 'schema matches'],
      ...inDatabase(
        `CREATE TABLE kept AS SELECT r.*, p.id AS posting, p.account_id, p.amount
         FROM receipts r JOIN postings p ON p.receipt_id = r.id WHERE r.id LIKE 'before-%';
       DELETE FROM postings WHERE receipt_id LIKE 'before-%';
       DELETE FROM receipts WHERE id LIKE 'before-%'`,
        `INSERT INTO receipts SELECT DISTINCT id, number, written_at, note FROM kept;
       INSERT INTO postings OVERRIDING SYSTEM VALUE SELECT posting, id, account_id, amount FROM kept;
       DROP TABLE kept`,
      ),
    },
    {
      check: 'sentinel from after the backup absent',
      broken: 'writes from after the backup are there',
      sees: [{ code: 'write-after-backup-present', params: { id: LATE } }],
      also: ['rows match'],
      harm: ({ shop }) => shop.write(LATE),
      repair: (restored) =>
        sql(
          restored,
          `DELETE FROM postings WHERE receipt_id = '${LATE}'; DELETE FROM receipts WHERE id = '${LATE}'`,
        ),
    },
  ],
  [
    {
      check: 'mounted files match',
      broken: 'the signing key has another value',
      sees: [{ code: 'mounted-file-changed', subject: '/run/secrets/signing_key in ledger_web' }],
      also: ['inventory matches'],
      async harm(restored) {
        const manager = await restored.swarm.manager();
        await manager.exec(['docker', 'secret', 'create', 'other_key', '-'], { input: 'not the key' });
        const mount = 'source=other_key,target=signing_key,uid=1000,gid=1000,mode=0400';
        const settings = ['--secret-rm', 'ledger_web_signing_key', '--secret-add', mount];
        await inService('ledger_web', ...settings).harm(restored);
        await settled(restored);
      },
      async repair(restored) {
        await rollBack(restored, 'ledger_web');
        await docker(restored, 'secret', 'rm', 'other_key');
      },
    },
    {
      check: 'next receipt number is unused',
      broken: 'a receipt has a number that the sequence has yet to give out',
      sees: [/expected at least 1000000000, which is in use/],
      ...inDatabase(
        `INSERT INTO receipts (id, number) VALUES ('probe-ahead', 1000000000);
         INSERT INTO postings (receipt_id, account_id, amount) VALUES ('probe-ahead', 1, 5), ('probe-ahead', 2, -5)`,
        `DELETE FROM postings WHERE receipt_id = 'probe-ahead'; DELETE FROM receipts WHERE id = 'probe-ahead'`,
      ),
    },
    {
      check: 'forbidden statements are refused',
      broken: 'the reporting role may not log in',
      sees: [/^ledger_report can't log in/],
      also: ['roles and grants match'],
      ...inDatabase('ALTER ROLE ledger_report NOLOGIN', 'ALTER ROLE ledger_report LOGIN'),
    },
    {
      check: 'inventory matches',
      broken: 'a service has lost one of its labels',
      sees: [{ code: 'inventory-object-changed', subject: 'ledger_batch' }],
      ...inService('ledger_batch', '--label-rm', 'com.docker.stack.namespace'),
    },
  ],
  [
    {
      check: 'tasks running',
      broken: 'the web service wants a node that there is not',
      sees: [{ code: 'service-lacks-tasks', subject: 'ledger_web' }],
      also: ['inventory matches', 'mounted files match', 'files match', 'application accepts writes'],
      async harm(restored) {
        await docker(restored, ...UPDATE, '--constraint-add', NOWHERE, 'ledger_web');
        // A busy manager takes a moment to stop the task.
        await waitUntil('ledger_web to stop', async () => {
          const filter = ['--filter', 'desired-state=running', '--format', '{{.CurrentState}}'];
          const tasks = await docker(restored, 'service', 'ps', ...filter, 'ledger_web');
          return tasks.includes('Running') ? { notYet: tasks } : { done: undefined };
        });
      },
      async repair(restored) {
        // Without its pending task, which a new one would wait for: a minute.
        await docker(restored, ...UPDATE, '--replicas', '0', '--constraint-rm', NOWHERE, 'ledger_web');
        await docker(restored, ...UPDATE, '--replicas', '1', 'ledger_web');
        await settled(restored);
      },
    },
  ],
];

const together = (faults: readonly Fault[]): Fault => ({
  async harm(restored) {
    for (const { harm } of faults) await harm(restored);
  },
  async repair(restored) {
    for (const { repair } of faults) await repair(restored);
  },
});

const ENCRYPTED = 'vault contents encrypted at rest';
const DECRYPTED = 'vault-accepts-wrong-key';
const ISOLATED = 'vault isolated from the swarm';

/** Puts text into the vault: in plain, compressed, and in a git object. */
async function keepPlainText(vault: Vault, text: string): Promise<void> {
  const lines = `${'a line of no interest\n'.repeat(5000)}${text}\n`;
  await vault.host.exec(['sh', '-c', 'cat >/vault/restic/notes'], lines);
  await vault.host.exec(['sh', '-c', 'zstd -q -o /vault/restic/packed'], lines);
  const keep = 'git init --quiet --bare here.git; git -C here.git hash-object -w --stdin >here.git/id';
  await vault.host.exec(['sh', '-euc', `cd /vault/restic; ${keep}`], lines);
}

/** Nothing can be encrypted for a key that does not exist yet. So the key that the check tries also gets the vault's own identity. */
function acceptWrongKey({ host, keys }: Vault): void {
  const writeFile = host.writeFile.bind(host);
  const identities = keys.all.filter((key) => key.startsWith('AGE-SECRET-KEY-'));
  host.writeFile = (path, text) =>
    writeFile(path, path === '/run/keys/wrong' ? [text, ...identities].join('\n') : text);
}

async function connectToSwarm(vault: Vault): Promise<void> {
  const engine = connect(inject('lab').host);
  const { container } = await vault.host.parts();
  const { Name } = await engine.containers.inspect(container);
  await engine.networks.connect(Name.slice(1).replace(/-vault$/, ''), container);
}

async function restart(vault: Vault): Promise<void> {
  const { containers } = connect(inject('lab').host);
  const { container } = await vault.host.parts();
  await containers.stop(container, { grace: seconds(1) });
  await containers.start(container);
  await waitUntil('the vault', async () => ({ done: await vault.host.exec(['cat', '/run/sshd.pid']) }));
}

let report: Report;
let broken: readonly Report[];
beforeAll(async () => {
  const before: string[] = [];
  let vault: Vault | undefined;
  const plan: Plan = {
    ...small,
    async seed(context) {
      const seeded = await small.seed(context);
      const { app } = seeded;
      const write = async (id: string): Promise<void> => {
        await app.write(id);
        if (id.startsWith('before-')) before.push(id);
      };
      return { ...seeded, app: { write, present: (ids) => app.present(ids) } };
    },
    async backup(context) {
      ({ vault } = context);
      const kept = await small.backup(context);
      await keepPlainText(vault, before.at(-1) ?? '');
      acceptWrongKey(vault);
      await connectToSwarm(vault);
      return kept;
    },
    async restore(context) {
      if (vault) await restart(vault);
      return small.restore(context);
    },
  };
  const sentinels = ({ shop }: RestoredLedger) => [
    earlySentinelPresent(shop, before),
    lateSentinelAsExpected(shop, LATE, 'backup'),
  ];
  ({ report, broken } = await outcomeOfFaults(groups.map(together), sentinels, plan));
});

describe.for(groups.map((controls, index) => ({ controls, index })))(
  'a restored swarm with faults, group $index',
  ({ controls, index }) => {
    test.for(controls)('turns "$check" red when $broken', async ({ check, broken: fault, sees }) => {
      const seen = broken[index] as Report;
      const made = resultOf(seen, check);
      const [said, findings] = [made.differences.join('\n'), reasonsOf(made)];
      const isSeen = sees.every((one) =>
        one instanceof RegExp ? one.test(said) : hasFinding(findings, one),
      );
      await recordFault(seen, check, fault, made.result === 'fail' && isSeen);
      expect(made.result, report.reason).toBe('fail');
      for (const one of sees)
        if (one instanceof RegExp) expect(said).toMatch(one);
        else expectFinding(findings, one);
    });

    test('turns no other check red', () => {
      const expected = new Set(controls.flatMap(({ check, also = [] }) => [check, ...also]));
      const red = broken[index]?.checks.filter(({ result }) => result !== 'pass') ?? [];
      const reasons = red
        .filter(({ name }) => !expected.has(name))
        .map(
          ({ name, result, detail, differences }) =>
            `${name}: ${result}: ${[detail, ...differences].join('; ')}`,
        );
      expect(reasons).toEqual([]);
      expect(new Set(red.map(({ name }) => name))).toEqual(expected);
    });
  },
);

test('finds seeded text in the vault as stored, compressed, and in a git object', async () => {
  await recordFault(
    report,
    ENCRYPTED,
    'seeded text is in the vault in plain, compressed, and in a git object',
  );
  const check = resultOf(report, ENCRYPTED);
  expect(check.result).toBe('fail');
  const plain = reasonsOf(check)
    .filter(({ code }) => code !== DECRYPTED)
    .toSorted((a, b) => ((a.params['path'] as string) < (b.params['path'] as string) ? -1 : 1));
  expect(plain).toMatchObject(
    ['restic/here.git', 'restic/notes', 'restic/packed'].map((path) => ({
      code: 'vault-file-not-encrypted',
      params: { path, canary: expect.stringMatching(/^before-/) },
    })),
  );
});

test('finds that the key it tries decrypts an artifact', async () => {
  const codes = codesOf(resultOf(report, ENCRYPTED));
  await recordFault(
    report,
    ENCRYPTED,
    'the key that is tried decrypts an artifact',
    codes.includes(DECRYPTED),
  );
  expect(codes).toContain(DECRYPTED);
});

test.for([
  ['the vault is on the network of the swarm', { code: 'vault-shares-network', subject: 'manager-1' }],
  ['the vault was restarted after the disaster', { code: 'vault-restarted' }],
] as const)('finds that %s', async ([fault, sees]) => {
  const check = resultOf(report, ISOLATED);
  await recordFault(report, ISOLATED, fault, hasFinding(reasonsOf(check), sees));
  expect(check.result).toBe('fail');
  expectFinding(reasonsOf(check), sees);
  expect(check.differences).toHaveLength(2);
});

test('everything is found as before once it is repaired, except for the vault', () => {
  const red = report.checks.filter(({ result }) => result !== 'pass').map(({ name }) => name);
  expect(red.toSorted()).toEqual([ENCRYPTED, ISOLATED]);
  expect(report.verdict, report.reason).toBe('not-recovered');
});
