// The folders of a machine with small projects, as Dockge keeps them, and its nightly backup.
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { postgres, WEB, web } from '../../compose/support/projects.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { initRestic } from '../../support/restic.ts';

const PASSWORD = 'lily-of-the-machine';

function filesOf(name: string, hasDatabase: boolean): Record<string, string> {
  const db = { ...postgres, environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: '${DB_PASSWORD}' } };
  const compose = {
    services: {
      web: {
        ...web,
        command: ['python3', '-c', WEB],
        ports: ['${PORT}:8080'],
        volumes: ['./media:/media'],
        secrets: ['key'],
      },
      ...(hasDatabase && { db }),
    },
    secrets: { key: { file: './key' } },
    ...(hasDatabase && { volumes: { db: {} } }),
  };
  return {
    [`opt/stacks/${name}/compose.yaml`]: stringify(compose),
    [`opt/stacks/${name}/.env`]: `PORT=8080\nDB_PASSWORD=tulip-of-${name}\n`,
    [`opt/stacks/${name}/key`]: `key of ${name}`,
    [`opt/stacks/${name}/media/${name}.txt`]: `a file of ${name}`,
    ...(hasDatabase && { [`srv/dumps/${name}.sql`]: dumpOfShop() }),
  };
}

/** @param home stands for the root of the machine */
export async function writeSmallProjects(
  home: string,
  names: readonly string[],
  hasDatabase = (name: string): boolean => name === 'shop',
): Promise<void> {
  for (const [path, text] of names.flatMap((name) => Object.entries(filesOf(name, hasDatabase(name))))) {
    await mkdir(dirname(join(home, path)), { recursive: true });
    await writeFile(join(home, path), text);
  }
}

/** Writes a snapshot to `restic`, and its password to `empty/backup.env`. @param options.isCheap whether the key opens at once. Default true */
export async function backUpMachine(home: string, { isCheap = true } = {}): Promise<void> {
  const options = { cwd: home, env: { RESTIC_PASSWORD: PASSWORD, RESTIC_REPOSITORY: join(home, 'restic') } };
  if (!existsSync(join(home, 'restic')))
    await (isCheap ? initRestic(join(home, 'restic'), PASSWORD) : execa('restic', ['init'], options));
  for (const folder of ['empty', 'srv']) await mkdir(join(home, folder), { recursive: true });
  await writeFile(join(home, 'empty/backup.env'), `RESTIC_PASSWORD=${PASSWORD}\n`);
  const job = 'mount --bind opt /opt; mount --bind srv /srv; restic --no-cache backup /opt/stacks /srv';
  await execa('unshare', ['--mount', 'sh', '-ec', job], options);
}
