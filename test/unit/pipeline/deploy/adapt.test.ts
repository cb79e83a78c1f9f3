// What a drill changes in a stack so that it runs in a lab, and says.
import { expect, test } from 'vitest';
import type { ServiceSpec } from '../../../../src/lab/engine/api.ts';
import { withOneVolume } from '../../../../src/project/mounts/data.ts';
import { withOtherImages } from '../../../../src/project/drill-file/other-images.ts';
import { adaptStack, type AdaptOptions } from '../../../../src/pipeline/deploy/adapt.ts';
import { planNodes } from '../../../../src/pipeline/deploy/nodes.ts';
import { readFiles } from '../../project/compose/files.ts';

const KERNEL = { hasIpvs: true, hasEsp: true };

async function adapt(text: string, kernel: Pick<AdaptOptions, 'hasIpvs' | 'hasEsp'> = KERNEL) {
  const stack = await readFiles({ 'shop.yml': text });
  const { dropped } = planNodes(stack.services);
  return adaptStack(stack, { ...kernel, dropped, leftOut: new Set(['shop_backup']) });
}

const FITTING = `
version: "3.1"
services:
  web:
    image: web
    ports: ["80:80"]
    networks: [inner]
    deploy: { replicas: 2, placement: { constraints: [node.role == manager] } }
networks: { inner: { driver: overlay, driver_opts: { encrypted: "" } } }
`;

test('changes nothing where everything fits', async () => {
  const { overlay, edits, differences } = await adapt(FITTING);
  expect(differences).toEqual([]);
  expect(edits.size).toBe(0);
  expect(overlay).toEqual({
    version: '3.1',
    services: { web: {} },
    volumes: {},
    networks: {},
  });
});

test.for([
  ['', 'glibc.pthread.rseq=1'],
  ['GLIBC_TUNABLES: glibc.pthread.rseq=0', 'glibc.pthread.rseq=0:glibc.pthread.rseq=1'],
])('lets MongoDB start on any kernel, with the variables {%s}', async ([own, GLIBC_TUNABLES]) => {
  const { overlay, differences } = await adapt(
    `services: { db: { image: 'mongo:8', environment: { ${own} } } }`,
  );
  expect(overlay.services).toEqual({ db: { environment: { GLIBC_TUNABLES } } });
  expect(differences).toEqual([
    'db: runs with another GLIBC_TUNABLES, without which MongoDB refuses some kernels',
  ]);
});

test('takes away what only production has, and says so', async () => {
  const { edits, differences } = await adapt(`
services:
  web:
    image: web
    logging: { driver: gelf }
    deploy:
      replicas: 3
      resources: { limits: { memory: 1G }, reservations: { cpus: "8", memory: 64G } }
      placement: { max_replicas_per_node: 1, constraints: [node.hostname == prod-1, node.labels.web == yes] }
  backup: { image: restic, logging: { driver: gelf } }
`);
  expect(differences).toEqual([
    'web: runs without the placement constraint node.hostname == prod-1, which refers to a production node',
    'web: more than 1 of its tasks may run on one node',
    'web: reserves no CPUs and no memory',
    'web: logs locally instead of to gelf',
    'backup: not started, because the drill leaves it out',
  ]);
  const deployed: ServiceSpec = {
    Name: 'shop_web',
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: {
      Placement: { MaxReplicas: 1, Constraints: ['node.hostname == prod-1', 'node.labels.web == yes'] },
      Resources: { Limits: { MemoryBytes: 1 }, Reservations: { MemoryBytes: 2 } },
      LogDriver: { Name: 'gelf' },
    },
  };
  expect(edits.get('shop_web')?.(deployed)).toEqual({
    Name: 'shop_web',
    Mode: { Replicated: { Replicas: 3 } },
    TaskTemplate: {
      Placement: { MaxReplicas: 0, Constraints: ['node.labels.web == yes'] },
      Resources: { Limits: { MemoryBytes: 1 } },
    },
  });
});

test('opens every port on the node of its task where the kernel has no IPVS', async () => {
  const { edits } = await adapt('services: { web: { image: web, ports: ["80:80", "81"] } }', {
    ...KERNEL,
    hasIpvs: false,
  });
  const Ports = [{ TargetPort: 80, PublishedPort: 80, PublishMode: 'ingress' }, { TargetPort: 81 }];
  const edited = edits.get('shop_web')?.({ Name: 'shop_web', EndpointSpec: { Ports }, TaskTemplate: {} });
  expect(edited?.EndpointSpec).toEqual({
    Mode: 'dnsrr',
    Ports: [
      { TargetPort: 80, PublishedPort: 80, PublishMode: 'host' },
      { TargetPort: 81, PublishMode: 'host' },
    ],
  });
});

