// The files that a drill reads on this machine to start the services. The machine may be the one that is lost, so each needs a copy elsewhere.
import { readFile } from 'node:fs/promises';
import { dirname, relative } from 'node:path';
import { findStoreNeeds } from '../../../sources/needs.ts';
import { readToolEnvironment, resolvePath } from '../../../sources/tool.ts';
import { secretsIn } from '../../../support/redaction/passwords.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import { storesIn } from '../origins/in-backup.ts';
import { hasSecretSetting, secretVariablesIn } from './variables.ts';
import { isInBackup } from '../../../project/drill-file/in-backup.ts';

export interface DrillWithFiles {
  readonly drill: BackupDrill;
  /** Directory of the drill file. */
  readonly base: string;
  readonly stacks: readonly StackFacts[];
  readonly leftOut: ReadonlySet<string>;
  readonly targets: readonly Target[];
}

interface NamedFile {
  /** Absolute. */
  readonly path: string;
  readonly kind: 'compose' | 'variables' | 'secret' | 'config';
  /** That of its compose file. */
  readonly folder: string;
}

export interface NeededFile extends NamedFile {
  /** As the drill file would write it: `../.env`. */
  readonly name: string;
  /** Never print it. */
  readonly content: Buffer;
  /** Whether it has something that nobody could write again. */
  readonly hasSecrets: boolean;
}

/** Leaves out what opens the backup, which can't be kept in it, and files that are missing here, which stop the drill by themselves. */
export async function listNeededFiles(read: DrillWithFiles): Promise<NeededFile[]> {
  const keys = await readKeysOfStores(read);
  const named = [
    ...read.stacks.filter(({ backedUp }) => !backedUp).flatMap((stack) => filesOf(stack, read.leftOut)),
    ...namedInDrill(read),
  ];
  const needed = new Map<string, NeededFile>();
  for (const file of named.filter(({ path }) => !keys.files.includes(path))) {
    const content = await readFile(file.path).catch(() => undefined);
    if (!content?.length || needed.get(file.path)?.hasSecrets) continue;
    const hasSecrets = HAS_SECRETS[file.kind](content, keys.values);
    needed.set(file.path, { ...file, name: relative(read.base, file.path), content, hasSecrets });
  }
  return [...needed.values()];
}

const HAS_SECRETS: Record<NamedFile['kind'], (content: Buffer, ofStores: readonly string[]) => boolean> = {
  compose: () => false,
  variables: (content, ofStores) => secretVariablesIn(content, ofStores).length > 0,
  secret: (content, ofStores) => !ofStores.includes(content.toString().trim()),
  config: hasSecretSetting,
};

function filesOf(stack: StackFacts, leftOut: ReadonlySet<string>): NamedFile[] {
  const folder = dirname(stack.files[0] ?? '/');
  const running = stack.services.filter(({ fullName }) => !leftOut.has(fullName));
  const objects = (['secret', 'config'] as const).flatMap((kind) =>
    stack[`${kind}s`]
      .filter(({ name }) => running.some((service) => service[`${kind}s`].includes(name)))
      .flatMap(({ file }) => (file === undefined ? [] : { path: file, kind, folder })),
  );
  return [
    ...stack.files.map((path) => ({ path, kind: 'compose', folder }) as const),
    ...stack.envFiles.map((path) => ({ path, kind: 'variables', folder }) as const),
    ...objects,
  ];
}

function namedInDrill({ drill, base, stacks }: DrillWithFiles): NamedFile[] {
  const folder = dirname(stacks[0]?.files[0] ?? base);
  const at = (name: string, kind: NamedFile['kind']): NamedFile => ({
    path: resolvePath(base, name),
    kind,
    folder,
  });
  return [
    ...[drill.env]
      .flat()
      .flatMap((one) => (typeof one === 'string' && !isInBackup(one) ? at(one, 'variables') : [])),
    ...(['secret', 'config'] as const).flatMap((kind) =>
      Object.values(drill[`${kind}s`] ?? {}).flatMap((one) => ('file' in one ? at(one.file, kind) : [])),
    ),
  ];
}

async function readKeysOfStores({ drill, targets, base }: DrillWithFiles) {
  const files: string[] = [];
  const values: string[] = [];
  for (const source of storesIn(drill, targets, true)) {
    files.push(...(await findStoreNeeds(source, base)).files);
    const { env } = await readToolEnvironment(source.env, base).catch(() => ({ env: {} }));
    values.push(...secretsIn(env as Record<string, string>));
  }
  return { files, values };
}
