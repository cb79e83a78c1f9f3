import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { loadRecipients, salvageRecipients } from '../../../../../src/records/nights/notify/load.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(() => rm(directory, { recursive: true }));

async function file(text: string): Promise<string> {
  const path = join(directory, 'evidence.yml');
  await writeFile(path, text);
  return path;
}

test('reads the part of evidence.yml that it knows', async () => {
  const path = await file('system: Shop\nnotify:\n  - kind: slack\n    url-env: SLACK\n    when: change\n');
  expect(await loadRecipients(undefined, path)).toEqual({
    targets: [{ kind: 'slack', 'url-env': 'SLACK', when: 'change' }],
    directory,
  });
});

test('informs no one without the file or without targets in it', async () => {
  expect((await loadRecipients(undefined, join(directory, 'none.yml'))).targets).toEqual([]);
  expect((await loadRecipients(undefined, await file('system: Shop\n'))).targets).toEqual([]);
});

test('refuses a named file that is missing, or informs no one', async () => {
  await expect(loadRecipients(join(directory, 'none.yml'), 'evidence.yml')).rejects.toThrow(
    'none.yml: no such file or directory',
  );
  await expect(loadRecipients(await file('notify: []\n'), 'evidence.yml')).rejects.toThrow(
    'the field `notify` must list at least one notification target',
  );
});

test('names the line of a mistake, and does not show a secret that was written there', async () => {
  const path = await file(
    'notify:\n  - kind: ping\n    url-file: p\n  - kind: slack\n    url-env: https://hooks/T0SECRET\n',
  );
  const error = await loadRecipients(undefined, path).catch((caught: unknown) => String(caught));
  expect(error).toContain(
    'evidence.yml, line 5, column 14: notify[1].url-env: expected the name of an environment variable',
  );
  expect(error).not.toContain('T0SECRET');
});

test.each([
  ['a target', '  - { kind: pager, url-env: A }'],
  ['another part', 'people: 3'],
  ['a quote that is not closed', 'owner: "Shop'],
])('finds who can be informed of a mistake in %s', async (_, mistake) => {
  const path = await file(`system: Shop\nnotify:\n  - { kind: slack, url-env: A }\n${mistake}\n`);
  expect(await salvageRecipients([join(directory, 'none.yml'), path])).toMatchObject({
    targets: [{ kind: 'slack', when: 'problem' }],
    directory,
    system: 'Shop',
  });
});

test.each([
  ['kind: pager', 'line 2, column 11: notify[0].kind: '],
  ['kind: slack', 'line 2, column 5: notify[0]: expected one of url-file and url-env'],
  ['{ kind: slack, url-env: A, channel: b }', 'line 2, column 32: notify[0]: unknown field `channel`'],
])('says what is wrong with %s', async (target, message) => {
  await expect(loadRecipients(undefined, await file(`notify:\n  - ${target}\n`))).rejects.toThrow(message);
});
