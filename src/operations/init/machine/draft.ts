// Proposes the drill of one group of projects, anew after each answer: a variable or a profile changes what the compose files say.
import type { Variables } from '../../../support/env-file/env-file.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { placeholderOf } from '../../../project/compose/read-stack.ts';
import { inBackup } from '../../../project/drill-file/in-backup.ts';
import type { FindOptions } from '../../../pipeline/locate/find-stored.ts';
import { lookInto, type Share } from '../../../pipeline/locate/search/look-into.ts';
import type { Sources } from '../../../pipeline/locate/search/sources.ts';
import { findKept } from '../../../project/mounts/kept.ts';
import type { Choices, Topic } from '../choices.ts';
import type { Entry } from '../drill-text.ts';
import { chooseProfiles } from '../profiles.ts';
import type { Member } from '../project-entries.ts';
import { proposeDrill } from '../propose.ts';
import { findHomes, listHomes } from './home.ts';
import { type ReadProject, UNKNOWN_HOME } from './read-found.ts';
import { type Group, withUniqueNames } from './shared-servers.ts';

export type Proposal = Awaited<ReturnType<Draft['propose']>>;

const EMPTY = 'empty';

const UNSET: Topic = {
  key: 'unset variables',
  what: 'variables that no file of the backup sets, and that no path or image depends on',
  answers: [{ value: EMPTY, note: 'as Docker leaves them' }],
};

export class Draft {
  readonly #group: Group;
  readonly #shares: ReadonlyMap<ReadProject, Share>;
  readonly #backup: Pick<FindOptions, 'base' | 'open'>;
  readonly #looked = new Map<string, Promise<Sources>>();

  constructor(
    group: Group,
    shares: ReadonlyMap<ReadProject, Share>,
    backup: Pick<FindOptions, 'base' | 'open'>,
  ) {
    this.#group = group;
    this.#shares = shares;
    this.#backup = backup;
  }

  async propose(choices: Choices) {
    const { projects } = this.#group;
    const { entries, values } = await this.#chooseVariables(choices);
    const originals = await Promise.all(projects.map((one) => readWith(one, values)));
    const members = await Promise.all(
      projects.map(async (project, index): Promise<Member> => {
        const original = originals[index] as StackFacts;
        const stack = projects.length > 1 ? withUniqueNames(original, originals) : original;
        return {
          stack,
          original,
          files: [inBackup(project.pattern)],
          stored: await this.#look(project, stack),
        };
      }),
    );
    const [first, ...clients] = members as [Member, ...Member[]];
    const [{ isNamed, folder }] = projects as [ReadProject];
    const envFile = [...new Set(projects.flatMap(({ envFiles }) => envFiles))];
    const proposal = await proposeDrill(
      first.stack,
      { ...first, clients, envFile, variables: [], values: entries, isNamed, folder },
      choices,
    );
    return {
      ...proposal,
      // An expectation stops nothing, and only its owner knows a good one.
      questions: proposal.questions.filter(({ about }) => !/(?:^|: )expect\b/.test(about)),
      superseded: Object.fromEntries(members.flatMap((one) => supersededIn(one, proposal.restore))),
    };
  }

