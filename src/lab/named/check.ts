// Checks for `validate`, without a lab, whether a drill's images are available.
import { DrillError, reasonOf } from '../../support/errors.ts';
import { once } from '../../support/once.ts';
import { runProgram } from '../../support/program/command.ts';
import { howToGet } from '../image/availability.ts';
import { platformOf } from '../image/platform.ts';
import type { NamedImage } from '../lab.ts';
import { listArchive } from './archive.ts';
import {
  askSource,
  emulatedAfter,
  findInArchive,
  type ImageSource,
  NOT_BUILT,
  type Replaceable,
  standInAfter,
  whyNoStandIn,
} from './find.ts';
import { describeGone, HOW_TO_GET } from './missing.ts';
import { parseImageName } from './name.ts';
import { pullFailure } from './pull-failure.ts';
import { movedTag, readRunnableDigest } from './skopeo.ts';
import { hostSource } from './sources.ts';
import { isOffline } from './offline.ts';

interface Reply {
  readonly isThere: boolean;
  readonly detail: string;
  readonly fix?: string;
}

/**
 * @param source of the engine that a run would use. Default: this machine asks the registry
 * @throws DrillError `usage` for an invalid name
 */
export async function checkImage(
  { name: written, archives = [], built, isOptional = false, isExact = false, platform }: NamedImage,
  source?: ImageSource,
): Promise<Reply> {
  const name = parseImageName(written, platform);
  const reasons: string[] = [];
  for (const path of archives) {
    const list = await listArchive(path).catch((error: DrillError) => error);
    const found = findInArchive(name, path, list, source?.platform ?? platformOf(process.arch));
    if (typeof found !== 'string')
      return { isThere: true, detail: `will be loaded from the ${found.fact.source}` };
    reasons.push(found);
  }
  const ofEngine = built && (await (source ?? hostSource).findBuilt(name));
  if (ofEngine) return { isThere: true, detail: ofEngine.images[0]?.source ?? '' };
  const { detail, ...reply } =
    built?.mayBePulled === false
      ? { isThere: false, detail: NOT_BUILT.reason, fix: NOT_BUILT.hint }
      : await (source ? askEngine({ name, isExact }, source) : askRegistry({ name, isExact }));
  if (built && isOptional && !reply.isThere) return { isThere: true, detail: BUILT_IN_LAB };
  if (isOptional && !reply.isThere)
    return {
      isThere: true,
      detail: `needed only to build an image in the lab, and that build would fail: ${detail}`,
    };
  return { ...reply, detail: [...reasons, detail].join('; ') };
}

const BUILT_IN_LAB =
  'will be built in the lab, without network access. If the build downloads something, run `docker compose build` on this machine first';

async function askEngine(wanted: Replaceable, source: ImageSource): Promise<Reply> {
  const { name, refusal } = await askSource(wanted.name, source);
  if (name.platform !== wanted.name.platform)
    return {
      isThere: true,
      detail: `the registry has no image for ${source.platform}, so the engine will pull the one for ${name.platform}. The drill is inconclusive unless the engine emulates that architecture`,
    };
  if (refusal === undefined) {
    if (!(await source.findBuilt(name))) return { isThere: true, detail: 'the engine will pull it' };
    const gone = await source.whyGone?.(name);
    return {
      isThere: true,
      detail: gone === undefined ? 'already present in the Docker engine' : describeGone(name.local, gone),
    };
  }
  const { reason, failure, reference } = refusal;
  return (
    replacedAfter(wanted, failure) ?? {
      isThere: false,
      detail: reason + whyNoStandIn(wanted, failure),
      fix: howToGet(failure, [reference]),
    }
  );
}

async function askRegistry(wanted: Replaceable): Promise<Reply> {
  const { name } = wanted;
  // Runs install it when they need it.
  if (!isOffline() && !(await hasSkopeo()))
    return { isThere: true, detail: 'will be looked up when the drill starts' };
  try {
    return { isThere: true, detail: `its registry has it, ${(await readRunnableDigest(name)).slice(0, 19)}` };
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    const failure = pullFailure(error);
    const emulated = emulatedAfter(name, failure, hostSource.platform);
    if (emulated) return askRegistry({ ...wanted, name: emulated });
    const reason = reasonOf((await movedTag(name, error)) ?? error);
    return (
      replacedAfter(wanted, failure) ?? {
        isThere: false,
        detail: reason + whyNoStandIn(wanted, failure),
        fix: (error.code === 'other-processor' && error.hint) || HOW_TO_GET,
      }
    );
  }
}

const hasSkopeo = once(() =>
  runProgram('skopeo', ['--version']).then(
    () => true,
    () => false,
  ),
);

function replacedAfter(...failed: Parameters<typeof standInAfter>): Reply | undefined {
  const standIn = standInAfter(...failed);
  return (
    standIn && {
      isThere: true,
      detail: `the drill will build a substitute image with ${standIn.software}, because this image cannot be pulled (${isOffline() ? 'offline mode is on' : 'no registry is reachable'}). To test the real image, run the drill with access to its registry`,
    }
  );
}
