// The words of the checks that compare a volume or bind mount with production's manifest.
import type { Access } from '../../../../model/access.ts';
import { defineFindings, type Finding } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';
import { formatSize } from '../../../../support/size.ts';

interface AtPath {
  readonly subject: string;
  /** It begins with the name of the mount, and has `…` in place of private names. */
  readonly path: string;
}

interface Files extends AtPath {
  readonly files: number;
  /** Undefined where the sentence does not show the size, as for a single file. */
  readonly bytes?: number | undefined;
}

type WholeMount = Omit<Files, 'path'> & { readonly isBindMount: boolean };

const amountOf = ({ files, bytes = 0 }: Pick<Files, 'files' | 'bytes'>): string =>
  `${count(files, 'file')} (${formatSize(bytes)})`;

const filesAre = (one: Files): string =>
  one.files === 1 ? `${one.path} is` : `${amountOf(one)} in ${one.path} are`;

const nameMount = ({ subject, isBindMount }: WholeMount): string =>
  `the ${isBindMount ? 'bind mount' : 'volume'} ${subject}`;

const describeEmptyDirectory = (path: string): string =>
  `the directory ${path} is missing: production had it, without files so far`;

const describeDamaged = (one: Files, what: string): string =>
  `${filesAre(one)} damaged: the ${what} differs from production's, and the modification time is the same`;

const symlinksAre = ({ files, path }: Files): string =>
  files === 1 ? `the symlink ${path} is` : `${count(files, 'symlink')} in ${path} are`;

/** Of one of the files. */
type AccessChange = Partial<Readonly<Record<'original' | 'restored', Access>>>;

function describeLostAccess({ files, path, original, restored }: Files & AccessChange): string {
  const ownerOf = (access?: Access): string => `${access?.[0]}:${access?.[1]}`;
  const [what, before, after] =
    ownerOf(original) === ownerOf(restored)
      ? ['permissions', `mode ${original?.[2].toString(8)}`, restored?.[2].toString(8)]
      : ['owner', `owner ${ownerOf(original)}`, ownerOf(restored)];
  return files === 1
    ? `${path} has lost its ${what}: production had ${before}, and the backup has ${after}`
    : `${count(files, 'file or directory', 'files and directories')} in ${path} have lost their ${what}: for example, production had ${before}, and the backup has ${after}`;
}

type InMount = Pick<Files, 'subject' | 'files'>;

const KEEP_SYMLINKS =
  'Make the backup job copy symlinks as symlinks, for example with `cp -a`, `rsync -a`, `zip -y`, or `tar` without `-h`';

