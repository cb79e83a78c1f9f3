// Names the variables that production gets from the drill's `env`, which may hold passwords meant for the lab. No row contains a value.
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hereOf, type StackFacts } from '../../../project/compose/facts.ts';
import { readDotenv } from '../../../project/compose/project/dotenv.ts';
import { readVariablesFile } from '../../../project/compose/variables-file.ts';
import { escapeRegExp } from '../../../support/escape-reg-exp.ts';
import type { Job } from './job.ts';
import { note, type Row, stop } from './row.ts';

/** The subject of the row that names the variables. */
export const DRILL_VARIABLES = 'variables from the drill';
/** The subject of the row that names literal secrets and configs. */
export const DRILL_LITERALS = 'test values from the drill';

export async function judgeVariables(job: Job): Promise<Row[]> {
  if (Object.keys(job.env).length === 0) return [];
  const used = await Promise.all(
    job.stacks.map(async (stack) => ({ stack, names: await findUsed(job, stack) })),
  );
  const conflicts = await Promise.all(used.map(({ stack, names }) => compareWithDotenv(job, stack, names)));
  return [...announce(new Set(used.flatMap(({ names }) => names))), ...conflicts.flat()];
}

function announce(names: ReadonlySet<string>): Row[] {
  if (names.size === 0) return [];
  return [
    note(
      DRILL_VARIABLES,
      `the services get ${[...names].join(', ')} from \`env:\` in the drill file`,
      'A real restore uses the same values. If any of them is only for tests, replace it with the production value before you run `swarm-drill restore`.',
    ),
  ];
}

/** Compose does not tell which variables it has used, so this errs on the side of naming too many. */
async function findUsed({ env }: Job, stack: StackFacts): Promise<string[]> {
  const { files, envFiles, project, services } = stack;
  const written = (await Promise.all([...files, ...envFiles].map((file) => contentsOf(stack, file)))).join(
    '\n',
  );
  const resolved = JSON.stringify([
    project?.config,
    project?.values,
    services.map(({ environment }) => environment),
  ]);
  const isUsed = (name: string, value: string): boolean =>
    new RegExp(`\\$\\{?${escapeRegExp(name)}\\b`).test(written) ||
    // The value may be passed through by name, or be used in a file that only Compose finds.
    resolved.includes(value === '' ? `"${name}"` : JSON.stringify(value).slice(1, -1)) ||
    (project !== undefined && name.startsWith('COMPOSE_'));
  return Object.entries(env).flatMap(([name, value]) => (isUsed(name, value) ? name : []));
}

const contentsOf = (stack: StackFacts, file: string): Promise<string> =>
  readFile(hereOf(stack, file), 'utf8').catch(() => '');

async function compareWithDotenv(job: Job, stack: StackFacts, used: readonly string[]): Promise<Row[]> {
  const { project, name } = stack;
  const file = join(project?.folder ?? dirname(stack.files[0] ?? ''), '.env');
  const text = await contentsOf(stack, file);
  const shared = used.filter((one) => text.includes(one));
  if (shared.length === 0) return [];
  const here = hereOf(stack, file);
  const subject = `.env of ${name}`;
  // The error is dropped because it may quote a value.
  const own = await (
    project
      ? readDotenv(here, project.folder)
      : readVariablesFile({ file: here, isOfProject: false, outer: stack.backedUp ? {} : process.env })
  ).catch(() => undefined);
  if (!own)
    return [
      note(
        subject,
        `could not be compared with the drill's ${shared.join(', ')}`,
        'Compare the values yourself.',
      ),
    ];
  // An empty value is a placeholder, as in a committed template.
  const names = shared.filter((one) => own[one] && own[one] !== job.env[one]).join(', ');
  if (names === '') return [];
  const remedy = project
    ? `Remove ${names} from \`env:\` in the drill file, so that the drill and the real restore both take the values from .env. If CI has no .env, create one there with test values.`
    : `To use the value from ${file}, add that file at the end of \`env:\` in the drill file, because the last entry wins: \`env: [<existing entries>, ../.env]\`.`;
  return [
    stop(
      subject,
      `has a different value for ${names} than \`env:\` in the drill file, and a real restore would use the value from the drill file`,
      `${remedy} If the value in the drill file is the right one for production, correct .env instead.`,
    ),
  ];
}
