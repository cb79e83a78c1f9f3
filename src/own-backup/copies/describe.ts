// What `validate` and the report say about the copies of files.
import { yamlLine } from '../../support/yaml.ts';
import type { FileWithCopy } from './find-copies.ts';

/** Whether the data could be of no use without this machine. */
export const isLost = ({ hasSecrets, copy }: FileWithCopy): boolean => hasSecrets && copy.is === 'missing';

const SHOWN_VARIABLES = 10;

export function describeCopy({ name, hasSecrets, copy }: FileWithCopy): string {
  if (copy.is === 'missing') {
    const reason = copy.reason === undefined ? ' in git or the backup' : `: ${copy.reason}`;
    return `${name} ${hasSecrets ? 'has secrets that a restore needs' : 'is needed for a restore'}, but no usable copy of it was found${reason}`;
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

/** For a file whose copy is missing or outdated, but that does not keep the drill from a verdict. */
export const adviseOnCopy = (file: FileWithCopy): string =>
  ownAdvice(file) ??
  `Keep a current copy in ${file.hasSecrets ? 'the backup' : 'git or in the backup'}. If you keep one elsewhere, add its location to \`copies\` in the drill file`;

export function adviseOnLost(files: readonly FileWithCopy[]): string {
  const others = files.filter((file) => ownAdvice(file) === undefined);
  return [
    ...files.flatMap((file) => ownAdvice(file) ?? []),
    ...(others.length > 0 ? [usualAdvice(others)] : []),
  ].join('. ');
}

function usualAdvice(files: readonly FileWithCopy[]): string {
  const copies = Object.fromEntries(files.map(({ name }) => [name, '<where a copy is>']));
  return `Add ${files.length === 1 ? files[0]?.name : 'these files'} to the backup, or, if you keep a copy elsewhere, record that with \`${yamlLine({ copies })}\` in the drill file`;
}
