// Services with `profiles` start only if production says so, and no file may tell. If they keep data, `init` asks.
import { readTextSync } from '../../support/read-text.ts';
import { hereOf, type ServiceFacts, type StackFacts } from '../../project/compose/facts.ts';
import { fieldsOf, listOf, textOf } from '../../project/compose/raw.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import { findKept } from '../../project/mounts/kept.ts';
import type { Choices, Topic } from './choices.ts';
import type { Entry } from './drill-text.ts';

export const ALL_PROFILES = { COMPOSE_PROFILES: '*' };

const profilesOf = ({ name }: ServiceFacts, { project }: StackFacts): string[] =>
  listOf(fieldsOf(fieldsOf(project?.config.services)[name]).profiles).map(textOf);

/** Returns the inactive profile of a service that Docker restarts, and that is thus no job for `docker compose run`. */
export function findLastingProfile(service: ServiceFacts, stack: StackFacts): string | undefined {
  const { restart } = fieldsOf(fieldsOf(stack.project?.config.services)[service.name]);
  const isLasting = service.replicas === 0 && ['always', 'unless-stopped'].includes(textOf(restart));
  return isLasting ? profilesOf(service, stack)[0] : undefined;
}

/** Returns these lines of `env`, with further profiles. */
export function addProfiles(values: readonly Entry[], profiles: readonly string[]): readonly Entry[] {
  if (profiles.length === 0) return values;
  const chosen = values.find(({ name }) => name === 'COMPOSE_PROFILES');
  const value = [...profiles, ...(chosen ? [String(chosen.value)] : [])].join(',');
  return [{ ...chosen, name: 'COMPOSE_PROFILES', value }, ...values.filter((one) => one !== chosen)];
}

/** Whether the project names profiles, and nothing has selected one. */
export const hasUnselectedProfiles = (stack: StackFacts): boolean =>
  stack.project !== undefined &&
  stack.services.every((service) => service.replicas === 0 || profilesOf(service, stack).length === 0) &&
  stack.files.some((file) => /\bprofiles["']?\s*:/.test(readTextSync(hereOf(stack, file))));

const [WITH_DATA, NONE] = ['with-data', 'none'];

const TOPIC: Topic = {
  key: 'profiles',
  what: 'the Compose profiles that production starts',
  answers: [
    { value: WITH_DATA, note: 'those whose data is in the backup' },
    { value: '*', note: 'all' },
    { value: NONE },
  ],
};

export interface ChosenProfiles {
  /** The value of COMPOSE_PROFILES to propose the rest of the drill with. */
  readonly value: string;
  /** The line of `env`; undefined for no profile. */
  readonly entry: Entry | undefined;
}

/** @param all the project with all profiles @param stored undefined without a backup to look into @returns undefined if no profile matters */
export function chooseProfiles(
  all: StackFacts,
  stored: Sources | undefined,
  choices: Choices,
): ChosenProfiles | undefined {
  const isIdle = (name: string): boolean =>
    all.services.some((one) => one.name === name && profilesOf(one, all).length > 0);
  const places = findKept(all).filter(
    ({ role, service, others }) =>
      role === 'data' && [service.name, ...others.map((one) => one.service)].every(isIdle),
  );
  const inBackup = places.filter(
    (place) =>
      stored?.foldersFor?.(place).fitting[0] !== undefined || (place.server && stored?.dumpOf(place.server)),
  );
  const startsNothing = all.services.every(({ name }) => isIdle(name));
  const telling = inBackup.length > 0 || (stored && !startsNothing) ? inBackup : places;
  if (telling.length === 0) return undefined;
  // One of its profiles starts a service. Its own is the one that fewest others have.
  const usersOf = (profile: string): number =>
    all.services.filter((one) => profilesOf(one, all).includes(profile)).length;
  const needed = telling.flatMap(({ service }) =>
    profilesOf(service, all)
      .sort((a, b) => usersOf(a) - usersOf(b))
      .slice(0, 1),
  );
  const withData = [...new Set(needed)].join(',');
  const services = [...new Set(telling.map(({ service }) => service.name))].join(', ');
  const { value, todo } = choices.choose(
    {
      about: 'env.COMPOSE_PROFILES',
      what: `the profiles that production starts, with commas: without one, no drill restores the data of ${services}`,
      placeholder: 'TODO-profiles',
      otherwise: [
        { value: NONE, inFile: 'remove this line and their restore targets if production starts none' },
      ],
      topic: TOPIC,
    },
    {
      fitting: inBackup.length > 0 ? [{ value: withData, note: 'the backup has their data' }] : [],
      others: [...new Set([withData, ...all.services.flatMap((one) => profilesOf(one, all))])].map((one) => ({
        value: one,
      })),
      isPartial: true,
    },
  );
  if (value === NONE) return { value: '', entry: undefined };
  const chosen = todo || value === WITH_DATA ? withData : value;
  return { value: chosen, entry: { name: 'COMPOSE_PROFILES', value: todo ? value : chosen, todo } };
}
