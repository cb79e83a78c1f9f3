// The files that Docker reads because a compose file names them. Each has to be known before Docker sees a file of a backup.
import { posix } from 'node:path';
import { usage } from '../../../support/errors.ts';
import { interpolate } from '../../../project/compose/interpolate.ts';
import { type Fields, fieldsOf, isFields, textOf } from '../../../project/compose/raw.ts';

export interface Reference {
  /** As the compose file has it. */
  readonly written: string;
  /** On the machine that was backed up. */
  readonly path: string;
  /** `folder`: Compose looks for a `.env` in it. */
  readonly kind: 'compose' | 'variables' | 'value' | 'folder';
  /** Of a compose file: where its relative paths start. */
  readonly base?: string;
  readonly isOptional?: boolean;
}

/** Compose would expand it once more, or fetch it from a server. */
const NO_PLAIN_PATH = /[:@#\\\0]|^~/;

const FIELDS: Readonly<Record<Reference['kind'], string>> = {
  compose: '`include` or `extends`',
  variables: '`env_file` or `label_file`',
  value: '`secrets` or `configs`',
  folder: '`project_directory`',
};

/** Returns why the drill cannot use a path, if it cannot. Does not quote the path: a URL may contain a password. */
function findFlaw(text: string, refusal: string | undefined, base: string): string | undefined {
  if (refusal !== undefined || text.includes('$')) return 'has a variable that cannot be expanded';
  if (text === '') return 'is empty';
  if (/:\/\/|^git@|^github\.com\//.test(text)) return 'is a URL';
  const [sign] = NO_PLAIN_PATH.exec(text) ?? [];
  if (sign !== undefined) return `has the unsupported character ${JSON.stringify(sign)}`;
  const climbsOut = posix.join(base.slice(1), text).startsWith('../') && !text.startsWith('/');
  return climbsOut ? 'leads out of the backup with ".."' : undefined;
}

/** Returns the paths of all references as they are written. Never fails. */
export function writtenReferences(content: unknown): string[] {
  const to = (value: unknown, kind: Reference['kind']): Reference => ({
    written: textOf(value),
    path: '',
    kind,
  });
  return listReferences(content, '', to).flatMap(({ written, kind }) =>
    written === '' || kind === 'folder' ? [] : written,
  );
}

/**
 * @param file for messages @param base where its relative paths start
 * @param values of the project's variables. The caller replaces each path that has one, so that Docker never expands it
 * @throws DrillError `usage` for a path of which only Compose could tell where it leads
 */
export function referencesIn(
  content: unknown,
  file: string,
  base: string,
  values: Readonly<Record<string, string>>,
): Reference[] {
  const to = (value: unknown, kind: Reference['kind']): Reference => {
    const written = textOf(value);
    const { text, variables, refusal } = interpolate(written.replace(/^~(?=\/)/, '$$HOME'), values);
    const unset = variables.filter((name) => !Object.hasOwn(values, name));
    if (unset.length > 0)
      throw usage(
        `${file} in the backup has a file path that uses the ${unset.length === 1 ? 'variable' : 'variables'} ${unset.join(', ')}, which ${unset.length === 1 ? 'has' : 'have'} no value`,
        `Set ${unset.join(', ')} under \`env\` in the drill file. Or add production's \`.env\` file to your backup job.`,
      );
    const flaw = findFlaw(text, refusal, base);
    if (flaw !== undefined)
      throw usage(
        `${file} in the backup refers to a file that the drill cannot locate: a path under ${FIELDS[kind]} ${flaw}`,
        `A compose file from a backup may refer only to other files in the backup. In production, edit the entries under ${FIELDS[kind]} so that each has a plain path, such as \`./conf/app.yml\`, and make a new backup. Or use a local compose file in the drill file: a local file has no such restriction.`,
      );
    return { written, path: posix.resolve(base, text), kind };
  };
  return listReferences(content, base, to);
}

function listReferences(
  content: unknown,
  base: string,
  to: (value: unknown, kind: Reference['kind']) => Reference,
): Reference[] {
  const ofInclude = (entry: unknown): Reference[] => {
    const paths = isFields(entry) ? valuesOf(entry, 'path') : [entry];
    const files = paths.map((path) => to(path, 'compose'));
    const [folder] = valuesOf(entry, 'project_directory').map((path) => to(path, 'folder'));
    const own = folder?.path ?? posix.dirname(files[0]?.path ?? base);
    return [
      ...files.map((one) => ({ ...one, base: own })),
      folder ?? { written: '', path: own, kind: 'folder' },
      ...valuesOf(entry, 'env_file').map((path) => to(path, 'variables')),
    ];
  };
  const ofEnvFile = (entry: unknown): Reference[] =>
    (isFields(entry) ? valuesOf(entry, 'path') : [entry]).map((path) => ({
      ...to(path, 'variables'),
      isOptional: valuesOf(entry, 'required').some((one) => textOf(one) === 'false'),
    }));
  const ofService = (service: unknown): Reference[] => [
    ...valuesOf(service, 'extends')
      .flatMap((one) => valuesOf(one, 'file'))
      .map((path) => to(path, 'compose'))
      .map((one) => ({ ...one, base: posix.dirname(one.path) })),
    ...valuesOf(service, 'env_file').flatMap(ofEnvFile),
    ...valuesOf(service, 'label_file').map((path) => to(path, 'variables')),
  ];
  const entriesOf = (section: string): unknown[] =>
    valuesOf(content, section).flatMap((all) => Object.values(fieldsOf(all)));
  return [
    ...valuesOf(content, 'include').flatMap(ofInclude),
    ...entriesOf('services').flatMap(ofService),
    ...[...entriesOf('secrets'), ...entriesOf('configs')]
      .flatMap((one) => valuesOf(one, 'file'))
      .map((path) => to(path, 'value')),
  ];
}

/** Returns the value of a field, or those of its list. Compose takes some names of fields in any case. */
const valuesOf = (fields: unknown, name: string): unknown[] =>
  Object.entries<unknown>(fieldsOf(fields) satisfies Fields)
    .flatMap(([key, value]) => (key.toUpperCase() === name.toUpperCase() ? value : []))
    .filter((value) => value !== null && value !== undefined);
