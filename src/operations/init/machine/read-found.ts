// Reads a compose file that `init` has found in a backup, and works out what its drill has to say about it: kind, name, folder, env files.
import { posix } from 'node:path';
import type { Variables } from '../../../support/env-file/env-file.ts';
import {
  readDrillVariables,
  requireNotWithheld,
} from '../../../pipeline/locate/backed-up/drill-variables.ts';
import type { Backup } from '../../../pipeline/locate/backed-up/find-file.ts';
import { readBackedUp } from '../../../pipeline/locate/backed-up/read-backed-up.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { placeholdersOf } from '../../../project/compose/read-stack.ts';
import { inBackup } from '../../../project/drill-file/in-backup.ts';
import { ALL_PROFILES, hasUnselectedProfiles } from '../profiles.ts';
import { findEnvFiles } from './env-files.ts';
import type { FoundProject } from './find-projects.ts';
import { findHomes, usesHome } from './home.ts';
import { folderOfPlatform } from './platforms.ts';
import { findName, type Kind, kindOf } from './kind-and-name.ts';

export interface ReadProject extends FoundProject {
  readonly kind: Kind;
  /** With all profiles, and a placeholder for each variable that has no value. */
  readonly stack: StackFacts;
  /** How many variables have no value. */
  readonly unset: number;
  /** Set if nothing says which of its profiles production starts. */
  readonly hasProfiles: boolean;
  /** Set if its paths begin with `~` or `$HOME`, and no env file says where that is. */
  readonly needsHome: boolean;
  /** As the drill has them. */
  readonly envFiles: readonly string[];
  /** What these files set. */
  readonly env: Variables;
  /** Whether the drill has to say the name. */
  readonly isNamed: boolean;
  /** Set if the backup has the project elsewhere than its machine had. */
  readonly folder: string | undefined;
  /** Reads it with further variables, once for each set of them. */
  readonly read: (values: Variables) => Promise<StackFacts>;
}

export const UNKNOWN_HOME = '/TODO-home';

/** @param options.kind default: what the file is written for @throws DrillError as `readBackedUp` */
export async function readFound(
  found: FoundProject,
  { kind: given, ...backup }: Pick<Backup, 'base' | 'open'> & { readonly kind: Kind | undefined },
): Promise<ReadProject> {
  const { path, pattern, machine } = found;
  const kind = given ?? kindOf(found);
  const { paths, values } = await findEnvFiles(found, kind === 'project');
  const { name, isOwn } = findName(found, kind, values);
  const folder = folderOfPlatform(pattern, name);
  const from = { ...backup, from: machine.source, folder, at: undefined };
  const envFiles = paths.map((one) =>
    inBackup(posix.join(posix.dirname(pattern), posix.relative(posix.dirname(path), one))),
  );
  const { env, withheld } = await readDrillVariables(
    envFiles.length > 0 ? envFiles : undefined,
    { isOfProject: kind === 'project' },
    from,
  );
  const known = new Map<string, Promise<StackFacts>>();
  const read = (more: Variables): Promise<StackFacts> => {
    const key = JSON.stringify(Object.entries({ ...env, ...more }).sort());
    const stack =
      known.get(key) ??
      readBackedUp(
        { kind, name: isOwn ? undefined : name, files: inBackup(pattern) },
        { ...env, ...more },
        from,
      );
    known.set(key, stack);
    return stack;
  };
  const needsHome = usesHome(found) && !('HOME' in env);
  const [home, otherHome] = needsHome ? findHomes(machine) : [];
  const withHome = needsHome
    ? { HOME: home !== undefined && otherHome === undefined ? home : UNKNOWN_HOME }
    : {};
  const plain = await read(withHome);
  requireNotWithheld(withheld, [plain]);
  const hasProfiles = !('COMPOSE_PROFILES' in values) && hasUnselectedProfiles(plain);
  const withProfiles = { ...withHome, ...(hasProfiles && ALL_PROFILES) };
  const all = await read(withProfiles);
  const placeholders = placeholdersOf(all.variables);
  // A placeholder is no port and no time.
  const stack = await read({ ...withProfiles, ...placeholders }).catch(() => all);
  return {
    ...found,
    kind,
    stack,
    unset: Object.keys(placeholders).length,
    hasProfiles,
    needsHome,
    envFiles,
    env,
    isNamed: !isOwn,
    folder,
    read,
  };
}
