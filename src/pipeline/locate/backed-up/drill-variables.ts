// Reads the drill's `env`: values, files of this machine, and files of the backup.
import { stat, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { openDecrypted } from '../../../sources/archives/decrypt.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { ENV_FILE_LIMIT, type Variables, withSecretsKnown } from '../../../support/env-file/env-file.ts';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { readTextSync, requireSize } from '../../../support/read-text.ts';
import { controlsPrograms } from '../../../project/compose/docker-environment.ts';
import { hereOf, type StackFacts } from '../../../project/compose/facts.ts';
import { readVariablesFile } from '../../../project/compose/variables-file.ts';
import type { BackupDrillInput } from '../../../project/drill-file/definition.ts';
import { isInBackup, patternOf } from '../../../project/drill-file/in-backup.ts';
import { type Backup, findFile, followLinks, questionOf } from './find-file.ts';
import { oncePerRun } from './run-folder.ts';

export interface DrillVariables {
  readonly env: Variables;
  /** The variables that a file of the backup sets and no program may get, each with that file. */
  readonly withheld: ReadonlyMap<string, string>;
}

type Kind = Readonly<{ isOfProject: boolean }> & Pick<StackFacts, 'testFiles'>;

/** Reads no `.env`: `docker stack deploy` doesn't, and Compose does it by itself. Later entries win, and may refer to earlier ones. */
export async function readDrillVariables(
  entries: BackupDrillInput['env'],
  kind: Kind,
  backup: Backup,
): Promise<DrillVariables> {
  const env: Record<string, string> = {};
  const withheld = new Map<string, string>();
  for (const entry of [entries ?? []].flat()) {
    const isBackedUp = typeof entry === 'string' && isInBackup(entry);
    const values = await (isBackedUp
      ? readFromBackup(entry, env, kind, backup)
      : readOwn(entry, env, kind, backup));
    for (const [name, value] of Object.entries(values))
      if (isBackedUp && controlsPrograms(name)) withheld.set(name, patternOf(entry));
      else {
        env[name] = String(value);
        withheld.delete(name);
      }
  }
  return { env, withheld };
}

async function readOwn<T extends object>(
  entry: string | T,
  earlier: Variables,
  kind: Kind,
  { base }: Backup,
): Promise<T | Variables> {
  if (typeof entry !== 'string') return entry;
  const file = hereOf(kind, resolvePath(base, entry));
  const instead = await describeIfNoFile(file);
  if (instead !== undefined)
    throw usage(
      `\`env\` in the drill must name a file, but ${file} ${instead}`,
      'Set `env` to the path of an existing env file. A relative path starts from the directory of the drill file. If git ignores the file, give it test values under `env-files`.',
    );
  return readVariablesFile({ ...kind, file, outer: { ...process.env, ...earlier } });
}

/** Any other error, such as a directory that the user may not enter, is reported when the file is read. */
const describeIfNoFile = (file: string): Promise<string | undefined> =>
  stat(file).then(
    (found) => (found.isDirectory() ? 'is a directory' : undefined),
    (error: unknown) =>
      ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')
        ? 'does not exist'
        : undefined,
  );

/** Its values can't refer to a variable of this machine. @throws DrillError as `findFile` */
const readFromBackup = (
  written: string,
  earlier: Variables,
  kind: Kind,
  backup: Backup,
): Promise<Variables> =>
  oncePerRun([questionOf(backup), written, kind.isOfProject, earlier], async (folder) => {
    const item = await findFile(patternOf(written), backup);
    const found = await followLinks(item, posix.dirname(item.path), item.path);
    requireSize(found.file.bytes, item.path, ENV_FILE_LIMIT);
    const bytes = await buffer(await openDecrypted({ ...item, open: () => found.open() }));
    const file = join(folder, 'variables');
    await writeFile(file, decodeText(bytes, item.path));
    return readVariablesFile({ ...kind, file, name: item.path, outer: earlier });
  }).then(withSecretsKnown);

/** @throws DrillError `usage` if the project depends on a variable that it does not get */
export function requireNotWithheld(
  withheld: DrillVariables['withheld'],
  stacks: readonly StackFacts[],
): void {
  if (withheld.size === 0) return;
  const texts = stacks.flatMap((stack) => stack.files.map((file) => readTextSync(hereOf(stack, file))));
  for (const [name, file] of withheld) {
    // Compose itself takes these from `.env`.
    const selectsFiles = /^COMPOSE_(?:FILE|ENV_FILES)$/.test(name) && posix.basename(file) !== '.env';
    const reference = new RegExp(String.raw`(?<!\$)\$\{?${name.replaceAll(/\W/g, '.')}\b`);
    if (selectsFiles || (name !== 'PWD' && texts.some((text) => reference.test(text))))
      throw usage(
        `your compose files need ${name}, but swarm-drill ignores this variable in the backed-up file ${file}`,
        `A tampered backup could use ${name} to influence programs on this machine. If your compose files need the variable, set its value in the drill file, after the env file from the backup: \`env: [backup:${file}, { ${name}: <value> }]\`.`,
      );
  }
}
