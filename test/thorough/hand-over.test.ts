// The ten commands with which docs/guides/5-evidence.md lets an auditor check what they were given.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { OpensslAuthority } from '../support/evidence/openssl-authority.ts';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { SampleReports } from '../support/evidence/signed-run.ts';
import { addAttestation, writeKey } from '../support/evidence/verified.ts';
import { MAIN, ROOT } from '../support/program.ts';

const page = readFileSync(join(ROOT, 'docs/guides/5-evidence.md'), 'utf8');
const [, commands = ''] = /<!-- auditor -->\n\n```sh\n([^]*?)```/.exec(page) ?? [];
/** With the options that the text below the commands adds. */
const NEXT_VISIT = commands
  .replace('verify reports ', `$&${/`(--earlier-head \S+)`/.exec(page)?.[1]} `)
  .replace('verify reports/latest ', `$&${/`(--tsa-chain tsa\S+)`/.exec(page)?.[1]} `);

test('an auditor checks an archive of the reports in ten commands', { timeout: 180_000 }, async () => {
  expect(commands.trim().split('\n')).toHaveLength(10);
  using authority = new OpensslAuthority({ asPublic: true });
  await using reports = await SampleReports.create();
  await reports.addRun();
  const cwd = join(reports.path, '../auditor');
  mkdirSync(cwd);
  const reviewer = createKeyPair();
  cpSync(await writeKey(reports, reviewer), join(cwd, 'ben.pub.pem'));
  cpSync(await writeKey(reports, reports.key), join(cwd, 'night.pub.pem'));
  cpSync(authority.chain, join(cwd, 'tsa-chain.pem'));
  writeFileSync(
    join(cwd, 'evidence.yml'),
    'people:\n  operators: [{ name: Nightly CI, key: night.pub.pem }]\n  reviewers: [{ name: Ben Bauer, key: ben.pub.pem }]\n',
  );
  const check = async (typed = commands) => {
    await execa('tar', ['-czf', join(cwd, 'evidence.tar.gz'), 'reports'], { cwd: join(reports.path, '..') });
    rmSync(join(cwd, 'reports'), { recursive: true, force: true });
    const program = `npx() { shift; "${process.execPath}" "${MAIN}" "$@"; }`;
    return execa('bash', ['-euc', `${program}\n${typed}`], { cwd, reject: false });
  };
  const firstVisit = await check();
  expect(firstVisit.exitCode, firstVisit.stderr + firstVisit.stdout).toBe(0);

  const { directory } = await reports.addRun({ live: true, authority });
  await addAttestation(reports, directory, { role: 'reviewer', key: reviewer, name: 'Ben Bauer' });
  const passed = await check(NEXT_VISIT);
  expect(passed.exitCode, passed.stderr + passed.stdout).toBe(0);
  expect(passed.stdout).toContain('hidden runs: none. The ledger lists 2 runs');
  expect(readFileSync(join(cwd, 'period.html'), 'utf8')).toContain('Evidence of a period');

  rmSync(directory, { recursive: true });
  const hidden = await check(NEXT_VISIT);
  expect(hidden.exitCode).toBe(1);
  expect(hidden.stdout).toContain('hidden runs (1): ');
});
