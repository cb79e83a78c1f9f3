// Proposes the entries of `restore`: one for each database, and one for each other place with data.
import { posix } from 'node:path';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { databaseOfKind, dataStoreOf, runsSql } from '../../databases/recognise.ts';
import { isFilledByTool } from '../../project/drill-file/is-about.ts';
import { nameInDrill } from '../../pipeline/locate/origins/missing-entries.ts';
import type { PlaceWithoutEntry } from '../../pipeline/locate/origins/sort.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Candidate } from '../../pipeline/locate/search/candidates.ts';
import { isReplica } from '../../pipeline/locate/search/dump-jobs.ts';
import type { FoundDump, Sources } from '../../pipeline/locate/search/sources.ts';
import type { Entry } from './drill-text.ts';
import { yamlLine } from '../../support/yaml.ts';
import type { Choices, Topic } from './choices.ts';
import { proposeEmbedded } from './embedded-entries.ts';
import { isInPhysical, proposePhysical, proposeTool } from './tool-entries.ts';
import { OR_EMPTY, proposePlace, STAYS_EMPTY } from './place-entries.ts';
import type { KeptPlace } from '../../project/mounts/kept.ts';

/** Returns the only dump that fits the server, or the one that a person has chosen. */
export const dumpOf = (server: ServiceFacts, sources: Sources, choices: Choices): FoundDump | undefined =>
  sources.dumpOf(server, choices.answerTo(`restore.${server.name}.${server.database}`));

const OR_SEVERAL = '{ <database>: <path>, … } if the server has several databases';

const LIVE_FILES: Topic = {
  key: 'live files',
  what: 'databases whose own files are in the backup, while no dump is named after them',
  answers: [{ value: 'files', note: 'restore the copy of their files' }],
};

