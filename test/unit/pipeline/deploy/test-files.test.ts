// Test values for the env files and secret files that git ignores: who gets them, and who refuses them.
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readStacks } from '../../../../src/pipeline/deploy/session.ts';
import { findMachineNeeds } from '../../../../src/pipeline/plan/machine-needs.ts';
import { requireAccepted } from '../../../../src/pipeline/plan/read-drill.ts';
import { readBroughtAlong } from '../../../../src/pipeline/scripts/brought-along.ts';
import { hereOf, type StackFacts } from '../../../../src/project/compose/facts.ts';
import { BackupDrill } from '../../../../src/project/drill-file/definition.ts';
import { findData } from '../../../../src/project/mounts/data.ts';
import type { RestoreRequest } from '../../../../src/restorer/plan/request.ts';
import { judgeTestValues } from '../../../../src/restorer/plan/test-values.ts';
import { readText } from '../../../../src/support/read-text.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { write } = await createJobProject();
const JOB = { backup: { in: 'web', command: 'true' } };
const REAL = { '.env': 'NAME=real\nPASSWORD=real\n', key: 'real' };

describe.for(['compose', 'stack'] as const)('with `%s`', (kind) => {
  async function read(fields: object, files: Readonly<Record<string, string>> = {}) {
    const folder = crypto.randomUUID();
    const web = {
      image: 'web:${NAME}',
      env_file: ['.env', `/nowhere/${kind}.env`],
      secrets: ['key'],
      volumes: ['./.env:/app/.env'],
    };
    const base = dirname(
      await write(`${folder}/compose.yml`, { services: { web }, secrets: { key: { file: 'key' } } }),
    );
    const example = 'NAME=shop\nPASSWORD=\nURL=db://${PASSWORD}@db';
    for (const [name, text] of Object.entries({ example, ...files })) await write(`${folder}/${name}`, text);
    const drill = BackupDrill.parse({
      ...(kind === 'stack' ? { stack: { shop: 'compose.yml' }, env: '.env' } : { compose: 'compose.yml' }),
      'env-files': {
        '.env': ['example', { PASSWORD: 'made-up', TITLE: 'my shop' }],
        [`/nowhere/${kind}.env`]: { ZONE: 'UTC' },
      },
      secrets: { key: { value: 'test key' } },
      from: { directory: '/backup' },
      restore: { web: { empty: 'no data' } },
      ...fields,
    });
    const { stacks } = await readStacks(drill, base);
    requireAccepted({ stacks });
    const stack = stacks[0] as StackFacts;
    const refused = await judgeTestValues({ drill, stacks, found: {} } as RestoreRequest);
    const key = await readText(hereOf(stack, join(base, 'key')));
    return { base, drill, stack, key, refused: refused.map(({ subject }) => subject) };
  }

  test('the services and scripts get them, while the project gets no file and CI needs none', async () => {
    const { base, drill, stack, key } = await read(JOB);
    expect(stack.services[0]).toMatchObject({
      image: 'web:shop',
      mounts: [{ source: join(base, '.env') }],
      environment: {
        PASSWORD: 'made-up',
        TITLE: 'my shop',
        ZONE: 'UTC',
        ...(kind === 'compose' && { URL: 'db://made-up@db' }),
      },
    });
    expect(key).toBe('test key');
    expect(findData(stack)).toEqual([]);
    const { files } = await readBroughtAlong({ place: { '/opt/shop': '.' } }, { base, stacks: [stack] });
    expect(files.map(({ path }) => path)).toEqual(
      expect.arrayContaining([join(base, '.env'), '/opt/shop/.env', '/opt/shop/key']),
    );
    expect(await readdir(base)).toEqual(['compose.yml', 'example']);
    expect((await findMachineNeeds(drill, base, [stack])).files.join()).not.toMatch(/\.env|\/key/);
  });

  test('a backup job drill uses them even where the real files exist', async () => {
    const { stack, key } = await read(JOB, REAL);
    expect([stack.services[0]?.environment['PASSWORD'], key]).toEqual(['made-up', 'test key']);
  });

  test('a restore uses the real files, and refuses to start without them', async () => {
    const outside = expect.stringContaining('nowhere') as string;
    expect((await read({})).refused).toEqual(['file .env', outside, 'file key']);
    expect(await read({}, REAL)).toMatchObject({ key: 'real', refused: [outside] });
  });

  test.for([
    [{ secrets: {} }, /key is missing/, /give it test values/],
    [{ 'env-files': { '.env': 'example' } }, /nowhere/, /`env-files`/],
    [{ secrets: { key: { command: 'pass show key' } } }, /only a test value/, /value: /],
  ] as const)('%o is a mistake with a remedy', async ([fields, message, hint]) => {
    await expect(read(fields)).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(message) as string,
      hint: expect.stringMatching(hint) as string,
    });
  });
});
