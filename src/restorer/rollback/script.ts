// The text of the rollback script. It has no secret: Compose gets the drill's variables from `restore --print-env`.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { LAYERS } from '../../formats/restore/saved-images.ts';
import { startConstraint } from '../../lab/swarm/service/hold.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { isOfHost } from '../../project/mounts/data.ts';
import { commandLine, quoteForShell } from '../../support/program/shell.ts';
import { TRANSIENT } from '../aside/layers.ts';
import { optionsOf, readProgram, toArguments } from '../aside/move-data.ts';
import { overlayOf } from '../../pipeline/deploy/overlay.ts';
import { typedCompose, typedDeploy } from '../deploy/users-docker.ts';
import type { Helper } from '../machine/helper.ts';
import { type Attempt, type Cleared, stateDirectory } from '../machine/record.ts';
import type { RestorePlan } from '../plan/plan.ts';
import { waitingServices } from '../plan/services.ts';
import { type EarlierState, stateBefore } from './earlier-state.ts';

/** Returns the index of the first attempt that found something to return to. */
export const defaultAttempt = (attempts: readonly Attempt[]): number =>
  Math.max(
    0,
    attempts.findIndex(({ foundData }) => foundData),
  );

export async function rollbackScript(plan: RestorePlan, helpers: readonly Helper[]): Promise<string> {
  const [{ machine, record }] = helpers as [Helper];
  const { attempts } = record;
  const usual = defaultAttempt(attempts) + 1;
  const procedures = await Promise.all(
    attempts.map(async ({ id }, index) => [
      `# The state before attempt ${index + 1}, which began at ${id}.`,
      `before_attempt_${index + 1}() {`,
      ...indent(await stepsOf(plan, helpers, id)),
      '}',
      '',
    ]),
  );
  const functions = readFileSync(join(import.meta.dirname, 'functions.sh'), 'utf8');
  return [
    '#!/usr/bin/env bash',
    `# Rolls back the restore of ${machine.subject}. It sets aside the restored data and all that was written since, and is safe to run twice.`,
    `# Its argument is the number of the attempt to return to. Default: ${usual}.`,
    `subject=${commandLine([machine.subject])} layers=${LAYERS} transient=${quoteForShell(TRANSIENT.join(' '))}`,
    `attempts=(${call(...attempts.map(({ id }) => id))})`,
    '',
    ...procedures.flat(),
    functions.slice(functions.indexOf('set -euo')),
    `IFS= read -r -d '' program <<'END_OF_PROGRAM' || true\n${readProgram()}END_OF_PROGRAM`,
    '',
    `attempt=\${1:-${usual}}`,
    `declare -F "before_attempt_$attempt" >/dev/null || fail "expected the number of an attempt, at most ${attempts.length}"`,
    '"before_attempt_$attempt"',
    '',
  ].join('\n');
}

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const call = (...argv: readonly string[]): string => commandLine(argv);