/** @param withoutEntry places that need an entry */
export function proposeRestore(
  stack: StackFacts,
  sources: Sources,
  withoutEntry: readonly PlaceWithoutEntry[],
  choices: Choices,
): Entry[] {
  const databases = stack.services.filter(runsSql).map((service): Entry => {
    const { name, database } = service;
    if (isReplica(service))
      return { name, value: { empty: 'a replica, which copies the data of its primary' } };
    const {
      pattern,
      databases: each,
      undumped = [],
      roles,
      from,
      damage,
    } = dumpOf(service, sources, choices) ?? {};
    // A physical backup has files that are only called like dumps, such as `*.backup` among its WAL.
    if (pattern !== undefined && !(damage !== undefined && isInPhysical(pattern, service, sources)))
      return {
        name,
        value: { [database]: each ?? pattern, ...(roles && { roles }), ...(from && { from }) },
        ...(damage !== undefined && { todo: `repair the backup job: ${damage}` }),
        ...(undumped.length > 0 && {
          todo: `the backup has no dump of ${undumped.join(', ')}, which the stack uses: add it to the backup job`,
        }),
      };
    const physical = proposePhysical(service, sources, choices);
    if (physical) return { name, ...physical };
    // Without a dump, the backup is a copy of the database's own files: the drill shows whether it starts with them.
    const others = sources.dumpsFor?.(service) ?? [];
    const copied = withoutEntry.find(({ place }) => place?.server === service);
    if (copied?.place && others.length === 0 && hasFilesOfServer(copied.place, sources))
      return proposePlace(copied, sources, choices);
    const why = whyNoDump(name, others, sources);
    const { value, todo } = choices.choose(
      {
        about: `restore.${name}.${database}`,
        otherwise: [
          ...(copied
            ? [
                {
                  value: 'files',
                  note: 'a copy of its data directory, without a dump',
                  inFile: `the line \`${yamlLine({ [nameInDrill(copied)]: { files: '<path>' } })}\` for a copy of its data directory`,
                },
              ]
            : []),
          { value: 'empty', note: STAYS_EMPTY, inFile: OR_EMPTY },
        ],
        what: `path of the dump in the backup, with * for its date${why === undefined ? '' : `: ${why}`}${others.length > 1 ? `; or ${OR_SEVERAL}` : ''}`,
        placeholder: 'TODO-dump',
        topic: copied?.place && hasFilesOfServer(copied.place, sources) ? LIVE_FILES : undefined,
      },
      { fitting: [], others },
    );
    if (value === 'empty') return { name, value: { empty: STAYS_EMPTY } };
    return copied && value === 'files'
      ? proposePlace(copied, sources, choices)
      : { name, value: { [database]: value }, todo };
  });
  const stores = stack.services.flatMap((service) => {
    const store = service.backsUp === undefined && !runsSql(service) ? dataStoreOf(service) : undefined;
    // Agents and clients have the same image, and no data.
    if (!store || service.mounts.every(({ readOnly }) => readOnly)) return [];
    const isOwn = ({ place }: PlaceWithoutEntry): boolean =>
      place !== undefined && isFilledByTool(service, place);
    // Its volumes are among those that the job does not save.
    if (sources.isOfJob && !withoutEntry.some(isOwn)) return [];
    const backups = sources.backupsOf?.(service, store.findBackups);
    const copied = withoutEntry.flatMap((one) => {
      const files = one.place && isFilledByTool(service, one.place) ? sources.folderOf(one.place) : undefined;
      return files === undefined ? [] : { name: nameInDrill(one), files };
    });
    const live = copied.map(({ files }) => files);
    // Without a tested tool, a file of the running server may only look like a backup.
    const isLive = ({ value }: Candidate): boolean =>
      !store.tool?.(service) && [value, posix.dirname(value)].some((one) => live.includes(one));
    const hasOnlyLive = live.length > 0 && (backups?.fitting ?? []).every(isLive);
    if (!hasOnlyLive) return { service, store, backups };
    return store.mayBeCopied ||
      sources.isOfJob ||
      choices.answerTo(`restore.${service.name}.load`, LIVE_FILES) === 'files'
      ? []
      : {
          service,
          store,
          backups: { fitting: [], others: backups?.others.filter((one) => !isLive(one)) ?? [] },
          live: {
            topic: LIVE_FILES,
            lines: copied.map(({ name, files }) => yamlLine({ [name]: { files } })),
          },
        };
  });
  const rest = withoutEntry.filter(
    ({ place, mend }) =>
      mend === undefined &&
      !(place?.server && runsSql(place.server)) &&
      !stores.some(({ service }) => place && isFilledByTool(service, place)),
  );
  // A volume may be called like its service.
  const taken = rest.map((one) => nameInDrill(one));
  const tools = stores.map(({ service, ...found }) => ({
    ...proposeTool(service, found, choices),
    name: taken.includes(service.name) ? service.fullName : service.name,
  }));
  const folders = rest.map((one) => proposePlace(one, sources, choices));
  const entries = [...databases, ...tools, ...folders];
  const filled = rest.flatMap(({ place }, index) =>
    place && !place.server && place.guess === undefined
      ? { ...place, folder: (folders[index]?.value as { files?: string }).files }
      : [],
  );
  const { embedded: all = [] } = sources;
  // Deeper in another folder, a database is that of another application.
  const isCopy = (path: string): boolean =>
    !filled.some(({ folder }) => folder !== undefined && isWithin(path, posix.resolve(folder))) &&
    (posix.basename(path).includes('*') || path.split('/').length <= 3);
  const copies = databases.length > 0 ? [] : all.filter(({ value }) => isCopy(value));
  for (const [service, places] of Map.groupBy(filled, (place) => place.service)) {
    const unused = copies.filter(
      (copy) => !entries.some(({ value }) => Object.values(value as object).includes(copy.value)),
    );
    const entry = proposeEmbedded(service, places, { all, copies: unused }, choices);
    // A volume may be called like its service.
    const name = [service.name, service.fullName].find((one) => !entries.some((other) => other.name === one));
    if (entry && name !== undefined) entries.push({ ...entry, name });
  }
  return entries;
}

/** Says why `init` has not chosen a dump, although the backup has one or something in its place. */
function whyNoDump(server: string, offered: readonly Candidate[], sources: Sources): string | undefined {
  if (offered.length === 1)
    return `the name of the only dump does not show that it is from ${server}, and not from another server`;
  if (offered.length > 1) return `the names of the dumps do not show which one is from ${server}`;
  const [other] = sources.dumpsFor ? sources.dumps : [];
  return sources.instead ?? (other && `${other} is from another kind of database server`);
}

function hasFilesOfServer(place: KeptPlace, sources: Sources): boolean {
  if (sources.missing !== undefined && sources.folderOf(place) !== undefined) return true;
  const { inDataFolder = '' } = databaseOfKind(place.server?.database)?.sql ?? {};
  return (sources.filesIn?.('/') ?? []).some((path) => `/${path}`.endsWith(`/${inDataFolder}`));
}
