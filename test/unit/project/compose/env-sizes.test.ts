// Every env file that Compose would read is held to the limit first.
import { mkdir, mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readWritten, requireEnvSizes } from '../../../../src/project/compose/project/project-files.ts';
import { ENV_FILE_LIMIT } from '../../../../src/support/env-file/env-file.ts';

test.for([
  ['services: { web: { env_file: web.env } }', 'web.env'],
  ['services: { web: { env_file: [{ path: none.env, required: false }, { path: web.env }] } }', 'web.env'],
  ['services: { web: { env_file: "${STAGE}.env" } }', 'live.env'],
  ['services: { web: { label_file: [labels] } }', 'labels'],
  ['include: [db/compose.yml]', 'db/db.env'],
  ['include: [db/compose.yml]', 'db/.env'],
  ['include: [{ path: [db/compose.yml], env_file: [other.env] }]', 'other.env'],
] as const)('in `%s`, refuses a large %s', async ([compose, name]) => {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'db'));
  await writeFile(join(folder, 'db/compose.yml'), 'services: { db: { env_file: db.env } }');
  await writeFile(join(folder, 'compose.yml'), compose);
  await writeFile(join(folder, name), '');
  const check = async (bytes: number) => {
    await truncate(join(folder, name), bytes);
    await requireEnvSizes(await readWritten([join(folder, 'compose.yml')]), { STAGE: 'live' });
  };
  await expect(check(ENV_FILE_LIMIT.bytes)).resolves.toBeUndefined();
  await expect(check(ENV_FILE_LIMIT.bytes + 1)).rejects.toThrow(`${name}: larger than 4 MiB`);
});
