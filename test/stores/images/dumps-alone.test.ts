// Dumps alone that need an image with an extension, or a server that is several major versions old.
import { appendFile, cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { openProject, outcome } from '../../dumps/support/project.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { OF_MAKERS, OLD_SERVERS, TIMESCALE, WITH_EXTENSIONS } from '../support/makers.ts';
import { makeBackups } from '../support/production.ts';
import { image, scriptOf } from '../support/servers.ts';

const project = await openProject();

const IMAGES = {
  'photos-dump': 'pgvector/pgvector:pg17',
  'maps-dump': 'postgis/postgis:17-3.5',
  'meter-dump': TIMESCALE,
  dump: 'redis:6.2',
  'chat-dump': 'mongo:4.2',
};

let output: string;
beforeAll(async () => {
  const dumps = join(project.path, 'dumps');
  const ofPostgres = await makeBackups(WITH_EXTENSIONS, 'extensions');
  await cp(await makeBackups(OLD_SERVERS, 'old'), dumps, { recursive: true });
  for (const name of ['photos.sql', 'maps.dump', 'meter.dump'])
    await cp(join(ofPostgres, name), join(dumps, name));
  const named = (name: string) => OF_MAKERS.find(({ names }) => names.includes(name)) ?? expect.fail(name);
  await writeImageArchive(
    [
      { ...named('postgres:17'), names: [IMAGES['photos-dump']] },
      named(IMAGES['maps-dump']),
      named(TIMESCALE),
      { ...named('redis:6'), names: [IMAGES.dump] },
      image('mongo:4.2', 'mongo', scriptOf('entrypoints/mongo'), { base: OLD_SERVERS, cmd: ['mongod'] }),
    ],
    join(project.path, 'images.tar'),
  );
  const init = await project.swarmDrill('init', '--from', 'dumps');
  for (const name of await readdir(join(project.path, 'drills')))
    await appendFile(join(project.path, 'drills', name), 'images: ../images.tar\n');
  output = `${init.output}\n${(await project.swarmDrill('run')).output}`;
});

test.for(Object.entries(IMAGES))('%s is recovered with %s', async ([drill, name]) => {
  const report = await project.report(drill).catch(() => expect.fail(output));
  expect(outcome(report)).toMatch(/^recovered: .*no application was tested/);
  expect(report.title).toBe(`restore of a dump into ${name}`);
});
