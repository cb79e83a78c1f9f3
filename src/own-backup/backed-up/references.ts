// The files that Docker reads because a compose file names them. Each has to be known before Docker sees a file of a backup.
import { posix } from 'node:path';
import { usage } from '../../support/errors.ts';
import { type Fields, fieldsOf, isFields, textOf } from '../compose/raw.ts';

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

/** Compose would fill in a variable or a home, or fetch it from a server. */
const NO_PLAIN_PATH = /[$:@#\\\0]|^~|^github\.com\//;

/**
 * @param file for messages @param base where its relative paths start
 * @throws DrillError `usage` for a path of which only Compose could tell where it leads
 */
export function referencesIn(content: unknown, file: string, base: string): Reference[] {
  const to = (value: unknown, kind: Reference['kind']): Reference => {
    const written = textOf(value);
    const climbsOut = posix.join(base.slice(1), written).startsWith('../') && !written.startsWith('/');
    if (written === '' || NO_PLAIN_PATH.test(written) || climbsOut)
      throw usage(
        `${file} of the backup names a file by a variable, an address, or a path above /`,
        'Write plain paths in `include`, `extends`, `env_file`, `secrets` and `configs`, or keep the compose file in git.',
      );
    return { written, path: posix.resolve(base, written), kind };
  };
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