export const found = defineFindings({
  'production-directory-missing': (one: Files) =>
    one.files === 0
      ? describeEmptyDirectory(one.path)
      : `the directory ${one.path} is missing: production had ${amountOf(one)} in it`,
  'production-mount-not-restored': (one: WholeMount) =>
    `${nameMount(one)} is not restored, but production had ${amountOf(one)} in it`,
  'production-mount-not-defined': (one: WholeMount) => ({
    text:
      one.files === 0
        ? describeEmptyDirectory(one.subject)
        : `${nameMount(one)} is not restored, because the compose files of the drill do not define it. Production had ${amountOf(one)} in it`,
    advice:
      'Add it to the compose files, and add a target for it under `restore` in the drill file. If this data is not needed, run the suggested `accept` command',
  }),
  'production-secret-file-missing': ({ path }: AtPath) =>
    `the key or secret file ${path} is missing: production had it`,
  'production-files-missing': (one: Files) =>
    `${filesAre(one)} missing: production had ${one.files === 1 ? 'it' : 'them'}`,
  'production-files-emptied': (one: Files) => `${filesAre(one)} empty: production had data there`,
  'files-older-than-production': (one: Files) =>
    `${filesAre(one)} missing or outdated: the backup has an older state than production had`,
  'files-smaller-than-production': (one: Files) => `${filesAre(one)} smaller than in production`,
  'file-size-differs-from-production': (one: Files) => describeDamaged(one, 'size'),
  'file-hash-differs-from-production': (one: Files) => describeDamaged(one, 'hash'),
  'production-symlinks-missing': (one: Files) => ({
    text: `${symlinksAre(one)} missing: production had ${one.files === 1 ? 'it' : 'them'}`,
    advice: KEEP_SYMLINKS,
  }),
  'production-symlinks-replaced': (one: Files) => ({
    text: `${symlinksAre(one)} replaced by ${one.files === 1 ? 'a file or directory' : 'files or directories'} in the backup`,
    advice: KEEP_SYMLINKS,
  }),
  'production-access-lost': (one: Files & AccessChange) => ({
    text: describeLostAccess(one),
    advice:
      'Make the backup job keep owners and permissions: run it as root, with `cp -a`, `rsync -a --numeric-ids` or `tar`. If the service corrects them when it starts, run the suggested `accept` command',
  }),
  'production-files-zeroed': (one: Files) => ({
    text: `${filesAre(one)} filled with null bytes: production had data there`,
    advice: 'Keep the older backups, and check the disk and the program that the backup job copies with',
  }),
  'secret-files-may-be-zeroed': (one: Files) => ({
    text: `${filesAre(one)} filled with null bytes, and this older manifest does not say whether production had data there`,
    advice:
      'Look at the file in production. If it has data, the backup is damaged. If not, update swarm-drill in production, or run the suggested `accept` command',
  }),
  'production-directory-mostly-missing': (one: Files) => ({
    text: `${filesAre(one)} missing, which is over half of what production had there`,
    cause: 'production deleted or replaced them between the manifest and the backup',
    advice:
      'Look at the directory in production. If it still has the files, fix the backup job. If they were deleted on purpose, run the suggested `accept` command',
  }),
  'files-assumed-deleted': ({ subject, files }: InMount) =>
    `${subject}: ${count(files, 'missing file is', 'missing files are')} assumed to have been deleted between the manifest and the backup; the next manifest decides`,
  'files-assumed-edited': ({ subject, files }: InMount) =>
    `${subject}: ${count(files, 'smaller file is', 'smaller files are')} assumed to have been edited between the manifest and the backup; the next manifest decides`,
  'files-changed-after-manifest': ({ subject, files }: InMount) =>
    `${subject}: ${count(files, 'file was', 'files were')} created or renamed between the manifest and the backup; that is not counted as a loss`,
  'owners-differ-from-production': ({ subject, files }: InMount) =>
    `${subject}: ${count(files, 'file or directory has', 'files and directories have')} another owner or mode than in production; production's owner has lost no access`,
  'symlinks-not-compared': ({ subject, files }: InMount) =>
    `${subject}: ${count(files, 'symlink is', 'symlinks are')} not compared with production: a restore from a bucket or another remote directory has no symlinks`,
  'production-mount-not-listed': ({ reason }: { reason: string }) => reason,
  'production-mount-empty': () => 'production had no file in it',
});

export const nameOfMountCheck = (mount: string): string =>
  `${mount}: nothing is missing compared with production`;

export const MOUNT_DOES_NOT_PROVE =
  "that each file has production's contents: only a sample is compared by hash";

export const UNSTORED_SYMLINKS = 'symlinks, which a restore from a remote directory does not have';

export const describeComparedFiles = (files: number, hashed: number, withoutOwner: number): string =>
  `compared ${count(files, 'file')} with production, ${hashed} of them by hash` +
  (withoutOwner === 0
    ? ''
    : `; the owners of ${withoutOwner} were not compared, because this kind of restore does not list them`);

/** For a mount that several nodes have. */
export const onNode = (text: string, node: string): string => `${text} (node ${node})`;

export const foundOnNode = <T extends Finding>(finding: T, node: string): T => ({
  ...finding,
  text: onNode(finding.text, node),
  params: { ...finding.params, node },
});
