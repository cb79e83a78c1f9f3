// Projects as users have them, for commits.ts. Each has a drill of its own name.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeExample } from '../src/operations/init/example/write-example.ts';
import { runProgram } from '../src/support/program/command.ts';

const MIB = Math.round(Number(process.env['GIB'] ?? 2) * 1024);

export const USER_DRILLS: Readonly<Record<string, (project: string) => Promise<unknown>>> = {
  example: (project) => writeExample(project),
  stored: writeStored,
};

/** A web server whose uploads, `GIB=n` in files of 500 KiB, are in a restic repository. */
async function writeStored(project: string): Promise<void> {
  const uploads = join(project, 'uploads');
  await Promise.all([uploads, join(project, 'drills')].map((one) => mkdir(one, { recursive: true })));
  const web = {
    image: 'python:3.13-slim',
    command: 'python3 -m http.server 8080 --directory /srv',
    init: true,
    ports: ['8080:8080'],
    volumes: ['uploads:/srv/uploads'],
  };
  const files = {
    'stack.yml': JSON.stringify({ services: { web }, volumes: { uploads: {} } }),
    'restic.env': 'RESTIC_PASSWORD=bench\n',
    'drills/stored.drill.yml': JSON.stringify({
      stack: { shop: '../stack.yml' },
      from: { restic: '../repository', env: '../restic.env' },
      restore: { uploads: { files: uploads } },
      expect: [{ http: ':8080/uploads/aaaaa' }],
    }),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(project, name), text);
  const script = `head -c ${MIB}M /dev/urandom | split -b 500k -a 5 - "$0/"; restic init; restic backup "$0"`;
  const env = { RESTIC_REPOSITORY: join(project, 'repository'), RESTIC_PASSWORD: 'bench' };
  await runProgram('sh', ['-euc', script, uploads], { env });
  await rm(uploads, { recursive: true });
}
