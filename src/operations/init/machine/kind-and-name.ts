// Tells whether a compose file of a backup is a Swarm stack or a Compose project, and under which name it runs.
import { posix } from 'node:path';
import type { Variables } from '../../../support/env-file/env-file.ts';
import { isUsualName } from '../../../project/compose/project/project-files.ts';
import { type Fields, fieldsOf, textOf } from '../../../project/compose/raw.ts';
import { tagsOf } from '../../../project/drill-file/without-drill.ts';
import { guessStackName } from '../init.ts';
import type { FoundProject, Machine } from './find-projects.ts';
import { saysNothing } from './platforms.ts';

export type Kind = 'stack' | 'project';

const entriesOf = (section: unknown): Fields[] => Object.values(fieldsOf(section)).map(fieldsOf);

const isForSwarm = ({ services, networks }: Fields): boolean =>
  entriesOf(networks).some(({ driver }) => driver === 'overlay') ||
  entriesOf(services)
    .map(({ deploy }) => fieldsOf(deploy))
    .some(
      ({ placement, labels, mode }) => placement !== undefined || labels !== undefined || mode === 'global',
    );

const isForCompose = ({ services, include, name }: Fields): boolean =>
  (include ?? name) !== undefined ||
  entriesOf(services).some((one) =>
    ['container_name', 'build', 'extends', 'profiles', 'network_mode'].some((key) => key in one),
  );

/** A file that both would accept is of the same kind as most of its machine. */
export function kindOf({ content, machine }: FoundProject): Kind {
  if (isForSwarm(content)) return 'stack';
  const { composeFiles } = machine;
  const isSwarm = composeFiles.filter((one) => isForSwarm(one.content)).length * 2 > composeFiles.length;
  return isSwarm && !isForCompose(content) ? 'stack' : 'project';
}

/**
 * The first of: the name in its files, the only prefix of all its volumes in the backup, its file's name among others, its directory,
 * its tag, the nearest directory above it that has a name.
 * @param values of its env files @returns `isOwn`: whether Compose finds the same name by itself
 */
export function findName(
  found: FoundProject,
  kind: Kind,
  values: Variables,
): { readonly name: string; readonly isOwn: boolean } {
  const { pattern, content, machine } = found;
  const parts = posix.dirname(pattern).split('/');
  const directory = parts.at(-1) ?? '';
  const written = values['COMPOSE_PROJECT_NAME'] || textOf(content.name);
  if (written !== '') return { name: asName(written), isOwn: kind === 'project' };
  const hasUsualName = isUsualName(posix.basename(pattern));
  const isAlone = !machine.composeFiles.some(
    (one) =>
      one.path !== found.path &&
      one.variantOf === undefined &&
      posix.dirname(one.path) === posix.dirname(found.path),
  );
  const ofFile =
    (kind === 'stack' || !isAlone || saysNothing(directory)) && !hasUsualName
      ? guessStackName(pattern)
      : undefined;
  // A number tells the projects of a platform apart, whatever is above it.
  const above = parts.findLast((part) => /^\d+$/.test(part) || !saysNothing(part));
  const [tag] = tagsOf(machine.source);
  const likely =
    ofFile !== undefined && !saysNothing(ofFile)
      ? ofFile
      : saysNothing(directory)
        ? (tag?.split(/[:=/]/).at(-1) ?? above)
        : directory;
  const prefixes = prefixesOf(machine, content);
  const isDoubtful = saysNothing(directory) || !isAlone || /\/compose\/\d+\//.test(pattern);
  const [prefix] = isDoubtful && prefixes.length === 1 ? prefixes : [];
  const name = asName(prefix ?? likely ?? 'project');
  return { name, isOwn: kind === 'project' && !saysNothing(directory) && name === asName(directory) };
}

const directoryNames = new WeakMap<Machine, ReadonlySet<string>>();

/** Returns each `shop` for which the backup has a `shop_<volume>` of every volume in the file. */
function prefixesOf(machine: Machine, content: Fields): string[] {
  const names =
    directoryNames.get(machine) ??
    new Set(
      [...machine.files.values()].flatMap(({ file: { type, path } }) =>
        type === 'directory' && posix.basename(path).includes('_') ? posix.basename(path) : [],
      ),
    );
  directoryNames.set(machine, names);
  const volumes = Object.entries(fieldsOf(content.volumes)).flatMap(([key, one]) =>
    (fieldsOf(one).external ?? fieldsOf(one).name) ? [] : key,
  );
  const [first] = volumes;
  return [...names]
    .flatMap((one) =>
      first !== undefined && one.endsWith(`_${first}`) ? one.slice(0, -first.length - 1) : [],
    )
    .filter((prefix) => volumes.every((volume) => names.has(`${prefix}_${volume}`)));
}

const asName = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]+/g, '-')
    .replace(/^[_-]+/, '');
