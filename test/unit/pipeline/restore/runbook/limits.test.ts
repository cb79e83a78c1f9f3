import { expect, test } from 'vitest';
import { limitOfLab } from '../../../../../src/pipeline/restore/runbook/limits.ts';

test.for([
  [125, "Unable to find image 'alpine:3.20' locally", 'the image alpine:3.20'],
  [
    6,
    'curl: (6) Could not resolve host: s3.example.com',
    'the lab is isolated from your network, so it cannot reach s3.example.com',
  ],
  [
    1,
    'Fatal: Get "https://s3.example.com/": dial tcp: lookup s3.example.com: no such host',
    's3.example.com',
  ],
  [127, '/root/restore.sh: line 3: aws: command not found', 'the program aws'],
  [1, 'Cannot connect to the Docker daemon at unix:///run/docker.sock.', 'no Docker daemon is reachable'],
  [1, 'mount: /mnt: permission denied. Operation not permitted', 'changes to the host'],
  [1, 'tar: data.db: Cannot write: No space left on device', 'host of the lab is out of disk space'],
  [137, '', 'interrupted or killed'],
] as const)('an error of the lab is none of the runbook: %s %s', ([code, said, reason]) => {
  const failed = { line: 1, command: 'restore', exitCode: code, continued: false };
  expect(limitOfLab(code, said)?.(failed).text).toContain(reason);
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
