// The commands below "Without swarm-drill" in a recovery plan, typed as printed with the real tools.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { extractionOf } from '../../src/operations/plan/extraction.ts';
import { listStores } from '../../src/operations/plan/stores.ts';
import type { BackupDrill } from '../../src/project/drill-file/definition.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { PROJECT } from '../../src/support/project.ts';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';

const PASSWORD = 'lily-of-the-store-7';
const { home, write } = await createJobProject();
await write('data/bill.txt', 'paid');
await write('keys/password', PASSWORD);

const shell = async (script: string, cwd = home): Promise<string> =>
  (await execa('bash', ['-ec', script], { cwd, env: { HOME: home, TMPDIR: home, XDG_CACHE_HOME: home } }))
    .stdout;

async function stepsOf(from: StoreSource) {
  const base = join(home, 'drills');
  const drill = { from, restore: {} } as BackupDrill;
  const [extraction] = await Promise.all(
    listStores({ drill, base, file: join(base, 'shop.drill.yml') }).map(extractionOf),
  );
  expect(JSON.stringify(extraction)).not.toContain(PASSWORD);
  return extraction?.steps ?? [];
}

/** Types all steps in the project's directory, but extracts into the temporary one. @returns what they print */
async function extract(from: StoreSource, chosen: string, file: string): Promise<string> {
  const lines = (await stepsOf(from)).map(({ line }) => line);
  const script = ['mktemp() { command mktemp -d; }', chosen, ...lines, 'echo "$EXTRACT_TO"'];
  const printed = await shell(script.join('\n'), PROJECT);
  expect(await readFile(join(printed.split('\n').at(-1) ?? '', file), 'utf8')).toBe('paid');
  return printed;
}

test('restic, with a password file beside the env file', needs('restic'), async () => {
  await write(
    'keys/restic.env',
    '# Of the shop.\nRESTIC_PASSWORD_FILE=password\nRESTIC_REPOSITORY_FILE=none\n',
  );
  await shell(
    'export RESTIC_PASSWORD_FILE=keys/password; restic -r "a repo" init; restic -r "a repo" backup --tag shop data',
  );
  const from = { restic: '../a repo', env: '../keys/restic.env', tags: ['shop'] };
  expect(await extract(from, 'SNAPSHOT=latest', 'data/bill.txt')).toMatch(/1 snapshots[^]*\/data\/bill\.txt/);
});

test('borg, below the home directory and with a command for its passphrase', needs('borg'), async () => {
  await write('keys/borg.env', "export BORG_PASSCOMMAND='cat password'\n");
  await shell(`export BORG_PASSPHRASE=${PASSWORD}; borg init -e repokey borg; borg create borg::monday data`);
  const from = { borg: '~/borg', env: '../keys/borg.env' };
  expect(await extract(from, 'ARCHIVE=monday', 'data/bill.txt')).toMatch(/monday[^]*data\/bill\.txt/);
});

await shell('mkdir tars; tar -czf tars/shop-1.tar.gz data');

test.for<StoreSource>([{ archives: join(home, 'tars/shop-*.tar.gz') }, { directory: '../tars' }])(
  'tar, from source %$',
  async (from) => {
    const printed = await extract(from, 'FILE=shop-1.tar.gz', 'shop-1.tar.gz.files/data/bill.txt');
    expect(printed).toMatch(/shop-1\.tar\.gz[^]*data\/bill\.txt/);
  },
);

test("tar, from a remote of rclone's", needs('rclone'), async () => {
  await write('keys/rclone.env', `RCLONE_CONFIG_NAS_TYPE=alias\nRCLONE_CONFIG_NAS_REMOTE='${home}/tars'\n`);
  const from = { archives: 'rclone:nas:', env: '../keys/rclone.env' };
  expect(await extract(from, 'FILE=shop-1.tar.gz', 'shop-1.tar.gz.files/data/bill.txt')).toContain('shop-1');
});

test('an env file that a shell would misread is not sourced', async () => {
  await write('keys/systemd.env', `RESTIC_PASSWORD=${PASSWORD}&more\n`);
  const [first] = await stepsOf({ restic: '/mnt/restic', env: '../keys/systemd.env' });
  expect(first?.note).toContain('Set each variable of');
  expect(first?.line).not.toContain('systemd.env');
});

test.for<StoreSource>([
  { restic: `rest:https://ann:${PASSWORD}@backup.example.org/shop` },
  { restic: `rclone::s3,secret_access_key=${PASSWORD}:shop` },
  { archives: `rclone::s3,secret_access_key=${PASSWORD}:shop` },
])('address %$, which has credentials, is left to the reader', async (from) => {
  const [first] = await stepsOf(from);
  expect(first?.note).toContain('Set `READ_FROM`');
});
