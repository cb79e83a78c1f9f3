// A service that ends with its data, at a real terminal: who reads it decides what it shows.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { commandLine } from '../../src/support/program/shell.ts';
import { PYTHON, writeProject } from '../compose/support/projects.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { MAIN } from '../support/program.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const [PASSWORD, OF_FILE, NAME] = ['zx81-tulip', 'a-rose-by-any-name', 'Brunhilde'];
const SERVER = `echo "signing in with $$DB_PASSWORD and $$(cat /run/secrets/key)"
echo "ERROR [StorageService] no such file or directory, open ${NAME} with $$DB_PASSWORD"
echo "worker exited with code 1"; echo "Killing api process"; exit 1`;

const drill = await writeProject(shop, 'photos', {
  files: {
    key: OF_FILE,
    'compose.yml': {
      services: {
        server: {
          image: PYTHON,
          command: ['sh', '-c', SERVER],
          environment: { DB_PASSWORD: PASSWORD },
          secrets: ['key'],
          volumes: ['./library:/upload'],
        },
      },
      secrets: { key: { file: './key' } },
    },
  },
  backup: { 'library/1.txt': 'a photo' },
  drill: {
    restore: { './library': { files: '/library' } },
    expect: [{ command: 'cat /upload/1.txt', in: 'server' }],
  },
});

async function atTerminal(env: Readonly<Record<string, string>>, ...options: string[]): Promise<string> {
  const run = [
    process.execPath,
    MAIN,
    'run',
    drill,
    '--no-check',
    '--reports',
    join(shop.path, 'reports'),
    ...options,
  ];
  const { stdout } = await execa(
    'script',
    ['--quiet', '--command', `stty cols 300; ${commandLine(run)}`, '/dev/null'],
    {
      env: { NO_COLOR: '1', ...env },
      reject: false,
    },
  );
  return stdout;
}

const published = async (pattern: string): Promise<string> =>
  (await execa('grep', ['-rlE', pattern, join(shop.path, 'reports')], { reject: false })).stdout;

test('a person sees the cause and the last lines, without the passwords; reports have none of it', async () => {
  const file = join(shop.path, 'said.log');
  const seen = await atTerminal({ CI: 'false' }, '--verbose', '--in-full', file);
  expect(seen).toMatch(
    /^(?:not-recovered|inconclusive): photos: [^]*^ {4}- .*no such file or directory, open Brunhilde with …/m,
  );
  expect(seen).toMatch(
    /last lines of the log of service "server":\s+\| signing in with … and …[^]*\| Killing api process/,
  );
  expect(seen).not.toMatch(new RegExp(`${PASSWORD}|${OF_FILE}`));
  expect(await published(`${PASSWORD}|${OF_FILE}|${NAME}`)).toBe('');
  expect(await readFile(file, 'utf8')).toMatch(
    /last lines of photos_server[^]*Brunhilde[^]*Killing api process/,
  );

  // Things are called as the compose file calls them.
  expect(seen).toContain('restore ./library');
  const page = await readFile(join(shop.path, 'reports/latest/photos/report.html'), 'utf8');
  expect(page).not.toMatch(/The swarm before|1 manager, /);
});

test('a job of CI that has a terminal sees what reports show', async () => {
  const seen = await atTerminal({ CI: 'true' });
  expect(seen).toContain('no such file or directory, open …');
  expect(seen).not.toMatch(new RegExp(`${PASSWORD}|${OF_FILE}|${NAME}|last lines`));
});
