// Backup jobs that call the lab's S3 server with aws-cli, rclone and s3cmd: with calls that it serves, and with others.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const SECRET = 'tulip-key';
const script = (lines: string): string => `#!/bin/sh
export AWS_ACCESS_KEY_ID=test
export AWS_SECRET_ACCESS_KEY=${SECRET}
${lines}
`;

const JOBS = {
  good: await readFile(join(import.meta.dirname, 's3-calls.sh'), 'utf8'),
  unserved: script('aws s3api delete-bucket-lifecycle --bucket shop'),
  ignored: script(
    'aws s3api put-object --bucket shop --key nightly/data.tar --storage-class "$AWS_SECRET_ACCESS_KEY" || true',
  ),
};
type Job = keyof typeof JOBS;
const read = (job: Job, file: string): Promise<string> =>
  readFile(join(home, 'reports/latest', job, file), 'utf8');
const reportOf = async (job: Job): Promise<Report> => JSON.parse(await read(job, 'report.json')) as Report;

beforeAll(async () => {
  const web = { image: 'python:3.13-slim', command: 'sleep infinity', init: true, volumes: ['data:/data'] };
  await write('compose.yml', { name: 'shop', services: { web }, volumes: { data: {} } });
  for (const [name, text] of Object.entries(JOBS)) {
    await write(`${name}.sh`, text);
    await write(`drills/${name}.drill.yml`, {
      compose: '../compose.yml',
      seed: [{ in: 'web', command: 'head -c 20M /dev/urandom >/data/video' }],
      backup: { run: `../${name}.sh`, packages: ['awscli', 's3cmd'] },
      from: { directory: 's3://shop/nightly' },
      nights: 1,
      restore: { data: { files: '/data.tar' } },
    });
  }
  const options = { cwd: home, reject: false, all: true } as const;
  expect((await execa(process.execPath, [MAIN, 'run', '--jobs', '2'], options)).all).toContain('report:');
});

test('recovers with storage classes, encryption, a region, copies, tags and batch deletes', async () => {
  const { verdict, reason, failure } = await reportOf('good');
  expect(verdict, failure?.detail ?? reason).toBe('recovered');
});

test('reports what the lab has not tested', async () => {
  const { job } = await reportOf('good');
  expect(job?.differences.filter((one) => one.includes('the job'))).toEqual([
    expect.stringContaining('archive class GLACIER, and their retrieval was not tested'),
    expect.stringContaining('SSE-KMS, and access to their key was not tested'),
    "the lab's S3 server could not serve the job's call PUT /<bucket>/<key>?legal-hold",
  ]);
  const page = await read('good', 'report.html');
  expect(page).toContain('retrieval was not tested');
  expect(page).not.toContain('<bucket>');
});

test('a job that fails after a call that the lab cannot serve is inconclusive, and the call is named', async () => {
  const { verdict, reason } = await reportOf('unserved');
  expect(verdict, reason).toBe('inconclusive');
  expect(reason).toContain('could not serve the call DELETE /<bucket>?lifecycle');
  expect(reason).toContain('exited with code 254');
});

test('so is a job that ignores such a call and stores nothing, without the secret in its call', async () => {
  const { verdict, reason } = await reportOf('ignored');
  expect(verdict, reason).toBe('inconclusive');
  expect(reason).toContain('the call PUT /<bucket>/<key> (The storage class … is not known)');
  expect(reason).toContain('stored nothing');
  expect(await read('ignored', 'report.json')).not.toContain(SECRET);
});