test('replaces volumes and networks that the lab can’t have, and says no option of theirs', async () => {
  const text = `
services: { db: { image: db, volumes: ["data:/a", "share:/b", "folder:/c", "plain:/d", "memory:/e"], networks: [inner, lan] } }
volumes:
  data: { driver: rexray/ebs, driver_opts: { size: 10 } }
  share: { name: films, driver_opts: { type: cifs, device: //nas/films, o: "username=a,password=secret" } }
  folder: { driver_opts: { type: none, o: bind, device: /srv/data } }
  plain:
  memory: { driver_opts: { type: tmpfs, device: tmpfs } }
networks:
  inner: { attachable: true, driver_opts: { encrypted: "yes", other: "1" } }
  lan: { driver: macvlan, driver_opts: { parent: eth0 } }
`;
  const { overlay, differences } = await adapt(text, { ...KERNEL, hasEsp: false });
  expect(overlay).toMatchObject({
    volumes: { data: {}, share: { name: 'films' }, folder: {} },
    networks: { inner: { attachable: true, driver_opts: { other: '1' } }, lan: {} },
  });
  expect(differences).toEqual([
    'data: a local volume instead of one of the driver rexray/ebs',
    'share: a local volume instead of a share (cifs)',
    'folder: a local volume instead of the directory /srv/data',
    'inner: not encrypted: this kernel has no ESP',
    'lan: uses the overlay driver instead of macvlan',
  ]);
});

test('gives a node its own volumes in place of those of the cluster, and all tasks one', async () => {
  const compose = `
services:
  web:
    image: web
    volumes:
      - { type: cluster, source: files, target: /files }
      - { type: cluster, source: "group:fast", target: /fast }
      - slots:/slots
volumes: { files: { driver: csi }, slots: { name: "slots-{{.Task.Slot}}" } }`;
  const stack = withOneVolume(await readFiles({ 'shop.yml': compose }));
  expect(stack.volumes.map(({ fullName }) => fullName)).toEqual(['shop_files', 'slots-1']);
  const options = { ...KERNEL, dropped: new Map(), leftOut: new Set<string>() };
  const { overlay, differences } = adaptStack(stack, options);
  expect(overlay).toMatchObject({
    services: { web: { volumes: ['files:/files', '/fast'] } },
    volumes: { files: {}, slots: { name: 'slots-1' } },
  });
  expect(differences).toEqual([
    'web: uses local volumes instead of cluster volumes',
    'files: a local volume instead of one of the driver csi',
    'slots: a local volume instead of one for each task',
  ]);
});

test.for([
  ['postgres:18', true, ''],
  ['postgres:19beta1-alpine', true, ''],
  ['postgres', true, ''],
  ['postgis/postgis:18-3.6', true, ''],
  ['timescale/timescaledb:2.23.0-pg18', true, ''],
  ['postgres:17.6', false, ''],
  ['pgvector/pgvector:0.8.1-pg17', false, ''],
  ['shop/postgres:2027.1', false, ''],
  ['shop/postgres', false, ''],
  ['postgres:18', false, 'PGDATA: /var/lib/postgresql/data/pgdata'],
] as const)('a rehearsal with %s moves the data mount: %s (%#)', async ([image, isMoved, variables]) => {
  const [from, to] = ['/var/lib/postgresql/data', '/var/lib/postgresql'];
  const text = `services:\n  db:\n    image: postgres:16\n    environment: { ${variables} }\n    volumes: ['db:${from}/']\nvolumes: { db: {} }`;
  const stacks = withOtherImages([await readFiles({ 'shop.yml': text })], { db: image });
  const deployed = {
    Name: 'shop_db',
    TaskTemplate: {
      ContainerSpec: {
        Mounts: [
          { Type: 'volume', Target: `${from}/` },
          { Type: 'volume', Target: '/dumps' },
        ],
      },
    },
  } as ServiceSpec;
  const [edit] = stacks.flatMap((stack) => [
    ...adaptStack(stack, { ...KERNEL, dropped: new Map(), leftOut: new Set() }).edits.values(),
  ]);
  expect(edit?.(deployed).TaskTemplate.ContainerSpec?.Mounts).toEqual(
    isMoved
      ? [
          { Type: 'volume', Target: to },
          { Type: 'volume', Target: '/dumps' },
        ]
      : undefined,
  );
});
