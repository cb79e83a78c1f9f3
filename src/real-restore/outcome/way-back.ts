// The commands that bring back what `--set-aside` has stopped and kept.
import { posix } from 'node:path';
import { areProjects } from '../../own-backup/deploy/session.ts';
import { commandLine } from '../../support/program/shell.ts';
import { SERVICE_LABEL } from '../../swarm/service/containers.ts';
import { EMPTY } from '../change/make-way.ts';
import { typedCompose, typedDeploy } from '../deploy/users-docker.ts';
import type { Helper } from '../machine/helper.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import { type Aside, type Kept, recordVolume } from '../machine/record.ts';
import { allServices, type Job } from '../plan/job.ts';
import type { Task } from '../plan/missing-nodes.ts';
import { describePlace, type Place } from '../plan/places.ts';
import type { Plan } from '../plan/plan.ts';

/** Returns nothing if nothing was set aside. */
export async function describeAside(
  { job, places, placement }: Plan,
  helpers: readonly Helper[],
): Promise<Task[]> {
  const [first] = helpers;
  if (!first?.record.aside) return [];
  const kept = helpers.flatMap(({ machine, record: { aside, earlier } }) => {
    const where = helpers.length > 1 ? ` on ${machine.name}` : '';
    return [
      ...[...earlier, ...(aside?.kept ?? [])]
        .filter(({ isDone }) => isDone)
        .map((one) => `${describePlace(one)} as ${describePlace({ source: one.to })}${where}`),
      ...(aside?.stopped ?? []).flatMap(({ name, unnamed }) =>
        Object.entries(unnamed)
          .filter(([, volume]) => !aside?.kept.some(({ source }) => source === volume))
          .map(([path, volume]) => `${path} of ${name} as volume ${volume}${where}`),
      ),
    ];
  });
  const hasRun = helpers.some(({ record }) => record.aside?.stopped.length);
  const commands = [
    ...(await stopRestored(job, placement.machines)),
    ...helpers.flatMap((helper) => putBack(helper, places)),
    ...(areProjects(job)
      ? await startProjects(job, first.machine, first.record.aside)
      : job.stacks.flatMap((stack) => (hasRun ? typedDeploy({ job, machine: first.machine, stack }) : []))),
  ];
  return [
    ...(kept.length > 0
      ? [{ text: `Remove what was set aside when you no longer need it: ${kept.join('; ')}.`, commands: [] }]
      : []),
    {
      text: 'Only if you want the old state back, type these commands. They delete what was restored, and all that was written since:',
      // If one fails, the next must not delete anything.
      commands: commands.map((line, index) => (index < commands.length - 1 ? `${line} &&` : line)),
    },
  ];
}

async function stopRestored(job: Job, machines: Plan['placement']['machines']): Promise<string[]> {
  const [machine] = machines;
  if (areProjects(job))
    return Promise.all(
      job.stacks
        .toReversed()
        .map((stack) => typedCompose({ job, machine, stack }, 'rm', '--stop', '--force')),
    );
  const names = allServices(job).map(({ fullName }) => fullName);
  const own = commandLine(['grep', '-Fx', ...names.flatMap((name) => ['-e', name])]);
  return [
    `for name in $(${dockerOn(machine, 'service', 'ls', '--format', '{{.Name}}')} | ${own}); do ${dockerOn(machine, 'service', 'rm')} "$name"; done`,
    ...machines.map(
      (one) =>
        `while ${dockerOn(one, 'ps', '--format', `{{.Label "${SERVICE_LABEL}"}}`)} | ${own}; do sleep 2; done`,
    ),
  ];
}

/** Nothing is deleted if what was set aside is gone. */
const COPY_BACK = `test -n "$(ls -A /aside)"; ${EMPTY}; cp -a /aside/. /place`;
const RENAME_BACK = 'cd /parent; test -e "$1" -o -L "$1"; rm -rf --one-file-system "$0"; mv "$1" "$0"';

function putBack({ machine, record: { aside, places: marked } }: Helper, places: readonly Place[]): string[] {
  if (!aside) return [];
  const run = (mounts: readonly string[], ...script: readonly string[]): string =>
    dockerOn(
      machine,
      'run',
      '--rm',
      ...mounts.flatMap((mount) => ['-v', mount]),
      aside.image,
      'sh',
      '-ec',
      ...script,
    );
  const inParent = (path: string, script: string, ...more: readonly string[]): string =>
    run(
      [`${posix.dirname(path)}:/parent`],
      script,
      ...[path, ...more].map((one) => `./${posix.basename(one)}`),
    );
  const back = ({ source, to }: Kept): string[] => {
    if (to.startsWith('/')) return [inParent(source, RENAME_BACK, to)];
    return marked.includes(source) ? [run([`${to}:/aside:ro`, `${source}:/place`], COPY_BACK)] : [];
  };
  const kept = new Map(aside.kept.filter(({ isDone }) => isDone).map((one) => [one.source, one]));
  const wereEmpty = places.filter(
    ({ source, role, isCopy }) => role === 'data' && !isCopy && marked.includes(source) && !kept.has(source),
  );
  return [
    // A later restore must not take the old data for its own.
    dockerOn(machine, 'volume', 'rm', '--force', recordVolume(machine)),
    ...[...kept.values()].flatMap(back),
    ...wereEmpty.map(({ source, isFile }) =>
      isFile ? inParent(source, 'cd /parent; rm -f "$0"') : run([`${source}:/place`], EMPTY),
    ),
  ];
}

/** Prints the name of the volume that a container has at this path. */
const volumeAt = (path: string): string =>
  `{{range .Mounts}}{{if eq .Destination ${JSON.stringify(path)}}}{{.Name}}{{end}}{{end}}`;

async function startProjects(job: Job, machine: Machine, { stopped, image }: Aside): Promise<string[]> {
  const up = (mode: string, containers: Aside['stopped']): Promise<string>[] =>
    job.stacks.flatMap((stack) => {
      const names = stack.services
        .filter(({ fullName }) => containers.some(({ service }) => service === fullName))
        .map(({ name }) => name);
      return names.length === 0
        ? []
        : typedCompose({ job, machine, stack }, 'up', mode, '--no-deps', ...names);
    });
  const ran = stopped.filter((one) => one.ran);
  return [
    ...(await Promise.all(up('--no-start', stopped))),
    ...stopped.flatMap(({ name, unnamed }) =>
      Object.entries(unnamed).map(([path, volume]) =>
        [
          dockerOn(machine, 'run', '--rm', '-v', `${volume}:/aside:ro`),
          `-v "$(${dockerOn(machine, 'container', 'inspect', '--format', volumeAt(path), name)}):/place"`,
          commandLine([image, 'sh', '-ec', `${EMPTY}; cp -a /aside/. /place`]),
        ].join(' '),
      ),
    ),
    ...(await Promise.all(up('--detach', ran))),
    ...ran.filter(({ service }) => service === '').map(({ name }) => dockerOn(machine, 'start', name)),
  ];
}
