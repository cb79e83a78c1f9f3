import { expect, test } from 'vitest';
import { readFiles, reasonsOf } from './files.ts';

test('names what is not defined, and files that are missing', async () => {
  const shop = await readFiles({
    'shop.yml': `
services:
  db:
    image: postgres
    env_file: [ gone.env ]
    secrets: [ pw ]
    volumes: [ "data:/data" ]
secrets:
  db_pw: { file: ./gone.txt }
`,
  });
  expect(reasonsOf(shop)).toEqual([
    expect.stringMatching(/^env_file: \/.*\/gone\.env: no such file or directory$/),
    expect.stringMatching(/^secret db_pw: \/.*\/gone\.txt is missing$/),
    'service db: "pw" is not defined in the top-level section `secrets` (defined there: db_pw)',
    'service db: "data" is not defined in the top-level section `volumes`',
  ]);
  expect(shop.problems.map(({ isFatal, position }) => [isFatal, position.line])).toEqual([
    [true, 5],
    [true, 9],
    [true, 3],
    [true, 3],
  ]);
});

test('names the place of a single $, and no letter of the password that has it', async () => {
  const text = 'services:\n  db: { image: postgres, environment: { POSTGRES_PASSWORD: "Gehe$!mnis" } }';
  expect(reasonsOf(await readFiles({ 'shop.yml': text }))).toEqual([
    'services.db.environment.POSTGRES_PASSWORD: unescaped $: use $$ for a literal $, or one of the forms ${A}, ${A:-default}, ${A:?message}',
  ]);
});

test('says where Docker deploys something else than the file says', async () => {
  const shop = await readFiles({
    'a.yml': `
services:
  dns:
    image: mysql
    ports: [ "53:53/tcp", "53:53/udp" ]
    privileged: true
    command: echo $(date) \${ZONE:?must-not-be-empty}
    environment: [ "MYSQL_PASSWORD=/run/secrets/pw", "HOST:db" ]
`,
    'b.yml': 'services: { dns: { image: mysql } }',
  });
  expect(shop.problems.filter(({ isFatal }) => isFatal)).toEqual([]);
  expect(reasonsOf(shop)).toEqual([
    expect.stringContaining('Docker reads the hyphen in ${ZONE:?must-not-be-empty} as a default'),
    'service dns: Swarm ignores the field `privileged`',
    'service dns: the environment entry HOST:db sets nothing: write NAME=value',
    expect.stringContaining('port 53/tcp is dropped'),
    expect.stringContaining('MYSQL_PASSWORD is the text /run/secrets/pw'),
  ]);
});
