// The words of the checks that compare a volume or bind mount with production's manifest.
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
  'files-changed-after-manifest': ({ subject, files }: { subject: string; files: number }) =>
    `${subject}: ${count(files, 'file was', 'files were')} created or deleted between the manifest and the backup; that is not counted as a loss`,
  'production-mount-not-fully-listed': ({ subject, reason }: { subject: string; reason: string }) =>
    `${subject} is not fully compared with production: ${reason}`,
  'production-mount-not-listed': ({ reason }: { reason: string }) => reason,
  'production-mount-empty': () => 'production had no file in it',
});

export const nameOfMountCheck = (mount: string): string =>
  `${mount}: nothing is missing compared with production`;

export const MOUNT_DOES_NOT_PROVE =
  "that each file has production's contents: only a sample is compared by hash";

export const describeComparedFiles = (files: number, hashed: number): string =>
  `compared ${count(files, 'file')} with production, ${hashed} of them by hash`;

/** For a mount that several nodes have. */
export const onNode = (text: string, node: string): string => `${text} (node ${node})`;

export const foundOnNode = <T extends Finding>(finding: T, node: string): T => ({
  ...finding,
  text: onNode(finding.text, node),
  params: { ...finding.params, node },
});
