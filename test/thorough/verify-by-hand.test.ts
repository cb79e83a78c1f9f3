import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { OpensslAuthority } from '../support/evidence/openssl-authority.ts';
import { named, SampleReports } from '../support/evidence/signed-run.ts';
import { addAttestation, writeKey } from '../support/evidence/verified.ts';
import { swarmDrill } from '../support/program.ts';
import { recoveredSample } from '../support/report/samples.ts';

const SCRIPT = path.join(import.meta.dirname, '../../docs/verify-by-hand.sh');

/** @returns what the script prints @throws if it exits with another code than 0 */
const runScript = (...directories: string[]): string =>
  execFileSync('bash', [SCRIPT, ...directories], {
    encoding: 'utf8',
    stdio: 'pipe',
    env: { PATH: process.env['PATH'] },
  });

/** Returns what the script printed, if it failed. */
function failureOf(run: () => string): string {
  try {
    return `passed: ${run()}`;
  } catch (error) {
    return (error as { readonly stdout: string }).stdout;
  }
}

test(
  'docs/verify-by-hand.sh passes for a run, and fails for one that was changed',
  { timeout: 300_000 },
  async () => {
    using authority = new OpensslAuthority({ digest: 'sha512' });
    await using reports = await SampleReports.create();
    const [reviewer, approver] = [createKeyPair(), createKeyPair()];
    const older = await reports.addRun();
    const { directory } = await reports.addRun({ authority, live: true });
    await addAttestation(reports, directory, { role: 'reviewer', key: reviewer, name: 'Rita' });
    await addAttestation(reports, directory, { role: 'approver', key: approver, name: 'Ada' });
    const keys = path.join(reports.path, '..', 'keys');
    mkdirSync(path.join(keys, 'people'), { recursive: true });
    cpSync(await writeKey(reports, reports.key), path.join(keys, 'run-key.pem'));
    for (const [name, key] of Object.entries({ reviewer, approver }))
      cpSync(await writeKey(reports, key), path.join(keys, 'people', `${name}.pem`));
    cpSync(authority.chain, path.join(keys, 'tsa-chain.pem'));
    const run = () => runScript(reports.path, directory, keys);
    const printed = run();
    expect(printed.match(/Signature Verified Successfully/g)).toHaveLength(5);
    expect(printed).toMatch(/^reviewer\tRita\t.*\n.*\n?approver\tAda\t/m);
    expect(printed).toContain('artifact:total-loss/');
    expect(printed.match(/^Verification: OK$/gm)).toHaveLength(2);
    expect(() => runScript(reports.path, older.directory, keys), 'a run without time-stamps').toThrow();

    const damage = (file: string, change: (text: string) => string): void => {
      const original = readFileSync(file, 'latin1');
      expect(change(original)).not.toBe(original);
      writeFileSync(file, change(original), 'latin1');
      expect(run, file).toThrow();
      writeFileSync(file, original, 'latin1');
    };
    const inRun = (file: string): string => path.join(directory, file);
    damage(inRun('total-loss/journal.jsonl'), (text) => text.replace('"pass"', '"fail"'));
    damage(inRun('evidence.sigstore.json'), (text) => text.replace('"sig": "', '"sig": "AAAA'));
    damage(path.join(reports.path, 'ledger.jsonl'), (text) => text.replace('"exitCode":0', '"exitCode":1'));
    writeFileSync(inRun('note.txt'), 'all is well');
    expect(run).toThrow();
    rmSync(inRun('note.txt'));

    const unknown = path.join(keys, 'people', 'approver.pem');
    renameSync(unknown, path.join(keys, 'approver.pem'));
    expect(run).toThrow('no key in');
    renameSync(path.join(keys, 'approver.pem'), unknown);
    rmSync(older.directory, { recursive: true });
    expect(failureOf(run)).toContain(`hidden runs:\n${path.basename(older.directory)}\n`);
  },
);

test(
  'docs/verify-by-hand.sh verifies a merged run, and says what it has not checked',
  { timeout: 300_000 },
  async () => {
    await using reports = await SampleReports.create();
    const first = await reports.addRun({ drills: [named(recoveredSample(), 'first')] });
    const second = await reports.addRun({
      drills: [named(recoveredSample(), 'second')],
      startedAt: '2026-11-24T02:15:07.120Z',
    });
    const keys = path.join(reports.path, '..', 'keys');
    mkdirSync(keys);
    cpSync(await writeKey(reports, reports.key), path.join(keys, 'run-key.pem'));
    const key = path.join(reports.path, '..', 'night.pem');
    writeFileSync(key, reports.key.privatePem, { mode: 0o600 });
    const mergeAndVerify = async (): Promise<string> => {
      await swarmDrill(
        'report',
        '--merge',
        first.directory,
        second.directory,
        '--reports',
        reports.path,
        '--signing-key',
        key,
      );
      const entry = readFileSync(path.join(reports.path, 'ledger.jsonl'), 'utf8').trim().split('\n').at(-1);
      const { directory } = JSON.parse(entry ?? '') as { directory: string };
      return failureOf(() => runScript(reports.path, path.join(reports.path, directory), keys));
    };

    const printed = await mergeAndVerify();
    expect(printed).toMatch(/^passed: /);
    expect(printed.match(/Signature Verified Successfully/g)).toHaveLength(7);
    expect(printed.match(/^not checked: /gm)).toHaveLength(2);

    const journal = path.join(second.directory, 'second/journal.jsonl');
    writeFileSync(journal, readFileSync(journal, 'utf8').replace('"compared":', '"compared":1'));
    const changed = await mergeAndVerify();
    expect(changed).toContain('second/journal.jsonl: FAILED');
    expect(changed).not.toMatch(/^passed: /);
  },
);
