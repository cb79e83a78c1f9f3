// A project for the bench: pictures, rows that name them, other rows, a web server, and a backup of it all.
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

export const DRILL = 'album';

export interface Size {
  readonly files: number;
  /** With those that name the files. */
  readonly rows: number;
}

/** A whole PNG of one pixel. */
const PICTURE = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg==',
  'base64',
);

/** In folders of 1,000, as applications keep them. */
const pathOf = (n: number): string => `${Math.floor(n / 1000)}/picture-${n}.png`;

/** Writes compose file and drill in JSON, which is YAML. */
export async function writeProject(home: string, size: Size): Promise<void> {
  const services = {
    db: {
      image: 'postgres:17',
      environment: { POSTGRES_PASSWORD: 'bench', POSTGRES_DB: 'album' },
      volumes: ['db:/var/lib/postgresql/data'],
    },
    web: {
      image: 'python:3.13',
      command: ['python3', '-m', 'http.server', '--directory', '/srv/uploads', '8000'],
      init: true,
      ports: ['8000:8000'],
      volumes: ['uploads:/srv/uploads'],
    },
  };
  const drill = {
    compose: { album: '../album.yml' },
    from: { directory: '../backup' },
    restore: { db: { postgres: 'album.sql' }, uploads: { files: 'uploads' } },
    expect: [{ sql: 'select count(*) from pictures', equals: size.files }],
  };
  await mkdir(join(home, 'drills'), { recursive: true });
  await writeFile(join(home, 'album.yml'), JSON.stringify({ services, volumes: { db: {}, uploads: {} } }));
  await writeFile(join(home, `drills/${DRILL}.drill.yml`), JSON.stringify(drill));
  for (let n = 0; n < size.files; n++) {
    const file = join(home, 'backup/uploads', pathOf(n));
    if (n % 1000 === 0) mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, PICTURE);
  }
  await writeFile(join(home, 'backup/album.sql'), dump(size));
}

function* dump({ files, rows }: Size): Generator<string> {
  yield* table('pictures', 'path', files, pathOf);
  yield* table('comments', 'text', rows - files, (n) => (n % 2 === 0 ? `comment number ${n}` : `word${n}`));
}

const ROWS_AT_ONCE = 10_000;

/** The rows are a second apart, and the last one is of now. */
function* table(name: string, column: string, rows: number, value: (n: number) => string): Generator<string> {
  const now = Date.now();
  const row = (n: number): string =>
    `${n}\t${value(n)}\t${new Date(now - (rows - n) * 1000).toISOString()}\n`;
  yield `CREATE TABLE public.${name} (id bigint NOT NULL, ${column} text, created_at timestamptz);\n`;
  yield `COPY public.${name} (id, ${column}, created_at) FROM stdin;\n`;
  for (let first = 0; first < rows; first += ROWS_AT_ONCE)
    yield Array.from({ length: Math.min(ROWS_AT_ONCE, rows - first) }, (_, n) => row(first + n)).join('');
  yield `\\.\nALTER TABLE public.${name} ADD PRIMARY KEY (id);\n`;
}
