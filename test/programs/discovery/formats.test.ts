// Names, extensions and scripts as other tools and people write them.
import { readFile, symlink, truncate } from 'node:fs/promises';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { initDrill } from '../../../src/operations/init/init.ts';
import { findArguments } from '../../../src/pipeline/restore/runbook/arguments.ts';
import { findNeedOfRunning } from '../../../src/pipeline/restore/runbook/service-states.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { readEnvFile } from '../../../src/support/env-file/env-file.ts';
import { readText } from '../../../src/support/read-text.ts';
import { needs } from '../../support/needs.ts';
import { app, machineWith } from './machine.ts';

type Machine = Awaited<ReturnType<typeof machineWith>>;

async function init(machine: Machine, compose: object, from = 'bk') {
  await machine.write({ 'shop/compose.yml': compose }, '');
  const { file } = await initDrill([machine.at('shop/compose.yml')], {
    project: machine.at(''),
    from: machine.at(from),
    compose: true,
    force: true,
  });
  return parse(await readFile(file, 'utf8')) as Record<string, unknown>;
}

describe('init for one project', needs('root'), () => {
  test.for(['gz', 'zst', 'xz', 'bz2'])('finds the backup of a data store as .%s', async (extension) => {
    const machine = await machineWith({ [`ldap.ldif.${extension}`]: 'x' });
    const { restore } = await init(machine, {
      services: { ldap: { image: 'openldap:2.6', volumes: ['./ldap:/var/lib/ldap'] } },
    });
    expect(restore).toEqual({ ldap: { load: `/ldap.ldif.${extension}` } });
  });

  test('takes numbered copies for one series', async () => {
    const machine = await machineWith(
      Object.fromEntries([1, 2, 3].map((number) => [`shop.00${number}/srv/appdata/shop/a`, 'a'])),
    );
    expect((await init(machine, app(['/srv/appdata/shop:/data']))).restore).toEqual({
      '/srv/appdata/shop': { files: '/shop.*/srv/appdata/shop' },
    });
  });

  test('reads the one archive that --from names, and those of later nights', needs('GNU tar'), async () => {
    const machine = await machineWith({ 'uploads/a': 'a' });
    await execa('tar', ['-czf', '../backup-2026-01-02.tar.gz', 'uploads'], { cwd: machine.at('bk') });
    expect(await init(machine, app(['./uploads:/data']), 'backup-2026-01-02.tar.gz')).toMatchObject({
      from: { archives: '../backup-*.tar.gz' },
      restore: { './uploads': { files: '/uploads' } },
    });
  });

  test("does not restore a server's files into the volume of its socket", needs('GNU tar'), async () => {
    const machine = await machineWith({ 'backup_mariadb/ibdata1': 'x' });
    await execa('tar', ['--remove-files', '-czf', 'backup_mariadb.tar.gz', 'backup_mariadb'], {
      cwd: machine.at('bk'),
    });
    const db = { image: 'mariadb:11', volumes: ['rows:/var/lib/mysql', 'socket:/var/run/mysqld'] };
    const { restore } = await init(machine, { services: { db }, volumes: { rows: {}, socket: {} } });
    expect(restore).toMatchObject({ socket: { empty: 'TODO-why' } });
  });

  test('asks about a copy of .env in the first round, unless the backup has it or it has no secret', async () => {
    const machine = await machineWith({ 'uploads/a': 'a' });
    const propose = () => init(machine, app(['./uploads:/data']));
    await machine.write({ 'shop/shop.conf': 'DB_PASSWORD=k3j4h5g6f7' }, '');
    await symlink('shop.conf', machine.at('shop/.env'));
    expect((await propose())['copies']).toEqual({ '../shop/.env': 'TODO-where' });
    expect(await machine.validate('shop')).toEqual([expect.stringMatching(/^unproven copies/)]);
    await machine.write({ 'shop.conf': 'DB_PASSWORD=k3j4h5g6f7' });
    expect((await propose())['copies']).toBeUndefined();
    expect(await machine.validate('shop')).toEqual([]);
    await machine.write({ 'shop/shop.conf': 'SECRET_DB_PASSWORD_VERSION=v1' }, '');
    expect((await propose())['copies']).toBeUndefined();
  });
});

test.for([
  ['Windows', "name.encode('cp437')", 0, ['Möller.txt', 'Müller.txt']],
  ['macOS', "unicodedata.normalize('NFD', name).encode()", 3, ['Mo\u0308ller.txt', 'Mu\u0308ller.txt']],
] as const)(
  'a zip from %s keeps names that differ only in an umlaut',
  needs('GNU tar', 'python3', '7-Zip'),
  async ([, encode, system, names]) => {
    const machine = await machineWith({ README: '' });
    const script = `import unicodedata, zipfile
class Info(zipfile.ZipInfo):
    def _encodeFilenameFlags(self):
        name = self.filename
        return ${encode}, 0
with zipfile.ZipFile('bk/night.zip', 'w') as out:
    for name in 'M\\u00e4rz/M\\u00fcller.txt', 'M\\u00e4rz/M\\u00f6ller.txt':
        info = Info(name); info.create_system = ${system}; out.writestr(info, name)`;
    await execa('python3', ['-c', script], { cwd: machine.at('') });
    const item = await pickItem(await openStore({ archives: 'bk' }, { base: machine.at('') }), '/März', {
      now: new Date(),
    });
    expect([...item.entries].map(({ path }) => path).sort()).toEqual(names);
  },
);

test(
  'each file of a zip has its own contents if the central directory has another order',
  needs('GNU tar', 'python3', '7-Zip'),
  async () => {
    const machine = await machineWith({ README: '' });
    const script =
      "import zipfile\nwith zipfile.ZipFile('bk/a.zip', 'w') as z:\n z.writestr('one', '1'); z.writestr('two', '2'); z.filelist.reverse()";
    await execa('python3', ['-c', script], { cwd: machine.at('') });
    const item = await pickItem(await openStore({ archives: 'bk' }, { base: machine.at('') }), '/one', {
      now: new Date(),
    });
    expect(String(await (await item.open()).toArray())).toBe('1');
  },
);

test.for([
  'say()\n{\n  echo "$1"\n}',
  'function say {\n  echo "$1"\n}',
  'log::info() {\n  echo "$1"\n}',
  'if [ -t 1 ]; then\n  say() { echo "* $1"; }\nfi',
  'sh -c \'\n  : "$1"\n\' sh word',
  'set -- restoring\nword=$1',
  'cat >/dev/null <<END\nLater: docker exec web ls $1\nEND',
  '# takes no $1',
])('the script %j needs neither an argument nor a running service', (script) => {
  expect(findArguments({ script, steps: [] })).toEqual([]);
  expect(findNeedOfRunning({ script })).toBeUndefined();
  // The control.
  const needy = `docker exec db psql -f "$1"\n${script}`;
  expect([findArguments({ script: needy, steps: [] }).length, findNeedOfRunning({ script: needy })]).toEqual([
    1, 1,
  ]);
});

test('a file over its size limit is refused before it is read', async () => {
  const machine = await machineWith({ large: '' });
  // Node.js can't read more than 2 GiB at once, and would say so.
  await truncate(machine.at('bk/large'), 3 * 2 ** 30);
  await expect(readEnvFile(machine.at('bk/large'))).rejects.toThrow(
    'larger than 4 MiB, the limit for an env file',
  );
  await expect(readText(machine.at('bk/large'))).rejects.toThrow('larger than 16 MiB');
});
