import { expect, test } from 'vitest';
import { limitOfLab } from '../../../../../src/pipeline/restore/runbook/limits.ts';

test.for([
  [125, "Unable to find image 'alpine:3.20' locally", 'runbook-needs-image', { image: 'alpine:3.20' }],
  [
    6,
    'curl: (6) Could not resolve host: s3.example.com',
    'runbook-needs-network',
    { host: 's3.example.com' },
  ],
  [
    1,
    'Fatal: Get "https://s3.example.com/": dial tcp: lookup s3.example.com: no such host',
    'runbook-needs-network',
    { host: 's3.example.com' },
  ],
  [127, '/root/restore.sh: line 3: aws: command not found', 'runbook-needs-program', { program: 'aws' }],
  [1, 'Cannot connect to the Docker daemon at unix:///run/docker.sock.', 'runbook-needs-docker-daemon', {}],
  [1, 'mount: /mnt: permission denied. Operation not permitted', 'runbook-changes-host', {}],
  [1, 'tar: data.db: Cannot write: No space left on device', 'runbook-out-of-resources', {}],
  [137, '', 'runbook-command-killed', {}],
] as const)('an error of the lab is none of the runbook: %s %s', ([exitCode, said, code, params]) => {
  const failed = { line: 1, command: 'restore', exitCode, continued: false };
  expect(limitOfLab(exitCode, said)?.(failed)).toMatchObject({ code, params });
});

test.for([
  [1, 'pg_restore: error: could not open input file "shop.dump": No such file or directory'],
  [2, 'psql: error: could not translate host name "db" to address: Name or service not known'],
  [127, 'OCI runtime exec failed: exec failed: "pg_restore": executable file not found in $PATH'],
  [127, '/root/restore.sh: line 4: ./migrate.sh: No such file or directory'],
  [1, ''],
] as const)('an error of the runbook is one: %s %s', ([code, said]) => {
  expect(limitOfLab(code, said)).toBeUndefined();
});
