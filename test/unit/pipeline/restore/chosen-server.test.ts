// Who is to blame when the server of a dump alone does not load the dump.
import { expect, test } from 'vitest';
import { IN_PLACE_OF } from '../../../../src/databases/alone.ts';
import { kindOfImage } from '../../../../src/databases/recognise.ts';
import { blameChosenServer } from '../../../../src/pipeline/restore/chosen-server.ts';
import type { ServiceFacts } from '../../../../src/project/compose/facts.ts';
import { finding } from '../../../../src/support/errors.ts';

const REFUSED = { code: 'dump-failed', refused: true };

test.for([
  ['mysql:5.5', 'mysql:5.1', 'ERROR 1064 (42000): syntax', REFUSED, 'lab'],
  ['mysql:5.5', 'mysql:5.1', 'the dump is truncated', { code: 'dump-cut-off' }, 'finding'],
  ['mysql:8.4', undefined, 'ERROR 1062 (23000): Duplicate entry', REFUSED, 'finding'],
  ['mysql:8.4', undefined, "mysql: ERROR 1524 (HY000): Plugin 'x' is not loaded", REFUSED, 'lab'],
  ['redis:7.2', undefined, "no matching module type 'ReJSON-RL'", REFUSED, 'lab'],
  ['postgres:17', undefined, 'service db: out of shared memory', REFUSED, 'lab'],
  ['postgres:17', undefined, 'collation "public.own" for encoding "UTF8" does not exist', REFUSED, 'finding'],
  ['mongo:8.0', undefined, 'interrupted, the container of db ended', { code: 'interrupted' }, 'lab'],
] as const)('%s in place of %s: %s', ([image, stated, reason, detail, blame]) => {
  const labels = stated ? { [IN_PLACE_OF]: stated } : {};
  const service = { image, labels, database: kindOfImage(image) } as ServiceFacts;
  expect(blameChosenServer(finding(reason, detail), service)).toMatchObject({ blame });
});
