import { expect, test } from 'vitest';
import type { StackFacts } from '../../../../src/project/compose/facts.ts';
import type { Target } from '../../../../src/project/drill-file/targets.ts';
import { isNeededEarly } from '../../../../src/project/drill-file/early-services.ts';

const service = (name: string, ...sources: string[]) => ({
  fullName: `shop_${name}`,
  mounts: sources.map((source) => ({ source, kind: source.startsWith('/') ? 'bind' : 'volume' })),
});
const volume = (name: string, device?: string) => ({
  name,
  fullName: `shop_${name}`,
  driverOptions: { device },
});
const vpn = service('vpn', '/srv/vpn');
const db = { ...service('db', 'certs', '/srv/conf/db'), inProject: { startsAfter: [vpn] } };
const stack = {
  services: [db, vpn, service('web', 'uploads', 'conf', '/srv/conf/dbx')],
  volumes: [volume('certs'), volume('uploads'), volume('conf', '/srv/conf')],
  secrets: [{ file: '/srv/keys/db' }],
  configs: [],
  envFiles: [],
} as unknown as StackFacts;

test.for([
  ['waits for its volume', 'shop_certs', true],
  ['waits for a folder above its own', '/srv/conf', true],
  ['waits for a folder in its own', '/srv/conf/db/ssl', true],
  ['waits for a volume that is such a folder', 'shop_conf', true],
  ['waits for the folder of a service that starts before it', '/srv/vpn', true],
  ['waits for a directory with a secret', '/srv/keys', true],
  ['does not wait for the volume of another service', 'shop_uploads', false],
  ['does not wait for a directory next to its own', '/srv/conf/dbx', false],
] as const)('a database server %s', ([, source, isNeeded]) => {
  expect(isNeededEarly(source, [stack], [{ kind: 'dump', service: db } as unknown as Target])).toBe(isNeeded);
});
