// What a drill that makes its own data brings to the lab of the paths that its stacks mount: settings, and no live data.
import { usage } from '../../support/errors.ts';
import { quoteNames } from '../../support/quote-names.ts';
import type { Stacks } from './session.ts';
import type { RestoreEntry } from '../../project/drill-file/definition.ts';
import { findTargets, withFullPaths } from '../../project/drill-file/targets.ts';
import { nameInDrill } from '../locate/origins/missing-entries.ts';
import { type PlaceWithoutEntry, sortPlaces } from '../locate/origins/sort.ts';
import { isWithin, type ProjectPath } from '../../project/mounts/project.ts';

/** Services rarely start without what is mounted there. Elsewhere they begin with an empty folder, as on their first day. */
const SETTINGS = /^\/(?:usr\/local\/)?etc\/|\/(?:conf|config)(?:\.d)?(?:\/|$)/;

interface MountedProjectPath extends ProjectPath {
  /** Whether the option `mounts` names it as `project`. */
  readonly isDeclared?: boolean;
}

/** @throws DrillError `usage` for what services need and a fresh clone lacks */
export async function findMounted(
  { stacks, leftOut }: Stacks,
  mounts: Readonly<Record<string, RestoreEntry>> = {},
  field: 'mounts' | 'restore' = 'mounts',
): Promise<readonly MountedProjectPath[]> {
  // `uploads/media` is a directory in a volume, which only the checks of a stored backup look at.
  const whole = Object.entries(mounts).filter(([name]) => !/^\w[^:]*\//.test(name));
  const { restore } = withFullPaths({ restore: Object.fromEntries(whole), expect: [] }, stacks);
  const targets = findTargets({ restore }, stacks);
  const { withoutEntry, ofProject } = await sortPlaces(stacks, {
    targets,
    leftOut,
    isStored: async () => false,
  });
  // The drill fills its stacks itself: a service may write to what a fresh clone has.
  const cloned = withoutEntry.flatMap(({ name: path, mounted }): ProjectPath[] => {
    const except = withoutEntry
      .map(({ name }) => name)
      .filter((name) => name !== path && isWithin(name, path));
    return mounted?.clone?.files.length ? [{ ...mounted, path, except }] : [];
  });
  const needed = withoutEntry.filter(
    (one) => isSettings(one) && !cloned.some(({ path }) => path === one.name),
  );
  const declared = targets.filter(({ kind }) => kind === 'project').map(({ name }) => name);
  if (needed.length === 0)
    return [
      ...ofProject.map((one) => (declared.includes(one.path) ? { ...one, isDeclared: true } : one)),
      ...cloned,
    ];
  // No entry helps with these.
  const broken = needed.find(({ mend }) => mend !== undefined);
  if (broken?.mend !== undefined)
    throw usage(
      `the stack mounts ${quoteNames([nameInDrill(broken, stacks)])}, but ${broken.why}`,
      declared.includes(broken.name)
        ? `${broken.mend} To use an empty directory instead, change \`project\` to \`empty\` in its entry under \`${field}\`.`
        : broken.mend,
    );
  const names = needed.map((one) => nameInDrill(one, stacks));
  const entries = names
    .map((name) => `${JSON.stringify(name)}: { project: "<why it is not in git>" }`)
    .join(', ');
  const paths = names.length === 1 ? 'the path' : 'the paths';
  throw usage(
    `the stack mounts ${quoteNames(names)}, which would be missing if you had to recover from a fresh git clone`,
    `Commit ${paths} to git. Or tell the drill to copy ${paths} from your project directory, and note the reason: add \`${field}: { ${entries} }\` to ${field === 'mounts' ? 'the options of `stack`' : 'the drill file'}. To use an empty directory instead, change the word \`project\` to \`empty\`.`,
  );
}

/** Whether `mounts` says that this result of `findMounted` comes with the project, and so needs no backup. */
export const isDeclaredProject = ({ isDeclared = false }: MountedProjectPath): boolean => isDeclared;

const isSettings = ({ place, mounted, isNeeded, mend }: PlaceWithoutEntry): boolean =>
  isNeeded &&
  (mend !== undefined ||
    place === undefined ||
    mounted?.type === 'file' ||
    (mounted?.type === 'directory' && SETTINGS.test(place.path)));
