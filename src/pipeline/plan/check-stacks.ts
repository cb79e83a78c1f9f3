// Checks the compose files of a drill, and the names that the drill file takes from them, before any node starts.
import { basename, relative } from 'node:path';
import type { CheckedNeed } from '../../drill/conditions.ts';
import { parseImageName } from '../../lab/named/name.ts';
import { count } from '../../support/count.ts';
import { hintOf, reasonOf, usage } from '../../support/errors.ts';
import { runProgram } from '../../support/program/command.ts';
import { environmentIn } from '../../project/compose/docker-environment.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { USE_COMPOSE } from '../../project/compose/swarm-changes.ts';
import { HAS_TEST_VALUES, listTestFiles } from '../../project/compose/test-files.ts';
import { namesStacks } from '../../project/drill-file/definition.ts';
import { addedVolumes } from '../../project/drill-file/targets.ts';
import { findNamed } from '../../project/mounts/lookup.ts';
import { orchestratorOf } from '../deploy/orchestrator.ts';
import type { Session } from '../deploy/session.ts';
import { findTestService } from '../verify/checks/own-tests.ts';
import { requireHeaders } from '../verify/expect/header-values.ts';
import { toQuestion } from '../verify/expect/questions.ts';
import { type ReadDrill, requireAccepted } from './read-drill.ts';

type Names = Pick<ReadDrill, 'drill' | 'stacks' | 'leftOut' | 'targets'>;

/** @throws DrillError `usage` for a name that no stack has, and for what Docker would refuse */
export async function checkStacks(
  request: Names & Pick<ReadDrill, 'env' | 'images'>,
  base: string,
): Promise<CheckedNeed[]> {
  const { drill, images, stacks, env } = request;
  // A runbook may deploy the file with `docker compose`, which has other rules. If Docker refuses it, the
  // runbook fails.
  if (!drill.runbook) requireAccepted(request);
  requireNames(request);
  await requireHeaders(drill.expect, base);
  // Only the names are checked here. `validate` and the lab check that the images are available.
  for (const { name, isOptional } of images) if (isOptional !== true) requireImageName(name, stacks);
  // A runbook sets the variables itself.
  if (drill.runbook) return [];
  const unset = stacks.flatMap(({ variables }) => variables).filter(({ isSet }) => !isSet);
  return [
    ...(await Promise.all(stacks.map((stack) => checkStack(stack, env)))),
    ...stacks.flatMap(checkBreaking),
    ...[...new Set(stacks.flatMap(listTestFiles))].map((name): CheckedNeed => ({
      subject: `file ${name}`,
      state: 'ok',
      detail: HAS_TEST_VALUES,
      isNotice: true,
    })),
    ...[...new Set(unset.map(({ name }) => name))].map((name) => ({
      subject: `variable ${name}`,
      state: 'missing' as const,
      detail: `has no value: ${orchestratorOf(request).words.unsetVariable}`,
      fix: 'Set the variable under `env:` in the drill file.',
    })),
  ];
}

/** Runs `docker stack config` if Docker is installed, because its schema has more rules than ours. */
async function checkStack(
  { name, files, services, project, backedUp, testFiles = [] }: StackFacts,
  env: ReadDrill['env'],
): Promise<CheckedNeed> {
  // Compose has already validated a project when it was read.
  if (project) return { subject: `project ${name}`, state: 'ok', detail: count(services.length, 'service') };
  const need = { subject: `stack ${name}`, detail: count(services.length, 'service') };
  // Docker would look for the real env files.
  if (testFiles.some(({ field }) => field === 'env-files')) return { ...need, state: 'ok' };
  const argv = [
    'stack',
    'config',
    ...files.flatMap((file) => ['--compose-file', (backedUp?.root ?? '') + file]),
  ];
  const refusal = await runProgram('docker', argv, { env: environmentIn(process.cwd(), env) }).then(
    () => undefined,
    reasonOf,
  );
  // Older versions and Podman have no such command.
  if (
    refusal === undefined ||
    /no program|(?:unknown|unrecognized) (?:command|flag|shorthand)|not a docker command/.test(refusal)
  )
    return { ...need, state: 'ok' };
  return {
    ...need,
    state: 'missing',
    detail: refusal,
    fix: 'Correct the compose file: some fields need a higher `version`.',
  };
}

const checkBreaking = ({ name, problems }: StackFacts): CheckedNeed[] =>
  problems
    .filter(({ breaks = [] }) => breaks.length > 0)
    .map(({ reason }) => ({
      subject: `stack ${name}`,
      state: 'unproven',
      detail: reason,
      fix: USE_COMPOSE,
      isNotice: true,
    }));

/** @throws DrillError `usage`, with the variables that may be the cause */
function requireImageName(name: string, stacks: readonly StackFacts[]): void {
  try {
    parseImageName(name);
  } catch (error) {
    const stack = stacks.find(({ services }) => services.some(({ image }) => image === name));
    const service = stack?.services.find(({ image }) => image === name);
    if (!stack || !service) throw error;
    const { file, line } = service.position;
    const unset = stack.variables
      .filter(({ isSet, position }) => !isSet && position.file === file && position.line >= line)
      .toSorted((a, b) => a.position.line - b.position.line);
    const where = `${relative(process.cwd(), file)}, line ${unset[0]?.position.line ?? line}`;
    if (!unset[0]) throw usage(`${where}: service ${service.name}: ${reasonOf(error)}`, hintOf(error) ?? '');
    const lacksFile = stack.project && !stack.envFiles.some((one) => basename(one) === '.env');
    throw usage(
      `${where}: the image of ${service.name} is "${name}", because ${unset.map((one) => one.name).join(', ')} ${unset.length === 1 ? 'has' : 'have'} no value`,
      `${lacksFile ? 'There is no .env beside the compose file. Add that file, or set' : 'Set'} each missing variable under \`env:\` in the drill file.`,
    );
  }
}

/** @throws DrillError `usage` for a name in `secrets`, `configs` or `expect` that no stack has */
export function requireNames({ drill, stacks, leftOut, targets }: Names): void {
  for (const kind of ['secret', 'config'] as const) {
    const all = stacks.flatMap((stack) => stack[`${kind}s`]);
    const ofFiles = all.flatMap(({ name, fullName, file }) => (file === undefined ? [] : [name, fullName]));
    const externals = all.filter(({ isExternal }) => isExternal);
    // An external secret or config must be given by its name in the swarm.
    const known = externals.map(({ fullName }) => ({ name: fullName, fullName }));
    for (const name of Object.keys(drill[`${kind}s`] ?? {}))
      if (!ofFiles.includes(name)) findNamed(`external ${kind}`, name, known, `${kind}s.${name}`);
  }
  // Without compose files, only the runbook knows which services exist.
  if (!namesStacks(drill)) return;
  if (drill.tests) findTestService(drill.tests, { stacks, leftOut });
  listAskedServices({ drill, stacks, leftOut, targets });
}

/**
 * Returns the full names of the services that the expectations query.
 * @throws DrillError `usage` for a name that no stack has
 */
export function listAskedServices({ drill, stacks, leftOut, targets }: Names): string[] {
  // Only names are looked up: there is no swarm yet.
  const session = { stacks, leftOut, addedVolumes: addedVolumes(targets) } as unknown as Session;
  return drill.expect.flatMap(
    (one) => toQuestion(one, session, { backupAt: new Date() }).services[0]?.fullName ?? [],
  );
}
