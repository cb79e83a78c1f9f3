// Copies of the files of servers without SQL. The drill does not write to these.
import { expect, test } from 'vitest';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { IMAGES } from '../../stores/support/servers.ts';
import { copyOf, drillWays, expectWays, type Server, TAR } from '../../support/busy-jobs.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { createJobProject } from '../../support/job-project.ts';
import { needs } from '../../support/needs.ts';

const project = await createJobProject();

const images = Object.values(IMAGES);
const writeArchive = () =>
  cached(`test-images/stores@${keyOf(images)}`, (path) => writeImageArchive(images, path));

const MONGO: Server = {
  service: { image: 'mongo:8' },
  data: '/data/db',
  seed: {
    command: `until mongosh --quiet shop --eval 'db.orders.insertOne({}, { writeConcern: { j: true } })'; do sleep 1; done`,
  },
};
const ETCD: Server = {
  service: { image: 'coreos/etcd:v3.4.16', command: 'etcd --name one --data-dir /etcd-data' },
  data: '/etcd-data',
};

const inMongo = (call: string): string => `docker exec $c mongosh --quiet --eval 'db.${call}()'`;

test(
  'a copy is red unless the job has locked, paused or stopped the server',
  needs('micromamba'),
  async () => {
    const ways = {
      'mongo-live': copyOf(MONGO, TAR, 'live-copy'),
      'mongo-locked': copyOf(
        MONGO,
        `${inMongo('fsyncLock')}; ${TAR}; ${inMongo('fsyncUnlock')}`,
        'no-live-copy',
      ),
      'mongo-paused': copyOf(MONGO, `docker pause $c; ${TAR}; docker unpause $c`, 'no-live-copy'),
      'etcd-live': copyOf(ETCD, TAR, 'live-copy'),
      'etcd-paused': copyOf(ETCD, `docker pause $c; ${TAR}; docker unpause $c`, 'no-live-copy'),
      'etcd-stopped': copyOf(ETCD, `docker stop $c; ${TAR}; docker start $c`, 'no-live-copy'),
    };
    expectWays(await drillWays(project, 'stores', ways, { images: await writeArchive(), nights: 1 }), ways);
  },
);

test(
  'a stack whose server is replaced after its own tool has loaded it recovers',
  needs('micromamba'),
  async () => {
    const etcd = { ...ETCD.service, deploy: { update_config: { order: 'start-first' } } };
    const job = 'docker exec $c etcdctl snapshot save /tmp/snapshot.db; docker cp $c:/tmp/snapshot.db $o/';
    const way = {
      server: { ...ETCD, service: etcd, seed: { command: 'until etcdctl put order 1; do sleep 1; done' } },
      job: `c=$(docker ps --quiet --filter name=shop_etcd); ${job}`,
      restore: ['load', 'snapshot.db'] as const,
      sees: [],
    };
    const fields = {
      compose: undefined,
      stack: { shop: '../snapshot.yml' },
      images: await writeArchive(),
      nights: 1,
    };
    const report = await drillWays(project, 'snapshot', { etcd: way }, fields);
    expect(report.verdict, report.reason).toBe('recovered');
  },
);
