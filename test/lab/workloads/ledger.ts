// The ledger itself, on a swarm of one node: what drills rely on must be true before anything is lost.
import { beforeAll, expect, test } from 'vitest';
import type { LedgerContents } from '../../../fixtures/ledger/checks.ts';
import { ledger, type Ledger } from '../../../fixtures/ledger/ledger.ts';
import type { Observation } from '../../../src/model/check.ts';
import type { SwarmLab } from '../../support/swarm-lab.ts';

export function ledgerTests(lab: SwarmLab): void {
  let shop: Ledger;
  beforeAll(async () => {
    shop = await ledger.deploy(lab.swarm, { seed: 'ledger test', size: 'small' });
  });

  const sql = (text: string): Promise<Record<string, unknown>[]> =>
    shop.database.asSuperuser(async (client) => (await client.query<Record<string, unknown>>(text)).rows);

  test('Postgres writes a checksum to every page', async () => {
    expect(await sql('SHOW data_checksums')).toEqual([{ data_checksums: 'on' }]);
  });

  const seeded = `(SELECT receipt_id FROM postings WHERE id = 7)`;
  const unbalanced = { code: '23514', message: expect.stringContaining('do not add up to zero') as string };

  for (const [what, change] of [
    ['one of its postings is deleted', `DELETE FROM postings WHERE id = 7`],
    ['all of its postings are deleted', `DELETE FROM postings WHERE receipt_id = ${seeded}`],
    ['an amount is changed', `UPDATE postings SET amount = amount + 1 WHERE id = 7`],
    [
      'a posting moves to another receipt',
      `UPDATE postings SET receipt_id = (SELECT min(id) FROM receipts WHERE id <> ${seeded}) WHERE id = 7`,
    ],
    [
      'one posting more is written',
      `INSERT INTO postings (receipt_id, account_id, amount) SELECT receipt_id, 1, 1 FROM postings WHERE id = 7`,
    ],
  ] as const)
    test(`refuses a receipt that does not add up: ${what}`, async () => {
      await expect(sql(change)).rejects.toMatchObject(unbalanced);
    });

  test('allows a whole receipt to be deleted with its postings', async () => {
    await shop.write('deleted');
    await sql(`DELETE FROM postings WHERE receipt_id = 'deleted'; DELETE FROM receipts WHERE id = 'deleted'`);
    expect(await shop.present(['deleted'])).toEqual([]);
  });

  test('a refused write does not undo concurrent writes', async () => {
    await shop.write('twice');
    const ids = Array.from({ length: 20 }, (_, index) => `at-once-${index}`);
    const [refused, ...written] = await Promise.allSettled(
      ['twice', ...ids].map(async (id) => shop.write(id)),
    );
    expect(refused).toMatchObject({ status: 'rejected', reason: { code: '23505' } });
    expect(written.map(({ status }) => status)).toEqual(ids.map(() => 'fulfilled'));
    expect(new Set(await shop.present(ids))).toEqual(new Set(ids));
    expect(
      await sql(
        `SELECT count(*)::int AS whole FROM
         (SELECT FROM postings WHERE receipt_id LIKE 'at-once-%' GROUP BY receipt_id HAVING sum(amount) = 0 AND count(*) = 2)`,
      ),
    ).toEqual([{ whole: ids.length }]);
  });

  /** Observes with the check of that name after `change`, then undoes the change. */
  async function seenAfter(
    baseline: LedgerContents,
    check: string,
    change: string,
    undo: string,
  ): Promise<Observation> {
    await sql(change);
    const found = shop.checks(baseline).find(({ name }) => name === check);
    const seen = await found?.observe();
    await sql(undo);
    return seen ?? { unproven: 'there is no such check' };
  }

  const note = (text: string): string => `UPDATE receipts SET note = '${text}' WHERE number = 1500`;

  test.for([
    ['rows-changed', note('changed'), note('as it was')],
    ['rows-lost', `DELETE FROM receipts WHERE id = 'alone'`, 'SELECT'],
    ['rows-added', `INSERT INTO receipts (id) VALUES ('one more')`, 'SELECT'],
  ] as const)('names the table with a single row that differs: %s', async ([code, change, undo]) => {
    await sql(`${note('as it was')}; INSERT INTO receipts (id) VALUES ('alone') ON CONFLICT DO NOTHING`);
    expect(await seenAfter(await shop.contents(), 'rows match', change, undo)).toMatchObject({
      mismatched: 1,
      reasons: [{ code, params: { table: 'receipts', rows: 1 } }],
    });
  });

  test('finds a password that was changed', async () => {
    const baseline = await shop.contents();
    const [{ hash } = {}] = await sql(
      `SELECT rolpassword AS hash FROM pg_authid WHERE rolname = 'ledger_report'`,
    );
    const set = (password: unknown): string => `ALTER ROLE ledger_report PASSWORD '${String(password)}'`;
    expect(await seenAfter(baseline, 'roles and grants match', set('other'), set(hash))).toMatchObject({
      reasons: [{ code: 'password-hash-changed', is: 'fault', params: { names: ['ledger_report'] } }],
    });
  });

  test('compares rows independently of the settings of the database and of its roles', async () => {
    const baseline = await shop.contents();
    const settings = {
      TimeZone: 'America/St_Johns',
      DateStyle: 'German',
      IntervalStyle: 'postgres_verbose',
      extra_float_digits: '-15',
      bytea_output: 'escape',
      search_path: 'nowhere',
    };
    const change = Object.entries(settings)
      .map(
        ([name, value]) =>
          `ALTER DATABASE ledger SET ${name} TO '${value}'; ALTER ROLE postgres SET ${name} TO '${value}'`,
      )
      .join(';');
    const undo = 'ALTER DATABASE ledger RESET ALL; ALTER ROLE postgres RESET ALL';
    expect(await seenAfter(baseline, 'rows match', change, undo)).toMatchObject({
      compared: expect.any(Number),
      differences: [],
    });
    expect(await seenAfter(baseline, 'schema matches', change, undo)).toMatchObject({
      reasons: [{ code: 'definition-added', params: { name: 'the settings of the database' } }],
    });
    expect(await seenAfter(baseline, 'roles and grants match', change, undo)).toMatchObject({
      reasons: [{ code: 'grants-changed', params: { names: ['the settings of role postgres'] } }],
    });
  });

  test('ignores writes that the harness makes after a restore', async () => {
    const baseline = await shop.contents();
    await shop.write('first-response-1');
    await shop.write('probe-1');
    expect(await seenAfter(baseline, 'rows match', 'SELECT', 'SELECT')).toMatchObject({ differences: [] });
  });
}
