// Small projects of `docker compose` with their backups, in the folder of a shop.
import { join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { IN_THE_SAFE, type Shop } from '../../own-backup/support/shop.ts';

export const PYTHON = 'python:3.13-slim';

/** Serves /media. With DB_HOST it answers only while it reaches that server, as applications do. */
export const WEB = `
import http.server, os, socket
class Page(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        if "DB_HOST" in os.environ:
            try:
                socket.create_connection((os.environ["DB_HOST"], int(os.environ["DB_PORT"])), 5).close()
            except OSError:
                return self.send_error(500)
        super().do_GET()
os.chdir("/media")
http.server.ThreadingHTTPServer(("", 8080), Page).serve_forever()
`;

export const web = { image: PYTHON, init: true, command: ['python', '-c', WEB] };

export const postgres = {
  image: 'postgres:17',
  environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'tulip-$$ecret-5' },
  volumes: ['db:/var/lib/postgresql/data'],
};

export const dumpOfBlog = (table = 'posts'): string =>
  [
    '-- MariaDB dump 10.19-11.8.3-MariaDB, for debian-linux-gnu (x86_64)',
    `CREATE TABLE \`${table}\` (\`id\` int NOT NULL, PRIMARY KEY (\`id\`));`,
    `INSERT INTO \`${table}\` VALUES (1),(2),(3);`,
    '-- Dump completed',
    '',
  ].join('\n');

export async function sqliteWith(table: string, folder: string): Promise<Buffer> {
  const script = `
import sqlite3, sys
db = sqlite3.connect(":memory:")
db.executescript("CREATE TABLE ${table} (id); INSERT INTO ${table} VALUES (1), (2), (3);")
sys.stdout.buffer.write(db.serialize())`;
  return Buffer.from(
    (await execa('python3', ['-c', script], { cwd: folder, encoding: 'buffer', stripFinalNewline: false }))
      .stdout,
  );
}

/** By path; anything but a text or bytes is written as YAML. */
export type Files = Readonly<Record<string, string | Buffer | object>>;

export interface Project {
  readonly files: Files;
  readonly backup: Files;
  readonly drill: Partial<BackupDrillInput>;
}

export async function writeFiles(shop: Shop, folder: string, files: Files): Promise<void> {
  for (const [path, content] of Object.entries(files))
    await shop.write(
      join(folder, path),
      typeof content === 'string' || Buffer.isBuffer(content) ? content : stringify(content),
    );
}

/** Writes the project into a folder of that name. @returns the path of its drill */
export async function writeProject(
  shop: Shop,
  name: string,
  { files, backup, drill }: Project,
): Promise<string> {
  await writeFiles(shop, name, files);
  await writeFiles(shop, `srv/${name}`, backup);
  const named = drill.stack ? {} : { compose: `../${name}/compose.yml` };
  await writeFiles(shop, 'drills', {
    [`${name}.drill.yml`]: { ...named, from: { directory: `../srv/${name}` }, copies: IN_THE_SAFE, ...drill },
  });
  return join(shop.path, `drills/${name}.drill.yml`);
}

export const outcome = ({ verdict, reason }: Report): string => `${verdict}: ${reason}`;