  #look(project: ReadProject, stack: StackFacts): Promise<Sources> {
    const { base, open } = this.#backup;
    const key = JSON.stringify([project.path, stack.services, stack.volumes]);
    const looked =
      this.#looked.get(key) ??
      lookInto(project.machine.source, base, stack, { open, share: this.#shares.get(project) });
    this.#looked.set(key, looked);
    return looked;
  }

  /** @returns the lines of `env`, and the values to read the compose files with */
  async #chooseVariables(
    choices: Choices,
  ): Promise<{ readonly entries: Entry[]; readonly values: Variables }> {
    const { projects } = this.#group;
    const chosen = new Map<string, Chosen>();
    for (const project of projects) {
      const own = projects.length > 1 ? choices.within(project.stack.name) : choices;
      const profiles = project.hasProfiles
        ? chooseProfiles(project.stack, await this.#look(project, project.stack), own)
        : undefined;
      if (profiles?.entry) chosen.set('COMPOSE_PROFILES', joined(chosen.get('COMPOSE_PROFILES'), profiles));
      if (project.needsHome) chosen.set('HOME', chooseHome(project, choices));
    }
    const known = Object.fromEntries([...chosen].map(([name, { value }]) => [name, value]));
    for (const project of projects) {
      // A service of another profile needs none of its variables.
      const { variables } = await project.read(known);
      for (const { name } of variables.filter(({ isSet }) => !isSet))
        if (!chosen.has(name)) chosen.set(name, chooseValue(name, project, choices));
    }
    return {
      entries: [...chosen.values()].flatMap(({ entry }) => entry ?? []),
      values: Object.fromEntries([...chosen].map(([name, { value }]) => [name, value])),
    };
  }
}

/** A placeholder is no port and no time. */
const readWith = (project: ReadProject, values: Variables): Promise<StackFacts> =>
  project
    .read(values)
    .catch(() =>
      project.read(
        Object.fromEntries(Object.entries(values).filter(([, value]) => !value.startsWith('TODO-'))),
      ),
    );

type Chosen = { readonly entry: Entry | undefined; readonly value: string };

/** All projects of a drill get the same COMPOSE_PROFILES. */
function joined(earlier: Chosen | undefined, later: Chosen): Chosen {
  if (!earlier) return later;
  const value = [...new Set(`${earlier.value},${later.value}`.split(','))].join(',');
  const open = [earlier.entry, later.entry].find((one) => one?.todo);
  return { value, entry: open ?? { name: 'COMPOSE_PROFILES', value } };
}

function chooseHome({ machine }: ReadProject, choices: Choices): Chosen {
  const what = 'the home directory of the account that starts the project: `~` stands for it';
  const [fitting, others] = [findHomes(machine), listHomes(machine)].map((all) =>
    all.map((value) => ({ value })),
  ) as [{ value: string }[], { value: string }[]];
  const topic = { key: 'HOME', what, answers: fitting.length > 0 ? fitting : others };
  const { value, todo } = choices.choose(
    { about: 'env.HOME', what, placeholder: UNKNOWN_HOME, topic },
    { fitting, others },
  );
  return { value, entry: { name: 'HOME', value, todo } };
}

function chooseValue(name: string, { stack }: ReadProject, choices: Choices): Chosen {
  // A stack gets it from the shell in which somebody deploys it.
  if (name === 'PWD')
    return { value: stack.backedUp?.folder ?? '', entry: { name, value: stack.backedUp?.folder } };
  const placeholder = placeholderOf(name);
  const decides = stack.services.some(({ image, mounts }) =>
    [image, ...mounts.map(({ source }) => source)].some((one) => one.includes(placeholder)),
  );
  const topic = decides
    ? { key: `env.${name}`, what: `the value of ${name}, which no file of the backup sets`, answers: [] }
    : UNSET;
  const { value, todo } = choices.choose({
    about: `env.${name}`,
    what: 'its value, which no file of the backup sets',
    placeholder: 'TODO-value',
    otherwise: topic.answers.map((one) => ({ ...one, inFile: '"" if it is empty in production' })),
    topic,
  });
  const given = value === EMPTY && !decides ? '' : value;
  return { value: todo ? placeholder : given, entry: { name, value: given, todo } };
}

/** Returns the live files of each database that is restored from a dump, with the reason why no drill needs them. */
function supersededIn({ stack, stored }: Member, restore: readonly Entry[]): (readonly [string, string])[] {
  const isFromDump = (name: string): boolean =>
    restore.some(
      (one) =>
        one.name === name && !one.todo && !['files', 'empty'].some((key) => key in (one.value as object)),
    );
  return findKept(stack).flatMap((place) => {
    const path = place.server && isFromDump(place.server.name) ? stored?.folderOf(place) : undefined;
    const isRead = path !== undefined && restore.some(({ value }) => JSON.stringify(value).includes(path));
    return path === undefined || isRead
      ? []
      : [[path, `live files of ${place.server?.fullName}, which is restored from its dump`] as const];
  });
}
