// What `validate` and the report say about the copies of files.
import { defineFindings, type Finding } from '../../../model/finding.ts';
import { yamlLine } from '../../../support/yaml.ts';
import type { FileWithCopy, Where } from './find-copies.ts';

interface Needed {
  readonly subject: string;
  readonly hasSecrets: boolean;
}

interface Stated {
  readonly name: string;
  readonly ciSecret?: string | undefined;
}

/** `variables` is empty unless the file has variables. */
type Differing = Needed & Where & { readonly variables: readonly string[]; readonly more: number };

export const found = defineFindings({
  'file-copy-missing': (file: Needed) => withUsualAdvice(file, noCopy(file)),
  'file-copy-unreadable': (file: Needed & { error: string }) =>
    withUsualAdvice(file, noCopy(file, file.error)),
  'file-copy-lacks-secrets': (file: Needed & { variables: readonly string[] }) =>
    withUsualAdvice(
      file,
      noCopy(
        file,
        file.variables.length === 0
          ? 'the version in git is different'
          : `git does not have the current value of ${file.variables.join(', ')}`,
      ),
    ),
  'file-copy-too-large': (file: Needed & { backupPath: string; limitBytes: number }) => ({
    text: noCopy(
      file,
      `\`copies\` names a file that is larger than the limit of ${file.limitBytes / 2 ** 20} MiB (${file.backupPath} in the backup)`,
    ),
    advice: adviseOnPath(file.subject),
  }),
  'file-copy-is-directory': (file: Needed & { backupPath: string }) => ({
    text: noCopy(file, `\`copies\` names a directory instead of a file (${file.backupPath} in the backup)`),
    advice: adviseOnPath(file.subject),
  }),
  'file-copy-differs': (file: Differing) => {
    const { subject, variables, more } = file;
    const names =
      variables.length === 0 ? '' : `: ${variables.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
    return withUsualAdvice(file, `${subject} differs from its copy ${describeWhere(file)}${names}`);
  },
  'file-copies-unverifiable': ({ files }: { files: readonly Stated[] }) =>
    files.map(describeStated).join('; '),
  'no-secret-files': () => 'no secrets were found in the local files that the services need',
});

export const NAME = 'secret files are backed up or kept elsewhere';

export const DOES_NOT_PROVE =
  'that git is pushed, or that the backup and its password are on another machine';

const noCopy = ({ subject, hasSecrets }: Needed, reason?: string): string =>
  `${subject} ${hasSecrets ? 'has secrets that a restore needs' : 'is needed for a restore'}, but no current copy of it was found${reason === undefined ? ' in git or the backup' : `: ${reason}`}`;

const describeStated = ({ name, ciSecret }: Stated): string =>
  `${name} is ${ciSecret === undefined ? 'stored elsewhere according to `copies` in the drill file' : `expected in the CI secret ${ciSecret}`}, but the drill cannot verify that copy`;

function describeWhere({ isInGit, backupPath }: Where): string {
  if (isInGit) return 'in git';
  return backupPath === undefined
    ? 'at the location that the drill file lists under `copies`'
    : `in the backup as ${backupPath}`;
}

const SHOWN_VARIABLES = 10;

/** Returns undefined unless the copy is missing or outdated. */
export function findingOfCopy({ name: subject, hasSecrets, copy }: FileWithCopy): Finding | undefined {
  const file = { subject, hasSecrets };
  if (copy.is === 'other') {
    const variables = copy.variables.slice(0, SHOWN_VARIABLES);
    const more = copy.variables.length - variables.length;
    return found('file-copy-differs', { ...file, ...copy.where, variables, more });
  }
  if (copy.is !== 'missing') return undefined;
  const { error, outdatedInGit, named } = copy;
  if (error !== undefined) return found('file-copy-unreadable', { ...file, error });
  if (outdatedInGit) return found('file-copy-lacks-secrets', { ...file, variables: outdatedInGit });
  if (!named) return found('file-copy-missing', file);
  const { backupPath, limitBytes } = named;
  return limitBytes === undefined
    ? found('file-copy-is-directory', { ...file, backupPath })
    : found('file-copy-too-large', { ...file, backupPath, limitBytes });
}

export function describeCopy(file: FileWithCopy): string {
  const { name, hasSecrets, copy } = file;
  if (copy.is === 'same') return `${name} is ${describeWhere(copy.where)}`;
  if (copy.is === 'stated') return describeStated({ name, ciSecret: copy.ciSecret });
  // The text of a finding with advice would lose the full stop of the error.
  if (copy.is === 'missing' && copy.error !== undefined)
    return noCopy({ subject: name, hasSecrets }, copy.error);
  return findingOfCopy(file)?.text ?? name;
}

export const describeCopies = (files: readonly FileWithCopy[]): string => files.map(describeCopy).join('; ');

const adviseOnPath = (name: string): string =>
  `Under \`copies\` in the drill file, set \`backup\` to the full path of the backed-up copy of ${name}`;

const hasWrongPath = ({ copy }: FileWithCopy): boolean => copy.is === 'missing' && copy.named !== undefined;

/** For files whose copy is missing or outdated. */
export function adviseOnCopies(files: readonly FileWithCopy[]): string {
  const others = files.filter((file) => !hasWrongPath(file));
  return [
    ...files.filter(hasWrongPath).map(({ name }) => adviseOnPath(name)),
    ...(others.length > 0 ? [usualAdvice(others)] : []),
  ].join('. ');
}

const withUsualAdvice = ({ subject: name, hasSecrets }: Needed, text: string) => ({
  text,
  advice: usualAdvice([{ name, hasSecrets }]),
});

function usualAdvice(files: readonly Pick<FileWithCopy, 'name' | 'hasSecrets'>[]): string {
  const copies = Object.fromEntries(files.map(({ name }) => [name, '<where a copy is>']));
  const place = files.some(({ hasSecrets }) => hasSecrets) ? 'the backup' : 'git or in the backup';
  return `Keep a current copy of ${files.length === 1 ? files[0]?.name : 'each of these files'} in ${place}. If you already keep a copy elsewhere, add \`${yamlLine({ copies })}\` to the drill file`;
}
