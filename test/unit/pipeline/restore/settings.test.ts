// The names of a key-value server's files, as its stack sets them.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fileNamesIn } from '../../../../src/databases/valkey/load-rdb.ts';
import { readSettings } from '../../../../src/pipeline/restore/load-dumps.ts';
import { readStacks } from '../../../../src/pipeline/deploy/session.ts';

const CONFIG = 'appendonly no\ndbfilename from-file.rdb\nappendfilename "log.aof"\n';

test.for([
  ['valkey-server --dbfilename cache.rdb', { dbfilename: 'cache.rdb' }],
  ['["valkey-server", "--dbfilename", "${NAME}.rdb"]', { dbfilename: 'queue.rdb' }],
  ['valkey-server /etc/valkey.conf', {}],
  ['valkey-server --save 60 1', {}],
] as const)('reads %s', async ([command, names]) => {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-settings-'));
  try {
    await writeFile(join(folder, 'valkey.conf'), CONFIG);
    const isConfigured = command.includes('.conf');
    const configs = isConfigured ? '\n    configs: [{ source: settings, target: /etc/valkey.conf }]' : '';
    const file = `services:\n  cache:\n    image: valkey/valkey:8\n    command: ${command}${configs}\nconfigs: { settings: { file: ./valkey.conf } }\n`;
    await writeFile(join(folder, 'stack.yml'), file);
    const stacks = await readStacks({ stack: { shop: 'stack.yml' }, env: { NAME: 'queue' } }, folder);
    const [service] = stacks.stacks[0]?.services ?? [];
    if (!service) throw new Error('there is no service');
    const expected = isConfigured ? { dbfilename: 'from-file.rdb', appendfilename: 'log.aof' } : names;
    expect(fileNamesIn(await readSettings(stacks, service))).toEqual(expected);
  } finally {
    await rm(folder, { recursive: true });
  }
});
