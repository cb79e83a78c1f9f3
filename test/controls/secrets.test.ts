// Keys, passwords and secret values: searched for, during a drill and after it, in every place that others can read.
import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import type { Plan } from '../../src/drill/plan.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import { sealRun } from '../../src/records/evidence/seal-run.ts';
import { createKeyPair, parseSigningKey } from '../../src/records/evidence/format/keys.ts';
import type { ServiceSpec } from '../../src/lab/engine/api.ts';
import { execInContainer, outputOf } from '../../src/lab/engine/process.ts';
import { borg } from '../../src/pipeline/backup/methods/volume/borg.ts';
import type { Check, CheckResult } from '../../src/model/check.ts';
import type { Method } from '../../src/model/method.ts';
import { restic } from '../../src/pipeline/backup/methods/volume/restic.ts';
import { rsync } from '../../src/pipeline/backup/methods/volume/rsync.ts';
import type { Kept, Vault } from '../../src/lab/vault/vault.ts';
import type { Volume } from '../../src/lab/containers/volume.ts';
import { writeRunReport } from '../../src/pipeline/report/write.ts';
import { waitUntil } from '../../src/support/poll.ts';
import { editService } from '../../src/lab/swarm/service/edit-service.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';
import { passingAccounts } from '../support/accounts.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { reasonsOf } from '../support/findings.ts';
import { SecretListener, recognizablePart } from '../support/secret-listener.ts';
import { outcomeIn, resultOf, small, type RestoredLedger } from '../support/control.ts';

let dir: string;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'swarm-drill-secrets-'));
});
afterAll(() => rm(dir, { recursive: true, force: true }));

/** Everything that the drill should keep to itself, by name. */
async function secretsOf(vault: Vault, swarm: Swarm): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const { JoinTokens } = await (await swarm.manager()).engine.swarm.inspect();
  for (const [role, token] of Object.entries(JoinTokens)) found.set(`join token ${role}`, token);
  for (const [service, name] of [
    ['ledger_database', 'database_password'],
    ['ledger_database', 'app_password'],
    ['ledger_web', 'signing_key'],
  ] as const) {
    const { node, id } = await swarm.taskContainer(service);
    found.set(name, await execInContainer(node.engine, id, ['cat', `/run/secrets/${name}`], { user: '0' }));
  }
  for (const side of ['append', 'read']) {
    const { stdout } = await outputOf(await vault.host.runInGateway(['cat', `/run/keys/${side}`]));
    found.set(`ssh key to ${side}`, recognizablePart(stdout));
  }
  vault.keys.all.forEach((secret, index) => found.set(`key ${index} of the vault`, secret));
  return found;
}

/** A service with a secret wherever a user may write one; it runs no task. */
function settingsWith(secret: string, image: string): ServiceSpec {
  const Options = { type: 'cifs', device: '//files/share', o: `username=svc,password=${secret}` };
  const VolumeOptions = { DriverConfig: { Name: 'local', Options } };
  return {
    Name: 'settings',
    Labels: { 'traefik.http.middlewares.login.basicauth.users': `admin:${secret}` },
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: {
      ContainerSpec: {
        Image: image,
        Args: ['--token', secret],
        Env: [`API_KEY=${secret}`],
        Healthcheck: { Test: ['CMD-SHELL', `curl -u :${secret} localhost`] },
        Mounts: [{ Type: 'volume', Source: 'share', Target: '/share', VolumeOptions }],
      },
      LogDriver: { Name: 'splunk', Options: { 'splunk-token': secret } },
    },
  } as ServiceSpec;
}

/** Changes these secrets and a row by hand, and makes the checks of the drill: how they differ is in the report. */
const changedByHand = (
  { swarm, shop }: RestoredLedger,
  [secret = '', row = '']: readonly string[],
  own: readonly Check[],
): Check => ({
  name: 'what was changed by hand',
  required: false,
  doesNotProve: 'anything about the backup',
  covers: [],
  async observe() {
    await editService(swarm, 'settings', () => settingsWith(secret, swarm.imageOf('tools')));
    await shop.database.asSuperuser((client) =>
      client.query(`UPDATE accounts SET name = '${row}' WHERE id = 1`),
    );
    const results: CheckResult[] = [];
    for (const check of own) results.push(await runCheck(check));
    return {
      compared: own.length,
      differences: results.flatMap(({ differences }) => differences),
      reasons: reasonsOf({ checks: results }),
    };
  },
});

/** The method, with everything secret that it gets for its accounts added to `secrets`. */
function overheard(
  method: Method<Volume, Volume, unknown>,
  secrets: Map<string, string>,
): Method<Volume, Volume, unknown> {
  let accounts = 0;
  return passingAccounts(method, (account) => {
    accounts++;
    for (const [file, text] of Object.entries(account.files))
      if (!/config|known_hosts/.test(file))
        secrets.set(`account ${accounts} of ${method.name}: ${file}`, recognizablePart(text));
    return account;
  });
}

