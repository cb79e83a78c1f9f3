// Repeats a backup and its restore on one server, with the drill's own writer and checks. A whole drill for each
// try would take ten times as long.
import { appendFile } from 'node:fs/promises';
import { runCheck } from '../../../../src/drill/run-check.ts';
import type { Node } from '../../../../src/lab/swarm/node/node.ts';
import type { RunningApp } from '../../../../src/pipeline/deploy/app/running-app.ts';
import type { Session } from '../../../../src/pipeline/deploy/session.ts';
import { liveCopyCheck, oneMomentChecks } from '../../../../src/pipeline/verify/baseline/job/busy/checks.ts';
import { watchPauses } from '../../../../src/pipeline/verify/baseline/job/busy/open-files.ts';
import { startWriters } from '../../../../src/pipeline/verify/baseline/job/busy/pair-writer.ts';
import { findOrigin, watchServer } from '../../../../src/pipeline/verify/baseline/job/busy/watch-servers.ts';
import type { DataSet } from '../../../../src/pipeline/verify/baseline/job/data-set.ts';
import { writeMarker } from '../../../../src/pipeline/verify/baseline/job/markers.ts';
import { readSnapshot } from '../../../../src/pipeline/verify/baseline/job/snapshot.ts';
import {
  inspectContainers,
  type StackContainer,
} from '../../../../src/pipeline/verify/baseline/stack/service-containers.ts';
import { seenOf, type Way, WAYS } from '../../../support/busy-jobs.ts';

const RESTORE: Readonly<Record<string, string>> = {
  postgres: `docker exec -i $c psql -qU shop -c 'DROP SCHEMA public CASCADE; CREATE SCHEMA public' -f - <$o/db.sql`,
  mariadb: 'docker exec -i -e MYSQL_PWD=made-up $c mariadb shop <$o/db.sql',
  files:
    'docker kill $c; docker wait $c; find $v -mindepth 1 -delete; tar -C $v -xf $o/db.tar; docker start $c',
};

async function tryOnce(app: RunningApp, name: string, { job, restore: [field] }: Way): Promise<string[]> {
  const service = app.service(name);
  const session = {
    swarm: app.swarm,
    stacks: [{ services: [service] }],
    leftOut: new Set(),
  } as unknown as Session;
  const data: DataSet = {
    mounts: [],
    servers: [{ service, databases: [{ name: 'shop', hasTarget: true }], users: [], excluded: [] }],
    logins: { passwords: new Map(), words: new Set() },
  };
  const variables = `c=shop-${name}-1 o=/srv/backups v=/var/lib/docker/volumes/shop_${name}/_data`;
  const run = (script: string): Promise<string> =>
    (app.swarm.nodes[0] as Node).exec(['bash', '-ec', `${variables}; ${script}`]);

  await writeMarker(session, data, 'before');
  const container = (await inspectContainers(session))[0] as StackContainer;
  const writers = await startWriters(session, data);
  using pauses = await watchPauses(container);
  const finish = field === 'files' ? await watchServer(session, container, pauses) : undefined;
  await run(job);
  const writes = await Promise.all(writers.map((writer) => writer.stop()));
  const server = await finish?.();

  await run(RESTORE[field] ?? 'false');
  const restored = await readSnapshot(session, data);
  const during = { writes, servers: [], openFiles: [] };
  const origin = server ? await findOrigin(session, server) : 'other';
  const ofCopy = server && origin !== 'other' ? [liveCopyCheck(server, origin, during, restored)] : [];
  const checks = await Promise.all(
    [...ofCopy, ...oneMomentChecks(during, data, restored)].map((one) => runCheck(one)),
  );
  return seenOf({ checks }, name);
}

/** A drill's `seed`. It appends each result to the file `seen`, and then ends the drill. */
export async function repeat(
  app: RunningApp,
  names: readonly (keyof typeof WAYS)[],
  turns: number,
): Promise<never> {
  for (const name of names)
    for (let turn = 0; turn < turns; turn++) {
      const seen = await tryOnce(app, name.startsWith('pg-') ? 'postgres' : 'mariadb', WAYS[name]);
      await appendFile('seen', `${name} ${seen.join()}\n`);
    }
  throw new Error('all tries are done');
}
