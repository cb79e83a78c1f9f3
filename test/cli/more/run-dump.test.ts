// What `run` refuses before it starts a lab, if it is given a dump or --image.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Encrypter } from 'age-encryption';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { MAIN } from '../../support/program.ts';

const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-run-dump-'));
afterAll(() => rm(cwd, { recursive: true }));

const DUMP = dumpOfShop();
const encrypter = new Encrypter();
encrypter.setScryptWorkFactor(1);
encrypter.setPassphrase('only-for-tests');
const FILES = {
  'in/shop.sql': DUMP,
  'in/blog.sql': DUMP,
  'in/shop.sql.age': await encrypter.encrypt(DUMP),
  'in/photo.jpg': Buffer.from('ffd8ffe000104a46494600', 'hex'),
  'in/notes.txt': 'Call Anna.\n',
  'in/bare.sql': 'CREATE TABLE orders (id int);\n',
  'drills/job.drill.yml':
    'stack: { shop: ../stack.yml }\nbackup: { in: db, command: "true" }\nfrom: { directory: /backups }\nrestore: { db: { postgres: /shop.sql } }\n',
  'stack.yml': 'services: { db: { image: "postgres:17", volumes: ["/backups:/backups"] } }\n',
};
for (const [name, content] of Object.entries(FILES)) {
  await mkdir(dirname(join(cwd, name)), { recursive: true });
  await writeFile(join(cwd, name), content);
}
await execa('tar', ['-czf', 'both.tar.gz', 'in/shop.sql', 'in/blog.sql'], { cwd });

test.concurrent.for([
  ['in/photo.jpg', / in\/photo.jpg: is not in any dump format/],
  ['in/notes.txt', / in\/notes.txt is a short text, not a dump/],
  ['in/bare.sql', /does not show which database it is for(?!.*postgres).*--image/s],
  ['in', / in is neither a single dump nor one dump for each table: .*init --from/s],
  ['both.tar.gz', /blog.sql and shop.sql both have the table public.orders/],
  ['in/shop.sql.age', /encrypted.*--key.*--passphrase-file/s],
  ['in/shop.sql --image mariadb:11.8', /is a dump of Postgres, but the image/],
  ['in/shop.sql --last-good', /is a single backup/],
  ['job --key in/notes.txt', /only for a dump/],
  ['job --image postgres:18', /expected a service and its new image/],
  ['job --image db=postgres:18', /does not restore an existing backup/],
  ['job --image db=postgres:18 --metrics m.prom', /--metrics cannot be used with --image/],
] as const)('refuses run %s', async ([words, message]) => {
  const run = await execa(process.execPath, [MAIN, 'run', ...words.split(' ')], { cwd, reject: false });
  expect(run).toMatchObject({ exitCode: 64, stderr: expect.stringMatching(message) });
});
