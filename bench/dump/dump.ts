// The drill of a dump alone, in turns with a script that starts the same server on a running engine and loads the dump with its own client.
// `GIB=n` is the size. `ONLY=postgres.sql,mongo` selects formats by the beginning of their names.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openLab } from '../../src/lab/open.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { Scope } from '../../src/support/scope.ts';
import { writeImageArchive } from '../../test/support/image-archive.ts';
import { MAIN } from '../../test/support/program.ts';
import { against, id } from '../measure.ts';
import { DRILL_PROCESS, watchMemory } from '../peak-memory.ts';
import { type Format, type Server, SERVERS } from './servers.ts';

/** Of 200 bytes each. */
const ROWS = Math.round((Number(process.env['GIB'] ?? 1) * 2 ** 30) / 200);
const ONLY = (process.env['ONLY'] ?? '').split(',');

const START = `docker run --detach --name "$NAME" --network none --env ROWS \
  --env POSTGRES_HOST_AUTH_METHOD=trust --env MYSQL_ALLOW_EMPTY_PASSWORD=yes --env MYSQL_DATABASE=shop "$IMAGE" $COMMAND
until docker exec "$NAME" bash -c "$IS_READY"; do sleep 0.1; done`;
const REMOVE = 'docker rm --force --volumes "$NAME"';
const INSIDE = 'docker exec -i "$NAME" bash -eo pipefail -c "$SCRIPT"';

type Shell = (script: string, env?: Readonly<Record<string, string>>) => Promise<unknown>;

export async function dump(): Promise<void> {
  await using lab = await openLab({ images: [] });
  for (const server of SERVERS) {
    const formats = Object.entries(server.formats).filter(([name]) =>
      ONLY.some((one) => name.startsWith(one)),
    );
    if (formats.length > 0) await measureServer(lab.host, server, formats);
  }
}

async function measureServer(
  host: string,
  server: Server,
  formats: readonly (readonly [string, Format])[],
): Promise<void> {
  await using scope = new Scope();
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  scope.defer('the dumps', () => rm(cwd, { recursive: true, force: true }));
  const NAME = `swarm-drill-bench-${id()}`;
  const fixed = {
    DOCKER_HOST: host,
    NAME,
    IMAGE: NAME,
    COMMAND: server.command ?? '',
    IS_READY: server.isReady,
  };
  const shell: Shell = (script, env) =>
    runProgram('bash', ['-eo', 'pipefail', '-c', script], { cwd, env: { ...fixed, ...env } });

  // The image has the name of this benchmark, so that it replaces none on the engine.
  await writeImageArchive([{ ...server.image, names: [`${NAME}:latest`] }], join(cwd, 'image.tar'));
  await shell('docker load --input image.tar');
  scope.defer('the image', () => shell('docker rmi --force "$IMAGE"'));

  for (const [size, rows] of Object.entries({ small: Math.round(ROWS / 10), large: ROWS }))
    await writeDumps(shell, server, formats, { size, rows });
  for (const [name, format] of formats) {
    const [small, large] = [`small/${name}`, `large/${name}`];
    const drill = (path: string) => drillDump(cwd, path, server.needsArchive && NAME);
    // This also fills the cache.
    const ofSmall = await drill(small);
    let ofLarge = 0;
    const { ours, plain, ratio } = await against(
      name,
      async () => (ofLarge = Math.max(ofLarge, await drill(large))),
      () =>
        shell(
          `trap '${REMOVE}' EXIT; ${START}\n${format.isDirectory ? `tar -cC ${large} . | ${INSIDE}` : `${INSIDE} <${large}`}`,
          { SCRIPT: format.load },
        ),
    );
    console.log(
      `${name}: ${ours.toFixed(1)} s against ${plain.toFixed(1)} s by hand, × ${ratio.toFixed(2)} (target: at most ${(1.1 * plain + 10).toFixed(1)} s); ` +
        `${ofLarge.toFixed(0)} MiB of memory, and ${ofSmall.toFixed(0)} MiB with a tenth of the rows`,
    );
    await rm(join(cwd, large), { recursive: true });
  }
}

async function writeDumps(
  shell: Shell,
  { fill }: Server,
  formats: readonly (readonly [string, Format])[],
  { size, rows }: { readonly size: string; readonly rows: number },
): Promise<void> {
  await using scope = new Scope();
  scope.defer('the server', () => shell(REMOVE));
  await shell(`mkdir ${size}; ${START}\n${INSIDE}`, { ROWS: String(rows), SCRIPT: fill });
  for (const [name, { write, isDirectory }] of formats) {
    const path = `${size}/${name}`;
    await shell(isDirectory ? `mkdir ${path}; ${INSIDE} | tar -xC ${path}` : `${INSIDE} >${path}`, {
      SCRIPT: write,
    });
  }
}

/** Returns the memory of the drill's process, in MiB. @param image in `image.tar`, which only a drill file can name */
async function drillDump(cwd: string, path: string, image: string | undefined): Promise<number> {
  if (image !== undefined) {
    await mkdir(join(cwd, 'drills'), { recursive: true });
    await writeFile(
      join(cwd, 'drills/alone.drill.yml'),
      JSON.stringify({
        from: { directory: join(cwd, path, '..') },
        restore: { db: { load: path.replace(/^\w+/, ''), image } },
        images: '../image.tar',
      }),
    );
  }
  // Without history, or the large dump would be compared with the small one.
  await rm(join(cwd, 'reports'), { recursive: true, force: true });
  using memory = watchMemory(join(MAIN, '../..', DRILL_PROCESS));
  await runProgram(process.execPath, [MAIN, 'run', image === undefined ? path : 'alone'], { cwd });
  return memory.peak;
}
