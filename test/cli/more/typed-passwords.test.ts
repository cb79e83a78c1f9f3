// People type passwords into drill files: no file that a run writes repeats a text of one. No engine: the one that is named does not exist.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { MAIN } from '../../support/program.ts';

let number = 0;
const secret = (start = ''): string => `${start}hunter-${++number}-secret`;

const DRILL = () => ({
  stack: { shop: '../shop.yml' },
  env: { TOKEN: secret(), PIN: 90210733 },
  images: `../${secret()}.tar`,
  from: {
    restic: `rest:https://me:${secret()}@store.invalid/`,
    env: `../${secret()}.env`,
    host: secret(),
    fetch: `sshpass -p ${secret()} scp x y`,
    tags: [secret()],
  },
  restore: {
    db: { postgres: secret('/'), roles: secret('/'), database: secret() },
    uploads: {
      files: secret('/'),
      from: { archives: secret('/'), 'passphrase-file': secret('/'), key: secret('/') },
    },
    cache: { empty: secret() },
  },
  secrets: { pw: { command: `echo ${secret()}` }, other: { file: secret('/') }, third: { env: 'SHOP_PIN' } },
  expect: [
    { sql: `select '${secret()}'`, equals: secret(), database: secret() },
    { http: `:8080/?token=${secret()}`, contains: secret() },
    { files: `uploads/${secret()}` },
    { command: ['login', secret()], in: 'db', contains: secret() },
  ],
  'leave-out': { job: secret() },
});
const SHOP = `services:
  db: { image: "postgres:17", volumes: ["db:/var/lib/postgresql/data"] }
  web: { image: web, ports: ["8080:80"], volumes: ["uploads:/u", "cache:/c"] }
  job: { image: web }
volumes: { db: {}, uploads: {}, cache: {} }
secrets: { pw: { external: true }, other: { external: true }, third: { external: true } }
`;

test('a run writes none of the texts of a drill file, and verifies', async () => {
  const project = await mkdtemp(join(tmpdir(), 'swarm-drill-typed-'));
  const run = (...args: string[]) =>
    execa(process.execPath, [MAIN, ...args], { cwd: project, env: { SHOP_PIN: 'x' }, reject: false });
  try {
    await mkdir(join(project, 'drills'));
    await writeFile(join(project, 'shop.yml'), SHOP);
    const definition = DRILL();
    // What the drill names on this machine is there: it would not get as far as a report without it.
    const { archives, key, 'passphrase-file': passphrase } = definition.restore.uploads.from;
    await mkdir(join(project, archives));
    for (const file of [key, passphrase, definition.secrets.other.file])
      await writeFile(join(project, file), 'x');
    const drill = stringify(definition).replaceAll(/(archives|key|passphrase-file|file): \//g, '$1: ../');
    expect(drill.match(/hunter-/g)?.length).toBe(number);
    await writeFile(join(project, 'drills/shop.drill.yml'), `# ${secret()}\n${drill}`);
    // Another one gets as far as the lab: a run whose drills all have a mistake writes nothing.
    await writeFile(join(project, 'drills/good.drill.yml'), 'stack: { shop: ../shop.yml }\n');
    const { exitCode, stderr } = await run('run', '--engine', 'unix:///nowhere/docker.sock');
    expect(exitCode, stderr).toBe(2);
    const files = await readdir(join(project, 'reports'), { recursive: true, withFileTypes: true });
    const texts = await Promise.all(
      files
        .filter((file) => file.isFile())
        .map((file) => readFile(join(file.parentPath, file.name), 'latin1')),
    );
    expect(texts.length).toBeGreaterThan(6);
    // The control: the fields are there.
    expect(texts.filter((text) => text.includes('leave-out')).length).toBeGreaterThan(1);
    for (const text of texts) expect(text).not.toMatch(/hunter-\d+|90210733/);
    expect((await run('verify')).stdout).not.toContain('the drill was changed');
  } finally {
    await rm(project, { recursive: true });
  }
});
