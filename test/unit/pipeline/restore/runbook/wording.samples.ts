import type { found } from '../../../../../src/pipeline/restore/runbook/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

const at = (command: string) => ({ subject: 'restore.sh', line: 12, command });
const failed = (command: string, exitCode: number) => ({ ...at(command), exitCode, continued: true });

export const samples: Samples<typeof found> = {
  'runbook-command-failed': [
    failed('docker exec db pg_restore /backup/db.dump', 1),
    { ...failed('docker volume rm db', 1), error: 'get db: no such volume', removes: 'docker volume rm' },
    { ...failed('./load.sh', 2), inside: 'load.sh, line 4' },
    { ...failed('…', 1), innerCommand: 'docker start db', continued: false },
    { line: 3, command: 'docker start db', exitCode: 1, continued: false },
  ],
  'runbook-waits-for-input': [at('./confirm.sh')],
  'runbook-hangs': [{ ...at('until pg_isready; do'), stoppedAfterSeconds: 600 }],
  'runbook-works-on-second-run': [],
  'runbook-needs-image': [{ ...failed('docker run alpine:3.20 true', 125), image: 'alpine:3.20' }],
  'runbook-needs-network': [
    { ...failed('scp nas:/backup/db.dump .', 255), host: 'nas' },
    failed('ping -c 1 10.1.0.9', 2),
  ],
  'runbook-needs-program': [{ ...failed('zstd -d db.sql.zst', 127), program: 'zstd' }],
  'runbook-needs-docker-daemon': [failed('docker -H tcp://prod:2375 ps', 1)],
  'runbook-changes-host': [failed('systemctl restart docker', 1)],
  'runbook-out-of-resources': [failed('tar -xf files.tar', 2)],
  'runbook-command-killed': [failed('gzip -d db.sql.gz', 137)],
};