async function stepsOf(plan: RestorePlan, helpers: readonly Helper[], since: string): Promise<string[]> {
  const isProject = orchestratorOf(plan.request).unit === 'project';
  const machines = helpers.map((helper) => {
    const attempts = helper.record.attempts.filter(({ id }) => id >= since);
    return { helper, attempts, state: stateBefore(attempts, { isProject }) };
  });
  const first = machines.slice(0, 1);
  const on = (some: typeof machines, lines: (state: EarlierState) => readonly string[]): string[] =>
    some.flatMap((one) => [
      '(',
      ...indent([`on_machine_${machines.indexOf(one) + 1}`, ...lines(one.state)]),
      ')',
    ]);
  // Deploying the stack again would update the services that `--only` has left alone.
  const isPartial = !isProject && machines.every(({ attempts }) => attempts.every((one) => one.isPartial));
  const ran = machines.flatMap(({ state }) =>
    state.containers.flatMap((one) => (one.ran ? one.service : [])),
  );
  const starting = isPartial
    ? on(first, ({ stopped }) =>
        stopped.map((name) =>
          call(
            'release_service',
            name,
            ...(ran.includes(name) ? ['--constraint-rm', startConstraint(name)] : []),
          ),
        ),
      )
    : await startServices(
        plan,
        machines.map(({ state }) => state),
      );
  const stopping = isProject
    ? on(first, ({ stopped, replaced }) => [
        call('stop_project', ...stopped),
        call('remove_containers', ...replaced),
      ])
    : [
        ...on(machines, ({ stopped }) => ['stop_project', call('save_tasks', ...stopped)]),
        ...on(first, ({ stopped }) => [call(isPartial ? 'hold_services' : 'remove_services', ...stopped)]),
        ...on(machines, ({ stopped }) => [call('await_tasks', ...stopped)]),
      ];
  return [
    ...machines.flatMap(({ helper: { machine, image }, attempts, state }, index) => [
      `on_machine_${index + 1}() {`,
      ...indent([
        ...(machine.selector === '' ? [] : [`export ${machine.selector.trim()}`]),
        `state=${call(stateDirectory(machine))} image=${call(image)}`,
        `since=(${call(...toArguments({ since: attempts.map(({ id }) => id) }))})`,
        `targets=(${call('', ...state.targets.map(({ source }) => source))})`,
        `originals=${quoteForShell(state.containers.map(({ id }) => id).join(' '))}`,
      ]),
      '}',
    ]),
    ...machines.map((_, index) => `checked=$(on_machine_${index + 1} && check "\${targets[@]}")`),
    'if [ "$checked" = "done" ]; then echo "Already rolled back. Nothing was changed."; return; fi',
    ...on(machines, () => ['data begin-rollback']),
    ...stopping,
    ...on(machines, (state) => putBack(plan, state)),
    ...starting,
    ...on(machines, () => ['end_rollback']),
    'echo "Rolled back."',
  ];
}

const parentsOf = (path: string): string[] =>
  path.lastIndexOf('/') > 0 ? [posix.dirname(path), ...parentsOf(posix.dirname(path))] : [];

function stopWriters({ places }: RestorePlan, { source, isFile, keep }: Cleared): string {
  // A container can also write through a volume that is bound to the path, or through a parent directory.
  const through = [
    ...places.flatMap((one) => (one.source === source && one.volume?.Name) || []),
    ...parentsOf(source).filter((path) => !isOfHost(path)),
  ].filter((one) => one !== source);
  return call('stop_writers', source, ...toArguments({ file: isFile, keep, through }));
}

function putBack(plan: RestorePlan, { targets, containers }: EarlierState): string[] {
  return [
    'trap show_aside EXIT',
    ...targets.map((target) => stopWriters(plan, target)),
    'set_held_volumes_aside',
    ...targets.flatMap((target) => {
      const { source, labels } = target;
      const label = Object.entries(labels).map((pair) => pair.join('='));
      return [
        ...(source.startsWith('/') ? [] : [call('provide_volume', source, ...toArguments({ label }))]),
        call('put_back', source, ...toArguments(optionsOf(target))),
      ];
    }),
    call(
      'start_others',
      ...containers.filter(({ service, ran }) => ran && service === '').map(({ name }) => name),
    ),
  ];
}

async function startServices(
  { request, placement }: RestorePlan,
  states: readonly EarlierState[],
): Promise<string[]> {
  const [machine] = placement.machines;
  const containers = states.flatMap((state) => state.containers);
  const commands = request.stacks.flatMap((stack): Promise<string>[] => {
    const namesOf = (some: typeof containers): string[] =>
      stack.services
        .filter(({ fullName }) => some.some(({ service }) => service === fullName))
        .map(({ name }) => name);
    if (!stack.project)
      return namesOf(containers).length > 0
        ? [Promise.resolve(typedDeploy({ request, machine, stack }))]
        : [];
    const mounts = overlayOf(stack, states[0]?.volumes);
    const overlay = Object.keys(mounts.volumes).length > 0 ? mounts : undefined;
    const up = (mode: string, names: readonly string[]): Promise<string>[] =>
      names.length === 0
        ? []
        : [
            typedCompose(
              { request, machine, stack },
              ['up', mode, '--no-deps', '--no-recreate', ...names],
              overlay,
            ),
          ];
    // A prune may have deleted the image of a service that has waited. That must not keep the others down.
    const waiting = waitingServices(request).map(({ fullName }) => fullName);
    return [false, true].flatMap((waits) => {
      const some = containers.filter(({ service }) => waiting.includes(service) === waits);
      return [
        ...up('--no-start', namesOf(some.filter(({ ran }) => !ran))),
        ...up('--detach', namesOf(some.filter(({ ran }) => ran))),
      ];
    });
  });
  return Promise.all(commands);
}
