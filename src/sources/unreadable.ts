// Backups that only the program reads that wrote them. They are named as what they are: "no backup" would lead nowhere.
import { ENCRYPTION } from '../support/file-extensions.ts';
import { count } from '../support/count.ts';
import { type DrillError, finding } from '../support/errors.ts';
import type { Store } from './store.ts';

/** By the names of their files. */
const FORMATS: readonly (readonly [name: RegExp, what: string])[] = [
  [/(?:^|\/)duplicati-[^/]*\.zip/, 'a backup made by Duplicati, which only Duplicati can read'],
  [/(?:^|\/)kopia\.repository/, 'a repository made by Kopia, which only Kopia can read'],
  [
    /(?:^|\/)duplicity-[^/]*\.(?:difftar|manifest|sigtar)/,
    'a backup made by duplicity, which only duplicity can read',
  ],
];

/** Whether it is packed in a way that no drill unpacks. */
export const isPacked = (path: string): boolean => PACKED.test(path);
const PACKED = /\.(rar|(?:zip|7z)(?=\.\d))(?:\.\d+)?$/i;

/** A drill decrypts those of GPG and age, and `init` can't look into them. */
const ENCRYPTED = new RegExp(String.raw`\.(?:sql|dump|dmp|psql|bak)(?:\.\w+)?(?:${ENCRYPTION}|\.enc)$`, 'i');

/** Returns what is there as an object of "has": `3 rar files, which swarm-drill cannot read`; undefined if no file is known to be such a backup. */
export function describeUnreadable(paths: readonly string[]): string | undefined {
  const known = FORMATS.find(([name]) => paths.some((path) => name.test(path)));
  if (known) return known[1];
  const encrypted = paths.filter((path) => ENCRYPTED.test(path));
  const isKnown = encrypted.some((path) => !/\.enc$/i.test(path));
  if (encrypted.length > 0)
    return `${count(encrypted.length, 'encrypted dump')}${isKnown ? ': specify one here, and set `key` in `from`' : ', which swarm-drill cannot read'}`;
  const [[kind, files] = []] = [
    ...Map.groupBy(paths, (path) => PACKED.exec(path)?.[1]?.toLowerCase()),
  ].filter(([ending]) => ending !== undefined);
  return files && `${count(files.length, `${kind} file`)}, which swarm-drill cannot read`;
}

/** Only a directory has dumps as they are. */
const DUMP = /\.(?:sql|dump|dmp|psql|bak)(?:\.\w+)?$/i;

/** The finding for a store without a backup that can be read. */
export function noBackupIn({ name, others = [] }: Pick<Store, 'name' | 'others'>): DrillError {
  const dumps = others.filter((path) => DUMP.test(path) && !ENCRYPTED.test(path)).length;
  const unreadable = describeUnreadable(others);
  if (dumps === 0 && unreadable === undefined)
    return finding(`no backup was found in the backup source (${name})`, {
      code: 'not-in-store',
      hint: 'Correct the location of the backup (`from` in the drill file, or `init --from`), or make a backup first.',
    });
  const [has, hint] =
    dumps > 0
      ? [
          `${count(dumps, 'dump')}, but \`from.archives\` reads only tar, zip and 7z files`,
          'In the drill file, set `from.fetch` to a command that copies the dumps to a local directory. Then set `from.directory` to that directory.',
        ]
      : [
          unreadable,
          'In the drill file, set `from.fetch` to a command that extracts the backup to a local directory. Then set `from.directory` to that directory.',
        ];
  return finding(`the backup source (${name}) has ${has}`, { code: 'not-in-store', hint });
}
