// Drills that restore the swarm itself, from a file of a released version: what is wrong with the file shows before any node starts.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { swarmDrill } from '../../support/program.ts';
import { released } from '../../support/released.ts';
import { Shop } from '../support/shop.ts';
import { runWithoutNodes } from '../support/without-nodes.ts';

const identity = released('identity.txt');
const state = released('5cb3cbe/swarm*.age');

let shop: Shop;
const drill = (name: string, changes: Partial<BackupDrillInput>): Promise<string> =>
  shop.writeDrill(name, { from: { directory: '../srv' }, restore: {}, expect: [], ...changes });
const red = (reason: RegExp) => ({
  verdict: 'not-recovered',
  reason: expect.stringMatching(reason) as string,
});
/** Everything was found. */
const asksForNodes = { reason: expect.stringContaining('the drill asked for a node') as string };

beforeAll(async () => {
  shop = await Shop.open();
  await shop.write('srv/notes', 'x');
  const secrets = { 'shop-password': { external: true } };
  const services = { web: { image: 'shop/web:1', secrets: ['shop-password'] } };
  await shop.write('deploy/shop.yml', stringify({ services, secrets }));
});
afterAll(() => shop[Symbol.asyncDispose]());

test('the swarm file has the only copy of an external secret: no value is asked for', async () => {
  expect(await runWithoutNodes(await drill('without', {}))).toMatchObject(
    red(/^secret shop-password: declared as external, so only the production swarm has its value/),
  );
  const from = { directory: released('5cb3cbe') };
  const swarm = { state: '/swarm*.age', identity };
  expect(await runWithoutNodes(await drill('state', { from, swarm }))).toMatchObject(asksForNodes);
  const short = { 'swarm-state': state, identity };
  expect(await runWithoutNodes(await drill('short', { from: short }))).toMatchObject(asksForNodes);
});

test('a secret that was created after the backup is missing', async () => {
  const secrets = { 'crm-password': { external: true } };
  const services = { web: { image: 'shop/web:1', secrets: ['crm-password'] } };
  await shop.write('deploy/later.yml', stringify({ services, secrets }));
  const later = { stack: { shop: '../deploy/later.yml' }, from: { 'swarm-state': state, identity } };
  expect(await runWithoutNodes(await drill('later', later))).toMatchObject(red(/^secret crm-password: /));
});

test('the swarm file is damaged', async () => {
  const bytes = await readFile(released('5cb3cbe/swarm.age'));

  await writeFile(join(shop.data, 'swarm.age'), bytes.subarray(0, bytes.length >> 1));
  const damaged = await drill('damaged', { swarm: { state: '/swarm.age', identity } });
  expect(await runWithoutNodes(damaged)).toMatchObject(red(/^swarm\.age is damaged: /));
});

test('there is no swarm file', async () => {
  const missing = await drill('missing', { swarm: { state: '/swarm-*.age', identity } });
  expect(await runWithoutNodes(missing)).toMatchObject(red(/^swarm: no \/swarm-\*\.age in directory /));
});

test('a wrong key, and none, are mistakes in the drill: its own fields are named', async () => {
  const validate = async (name: string, key: object) =>
    swarmDrill('validate', await drill(name, { from: { 'swarm-state': state, ...key } }));
  await shop.write('ops/passphrase', 'last year');
  const wrong = await validate('wrong', { passphrase: '../ops/passphrase' });
  expect(wrong.exitCode).toBe(64);
  expect(wrong.stderr).toContain(
    'swarm.age is encrypted for recipients (public keys), but a passphrase was given',
  );
  expect(wrong.stderr).toContain('Use `from.identity: <path>` instead of `from.passphrase: <path>`');
  const none = await validate('none', {});
  expect(none.exitCode).toBe(64);
  expect(none.stderr).toContain('expected either a private key (age identity) or a passphrase');
  expect(none.stderr).toContain(
    'Specify exactly one of them: `from.identity: <path>`, `from.passphrase: <path>`',
  );
});

test('a swarm file has no data of services', async () => {
  const data = await drill('data', {
    from: { 'swarm-state': state, identity },
    restore: { web: { files: '/x' } },
  });
  const { exitCode, stderr } = await swarmDrill('validate', data);
  expect(exitCode).toBe(64);
  expect(stderr).toContain(
    'cannot restore "web": `from` points to a swarm state backup, which contains no volumes or databases',
  );
});
