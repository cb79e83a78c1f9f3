// What `doctor` finds of a Docker engine, for the user who asks.
import { type EngineInUse, refusalOf, type RefusedEngine } from '../choose-engine.ts';
import type { EngineInfo } from '../engine/api.ts';
import { connect } from '../engine/connect.ts';
import { type findEngine, openEndpoint } from '../engine/endpoint.ts';
import type { Engine } from '../engine/engine.ts';
import { howToReach } from '../engine/reach.ts';
import { dataRootHere } from '../guard/engine-places.ts';
import { askForRecipe } from '../image/ask.ts';
import { unavailableError } from '../image/availability.ts';
import { nodeRecipe } from '../image/engine-versions.ts';
import { canBuildImages, toolsRecipe } from '../image/images.ts';
import { obstacleIn } from '../settings.ts';
import { listFreeSubnets, NO_SUBNET } from '../subnets.ts';
import { diskRows, type DoctorRow, impossible, ok } from './row.ts';

/** Images of nodes and tools, and what is unpacked from them. */
const NEEDED_BYTES = 3e9;
const PRUNE = 'Remove what the engine no longer needs, e.g. with `docker system prune`.';

/** A digest as the default would rule out images from `docker load`, which have none. */
const PINNED_BY_TAG = `Lab nodes use the image tag ${nodeRecipe.registry}. With \`run --engine-version <Docker version>\`, they use an image that swarm-drill pins by digest`;

/** @param found as `findEngine` returns it @param named the engine that the user named */
export async function checkEngine(
  { host, tried }: Awaited<ReturnType<typeof findEngine>>,
  named: string | undefined,
): Promise<DoctorRow[]> {
  const subject = 'Docker engine';
  if (host === undefined) {
    const reasons = tried.join('; ');
    const usual = named
      ? 'Start the engine, or correct --engine, DOCKER_HOST or DOCKER_CONTEXT.'
      : 'Start Docker, or specify an engine with --engine. Without Docker, swarm-drill can start its own engine (the "embedded lab"), once the checks below pass.';
    return [impossible(subject, reasons, howToReach(reasons) ?? usual)];
  }
  await using endpoint = await openEndpoint(host);
  const engine = connect(endpoint.host);
  const info = await engine.info();
  const { ServerVersion } = info;
  const obstacle = obstacleIn(info);
  if (obstacle) return [impossible(subject, `${ServerVersion} at ${host}: ${obstacle.detail}`, obstacle.fix)];
  return [
    ok(subject, `${ServerVersion} at ${host}`),
    await checkImages(engine, info),
    ...((await listFreeSubnets(engine)).length > 0
      ? []
      : [impossible('networks', NO_SUBNET.reason, NO_SUBNET.hint)]),
    ...dataRootHere(info).flatMap((place) => diskRows(place, NEEDED_BYTES, PRUNE)),
  ];
}

export const replacedRow = ({ reason }: EngineInUse): DoctorRow =>
  ok('Docker engine', `${reason}, so \`run\` leaves it alone and uses the embedded lab`);

export function refusedRow(engine: RefusedEngine): DoctorRow {
  const { message, hint = '' } = refusalOf(engine);
  const outcome = engine.mayAsk ? '`run` asks once at a terminal, and stops elsewhere' : '`run` stops';
  return impossible('Docker engine', `${message}. ${outcome}`, hint);
}

/** Looks for the images that every drill needs. Asks the engine, because it pulls them. Downloads nothing. */
async function checkImages(engine: Engine, info: EngineInfo): Promise<DoctorRow> {
  const subject = 'images';
  const answers = await Promise.all(
    [nodeRecipe, toolsRecipe].map((recipe) => askForRecipe(engine, info, recipe)),
  );
  const missing = answers.filter((answer) => answer.state === 'unavailable');
  const unknown = answers.filter((answer) => answer.state === 'unknown');
  if (missing.length === 0 && unknown.length === 0)
    return ok(
      subject,
      `the engine has the images that every drill needs, or can pull them. ${PINNED_BY_TAG}`,
    );
  if (missing.length === 0) {
    const detail = `cannot tell without pulling whether the engine can get the images that every drill needs (${unknown[0]?.reason})`;
    return { subject, state: 'unproven', detail };
  }
  const { message, hint = '' } = unavailableError(missing);
  if (!canBuildImages() || missing.some(({ failure }) => failure === 'other-processor'))
    return impossible(subject, message, hint);
  const detail = `${message}: they are built from Debian packages instead`;
  return { subject, state: 'unproven', detail, fix: hint };
}
