// Production's Compose may be newer than that of this machine. A field that it lacks is left out of the copy that it reads, as the lab leaves it out.
import { devNull } from 'node:os';
import { findCompose } from '../../../lab/compose-program.ts';
import { environmentIn } from '../../../project/compose/docker-environment.ts';
import { UNKNOWN_FIELD } from '../../../project/compose/project/compose-config.ts';
import { DrillError } from '../../../support/errors.ts';
import { runProgram } from '../../../support/program/command.ts';
import { findKeys, type WrittenKey } from '../../../support/yaml.ts';

/** What the Compose specification has gained since Compose 2.26, and a service can start without. Any other unknown field may be a typo. */
const NEWER_FIELDS: readonly string[] = [
  ...['gpus', 'label_file', 'models', 'post_start', 'pre_start', 'pre_stop', 'use_api_socket'].map(
    (field) => `services.*.${field}`,
  ),
  ...['driver_opts', 'gw_priority', 'interface_name'].map((field) => `services.*.networks.*.${field}`),
  'networks.*.enable_ipv4',
  'models',
];

/**
 * Turns each such field into an extension (`x-…`), which Compose ignores. Line numbers stay as they are.
 * @returns `ignored`: the fields, such as `services.app.pre_start` @throws DrillError as `findCompose`
 */
export async function withoutNewerFields(text: string): Promise<{ text: string; ignored: string[] }> {
  const unknown: WrittenKey[] = [];
  for (const field of NEWER_FIELDS) {
    const written = findKeys(text, field.split('.'));
    if (written.length > 0 && (await isUnknown(field))) unknown.push(...written);
  }
  // Several services may get one field from an anchor.
  const keys = [...new Map(unknown.map((one) => [one.start, one])).values()];
  return {
    text: keys
      .sort((a, b) => b.start - a.start)
      .reduce((all, { start, end, path }) => `${all.slice(0, start)}x-${path.at(-1)}${all.slice(end)}`, text),
    ignored: unknown.map(({ path }) => path.join('.')),
  };
}

const answers = new Map<string, Promise<boolean>>();

function isUnknown(field: string): Promise<boolean> {
  const answer = answers.get(field) ?? askCompose(field);
  answers.set(field, answer);
  return answer;
}

/** Has Compose read a file with only this field. A Compose that knows it finds another mistake, or none. */
async function askCompose(field: string): Promise<boolean> {
  const [program, ...words] = await findCompose();
  const probe = field
    .split('.')
    .reduceRight<object>((value, key) => ({ [key === '*' ? 'probe' : key]: value }), {});
  return runProgram(
    program,
    [...words, '--project-name', 'probe', '--env-file', devNull, '--file', '-', 'config', '--quiet'],
    { cwd: '/', extendEnv: false, env: environmentIn('/', {}), input: JSON.stringify(probe) },
  ).then(
    () => false,
    (error: unknown) => error instanceof DrillError && UNKNOWN_FIELD.test(error.output ?? ''),
  );
}
