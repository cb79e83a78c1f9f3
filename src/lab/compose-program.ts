// Docker Compose on this machine, which reads the files of a project. It needs no engine for that.
import { explainBreakdown } from '../support/breakdown.ts';
import { DrillError, hintOf, labFailure, reasonOf } from '../support/errors.ts';
import { runProgram } from '../support/program/command.ts';
import { cached } from './image/cache.mjs';
import { debianImage, recipeKey } from './image/debian.ts';
import { canBuildImages } from './image/images.ts';
import { composeImage } from './image/recipes.ts';
import { withProgress } from './progress.mjs';

type Program = readonly [file: string, ...words: string[]];

const INSTALLED: readonly Program[] = [['docker', 'compose'], ['docker-compose']];
const IN_IMAGE = './usr/libexec/docker/cli-plugins/docker-compose';

export const INSTALL_COMPOSE =
  'Install Docker Compose 2 or newer, such as the package docker-compose-plugin. It needs no running engine.';

let program: Promise<Program> | undefined;

/** Returns the installed Compose. Without one, root takes Debian's from the image of the lab. @throws DrillError `no-compose` */
export const findCompose = (): Promise<Program> => (program ??= lookForCompose());

async function lookForCompose(): Promise<Program> {
  const installed = await findInstalledCompose();
  if (installed) return installed.program;
  const ofDebian = canBuildImages() ? await unpackCompose().catch(blameLab) : undefined;
  if (ofDebian && (await usableVersionOf(ofDebian))) return ofDebian;
  throw new DrillError('this machine has no `docker compose`, which is needed to read the project', {
    code: 'no-compose',
    blame: 'lab',
    hint: INSTALL_COMPOSE,
  });
}

/** A program that fails here is not Compose, which has not seen the project yet. */
function blameLab(cause: unknown): never {
  throw explainBreakdown(
    labFailure(`Compose could not be installed: ${reasonOf(cause)}`, {
      code: 'no-compose',
      cause,
      hint: hintOf(cause),
    }),
  );
}

export async function findInstalledCompose(): Promise<{ program: Program; version: string } | undefined> {
  for (const one of INSTALLED) {
    const version = await usableVersionOf(one);
    if (version !== undefined) return { program: one, version };
  }
  return undefined;
}

/** Version 1 is another program, which reads other files. A build of a later one without a version, such as conda-forge's, prints `dev`. */
async function usableVersionOf([file, ...words]: Program): Promise<string | undefined> {
  const version = (await runProgram(file, [...words, 'version', '--short']).catch(() => '')).trim();
  return version === 'dev' || Number(/^v?(\d+)\./.exec(version)?.[1]) >= 2 ? version : undefined;
}

async function unpackCompose(): Promise<Program> {
  const folder = await cached(`programs/compose@${recipeKey(composeImage)}`, async (path) => {
    const tar = await withProgress(
      (doing) => console.error(`no \`docker compose\` is installed: ${doing}`),
      () => debianImage(composeImage),
    );
    await runProgram('tar', ['--extract', `--file=${tar}`, `--one-top-level=${path}`, IN_IMAGE]);
  });
  return [`${folder}/${IN_IMAGE}`];
}
