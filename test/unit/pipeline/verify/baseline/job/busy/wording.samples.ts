import type { found } from '../../../../../../../src/pipeline/verify/baseline/job/busy/wording.ts';
import type { Samples } from '../../../../../../support/findings.ts';

const tools = '`pg_dump` or `pg_basebackup`';

export const samples: Samples<typeof found> = {
  'backup-inconsistent': [{ database: 'shop', tools }],
  'backup-lacks-commit': [{ database: 'shop' }],
  'own-tables-left-out': [{ database: 'shop' }],
  'job-fails-beside-writes': [{ failure: 'the backup job in the service "db" exited with code 1' }],
  'live-copy': [{ service: 'db', server: 'Postgres', tools }],
  'possible-live-copy': [
    { service: 'broker', server: 'RabbitMQ', tools: '`rabbitmqctl export_definitions`' },
  ],
  'server-read-only': [{ service: 'replica' }],
  'open-file-copied': [{ subject: 'data/app.db' }],
};
