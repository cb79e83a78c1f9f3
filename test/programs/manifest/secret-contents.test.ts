// A file with an ordinary name gets no hash if its content shows a secret.
import { mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { shellReader } from '../../../src/operations/manifest/files/shell-reader.ts';
import { localShell } from '../../../src/operations/manifest/files/shell.ts';
import { needs } from '../../support/needs.ts';

const TIME = 1_700_000_000;
const FILES = Object.entries({
  'acme.json': '{ "Account": { "PrivateKey": "made-up" } }',
  'wp-config.php': "<?php define('DB_PASSWORD', 'made-up');",
  'app.toml': 'url: postgres://shop:made-up@db/shop',
  'notes.txt': 'water the plants',
});

test('skips keys in JSON and passwords in PHP', needs('root'), async () => {
  const root = await mkdtemp(join(tmpdir(), 'swarm-drill-secrets-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const [name, text] of FILES) {
    await writeFile(join(root, name), text);
    await utimes(join(root, name), TIME, TIME);
  }
  const reader = shellReader('data', localShell(new AbortController().signal), root);
  const hashes = await reader.hash(FILES.map(([name, text]) => [name, text.length, TIME]));
  expect(hashes.map(([name]) => name)).toEqual(['notes.txt']);
});
