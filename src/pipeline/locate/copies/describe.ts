// What `validate` and the report say about the copies of files.
import { yamlLine } from '../../../support/yaml.ts';
import type { FileWithCopy } from './find-copies.ts';

/** Whether the data could be of no use without this machine. */
export const isLost = ({ hasSecrets, copy }: FileWithCopy): boolean => hasSecrets && copy.is === 'missing';

const SHOWN_VARIABLES = 10;

export function describeCopy({ name, hasSecrets, copy }: FileWithCopy): string {
  if (copy.is === 'missing') {
    const reason = copy.reason === undefined ? ' in git or the backup' : `: ${copy.reason}`;
    return `${name} ${hasSecrets ? 'has secrets that a restore needs' : 'is needed for a restore'}, but no current copy of it was found${reason}`;
  }
  if (copy.is === 'stated') return `${name} is ${copy.where}, but the drill cannot verify that copy`;
  if (copy.is !== 'other') return `${name} is ${copy.where}`;
  const { variables, where } = copy;
  const more = variables.length > SHOWN_VARIABLES ? ` and ${variables.length - SHOWN_VARIABLES} more` : '';
  const names = variables.length === 0 ? '' : `: ${variables.slice(0, SHOWN_VARIABLES).join(', ')}${more}`;
  return `${name} differs from its copy ${where}${names}`;
}

const ownAdvice = ({ copy }: FileWithCopy): string | undefined =>
  copy.is === 'missing' ? copy.advice : undefined;

/** For files whose copy is missing or outdated. */
export function adviseOnCopies(files: readonly FileWithCopy[]): string {
  const others = files.filter((file) => ownAdvice(file) === undefined);
  return [
    ...files.flatMap((file) => ownAdvice(file) ?? []),
    ...(others.length > 0 ? [usualAdvice(others)] : []),
  ].join('. ');
}

function usualAdvice(files: readonly FileWithCopy[]): string {
  const copies = Object.fromEntries(files.map(({ name }) => [name, '<where a copy is>']));
  const place = files.some(({ hasSecrets }) => hasSecrets) ? 'the backup' : 'git or in the backup';
  return `Keep a current copy of ${files.length === 1 ? files[0]?.name : 'each of these files'} in ${place}. If you already keep a copy elsewhere, add \`${yamlLine({ copies })}\` to the drill file`;
}
