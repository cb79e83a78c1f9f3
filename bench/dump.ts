// `run <dump>` in turns with a script that starts the same server in the same kind of lab, and pipes the dump to psql. `GIB=n` is the size.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { debianImage } from '../src/lab/image/debian.ts';
import { postgresImage } from '../src/lab/image/recipes.ts';
import { openLab } from '../src/lab/open.ts';
import { runProgram } from '../src/support/program/command.ts';
import { Scope } from '../src/support/scope.ts';
import { dumpEnd, dumpHead } from '../test/own-backup/support/dump.ts';
import { MAIN } from '../test/support/program.ts';
import { against, id } from './measure.ts';
import { DRILL_PROCESS, watchMemory } from './peak-memory.ts';

/** Of 200 bytes each. */
const ROWS = Math.round((Number(process.env['GIB'] ?? 1) * 2 ** 30) / 200);

const WRITE = `{
  printf '%s' "$HEAD"
  echo 'CREATE TABLE public.orders (id integer NOT NULL, note text);'
  echo 'COPY public.orders (id, note) FROM stdin;'
  head -c $(($1 * 144)) /dev/urandom | base64 -w 192 | nl -w 1
  printf '%s\\n' '\\.' 'ALTER TABLE ONLY public.orders ADD PRIMARY KEY (id);' "$END"
} >"$0"`;

const BY_HAND = `docker run --detach --name "$NAME" --network none --env POSTGRES_HOST_AUTH_METHOD=trust --volume /var/lib/postgresql/data "$NAME"
trap 'docker rm --force --volumes "$NAME"' EXIT
until docker exec "$NAME" pg_isready -q -h 127.0.0.1; do sleep 0.1; done
docker exec -i "$NAME" psql -q -U postgres -v ON_ERROR_STOP=1 <large.sql`;

export async function dump(): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  try {
    await measure(cwd);
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

async function measure(cwd: string): Promise<void> {
  for (const [name, rows] of Object.entries({ 'small.sql': Math.round(ROWS / 10), 'large.sql': ROWS }))
    await runProgram('bash', ['-ec', WRITE, name, String(rows)], {
      cwd,
      env: { HEAD: dumpHead, END: dumpEnd },
    });
  const drill = (name: string) => runProgram(process.execPath, [MAIN, 'run', name], { cwd });
  const memoryOf = async (name: string): Promise<string> => {
    using memory = watchMemory(DRILL_PROCESS);
    await drill(name);
    return `${memory.peak.toFixed(0)} MiB`;
  };
  // These also fill the cache.
  const [small, large] = [await memoryOf('small.sql'), await memoryOf('large.sql')];
  // The script finds its engine running, and the image loaded. The drill starts a lab of its own.
  await using lab = await openLab({ images: [] });
  const env = { DOCKER_HOST: lab.host, NAME: `swarm-drill-bench-${id()}` };
  const changes = (postgresImage.debian.changes ?? []).flatMap((one) => ['--change', one]);
  await runProgram('docker', ['import', ...changes, await debianImage(postgresImage), env.NAME], { env });
  await using scope = new Scope();
  scope.defer('the image', () => runProgram('docker', ['rmi', env.NAME], { env }));
  const { ours, plain } = await against(
    'a dump alone',
    () => drill('large.sql'),
    () => runProgram('bash', ['-ec', BY_HAND], { cwd, env }),
  );
  console.log(
    `dump: ${ours.toFixed(1)} s against ${plain.toFixed(1)} s by hand (target: at most ${(1.1 * plain + 10).toFixed(1)} s); ` +
      `${large} of memory, and ${small} with a tenth of the rows`,
  );
}
