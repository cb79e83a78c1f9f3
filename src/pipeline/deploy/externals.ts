// What the compose files call external: created by hand in production, and here by the drill.
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { resolvePath } from '../../sources/tool.ts';
import { finding, usage } from '../../support/errors.ts';
import { streamProgram } from '../../support/program/command.ts';
import { systemReason } from '../../support/system-error.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { ObjectFacts, StackFacts } from '../../project/compose/facts.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { typedCommand } from '../../support/program/typed-command.ts';
import { knowSecrets } from '../../support/redaction/names.ts';

type ValueSource = NonNullable<BackupDrill['secrets']>[string];

export interface ReadValue {
  readonly kind: 'secret' | 'config';
  readonly name: string;
  readonly value: Buffer;
}

/** Returns the names of external objects, without those that another stack of the drill creates. */
function externalOf(objects: readonly Pick<ObjectFacts, 'fullName' | 'isExternal'>[]): string[] {
  const own = new Set(objects.filter(({ isExternal }) => !isExternal).map(({ fullName }) => fullName));
  return [...new Set(objects.map(({ fullName }) => fullName))].filter((name) => !own.has(name));
}

export const listExternalValues = (stacks: readonly StackFacts[]): Pick<ReadValue, 'kind' | 'name'>[] =>
  (['secret', 'config'] as const).flatMap((kind) =>
    externalOf(stacks.flatMap((stack) => stack[`${kind}s`])).map((name) => ({ kind, name })),
  );

/**
 * Reads the value of each external secret and config.
 * @param drill with `base`, the directory of the drill file
 * @throws DrillError `no-value`, a finding, if nothing says where one is: its only copy is in production's swarm; `usage` if it can't be read
 */
export async function readExternalValues(
  stacks: readonly StackFacts[],
  { base, ...drill }: Pick<BackupDrill, 'secrets' | 'configs'> & { readonly base: string },
): Promise<ReadValue[]> {
  const wanted = listExternalValues(stacks).map(({ kind, name }) => ({
    kind,
    name,
    source: drill[`${kind}s`]?.[name],
  }));
  const [first, ...others] = wanted.filter(({ source }) => source === undefined);
  if (first)
    throw finding(
      `${[first, ...others].map(({ kind, name }) => `${kind} ${name}`).join(', ')}: declared as external, so only the production swarm has ${others.length === 0 ? 'its value' : 'their values'}, and the backup does not`,
      {
        code: 'no-value',
        hint: `Keep a copy of the value outside the swarm. Then add \`${first.kind}s: { ${first.name}: { file: … } }\` to the drill file. To get the value from a password manager, replace \`file: …\` with a command that prints the value, e.g. \`command: pass show ${first.name}\`.`,
      },
    );
  return Promise.all(
    wanted.map(async ({ kind, name, source }) => ({
      kind,
      name,
      value: await readValue(`${kind}s.${name}`, source as ValueSource, base),
    })),
  );
}

/** Errors contain neither the value nor what a command printed. */
export async function readValue(where: string, source: ValueSource, base: string): Promise<Buffer> {
  const value = await readSource(where, source, base);
  knowSecrets([value.toString().trim()]);
  return value;
}

async function readSource(where: string, source: ValueSource, base: string): Promise<Buffer> {
  if ('value' in source) return Buffer.from(source.value);
  if ('env' in source) {
    const value = process.env[source.env];
    if (value) return Buffer.from(value);
    throw usage(
      `${where}: the variable ${source.env} is not set`,
      `Set the environment variable ${source.env} in the shell or CI job that runs swarm-drill.`,
    );
  }
  if ('file' in source)
    return readFile(resolvePath(base, source.file)).catch((error: unknown) => {
      throw usage(
        `${where}: cannot read its value from the file "${source.file}" (${systemReason(error)})`,
        'Create that file, or correct its path in the drill. A relative path starts from the directory of the drill file.',
      );
    });
  const { argv, env } = typedCommand(source.command);
  const program = streamProgram('sh', argv.slice(1), { cwd: base, env });
  const printed = await buffer(program).catch((error: unknown) => {
    const { exitCode } = (error as { cause?: { exitCode?: number } }).cause ?? {};
    throw usage(
      `${where}: the command that provides the value failed (exit code ${exitCode})`,
      'To see why the command fails, run it by hand in the directory of the drill file. swarm-drill does not show its output, which may contain a secret.',
    );
  });
  // As in a shell, without the last line break.
  const value = printed.at(-1) === 10 ? printed.subarray(0, -1) : printed;
  if (value.length === 0)
    throw usage(
      `${where}: the command that provides the value printed nothing`,
      'Correct the command in the drill file: it must print the value to standard output.',
    );
  return value;
}

export async function createExternals(
  swarm: Swarm,
  stacks: readonly StackFacts[],
  values: readonly ReadValue[],
): Promise<void> {
  const { engine } = await swarm.manager();
  await Promise.all([
    ...values.map(({ kind, name, value }) =>
      engine[`${kind}s`].create({ Name: name, Data: value.toString('base64') }),
    ),
    ...externalNetworksOf(stacks).map((name) =>
      engine.networks.create({ Name: name, Driver: 'overlay', Attachable: true }),
    ),
  ]);
}

export const externalNetworksOf = (stacks: readonly StackFacts[]): string[] =>
  externalOf(stacks.flatMap(({ networks }) => networks))
    // Every engine has these.
    .filter((name) => !['host', 'bridge', 'none', 'ingress'].includes(name));

/** Returns the line that `validate` prints when the values can be read. It says nothing about a real restore, which may refuse them. */
export const describeExternalValues = (values: number): string =>
  values === 0
    ? 'none'
    : `${values} found; the drill will use the ${values === 1 ? 'value' : 'values'} from the drill file`;
