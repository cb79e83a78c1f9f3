// MinIO, from a folder that `mc mirror` has written: of all buckets, or of one.
import { posix } from 'node:path';
import { count } from '../../support/count.ts';
import { finding } from '../../support/errors.ts';
import type { DataStore } from '../data-store.ts';
import type { RunningContainer } from '../database.ts';
import { type BackupInStore, called, type FindBackups, type ListedFile } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

// Its image has a shell and coreutils, and neither grep nor find.

/** An address can't have every password in it. Without a server that answers, mc would mirror into a folder called `here`. */
const SIGN_IN = `set -e
export MC_CONFIG_DIR=$(mktemp -d)
printf '%s\\n' "$MINIO_USER" "$MINIO_PASSWORD" | mc alias set here "http://127.0.0.1:$MINIO_PORT" >/dev/null
mc ls here >/dev/null`;

/** What has a file at its top is one bucket. */
const MIRROR = `${SIGN_IN}
bucket=$INTO
for one in "$BACKUP"/*; do if [ -f "$one" ]; then bucket=\${INTO:-$FOLDER}; fi; done
mirror() {
  mc mb --ignore-existing "here/$2" >/dev/null
  mc mirror --overwrite --quiet "$1" "here/$2" >/dev/null
}
if [ -n "$bucket" ]; then mirror "$BACKUP" "$bucket"; else
  for one in "$BACKUP"/*/; do mirror "$one" "$(basename "$one")"; done
fi`;

const COUNT = `${SIGN_IN}
mc ls here | while read -r line; do
  bucket=\${line##* }
  echo "$(mc ls --recursive --json "here/$bucket" | wc -l) \${bucket%/}"
done`;

const MC_MIRROR: Tool = {
  name: 'mc',
  needs: 'running',
  async restore({ path, entries, into = '', copy, run }) {
    // mc renames an object when it has all of it.
    const { length } = [...entries].filter((one) => one.path.endsWith('.part.minio'));
    if (length > 0)
      throw finding(
        `${path}: \`mc mirror\` was interrupted, and left ${count(length, 'object')} incomplete`,
        {
          code: 'damaged-dump',
          hint: 'Check the log of the backup job, and run `mc mirror` again. Then remove the files that end with .part.minio from the backup.',
        },
      );
    await copy();
    await run({ command: MIRROR, env: { INTO: into, FOLDER: posix.basename(path) } });
  },
};

/** The image names a secret for each by itself, such as `access_key`, which need not be there. */
async function readSetting(container: RunningContainer, names: readonly string[]): Promise<string> {
  for (const name of names) {
    const file = await container.setting(`${name}_FILE`);
    const inFile = file && (await container.read(posix.resolve('/run/secrets', file)));
    const value = inFile || (await container.setting(name).catch(() => ''));
    if (value !== '') return value.trim();
  }
  return 'minioadmin';
}

const DATED = /\d{4}-?\d\d-?\d\d/;

const findMirrors: FindBackups = (files, services) => {
  const buckets = services
    .flatMap(({ environment }) => Object.entries(environment))
    .flatMap(([name, value]) => (/BUCKETS?(?:_NAME)?$/i.test(name) ? value.split(/[,;]/) : []));
  const named = called(/\/(?:[^/]*minio[^/]*|s3|buckets?)$/i)(files, services);
  const ofBuckets = files.filter(
    ({ path, type }) => type === 'directory' && buckets.includes(posix.basename(path)),
  );
  return (named.length > 0 ? named : ofBuckets).flatMap(({ path }) => describeMirror(path, files, buckets));
};

function describeMirror(
  folder: string,
  all: readonly ListedFile[],
  buckets: readonly string[],
): BackupInStore[] {
  const files = all.filter(({ path }) => path.startsWith(`${folder}/`));
  const tops = [...new Set(files.map(({ path }) => path.slice(folder.length + 1).split('/')[0] ?? ''))];
  // The files of the server itself are no objects.
  if (tops.includes('.minio.sys')) return [];
  const name = posix.basename(folder);
  const hasFile = files.some(({ path, type }) => type === 'file' && posix.dirname(path) === folder);
  const isOne = hasFile || (buckets.includes(name) && !tops.some((top) => buckets.includes(top)));
  if (!isOne && tops.length > 0 && tops.every((top) => DATED.test(top)))
    return tops.flatMap((top) => describeMirror(`${folder}/${top}`, files, buckets));
  const into = buckets.includes(name) ? name : (buckets[0] ?? 'TODO-bucket');
  const number = files.filter(({ type }) => type === 'file').length;
  return [{ path: folder, ...(isOne && { into }), ...(number > 0 && { number }) }];
}

export const MINIO: DataStore = {
  name: 'MinIO',
  images: /^minio$/,
  data: /^\/(?:data\d*|export|bitnami\/minio\/data)\/?$/,
  findBackups: findMirrors,
  writtenBy: 'mc mirror',
  tool: () => MC_MIRROR,
  notReady: /Server not initialized/i,
  login: async (container, { run, environment }) => ({
    MINIO_USER: await readSetting(container, ['MINIO_ROOT_USER', 'MINIO_ACCESS_KEY']),
    MINIO_PASSWORD: await readSetting(container, ['MINIO_ROOT_PASSWORD', 'MINIO_SECRET_KEY']),
    MINIO_PORT:
      /--address[= ]+\S*:(\d+)/.exec(run)?.[1] ?? environment['MINIO_ADDRESS']?.split(':').at(-1) ?? '9000',
  }),
  async databasesIn({ path, into, entries }) {
    if (into !== undefined) return [into];
    return [
      posix.basename(path),
      ...new Set(Iterator.from(entries).map((one) => one.path.split('/')[0] ?? '')),
    ];
  },
  count: { command: COUNT, kind: 'tables', part: 'bucket', unit: 'objects' },
};
