// The command with which a drill starts the services that a runbook expects to run.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { StackFacts } from '../../../../../src/project/compose/facts.ts';
import { parseRunbook } from '../../../../../src/project/drill-file/definition.ts';
import { commandToStart } from '../../../../../src/pipeline/restore/runbook/start-services.ts';

const base = await mkdtemp(join(tmpdir(), 'swarm-drill-start-'));
afterAll(() => rm(base, { recursive: true }));

test.for([
  ['shop', 'docker compose --file /opt/shop/compose.yml up --detach'],
  ['blog', 'docker compose --project-name blog --file /opt/shop/compose.yml up --detach'],
] as const)('the project %s starts under its name', async ([name, command]) => {
  const files = [join(base, 'shop/compose.yml')];
  await mkdir(join(base, 'shop'), { recursive: true });
  await writeFile(join(base, 'shop/compose.yml'), '');
  const stacks = [{ name, files, project: {} } as unknown as StackFacts];
  const fields = parseRunbook({ run: 'a.sh', place: { '/opt/shop': 'shop' }, 'starts-empty': true });
  expect(await commandToStart(fields, { base, stacks, env: {} })).toBe(`cd /opt/shop\n${command}`);
});
