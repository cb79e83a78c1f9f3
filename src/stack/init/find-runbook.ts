// Finds in a project what a runbook expects on the manager: compose files, settings and passwords.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, posix, relative } from 'node:path';
import { readText } from '../../support/read-text.ts';
import { isWithin } from '../places/project.ts';
import { OF_EACH_HOST } from '../runbook/foreign.ts';
import { readRunbook } from '../runbook/read-runbook.ts';
import { readScript, type ScriptFacts } from './read-script.ts';

export interface FoundRunbook {
  /** Absolute path. */
  readonly file: string;
  readonly script: ScriptFacts;
  /** The first stack that it deploys. */
  readonly stack: string | undefined;
  /** Compose files of this project that it starts. */
  readonly composeFiles: readonly string[];
  /** By path on the manager, what this project has of it. */
  readonly place: Readonly<Record<string, string>>;
  /** Other paths that it reads there. */
  readonly others: readonly string[];
}

const USUAL = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/** @param project directory where the files are that people bring along */
export async function findRunbook(file: string, project: string): Promise<FoundRunbook> {
  const script = readScript(readRunbook(basename(file), await readText(file)).script);
  const files = await listProject(project);
  const place: Record<string, string> = {};
  const composeFiles: string[] = [];
  const others: string[] = [];
  const ofStacks = Object.values(script.stacks).flat();
  const isPlaced = (path: string): boolean => Object.keys(place).some((one) => isWithin(path, one));
  /** A compose file has its settings beside it. */
  const placeFolder = (path: string, found: string): void => {
    place[posix.dirname(path)] = dirname(found);
    composeFiles.push(found);
  };
  for (const path of ofStacks) {
    const found = findLike(path, files, file);
    if (found !== undefined) placeFolder(path, found);
  }
  for (const path of script.reads) {
    if (isPlaced(path) || OF_EACH_HOST.some((one) => isWithin(path, one))) continue;
    const found = isBackup(path) ? undefined : findLike(path, files, file);
    const usual = USUAL.map((name) => findLike(`${path}/${name}`, files, file)).find(Boolean);
    if (found !== undefined && /\.ya?ml$/.test(found) && script.composes) placeFolder(path, found);
    else if (found !== undefined) place[path] = found;
    // `cd /opt/shop`, and then `docker compose up`.
    else if (usual !== undefined && script.composes && composeFiles.length === 0 && !isBackup(path))
      placeFolder(`${path}/${basename(usual)}`, usual);
    else others.push(path);
  }
  return {
    ...{ file, script, place, composeFiles, stack: Object.keys(script.stacks)[0] },
    others: others.filter((path) => !isPlaced(path)),
  };
}

const SETTINGS = /\.(?:env|ya?ml|conf|ini|json|sh|toml)$/i;
const DATA =
  /backup|dump|restic|borg|archive|snapshot|\.(?:sql|ldif|rdb|db|tar|tgz|gz|zst|bz2|xz|zip|age|gpg)$/i;
/** Whether the backup has it, and not the project. */
export const isBackup = (path: string): boolean => DATA.test(path) && !SETTINGS.test(path);
/** Returns the file whose path ends most like this one; of several, the one nearest to the runbook. */
function findLike(path: string, files: readonly string[], runbook: string): string | undefined {
  const words = path.split('/').toReversed();
  const same = (file: string): number => {
    const own = file.split('/').toReversed();
    const end = words.findIndex((word, index) => word !== own[index]);
    return end < 0 ? words.length : end;
  };
  const distance = (file: string): number => relative(dirname(runbook), file).split('/').length;
  const [best] = files
    .filter((file) => same(file) > 0)
    .toSorted((a, b) => same(b) - same(a) || distance(a) - distance(b));
  return best;
}

/** Deeper ones are none that people bring along. */
const DEPTH = 4;
const LEFT_OUT = new Set(['node_modules', 'drills', 'reports', 'backup', 'backups']);

async function listProject(folder: string, depth = DEPTH): Promise<string[]> {
  if (depth === 0 || !existsSync(folder)) return [];
  const entries = await readdir(folder, { withFileTypes: true });
  const lists = entries.map(async (one) => {
    const path = join(folder, one.name);
    if (one.isFile()) return [path];
    const isWanted = one.isDirectory() && !one.name.startsWith('.') && !LEFT_OUT.has(one.name);
    return isWanted ? listProject(path, depth - 1) : [];
  });
  return (await Promise.all(lists)).flat();
}
