// Judges the variables that production would get from the drill's `env`, which may hold passwords meant for the lab. No row contains a value.
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hereOf, type StackFacts } from '../../project/compose/facts.ts';
import { readDotenv } from '../../project/compose/project/dotenv.ts';
import { readVariablesFile } from '../../project/compose/variables-file.ts';
import { secretsIn } from '../../support/redaction/passwords.ts';
import type { RestoreRequest } from './request.ts';
import { note, type Row, stop } from './row.ts';
import { decodeLoosely } from '../../support/decode-text.ts';

/** The subject of the row that names the variables. */
export const DRILL_VARIABLES = 'variables from the drill';

export async function judgeVariables(request: RestoreRequest): Promise<Row[]> {
  if (request.acceptsTestValues || Object.keys(request.env).length === 0) return [];
  const compared = await Promise.all(
    request.stacks.map(async (stack) => compareWithDotenv(request, stack, await findUsed(request, stack))),
  );
  const names = [...new Set(compared.flatMap(({ unconfirmed }) => unconfirmed))];
  const passwords = names.filter((name) => isWrittenInDrill(request, name) && isPassword(request, name));
  const others = names.filter((name) => !passwords.includes(name));
  return [
    ...(others.length === 0
      ? []
      : [note(DRILL_VARIABLES, `the services get ${others.join(', ')} from \`env:\` in the drill file`)]),
    ...passwords.map((name) =>
      stop(
        `variable ${name}`,
        'is a secret, and a value that is written in the drill file counts as a test value',
        `Move ${name} to an env file with the production value, and name that file under \`env:\` in the drill file instead: \`env: ../production.env\`.`,
      ),
    ),
    ...compared.flatMap(({ rows }) => rows),
  ];
}

/** False if a later file of `env` overrides it. */
const isWrittenInDrill = ({ drill, env }: RestoreRequest, name: string): boolean =>
  [drill.env ?? []].flat().some((entry) => typeof entry === 'object' && String(entry[name]) === env[name]);

/** Whether a service gets the value as something that reports would hide. A version in `KEYCLOAK_TAG` is no password. */
function isPassword({ env, stacks }: RestoreRequest, name: string): boolean {
  const value = env[name] ?? '';
  if (value === '') return false;
  const isNamed = secretsIn({ [name]: value }).length > 0;
  return stacks.some(
    ({ project, services }) =>
      name in (project?.values ?? {}) ||
      services.some(
        ({ environment, run }) =>
          secretsIn(environment).includes(value) ||
          (isNamed && [run, ...Object.values(environment)].some((text) => text.includes(value))),
      ),
  );
}

/** Compose does not tell which variables it has used, so this errs on the side of naming too many. */
async function findUsed({ env }: RestoreRequest, stack: StackFacts): Promise<string[]> {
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
    new RegExp(`\\$\\{?${RegExp.escape(name)}\\b`).test(written) ||
    // The value may be passed through by name, or be used in a file that only Compose finds.
    resolved.includes(value === '' ? `"${name}"` : JSON.stringify(value).slice(1, -1)) ||
    (project !== undefined && name.startsWith('COMPOSE_'));
  return Object.entries(env).flatMap(([name, value]) => (isUsed(name, value) ? name : []));
}

const contentsOf = (stack: StackFacts, file: string): Promise<string> =>
  readFile(hereOf(stack, file)).then(decodeLoosely, () => '');

interface Compared {
  readonly rows: readonly Row[];
  /** The variables for which `.env` has no value. */
  readonly unconfirmed: readonly string[];
}

async function compareWithDotenv(
  request: RestoreRequest,
  stack: StackFacts,
  used: readonly string[],
): Promise<Compared> {
  const { project, name } = stack;
  const file = join(project?.folder ?? dirname(stack.files[0] ?? ''), '.env');
  const text = await contentsOf(stack, file);
  const shared = used.filter((one) => text.includes(one));
  if (shared.length === 0) return { rows: [], unconfirmed: used };
  const here = hereOf(stack, file);
  const subject = `.env of ${name}`;
  // The error is dropped because it may quote a value.
  const own = await (
    project
      ? readDotenv(here, project.folder)
      : readVariablesFile({ file: here, isOfProject: false, outer: stack.backedUp ? {} : process.env })
  ).catch(() => undefined);
  if (!own)
    return {
      rows: [
        note(
          subject,
          `could not be compared with the drill's ${shared.join(', ')}`,
          'Compare the values yourself.',
        ),
      ],
      unconfirmed: used,
    };
  // An empty value is a placeholder, as in a committed template.
  const unconfirmed = used.filter((one) => !own[one]);
  const names = shared.filter((one) => own[one] && own[one] !== request.env[one]).join(', ');
  if (names === '') return { rows: [], unconfirmed };
  const remedy = project
    ? `Remove ${names} from \`env:\` in the drill file, so that the drill and the real restore both take the values from .env. If CI has no .env, create one there with test values.`
    : `To use the value from ${file}, add that file at the end of \`env:\` in the drill file, because the last entry wins: \`env: [<existing entries>, ../.env]\`.`;
  const conflict = stop(
    subject,
    `has a different value for ${names} than \`env:\` in the drill file, and a real restore would use the value from the drill file`,
    `${remedy} If the value in the drill file is the right one for production, correct .env instead.`,
  );
  return { rows: [conflict], unconfirmed };
}
