// What swarm-drill keeps in a user's engine from run to run: images that it pulled or built, and template volumes. An empty volume for each names
// the day when it was used last, since an engine lets nobody write that down elsewhere. An image without one was there before: it is the user's.
import type { VolumeInspection } from './engine/api.ts';
import type { Engine } from './engine/engine.ts';
import { ignoreNotFound } from './engine/errors.ts';
import { keyOf } from './image/cache.mjs';
import { CACHE_LABEL } from './labels.ts';

/** On the volume that names the day: what was used. */
const SUBJECT_LABEL = 'swarm-drill.of';
const DAY_LABEL = 'swarm-drill.used';

export type Subject = `image ${string}` | `template ${string}`;

const today = (): string => new Date().toISOString().slice(0, 10);

/** Returns the volumes that mark it as ours. */
export const usesOf = async (engine: Engine, subject: Subject): Promise<VolumeInspection[]> =>
  (await engine.volumes.list({ label: [`${SUBJECT_LABEL}=${subject}`] })).filter(
    ({ Labels }) => Labels?.[SUBJECT_LABEL] === subject,
  );

/** Pulls or builds an image that is ours then. That is written down first: a killed run leaves nothing that no later one removes. */
export async function makeOurs<T>(engine: Engine, image: string, make: () => Promise<T>): Promise<T> {
  const subject: Subject = `image ${image}`;
  await noteUse(engine, subject);
  try {
    return await make();
  } catch (error) {
    // Who loads the image now will want to keep it.
    for (const use of await usesOf(engine, subject).catch(() => []))
      await engine.volumes.remove(use.Name).catch(() => undefined);
    throw error;
  }
}

/** Writes down that it is used today. */
export async function noteUse(engine: Engine, subject: Subject): Promise<void> {
  const day = today();
  const Name = `swarm-drill-used-${keyOf(subject)}-${day}`;
  await engine.volumes.create({
    Name,
    Labels: { [CACHE_LABEL]: 'use', [SUBJECT_LABEL]: subject, [DAY_LABEL]: day },
  });
  for (const earlier of await usesOf(engine, subject))
    if (earlier.Name !== Name) await ignoreNotFound(engine.volumes.remove(earlier.Name));
}

/** Does nothing for images of the user. */
export async function noteUseOfOurs(engine: Engine, ...subjects: readonly Subject[]): Promise<void> {
  for (const subject of new Set(subjects)) {
    const uses = await usesOf(engine, subject);
    if (uses.length > 0 && !uses.some(({ Labels }) => Labels?.[DAY_LABEL] === today()))
      await noteUse(engine, subject);
  }
}

/** What was not used for this many days before the latest run goes: a new release each night leaves three others. */
const REPLACED_DAYS = 3;
/** After this many days without a run, everything goes. */
const UNUSED_DAYS = 30;
const DAY_MS = 24 * 3_600_000;

interface Entry {
  readonly volumes: string[];
  /** The name of the image, if it is one. */
  readonly image: string | undefined;
}

/**
 * Returns what nothing needs any more.
 * @param volumes with the label of caches
 * @param all returns everything
 */
export function findUnused(
  volumes: readonly VolumeInspection[],
  { all }: { readonly all: boolean },
): Entry[] {
  const entries = [...Map.groupBy(volumes, subjectOf)].map(([subject, parts]) => {
    const [kind, name] = subject.split(/ (.*)/s);
    const days = parts.flatMap(({ Labels }) => Labels?.[DAY_LABEL] ?? []);
    return {
      used: Math.max(0, ...days.map((day) => Date.parse(day) || 0)),
      image: kind === 'image' ? name : undefined,
      // A template before its marker: without the marker, it would look unfinished while something uses it.
      volumes: parts.map(({ Name }) => Name).sort((one, other) => one.length - other.length),
    };
  });
  const latest = Math.max(...entries.map(({ used }) => used));
  return entries.filter(
    ({ used }) =>
      all || latest - used >= REPLACED_DAYS * DAY_MS || Date.now() - used > (UNUSED_DAYS + 1) * DAY_MS,
  );
}

/** The marker of a template has its name, and an ending. */
const subjectOf = ({ Name, Labels }: VolumeInspection): string =>
  Labels?.[SUBJECT_LABEL] ?? `template ${Name.split('.')[0]}`;
