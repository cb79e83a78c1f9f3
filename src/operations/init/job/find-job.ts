// Finds what `--job` names, a script or a service, and reads the commands that it runs.
import { statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { usage } from '../../../support/errors.ts';
import { readTextSync } from '../../../support/read-text.ts';
import { allNamed } from '../../../project/compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { readFile } from '../../../project/sidecars/container.ts';
import { containerOf } from '../../../project/sidecars/of-stacks.ts';
import { listStartedCalls } from '../../../project/sidecars/started-calls.ts';
import { mountedFilesOf, readIfText } from '../../../project/sidecars/mounted-files.ts';
import { isOneShot } from '../../../pipeline/backup/job/in-service.ts';
import type { Call } from '../../../support/shell/call.ts';
import { findPlacedMounts, type PlacedMount } from '../../../pipeline/backup/job/placed-mounts.ts';
import { listOuterVariables, type OuterVariable } from '../../../pipeline/backup/job/unmet.ts';
import { findHere, listHostCalls } from '../../../pipeline/backup/job/host-calls.ts';
import { findPackages } from '../fetched.ts';
import { findRunbook } from '../find-runbook.ts';
import { Choices } from '../choices.ts';
import type { Entry } from '../drill-text.ts';
import { findLastingProfile } from '../profiles.ts';
import { isSecretPath } from '../runbook.ts';
import { findCronJobs, runsCron, sleepsInLoop } from './scheduled.ts';
import { findJobCommands, listCallsIn } from './service-commands.ts';

export interface JobStep {
  /** Undefined for a script on the manager. */
  readonly service: ServiceFacts | undefined;
  readonly calls: readonly Call[];
  /** Of a script on the manager. */
  readonly text: string;
  /** The files of this machine that a script on the manager runs or sources. */
  readonly sourced: readonly string[];
  /** The keys of its `place`. */
  readonly placed: readonly string[];
  readonly mounts: readonly PlacedMount[];
  /** The variables that a script on the manager takes from outside. */
  readonly variables: readonly OuterVariable[];
  /** The profile that the drill has to start, for a sidecar that keeps running. */
  readonly profile?: string | undefined;
  /** Its value in `backup`. */
  readonly entry: Entry;
}

interface Context {
  readonly stack: StackFacts;
  /** The project's directory. */
  readonly project: string;
  /** The directory of the drill file. */
  readonly base: string;
}

/** @throws DrillError `usage` */
export async function findJobStep(named: string, context: Context): Promise<JobStep> {
  const { stack } = context;
  const found = findJobService(named, stack);
  if (found) return inService(found.service, stack, found.script);
  if (statSync(named, { throwIfNoEntry: false })?.isFile()) return await onManager(resolve(named), context);
  throw usage(
    `--job ${named}: neither a file nor a service of ${stack.name}`,
    `Name the backup script, or one of these services: ${stack.services.map(({ name }) => name).join(', ')}.`,
  );
}

/** Returns the service of that name, or the one that mounts that script or runs it from its image, with its path in the container. */
export function findJobService(
  named: string,
  stack: StackFacts,
): { readonly service: ServiceFacts; readonly script?: string } | undefined {
  const [called] = allNamed(stack.services, named);
  if (called) return { service: called };
  const file = resolve(named);
  const text = readIfText(file);
  if (text === undefined) return undefined;
  for (const service of stack.services)
    for (const { source, target } of mountedFilesOf(service, stack).filter((one) =>
      isWithin(file, one.source),
    )) {
      const script = join(target, relative(source, file));
      // The application may mount the whole project, and with it a script for the host.
      const isOwn =
        source === file ||
        listCallsIn(service, stack).some(({ included }) => included === script) ||
        (service.backsUp !== undefined && !stack.files.some((path) => isWithin(path, source)));
      if (isOwn) return { service, script };
    }
  for (const service of stack.services.filter(({ inProject }) => inProject?.built?.from)) {
    const container = containerOf(service, stack);
    const { included: script } =
      listStartedCalls(container, false).find(
        ({ included }) => included && readFile(container, included) === text,
      ) ?? {};
    if (script !== undefined) return { service, script };
  }
  return undefined;
}

/** @param script its path in the container, if the user has named it */
function inService(service: ServiceFacts, stack: StackFacts, script?: string): JobStep {
  const { name } = service;
  const container = containerOf(service, stack);
  const profile =
    sleepsInLoop(container) || runsCron(container) ? findLastingProfile(service, stack) : undefined;
  const own = {
    profile,
    service,
    calls: listCallsIn(service, stack),
    text: '',
    sourced: [],
    placed: [],
    mounts: [],
    variables: [],
  };
  if (
    isOneShot(service) &&
    profile === undefined &&
    (script === undefined || own.calls.some(({ included }) => included === script))
  )
    return { ...own, entry: { value: { in: name } } };
  const jobs = findCronJobs(container, script);
  const [job] = jobs;
  if (job && jobs.length === 1 && !job.fields.cron.startsWith('TODO'))
    return { ...own, calls: job.calls, entry: { value: { in: name, ...job.fields } } };
  if (job) {
    const parts = [...new Set(jobs.map(({ fields }) => fields.cron))].filter(
      (one) => !one.startsWith('TODO'),
    );
    const todo = `a part of the command that only one entry of the crontab has, or a step for each entry. They run ${parts.join(', ') || 'a variable'}`;
    const value = { in: name, cron: 'TODO-entry' };
    return { ...own, calls: jobs.flatMap(({ calls }) => calls), entry: { value, todo } };
  }
  const { commands, isPartial } = findJobCommands(service, stack, script);
  const [command] = commands;
  if (command !== undefined && commands.length === 1 && !isPartial) {
    const calls = listCallsIn(service, stack, command);
    // Only the running container has the crontab.
    const cron = runsCron(container) ? calls[0]?.included : undefined;
    return {
      ...own,
      calls,
      entry: { value: { in: name, ...(cron === undefined ? { command } : { cron }) } },
    };
  }
  if (sleepsInLoop(container)) return { ...own, entry: { value: { in: name } } };
  const candidates = `. Candidates${isPartial ? ', without their arguments' : ''}: ${commands.join(', ')}`;
  const todo = `the command that makes one backup in ${name} and exits; or \`cron\` with a part of its entry in a crontab; or neither, if ${name} loops and sleeps${command === undefined ? '' : candidates}`;
  return { ...own, entry: { value: { in: name, command: 'TODO-command' }, todo } };
}

async function onManager(file: string, { stack, project, base }: Context): Promise<JobStep> {
  const text = readTextSync(file);
  const found = await findRunbook(file, project, stack.files, new Choices());
  // The drill copies the project to the path that it has here. The script may expect it at another one.
  const placed = Object.entries(found.place).filter(([path]) => text.includes(path));
  const script = { file, text, project, placed: Object.fromEntries(placed), stacks: [stack] };
  const calls = listHostCalls(script);
  const secrets = found.others.filter((path) => isSecretPath(path) && !path.startsWith('/run/secrets/'));
  const place = [
    ...placed.map(([path, from]) => [path, relative(base, from) || '.']),
    ...secrets.map((path) => [path, 'TODO-file']),
  ];
  const pulls = found.script.images.filter((image) => !stack.services.some((one) => one.image === image));
  const packages = findPackages(text);
  return {
    service: undefined,
    calls,
    text,
    mounts: findPlacedMounts(script.placed, stack.services),
    variables: listOuterVariables(text, calls),
    placed: place.map(([path = '']) => path),
    sourced: calls.flatMap(({ included }) =>
      included === undefined ? [] : (findHere(included, script) ?? []),
    ),
    entry: {
      value: {
        run: relative(base, file),
        ...(place.length > 0 && { place: Object.fromEntries(place) }),
        ...(pulls.length > 0 && { pulls }),
        ...(packages.length > 0 && { packages }),
      },
      todo: secrets.length > 0 ? 'a file of the project with test values, to be put at that path' : undefined,
    },
  };
}