/** Reports and seals the run of the drill, as the program does. @returns the key that signed it: the only line between its borders */
async function sealed(directory: string): Promise<string> {
  const { privatePem } = createKeyPair();
  const key = parseSigningKey(privatePem, 'the key of the test');
  await sealRun({ directory, run: await writeRunReport(directory), key, authority: undefined });
  return privatePem.split('\n')[1] ?? '';
}

/** Returns the text of a file, with what its envelope has in base64: a statement, or the head of the ledger. */
async function textOf(path: string): Promise<string> {
  const text = await readFile(path, 'utf8');
  if (!path.endsWith('.sigstore.json')) return text;
  const { dsseEnvelope } = JSON.parse(text) as { dsseEnvelope: { payload: string } };
  return text + Buffer.from(dsseEnvelope.payload, 'base64').toString('utf8');
}

test('shows no secret in arguments, environments, journal, logs, report, evidence or ledger', async () => {
  const secrets = new Map<string, string>();
  const repositories: Kept<Volume, unknown>[] = [];
  let vault: Vault | undefined;
  const [before = '', after = '', row = ''] = ['before', 'after', 'row'].map((name) => {
    const text = `${name}-${randomBytes(16).toString('hex')}`;
    secrets.set(`what a user wrote: ${name}`, text);
    return text;
  });
  const plan: Plan = {
    ...small,
    async seed(context) {
      const { swarm } = context;
      await (await swarm.manager()).engine.services.create(settingsWith(before, swarm.imageOf('tools')));
      return small.seed(context);
    },
    verify(context) {
      // The checks of a database share one reading, so the change needs new ones.
      const own = () => small.verify(context);
      return [...own(), changedByHand(context.restored as RestoredLedger, [after, row], own())];
    },
    // Listening takes its time.
    objectives: {},
    async backup(context) {
      vault = context.vault;
      const kept = await small.backup(context);
      const files = await (context.seeded as unknown as RestoredLedger).shop.files();
      for (const method of [restic(), borg(), rsync({ preserve: 'all' })])
        repositories.push(await vault.keep(overheard(method, secrets), files));
      return kept;
    },
    async restore(context) {
      const restored = (await small.restore(context)) as RestoredLedger;
      const volume = { ...(await restored.shop.files()), name: 'another' };
      for (const one of repositories) {
        await one.restoreInto(volume);
        await waitUntil('the volume to be free', async () => ({
          done: await volume.node.engine.volumes.remove(volume.name),
        }));
      }
      if (vault)
        for (const [name, secret] of await secretsOf(vault, restored.swarm)) secrets.set(name, secret);
      return restored;
    },
  };
  const listener = SecretListener.open();
  const directory = join(dir, 'reports', '2026-11-26T02-00-00Z');
  const report = await outcomeIn(join(directory, 'control'), () => plan).finally(() =>
    listener[Symbol.asyncDispose](),
  );
  const failed = report.checks.filter(({ result }) => result === 'fail').map(({ name }) => name);
  expect(failed, report.reason).toEqual(['what was changed by hand']);
  secrets.set('signing key', await sealed(directory));
  expect([...secrets].filter(([, secret]) => secret.length < 20)).toEqual([]);
  expect(secrets.size).toBeGreaterThanOrEqual(8 + 6 + 1 + 3);
  const byHand = resultOf(report, 'what was changed by hand');
  const expectChanged = (field: string, difference: RegExp): void =>
    expectFinding(reasonsOf(byHand), {
      code: 'inventory-object-changed',
      subject: 'settings',
      params: { field: expect.stringContaining(field), difference: expect.stringMatching(difference) },
    });
  for (const field of ['Labels', 'Args', 'Healthcheck', 'Mounts', 'LogDriver'])
    expectChanged(field, /^was .*….*, is .*… \(changed\)/);
  expectChanged('Env', /^the value of "\w+" has changed/);
  expect(byHand.differences.join('\n')).toContain('changed 1 of 100 rows of table accounts');
  for (const name of ['restic-password', 'borg-passphrase'])
    expect([...secrets.keys()].join('\n')).toContain(name);

  const places = new Map<string, string>([
    ['arguments and environments', listener.arguments + listener.environments],
  ]);
  for (const file of await readdir(dir, { recursive: true, withFileTypes: true }))
    if (file.isFile()) places.set(file.name, await textOf(join(file.parentPath, file.name)));
  expect([...places.keys()]).toEqual(
    expect.arrayContaining([
      'journal.jsonl',
      'report.json',
      'report.html',
      'vault.log',
      'evidence.sigstore.json',
      'test-result.sigstore.json',
      'ledger.jsonl',
      'ledger.sigstore.json',
    ]),
  );
  const seen = [...secrets].flatMap(([name, secret]) =>
    [...places].filter(([, text]) => text.includes(secret)).map(([place]) => `${name} in ${place}`),
  );
  expect(seen).toEqual([]);
  // The listener work: what was not secret was heard.
  if (inject('lab').kind === 'embedded')
    expect(places.get('arguments and environments')).toContain('age --recipient');
});
