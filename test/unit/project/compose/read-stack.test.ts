import { expect, test } from 'vitest';
import { findData } from '../../../../src/project/mounts/data.ts';
import { readFiles, reasonsOf } from './files.ts';

const SHOP = `
x-logging: &logging
  labels: { team: shop }
services:
  web:
    <<: *logging
    image: shop/web:\${VERSION:-2}
    environment: [ "GREETING=costs $$5", TOKEN ]
    ports: [ "8080:80", { target: 443, published: 8443, mode: host } ]
    volumes:
      - uploads:/srv/uploads
      - ./theme:/srv/theme:ro
      - /cache
      - /etc/localtime:/etc/localtime:ro
    secrets: [ db_pw ]
    deploy: { replicas: 2, placement: { constraints: [ "node.labels.web == true" ] } }
  db:
    image: registry.local:5000/mirror/postgres:16@sha256:0123
    volumes: [ "db:/var/lib/postgresql/data" ]
    networks: [ back, proxy ]
    healthcheck: { test: pg_isready }
    deploy: { endpoint_mode: dnsrr, resources: { reservations: { memory: 1.5gb } } }
  dump:
    image: postgres:16
    command: sh -c 'pg_dump -h db shop > /dumps/shop.dump'
    volumes: [ "dumps:/dumps", "db:/var/lib/postgresql/data:ro" ]
    deploy: { replicas: 0, labels: { swarm.cronjob.enable: "true" } }
volumes:
  uploads: { driver: local, driver_opts: { type: nfs, device: ":/uploads" } }
  db:
  dumps: { name: "dumps_{{.Task.Slot}}" }
networks:
  back: {}
  proxy: { external: { name: traefik_public } }
secrets:
  db_pw: { external: true }
`;

test('names everything as the user and as the swarm do', async () => {
  const shop = await readFiles({ 'shop.yml': SHOP });
  expect(reasonsOf(shop)).toEqual([]);
  expect(shop.services.map(({ name, fullName }) => [name, fullName])).toEqual([
    ['web', 'shop_web'],
    ['db', 'shop_db'],
    ['dump', 'shop_dump'],
  ]);
  const names = [...shop.volumes, ...shop.networks, ...shop.secrets].map((one) => [one.name, one.fullName]);
  expect(Object.fromEntries(names)).toEqual({
    uploads: 'shop_uploads',
    db: 'shop_db',
    dumps: 'dumps_{{.Task.Slot}}',
    back: 'shop_back',
    proxy: 'traefik_public',
    default: 'shop_default',
    db_pw: 'db_pw',
  });
  expect(shop.volumes[0]).toMatchObject({
    driver: 'local',
    driverOptions: { type: 'nfs', device: ':/uploads' },
  });
  expect(shop.volumes[1]?.position.line).toBe(30);
});

test('reads what a service runs with', async () => {
  const { services } = await readFiles({ 'shop.yml': SHOP }, { TOKEN: 'secret' });
  const [web, db, dump] = services;
  expect(web).toMatchObject({
    image: 'shop/web:2',
    environment: { GREETING: 'costs $5', TOKEN: 'secret' },
    ports: [
      { target: 80, published: 8080, protocol: 'tcp', mode: 'ingress' },
      { target: 443, published: 8443, protocol: 'tcp', mode: 'host' },
    ],
    networks: ['default'],
    secrets: ['db_pw'],
    replicas: 2,
    constraints: ['node.labels.web == true'],
    database: undefined,
  });
  expect(web?.mounts.map(({ kind, readOnly }) => [kind, readOnly])).toEqual([
    ['volume', false],
    ['bind', true],
    ['anonymous', false],
    ['bind', true],
  ]);
  expect(web?.mounts[1]?.source).toMatch(/^\/.*\/theme$/);
  expect(db).toMatchObject({ database: 'postgres', endpointMode: 'dnsrr' });
  expect(db?.reserves).toEqual(['memory']);
  expect(dump).toMatchObject({ database: undefined, backsUp: 'runs pg_dump', replicas: 0 });
});

test('finds each place with data once, with the service that it belongs to', async () => {
  const data = findData(await readFiles({ 'shop.yml': SHOP }));
  expect(
    data.map(({ name, role, service }) => [name.replace(/^.*\/theme$/, 'theme'), role, service.name]),
  ).toEqual([
    ['uploads', 'data', 'web'],
    ['theme', 'data', 'web'],
    ['web:/cache', 'data', 'web'],
    ['/etc/localtime', 'system', 'web'],
    ['db', 'data', 'db'],
    ['dumps', 'backup', 'dump'],
  ]);
  expect(data[4]?.others).toEqual([{ service: 'dump', path: '/var/lib/postgresql/data' }]);
});

test('names variables without a value, where they are first used', async () => {
  const text =
    'services:\n  web:\n    image: web:$TAG\n    command: "${TAG} ${ZONE:-eu} ${HOST}"\n    environment: [KEY]\n';
  const { variables } = await readFiles({ 'shop.yml': text }, { HOST: '' });
  expect(variables.map(({ name, isSet, position }) => [name, isSet, position.line])).toEqual([
    ['TAG', false, 3],
    ['HOST', true, 4],
    ['KEY', false, 5],
  ]);
});

test('reads env files from the folder of the first compose file, with the quotes that Docker keeps', async () => {
  const text = 'services: { web: { image: web, env_file: web.env, environment: { B: own, C: "" } } }';
  const { services, envFiles } = await readFiles(
    { 'shop.yml': text, 'web.env': '\uFEFFA="quoted"\r\n# no\r\n\r\n  B=file\r\nC=file\r\nD\r\nE' },
    { D: 'shell' },
  );
  expect(services[0]?.environment).toEqual({ A: '"quoted"', B: 'own', C: '', D: 'shell' });
  expect(envFiles).toEqual([expect.stringMatching(/^\/.*\/web\.env$/)]);
});

test('reads files as people save them', async () => {
  const text = 'services:\r\n  web:\r\n    image: web\r\n';
  const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le');
  for (const contents of [text, `\uFEFF${text}`, utf16, Buffer.from(utf16).swap16()])
    expect((await readFiles({ 'shop.yml': contents })).services[0]?.image).toBe('web');
  await expect(readFiles({ 'shop.yml': '' })).rejects.toThrow(/shop\.yml: the file is empty$/);
  await expect(readFiles({ 'shop.yml': 'services:\n\tweb:\n' })).rejects.toThrow(
    /shop\.yml, line 2, column 1: .*[Tt]ab/,
  );
  await expect(readFiles({ 'shop.yml': Buffer.from([0x61, 0xe4]) })).rejects.toThrow(
    /shop\.yml, line 1, column 2: not valid UTF-8/,
  );
  await expect(readFiles({ 'shop.yml': 'a: *b' })).rejects.toThrow(/shop\.yml: .*alias.*b/);
});
