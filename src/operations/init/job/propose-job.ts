// Proposes a drill of a backup job: what the job's commands tell is filled in, and the rest is marked.
import { dirname } from 'node:path';
import { allNamed } from '../../../project/compose/by-name.ts';
import { shortNameOf } from '../../../lab/named/name.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { withoutGuessedSidecars } from '../../../project/compose/roles.ts';
import { findData } from '../../../project/mounts/data.ts';
import { fullPath } from '../../../project/mounts/lookup.ts';
import { nameInDrill } from '../../../pipeline/locate/origins/missing-entries.ts';
import type { Choices } from '../choices.ts';
import { DrillText } from '../drill-text.ts';
import { proposeLeftOut } from '../leave-out-entries.ts';
import { addProfiles } from '../profiles.ts';
import { findMissingEntries } from '../project-entries.ts';
import { addSubject, addVariables, type ProposeOptions } from '../propose.ts';
import { proposeRestore } from '../restore-entries.ts';
import { findJobStep, type JobStep } from './find-job.ts';
import { readJobSources, type Store } from './job-sources.ts';
import { isInside, placeLocation } from './locations.ts';
import { findPings } from './pings.ts';
import { proposeSqlite } from './sqlite.ts';
import { isPlainPlace, proposeUnsaved } from './unsaved-entries.ts';
import { proposePassword, proposeValues, proposeVariables, TEST_KEY } from './test-values.ts';

interface JobOptions extends ProposeOptions {
  /** The scripts and services, in the order in which they run. */
  readonly job: readonly string[];
  /** The directory of the drill file. */
  readonly base: string;
}

const KEYS_ARE_MADE_UP = `Keys and tokens without a value got the test value ${TEST_KEY.slice(0, 16)}…. Replace it for a service that needs another format.`;

/** @throws DrillError `usage` for a job that is neither a file nor a service */
export async function proposeJobDrill(whole: StackFacts, options: JobOptions, choices: Choices) {
  const { job, base, variables = whole.variables } = options;
  const project = dirname(base);
  const named = await Promise.all(job.map((one) => findJobStep(one, { stack: whole, project, base })));
  // As the drill will see it.
  const stack = withoutGuessedSidecars(
    whole,
    named.flatMap(({ service }) => service?.name ?? []),
  );
  const steps = named.map((step) => ({
    ...step,
    service: step.service && allNamed(stack.services, step.service.name)[0],
  }));
  const { sources, stores, isUnsaved, sqlite, ownFrom } = readJobSources(steps, stack, base);
  const tool = stores.map(({ field }) => field).find((field) => field === 'restic' || field === 'borg');
  const password = tool ? proposePassword(steps, tool, stack, base) : {};

  const text = new DrillText(`Does the backup job of ${stack.name} save all its data?`, choices);
  addSubject(text, [{ ...options, stack }], options, undefined);
  const given = proposeVariables(variables, steps, stack).filter(
    ({ name }) => name !== password.variable?.name,
  );
  addVariables(text, stack, {
    ...options,
    variables: variables.filter(({ name }) => !given.some((one) => one.name === name)),
    values: [
      ...addProfiles(
        options.values ?? [],
        steps.flatMap(({ profile }) => profile ?? []),
      ),
      ...given,
      ...(password.variable ? [password.variable] : []),
    ],
  });
  text.addAll('secrets', await proposeValues(stack.secrets, stack));
  text.addAll('configs', await proposeValues(stack.configs, stack));
  const application = stack.services.find(({ backsUp, database }) => (backsUp ?? database) === undefined);
  text.addAlternative(
    { name: 'seed', value: [{ in: application?.name ?? 'app', run: '../ops/seed.sh' }] },
    'test data, which also reveals an excluded table or directory',
  );
  const entries = steps.map(({ entry }) => entry);
  if (entries[0] && entries.length === 1) text.add({ ...entries[0], name: 'backup' });
  else text.addAll('backup', entries);
  const pings = findPings(
    steps.flatMap(({ calls }) => calls),
    stack,
  );
  if (pings.length > 0)
    text.add({ name: 'pings', value: pings, comment: 'the lab answers these hosts with 200' });
  text.add({
    name: 'from',
    value: { ...sources.from, ...(password.envFile !== undefined && { env: password.envFile }) },
    todo: sources.todo,
    comment: 'inside the lab: the drill never contacts the real storage',
  });
  if (stores.some((store) => isOnMachine(store, stack, project)))
    text.add({
      name: 'copied-away',
      value: 'TODO-how',
      todo: 'what copies the backup off this machine. If nothing does, remove the line: the drill is then red',
    });

  // What holds only the backup needs no restore target.
  const isStorage = (name: string): boolean =>
    findData(stack).some(
      (place) =>
        place.name === fullPath(name, stack) &&
        stores.some(({ at }) => isInside(placeLocation(place, stack), at)),
    );
  const places = (await findMissingEntries(stack, sources)).filter((one) => !isStorage(nameInDrill(one)));
  const unsaved = places.filter(
    (one) =>
      isPlainPlace(one, (service) => isMentioned(service, steps)) &&
      isUnsaved(one.place ?? { kind: 'bind', name: one.name }),
  );
  const together = proposeUnsaved(unsaved, choices);
  const others = places.filter((one) => !(together && unsaved.includes(one)));
  const saved = proposeRestore(stack, sources, others, choices);
  const taken = [...saved, ...(together ?? [])].map(({ name = '' }) => name);
  const restore = [
    ...[...proposeSqlite(sqlite, stack, taken), ...saved].map((entry) => {
      const from = ownFrom(String(Object.values(entry.value as object)[0]));
      return from ? { ...entry, value: { ...(entry.value as object), from } } : entry;
    }),
    ...(together ?? []),
  ];
  text.addAll('restore', restore);
  text.addAll(
    'leave-out',
    proposeLeftOut(stack, choices).filter(({ name = '' }) => !isNeeded(name, steps)),
  );
  text.addAlternative({ name: 'disaster', value: 'all' }, 'also a power cut, a lost node and other failures');
  const { todos, questions } = text;
  return {
    text: text.toString(),
    todos,
    questions,
    restored: restore.length,
    counts: [],
    notes: text.toString().includes(TEST_KEY) ? [KEYS_ARE_MADE_UP] : [],
    outside: [],
  };
}

/** Whether the job runs in this service, or a script of the job names it. */
const isNeeded = (name: string, steps: readonly JobStep[]): boolean =>
  steps.some(({ service, calls }) =>
    service ? service.name === name : calls.some(({ words }) => words.some((word) => word.includes(name))),
  );

/** Whether a command or variable of the job names the service, or its software. A job without commands may do anything. */
function isMentioned({ name, image, inProject }: ServiceFacts, steps: readonly JobStep[]): boolean {
  const names = [name, shortNameOf(image).replace(/db$/, ''), ...(inProject?.hosts ?? [])];
  return steps.some(({ service, calls }) => {
    const words = [...calls.flatMap((call) => call.words), ...Object.values(service?.environment ?? {})];
    return calls.length === 0 || words.some((word) => names.some((one) => word.includes(one)));
  });
}

function isOnMachine({ at }: Store, stack: StackFacts, project: string): boolean {
  const isLocalVolume =
    isInside(at, '/var/lib/docker') &&
    !stack.volumes.some(
      ({ name, isExternal }) => isExternal && isInside(at, placeLocation({ kind: 'volume', name }, stack)),
    );
  return isLocalVolume || isInside(at, project);
}
